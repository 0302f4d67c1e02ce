package acceptance

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // the count must not use the product's calendar
)

// This file and reportpeople_test.go count every measure from input events, as docs/reference/features/reports.md defines it. They
// import nothing of the product.

// batchEvent has the fields of all input events that the count reads.
type batchEvent struct {
	Type, Order, Location, Channel, Currency, Staff, SKU, Brand, Category string
	Kind, Reason, Query, Medium, Format, Timezone, Device                 string
	Token                                                                 string `json:"payment_token"`
	Time                                                                  time.Time
	Tier, Found, Quantity                                                 float64
	Granted                                                               bool
	Beacon, Destination                                                   any
	Customer, Identifiers                                                 []struct{ Type, Value string }
	Lines                                                                 []batchLine

	medium string // that has earned a share of the sale
}

type batchLine struct {
	Line     int
	SKU      string
	Quantity float64
	Price    float64 `json:"unit_price,string"`
}

type (
	batchLabels  = map[string]string
	batchFigures = map[string]float64
)

// batchFact is one contribution to a measure.
type batchFact struct {
	labels  batchLabels
	figures batchFigures
}

type batchCount struct {
	t       *testing.T
	today   time.Time
	facts   map[string][]batchFact // by measure
	latest  map[string]*batchEvent // by type and subject
	people  map[string]*batchPerson
	sales   []*batchEvent
	visited map[string]bool         // by place, channel and day
	served  map[string]batchFigures // decayed evidence, by place
	zones   map[string]*time.Location

	eventDay string // of the event that is being counted
}

func countBatch(t *testing.T, documents [][]byte) *batchCount {
	b := &batchCount{t: t, facts: map[string][]batchFact{}, latest: map[string]*batchEvent{}, people: map[string]*batchPerson{},
		visited: map[string]bool{}, served: map[string]batchFigures{}, zones: map[string]*time.Location{}}
	events := make([]batchEvent, len(documents))
	for i, doc := range documents {
		if err := json.Unmarshal(doc, &events[i]); err != nil {
			t.Fatal(err)
		}
	}
	slices.SortStableFunc(events, func(x, y batchEvent) int { // an invoice may be cancelled within its minute
		return cmp.Or(x.Time.Compare(y.Time), cmp.Compare(oneIf(x.Type != "order.placed"), oneIf(y.Type != "order.placed")))
	})
	b.today = events[len(events)-1].Time.Truncate(24 * time.Hour)
	for i := range events {
		if e := &events[i]; e.Type != "order.placed" || e.Lines[0].Quantity > 0 { // otherwise it is a dead letter
			b.eventDay = dayByUTC(e.Time)
			b.countEvent(e)
			b.followPerson(e)
		}
	}
	b.countOrders()
	b.countScores()
	return b
}

func oneIf(holds bool) float64 { return map[bool]float64{true: 1}[holds] }

func dayByUTC(at time.Time) string { return at.UTC().Format(time.DateOnly) }

func (b *batchCount) find(subject string) *batchEvent {
	return cmp.Or(b.latest[subject], &batchEvent{})
}

func (b *batchCount) dayAt(place string, at time.Time) string {
	return at.In(cmp.Or(b.zones[place], time.UTC)).Format(time.DateOnly)
}

// label names a place, a day, what follows from them, and further pairs of dimension and value.
func (b *batchCount) label(place, day string, pairs ...string) batchLabels {
	at, month := b.find("location"+place), day[:min(7, len(day))]
	l := batchLabels{"place": place, "day": day, "month": month, "cohort": month, "store_format": at.Format, "city_tier": strings.TrimPrefix(fmt.Sprint(at.Tier), "0")}
	for pair := range slices.Chunk(pairs, 2) {
		if l[pair[0]] = pair[1]; pair[0] == "sku" {
			l["brand"], l["category"] = b.find("product"+pair[1]).Brand, b.find("product"+pair[1]).Category
		}
	}
	return l
}

func (b *batchCount) add(measure string, l batchLabels, f batchFigures) {
	if list := b.facts[measure]; len(list) > 0 && maps.Equal(list[len(list)-1].labels, l) { // keeps a replay's lines few
		for name, n := range f {
			list[len(list)-1].figures[name] += n
		}
		return
	}
	b.facts[measure] = append(b.facts[measure], batchFact{l, maps.Clone(f)})
}

func (b *batchCount) countEvent(e *batchEvent) {
	day := b.dayAt(e.Location, e.Time)
	here := b.label(e.Location, day, "channel", e.Channel, "sku", e.SKU, "kind", e.Kind, "reason", e.Reason,
		"term", strings.ToLower(strings.Join(strings.Fields(e.Query), " ")), "account", "staff:"+e.Staff)
	switch e.Type {
	case "location":
		zone, err := time.LoadLocation(e.Timezone)
		if err != nil {
			b.t.Fatal(err)
		}
		b.latest[e.Type+e.Location], b.zones[e.Location] = e, zone
	case "product", "stock.counted":
		b.latest[e.Type+e.SKU] = e
	case "product.searched":
		b.add("empty-searches", here, batchFigures{"searches": oneIf(e.Found == 0)})
	case "feedback.given":
		b.add("feedback", here, batchFigures{"feedback": 1})
		if e.Kind == "complaint" {
			b.observe(e.Location, e, "complaints")
		}
	case "staff.assisted":
		b.add("points", here, batchFigures{"points": 1})
	case "stock.asked":
		asker := fmt.Sprint(e.Customer, e.SKU, day)
		if b.stockistOf(e.SKU) != e.Location && (e.Customer == nil || b.latest[asker] == nil) {
			here["kind"] = "enquiry"
			b.add("unmet-demand", here, batchFigures{"enquiries": 1, "anonymous": oneIf(e.Customer == nil), "units": e.Quantity})
		}
		b.latest[asker] = e
	case "beacon.ping":
		e.Location = e.Beacon.(map[string]any)["instance"].(string)
		e.Channel = b.find("location" + e.Location).Channel
		if e.Time.Sub(b.find(e.Device).Time) > time.Hour {
			e.Type, b.latest[e.Device], b.visited[e.Location+e.Channel+dayByUTC(e.Time)] = "visit", e, true
			b.add("conversion", b.label(e.Location, dayByUTC(e.Time), "channel", e.Channel), batchFigures{"visits": 1})
		}
	default:
		b.countTrade(e)
	}
}

// stockistOf returns the one place at which the seeded load stocks an SKU.
func (b *batchCount) stockistOf(sku string) string { return b.find("stock.counted" + sku).Location }

func (b *batchCount) countTrade(e *batchEvent) {
	order := b.latest["order"+e.Order]
	switch e.Type {
	case "order.placed":
		b.sales, b.latest["order"+e.Order], e.medium = append(b.sales, e), e, b.findMedium(e)
		b.credit(e, e, 1)
	case "sale.completed":
		b.sales, e.medium = append(b.sales, e), b.findMedium(e)
		b.credit(e, e, 1)
		b.handOver(e, e)
		if b.observe(e.Location, e, "sales"); e.Customer == nil {
			b.observe(e.Location, e, "anonymous")
		}
	case "order.cancelled":
		b.credit(order, e, -1)
		for _, l := range e.Lines {
			order.Lines[slices.IndexFunc(order.Lines, func(x batchLine) bool { return x.Line == l.Line })].Quantity -= l.Quantity
		}
	case "order.shipped":
		b.handOver(order, e)
	case "return.received":
		for _, l := range e.Lines {
			b.countReturn(e, l)
		}
		if order != nil {
			b.credit(order, e, -1)
			b.observe(b.stockistOf(e.Lines[0].SKU), e, "refunds")
		}
	}
}

func (b *batchCount) countReturn(e *batchEvent, l batchLine) {
	b.add("returns", b.label(e.Location, b.dayAt(e.Location, e.Time), "channel", e.Channel, "sku", l.SKU, "reason", e.Reason, "currency", e.Currency),
		batchFigures{"units": math.Abs(l.Quantity), "amount": math.Abs(l.Quantity) * l.Price})
}

func (b *batchCount) fulfillerOf(sale *batchEvent, sku string) string {
	if sale.Order == "" {
		return sale.Location
	}
	return b.stockistOf(sku)
}

func (b *batchCount) handOver(sale, e *batchEvent) {
	fulfillers := map[string]bool{}
	for i, l := range sale.Lines {
		if l.Quantity < 0 {
			b.countReturn(sale, l)
		} else if from := b.fulfillerOf(sale, l.SKU); l.Quantity > 0 && l.Price >= 0 {
			fulfillers[from] = true
			for measure, place := range map[string]string{"sales-by-origin": sale.Location, "sales-by-fulfiller": from} {
				labels := b.label(place, b.dayAt(from, e.Time), "origin", sale.Location, "fulfiller", from, "channel", sale.Channel, "currency", sale.Currency, "sku", l.SKU)
				delete(labels, "sku")
				b.add(measure, labels, batchFigures{"units": l.Quantity, "amount": l.Quantity*l.Price - sale.sumShares(i+1) + sale.sumShares(i)})
			}
		}
	}
	for from := range fulfillers {
		b.observe(from, e, "served")
	}
}

// sumShares returns what the first lines of a sale get of its discounts, which name no SKU in this load.
// The sum is rounded down to whole cents.
func (e *batchEvent) sumShares(lines int) float64 {
	var discount, first, all int64
	for i, l := range e.Lines {
		cents := int64(math.Round(max(0, l.Quantity) * l.Price * 100))
		discount, all = discount-min(0, cents), all+max(0, cents)
		if i < lines {
			first = all
		}
	}
	return float64(discount*first/max(1, all)) / 100
}

// credit books the lines of e by the default split.
func (b *batchCount) credit(sale, e *batchEvent, sign float64) {
	worth := map[string]float64{}
	for _, l := range e.Lines {
		worth[b.fulfillerOf(sale, l.SKU)] += sign * l.Quantity * l.Price
	}
	for from, amount := range worth {
		book := func(role, kind, name, place string, share float64) {
			b.add("credits", b.label(place, b.dayAt(sale.Location, e.Time), "role", role, "kind", kind, "account", kind+":"+name, "currency", sale.Currency),
				batchFigures{"amount": amount * share})
		}
		media := 0.1 * oneIf(sale.medium != "")
		book("fulfiller", "location", from, from, 0.25)
		book("media", "media", sale.medium, "", media)
		book("originator", "staff", sale.Staff, sale.Location, (0.75-media)*oneIf(sale.Staff != ""))
		book("originator", "location", sale.Location, sale.Location, (0.75-media)*oneIf(sale.Staff == ""))
	}
}

func (b *batchCount) countOrders() {
	for _, e := range b.sales {
		l, buyer := b.label(e.Location, dayByUTC(e.Time), "channel", e.Channel), b.findPerson(e)
		b.add("anonymous-orders", l, batchFigures{"orders": 1, "anonymous_at_order": oneIf(e.Customer == nil),
			"anonymous_now": oneIf(e.Customer == nil && (buyer == nil || len(buyer.types) == 1))})
		b.add("conversion", l, batchFigures{"orders": oneIf(b.visited[e.Location+e.Channel+dayByUTC(e.Time)])})
	}
}

func (b *batchCount) observe(place string, e *batchEvent, what string) {
	if b.served[place] == nil {
		b.served[place] = batchFigures{}
	}
	b.served[place][what] += math.Exp2(e.Time.Truncate(24*time.Hour).Sub(b.today).Hours() / 24 / 30)
}

// The seeded load's policy has this for every target that the load can miss, and for both bars.
const scoreTarget, scoreBar = 0.99, 0.9

func (b *batchCount) countScores() {
	factor := func(cases, faults, prior float64) float64 {
		return min(1, (max(0, cases-faults)+scoreTarget*prior)/(max(cases, faults)+prior)/scoreTarget)
	}
	for place, n := range b.served {
		service, execution := factor(n["served"], n["refunds"], 20)*factor(n["served"], n["complaints"], 20), factor(n["sales"], n["anonymous"], 100)
		store := oneIf(b.find("location"+place).Kind == "store")
		b.add("scores", b.label(place, ""), batchFigures{"places": 1, "stores": store, "service_sum": service, "execution_sum": store * execution,
			"ranking_last": oneIf(service < scoreBar), "alerted": oneIf(execution < scoreBar)})
	}
}

package report

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/state"
)

// campaignLoad is what has happened in a shop, from which both its events and the batch count follow.
type campaignLoad struct {
	touches []loadTouch
	spends  []loadSpend
	sales   []loadSale
}

// loadPlacement is a campaign, its source and its medium.
type loadPlacement [3]string

// loadOwners has the brand of each campaign. Those of "fair" and "Halda:run" are in their records.
var loadOwners = map[string]string{"Sale: Black Friday": "", "fair": "Halda", "Halda:run": "Halda", "Halda:new": "Halda", "Orrin:new": "Orrin", "2026:both": ""}

// loadSenders has the source of each campaign's events, unless that is the retailer's.
var loadSenders = map[string]string{"Halda:new": "Halda:shop", "Orrin:new": "Orrin:shop", "2026:both": "2026:shop"}

type loadTouch struct {
	loadPlacement
	person   int // -1: nobody
	kind     string
	location string
	at       state.Time
	cost     float64
}

type loadSpend struct {
	loadPlacement
	day  string
	at   state.Time
	cost float64
}

type loadSale struct {
	person              int
	at                  state.Time
	isOrder, discounted bool
	lines               []loadLine
	phase               int
}

// findLocation leaves the orders of some people without one.
func (s loadSale) findLocation() string {
	if s.isOrder && s.person%2 == 0 {
		return ""
	}
	return "east"
}

type loadLine struct {
	brand                             string
	price, units, cancelled, returned int
}

const loadPersons = 12

// A load is sent in phases. In the second, the first four persons buy from Orrin more often than a journey has room for.
const (
	phaseUsual = iota
	phaseCrowded
	phaseLate
)

// The phases of the touches and links of those persons.
var (
	touchPhases = map[int]int{0: phaseLate, 2: phaseCrowded}
	linkPhases  = map[int]int{1: phaseLate, 3: phaseCrowded}
)

func newCampaignLoad(seed uint64, now state.Time) (l campaignLoad) {
	r, serial := rand.New(rand.NewPCG(seed, 0)), state.Time(0)
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	pickTime := func() state.Time { // no two are equal
		serial++
		return now - state.Time(1+r.IntN(4*24*60))*state.Minute + serial
	}
	pickPlacement := func() loadPlacement {
		return loadPlacement{pick("Sale: Black Friday", "fair", "Halda:run", "Halda:new", "Orrin:new", "2026:both"), pick("google", "letter"), pick("cpc", "video")}
	}
	for range 160 {
		t := loadTouch{pickPlacement(), r.IntN(loadPersons+1) - 1, pick("shown", "shown", "shown", "clicked", "landed", "landed"), pick("", "east"), pickTime(), 0}
		if t.kind != "landed" {
			t.cost = float64(r.IntN(3)) / 4
		}
		l.touches = append(l.touches, t)
		for t.cost = 0; t.kind != "shown" && r.IntN(2) == 0; l.touches = append(l.touches, t) { // further events on the page, or a later visit
			t.kind, t.at = "landed", min(t.at+state.Time(1+r.IntN(40))*state.Minute, now-state.Time(len(l.touches)))
		}
	}
	for range 60 {
		l.spends = append(l.spends, loadSpend{pickPlacement(), formatMallDay("", now-state.Time(r.IntN(2))*state.Day), pickTime(), float64(1 + r.IntN(90))})
	}
	for range 60 {
		s := loadSale{person: r.IntN(loadPersons), at: pickTime(), isOrder: r.IntN(2) == 0, discounted: r.IntN(3) == 0}
		for _, i := range r.Perm(3)[:1+r.IntN(3)] {
			line := loadLine{brand: []string{"Halda", "Orrin", ""}[i], price: 10 * (1 + r.IntN(9)), units: 1 + r.IntN(3)}
			if s.isOrder && r.IntN(4) == 0 {
				line.cancelled = 1 + r.IntN(line.units)
			}
			if r.IntN(3) == 0 {
				line.returned = r.IntN(1 + line.units - line.cancelled)
			}
			s.lines = append(s.lines, line)
		}
		l.sales = append(l.sales, s)
	}
	for n := range 4 * 50 {
		l.sales = append(l.sales, loadSale{person: n % 4, at: pickTime(), lines: []loadLine{{brand: "Orrin", price: 10, units: 1}}, phase: phaseCrowded})
	}
	return l
}

// withoutBrand returns the load as if a brand had never been in the shop.
func (l campaignLoad) withoutBrand(brand string) (rest campaignLoad) {
	rest.touches = slices.DeleteFunc(slices.Clone(l.touches), func(t loadTouch) bool { return loadOwners[t.loadPlacement[0]] == brand })
	rest.spends = slices.DeleteFunc(slices.Clone(l.spends), func(s loadSpend) bool { return loadOwners[s.loadPlacement[0]] == brand })
	for _, s := range l.sales {
		if s.lines = slices.DeleteFunc(slices.Clone(s.lines), func(l loadLine) bool { return l.brand == brand }); len(s.lines) > 0 {
			rest.sales = append(rest.sales, s)
		}
	}
	return rest
}

// sendTo sends the events of each phase in a random order, and some twice. People click with a cookie and buy with a card, and the
// link may come last.
func (l campaignLoad) sendTo(m *marketingShop, model string) {
	m.setDefaultZone(defaultZone)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true,"media_model":%q,"media_window_us":%d}`, model, 2*state.Day)
	m.apply("campaign", `"campaign":"fair","brands":["Halda"]`)
	m.apply("campaign", `"campaign":"Halda:run","brands":["Halda"]`)
	m.apply("campaign", `"campaign":"2026:both","brands":["Halda","Orrin"]`)
	for _, brand := range []string{"Halda", "Orrin", ""} {
		m.apply("product", `"sku":"of-%s","brand":%[1]q`, brand)
		m.apply("stock.counted", `"sku":"of-%s","location":"east","quantity":9000,"document":"1"`, brand)
	}
	var sends [phaseLate + 1][]func()
	events := 0
	addEvent := func(phase int, campaign string, at state.Time, kind, fields string, args ...any) {
		events++
		id := fmt.Sprint(events)
		for range 1 + countIf(events%7 == 0) {
			sends[phase] = append(sends[phase], func() {
				m.source = cmp.Or(loadSenders[campaign], "test")
				m.post(id, at, kind, fmt.Sprintf(fields, args...))
			})
		}
	}
	for person := range loadPersons {
		addEvent(linkPhases[person], "", m.Now(), "identity.linked", `"rule":"login","authenticated":true,"identifiers":[{"type":"cookie","value":"k-%d"},{"type":"loyalty","value":"card-%[1]d"}]`, person)
	}
	for _, t := range l.touches {
		x, who := t.loadPlacement, fmt.Sprintf(`"location":%q`, t.location)
		if t.person >= 0 {
			who += fmt.Sprintf(`,"customer":[{"type":"cookie","value":"k-%d"}]`, t.person)
		}
		if t.kind == "landed" {
			addEvent(touchPhases[t.person], x[0], t.at, "product.viewed", `%s,"sku":"of-","url":"https://shop.example/?utm_campaign=%s&utm_source=%s&utm_medium=%s"`,
				who, url.QueryEscape(x[0]), x[1], x[2])
		} else {
			addEvent(touchPhases[t.person], x[0], t.at, "ad.shown", `%s,"campaign":%q,"platform":%q,"medium":%q,"clicked":%t,"cost":%v,"currency":"EUR"`,
				who, x[0], x[1], x[2], t.kind == "clicked", t.cost)
		}
	}
	for _, s := range l.spends {
		x := s.loadPlacement
		addEvent(phaseUsual, x[0], s.at, "campaign.spent", `"campaign":%q,"platform":%q,"medium":%q,"day":%q,"cost":%v,"currency":"EUR"`, x[0], x[1], x[2], s.day, s.cost)
	}
	for n, s := range l.sales {
		sends[s.phase] = append(sends[s.phase], func() { s.sendTo(m, n) })
	}
	r := rand.New(rand.NewPCG(3, 4))
	for _, phase := range sends {
		for _, i := range r.Perm(len(phase)) {
			if phase[i](); r.IntN(8) == 0 {
				m.pass(state.Second)
			}
		}
		m.pass(state.Minute)
	}
}

func (s loadSale) formatLines(count func(loadLine) int) string {
	var lines []string
	for i, l := range s.lines {
		if count(l) > 0 {
			lines = append(lines, fmt.Sprintf(`{"line":%d,"sku":"of-%s","quantity":%d}`, i+1, l.brand, count(l)))
		}
	}
	return strings.Join(lines, ",")
}

func (s loadSale) sendTo(m *marketingShop, n int) {
	var lines []string
	sum := 0
	for i, l := range s.lines {
		lines = append(lines, fmt.Sprintf(`{"line":%d,"sku":"of-%s","quantity":%d,"unit_price":%d}`, i+1, l.brand, l.units, l.price))
		sum += l.units * l.price
	}
	if s.discounted {
		lines = append(lines, fmt.Sprintf(`{"line":9,"sku":"voucher","quantity":1,"unit_price":%d}`, -sum/10))
	}
	sale := fmt.Sprintf(`"location":%q,"currency":"EUR","customer":[{"type":"loyalty","value":"card-%d"}],"lines":[%s]`, s.findLocation(), s.person, strings.Join(lines, ","))
	named := fmt.Sprintf(`"order":"%d"`, n)
	if s.isOrder {
		m.applyAt(s.at, "order.placed", `%s,"channel":"own_online",%s`, named, sale)
		if cancelled := s.formatLines(func(l loadLine) int { return l.cancelled }); cancelled != "" {
			m.apply("order.cancelled", `%s,"lines":[%s]`, named, cancelled)
		}
	} else {
		m.applyAt(s.at, "sale.completed", `"receipt":"%d","channel":"own_store",%s`, n, sale)
		named = fmt.Sprintf(`"receipt":"%d","receipt_location":"east","receipt_day":%q`, n, formatMallDay("east", s.at))
	}
	if returned := s.formatLines(func(l loadLine) int { return l.returned }); returned != "" {
		if s.isOrder {
			m.apply("order.shipped", `%s,"document":"1"`, named)
		}
		m.apply("return.received", `%s,"document":"back-%d","location":"east","lines":[%s]`, named, n, returned)
	}
}

// Positions of the figures of campaigns.
const (
	ofImpressions = iota
	ofClicks
	ofCost
	ofOrders
	ofRevenue
	ofReturnOnSpend
)

// countCampaigns is the batch count by campaign, source, medium, brand and day.
func (l campaignLoad) countCampaigns(model string) batchCount {
	count := batchCount{}
	findRow := func(x loadPlacement, day string) []float64 {
		return count.addTo(ofReturnOnSpend+1, x[0], x[1], x[2], loadOwners[x[0]], day, "EUR")
	}
	touches := slices.SortedFunc(slices.Values(l.touches), func(a, b loadTouch) int { return cmp.Compare(a.at, b.at) })
	for i, t := range touches {
		if t.kind != "landed" || isCountedLanding(touches, i) {
			row := findRow(t.loadPlacement, formatMallDay(t.location, t.at))
			row[ofImpressions] += float64(countIf(t.kind != "landed"))
			row[ofClicks] += float64(countIf(t.kind != "shown"))
			row[ofCost] += t.cost
		}
	}
	for _, s := range l.spends {
		if !slices.ContainsFunc(l.spends, func(o loadSpend) bool { return o.loadPlacement == s.loadPlacement && o.day == s.day && o.at > s.at }) {
			findRow(s.loadPlacement, s.day)[ofCost] += s.cost
		}
	}
	for _, s := range l.sales {
		leads := map[loadPlacement]bool{}
		for _, line := range s.lines {
			amount := float64((line.units-line.cancelled-line.returned)*line.price) * (1 - float64(countIf(s.discounted))/10)
			path := slices.DeleteFunc(slices.Clone(touches), func(t loadTouch) bool {
				owner := loadOwners[t.loadPlacement[0]]
				return t.person != s.person || t.at > s.at || t.at < s.at-2*state.Day || owner != "" && owner != line.brand
			})
			if amount == 0 || len(path) == 0 {
				continue
			}
			shares, lead := sharePath(path, model)
			for x, share := range shares {
				findRow(x, formatMallDay(s.findLocation(), s.at))[ofRevenue] += amount * share
			}
			leads[lead] = true
		}
		for x := range leads {
			findRow(x, formatMallDay(s.findLocation(), s.at))[ofOrders]++
		}
	}
	for _, row := range count {
		row[ofReturnOnSpend] = row[ofRevenue] / row[ofCost]
	}
	return count
}

// isCountedLanding reports whether a landing begins a run of its person and campaign that has no click.
func isCountedLanding(touches []loadTouch, i int) bool {
	t := touches[i]
	end := t.at
	for j, o := range touches {
		switch {
		case t.person < 0 || j == i || o.person != t.person || o.loadPlacement[0] != t.loadPlacement[0] || o.kind == "shown":
		case j < i && t.at-o.at < 30*state.Minute, j > i && o.at-end < 30*state.Minute && o.kind == "clicked":
			return false
		case j > i && o.at-end < 30*state.Minute:
			end = o.at
		}
	}
	return true
}

func sharePath(path []loadTouch, model string) (shares map[loadPlacement]float64, lead loadPlacement) {
	if model == "last" {
		lead = path[len(path)-1].loadPlacement
		for _, t := range path {
			if t.kind != "shown" {
				lead = t.loadPlacement
			}
		}
		return map[loadPlacement]float64{lead: 1}, lead
	}
	shares = map[loadPlacement]float64{}
	whole := 0.0
	for rest := path; len(rest) > 0; {
		x, weight := rest[0].loadPlacement, 1.0
		for ; len(rest) > 0 && rest[0].loadPlacement == x; rest = rest[1:] {
			weight = max(weight, 10*float64(countIf(rest[0].kind != "shown")))
		}
		shares[x] += weight
		whole += weight
	}
	for _, t := range path {
		if shares[t.loadPlacement] >= shares[lead] {
			lead = t.loadPlacement
		}
	}
	for x := range shares {
		shares[x] /= whole
	}
	return shares, lead
}

var campaignDetails = []string{"campaign", "source", "medium", "brand", "day"}

func TestCampaignsEqualBatchCount(t *testing.T) {
	for seed, model := range []string{"last", "linear"} {
		for _, groups := range []int{1, 4} {
			t.Run(fmt.Sprint(model, groups), func(t *testing.T) {
				m := openMarketingShop(t, groups)
				load := newCampaignLoad(uint64(10*seed+groups), m.Now())
				load.sendTo(m, model)
				m.expectCount(Question{Measure: "campaigns", By: campaignDetails}, load.countCampaigns(model))
			})
		}
	}
}

func TestCampaignsOfABrandDependOnNoOther(t *testing.T) {
	for _, groups := range []int{1, 4} {
		with, without := openMarketingShop(t, groups), openMarketingShop(t, groups)
		load := newCampaignLoad(7, with.Now())
		load.sendTo(with, "position")
		load.withoutBrand("Orrin").sendTo(without, "position")
		q := Question{Measure: "campaigns", By: campaignDetails, Brands: []string{"Halda"}}
		got, want := with.ask(q), without.ask(q)
		if !reflect.DeepEqual(got, want) || len(got.Totals) != 1 || got.Totals[0][len(campaignDetails)+1+ofOrders] == int64(0) {
			t.Errorf("in %d groups, with another brand:\n%v\nwithout:\n%v\nwant them equal, and some orders", groups, got, want)
		}
		if with.Forgotten["credit_open_sales"] == 0 || without.Forgotten["credit_open_sales"] != 0 {
			t.Errorf("journeys must overflow with the other brand, and only with it")
		}
	}
}

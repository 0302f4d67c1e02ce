package report

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	customerfeature "anabranch.dev/topology/retail/customers"
)

// mall runs the customers' part of the topology, and is the view of its own state.
type mall struct {
	*operatortest.Rig
	t      *testing.T
	plan   *topology.Plan
	groups int

	receipts int // that [mall.sell] has sent
}

const mallOpens = 20_012 * state.Day // 2024-10-16

var mallBrands = []string{"Alder", "Birch", "Cedar"}

// Where orders go: near a store of tier 1, near one of tier 3, and far from both.
var mallDestinations = []struct{ lat, lon, tier string }{{"31.30", "121.50", "1"}, {"30.70", "120.80", "3"}, {"45.00", "100.00", ""}}

func openMall(t *testing.T, groups int) *mall {
	m := &mall{t: t, plan: storytest.BuildPlan(t, &customerfeature.Feature{}), groups: groups}
	var err error
	m.Rig, err = operatortest.NewRigOf(groups, m.plan, mallOpens)
	check(t, err)
	m.LetIdle()
	m.send("policy.published", `"name":"reports","reports":{"count_sales":false,"brand_customers":true}`)
	m.send("policy.published", `"name":"segments","segments":{"review_every_us":86400000000,"declared":[
		{"segment":"fans","when":"customer.favourites >= 1"},{"segment":"collectors","when":"customer.favourites >= 2"}]}`)
	m.send("location", `"location":"bund","kind":"store","tier":1,"lat":"31.24","lon":"121.49","timezone":"Asia/Shanghai"`)
	m.send("location", `"location":"jiaxing","kind":"store","tier":3,"lat":"30.75","lon":"120.76"`)
	m.send("location", `"location":"web","kind":"web"`)
	m.send("location", `"location":"depot","kind":"warehouse"`)
	for _, brand := range mallBrands {
		m.send("product", `"sku":"%s-wish","brand":%[1]q,"category":"wishes"`, brand)
		for i := range 2 {
			m.send("product", `"sku":"%s-%d","brand":%[1]q,"category":"c%[2]d"`, brand, i)
			m.send("stock.counted", `"sku":"%s-%d","location":"depot","quantity":100000`, brand, i)
		}
	}
	return m
}

// dropForecast leaves only clicks and purchases in the value index, which a batch can compute in a few lines.
func (m *mall) dropForecast() *event.ValuePolicy {
	p := policy.Default(policy.NameValue).Value
	p.ChannelFactors = []event.ChannelFactor{{Channels: 1, Factor: state.One}}
	p.Worth.Visited = 0 // a till's sale implies a visit
	for _, row := range p.Purchases.Expected {
		for i := range row.Since {
			row.Since[i].Days = 0
		}
	}
	m.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: p}, operatortest.Envelope{})
	return p
}

func (m *mall) sendEvent(kind string, e state.Visitable, env operatortest.Envelope) {
	m.t.Helper()
	m.checkEffects(m.Tell(kind, e, env))
}

func (m *mall) checkEffects(effects *operatortest.Effects, err error) {
	m.t.Helper()
	check(m.t, err)
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			m.t.Fatalf("dead letter: %+v", d)
		}
	}
}

func (m *mall) send(kind, fields string, args ...any) {
	m.t.Helper()
	m.sendIn(operatortest.Envelope{}, kind, fmt.Sprintf(fields, args...))
}

func (m *mall) sendIn(env operatortest.Envelope, kind, fields string) {
	m.t.Helper()
	e := m.plan.Input(kind).Port.New()
	check(m.t, wire.UnmarshalVerbatim([]byte("{"+fields+"}"), e))
	m.sendEvent(kind, e, env)
}

func (m *mall) stepTo(at state.Time) {
	m.t.Helper()
	m.checkEffects(m.Step(at - m.Now()))
}

func (m *mall) ask(q Question) *Answer {
	m.t.Helper()
	a, err := Compute(m.t.Context(), Source{m.plan, m}, q, nil)
	check(m.t, err)
	return a
}

// listKeys returns the keys of a stage that have rows or timers.
func (m *mall) listKeys(stage string) (keys []string) {
	id := m.plan.Stage(stage).ID
	check(m.t, m.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == id {
			keys = append(keys, row.Cell.Key)
		}
	}))
	slices.Sort(keys)
	return slices.Compact(keys)
}

func (m *mall) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return m, nil
}

func (m *mall) Close() error { return nil }

func (m *mall) Positions() []connectors.Position {
	return slices.Repeat([]connectors.Position{{LogTime: m.Now()}}, m.groups)
}

func (m *mall) ReadKey(stage, key string, fn func(operators.Reader) error) (err error) {
	m.Rig.ReadKey(stage, key, func(r operators.Reader) { err = fn(r) })
	return err
}

func (m *mall) ScanStage(_ context.Context, stage string, _ func(int, int), fn func(operators.Reader) error) error {
	for _, key := range m.listKeys(stage) {
		if err := m.ReadKey(stage, key, fn); err != nil {
			return err
		}
	}
	return nil
}

// mallAct is an input event. Each person has a loyalty number and a cookie, and an act names one of them.
type mallAct struct {
	kind            string
	person, side    int
	arrives, at     state.Time
	id              string
	place, currency string
	lines           []mallLine
	destination     int
	order           *mallAct // that a cancellation or a return is about
	discounts       []mallLine
	isPartial       bool // it names its lines
	isSentTwice     bool
}

type mallLine struct {
	brand, sku   string
	units, price int
	share        float64 // of the discounts, for each unit
}

func (l mallLine) sumPaid() float64 { return float64(l.units) * (float64(l.price) - l.share) }

const mallPeople, mallDays = 24, 24

// planMallActs returns a load with late and repeated events, links that are withdrawn, cancellations and erasures.
func planMallActs(seed uint64) (acts []*mallAct) {
	random := rand.New(rand.NewPCG(seed, 0))
	var isLinked, isErased [mallPeople]bool
	var open [mallPeople]*mallAct
	for n := range 14 * mallDays {
		a := &mallAct{person: random.IntN(mallPeople), side: random.IntN(2), id: fmt.Sprint("a", n), place: "web", currency: "CNY",
			arrives: mallOpens + state.Time(n/14)*state.Day + state.Time(8+n%14)*state.Hour, isSentTwice: random.IntN(8) == 0}
		a.at = a.arrives - state.Time(random.IntN(2)*random.IntN(5))*state.Hour - state.Time(n)*state.Second
		for _, i := range random.Perm(len(mallBrands))[:1+random.IntN(2)] {
			a.lines = append(a.lines, mallLine{brand: mallBrands[i], sku: fmt.Sprint(mallBrands[i], "-", random.IntN(2)), units: 1 + random.IntN(3), price: 5 + random.IntN(90)})
		}
		switch roll := random.IntN(100); {
		case isErased[a.person]:
			continue
		case roll < 25:
			a.kind, a.lines = "product.viewed", a.lines[:1]
		case roll < 35:
			a.kind, a.lines = "product.favourited", []mallLine{{brand: a.lines[0].brand, sku: a.lines[0].brand + "-wish"}}
		case roll < 52:
			a.kind, a.place, a.currency = "sale.completed", []string{"bund", "jiaxing"}[n%2], []string{"CNY", "CNY", "USD"}[n%3]
		case roll < 72 || roll < 82 && open[a.person] == nil:
			a.kind, a.destination, open[a.person] = "order.placed", random.IntN(len(mallDestinations)), a
		case roll < 82:
			a.kind, a.order, open[a.person] = "order.cancelled", open[a.person], nil
			a.at, a.side, a.lines = a.arrives, a.order.side, a.order.lines
		case roll < 98 || !isLinked[a.person]:
			a.kind, a.at, a.lines = map[bool]string{false: "identity.linked", true: "identity.split"}[isLinked[a.person]], a.arrives, nil
			isLinked[a.person] = !isLinked[a.person]
		default:
			a.kind, a.at, a.lines, isErased[a.person] = "subject.erased", a.arrives, nil, true
		}
		acts = append(acts, a)
	}
	return acts
}

func nameInMall(person, side int) string {
	return fmt.Sprintf(`{"type":%q,"value":"%d"}`, []string{"loyalty", "cookie"}[side], person)
}

func formatMallLines(lines []mallLine) string {
	var texts []string
	for i, l := range lines {
		texts = append(texts, fmt.Sprintf(`{"line":%d,"sku":%q,"quantity":%d,"unit_price":"%d"}`, i+1, l.sku, l.units, l.price))
	}
	return `"lines":[` + strings.Join(texts, ",") + "]"
}

// play sends an act with some of its lines.
func (m *mall) play(a *mallAct, lines []mallLine) {
	m.t.Helper()
	m.stepTo(a.arrives)
	lines = slices.Concat(lines, a.discounts)
	who := fmt.Sprintf(`"customer":[%s],"location":%q,`, nameInMall(a.person, a.side), a.place)
	fields := fmt.Sprintf(`"identifiers":[%s,%s]`, nameInMall(a.person, 0), nameInMall(a.person, 1))
	switch to := mallDestinations[a.destination]; a.kind {
	case "product.viewed", "product.favourited":
		fields = who + fmt.Sprintf(`"channel":"own_online","sku":%q`, lines[0].sku)
	case "sale.completed":
		fields = who + fmt.Sprintf(`"channel":"own_store","receipt":%q,"currency":%q,%s`, a.id, a.currency, formatMallLines(lines))
	case "order.placed":
		fields = who + fmt.Sprintf(`"channel":"own_online","order":%q,"currency":%q,"destination":{"lat":%q,"lon":%q},%s`,
			a.id, a.currency, to.lat, to.lon, formatMallLines(lines))
	case "order.cancelled":
		fields = fmt.Sprintf(`"order":%q,"document":%q`, a.order.id, a.id)
		if a.isPartial {
			fields += "," + formatMallRefund(lines)
		}
	case "return.received":
		fields = m.prepareReturn(a) + formatMallRefund(lines)
	case "identity.linked":
		fields += `,"rule":"login","authenticated":true`
	}
	for range 1 + countIf(a.isSentTwice) {
		m.sendIn(operatortest.Envelope{ID: a.id, Time: a.at}, a.kind, fields)
	}
}

func inOneGroupAndFour(t *testing.T, test func(t *testing.T, groups int)) {
	for _, groups := range []int{1, 4} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) { test(t, groups) })
	}
}

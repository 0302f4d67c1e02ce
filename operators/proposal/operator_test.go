package proposal_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/proposals"
)

func buildPlan(t *testing.T) *topology.Plan {
	t.Helper()
	return storytest.BuildPlan(t, &proposals.Feature{})
}

var verbs = map[string]operatortest.Verb{
	"store": {Type: "location", Defaults: map[string]string{"kind": "store"}},
	"price": {Type: "price", Defaults: map[string]string{"sku": "H", "currency": "EUR"}},
	"count": {Type: "stock.counted", Defaults: map[string]string{"sku": "H"}},
	"sell":  {Type: "sale.completed", Defaults: map[string]string{"channel": "own_store", "currency": "EUR", "line": "1", "sku": "H", "unit_price": "1"}},
	"place": {Type: "order.placed", Defaults: map[string]string{"channel": "own_online", "currency": "EUR", "line": "1", "sku": "H", "unit_price": "1"}},
}

func TestStories(t *testing.T) {
	for _, groups := range []int{1, 3} {
		datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
			story, err := operatortest.NewStory(&operatortest.Suite{Plan: buildPlan(t), Groups: groups, Sorted: true, Idles: true, Verbs: verbs,
				Print: map[string][]string{"stock.level": {}, "worklist.suggested": {}, "allocation.decided": {}, "allocation.released": {}}})
			if err != nil {
				t.Fatal(err)
			}
			s := watchShop(t, story.Rig)
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				switch d.Cmd {
				case "trade":
					return s.tradeDays(d)
				case "rush":
					return s.serveRush(d)
				case "evidence":
					s.changePolicy(func(p *event.ProposalsPolicy) { d.ScanArgs(t, "min", &p.MinEvidence) })
					return ""
				}
				text, err := story.Tell(d)
				if err != nil {
					d.Fatalf(t, "%s: %v", d.Cmd, err)
				}
				return text
			})
		})
	}
}

// shop collects a rig's alerts and dead letters.
type shop struct {
	t        *testing.T
	rig      *operatortest.Rig
	sku      string // that is received and sold
	receipts int
	alerts   []string
}

func watchShop(t *testing.T, rig *operatortest.Rig) *shop {
	s := &shop{t: t, rig: rig, sku: "H"}
	rig.Emitted = func(r *operators.Record) {
		if r.Topic == outline.TopicAlerts && r.Type != "worklist.suggested" || r.Topic == outline.TopicDeadLetters {
			s.alerts = append(s.alerts, r.Type+" "+operatortest.Print(r.Payload.Value))
		}
	}
	return s
}

func openShop(t *testing.T, plan *topology.Plan, level uint64) *shop {
	t.Helper()
	rig, err := operatortest.NewRigAt(level, 1, plan, 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	return watchShop(t, rig)
}

func (s *shop) sendEvent(eventType string, e state.Visitable) {
	if _, err := s.rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) changePolicy(change func(*event.ProposalsPolicy)) {
	p := event.DefaultStockPolicy()
	change(&p.Proposals)
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: p})
}

func (s *shop) passTime(d state.Time) {
	if _, err := s.rig.Step(d); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) receiveUnits(location string, units int64) {
	s.sendEvent("stock.received", &event.StockReceived{SKU: s.sku, Location: location, Quantity: units})
}

func (s *shop) sellUnits(location string, units int64) {
	s.receipts++
	s.sendEvent("sale.completed", &event.SaleCompleted{Receipt: fmt.Sprint(s.receipts), Channel: "own_store", Location: location,
		Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: s.sku, Quantity: units, UnitPrice: state.One}}})
}

// tradeDays sells single units at an even pace.
func (s *shop) tradeDays(d *datadriven.TestData) string {
	var locations []string
	var daily, days int
	d.ScanArgs(s.t, "at", &locations)
	d.ScanArgs(s.t, "daily", &daily)
	d.ScanArgs(s.t, "days", &days)
	s.alerts = nil
	for range daily * days {
		s.passTime(state.Day / state.Time(daily))
		for _, l := range locations {
			s.sellUnits(l, 1)
		}
	}
	return strings.Join(s.alerts, "\n")
}

// serveRush sells to one customer a minute.
func (s *shop) serveRush(d *datadriven.TestData) string {
	var location string
	var customers, each int64
	defer func(usual string) { s.sku = usual }(s.sku)
	d.MaybeScanArgs(s.t, "sku", &s.sku)
	d.ScanArgs(s.t, "at", &location)
	d.ScanArgs(s.t, "customers", &customers)
	d.ScanArgs(s.t, "each", &each)
	s.alerts = nil
	for range customers {
		s.sellUnits(location, each)
		s.passTime(state.Minute)
	}
	return strings.Join(s.alerts, "\n")
}

func (s *shop) expectAlerts(text string, want int) {
	s.t.Helper()
	all := strings.Join(s.alerts, "\n")
	if got := strings.Count(all, text); got != want {
		s.t.Errorf("alerts with %q = %d; want %d\n%.1000s", text, got, want, all)
	}
}

func TestReviewsBackOff(t *testing.T) {
	plan, reviews := buildPlan(t), 0
	timer := plan.Stage(proposals.StageProposal).Decl.Timers[0]
	fire := timer.Fire
	timer.Fire = func(c operators.Context, id string) error { reviews++; return fire(c, id) }
	s := openShop(t, plan, 5)
	s.receiveUnits("A", 10)
	if s.passTime(365 * state.Day); reviews < 52 || reviews > 80 {
		t.Errorf("reviews in an idle year = %d; want about one a week", reviews)
	}
	reviews = 0
	s.sellUnits("A", 10)
	s.passTime(state.Hour)
	s.expectAlerts("kind=replenish", 1)
	if s.passTime(365 * state.Day); reviews != 1 {
		t.Errorf("reviews after selling out = %d; want 1", reviews)
	}
}

func TestSalesBeforeUpgradeDoNotCount(t *testing.T) {
	plan := buildPlan(t)
	s := openShop(t, plan, 4)
	s.receiveUnits("A", 100)
	s.sellUnits("A", 90)
	s.passTime(state.Day)
	if err := s.rig.Rows(proposals.StageProposal, "H", func(table *state.Table, _ string, _ state.Visitable) {
		t.Errorf("level 4 has a row in %s", table)
	}); err != nil {
		t.Fatal(err)
	}
	if err := s.rig.Raise(5); err != nil {
		t.Fatal(err)
	}
	s.sendEvent("product", &event.Product{SKU: "H"})
	s.sellUnits("A", 4)
	s.passTime(state.Hour)
	s.expectAlerts("quantity=78 ", 1) // 21 days of 4, less 6
}

func TestPolicyDisablesReviews(t *testing.T) {
	s := openShop(t, buildPlan(t), 5)
	p := event.DefaultStockPolicy()
	s.receiveUnits("A", 100)
	p.Proposals.Enabled = false
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: p})
	s.sellUnits("A", 99)
	s.passTime(state.Day)
	s.expectAlerts("kind=", 0)
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: event.DefaultStockPolicy()})
	s.passTime(7 * state.Day)
	s.expectAlerts("kind=replenish", 1)
}

func TestManyPlacesAreReportedInSteps(t *testing.T) {
	const places = 600
	s := openShop(t, buildPlan(t), 5)
	for i := range places {
		s.receiveUnits(fmt.Sprint(i), 10)
		s.sellUnits(fmt.Sprint(i), 9)
	}
	s.passTime(state.Hour + state.Minute)
	s.expectAlerts("kind=replenish", places)
}

func TestCampaignReachesWholeCatalogue(t *testing.T) {
	s := openShop(t, buildPlan(t), 5)
	for i := range 300 {
		s.sendEvent("product", &event.Product{SKU: fmt.Sprint(i)})
	}
	s.sendEvent("product", &event.Product{SKU: "H", Brand: "Halda"})
	s.receiveUnits("A", 10)
	s.passTime(20 * state.Day)
	s.sendEvent("campaign", &event.Campaign{Campaign: "K", Brands: []string{"Halda"}, Until: s.rig.Now() + state.Hour})
	s.passTime(state.Hour)
	s.expectAlerts("kind=down", 1)
}

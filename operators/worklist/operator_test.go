package worklist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/proposals"
)

// cutPlan lets a test make up the proposals.
func cutPlan(t *testing.T) *topology.Plan {
	stages := []string{proposals.StageWorklist, masterdata.StageReference, masterdata.StagePolicy}
	return storytest.CutPlan(t, &proposals.Feature{}, stages, func(b *topology.Builder) {
		topology.FeedPort(b, "stock", "worklist<proposal.changed", func(e *worklist.Change) string { return e.Proposal.Location })
	})
}

func buildPlan(t *testing.T) *topology.Plan {
	return storytest.BuildPlan(t, &proposals.Feature{})
}

func newSuite(plan *topology.Plan, groups int) *operatortest.Suite {
	short := map[string]string{"kind": "proposal.kind", "from": "proposal.from"}
	for _, name := range strings.Fields("sku pool quantity decimals price stake currency") {
		short[name] = "proposal.line." + name
	}
	shown := strings.Fields("location day currency accepted_items accepted_spend items.kind items.from items.query items.stake items.spend items.unpriced items.lines.sku items.lines.quantity items.lines.suggested left_out")
	return &operatortest.Suite{Plan: plan, Groups: groups, Sorted: true, Idles: true,
		Verbs: map[string]operatortest.Verb{
			"propose": {Type: "proposal.changed", Rename: short, Defaults: map[string]string{"proposal.location": "A", "proposal.kind": "replenish",
				"proposal.line.quantity": "1", "proposal.line.price": "10", "proposal.line.currency": "EUR"}},
			"accept":  {Type: "proposal.answered", Defaults: map[string]string{"location": "A", "kind": "replenish", "outcome": "accepted"}},
			"decline": {Type: "proposal.answered", Defaults: map[string]string{"location": "A", "kind": "replenish", "outcome": "declined"}},
			"sell":    {Type: "sale.completed", Defaults: map[string]string{"location": "A", "channel": "own_store", "currency": "EUR", "line": "1", "sku": "H", "unit_price": "1"}},
			"policy": {Type: "policy.published", Defaults: map[string]string{"name": "worklists", "worklists.enabled": "true", "worklists.max_items": "20",
				"worklists.cost_share": "1", "worklists.write_at": "06:00", "worklists.gather_us": "1h", "worklists.declined_rest_us": "3d", "worklists.accepted_rest_us": "2d"}},
		},
		Print: map[string][]string{"worklist.suggested": shown, "query worklist": shown, "stock.level": {}, "stock.alert": {"kind", "sku"},
			"transfer.suggested": {"sku"}, "price.suggested": {"sku", "kind"}, "assortment.suggested": {"sku", "query", "kind"}}}
}

func TestStories(t *testing.T) {
	for folder, build := range map[string]func(*testing.T) *topology.Plan{"alone": cutPlan, "shop": buildPlan} {
		for _, groups := range []int{1, 3} {
			datadriven.Walk(t, "testdata/"+folder, func(t *testing.T, path string) { operatortest.Run(t, path, newSuite(build(t), groups)) })
		}
	}
}

// shop fails its test on a dead letter.
type shop struct {
	t     *testing.T
	rig   *operatortest.Rig
	lists []*worklist.Worklist
}

func openShop(t *testing.T, plan *topology.Plan, level uint64) *shop {
	rig, err := operatortest.NewRigAt(level, 1, plan, 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	s := &shop{t: t, rig: rig}
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Errorf("dead letter %s of %s at %s", d.Code, d.Type, d.Stage)
		} else if list, ok := r.Payload.Value.(*worklist.Worklist); ok {
			s.lists = append(s.lists, list)
		}
	}
	return s
}

func (s *shop) sendEvent(eventType string, e state.Visitable) {
	if _, err := s.rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) passDay(wantLists int) {
	s.t.Helper()
	s.lists = nil
	if _, err := s.rig.Step(state.Day); err != nil || len(s.lists) != wantLists {
		s.t.Fatalf("lists in a day = %d, %v; want %d", len(s.lists), err, wantLists)
	}
}

func countProposals(list *worklist.Worklist) (all int64, leftOut map[string]int64) {
	leftOut = map[string]int64{}
	for _, item := range list.Items {
		all += int64(len(item.Lines))
	}
	for _, o := range list.LeftOut {
		all, leftOut[o.Reason] = all+o.Proposals, o.Proposals
	}
	return all, leftOut
}

func TestLargePlaceComparesOnlyItsBest(t *testing.T) {
	const skus = 10_000
	s := openShop(t, cutPlan(t), feature.Worklists)
	for i := range skus {
		s.sendEvent("proposal.changed", &worklist.Change{Proposal: worklist.Proposal{Location: "A", Kind: []string{"replenish", "remove"}[i%2],
			Line: worklist.Line{SKU: fmt.Sprintf("%06d", i), Quantity: 1, Price: state.One, Stake: state.Decimal(skus - i)}}})
	}
	s.passDay(1)
	list := s.lists[0]
	if all, leftOut := countProposals(list); all != skus || leftOut[worklist.ReasonNotCompared] != skus-1000 || len(list.Items) != 20 {
		t.Errorf("%d items, %d proposals, left out %v; want 20 items of 1000 that were compared", len(list.Items), all, leftOut)
	}
	for i, item := range list.Items {
		if item.Stake != state.Decimal(skus-i) {
			t.Errorf("item %d is SKU %s; want the one of that number", i, item.SKU)
		}
	}
}

func TestLongestNamesAndLargestAmountsFit(t *testing.T) {
	const lines = 960
	s, name := openShop(t, cutPlan(t), feature.Worklists), func(i int) string { return fmt.Sprintf("%0512d", i) }
	for i := range lines {
		line := worklist.Line{SKU: name(i), Pool: name(0), FromPool: name(0), Quantity: event.MaxQuantity, Price: event.MaxAmount}
		line.Stake = worklist.NewEstimator(feature.Worklists).PriceQuantity(&line, line.Quantity, state.One)
		s.sendEvent("proposal.changed", &worklist.Change{Proposal: worklist.Proposal{Location: name(0), Kind: "transfer", From: name(i % 8), Line: line}})
	}
	s.sendEvent("proposal.answered", &event.ProposalAnswered{Location: name(0), Kind: "transfer", From: name(1), Outcome: "declined"})
	s.passDay(1)
	if all, leftOut := countProposals(s.lists[0]); all != lines || leftOut["declined"] != 100 || leftOut[worklist.ReasonTooLong] == 0 || s.lists[0].Stake != event.MaxAmount {
		t.Errorf("%d proposals, left out %v, stake %s; want one full bundle declined, and the list cut", all, leftOut, s.lists[0].Stake)
	}
}

// There are more proposals than one review may report.
func TestProposalsFromBeforeUpgradeAreReported(t *testing.T) {
	const stores = 1100
	s := openShop(t, buildPlan(t), feature.Worklists-1)
	for i := range stores {
		s.sendEvent("location", &event.Location{Location: fmt.Sprint(i), Kind: "store"})
		s.sendEvent("stock.asked", &event.StockAsked{SKU: "H", Location: fmt.Sprint(i), Quantity: 9})
	}
	s.passDay(0)
	if err := s.rig.Raise(feature.Worklists); err != nil {
		t.Fatal(err)
	}
	s.sendEvent("product", &event.Product{SKU: "H"})
	s.sendEvent("price", &event.Price{SKU: "H", Price: state.One, Currency: "EUR"})
	s.passDay(stores)
}

// Goods for 100 billion dong cost 50 billion, which a budget of 6 billion does not allow.
func TestCostsBeyondTheWorthOfADocument(t *testing.T) {
	for level, want := range map[uint64]string{
		feature.WideSums - 1: "2 items, stake 10000000000.00, spend 5000000000.00, left out []",
		feature.WideSums:     "1 items, stake 100000000000.00, spend 0.00, left out [{max_spend 1 100000000000.00}]",
	} {
		s := openShop(t, cutPlan(t), level)
		s.sendEvent("policy.published", &event.PolicyPublished{Name: "worklists", Worklists: &event.WorklistsPolicy{Enabled: true, MaxItems: 20,
			MaxSpend: 6_000_000_000 * state.One, Currency: "VND", CostShare: state.One / 2, WriteAt: "06:00", Gather: state.Hour, DeclinedRest: state.Day, AcceptedRest: state.Day}})
		for _, kind := range []string{"replenish", "remove"} {
			line := worklist.Line{SKU: "phone", Quantity: 5000, Price: 20_000_000 * state.One, Currency: "VND"}
			line.Stake = worklist.NewEstimator(uint8(level)).PriceQuantity(&line, line.Quantity, state.One)
			s.sendEvent("proposal.changed", &worklist.Change{Proposal: worklist.Proposal{Location: "A", Kind: kind, Line: line}})
		}
		s.passDay(1)
		list := s.lists[0]
		if got := fmt.Sprintf("%d items, stake %s, spend %s, left out %v", len(list.Items), list.Stake, list.Spend, list.LeftOut); got != want {
			t.Errorf("level %d: %s; want %s", level, got, want)
		}
	}
}

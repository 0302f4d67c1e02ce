package proposal_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/proposal"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/proposals"
)

// itemsByKind is an [operators.Listing] that wants every proposal.
type itemsByKind map[string]proposal.ProposalItem

func (itemsByKind) Add(string, state.Time)   {}
func (itemsByKind) Tag(_, _ string)          {}
func (itemsByKind) ReadAgain(state.Time)     {}
func (itemsByKind) IsWanted() bool           { return true }
func (itemsByKind) Selects(_, _ string) bool { return true }

func (m itemsByKind) Show(item state.Visitable) {
	p := item.(*proposal.ProposalItem)
	m[p.Kind] = *p
}

func TestFiguresAreListedOnlyAfterUpgrade(t *testing.T) {
	plan := buildPlan(t)
	list := plan.Stage(proposals.StageProposal).Operator.(operators.Lister).Lists()[0]
	s := openShop(t, plan, feature.ProposalFigures-1)
	s.sendEvent("product", &event.Product{SKU: "H", Price: 100 * state.One, Currency: "EUR"})
	s.receiveUnits("A", 100)
	for range 90 {
		s.passTime(state.Day / 10)
		s.sellUnits("A", 1)
	}
	for _, level := range []uint64{feature.ProposalFigures - 1, feature.ProposalFigures} {
		if err := s.rig.Raise(level); err != nil {
			t.Fatal(err)
		}
		s.sellUnits("A", 1) // a raised level is in force from the next entry
		items := itemsByKind{}
		s.rig.ReadKey(proposals.StageProposal, "H", func(r operators.Reader) { list.Read(r, items) })
		refill, price := items[event.AlertReplenish], items[event.ProposalPriceUp]
		if refill.Quantity == 0 || price.Kind == "" {
			t.Fatalf("level %d lists %+v; want a refill and a higher price", level, items)
		}
		for name, has := range map[string]bool{
			"task_quantity": refill.TaskQuantity != 0, "stock": refill.Stock != nil,
			"price": price.Price != 0, "suggested": price.Suggested != 0,
		} {
			if want := level >= feature.ProposalFigures; has != want {
				t.Errorf("level %d lists %s: %t; want %t", level, name, has, want)
			}
		}
	}
}

package retail_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// The usual order reports to its buyer directly, and the others through their case.
func TestErasureReachesOrders(t *testing.T) {
	buyer := event.Identifier{Type: "email", Value: "the-buyer"}
	for name, change := range map[string]func(*event.OrderPlaced){
		"usual":       func(*event.OrderPlaced) {},
		"with a card": func(o *event.OrderPlaced) { o.PaymentToken = "card" },
		"in a store":  func(o *event.OrderPlaced) { o.Location = "S1" },
		"partly failed": func(o *event.OrderPlaced) {
			o.Lines = append(o.Lines, event.Line{Line: 2, SKU: "none", Quantity: 1, UnitPrice: state.One})
		},
	} {
		s := newMeteredShop(t)
		s.must(nil, s.rig.Raise(feature.Blocks))
		s.tell("stock.counted", &event.StockCounted{SKU: "K1", Location: "S1", Pool: "online", Quantity: 10})
		order := &event.OrderPlaced{Order: "O1", Channel: "own_online", Currency: "EUR", Customer: []event.Identifier{buyer},
			Lines: []event.Line{{Line: 1, SKU: "K1", Quantity: 1, UnitPrice: state.One}}}
		change(order)
		s.tell("order.placed", order)
		s.must(s.rig.Step(state.Hour))
		if stages := s.listStagesWith(buyer.Value); !slices.Contains(stages, state.StageID(state.IDOf(ordering.StageAllocation))) {
			t.Errorf("%s: the buyer is known to %v; want the order too", name, stages)
		}
		s.tell("subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{buyer}})
		s.must(s.rig.Step(2 * state.Hour))
		if stages := s.listStagesWith(buyer.Value); len(stages) > 0 {
			t.Errorf("%s: after the erasure the buyer is known to %v", name, stages)
		}
	}
}

// listStagesWith returns the stages with a text in a stored value.
func (s *meteredShop) listStagesWith(text string) (stages []state.StageID) {
	s.must(nil, s.rig.Stored(func(row state.StoredRow) {
		if strings.Contains(string(row.Value), text) {
			stages = append(stages, row.Cell.Stage)
		}
	}))
	return stages
}

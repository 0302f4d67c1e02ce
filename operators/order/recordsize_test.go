package order

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// A decision is divided only if it comes within a few hundred bytes of what the core takes, and then each record fits.
func TestSplitDecision(t *testing.T) {
	const most, slack = state.MaxOutboxBytes - 4<<10, 400
	measure := func(e *event.AllocationDecided) int { return codec.New().Size(feature.Newest, e) }
	uuid, long := strings.Repeat("u", 36), strings.Repeat("n", event.MaxText)
	for name, line := range map[string]event.DecidedLine{
		"two parts": {Line: 300, SKU: uuid, Quantity: 2, Outcome: event.Allocated, Parts: slices.Repeat([]event.Part{{Location: uuid, Pool: "store", Quantity: 1}}, 2)},
		"many parts": {Line: 70_000, SKU: "A", Quantity: 4_000, Outcome: event.Backordered, Reason: "short",
			Parts: slices.Repeat([]event.Part{{Location: "p", Quantity: 200}}, 16)},
		"bundle": {Line: 1, SKU: long, Quantity: 1, Outcome: event.Allocated, Bundle: &event.Bundle{Line: 1, SKU: long, UnitPrice: 9_000 * state.One, Each: 1}},
		"fee":    {Line: 1, SKU: uuid, Quantity: 1, Outcome: event.Allocated, WithoutStock: true},
	} {
		decide := func(lines int) *event.AllocationDecided {
			return &event.AllocationDecided{Order: "O1", Attempt: 1, Lines: slices.Repeat([]event.DecidedLine{line}, lines), Cost: event.Cost{Currency: "EUR", Total: state.One}}
		}
		fitting := (most - slack) / (measure(decide(2)) - measure(decide(1)))
		if splitDecision(decide(fitting), "") != nil {
			t.Errorf("%s: a decision of %d bytes is divided; want one record", name, measure(decide(fitting)))
		}
		for _, lines := range []int{fitting, 2*fitting + 100} {
			e := decide(lines)
			e.Deliveries = slices.Repeat([]event.Delivery{{Location: long, Service: long}}, 1_500)
			gotLines, gotDates, cost := 0, 0, state.Decimal(0)
			for page := int64(0); e != nil; page++ {
				rest := splitDecision(e, "")
				if measure(e) > most || e.Page != page || e.More != (rest != nil) {
					t.Errorf("%s: record %d has %d bytes, page %d and more %t", name, page, measure(e), e.Page, e.More)
				}
				gotLines, gotDates, cost, e = gotLines+len(e.Lines), gotDates+len(e.Deliveries), cost+e.Cost.Total, rest
			}
			if gotLines != lines || gotDates != 1_500 || cost != state.One {
				t.Errorf("%s: %d lines and %d deliveries for %s; want %d and 1500 for 1.00", name, gotLines, gotDates, cost, lines)
			}
		}
	}
}

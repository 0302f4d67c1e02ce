package orderrow

import (
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// What a head says of its size is never below what encoding takes.
func TestHeadKnowsItsSize(t *testing.T) {
	c, text := codec.New(), rapid.StringN(0, 20, 300)
	rapid.Check(t, func(t *rapid.T) {
		number := func(name string) int64 { return rapid.Int64().Draw(t, name) }
		decimal := func(name string) state.Decimal { return state.Decimal(number(name)) }
		name := func() string { return text.Draw(t, "name") }
		h := &Head{Phase: Measuring, Channel: name(), Location: name(), Staff: name(), Currency: name(), Request: name(),
			PromisedBy: state.Time(number("promised")), Placed: state.Time(number("placed")), Lines: number("lines"),
			Attempt: number("attempt"), Round: number("round"), Pending: number("pending"), Refused: number("refused"),
			Started: state.Time(number("started")), Reserved: number("reserved"), Expiry: state.Time(number("expiry")),
			Destination: &event.Destination{Lat: decimal("lat"), Lon: decimal("lon"), Region: name()}}
		n := number("any")
		for range rapid.IntRange(0, 3).Draw(t, "small") {
			if h.Small == nil {
				h.Small = &Small{Plan: rapid.SliceOfN(rapid.Byte(), 0, 300).Draw(t, "plan")}
			}
			s := h.Small
			s.Lines = append(s.Lines, Line{Line: n, SKU: name(), Quantity: n, UnitPrice: decimal("price"), Waiting: n, Backordered: n,
				Failed: n, Cancelled: n, Expired: n, Shipped: n, Returned: n, ShippedAt: state.Time(n),
				Parts: []ReservedPart{{Attempt: n, Round: n, Location: name(), Pool: name(), Quantity: n, Expires: state.Time(n)}}})
			s.Demands = append(s.Demands, Demand{SKU: name(), Line: n, Quantity: n, Parts: []event.Part{{Location: name(), Pool: name(), Quantity: n}}})
			s.Resources = append(s.Resources, Resource{Key: name(), State: ResourceUnusable, Round: n, Fault: name(),
				Places: []event.Available{{Location: name(), Pool: name(), OnHand: n, Reserved: n, Withheld: n, SafetyStock: n, ATP: n,
					Confidence: decimal("confidence"), Undecided: n}},
				Inbound: []event.Inbound{{Location: name(), Pool: name(), Quantity: n, Arrives: state.Time(n)}}})
		}
		if most, size := h.MostBytes(), c.Size(1, h); most < size {
			t.Fatalf("MostBytes = %d; it takes %d: %+v", most, size, h)
		}
	})
}

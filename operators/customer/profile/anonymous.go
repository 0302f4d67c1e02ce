package profile

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// AnonymousOrders counts a payment token's orders that had no other identifier.
type AnonymousOrders struct {
	Day      int64  `v:"day"`
	Channel  string `v:"channel"`
	Location string `v:"location"`
	Orders   int64  `v:"orders"`
}

func (u *AnonymousOrders) compareKey(o *AnonymousOrders) int {
	return cmp.Or(cmp.Compare(u.Day, o.Day), cmp.Compare(u.Channel, o.Channel), cmp.Compare(u.Location, o.Location))
}

func (u *AnonymousOrders) mergeFrom(o *AnonymousOrders) { u.Orders += o.Orders }

func (u *AnonymousOrders) ageAndSize() (state.Time, int) {
	return state.Time(u.Day) * state.Day, len(u.Channel) + len(u.Location)
}

// IdentifiedOrders returns the corrections of the locations' counts when a payment token joins an
// identified customer or, with lost, leaves one.
func (p *PartialProfile) IdentifiedOrders(lost bool) (emitted []event.OrdersCounted) {
	for _, u := range p.Anonymous {
		found := u.Orders
		if lost {
			found = -found
		}
		emitted = append(emitted, event.OrdersCounted{Location: u.Location, Channel: u.Channel, Time: state.Time(u.Day) * state.Day, Found: found})
	}
	return emitted
}

package sourcing

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A pickup that may be shipped to its store is a pickup there, and for every other place a parcel to the store's address.

// isCollectedAtSource reports whether the customer comes to whichever place has the goods.
func (r *Request) isCollectedAtSource() bool { return r.Pickup != nil && !r.Pickup.ShipToStore }

// isCollectedAt reports whether a location's goods need no parcel.
func (r *Request) isCollectedAt(location string) bool {
	return r.Pickup != nil && (!r.Pickup.ShipToStore || location == r.Store)
}

// aimAtStore makes the store the order's destination.
func (a *assessor) aimAtStore() {
	a.store = cmp.Or(a.network.Locations.Get(a.r, a.Pickup.Location), &unknownPlace)
	a.Destination = &event.Destination{Lat: a.store.Lat, Lon: a.store.Lon, Region: a.store.Region}
}

// AssumedService says how goods travel to a store that no delivery service delivers to. It is never changed.
var AssumedService = event.DeliveryService{Days: 2}

// assumeService gives the order a service without a name, so that its customer is still told a date.
func (a *assessor) assumeService() {
	a.services = append(a.services, &event.DeliveryService{Days: AssumedService.Days, Price: a.Policy.ShippingPerParcel})
}

// findReadyTime returns when the store has goods ready that arrive at a time.
func (a *assessor) findReadyTime(arrives state.Time) state.Time {
	var s Schedule
	a.schedulePickup(&s, a.store, arrives)
	return s.Arrives
}

// isStoreClosed reports whether the store can't take goods that arrive at a time.
func (a *assessor) isStoreClosed(arrives state.Time) bool {
	return a.store == &unknownPlace || a.opensTooLate(arrives, a.findStart(a.store, arrives))
}

// AlignReadyTimes gives all goods of a decision the time at which the last are ready, apart from those that wait for supply.
// It returns that time.
func AlignReadyTimes(dates []event.Delivery) (last state.Time) {
	for _, d := range dates {
		if !d.Backordered {
			last = max(last, d.ReadyAt)
		}
	}
	for i := range dates {
		dates[i].ReadyAt = max(dates[i].ReadyAt, last)
	}
	return last
}

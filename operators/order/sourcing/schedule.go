package sourcing

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Schedule is how and when a place would serve the order.
type Schedule struct {
	Service *event.DeliveryService // nil for a pickup, and if no services apply
	Leaves  state.Time
	Arrives state.Time // or is ready for pickup

	ready state.Time    // at the store that it is shipped to, or 0
	price state.Decimal // the service's, in the currency of the costs
	day   int64         // the local day whose capacity it takes
}

// listServices finds the delivery services that the order may use. It is dated if there are any. A promise
// to a region without one can't be kept, so that is dated too, and every place is out.
func (a *assessor) listServices() {
	a.services, a.dated = a.services[:0], false
	if a.isCollectedAtSource() {
		return
	}
	region := ""
	if to := a.Destination; to != nil {
		region, a.dated = to.Region, len(a.network.services) > 0 && a.promisedBy() != 0
	}
	for _, s := range a.network.services {
		if (len(s.Regions) == 0 || slices.Contains(s.Regions, region)) && (a.Service == "" || a.Service == s.Service) {
			a.services = append(a.services, s)
		}
	}
	if a.store != nil && len(a.services) == 0 {
		a.assumeService()
	}
	a.dated = a.dated || len(a.services) > 0 || a.Service != ""
}

// promisedBy is when the goods must have reached the customer, or 0.
func (a *assessor) promisedBy() state.Time {
	if a.IsReservation {
		return 0
	}
	return a.PromisedBy
}

// schedulePlace finds the first day that keeps the promise and has a parcel left, or has not been asked yet. Goods
// that are yet to be supplied take no capacity.
func (a *assessor) schedulePlace(p *Place, loc *event.Location, supplied state.Time) (why string) {
	zones, zone, from := &a.network.Zones, loc.Timezone, max(a.Now, supplied)
	if !a.dated && a.Pickup == nil && !a.Policy.LocalDays {
		zone = ""
	}
	packed := supplied == 0 && p.Location == a.Preferred // its parcel was counted, and no other is faster
	limited := loc.DailyCapacity > 0 && supplied == 0 && !packed && !a.IsReservation && !(a.HoldsUnits && a.Order.HasOwnParcel(p.Location))
	open := a.Earlier.FindOpen(p.Location)
	for try := range MaxParcelDays {
		s, start := new(Schedule), from
		if !packed && (a.dated || limited) {
			start = a.findStart(loc, from)
		}
		s.day, _ = zones.LocalTime(zone, start)
		switch {
		case a.isCollectedAt(p.Location):
			why = a.schedulePickup(s, loc, from)
		case a.dated:
			why = a.pickService(s, p.Location, loc, start)
		case try > 0 && a.promisedBy() != 0 && a.promisedBy() < from:
			why = WhyLate
		}
		if why == "" && a.opensTooLate(from, start) {
			why = WhyClosed
		}
		if why == WhyLate && (packed || a.isNamed(p.Location)) {
			why = ""
		}
		if why != "" && (try == 0 || open != nil && p.Capacity == "") { // no earlier day has lacked capacity
			p.Schedule = s
			return why
		}
		if why != "" { // it is the capacity that is lacking
			return ""
		}
		p.Schedule = s
		if !limited {
			return ""
		}
		key := hold.CapacityKey(p.Location, state.Time(s.day)*state.Day)
		if p.Capacity == "" && open.admits(s) {
			if key >= open.Capacity { // units that join a parcel need no capacity, but can't leave before its day
				return ""
			}
		} else if a.tryParcelDay(p, key, a.Policy.CapacityPrice) {
			return ""
		}
		from = zones.TimeAt(zone, s.day+1, 0)
	}
	return ""
}

// pickService finds the cheapest service that keeps the promise, and of equals the fastest. If all are late, it
// gives the dates of the fastest.
func (a *assessor) pickService(best *Schedule, location string, loc *event.Location, from state.Time) (why string) {
	why = whyNoService
	var late Schedule
	for _, service := range a.services {
		if len(service.Locations) > 0 && !slices.Contains(service.Locations, location) {
			continue
		}
		s, runs := scheduleService(&a.network.Zones, service, loc, from)
		price, priced := a.convertCost(service.Price, service.Currency)
		s.price = price
		if runs && a.store != nil {
			s.ready = a.findReadyTime(s.Arrives)
		}
		switch {
		case !runs:
		case a.promisedBy() != 0 && max(s.Arrives, s.ready) > a.promisedBy():
			why = WhyLate
			if late.Service == nil || s.Arrives < late.Arrives {
				late = s
			}
		case a.store != nil && a.isStoreClosed(s.Arrives):
			why = whyStoreClosed
		case !priced:
			why = whyNoRate
		case best.Service == nil || s.price < best.price || s.price == best.price && s.Arrives < best.Arrives:
			*best = s
		}
	}
	if best.Service == nil {
		*best = late
		return why
	}
	return ""
}

// maxClosedDays is how long a parcel may wait for a day on which both its location and its service work.
//
// Limit (orders, days): A parcel's wait for a day on which both the location and the delivery service operate.
// Beyond (refusal): The location cannot ship the parcel by that service.
const maxClosedDays = 31

// scheduleService dates a parcel whose goods are there from a time on.
func scheduleService(zones *reference.TimeZones, service *event.DeliveryService, loc *event.Location, from state.Time) (s Schedule, runs bool) {
	cutoff, _ := reference.ParseMinute(cmp.Or(service.Cutoff, "24:00"))
	by, _ := reference.ParseMinute(cmp.Or(service.DeliversBy, "24:00"))
	today, minute := zones.LocalTime(loc.Timezone, from)
	day := today
	for day == today && minute >= cutoff || reference.IsClosedOn(service.Closed, day) || reference.IsClosedOn(loc.Closed, day) {
		day++
		if day > today+maxClosedDays {
			return s, false
		}
	}
	s = Schedule{Service: service, day: day, Leaves: zones.TimeAt(loc.Timezone, day, cutoff)}
	for left := service.Days; left > 0; {
		day++
		if !reference.IsClosedOn(service.Closed, day) {
			left--
		}
	}
	s.Arrives = max(s.Leaves, zones.TimeAt(cmp.Or(service.Timezone, loc.Timezone), day, by))
	return s, true
}

// excludeStore returns why a place is not where the order could be collected, or "".
func (a *assessor) excludeStore(p *Place) string {
	switch l := p.row; {
	case p.Location == a.Store:
		return ""
	case a.Store != "" || l.IsRemote(a.r) || l.Lat == 0 && l.Lon == 0:
		return WhyOtherStore
	}
	return ""
}

// schedulePickup finds when a store has the order ready. It works on it only while it is open.
func (a *assessor) schedulePickup(s *Schedule, loc *event.Location, from state.Time) (why string) {
	const longest = 366 * state.Day
	zones, work := &a.network.Zones, a.Policy.PickupPreparation
	for s.Arrives = from; s.Arrives < from+longest; {
		opens, closes := zones.NextHours(loc, s.Arrives)
		s.Arrives = max(s.Arrives, opens)
		if s.Arrives+work < closes {
			s.Arrives += work
			break
		}
		s.Arrives, work = closes, work-(closes-s.Arrives)
	}
	s.day, _ = zones.LocalTime(loc.Timezone, s.Arrives)
	if s.Arrives > cmp.Or(a.promisedBy(), from+longest) {
		return WhyLate
	}
	return ""
}

// DescribeDelivery returns the dates of a place as a decision publishes them, if it has any.
func (m *Market) DescribeDelivery(p *Place) (d event.Delivery, isDated bool) {
	s := p.Schedule
	if s == nil || s.Arrives == 0 {
		return d, false
	}
	if s.Service == nil {
		return event.Delivery{Location: p.Location, ReadyAt: s.Arrives}, true
	}
	return event.Delivery{Location: p.Location, Service: s.Service.Service, Price: s.Service.Price,
		Currency: cmp.Or(s.Service.Currency, m.CostCurrency()), ShipsBy: s.Leaves, ArrivesBy: s.Arrives, ReadyAt: s.ready}, true
}

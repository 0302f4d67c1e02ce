package order

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reasons why a place can't keep a promise.
const (
	whyLate      = "late"
	whyNoService = "no_service"
	whyNoRate    = "no_rate"
)

// CodeServiceUnknown refuses an order that names a delivery service which is not described.
const CodeServiceUnknown = "service_unknown"

// schedule is how and when a place would serve the order.
type schedule struct {
	service *event.DeliveryService // nil for a pickup, and if no services apply
	price   state.Decimal          // the service's, in the currency of the costs
	day     int64                  // the local day whose capacity it takes
	leaves  state.Time
	arrives state.Time // or is ready for pickup
}

// loadOptions notes what the order, the policy and the delivery services ask of the attempt beyond the usual.
func (a *attempt) loadOptions() {
	shared, pol := a.o.loadShared(), a.policy.Allocation
	a.extras, a.perKM, a.dated = a.o.head.extras(), pol.ShippingPerKM, false
	a.now = cmp.Or(a.extras.Now, a.head.Started)
	if len(shared.services) > 0 || a.extras.Service != "" {
		a.listServices(shared)
	}
	if a.extras.Pickup != nil {
		a.perKM = 0
	}
	a.hasOptions = a.dated || pol.LocalDays || a.head.Extras != nil && (a.extras.Pickup != nil || a.extras.Held || a.extras.Preferred != "" || a.o.head.isReservation())
}

// listServices finds the delivery services that the attempt may use. It is dated if there are any. A promise
// to a region without one can't be kept, so that is dated too, and every place is out.
func (a *attempt) listServices(shared *sharedData) {
	a.services, a.dated = a.services[:0], false
	if a.extras.Pickup != nil {
		return
	}
	region := ""
	if to := a.head.Destination; to != nil {
		region, a.dated = to.Region, len(shared.services) > 0 && a.promisedBy() != 0
	}
	for _, s := range shared.services {
		if (len(s.Regions) == 0 || slices.Contains(s.Regions, region)) && (a.extras.Service == "" || a.extras.Service == s.Service) {
			a.services = append(a.services, s)
		}
	}
	a.dated = a.dated || len(a.services) > 0 || a.extras.Service != ""
}

// promisedBy is when the goods must have reached the customer, or 0.
func (a *attempt) promisedBy() state.Time {
	if a.o.head.isReservation() {
		return 0
	}
	return a.head.PromisedBy
}

// costCurrency is that of the attempt's costs.
func (a *attempt) costCurrency() string { return cmp.Or(a.policy.Allocation.Currency, a.head.Currency) }

// convertCost returns an amount in the currency of the costs. It fails without a rate, and for an
// amount that could overflow when it is multiplied by the order's units.
func (a *attempt) convertCost(amount state.Decimal, currency string) (_ state.Decimal, known bool) {
	if currency == "" || amount == 0 || a.costCurrency() == "" {
		return amount, true
	}
	amount, known = reference.Convert(a.c, a.o.Rates, amount, currency, a.costCurrency(), a.now)
	return amount, known && amount < math.MaxInt64/4/state.Decimal(max(maxPlaces, a.wantedUnits()))
}

// assessOptions is the part of [attempt.assessPlace] for pickups, delivery services, local days and other currencies.
// It returns the location's costs in the currency of the others, and why the place is excluded, or "".
func (a *attempt) assessOptions(p *placeInfo, own ownCosts, supplied state.Time) (_ ownCosts, why string) {
	loc := cmp.Or(p.row, &unknownPlace)
	currency := loc.Currency
	if a.policy.Allocation.Currency == "" {
		currency = ""
	}
	shipping, knownShipping := a.convertCost(own.shipping, currency)
	handling, knownHandling := a.convertCost(own.handling, currency)
	if a.extras.Pickup != nil {
		why, knownShipping = a.excludeStore(p), true
	}
	if !knownShipping || !knownHandling {
		own.lackRate = true
		return own, cmp.Or(why, whyNoRate)
	}
	if why == "" {
		why = a.schedulePlace(p, loc, supplied)
	}
	return ownCosts{shipping: shipping, handling: handling}, why
}

// schedulePlace finds the first day that keeps the promise and has a parcel left, or has not been asked yet. Goods
// that are yet to be supplied take no capacity.
func (a *attempt) schedulePlace(p *placeInfo, loc *event.Location, supplied state.Time) (why string) {
	zones, zone, from := &a.o.scratch.zones, loc.Timezone, max(a.now, supplied)
	if !a.dated && a.extras.Pickup == nil && !a.policy.Allocation.LocalDays {
		zone = ""
	}
	packed := supplied == 0 && p.location == a.extras.Preferred // its parcel was counted, and no other is faster
	limited := loc.DailyCapacity > 0 && supplied == 0 && !packed && !a.o.head.isReservation() && a.findOwnParcel(p.location) == ""
	for try := range maxParcelDays {
		s := new(schedule)
		switch s.day, _ = zones.LocalTime(zone, from); {
		case a.extras.Pickup != nil:
			why = a.schedulePickup(s, loc, from)
		case a.dated:
			why = a.pickService(s, p.location, loc, from)
		case try > 0 && a.promisedBy() != 0 && a.promisedBy() < from:
			why = whyLate
		}
		if why == whyLate && packed {
			why = ""
		}
		if why != "" && try == 0 {
			p.schedule = s
			return why
		}
		if why != "" { // it is the capacity that is lacking
			return ""
		}
		if p.schedule = s; !limited || a.tryParcelDay(p, hold.CapacityKey(p.location, state.Time(s.day)*state.Day), a.policy.Allocation.CapacityPrice) {
			return ""
		}
		from = zones.TimeAt(zone, s.day+1, 0)
	}
	return ""
}

// pickService finds the cheapest service that keeps the promise, and of equals the fastest. If all are late, it
// gives the dates of the fastest.
func (a *attempt) pickService(best *schedule, location string, loc *event.Location, from state.Time) (why string) {
	why = whyNoService
	var late schedule
	for _, service := range a.services {
		if len(service.Locations) > 0 && !slices.Contains(service.Locations, location) {
			continue
		}
		s, runs := scheduleService(&a.o.scratch.zones, service, loc, from)
		price, priced := a.convertCost(service.Price, service.Currency)
		switch s.price = price; {
		case !runs:
		case a.promisedBy() != 0 && s.arrives > a.promisedBy():
			if why = whyLate; late.service == nil || s.arrives < late.arrives {
				late = s
			}
		case !priced:
			why = whyNoRate
		case best.service == nil || s.price < best.price || s.price == best.price && s.arrives < best.arrives:
			*best = s
		}
	}
	if best.service == nil {
		*best = late
		return why
	}
	return ""
}

// maxClosedDays is how long a parcel may wait for a day on which both its location and its service work.
const maxClosedDays = 31

// scheduleService dates a parcel whose goods are there from a time on.
func scheduleService(zones *reference.TimeZones, service *event.DeliveryService, loc *event.Location, from state.Time) (s schedule, runs bool) {
	cutoff, _ := reference.ParseMinute(cmp.Or(service.Cutoff, "24:00"))
	by, _ := reference.ParseMinute(cmp.Or(service.DeliversBy, "24:00"))
	today, minute := zones.LocalTime(loc.Timezone, from)
	day := today
	for day == today && minute >= cutoff || reference.IsClosedOn(service.Closed, day) || reference.IsClosedOn(loc.Closed, day) {
		if day++; day > today+maxClosedDays {
			return s, false
		}
	}
	s = schedule{service: service, day: day, leaves: zones.TimeAt(loc.Timezone, day, cutoff)}
	for left := service.Days; left > 0; {
		if day++; !reference.IsClosedOn(service.Closed, day) {
			left--
		}
	}
	s.arrives = max(s.leaves, zones.TimeAt(cmp.Or(service.Timezone, loc.Timezone), day, by))
	return s, true
}

// isCapacityClaimed reports whether this round has claimed a parcel of a location, on any day.
func (a *attempt) isCapacityClaimed(location string) bool {
	return slices.ContainsFunc(a.o.listResources(nil, kindCapacity), func(r *Resource) bool {
		key := resourceOf(r.Key)
		return r.Round == a.head.Round && key[:strings.LastIndexByte(key, '/')] == location
	})
}

// Deliveries is the row with the dates of one decision.
type Deliveries struct {
	List []event.Delivery `v:"list"`
}

// addDelivery notes the dates of a place. Of several arrivals that one place waits for, the last counts.
func (d *decision) addDelivery(p *placeInfo, backordered bool) {
	s := p.schedule
	if s == nil || s.arrives == 0 {
		return
	}
	next := event.Delivery{Location: p.location, ReadyAt: s.arrives, Backordered: backordered}
	if s.service != nil {
		next.Service, next.Price, next.Currency = s.service.Service, s.service.Price, cmp.Or(s.service.Currency, d.costCurrency())
		next.ShipsBy, next.ArrivesBy, next.ReadyAt = s.leaves, s.arrives, 0
	}
	at := slices.IndexFunc(d.deliveries, func(x event.Delivery) bool { return x.Location == p.location && x.Backordered == backordered })
	if at < 0 {
		d.deliveries = append(d.deliveries, next)
	} else if old := &d.deliveries[at]; s.arrives > max(old.ArrivesBy, old.ReadyAt) {
		*old = next
	}
}

// writeDeliveries dates the decision's places, and those whose supply its backorders wait for.
func (d *decision) writeDeliveries() {
	for _, k := range d.usedPlaces() {
		d.addDelivery(&d.places[k], false)
	}
	waiting := map[string]int64{}
	for _, w := range d.waiting {
		waiting[w.SKU] += w.Quantity
	}
	for i := range d.skus {
		if units := waiting[d.skus[i].sku]; units > 0 {
			d.visitInbound(&d.skus[i], func(p placeInfo, coming int64) {
				if takeUnits(&units, coming) > 0 {
					d.addDelivery(&p, true)
				}
			})
		}
	}
	if len(d.deliveries) > 0 && !d.o.head.isReservation() {
		d.o.deliveries.Set(d.c, zeroPad(d.head.Attempt, 6), Deliveries{d.deliveries})
	}
}

// fixPresent makes the running attempt count its dates from the moment at which its decision can be out, which
// is later than log time while a backlog is read.
func (o *Order) fixPresent() {
	if o.head.extras().Pickup == nil && len(o.loadShared().services) == 0 {
		return
	}
	if now := operators.Present(o.c); now != o.head.Started {
		o.head.editExtras().Now = now
	}
}

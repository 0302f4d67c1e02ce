package order_test

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file decides orders by brute force. It shares nothing with the product but the distance between two points.

// modelPlace is a location as the model knows it.
type modelPlace struct {
	event.Location
	isDescribed bool
	isLow       bool
	acceptance  state.Decimal               // 0 for the usual one
	shelves     map[string]map[string]int64 // by SKU and pool: on hand, less what is reserved
	bids        map[string]state.Decimal    // by SKU
	parcels     map[int64]int64             // by day
}

// row returns what reference data say of the place.
func (p *modelPlace) row() *event.Location {
	if !p.isDescribed {
		return &event.Location{}
	}
	return &p.Location
}

// modelRule is a rule of the policy, with its condition in Go.
type modelRule struct {
	event.AllocationRule
	sku   string // that its condition names, if it reads a line
	holds func(o *event.OrderPlaced, l *event.Location, metres int64) bool
}

// modelPolicy is an allocation policy.
type modelPolicy struct {
	event.AllocationPolicy
	rules []modelRule
}

// chainModel is a chain of stores. All places are in UTC, and no service has a cut-off.
type chainModel struct {
	places   []*modelPlace // by name
	services []*event.DeliveryService
	safety   int64 // of the policy in force, which a shadow policy shares
	today    int64
}

// dollarsPerEuro is the one exchange rate. Costs are in euros.
const dollarsPerEuro = 2

// modelOffer is what one place could do for an order.
type modelOffer struct {
	place        *modelPlace
	metres       int64
	rank         int
	day          int64 // whose capacity it takes
	parcel, unit state.Decimal
	units        []int64         // by line
	bids         []state.Decimal // by line
}

func weekdayOf(day int64) string {
	return strings.ToLower((state.Time(day) * state.Day).Wall().Weekday().String()[:3])
}

func (p *modelPlace) findOpenDay(day int64) int64 {
	for slices.Contains(p.row().Closed, weekdayOf(day)) || slices.Contains(p.row().Closed, reference.FormatDay(day)) {
		day++
	}
	return day
}

func isCollectedAt(o *event.OrderPlaced, p *modelPlace) bool {
	return o.Pickup != nil && (!o.Pickup.ShipToStore || o.Pickup.Location == p.Location.Location)
}

// schedule returns the day on which a place would take a parcel that is ready on a day, and what shipping costs.
func (m *chainModel) schedule(o *event.OrderPlaced, pol *modelPolicy, p *modelPlace, ready int64) (day int64, price state.Decimal, inTime bool) {
	day = p.findOpenDay(ready)
	switch {
	case state.Time(day-ready)*state.Day > pol.ReservationTTL:
		return day, 0, false
	case isCollectedAt(o, p):
		return day, 0, true
	case len(m.services) == 0:
		return day, pol.ShippingPerParcel, o.PromisedBy == 0 || state.Time(day)*state.Day <= o.PromisedBy
	}
	for _, s := range m.services {
		collects := len(s.Locations) == 0 || slices.Contains(s.Locations, p.Location.Location)
		if collects && (o.PromisedBy == 0 || state.Time(day+s.Days+1)*state.Day <= o.PromisedBy) && (!inTime || s.Price < price) {
			price, inTime = s.Price, true
		}
	}
	return day, price, inTime
}

// priceParcel fills in the day, and the shipping and capacity of an offer. It reports whether the place can send a parcel.
func (m *chainModel) priceParcel(f *modelOffer, o *event.OrderPlaced, pol *modelPolicy, laterDays int) bool {
	limit := f.place.row().DailyCapacity
	for try, ready := 0, m.today; try <= laterDays; try++ {
		day, price, inTime := m.schedule(o, pol, f.place, ready)
		if !inTime {
			return false
		}
		if taken := f.place.parcels[day]; limit == 0 || taken < limit {
			f.day, f.parcel = day, price
			if limit > 0 {
				f.parcel += pol.CapacityPrice * state.Decimal(taken) / state.Decimal(limit)
			}
			return true
		}
		ready = day + 1
	}
	return false
}

func isOut(o *event.OrderPlaced, pol *modelPolicy, p *modelPlace) bool {
	l := p.row()
	switch {
	case p.Deleted, p.acceptance != 0 && p.acceptance < pol.AcceptanceFloor:
		return true
	case slices.ContainsFunc(pol.Franchises, func(r event.OwnerRule) bool { return r.Owner == l.Owner && slices.Contains(r.Channels, o.Channel) }):
		return true
	case o.LocationGroup != "" && !slices.Contains(l.Groups, o.LocationGroup):
		return true
	case o.Pickup == nil || o.Pickup.ShipToStore:
		return false
	case o.Pickup.Location != "":
		return o.Pickup.Location != p.Location.Location
	}
	return l.Kind == "warehouse" || l.Lat == 0 && l.Lon == 0
}

func (m *chainModel) rankPlace(o *event.OrderPlaced, p *modelPlace) (rank int) {
	if o.Pickup.MayBeShipped() && isCollectedAt(o, p) {
		return -1
	}
	if p.isLow {
		rank++
	}
	if o.Destination != nil && p.row().Lat == 0 && slices.ContainsFunc(m.places, func(q *modelPlace) bool { return q.row().Lat != 0 }) {
		rank += 10
	}
	if o.PromisedBy == 0 && p.findOpenDay(m.today) > m.today+3 {
		rank += 100
	}
	return rank
}

// makeOffer returns nil for a place that is out.
func (m *chainModel) makeOffer(o *event.OrderPlaced, pol *modelPolicy, p *modelPlace, laterDays int) *modelOffer {
	l, f := p.row(), &modelOffer{place: p, rank: m.rankPlace(o, p)}
	if to := o.Destination; to != nil && (l.Lat != 0 || l.Lon != 0) {
		f.metres = reference.Metres(l.Lat, l.Lon, to.Lat, to.Lon)
	}
	if isOut(o, pol, p) || !m.priceParcel(f, o, pol, laterDays) {
		return nil
	}
	shipping, handling := l.ShippingCost, l.HandlingCost
	if pol.Currency != "" && l.Currency == "USD" {
		shipping, handling = shipping/dollarsPerEuro, handling/dollarsPerEuro
	}
	if f.unit = pol.HandlingPerUnit + handling; !isCollectedAt(o, p) {
		f.parcel += shipping + pol.ShippingPerKM*state.Decimal(f.metres)/1000
	}
	if p.acceptance != 0 {
		f.parcel += pol.RejectionCost * (rates.UsualAcceptance - p.acceptance) / state.One
	}
	for _, r := range pol.rules {
		if r.sku != "" || !r.holds(o, l, f.metres) {
			continue
		}
		if r.Effect == event.EffectForbid {
			return nil
		}
		f.parcel += r.Cost
	}
	for _, line := range o.Lines {
		m.offerLine(f, o, pol, line.SKU)
	}
	return f
}

func (m *chainModel) offerLine(f *modelOffer, o *event.OrderPlaced, pol *modelPolicy, sku string) {
	var units int64
	var ruleCost state.Decimal
	for pool, free := range f.place.shelves[sku] {
		if slices.ContainsFunc(pol.Pools, func(r event.PoolRule) bool { return r.Pool == pool && slices.Contains(r.Channels, o.Channel) }) {
			continue
		}
		free = max(0, free-m.safety)
		for _, r := range pol.rules {
			if r.sku == sku && r.holds(o, f.place.row(), f.metres) {
				if ruleCost = r.Cost; r.Effect == event.EffectForbid {
					free = 0
				}
			}
		}
		units += free
	}
	var bid state.Decimal
	if pol.BidPrices != nil {
		bid = f.place.bids[sku]
	}
	f.parcel, f.units, f.bids = f.parcel+ruleCost, append(f.units, units), append(f.bids, bid)
}

// listOffers returns the offers of the earliest days on which places without drawbacks can fill an order, or else of the last.
func (m *chainModel) listOffers(o *event.OrderPlaced, pol *modelPolicy) (offers []*modelOffer) {
	for laterDays, isFilled := 0, false; laterDays < 3 && !isFilled; laterDays++ {
		offers = offers[:0]
		for _, p := range m.places {
			if f := m.makeOffer(o, pol, p, laterDays); f != nil {
				offers = append(offers, f)
			}
		}
		if o.Pickup != nil && o.Pickup.Location == "" {
			offers = keepNearestStore(o, offers)
		}
		isFilled = true
		for i, line := range o.Lines {
			var good, better int64
			for _, rank := range []int{-1, 0, 1, 10, 11, 100, 101, 110, 111} {
				isNeeded := better < line.Quantity
				for _, f := range offers {
					if f.rank == rank && isNeeded {
						better += f.units[i]
					} else if f.rank == rank {
						f.units[i] = 0
					}
				}
				if rank == 0 {
					good = better
				}
			}
			isFilled = isFilled && good >= line.Quantity
		}
	}
	return offers
}

func keepNearestStore(o *event.OrderPlaced, offers []*modelOffer) []*modelOffer {
	offers = slices.DeleteFunc(offers, func(f *modelOffer) bool { return !f.hasAll(quantitiesOf(o)) })
	slices.SortStableFunc(offers, func(a, b *modelOffer) int { return cmp.Or(a.rank-b.rank, cmp.Compare(a.metres, b.metres)) })
	return offers[:min(1, len(offers))]
}

func quantitiesOf(o *event.OrderPlaced) (units []int64) {
	for _, l := range o.Lines {
		units = append(units, l.Quantity)
	}
	return units
}

func (f *modelOffer) hasAll(units []int64) bool {
	for i, n := range units {
		if f.units[i] < n {
			return false
		}
	}
	return true
}

func (f *modelOffer) priceUnits(units []int64) state.Decimal {
	cost := f.parcel
	for i, n := range units {
		cost += (f.unit + f.bids[i]) * state.Decimal(n)
	}
	return cost
}

// modelDecision is the best that an order can get.
type modelDecision struct {
	offers []*modelOffer
	units  []int64 // by line
	filled int64

	single     *modelOffer // the best place that has all those units, or nil
	singleCost state.Decimal
	cost       state.Decimal // of the best plan, if isKnown
	isKnown    bool
}

const never = state.Decimal(math.MaxInt64 / 4)

// maxModelStates bounds the ways in which an order can be partly filled, for the model to find its best plan.
const maxModelStates = 72

func (m *chainModel) decideOrder(o *event.OrderPlaced, pol *modelPolicy) *modelDecision {
	d, states := &modelDecision{offers: m.listOffers(o, pol), singleCost: never}, int64(1)
	for i, line := range o.Lines {
		var all int64
		for _, f := range d.offers {
			all += f.units[i]
		}
		units := min(all, line.Quantity)
		d.units, d.filled, states = append(d.units, units), d.filled+units, min(states*(units+1), maxModelStates+1)
	}
	for _, f := range d.offers {
		if d.filled > 0 && f.hasAll(d.units) && f.priceUnits(d.units) < d.singleCost {
			d.single, d.singleCost = f, f.priceUnits(d.units)
		}
	}
	if d.isKnown = states <= maxModelStates; d.isKnown && d.filled > 0 {
		d.cost = findLeastCost(d.offers, d.units, int(states), pol.SplitPerParcel)
	}
	return d
}

// findLeastCost goes through the places, and keeps for each way to be partly filled what that costs at least.
func findLeastCost(offers []*modelOffer, wanted []int64, states int, split state.Decimal) state.Decimal {
	unitsOf, least := make([][]int64, states), make([]state.Decimal, states)
	for s := range states {
		least[s] = never
		for rest, i := int64(s), 0; i < len(wanted); i++ {
			unitsOf[s], rest = append(unitsOf[s], rest%(wanted[i]+1)), rest/(wanted[i]+1)
		}
	}
	joins := make([][]int, states) // by part: the states that it can be added to
	for part := range states {
		for before := states - 1 - part; before >= 0; before-- {
			fits := true
			for i := range wanted {
				fits = fits && unitsOf[part][i]+unitsOf[before][i] <= wanted[i]
			}
			if fits {
				joins[part] = append(joins[part], before)
			}
		}
	}
	least[0] = -split
	for _, f := range offers {
		without := slices.Clone(least)
		for part := 1; part < states; part++ {
			if !f.hasAll(unitsOf[part]) {
				continue
			}
			cost := f.priceUnits(unitsOf[part]) + split
			for _, before := range joins[part] {
				least[before+part] = min(least[before+part], without[before]+cost)
			}
		}
	}
	return least[states-1]
}

package sourcing

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Request is what an order asks of sourcing, apart from its SKUs.
type Request struct {
	terms.Terms // without lines and buyer

	Order     Order
	Policy    *event.AllocationPolicy
	Rules     *policy.Rules // of Policy; nil if it has none
	Level     uint8         // the feature level in force
	Undecided Undecided

	KnownBuyer    bool  // for the rules
	LineCount     int64 // for the rules
	IsReservation bool  // it takes no capacity, and PromisedBy is its expiry
	HoldsUnits    bool  // it has some units in hand already, which its SKUs list as available

	Store     string // of the pickup, once it is known
	Preferred string // the place that serves, if it has everything
	Move      *Move  // nil unless the attempt moves units

	Earlier *Earlier // nil in an order's first attempt

	Started state.Time // the day from which it takes capacity, unless it has a schedule
	Now     state.Time // from when a schedule counts

	MayBeRejected   bool // some place may have rejected it
	CapacitiesAsked bool // a limited place that is not known to have a parcel left is out

	// Of a search among the places of a large chain; see widen.go.
	Frontier *Frontier // nil if every SKU has listed all its places
	Pinned   []string  // the locations that are named whatever their bounds: Store, Preferred, and where it holds units
	Occupied int       // the most bytes that the parts of earlier attempts take in the row of one of its lines
}

// Undecided says which undecided holds of other orders count as available. Those orders may yet release them.
type Undecided struct {
	Units   bool // of goods; read whenever units are counted
	Parcels bool // of capacities; read when a place is assessed
}

// Order answers what sourcing must know of an order's past. A plain order among plain places is asked nothing.
type Order interface {
	// ReadCapacity returns what the capacity with a key has answered, or nil, and whether the order has a claim on it.
	ReadCapacity(key string) (parcels *event.Available, claimed bool)
	// ReadLoads returns the loads with a key, and whether the order has asked for them.
	ReadLoads(key string) (loads placeset.Loads, isAsked bool)
	// IsRejectedBy reports whether a location has said that it can't serve the order.
	IsRejectedBy(location string) bool
	// IsMissingAt reports whether a location has rejected one SKU of the order.
	IsMissingAt(location, sku string) bool
	// HasOwnParcel reports whether the order already has a parcel at a location, and so needs no capacity there.
	HasOwnParcel(location string) bool
	// HasUnitsAt reports whether the order has claimed or holds units in a pool, of the SKU at a position.
	HasUnitsAt(sku int, at *event.Available) bool
}

// SeeksStore reports whether the nearest store that has everything is yet to be found.
func (r *Request) SeeksStore() bool { return r.Pickup != nil && r.Store == "" }

// CostCurrency returns the currency of all costs.
func (r *Request) CostCurrency() string { return cmp.Or(r.Policy.Currency, r.Currency) }

// SKU is what an order wants of one SKU, and who offers it.
type SKU struct {
	Name      string
	Quantity  int64
	Forgone   int64             // of Quantity: what is not to be tried for
	Decimals  int64             // of all its quantities
	Available []event.Available // in order of location; never changed
	Inbound   []event.Inbound
	Claimed   []event.Part // by the order. Their places are listed even if they offer nothing

	// In a search, Available has only the named places. One of these two tells of the others.
	Survey *event.StockSurvey
	Listed []event.Available // of an SKU that has few shelves: all of them

	Offers     []Offer // set by [Market.Load]: in order of place, until they are sorted by distance
	byDistance bool
	maxPrice   state.Decimal // bounds its bid prices; 0 if they do not count
}

// Offer is the availability of an SKU at one place and pool.
type Offer struct {
	Place int // position in [Market.Places]
	At    *event.Available
	Why   string // why nothing is taken from it, or ""
}

// potentialATP is what a place could promise if other orders released their undecided holds.
func potentialATP(at *event.Available) int64 {
	return max(at.ATP, hold.PositionOf(at).Reservable()-(at.Reserved-at.Undecided))
}

// Place is a location as one order sees it.
type Place struct {
	*Site
	Capacity string     // the key of the day's capacity that it would take; empty when it is not limited
	Why      string     // why it is excluded, or ""
	Added    []RuleCost // by rules of the policy
	Schedule *Schedule  // nil unless the order or the place has options

	Metres        int64
	Shipping      state.Decimal // this and the next five: per parcel
	Distance      state.Decimal
	CapacityPrice state.Decimal
	Risk          state.Decimal // what its rejections are expected to cost
	RuleCost      state.Decimal // the sum of Added
	Split         state.Decimal // see [Request.IsLaterParcel]
	Handling      state.Decimal // per unit
	Free          int64         // parcels left, or -1 when it is not limited
	offered       int64         // if it is limited: units it could promise if it were not
	triedDays     int8          // how many capacities it has turned to, with this one
	rank          rank
	Joins         bool // its units would join an open parcel

	// The market only clears these two. They are here because a lookup for each would cost every order.
	Units  int64 // that the caller takes from it, in [Market.Decimals]
	Listed int64 // its position in the explanation, from 1
}

const unlimited = -1 // as [Place.Free]

// parcelCost is what the place costs whatever it sends.
func (p *Place) parcelCost() state.Decimal {
	return p.Shipping + p.Distance + p.CapacityPrice + p.Risk + p.RuleCost + p.Split
}

// Units is a quantity of one SKU.
type Units struct{ Quantity, Decimals int64 }

// PriceAlone returns what it costs at least to send some goods from the place.
func (p *Place) PriceAlone(goods []Units) state.Decimal {
	cost := p.parcelCost()
	for _, units := range goods {
		cost += event.Amount(p.Handling, units.Quantity, units.Decimals)
	}
	return cost
}

// TakenFrom returns how many units of parts are from a place and pool.
func TakenFrom(at *event.Available, parts []event.Part) int64 {
	for i := range parts {
		if parts[i].Location == at.Location && parts[i].Pool == at.Pool {
			return parts[i].Quantity
		}
	}
	return 0
}

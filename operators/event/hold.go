package event

import "anabranch.dev/state"

// The protocol for everything scarce. A resource is an SKU's stock, or a
// location's capacity for one day. The order owns the saga: it asks, the
// resource answers; only the order's timer ever lets a grant go.
//
// An order has at most one open hold per resource and attempt: a request of a
// later round gives back what an earlier round was granted. Pools may be left
// empty in parts and mean the location's first pool; answers always name it.
// Quantities of parts are from 1 to 1,000,000.

// Unlimited is what a capacity without a limit answers as on hand and ATP.
const Unlimited int64 = 1 << 40

// AvailabilityRequested ("availability.asked", order → resource) asks what could be
// promised.
type AvailabilityRequested struct {
	Order    string `v:"order"`
	Attempt  int64  `v:"attempt"`
	Round    int64  `v:"round"`
	Resource string `v:"resource"` // the asked key itself
	// Quantity is the demand, Lat and Lon the destination (both 0 if unknown). They select places when
	// there are more than an answer holds.
	Quantity int64         `v:"quantity"`
	Lat      state.Decimal `v:"lat"`
	Lon      state.Decimal `v:"lon"`

	Now state.Time `v:"now" since:"feature.DeliveryServices" rare:"true"` // of a quote: the asker's time

	// Search says that the order can search. An SKU with many shelves then lists only the places that it names.
	Search *PlaceQuestion `v:"search" since:"feature.PlaceSearch" rare:"true"`

	// Room is memory for the answer, whose Places may be reused too. Only a direct call has it.
	Room *AvailabilityAnswered
}

// AvailabilityAnswered ("availability.answered", resource → order).
type AvailabilityAnswered struct {
	Order    string      `v:"order"`
	Attempt  int64       `v:"attempt"`
	Round    int64       `v:"round"`
	Resource string      `v:"resource"`
	Fault    string      `v:"fault"` // code if the question could not be processed
	Places   []Available `v:"places"`
	Inbound  []Inbound   `v:"inbound"`

	Survey   *StockSurvey `v:"survey" since:"feature.PlaceSearch" rare:"true"`   // of an SKU with many shelves, if it was asked for
	Overflow bool         `v:"overflow" since:"feature.PlaceSearch" rare:"true"` // the named places have more shelves than an answer holds
	Loads    []string     `v:"loads" since:"feature.PlaceSearch" rare:"true"`    // of a day's key among the capacities: a placeset.Loads
}

// PlaceQuestion is one step of an order's search among the places of an SKU.
type PlaceQuestion struct {
	Locations []string `v:"locations"`  // whose shelves are to be listed, in order
	WithEmpty bool     `v:"with_empty"` // also those that have nothing to promise

	Survey   bool   `v:"survey"`   // asks for a [StockSurvey]
	Numbered int64  `v:"numbered"` // the order knows the places with numbers below this one
	After    string `v:"after"`    // the other places up to this one need not be named again
}

// StockSurvey says which places could promise an SKU if all undecided holds were released. The sets are those of package placeset.
type StockSurvey struct {
	Some     []byte `v:"some"`      // the numbered places that could promise anything
	Plenty   []byte `v:"plenty"`    // of those, the ones that have the whole quantity; if none has, the ones that have most
	IsEnough bool   `v:"is_enough"` // Plenty has the whole quantity

	Others  []string `v:"others"`   // the first places without a number that could promise anything, in order
	HasMore bool     `v:"has_more"` // further ones follow

	HasQueue bool `v:"has_queue"` // claims wait at some places, where a new one would be refused
}

// ParcelsCounted ("parcels.counted", capacity → the key of its day) says how many parcels a numbered place has sent or promised on that day.
type ParcelsCounted struct {
	Place   int64 `v:"place"`
	Parcels int64 `v:"parcels"`
}

// Available is what one place could promise of an SKU. An answer lists its places by location and pool. For an order that
// can't search it lists up to 512, fewer if their names are long: the nearest that have enough and those that have most.
//
// SafetyStock includes the policy's discount for low confidence.
//
// A capacity answers one entry with an empty pool: OnHand is the limit, Withheld the parcels sent.
type Available struct {
	Location    string        `v:"location"`
	Pool        string        `v:"pool"`
	OnHand      int64         `v:"on_hand"`
	Reserved    int64         `v:"reserved"`
	Withheld    int64         `v:"withheld"`
	SafetyStock int64         `v:"safety_stock"`
	ATP         int64         `v:"atp"`
	Confidence  state.Decimal `v:"confidence"`
	Undecided   int64         `v:"undecided"` // of Reserved: held by orders that are still deciding

	BidPrice state.Decimal `v:"bid_price" since:"feature.BidPrices" rare:"true"` // per whole unit, on average over those that the order would take here
}

// Inbound is dated supply on its way to a place. An answer names the 64 earliest;
// the date may have passed if the goods are late.
type Inbound struct {
	Location string     `v:"location"`
	Pool     string     `v:"pool"`
	Quantity int64      `v:"quantity"`
	Arrives  state.Time `v:"arrives"` // when the units are expected

	SupplierOrder string `v:"supplier_order" since:"feature.SupplierOrders" rare:"true"` // not set for a transfer, nor in an answer to an order
}

// HoldPart is a quantity for one order line at one place.
type HoldPart struct {
	Line     int64  `v:"line"`
	Location string `v:"location"`
	Pool     string `v:"pool"`
	Quantity int64  `v:"quantity"`
}

// HoldRequested ("hold.asked", order → resource) claims all parts or none. In round
// 1 it is granted or refused at once, with reason busy if others queue for one
// of its places. From round 2 it queues, first in, first out per place, behind
// undecided holds, and is refused, at once or when its turn comes, only if
// decided holds make it impossible. Asked again with the same attempt and round
// it is answered the same; once given back it is refused with reason released,
// for nothing is held for it any more. The grant of a final claim decides it: its
// order waits for no other, or expects no other to be refused.
type HoldRequested struct {
	Order    string     `v:"order"`
	Attempt  int64      `v:"attempt"`
	Round    int64      `v:"round"`
	Final    bool       `v:"final"`
	Resource string     `v:"resource"`
	Parts    []HoldPart `v:"parts"`

	Searches bool `v:"searches" since:"feature.PlaceSearch" rare:"true"` // the order will ask anew, so a refusal lists only the claimed places

	// Rank saves a [HoldRanked] message. It applies to all parts, and 0 means the default rank.
	Rank int64 `v:"rank" since:"feature.ShortfallRanks" rare:"true"`
}

// HoldAnswered ("hold.answered", resource → order). A refusal carries the current availability in
// Places. A grant is repeated when a claim that it blocked gives up; an order that has moved on
// replies with [HoldDecided] or [HoldReleased].
type HoldAnswered struct {
	Order    string      `v:"order"`
	Attempt  int64       `v:"attempt"`
	Round    int64       `v:"round"`
	Resource string      `v:"resource"`
	Granted  bool        `v:"granted"`
	Reason   string      `v:"reason"` // short, busy, released, fault:<code>
	Places   []Available `v:"places"`
}

// HoldDecided ("hold.decided", order → resource) turns a grant into a reservation. A shortfall
// since the grant reclaims it at once; see [ShortfallFound]. A repeat does nothing; without a
// grant it is dead-lettered.
type HoldDecided struct {
	Order    string `v:"order"`
	Attempt  int64  `v:"attempt"`
	Round    int64  `v:"round"`
	Resource string `v:"resource"`
}

// HoldReleased ("hold.released", order → resource) gives a hold, or parts of
// it, back; without parts the whole of it, queued or granted. Round is that of
// the hold. What is not held, or no longer, is ignored. Each part counts once per
// order, attempt, round and number; without a number,
// always. Reason rejected lowers
// the places' confidence. Backorders hear at once of what a decided hold gives
// back, and within a minute of the rest.
type HoldReleased struct {
	Order    string     `v:"order"`
	Attempt  int64      `v:"attempt"`
	Round    int64      `v:"round"`
	Resource string     `v:"resource"`
	Reason   string     `v:"reason"` // replan, cancelled, rejected, shortfall, expired
	Number   int64      `v:"number"` // counts the order's releases from 1; 0 where all of the hold is given back
	Parts    []HoldPart `v:"parts"`

	NotFoundAt state.Time `v:"not_found_at" since:"feature.UnfoundUnits" rare:"true"` // when the place failed to find the parts, if it did
}

// HoldSettled ("hold.settled", order → resource) says that parts have left: what
// the attempt holds of them is no longer reserved, on hand falls, sold rises.
// Goods that were not reserved (any more) have left all the same. Each part
// counts once per order, attempt, document, line, location and pool.
type HoldSettled struct {
	Order    string     `v:"order"`
	Attempt  int64      `v:"attempt"`
	Resource string     `v:"resource"`
	Document string     `v:"document"`
	Parts    []HoldPart `v:"parts"`
	Time     state.Time `v:"time"` // when they left; 0: the event time
}

// GoodsMoved ("goods.moved", receipt or order → SKU) is a physical movement
// outside a reservation: a sale at the till, or a return. It counts once per
// kind, document, line and location; without a document, always.
type GoodsMoved struct {
	SKU      string     `v:"sku"`
	Kind     string     `v:"kind"` // sale, return, void, or a step of EPCIS
	Document string     `v:"document"`
	Line     int64      `v:"line"`
	Location string     `v:"location"`
	Pool     string     `v:"pool"` // empty: the location's first pool
	Quantity int64      `v:"quantity"`
	Time     state.Time `v:"time"` // when they moved; 0: the event time
	EPCs     []string   `v:"epcs" since:"feature.Gates"`

	IsLate bool `v:"late" since:"feature.LateReturns" rare:"true"` // they came back after their return period

	IsDamaged bool `v:"damaged" since:"feature.ReturnChecks" rare:"true"` // they came back unfit for sale
	// IfStocked drops a return of an SKU that has no inventory position. Such an SKU may be the name of a voucher.
	IfStocked bool `v:"if_stocked" since:"feature.MinorUnits" rare:"true"`
}

// ShortfallFound ("shortfall.found", SKU → order) says that reserved goods are
// physically gone: the parts are no longer held and must be re-sourced. Only
// decided holds are taken back, by [HoldRank] and then newest first, possibly a part of a line. It
// counts once per attempt, SKU and what is left.
type ShortfallFound struct {
	Order   string     `v:"order"`
	Attempt int64      `v:"attempt"`
	SKU     string     `v:"sku"`
	Left    int64      `v:"left"` // units that the attempt still holds: fewer each time
	Parts   []HoldPart `v:"parts"`
}

// BackorderRequested ("backorder.asked", order → SKU) waits for supply, first come,
// first served; quantity 0 withdraws it, another quantity replaces it.
type BackorderRequested struct {
	Order    string `v:"order"`
	SKU      string `v:"sku"`
	Line     int64  `v:"line"`
	Quantity int64  `v:"quantity"`

	Terms    *BackorderTerms `v:"terms" since:"feature.FittingWakes" rare:"true"`     // nil keeps those that the line has
	FullDays []string        `v:"full_days" since:"feature.FittingWakes" rare:"true"` // keys of the capacities that the order has just found used up
}

// BackorderTerms are what decides from which places and pools a waiting order may take units.
type BackorderTerms struct {
	Channel       string       `v:"channel"`
	Currency      string       `v:"currency"`
	Location      string       `v:"location"`
	Destination   *Destination `v:"destination"`
	PromisedBy    state.Time   `v:"promised_by"`
	Pickup        *Pickup      `v:"pickup"` // as it was placed: an order may leave a store that was chosen for it
	Service       string       `v:"service"`
	LocationGroup string       `v:"location_group"`
	KnownBuyer    bool         `v:"known_buyer"`
	Lines         int64        `v:"lines"` // how many the order has
	IsReservation bool         `v:"reservation"`
	RejectedBy    []string     `v:"rejected_by"` // some or all of the locations that have rejected it

	// Locations with a daily capacity at which it has an unpicked parcel. Units that join the parcel need no capacity.
	OpenAt []string `v:"open_at" since:"feature.WholeOrders" rare:"true"`
}

// NamedStore returns the only location that can serve the order, or "".
func (t *BackorderTerms) NamedStore() string {
	if t.Pickup == nil || t.Pickup.ShipToStore {
		return ""
	}
	return t.Pickup.Location
}

// BackorderReady ("backorder.ready", SKU → order) says that supply has come; the
// order starts its next attempt. The line no longer waits then; if the supply
// did not suffice the order asks again, within a day without losing its turn.
// From feature.FittingWakes on it also answers if it was served, with quantity 0. An SKU that gets no answer goes on after a minute.
type BackorderReady struct {
	Order string `v:"order"`
	SKU   string `v:"sku"`
	Line  int64  `v:"line"`
}

// TotalsAdded ("totals.added", key currency) adds to the totals of a currency.
type TotalsAdded struct {
	Currency  string        `v:"currency"`
	Outcome   string        `v:"outcome"` // ordered, allocated, backordered, failed, shipped, cancelled, returned, sold, released
	Documents int64         `v:"documents"`
	Lines     int64         `v:"lines"`
	Units     int64         `v:"units"`
	Amount    state.Decimal `v:"amount"` // Σ quantity × unit price
}

// AddsUpWith implements operators.Summable.
func (t *TotalsAdded) AddsUpWith(other state.Visitable) bool {
	return t.Outcome == other.(*TotalsAdded).Outcome
}

// HasRoomFor implements operators.BoundedSum.
func (t *TotalsAdded) HasRoomFor(other state.Visitable) bool {
	return t.Amount.CanAdd(other.(*TotalsAdded).Amount)
}

// Add implements operators.Summable.
func (t *TotalsAdded) Add(other state.Visitable) {
	o := other.(*TotalsAdded)
	*t = TotalsAdded{o.Currency, o.Outcome, t.Documents + o.Documents, t.Lines + o.Lines, t.Units + o.Units, t.Amount + o.Amount}
}

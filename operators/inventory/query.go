package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// StockQuestion ("stock") asks for an SKU's stock everywhere, nearest first if
// a position is given.
type StockQuestion struct {
	Near *Position `v:"near"`

	Open     bool       `v:"open" since:"feature.DeliveryServices"`     // only open stores that can promise something
	Quantity int64      `v:"quantity" since:"feature.DeliveryServices"` // only places that can promise this many
	At       state.Time `v:"at" since:"feature.DeliveryServices"`       // the time that opening hours are told for; 0: now
	Now      state.Time `v:"now" since:"feature.DeliveryServices"`      // the asker's wall clock
}

// NeedsTime reports whether the answer must have [StockAnswer.At]. One without it comes from a leader that
// got the question at an earlier feature level, without these fields.
func (q *StockQuestion) NeedsTime() bool { return q.Open || q.Quantity > 0 || q.At != 0 }

// Position is a point on the globe, in millionths of a degree.
type Position struct {
	Lat state.Decimal `v:"lat"`
	Lon state.Decimal `v:"lon"`
}

// StockAnswer lists every location and pool that holds or held the SKU, by
// name, or by distance with the unknown ones last.
type StockAnswer struct {
	SKU     string          `v:"sku"`
	Places  []StockPlace    `v:"places"`
	Inbound []event.Inbound `v:"inbound"`
	Unmet   []Unmet         `v:"unmet"` // latest day first, at most [MaxUnmet]

	At state.Time `v:"at" since:"feature.DeliveryServices" rare:"true"` // the time of the places' hours, if the question names a time or selects places
}

// StockPlace is the stock at one location and pool.
type StockPlace struct {
	Location    string        `v:"location"`
	Pool        string        `v:"pool"`
	OnHand      int64         `v:"on_hand"`
	Reserved    int64         `v:"reserved"`
	Withheld    int64         `v:"withheld"`
	InTransit   int64         `v:"in_transit"`
	SafetyStock int64         `v:"safety_stock"`
	ATP         int64         `v:"atp"`
	Confidence  state.Decimal `v:"confidence"`
	Counted     state.Time    `v:"counted"`                                   // event time of the last count
	Described   bool          `v:"described"`                                 // reference data know the location
	Distance    int64         `v:"distance_m"`                                // metres; -1 if not asked or not known
	Acceptance  state.Decimal `v:"acceptance"`                                // how likely the location serves an order
	Missing     int64         `v:"missing" since:"feature.ShelfObservations"` // not promised, because their tags are not seen
	Deficit     int64         `v:"deficit" since:"feature.Deficits"`          // taken beyond the book; additions settle it first

	Hours *PlaceHours `v:"hours" since:"feature.DeliveryServices" rare:"true"` // of a described location
}

// LedgerQuestion ("ledger") asks for an SKU's accounts and holds.
type LedgerQuestion struct {
	Holds int64 `v:"holds"` // list at most this many open holds; 0: none
}

// LedgerAnswer holds an SKU's balances. Sum must be zero.
type LedgerAnswer struct {
	SKU        string       `v:"sku"`
	Accounts   Accounts     `v:"accounts"`
	Sum        int64        `v:"sum"`
	Open       int64        `v:"open_holds"`
	Backorders int64        `v:"backorders"`
	Holds      []hold.Claim `v:"holds"`
}

func (o *Operator) answerStock(r operators.Reader, q *StockQuestion) (*StockAnswer, error) {
	a := &StockAnswer{SKU: r.Key(), Inbound: o.listInbound(r, 0), Unmet: o.listUnmet(r)}
	if o.shelves.Count(r)+len(a.Inbound)+len(a.Unmet) == 0 {
		return nil, nil
	}
	rules, zones, now := o.loadRules(r), &reference.TimeZones{}, q.resolveTime(r)
	if q.NeedsTime() {
		a.At = now
	}
	o.shelves.Scan(r, "", func(key string, s *Shelf) bool {
		l := o.lookupLocation(r, s.Location)
		if atp := rules.atp(s); atp < q.Quantity || q.Open && (atp == 0 || !zones.IsOpenStore(l, now)) {
			return true
		}
		p := StockPlace{Location: s.Location, Pool: s.Pool, OnHand: s.OnHand, Reserved: s.Marks.Reserved,
			Withheld: s.Withheld, InTransit: s.InTransit, SafetyStock: rules.safety, ATP: rules.atp(s), Deficit: s.Found,
			Confidence: s.Confidence(), Counted: s.Counted, Distance: -1, Acceptance: rates.UsualAcceptance}
		if mark := o.unseen.Stored(r, key); mark != nil {
			p.Missing = mark.Units
		}
		if at := o.Acceptances.Get(r, s.Location); at != nil {
			p.Acceptance = at.Probability
		}
		if l != nil {
			p.Described, p.Hours = true, describeHours(zones, l, now)
			if q.Near != nil && (l.Lat != 0 || l.Lon != 0) {
				p.Distance = reference.Metres(q.Near.Lat, q.Near.Lon, l.Lat, l.Lon)
			}
		}
		a.Places = append(a.Places, p)
		return true
	})
	if q.Near != nil {
		slices.SortStableFunc(a.Places, func(x, y StockPlace) int {
			// As unsigned numbers unknown distances are the largest.
			return cmp.Compare(uint64(x.Distance), uint64(y.Distance))
		})
	}
	return a, nil
}

// MaxUnmet is how many days and locations of unmet demand an answer lists.
const MaxUnmet = 100

func (o *Operator) listUnmet(r operators.Reader) (list []Unmet) {
	if o.unmet.Count(r) == 0 {
		return nil
	}
	o.unmet.Scan(r, "", func(_ string, u *Unmet) bool {
		list = append(list, *u)
		return true
	})
	slices.SortStableFunc(list, func(x, y Unmet) int { return cmp.Compare(y.Day, x.Day) })
	return list[:min(len(list), MaxUnmet)]
}

func (o *Operator) answerLedger(r operators.Reader, q *LedgerQuestion) (*LedgerAnswer, error) {
	accounts, known := o.accounts.Get(r, "")
	a := &LedgerAnswer{SKU: r.Key(), Accounts: accounts, Sum: accounts.Sum(),
		Open: int64(o.book.CountClaims(r)), Backorders: int64(o.backorders.Count(r))}
	if !known && a.Open == 0 && a.Backorders == 0 {
		return nil, nil
	}
	a.Holds = o.book.ListClaims(r, q.Holds)
	return a, nil
}

// MaxNear is how many places an answer to a customer names.
const MaxNear = 8

func (o *Operator) answerStockRequest(c operators.Context, e *event.StockRequested) error {
	tx := o.beginRead(c)
	o.Found.Emit(c, e.Customer, o.findNearby(c, &tx.zones, &tx.distances, e))
	return nil
}

func (o *Operator) answerNear(r operators.Reader, e *event.StockRequested) (*event.StockFound, error) {
	return o.findNearby(r, &reference.TimeZones{}, &reference.Distances{}, e), nil
}

func (o *Operator) findNearby(r operators.Reader, zones *reference.TimeZones, distances *reference.Distances, e *event.StockRequested) *event.StockFound {
	a := &event.StockFound{Customer: e.Customer, Number: e.Number, SKU: r.Key()}
	lat, lon := e.Lat, e.Lon
	if l := o.lookupLocation(r, e.Location); l != nil && lat == 0 && lon == 0 {
		lat, lon = l.Lat, l.Lon
	}
	rules, shelves := o.loadRules(r), o.shelves.listAtLeast(r)
	var open []event.StockNear // with OpenFirst
	_, anyLow := o.LowScores.First(r, "")
	skipsLow := anyLow != nil && policy.Scores(r, o.Policies).Scores.Enabled
	for _, row := range shelves {
		atp := rules.atp(row)
		if atp <= 0 {
			continue
		}
		l := o.lookupLocation(r, row.Location)
		if e.Returns && (l == nil || !l.TakesReturns || !zones.IsOpen(l, r.LogTime())) {
			continue
		}
		if row.Location == e.Location {
			a.Here += atp
			continue
		}
		if skipsLow && o.LowScores.Get(r, row.Location) != nil { // no offer sends anybody there
			continue
		}
		if a.Places == nil {
			a.Places = make([]event.StockNear, 0, min(len(shelves), MaxNear))
		}
		a.Elsewhere += atp
		near := event.StockNear{Location: row.Location, Pool: row.Pool, ATP: atp}
		if l != nil && (l.Lat != 0 || l.Lon != 0) && (lat != 0 || lon != 0) { // 0 metres stand for unknown
			near.Metres = max(1, distances.Metres(lat, lon, l.Lat, l.Lon))
		}
		if e.OpenFirst && zones.IsOpenStore(l, r.LogTime()) {
			open = insertNearest(open, near)
		} else {
			a.Places = insertNearest(a.Places, near)
		}
	}
	if open != nil {
		a.Places = append(open, a.Places[:min(len(a.Places), MaxNear-len(open))]...)
	}
	return a
}

// insertNearest inserts a place among the [MaxNear] nearest. Unknown distances sort last; ties go to the
// higher ATP.
func insertNearest(list []event.StockNear, p event.StockNear) []event.StockNear {
	i := len(list)
	// As unsigned numbers unknown distances are the largest.
	for i > 0 && (uint64(list[i-1].Metres-1) > uint64(p.Metres-1) || list[i-1].Metres == p.Metres && list[i-1].ATP < p.ATP) {
		i--
	}
	if i == MaxNear {
		return list
	}
	return slices.Insert(list[:min(len(list), MaxNear-1)], i, p)
}

// refuseStockRequest is the answer to a question that failed with code.
func refuseStockRequest(e *event.StockRequested, code string) (key string, answer *event.StockFound) {
	return e.Customer, &event.StockFound{Customer: e.Customer, Number: e.Number, SKU: e.SKU, Fault: code}
}

// reportPositions tells the periodic review in package proposal what each shelf has, was supplied and has sold.
func (o *Operator) reportPositions(c operators.Context, _ *event.PositionsRequested) error {
	tx, hasLegacy := o.beginRead(c), o.legacySupplies.Count(c) > 0
	shelves := tx.listShelves()
	places := make([]event.StockPosition, len(shelves))
	for i, s := range shelves {
		supplied := s.Supplied
		if hasLegacy {
			legacy, _ := o.legacySupplies.Get(c, s.place().Key())
			supplied += legacy.Units
		}
		places[i] = event.StockPosition{Location: s.Location, Pool: s.Pool, Free: max(0, tx.rules.decidedATP(s)),
			InTransit: s.InTransit, Supplied: supplied + s.InTransit, Sold: supplied - s.OnHand + s.Marks.Reserved - s.Marks.Undecided, Demands: s.Demands}
	}
	o.Positions.Emit(c, c.Key(), &event.PositionsReported{Places: places, Ordered: o.listOrdered(c)})
	return nil
}

func refusePositions(e *event.PositionsRequested, code string) (key string, answer *event.PositionsReported) {
	return e.SKU, &event.PositionsReported{Fault: code}
}

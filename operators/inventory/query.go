package inventory

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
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

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"` // only its locations
	Limit         int64  `v:"limit" since:"feature.LocationGroups" rare:"true"`          // only so many places that can promise something, the nearest if there is a position
	InPages       bool   `v:"in_pages" since:"feature.LocationGroups" rare:"true"`       // the asker follows [StockAnswer.Next]
	From          string `v:"from" since:"feature.LocationGroups" rare:"true"`           // the Next of the page before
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
	Places  []StockPlace    `v:"places"`  // the stock in each pool
	Inbound []event.Inbound `v:"inbound"` // the expected supply
	Unmet   []Unmet         `v:"unmet"`   // the unmet demand, latest day first; at most 100 entries

	At state.Time `v:"at" since:"feature.DeliveryServices" rare:"true"` // the time of the places' hours, if the question names a time or selects places

	Next           string `v:"next" since:"feature.LocationGroups" rare:"true"`          // where the next page begins, if there is one
	IsUnknownGroup bool   `v:"unknown_group" since:"feature.LocationGroups" rare:"true"` // no location is in the question's group
	HasMoreUnmet   bool   `v:"more_unmet" since:"feature.SteppedScans" rare:"true"`      // the list of unmet demand is cut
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

func (o *Operator) answerLedger(r operators.Reader, q *LedgerQuestion) (*LedgerAnswer, error) {
	accounts, known := o.accounts.Get(r, "")
	accounts.OpenPage, accounts.ListEdition, accounts.ListChanged = nil, 0, 0
	a := &LedgerAnswer{SKU: r.Key(), Accounts: accounts, Sum: accounts.Sum(),
		Open: int64(o.book.CountClaims(r)), Backorders: int64(o.backorders.CountLines(r))}
	if !known && a.Open == 0 && a.Backorders == 0 {
		return nil, nil
	}
	a.Holds = o.book.ListClaims(r, q.Holds)
	return a, nil
}

// MaxNear is how many places an answer to a customer names.
//
// No limit: the answer is about the nearest places.
const MaxNear = 8

func (o *Operator) answerStockRequest(c operators.Context, e *event.StockRequested) error {
	o.Found.Emit(c, e.Customer, o.beginRead(c).finder.findNearby(e))
	return nil
}

func (o *Operator) answerNear(r operators.Reader, e *event.StockRequested) (*event.StockFound, error) {
	return o.beginQuery(r).finder.findNearby(e), nil
}

func (fd *finder) findNearby(e *event.StockRequested) *event.StockFound {
	o, r, rules, zones, distances := fd.o, fd.c, &fd.rules, &fd.zones, &fd.distances
	a := &event.StockFound{Customer: e.Customer, Number: e.Number, SKU: r.Key()}
	lat, lon := e.Lat, e.Lon
	if l := o.lookupLocation(r, e.Location); l != nil && lat == 0 && lon == 0 {
		lat, lon = l.Lat, l.Lon
	}
	_, anyLow := o.LowScores.First(r, "")
	skipsLow, shelves := anyLow != nil && fd.scoresOn, o.shelves.listFew(r)
	if shelves == nil {
		shelves, a.Elsewhere = fd.listNearby(e, atlas.Point{Lat: lat, Lon: lon}, skipsLow)
	}
	var open []event.StockNear // with OpenFirst
	for _, row := range shelves {
		atp := rules.atp(row)
		if atp <= 0 || fd.isDeleted(row.Location) {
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
		if e.OpenFirst && zones.IsOpenStore(r, l, r.LogTime()) {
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

// TransferQuestion asks for a transfer of the SKU.
type TransferQuestion struct {
	Document string `v:"document"`
}

// TransferEnds says between which locations a transfer was sent.
type TransferEnds struct {
	From string `v:"from"` // empty if it began below feature.Lists
	To   string `v:"to"`
}

func (o *Operator) answerTransfer(r operators.Reader, q *TransferQuestion) (*TransferEnds, error) {
	t := o.transfers.Stored(r, q.Document)
	if t == nil || !t.Known {
		return nil, nil
	}
	return &TransferEnds{From: t.From, To: t.Location}, nil
}

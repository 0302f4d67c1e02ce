package inventory

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file turns a shelf into figures: first its [hold.Position] and what the rules let it promise, then the answers
// and records that show them.

// position leaves out NotFound and InDoubt, which few shelves have. Each order converts many shelves, and the compiler
// avoids building the value only while at most four fields are set.
func (s *Shelf) position(safety int64) *hold.Position {
	return &hold.Position{OnHand: s.OnHand, Reserved: s.Marks.Reserved, Withheld: s.Withheld, SafetyStock: safety}
}

func (s *Shelf) freeUnits() int64 {
	notFound := s.NotFound.countUnits()
	p := s.position(0)
	p.NotFound = notFound
	return p.Free()
}

func (s *Shelf) unsellableUnits() int64 { return s.position(0).Unsellable() }

// undoubtedPosition is a shelf's position before the discount for doubt.
func (rs *rules) undoubtedPosition(s *Shelf) *hold.Position {
	safety := rs.safety
	if planted.Is("inventory: withheld units promised") {
		safety -= s.Withheld
	}
	return s.position(safety)
}

// reservableUnits is how many units of a shelf may be reserved at all.
func (rs *rules) reservableUnits(s *Shelf) int64 {
	if s.Confidence() < rs.floor {
		return 0
	}
	units := max(0, rs.undoubtedPosition(s).Reservable())
	if s.isDoubted() && units > 0 {
		units -= rs.doubtDiscount(units, s)
	}
	return units
}

func (s *Shelf) isDoubted() bool { return s.Doubt != 0 || s.NotFound != nil }

// doubtDiscount is how many of a shelf's units not to promise because of doubt: those that were not found
// or whose tags are missing, which may be the same, and a share of the others, rounded up.
func (rs *rules) doubtDiscount(units int64, s *Shelf) int64 {
	mark, _ := rs.unseen.Get(rs.reader, operators.RowKey(s.Location, s.Pool))
	missing := min(units, max(mark.Units, s.NotFound.countUnits()))
	units -= missing
	share := int64(rs.weight * s.Doubt / state.One)
	whole, rest := units/int64(state.One), units%int64(state.One)
	return missing + whole*share + (rest*share+int64(state.One)-1)/int64(state.One)
}

// keptBack is what of a shelf's free units is not promised for safety or doubt.
func (rs *rules) keptBack(s *Shelf) int64 {
	if !s.isDoubted() {
		return rs.safety
	}
	return rs.safety + rs.doubtDiscount(max(0, s.position(rs.safety).Reservable()), s)
}

// atp is how many units of a shelf can still be promised.
func (rs *rules) atp(s *Shelf) int64 { return max(0, rs.reservableUnits(s)-s.Marks.Reserved) }

// decidedATP is a shelf's ATP without undecided holds.
func (rs *rules) decidedATP(row *Shelf) int64 {
	return rs.reservableUnits(row) - row.Marks.Reserved + row.Marks.Undecided
}

// describeShelves says what some shelves could promise. It overwrites buffer.
func (tx *txn) describeShelves(buffer []event.Available, rows []*Shelf) []event.Available {
	all, rules := slices.Grow(buffer[:0], len(rows))[:len(rows)], &tx.rules
	for i, row := range rows {
		at := &all[i]
		at.Location, at.Pool, at.OnHand, at.Withheld = row.Location, row.Pool, row.OnHand, row.Withheld
		at.Reserved, at.Undecided, at.Confidence, at.BidPrice = row.Marks.Reserved, row.Marks.Undecided, row.Confidence(), 0
		at.SafetyStock, at.ATP = rules.safety, max(0, rules.undoubtedPosition(row).Promisable())
		if row.isDoubted() || at.Confidence < rules.floor {
			at.SafetyStock, at.ATP = rules.keptBack(row), rules.atp(row)
		}
	}
	return all
}

// sizeOf bounds the bytes of an offer, and of the reservation that may come of it. Most offers are of a few units.
func sizeOf(at *event.Available) int {
	const smallBytes = 18 // if each number takes one
	size := len(at.Location) + len(at.Pool) + smallBytes
	for _, number := range [...]int64{at.OnHand, at.Reserved, at.Withheld, at.SafetyStock, at.ATP, at.Undecided, int64(at.BidPrice)} {
		switch {
		case number < 1<<7:
		case number < 1<<16:
			size += 2
		case number < 1<<32:
			size += 4
		default:
			size += 8
		}
	}
	return size
}

// describeLevel returns a shelf's record and its key, or nil if nothing in it has changed.
func (tx *txn) describeLevel(sh *shelf) (key string, level *event.StockLevel) {
	row, was, sku := &sh.row, &sh.before, tx.c.Key()
	if sh.stored != nil && row.Promised == was.Promised && row.OnHand == was.OnHand && row.Marks.Reserved == was.Marks.Reserved &&
		row.Withheld == was.Withheld && row.InTransit == was.InTransit && row.Safety == was.Safety && row.Doubt == was.Doubt {
		return "", nil
	}
	e := tx.levels.New()
	row.fillLevel(sku, e)
	tx.o.openRanking().anticipateShortfall(tx.c, e)
	return tx.keys.New(appendRecordKey(make([]byte, 0, 96), sku, sh.at)), e
}

func (s *Shelf) fillLevel(sku string, e *event.StockLevel) {
	e.SKU, e.Location, e.Pool, e.OnHand, e.Reserved = sku, s.Location, s.Pool, s.OnHand, s.Marks.Reserved
	e.Withheld, e.InTransit, e.SafetyStock, e.ATP, e.Confidence = s.Withheld, s.InTransit, s.Safety, s.Promised, s.Confidence()
}

// StockPlace is the stock at one location and pool.
type StockPlace struct {
	Location    string        `v:"location"`
	Pool        string        `v:"pool"`
	OnHand      int64         `v:"on_hand"`
	Reserved    int64         `v:"reserved"` // the reserved units
	Withheld    int64         `v:"withheld"`
	InTransit   int64         `v:"in_transit"`
	SafetyStock int64         `v:"safety_stock"`
	ATP         int64         `v:"atp"`
	Confidence  state.Decimal `v:"confidence"`                                // the confidence in the stock figure, from 0 to 1
	Counted     state.Time    `v:"counted"`                                   // event time of the last count
	Described   bool          `v:"described"`                                 // reference data know the location
	Distance    int64         `v:"distance_m"`                                // metres; -1 if not asked or not known
	Acceptance  state.Decimal `v:"acceptance"`                                // how likely the location serves an order
	Missing     int64         `v:"missing" since:"feature.ShelfObservations"` // not promised, because their tags are not seen
	Deficit     int64         `v:"deficit" since:"feature.Deficits"`          // taken beyond the book; additions settle it first

	Hours *PlaceHours `v:"hours" since:"feature.DeliveryServices" rare:"true"` // the opening state, if master data has the location

	NotFound  int64 `v:"not_found" since:"feature.UnfoundUnits" rare:"true"` // not promised, because the location could not find them for an order
	IsDeleted bool  `v:"deleted" since:"feature.UnfitPlaces" rare:"true"`    // the location is deleted, so it promises nothing
}

// Position counts as in doubt whatever the other figures leave unexplained of the ATP.
func (s *StockPlace) Position() *hold.Position {
	p := &hold.Position{OnHand: s.OnHand, Reserved: s.Reserved, Withheld: s.Withheld, SafetyStock: s.SafetyStock,
		NotFound: s.NotFound}
	p.InDoubt = max(0, p.Promisable()) - s.ATP
	return p
}

func (fd *finder) describePlace(s *Shelf, q *StockQuestion, hours *hoursCache) StockPlace {
	o, r := fd.o, fd.c
	p := StockPlace{Location: s.Location, Pool: s.Pool, OnHand: s.OnHand, Reserved: s.Marks.Reserved,
		Withheld: s.Withheld, InTransit: s.InTransit, SafetyStock: fd.rules.safety, ATP: fd.rules.atp(s), Deficit: s.Found,
		Confidence: s.Confidence(), Counted: s.Counted, Distance: -1, Acceptance: rates.UsualAcceptance, NotFound: s.NotFound.countUnits()}
	if fd.isDeleted(s.Location) {
		p.IsDeleted, p.ATP = true, 0
	}
	if o.unseen.HasRows(r) {
		mark, _ := o.unseen.Get(r, s.place().Key())
		p.Missing = mark.Units
	}
	if at := o.Acceptances.Get(r, s.Location); at != nil {
		p.Acceptance = at.Probability
	}
	if l := o.lookupLocation(r, s.Location); l != nil {
		p.Described, p.Hours = true, hours.findHours(&fd.zones, l)
		if q.Near != nil && (l.Lat != 0 || l.Lon != 0) {
			p.Distance = reference.Metres(q.Near.Lat, q.Near.Lon, l.Lat, l.Lon)
		}
	}
	return p
}

func (fd *finder) explainFigures(row *Shelf) *journal.Statement {
	p := fd.describePlace(row, &StockQuestion{}, &hoursCache{at: fd.c.LogTime()})
	s := &journal.Statement{Location: p.Location, Pool: p.Pool, OnHand: p.OnHand, Reserved: p.Reserved, Withheld: p.Withheld,
		SafetyStock: p.SafetyStock, ATP: p.ATP, Confidence: p.Confidence, InTransit: p.InTransit, Deficit: p.Deficit,
		Blocked: p.Position().InDoubt, Counted: row.Counted, CountDocument: row.CountDocument}
	s.ExplainBlocked(journal.Blockers{IsDeleted: p.IsDeleted, IsBundle: fd.rules.isBundle(), HasUnfound: p.NotFound > 0,
		HasMissingTags: p.Missing > 0, IsDoubted: p.Confidence < fd.rules.floor || row.Doubt > 0 && fd.rules.weight > 0})
	if s.Reserved > 0 {
		s.ReservedFor = journal.ListHolders(fd.c, &fd.o.book, row.place())
	}
	return s
}

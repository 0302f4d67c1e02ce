package gate

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A read at a dock door names neither a document nor a direction. Tags are therefore counted per
// load, and the counts matched with the movements nearest in time. Four timers follow each other,
// which keeps every call small: a load closes, each SKU is matched, each load's surplus is
// assigned, each delivery is reported.

// Load is the tags that passed one dock door without a pause.
type Load struct {
	Zone  string     `v:"zone"`
	From  state.Time `v:"from"`
	Until state.Time `v:"until"`
	SKUs  int64      `v:"skus"`
	Open  bool       `v:"open"`
	Owner string     `v:"owner"` // the delivery charged with SKUs that are on no document
}

// Lot is the tags of one SKU in a load.
type Lot struct {
	SKU      string `v:"sku"`
	Load     string `v:"load"`
	Units    int64  `v:"units"`
	Surplus  int64  `v:"surplus"`  // that no movement explains
	Delivery string `v:"delivery"` // the nearest that it serves
}

// Unmatched says from when on an SKU's lots must be matched again.
type Unmatched struct {
	From state.Time `v:"from"`
	Due  state.Time `v:"due"`
}

const (
	// maxLoadTime ends a load at a door that is never quiet.
	maxLoadTime = state.Hour
	// maxLoadSKUs keeps the closing of a load within the budget of a message.
	//
	// Limit (stores): SKUs per load (goods that pass a dock door together).
	// Beyond (steps): Further tags start a new load.
	maxLoadSKUs = 2000
	// legacyLoadSKUs is the same below feature.SteppedScans.
	legacyLoadSKUs = 4000
	// maxMatches keeps a movement within a row.
	//
	// Limit (stores): Loads (goods that pass an RFID dock door together) matched to one line of a delivery document.
	// The same limit applies per document to loads with SKUs that the document does not list.
	// Beyond (forgets dock_matches): For a line, the loads furthest away in time count as surplus. For a document,
	// further loads' unlisted SKUs are not reported.
	maxMatches = 1000
	// matchedWindows is the span of the lots that one call matches, in multiples of the policy's DockWindow.
	//
	// Limit (stores, times the dock window): Time span of one SKU's dock door loads that is rematched per step after a
	// late document or tag read.
	// Beyond (steps): Later loads follow in later steps.
	matchedWindows = 3
	// stepDelay lets all timers of one step fire before the next.
	stepDelay = state.Second / 10
)

func (o *Operator) addToLoad(c operators.Context, p *Passage) {
	if o.docked.Stored(c, p.rowKey()) != nil {
		return
	}
	id, load := o.findLoad(c, p)
	row := operators.RowKey(p.Tag.SKU) + id
	lot, known := o.lots.Get(c, row)
	if !known {
		lot = Lot{SKU: p.Tag.SKU, Load: id}
		load.SKUs++
		o.loadLots.Set(c, id+lot.SKU, Ref{Row: row})
	}
	lot.Units++
	load.Until = max(load.Until, p.Time)
	o.lots.Set(c, row, lot)
	o.loads.Set(c, id, load)
	o.docked.Set(c, p.rowKey(), Ref{Row: id})
	o.quietTimer.Set(c, id, c.LogTime()+o.readPolicy(c).DockQuiet)
}

// findLoad returns the load that a passage extends or begins. It goes by the reads' own times,
// since a reader that was offline sends them late, and several loads at once.
func (o *Operator) findLoad(c operators.Context, p *Passage) (id string, load Load) {
	quiet, room := o.readPolicy(c).DockQuiet, int64(maxLoadSKUs)
	if c.Level() < feature.SteppedScans {
		room = legacyLoadSKUs
	}
	o.loads.ScanFrom(c, "", timeKey(p.Time-maxLoadTime), func(row string, l *Load) bool {
		if l.From-quiet > p.Time {
			return false
		}
		if l.Zone == p.Zone && p.Time <= l.Until+quiet && l.SKUs < room {
			id, load = row, *l
		}
		return id == ""
	})
	if id != "" {
		return id, load
	}
	return timeKey(p.Time) + operators.RowNumber(event.HashContent(nil, p.Zone, p.Tag.EPC)), Load{Zone: p.Zone, From: p.Time, Open: true}
}

func (o *Operator) closeLoad(c operators.Context, id string) error {
	load, _ := o.loads.Get(c, id)
	load.Open = false
	o.loads.Set(c, id, load)
	for _, lot := range o.listLots(c, id) {
		o.scheduleMatch(c, lot.SKU, load.From-o.readPolicy(c).DockWindow, c.LogTime()+stepDelay)
	}
	return nil
}

func (o *Operator) listLots(c operators.Context, load string) []*Lot {
	return followRefs(c, o.loadLots, load, o.lots)
}

// followRefs returns the rows that an index points to. They must not be changed.
func followRefs[R any](c operators.Context, index operators.Table[Ref], prefix string, table operators.Table[R]) (rows []*R) {
	index.Scan(c, prefix, func(_ string, ref *Ref) bool {
		if row := table.Stored(c, ref.Row); row != nil {
			rows = append(rows, row)
		}
		return true
	})
	return rows
}

func (o *Operator) scheduleMatch(c operators.Context, sku string, from, due state.Time) {
	if u, known := o.unmatched.Get(c, sku); known {
		from, due = min(from, u.From), min(due, u.Due)
	}
	o.unmatched.Set(c, sku, Unmatched{From: from, Due: due})
	o.matchSteps.Set(c, sku, due)
}

// timedLot is a lot with the start of its load.
type timedLot struct {
	Lot
	time state.Time
}

// matchLots matches an SKU's recent lots afresh, so that the result does not depend on whether
// goods or documents came first. It schedules its next step itself, before its other timers: their order is stored.
func (o *Operator) matchLots(c operators.Context, sku string) (operators.Progress, error) {
	u, _ := o.unmatched.Get(c, sku)
	o.unmatched.Delete(c, sku)
	reach, until := o.readPolicy(c).DockWindow, state.Time(math.MaxInt64)
	if o.matchSteps.IsStepped(c) {
		until = u.From + matchedWindows*reach
	}
	lots, next := o.listClosedLots(c, sku, u.From, until)
	if next != 0 { // the steps overlap, so that lots on both sides of a movement meet in one
		o.scheduleMatch(c, sku, next-2*reach, o.matchSteps.NextDue(c))
	}
	prefix, first, end := operators.RowKey(sku), timeKey(u.From), timeKey(until)
	before := o.listMovements(c, sku, u.From, until, event.BookedReceipt, event.BookedTransferIn, event.BookedTransferOut, event.BookedShipment)
	movements := slices.Clone(before)
	for i := range movements {
		m := &movements[i]
		m.Docked = slices.DeleteFunc(slices.Clone(m.Docked), func(d Match) bool { return first <= d.Load && d.Load < end })
	}
	matchNearest(c, lots, movements)
	var changed []*Movement
	for i := range movements {
		if m := &movements[i]; !slices.Equal(m.Docked, before[i].Docked) {
			o.saveMovement(c, m)
			changed = append(changed, m)
		}
	}
	for _, m := range changed {
		o.bookTransfer(c, m)
		o.scheduleReport(c, m.Delivery, 2*stepDelay)
	}
	for _, l := range lots {
		if old, _ := o.lots.Get(c, prefix+l.Load); old != l.Lot {
			o.lots.Set(c, prefix+l.Load, l.Lot)
			o.surplusTimer.Set(c, l.Load, c.LogTime()+stepDelay)
			o.scheduleReport(c, old.Delivery, 2*stepDelay)
			o.scheduleReport(c, l.Delivery, 2*stepDelay)
		}
	}
	return operators.Done(), nil
}

// listClosedLots returns an SKU's lots in the closed loads of a span, as if nothing were matched. next is the time of
// the first one after it, or 0.
func (o *Operator) listClosedLots(c operators.Context, sku string, from, until state.Time) (lots []timedLot, next state.Time) {
	prefix := operators.RowKey(sku)
	o.lots.ScanFrom(c, prefix, prefix+timeKey(from), func(_ string, l *Lot) bool {
		switch load := o.loads.Stored(c, l.Load); {
		case load == nil || load.Open:
		case load.From >= until:
			next = load.From
		default:
			lots = append(lots, timedLot{Lot{SKU: sku, Load: l.Load, Units: l.Units, Surplus: l.Units}, load.From})
		}
		return next == 0
	})
	return lots, next
}

// matchNearest moves the surplus of lots to movements, the pairs nearest in time first. Unequal
// quantities count as half as far again, since documents are often entered in one go.
func matchNearest(r operators.Reader, lots []timedLot, movements []Movement) {
	type pair struct {
		lot      *timedLot
		movement *Movement
		distance state.Time
	}
	var pairs []pair
	for i := range lots {
		for j := range movements {
			if l, m := &lots[i], &movements[j]; m.From <= l.time && l.time <= m.Until {
				distance := timeBetween(l.time, m.Time)
				if l.Units != m.Quantity {
					distance += distance / 2
				}
				pairs = append(pairs, pair{l, m, distance})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(a.distance, b.distance) })
	for _, p := range pairs {
		switch n := min(p.lot.Surplus, p.movement.freeUnits()); {
		case n <= 0:
		case len(p.movement.Docked) >= maxMatches:
			operators.CountForgotten(r, "dock_matches", 1)
		default:
			p.lot.Surplus -= n
			p.lot.Delivery = cmp.Or(p.lot.Delivery, p.movement.Delivery)
			p.movement.Docked = append(p.movement.Docked, Match{Load: p.lot.Load, Units: n})
		}
	}
}

// assignSurplus makes the delivery with most of a load its owner. A load without any is a delivery
// of its own, which waits for a document.
func (o *Operator) assignSurplus(c operators.Context, id string) error {
	load, _ := o.loads.Get(c, id)
	owner, units := "", map[string]int64{}
	for _, l := range o.listLots(c, id) {
		if l.Delivery != "" {
			if units[l.Delivery] += l.Units - l.Surplus; units[l.Delivery] > units[owner] {
				owner = l.Delivery
			}
		}
	}
	if owner == "" {
		owner = operators.RowKey("", id)
		if o.deliveries.Stored(c, owner) == nil {
			o.deliveries.Set(c, owner, Delivery{Load: id, Complete: c.LogTime() + o.readPolicy(c).DockWait})
		}
	}
	o.scheduleReport(c, load.Owner, stepDelay)
	o.scheduleReport(c, owner, stepDelay)
	load.Owner = owner
	o.loads.Set(c, id, load)
	return nil
}

package inventory

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Every addition settles found units. A shelf's book is then its last count
// plus the movements since: on hand if positive, and its deficit if negative.

// bookMovement moves units from an account onto a shelf, or back if negative. The event time may precede
// earlier bookings. At the exact time of a count, arrival decides the order.
func (tx *txn) bookMovement(sh *shelf, account *int64, units int64, at state.Time, why journal.Cause) {
	before := sh.row.balance()
	*account -= units
	tx.accounts.OnHand += units
	sh.row.OnHand += units
	if account == &tx.accounts.Sold || account == &tx.accounts.Returned {
		sh.sold -= units
	}
	if sh.row.Counted != 0 && at < sh.row.Counted {
		tx.absorbIntoCount(sh, units)
		if tx.c.Level() >= feature.CountEvidence {
			// A removal adds to the count's surplus, as far as it explains no shortfall.
			sh.backdated += max(units, -max(0, sh.row.Difference))
		}
		tx.recorder.noteBooking(sh, before, units, at, why)
		if units > 0 {
			consigner{tx}.restoreArrivals(sh)
		}
		return
	}
	if sh.row.NotFound != nil && units < 0 {
		sh.row.NotFound = sh.row.NotFound.afterRemoval(-units, sh.row.OnHand, at, account == &tx.accounts.Shrink)
	}
	if account != &tx.accounts.Shrink && account != &tx.accounts.Found {
		sh.carried, sh.carriedAt = sh.carried+units, at
	}
	if at < sh.row.Moved {
		tx.counter.addToPendingCount(sh, units, at)
	}
	m, _ := tx.readMovement(sh, at)
	m.Delta += units
	sh.row.Moved = max(sh.row.Moved, at)
	if tx.c.Level() < feature.Deficits {
		tx.storeWithFinds(sh, at, m, units)
	} else {
		tx.updateDeficit(sh, units)
		tx.storeMovement(sh, at, m)
	}
	tx.recorder.noteBooking(sh, before, units, at, why)
}

// updateDeficit follows a movement. Units taken beyond the stock add to the deficit, and added units settle it.
func (tx *txn) updateDeficit(sh *shelf, units int64) {
	if short := -sh.row.OnHand; short > 0 {
		tx.bookFound(sh, short, -units)
	}
	if units > 0 && sh.row.Found != 0 {
		tx.settleFound(sh, min(units, sh.row.Found))
	}
}

// absorbIntoCount handles a movement before the last count. The count includes it, so only the count's
// difference changes.
func (tx *txn) absorbIntoCount(sh *shelf, units int64) {
	shrink, found := max(0, -sh.row.Difference), max(0, sh.row.Difference)
	sh.row.Difference -= units
	tx.accounts.Shrink += max(0, -sh.row.Difference) - shrink
	tx.accounts.Found -= max(0, sh.row.Difference) - found
	tx.accounts.OnHand -= units
	sh.row.OnHand -= units
}

// bookFound books as found the units that were taken beyond what was on hand.
func (tx *txn) bookFound(sh *shelf, short, taken int64) {
	tx.accounts.Found -= short
	tx.accounts.OnHand += short
	sh.row.OnHand += short
	sh.row.Found += short
	tx.openDiscrepancy(sh, taken-short, taken, "")
}

// settleFound takes back found units that an addition explains.
func (tx *txn) settleFound(sh *shelf, units int64) {
	tx.accounts.Found += units
	tx.accounts.OnHand -= units
	sh.row.OnHand -= units
	if sh.row.Found -= units; sh.row.Found == 0 {
		tx.closeDiscrepancy(sh)
	}
}

// DoubtStep is what a discrepancy or rejection takes off a shelf's confidence.
const DoubtStep = state.One / 4

// openDiscrepancy alerts once per count that book and shelf differ.
func (tx *txn) openDiscrepancy(sh *shelf, expected, found int64, document string) {
	if sh.row.Discrepant {
		return
	}
	sh.row.Discrepant = true
	tx.addDoubt(sh)
	tx.alertDiscrepancy(sh, expected, found, document)
}

func (tx *txn) addDoubt(sh *shelf) { sh.row.Doubt = min(state.One, sh.row.Doubt+DoubtStep) }

// closeDiscrepancy closes a discrepancy that late events explain.
func (tx *txn) closeDiscrepancy(sh *shelf) {
	if sh.row.Discrepant {
		sh.row.Discrepant = false
		sh.row.Doubt = max(0, sh.row.Doubt-DoubtStep)
	}
}

func (tx *txn) alertDiscrepancy(sh *shelf, expected, found int64, document string) {
	tx.emitAlert(sh.at, &event.StockAlert{Kind: event.AlertDiscrepancy, Expected: expected, Found: found, Document: document})
}

// countStock sets what is on hand to the count plus the movements after it. The
// difference to the book goes to shrink or found. A count that is older than
// the last one says nothing new; of two at the same time the one with the
// greater document number stands.
func (o *Operator) countStock(c operators.Context, e *event.StockCounted) error {
	if err := checkPlace(e.Location); err != nil {
		return err
	}
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	tx, change := o.beginTxn(c), operators.ChangeOf(c)
	isNew := tx.recordCount(e) || mustCountAgain(change)
	if !isNew {
		return operators.ErrDuplicate
	}
	if tx.rules.isBundle() && e.Quantity > 0 {
		return refuseBundleStock(c)
	}
	if tx.scoresOn {
		o.PlaceObserved.Emit(c, e.Location, &event.PlaceObserved{Kind: event.ObservedCount})
	}
	sh := tx.resolveShelf(e.Location, e.Pool)
	at := c.EventTime()
	if change != nil {
		at = dateTableCount(c, sh, change)
	}
	k := PendingCount{Quantity: e.Quantity, Time: at, Document: e.Document}
	if k.isOlderThan(sh.row.Counted, sh.row.CountDocument) {
		if change != nil { // so that the core does not let the row's next old change follow it
			return operators.ErrDuplicate
		}
		return tx.commit()
	}
	if err := tx.checkCountTime(sh, at); err != nil {
		return err
	}
	if change != nil {
		tx.counter.beginTableCount(sh, k, change.SettlesAt(c.LogTime()))
	} else {
		tx.counter.beginCount(sh, k)
	}
	return tx.commit()
}

func (tx *txn) checkCountTime(sh *shelf, at state.Time) error {
	if at < sh.row.Moved && at < tx.c.LogTime()-MovementsKept+clockSlack {
		return operators.Rejectf(operators.CodeLate,
			"the stock count of location %s at %s is too old: later stock movements are no longer stored; count again",
			sh.at.Location, at)
	}
	return nil
}

// applyCount books a count that was made at one time, and has been carried forward to another.
func (tx *txn) applyCount(sh *shelf, counted int64, countedAt, at state.Time, document string) {
	sh.counted = true
	onHand, found, foundBefore, foundAt := tx.replayMovements(sh, counted, at)
	change := onHand - sh.row.OnHand
	tx.accounts.OnHand += change
	// Part of the change revises what was found; the rest is the count's own difference.
	tx.accounts.Found -= found - foundBefore
	difference := change - (found - foundBefore)
	if difference > 0 {
		tx.accounts.Found -= difference
	} else {
		tx.accounts.Shrink -= difference
	}
	row := &sh.row
	row.OnHand, row.Found, row.FoundAt = onHand, found, foundAt
	row.Counted, row.CountDocument, row.Difference = countedAt, document, difference
	row.Doubt, row.Discrepant = 0, false
	row.NotFound = row.NotFound.afterCount(-change, countedAt)
	if found > 0 || row.NotFound != nil {
		row.Doubt, row.Discrepant = DoubtStep, true
	}
}

// replayMovements reapplies the movements after a count. It returns the resulting stock, the units found
// now and before, and the time of the last find if finds are dated.
func (tx *txn) replayMovements(sh *shelf, counted int64, at state.Time) (onHand, found, foundBefore int64, foundAt state.Time) {
	if tx.c.Level() < feature.Deficits {
		return tx.replayFinds(sh, counted, at)
	}
	book := counted
	if at < sh.row.Moved {
		for _, m := range tx.listMovements(sh, at) {
			book += m.Delta
		}
	}
	return max(0, book), max(0, -book), sh.row.Found, 0
}

// The functions below hide where a shelf's movements are stored. Most shelves have few in [MovementsKept],
// and keep them in their own row, which each movement changes anyway. Those that don't fit there
// have a row each.
//
// Invariant: a movement that has not expired is in at most one of the two places.

const (
	maxShelfMovements = 8
	maxMovementsBytes = maxShelfMovements * (movementHeadBytes + 2*binary.MaxVarintLen64)
)

// datedMovement is a movement with its event time.
type datedMovement struct {
	Movement
	at state.Time
}

func movementKey(at hold.Place, t state.Time) string {
	return at.Key() + operators.RowNumber(uint64(t)^1<<63) // negative times sort first
}

func parseMovementTime(key string) state.Time {
	n, err := strconv.ParseUint(key[len(key)-len(operators.RowNumber(0)):], 16, 64)
	if err != nil {
		panic("inventory: the key of a movement has no time")
	}
	return state.Time(n ^ 1<<63)
}

// A shelf's movements are packed into one string, the one stored last at the end. So a call that reads or changes
// the shelf for another reason decodes none of them. Numbers of fixed size are little endian:
//
//	event time (8 bytes) | minute of log time at which it expires (4) | Delta (varint) | Found (varint)
const movementHeadBytes = 8 + 4

// cutMovement returns the event time and expiry of the first of some packed movements, and its length.
func cutMovement(packed string) (at, expires state.Time, size int) {
	size = movementHeadBytes
	for range 2 {
		size = packing.SkipNumber(packed, size)
	}
	le := binary.LittleEndian
	return state.Time(le.Uint64([]byte(packed[:8]))), state.Time(le.Uint32([]byte(packed[8:movementHeadBytes]))) * state.Minute, size
}

func unpackMovement(packed string) Movement {
	delta, at := packing.IntAt(packed, movementHeadBytes)
	found, _ := packing.IntAt(packed, at)
	return Movement{Delta: delta, Found: found}
}

// readMovement returns a shelf's movement at an event time, and whether it is kept.
func (tx *txn) readMovement(sh *shelf, at state.Time) (Movement, bool) {
	for rest := sh.row.Movements; rest != ""; {
		of, expires, size := cutMovement(rest)
		if of == at && expires > tx.c.LogTime() {
			return unpackMovement(rest[:size]), true
		}
		rest = rest[size:]
	}
	if !tx.o.movements.HasRows(tx.c) {
		return Movement{}, false
	}
	return tx.o.movements.Get(tx.c, movementKey(sh.at, at))
}

func (tx *txn) storeMovement(sh *shelf, at state.Time, m Movement) {
	now, packed, others, replaces := tx.c.LogTime(), make([]byte, 0, maxMovementsBytes), 0, false
	for rest := sh.row.Movements; rest != ""; {
		of, expires, size := cutMovement(rest)
		if expires > now && of == at {
			replaces = true
		} else if expires > now {
			packed, others = append(packed, rest[:size]...), others+1
		}
		rest = rest[size:]
	}
	if !replaces && (others >= limitsOf(tx.c).shelfMovements ||
		tx.o.movements.HasRows(tx.c) && tx.o.movements.Stored(tx.c, movementKey(sh.at, at)) != nil) {
		tx.o.movements.Set(tx.c, movementKey(sh.at, at), m)
		return
	}
	le := binary.LittleEndian
	packed = le.AppendUint32(le.AppendUint64(packed, uint64(at)), uint32((now+MovementsKept)/state.Minute+1))
	sh.row.Movements = string(binary.AppendVarint(binary.AppendVarint(packed, m.Delta), m.Found))
}

// listPackedMovements returns the movements after an event time that are in a shelf's own row.
func (tx *txn) listPackedMovements(sh *shelf, after state.Time) (list []datedMovement) {
	for rest := sh.row.Movements; rest != ""; {
		at, expires, size := cutMovement(rest)
		if at > after && expires > tx.c.LogTime() {
			list = append(list, datedMovement{unpackMovement(rest[:size]), at})
		}
		rest = rest[size:]
	}
	return list
}

// listMovements returns a shelf's movements after an event time, in the order of their times.
func (tx *txn) listMovements(sh *shelf, after state.Time) []datedMovement {
	list := tx.listPackedMovements(sh, after)
	tx.o.movements.ScanFrom(tx.c, sh.at.Key(), movementKey(sh.at, after+1), func(key string, m *Movement) bool {
		list = append(list, datedMovement{Movement: *m, at: parseMovementTime(key)})
		return true
	})
	slices.SortFunc(list, func(a, b datedMovement) int { return cmp.Compare(a.at, b.at) })
	return list
}

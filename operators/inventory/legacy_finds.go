package inventory

import (
	"anabranch.dev/state"
)

// Below feature.Deficits found units are kept by event time, and only an addition that happened before
// them takes them back.

// storeWithFinds stores a movement to which units were just added, and books or reverses finds.
func (tx *txn) storeWithFinds(sh *shelf, at state.Time, m Movement, units int64) {
	if short := -sh.row.OnHand; short > 0 {
		tx.bookFound(sh, short, -units)
		m.Found += short
		tx.adjustFind(movementKey(sh.at, at), short)
		sh.row.FoundAt = max(sh.row.FoundAt, at)
	}
	tx.storeMovement(sh, at, m)
	if units > 0 && sh.row.Found != 0 && at <= sh.row.FoundAt {
		tx.reverseFinds(sh, units, at)
	}
}

// adjustFind adjusts the found units of a movement.
func (tx *txn) adjustFind(movement string, units int64) {
	f, _ := tx.o.finds.Get(tx.c, movement)
	f.Units += units
	if f.Units <= 0 {
		tx.o.finds.Delete(tx.c, movement)
		return
	}
	tx.o.finds.Set(tx.c, movement, f)
}

// reverseFinds reverses the finds from an event time on that a late receipt explains.
func (tx *txn) reverseFinds(sh *shelf, units int64, at state.Time) {
	type change struct {
		key  string
		back int64
	}
	var changes []change
	tx.o.finds.ScanFrom(tx.c, sh.at.Key(), movementKey(sh.at, at), func(key string, f *Find) bool {
		back := min(units, f.Units)
		units -= back
		changes = append(changes, change{key, back})
		tx.settleFound(sh, back)
		return units > 0
	})
	for _, ch := range changes {
		tx.adjustFind(ch.key, -ch.back)
		moved := parseMovementTime(ch.key)
		if m, kept := tx.readMovement(sh, moved); kept {
			m.Found = max(0, m.Found-ch.back)
			tx.storeMovement(sh, moved, m)
		}
	}
}

// replayFinds is replayMovements, which judges each find anew.
func (tx *txn) replayFinds(sh *shelf, counted int64, at state.Time) (onHand, found, foundBefore int64, foundAt state.Time) {
	onHand = counted
	if at >= sh.row.Moved {
		return onHand, 0, 0, 0
	}
	for _, m := range tx.listMovements(sh, at) {
		foundBefore += m.Found
		onHand += m.Delta
		short := max(0, -onHand)
		onHand += short
		found += short
		if short > 0 {
			// An upper bound of the last find's time.
			foundAt = sh.row.Moved
		}
		if short != m.Found {
			tx.storeMovement(sh, m.at, Movement{Delta: m.Delta, Found: short})
			tx.adjustFind(movementKey(sh.at, m.at), short-m.Found)
		}
	}
	return onHand, found, foundBefore, foundAt
}

package inventory

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"

	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// This file hides where a shelf's movements are stored. Most shelves have few in [MovementsKept],
// and keep them in their own row, which each movement changes anyway. Those that don't fit there
// have a row each.
//
// Invariant: a movement that has not expired is in at most one of the two places.

const (
	shelfMovementsLevel = 6
	maxShelfMovements   = 8
	maxMovementsBytes   = maxShelfMovements * 4 * binary.MaxVarintLen64
)

// datedMovement is a movement with its event time.
type datedMovement struct {
	Movement
	at      state.Time
	expires state.Time // log time; only of those in a shelf's row
}

func movementKey(at hold.Place, t state.Time) string {
	return at.Key() + hold.Number(uint64(t)^1<<63) // negative times sort first
}

func parseMovementTime(key string) state.Time {
	n, err := strconv.ParseUint(key[len(key)-len(hold.Number(0)):], 16, 64)
	if err != nil {
		panic("inventory: the key of a movement has no time")
	}
	return state.Time(n ^ 1<<63)
}

// unpackMovements appends the movements in a shelf's row that have not expired.
func (tx *txn) unpackMovements(list []datedMovement, sh *shelf) []datedMovement {
	for rest := append(make([]byte, 0, maxMovementsBytes), sh.row.Movements...); len(rest) > 0; {
		var fields [4]int64
		for i := range fields {
			n, size := binary.Varint(rest)
			if size <= 0 {
				panic("inventory: a shelf's movements are cut off")
			}
			fields[i], rest = n, rest[size:]
		}
		m := datedMovement{Movement{Delta: fields[0], Found: fields[1]}, state.Time(fields[2]), state.Time(fields[3]) * state.Minute}
		if m.expires > tx.c.LogTime() {
			list = append(list, m)
		}
	}
	return list
}

func packMovements(list []datedMovement) string {
	b := make([]byte, 0, maxMovementsBytes)
	for _, m := range list {
		for _, n := range [...]int64{m.Delta, m.Found, int64(m.at), int64(m.expires / state.Minute)} {
			b = binary.AppendVarint(b, n)
		}
	}
	return string(b)
}

// readMovement returns a shelf's movement at an event time, and whether it is kept.
func (tx *txn) readMovement(sh *shelf, at state.Time) (Movement, bool) {
	for _, m := range tx.unpackMovements(make([]datedMovement, 0, maxShelfMovements), sh) {
		if m.at == at {
			return m.Movement, true
		}
	}
	if tx.o.movements.Count(tx.c) == 0 {
		return Movement{}, false
	}
	return tx.o.movements.Get(tx.c, movementKey(sh.at, at))
}

func (tx *txn) storeMovement(sh *shelf, at state.Time, m Movement) {
	list := tx.unpackMovements(make([]datedMovement, 0, maxShelfMovements), sh)
	i := slices.IndexFunc(list, func(m datedMovement) bool { return m.at == at })
	if i < 0 {
		if tx.c.Level() < shelfMovementsLevel || len(list) >= maxShelfMovements ||
			tx.o.movements.Count(tx.c) > 0 && tx.o.movements.Stored(tx.c, movementKey(sh.at, at)) != nil {
			tx.o.movements.Set(tx.c, movementKey(sh.at, at), m)
			return
		}
		i, list = len(list), append(list, datedMovement{})
	}
	list[i] = datedMovement{m, at, tx.c.LogTime() + MovementsKept + state.Minute}
	sh.row.Movements = packMovements(list)
}

// listMovements returns a shelf's movements after an event time, in the order of their times.
func (tx *txn) listMovements(sh *shelf, after state.Time) []datedMovement {
	list := slices.DeleteFunc(tx.unpackMovements(nil, sh), func(m datedMovement) bool { return m.at <= after })
	tx.o.movements.ScanFrom(tx.c, sh.at.Key(), movementKey(sh.at, after+1), func(key string, m *Movement) bool {
		list = append(list, datedMovement{Movement: *m, at: parseMovementTime(key)})
		return true
	})
	slices.SortFunc(list, func(a, b datedMovement) int { return cmp.Compare(a.at, b.at) })
	return list
}

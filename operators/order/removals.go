package order

import (
	"sort"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// A shop may report one removal both as a cancellation and as an edit. If the edit arrives first, it leaves a
// [Removal], which the cancellation uses up instead of cancelling further units.

// nameRemovals returns the name under which a line's removals are stored. No SKU begins with a zero byte.
func nameRemovals(l *orderrow.Line) string { return "\x00" + orderrow.LineRow(l.Line) + l.SKU }

// removalQueue has the lines from which edits have removed units at or after the time of a cancellation. Lines of one
// kind and price share their removals, because an edit can't always tell which of them the sender has removed.
type removalQueue struct {
	matcher   *matcher
	cancelled state.Time

	isQueued map[int64]bool // by line
	names    map[itemID][]string
}

func describeRemoved(l *orderrow.Line) itemID {
	return itemID{kind: newLineKind(l.SKU, l.UnitPrice, l.WithoutStock, l.Bundle), price: l.UnitPrice}
}

func (q *removalQueue) addLines(lines []*orderrow.Line) {
	m := q.matcher
	q.isQueued, q.names = map[int64]bool{}, map[itemID][]string{}
	for _, l := range lines {
		name := nameRemovals(l)
		from := orderrow.DemandRow(name, m.findEditSince(name, q.cancelled))
		if _, r := operators.Seek(m.c, m.removals, orderrow.DemandPrefix(name), from); r != nil {
			goods := describeRemoved(l)
			q.isQueued[l.Line], q.names[goods] = true, append(q.names[goods], name)
		}
	}
}

func (q *removalQueue) hasLine(l *orderrow.Line) bool { return q.isQueued[l.Line] }

// takeItem returns how many units of a cancellation's line have been removed already, and uses them up.
func (q *removalQueue) takeItem(it *item, cancelled *event.Line) int64 {
	if first := it.lines[0]; first.SKU == cancelled.SKU {
		return q.takeUnits(first, cancelled.Quantity)
	}
	bundles := cancelled.Quantity
	for _, l := range it.listParts() {
		bundles = q.takeUnits(l, bundles*l.Bundle.Each) / l.Bundle.Each
	}
	return bundles
}

func (q *removalQueue) takeUnits(l *orderrow.Line, units int64) (got int64) {
	goods := describeRemoved(l)
	for got < units && len(q.names[goods]) > 0 {
		got += q.matcher.takeRemoved(q.names[goods][0], units-got, q.cancelled)
		if got < units {
			q.names[goods] = q.names[goods][1:]
		}
	}
	return got
}

// takeRemoved returns how many units of a cancellation were removed by edits that overtook it.
// Each removed unit counts for one cancellation. name is a result of [nameRemovals], or the SKU of an older removal.
func (m *matcher) takeRemoved(name string, units int64, cancelled state.Time) (got int64) {
	var rows []string
	from, found, isStepped := "", int64(0), m.level >= feature.SteppedScans
	if isStepped {
		from = orderrow.DemandRow(name, m.findEditSince(name, cancelled))
	}
	m.removals.ScanFrom(m.c, orderrow.DemandPrefix(name), from, func(row string, r *Removal) bool {
		if r.Time >= cancelled {
			rows, found = append(rows, row), found+r.Units
		}
		return !isStepped || found < units
	})
	for _, row := range rows {
		r, _ := m.removals.Get(m.c, row)
		got += orderrow.TakeUnits(&r.Units, units-got)
		if r.Units == 0 && isStepped {
			m.removals.Delete(m.c, row)
		} else {
			m.removals.Set(m.c, row, r)
		}
	}
	return got
}

// findEditSince returns the number of the first edit from which on all removals under a name are at or after a
// time. Edits are numbered in the order of their times, so it can bisect them.
func (m *matcher) findEditSince(name string, at state.Time) int64 {
	version := m.rows.ReadVersion()
	return int64(sort.Search(int(version.Edits)+1, func(edit int) bool {
		_, r := operators.Seek(m.c, m.removals, orderrow.DemandPrefix(name), orderrow.DemandRow(name, int64(edit)))
		return r == nil || r.Time >= at
	}))
}

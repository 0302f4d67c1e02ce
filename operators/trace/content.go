package trace

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Packing ("object.packed", event → container) states an aggregation or takes it back.
type Packing struct {
	Hash      string         `v:"hash"`
	Time      state.Time     `v:"time"`
	Action    string         `v:"action"`
	Children  []event.Object `v:"children"`
	Withdrawn bool           `v:"withdrawn"`
}

// link is what a packing says of one child.
type link struct {
	Hash   string       `v:"hash"`
	Time   state.Time   `v:"time"`
	Action string       `v:"action"`
	Child  event.Object `v:"child"`
}

const (
	linksKept   = 400 * state.Day // a pallet may wait for the next season
	allChildren = "*"
	// absurdQuantity is where sums of quantities stop, so that they can't wrap. No booking takes that much.
	absurdQuantity = state.Decimal(1 << 61)
)

// recordPacking also corrects the moves that the container has made since.
func (o *Object) recordPacking(c operators.Context, e *Packing) error {
	moves := o.listMoves(c, e.Time)
	before := make([][]event.Object, len(moves))
	for i := range moves {
		before[i] = o.listContent(c, moves[i].Moved.Move.Time)
	}
	at := e.Time
	if e.Action == event.EPCISDelete { // what is unpacked on receipt has still arrived
		at++
	}
	for _, child := range e.Children {
		if row := operators.RowNumber(uint64(at)) + e.Action + e.Hash + child.Key; e.Withdrawn {
			o.links.Delete(c, row)
		} else {
			o.links.Set(c, row, link{Hash: e.Hash, Time: at, Action: e.Action, Child: child})
		}
	}
	o.updateEmptied(c, at, !e.Withdrawn && len(e.Children) == 1 && e.Children[0] == event.Object{Key: allChildren})
	for i, r := range moves {
		after := o.listContent(c, r.Moved.Move.Time)
		o.Fanout.sendMove(c, r.Moved.passOn(c.Key(), true, maxReach), subtractContent(before[i], after), 2*len(moves))
		o.Fanout.sendMove(c, r.Moved.passOn(c.Key(), false, maxReach), subtractContent(after, before[i]), 2*len(moves))
	}
	o.updateBookings(c, e.Time)
	o.updatePlacement(c, "")
	return nil
}

// The simple way to find a container's content applies all its links up to a time. But a tote that is packed every day has
// a year of them. Links from before it was last empty change nothing, so those times are kept.

// updateEmptied follows a change of the links of a time, which may have filled the container at any later one. After
// an unpacking of everything, the links of that time alone tell whether it is empty. Otherwise its next move finds out.
func (o *Object) updateEmptied(c operators.Context, at state.Time, isCleared bool) {
	if c.Level() < feature.SteppedScans {
		return
	}
	var outdated []string
	o.emptied.Scan(c, "", func(row string, m *mark) bool {
		if m.Since >= at {
			outdated = append(outdated, row)
		}
		return m.Since >= at
	})
	o.emptied.DeleteKeys(c, outdated)
	if isCleared {
		_, emptied := o.applyLinks(c, operators.RowNumber(uint64(at)), at)
		o.noteEmptied(c, emptied)
	}
}

func (o *Object) noteEmptied(c operators.Context, at state.Time) {
	if at > 0 && c.Level() >= feature.SteppedScans {
		o.emptied.Set(c, operators.RowNumber(^uint64(at)), mark{Since: at})
	}
}

// findFirstLink returns the row from which links bear on the content at a time.
func (o *Object) findFirstLink(c operators.Context, at state.Time) (row string) {
	if c.Level() < feature.SteppedScans || at <= 0 {
		return ""
	}
	if _, m := operators.Seek(c, o.emptied, "", operators.RowNumber(^uint64(at))); m != nil {
		return operators.RowNumber(uint64(m.Since + 1))
	}
	return ""
}

// listContent returns what the container directly held at a time, sorted by key. A quantity is
// named after the event that packed it, so that the next load of a reused container is another.
func (o *Object) listContent(c operators.Context, at state.Time) []event.Object {
	content, _ := o.readContent(c, at)
	return content
}

// readContent is listContent, and also returns when the container was last empty, or 0 if that is no news.
func (o *Object) readContent(c operators.Context, at state.Time) (content []event.Object, emptied state.Time) {
	if !o.links.HasRows(c) {
		return nil, 0
	}
	inside, emptied := o.applyLinks(c, o.findFirstLink(c, at), at)
	for _, key := range slices.Sorted(maps.Keys(inside)) {
		content = append(content, inside[key])
	}
	slices.SortFunc(content, compareKeys)
	return content, emptied
}

// applyLinks applies the links from a row on and up to a time. emptied is the latest time whose links have left nothing, or 0.
func (o *Object) applyLinks(c operators.Context, from string, until state.Time) (inside map[string]event.Object, emptied state.Time) {
	inside = map[string]event.Object{}
	var latest state.Time
	o.links.ScanFrom(c, "", from, func(_ string, l *link) bool {
		if l.Time > until {
			return false
		}
		if l.Time > latest && len(inside) == 0 {
			emptied = latest
		}
		l.applyTo(inside, c.Level())
		latest = l.Time
		return true
	})
	if len(inside) == 0 {
		emptied = latest
	}
	return inside, emptied
}

// wasPacked reports whether anything is known of the content at a time, if only that it is gone.
func (o *Object) wasPacked(c operators.Context, at state.Time) (packed bool) {
	_, first := operators.Seek(c, o.links, "", "")
	return first != nil && first.Time <= at
}

func (l *link) applyTo(inside map[string]event.Object, level uint8) {
	child := l.Child
	if held := inside[child.Key]; child.Class {
		child.Key = cmp.Or(held.Key, child.Key+l.Hash)
		switch l.Action {
		case event.EPCISAdd:
			child.Quantity += held.Quantity
			if level >= feature.WideSums {
				child.Quantity = min(child.Quantity, absurdQuantity)
			}
		case event.EPCISDelete:
			child.Quantity = held.Quantity - cmp.Or(child.Quantity, held.Quantity)
		default:
			child.Quantity = cmp.Or(child.Quantity, held.Quantity)
		}
	}
	switch {
	case child.Key == allChildren:
		clear(inside)
	case child.Quantity == 0 && l.Action != event.EPCISDelete && level >= feature.EPCISDoubts: // so that a booking reports it
		inside[l.Child.Key] = child
	case child.Quantity <= 0, !child.Class && l.Action == event.EPCISDelete:
		delete(inside, l.Child.Key)
	default:
		inside[l.Child.Key] = child
	}
}

func compareKeys(a, b event.Object) int { return cmp.Compare(a.Key, b.Key) }

func subtractContent(content, other []event.Object) []event.Object {
	return slices.DeleteFunc(slices.Clone(content), func(o event.Object) bool {
		i, found := slices.BinarySearchFunc(other, o, compareKeys)
		return found && other[i] == o
	})
}

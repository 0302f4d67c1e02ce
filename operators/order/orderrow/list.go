package orderrow

import (
	"math"
	"slices"

	"anabranch.dev/operators"
)

// list is a sorted list of [Rows]: a slice while the order is small, a table once it is large.
type list[R any] struct {
	owner *Rows
	items []R
	table operators.Table[R]
	keyOf func(*R) itemKey
	rowOf func(itemKey) string // rows sort as their keys do

	last   int // result of the last search
	edited *R  // by the last edit, in items
	copy   R   // what is edited of a large order
}

// itemKey identifies an item by a name, a line or both.
type itemKey struct {
	name string
	line int64
}

const lastLine = math.MaxInt64

func (k itemKey) isBefore(other itemKey) bool {
	if k.name == other.name {
		return k.line < other.line
	}
	return k.name < other.name
}

// search returns the position in items at which a key is or would be.
func (l *list[R]) search(k itemKey) (at int, found bool) {
	if len(l.items) == 1 && l.keyOf(&l.items[0]) == k {
		return 0, true
	}
	// Items are mostly used in order, so the first two looks are where the last search ended, and next to that.
	for end, mid, looks := len(l.items), min(l.last, len(l.items)-1), 1; at < end; looks++ {
		switch other := l.keyOf(&l.items[mid]); {
		case other == k:
			l.last = mid
			return mid, true
		case k.isBefore(other):
			end, mid = mid, mid-1
		default:
			at, mid = mid+1, mid+1
		}
		if looks > 1 {
			mid = (at + end) / 2
		}
	}
	l.last = at
	return at, false
}

func (l *list[R]) get(k itemKey) (item R, found bool) {
	if l.owner.IsLarge {
		return l.table.Get(l.owner.r, l.rowOf(k))
	}
	if at, found := l.search(k); found {
		return l.items[at], true
	}
	return item, false
}

// edit returns an item to be changed and then set, or nil. It is valid until the list's next use.
func (l *list[R]) edit(k itemKey) *R {
	l.edited = nil
	if l.owner.IsLarge {
		if stored := l.table.Stored(l.owner.r, l.rowOf(k)); stored != nil {
			l.copy = *stored
			return &l.copy
		}
	} else if at, found := l.search(k); found {
		l.edited = &l.items[at]
	}
	return l.edited
}

func (l *list[R]) set(k itemKey, item *R) {
	if l.owner.IsLarge {
		l.table.Set(l.owner.c, l.rowOf(k), *item)
		return
	}
	if item != l.edited {
		l.insert(k, item)
	}
	l.edited = nil
	l.owner.spillLegacy()
}

func (l *list[R]) insert(k itemKey, item *R) {
	if len(l.items) == 0 {
		l.items = append(l.items, *item)
	} else if at, found := l.search(k); found {
		l.items[at] = *item
	} else {
		l.items = slices.Insert(l.items, at, *item)
	}
}

func (l *list[R]) count() int {
	if l.owner.IsLarge {
		return l.table.Count(l.owner.r)
	}
	return len(l.items)
}

// scan visits the items from a key on, until fn returns false.
func (l *list[R]) scan(from itemKey, fn func(*R) bool) {
	if l.owner.IsLarge {
		l.table.ScanFrom(l.owner.r, "", l.rowOf(from), func(_ string, item *R) bool { return fn(item) })
		return
	}
	for at, _ := l.search(from); at < len(l.items) && fn(&l.items[at]); at++ {
	}
}

func (l *list[R]) appendAll(to []*R) []*R {
	if l.owner.IsLarge {
		return l.appendRows(to, itemKey{}, nil)
	}
	for i := range l.items {
		to = append(to, &l.items[i])
	}
	return to
}

// appendRange appends the items from one key up to, but without, another.
func (l *list[R]) appendRange(to []*R, from, until itemKey) []*R {
	if l.owner.IsLarge {
		return l.appendRows(to, from, new(until))
	}
	for at, _ := l.search(from); at < len(l.items) && l.keyOf(&l.items[at]).isBefore(until); at++ {
		to = append(to, &l.items[at])
	}
	return to
}

// appendRows is apart from its callers because its closure allocates.
func (l *list[R]) appendRows(to []*R, from itemKey, until *itemKey) []*R {
	l.scan(from, func(item *R) bool {
		within := until == nil || l.keyOf(item).isBefore(*until)
		if within {
			to = append(to, item)
		}
		return within
	})
	return to
}

func (l *list[R]) deleteWhere(matches func(*R) bool) {
	if l.owner.IsLarge {
		l.table.DeleteKeys(l.owner.c, l.table.KeysWhere(l.owner.r, matches))
		return
	}
	l.items = slices.DeleteFunc(l.items, func(item R) bool { return matches(&item) })
}

func (l *list[R]) clear() {
	l.items = l.items[:0]
	if l.owner.IsLarge {
		l.table.DeletePrefix(l.owner.c, "")
	}
}

// spill moves the items into the table.
func (l *list[R]) spill() {
	for i := range l.items {
		l.table.Set(l.owner.c, l.rowOf(l.keyOf(&l.items[i])), l.items[i])
	}
	l.items = l.items[:0]
}

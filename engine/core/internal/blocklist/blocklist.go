// Package blocklist stores a list of packed items that grows at its end, in few rows.
//
// One row for each item is simple, but a row costs far more than a small item. One row for the whole
// list is simple too, but the store encodes and hashes a changed row whole, so each append would cost as much as all
// before it. A [List] lies between the two. Items are appended to a small open block. When that is full it is
// sealed: it moves to a row of its own, which never changes.
//
//	row key                     Items             Sealed  First
//	name                        the newest bytes  1,700   the earliest due time  the open block
//	name | offset 0 (8 bytes)   bytes 0 to 799    0       0                      a sealed block
//	name | offset 800           800 to 1,699      0       0                      a sealed block
//
// Invariants:
//
//   - A list that has rows has an open block, even an empty one. Otherwise nobody would know of its sealed ones.
//     That row sorts first, so a scan for the next list finds its due time in the first row that it meets.
//   - Sealed blocks have no gaps: each begins at the offset where the one before ends. So they are read by key. A scan
//     would have to step over the tombstones of deleted blocks.
//   - What one call appends stays in one block. Otherwise a block could end inside an item, and not be read alone.
//
// The first two do not hold while the rows of a list are being deleted by expiry. Such a list must be read by a scan.
//
// The package never looks into items, and keeps nothing in memory: a list rolls back with the store.
//
// Start at [List.Append].
package blocklist

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

const (
	// sealBytes is the size at which an open block is sealed. It is small because the store may
	// have to encode an open block after each entry.
	sealBytes = 768
	// MaxBatchBytes is the size at which the items that an entry gathers must be appended. It bounds a block.
	MaxBatchBytes = 16 << 10
)

// Block is a row of a [List].
type Block struct {
	Items []byte `v:"items"`
	// The rest describes the whole list, and is set in its open block.
	Sealed uint64     `v:"sealed"` // bytes in sealed blocks
	First  state.Time `v:"first"`  // the earliest time that an item is due at
}

// Batch is items that were gathered for one list, so that its rows change once for all of them.
type Batch struct {
	Items []byte
	First state.Time // the earliest time that one is due at
}

// NewTable declares a table of lists whose rows never expire.
func NewTable(stage, name string) *state.Table {
	t := state.NewTable(stage, name, func() state.Visitable { return new(Block) })
	t.MaxBytes = state.MaxOutboxBytes // an item may hold a whole event
	return t
}

// List is the handle of a list. It is valid as long as its cell is.
type List struct {
	cell  state.Cell
	table *state.Table
	name  string
}

// New returns the list with a name. All names in one cell and table must have the same length.
func New(cell state.Cell, table *state.Table, name string) List { return List{cell, table, name} }

// ReadOpen returns a copy of the open block, which is zero if the list has no rows.
func (l List) ReadOpen() Block {
	if open, ok := l.cell.Get(l.table, l.name).(*Block); ok {
		return *open
	}
	return Block{}
}

// Append adds whole items, of which the earliest is due at first, and returns the size of the list.
func (l List) Append(items []byte, first, expires state.Time) (size uint64) {
	open := l.ReadOpen()
	// Stored rows must not change, and this may write into the array of the row that it replaces. But that
	// row ends before the new items, so neither a rollback nor the store's writer sees a difference.
	open.Items, open.First = append(open.Items, items...), duetime.Earlier(open.First, first)
	size = open.Sealed + uint64(len(open.Items))
	if len(open.Items) >= sealBytes {
		l.cell.Set(l.table, l.name+packing.NumberKey(open.Sealed), &Block{Items: open.Items}, expires)
		open.Items, open.Sealed = nil, size
	}
	l.cell.Set(l.table, l.name, &open, expires)
	return size
}

// SetFirst overwrites the due time of a list that never expires. Append can only lower it.
func (l List) SetFirst(first state.Time) {
	open := l.ReadOpen()
	open.First = first
	l.cell.Set(l.table, l.name, &open, 0)
}

// Visit calls fn with the items of each block, oldest first. fn may delete the row.
func (l List) Visit(fn func(row string, items []byte)) {
	open, ok := l.cell.Get(l.table, l.name).(*Block)
	if !ok {
		return
	}
	for offset := uint64(0); offset < open.Sealed; {
		row := l.name + packing.NumberKey(offset)
		sealed, ok := l.cell.Get(l.table, row).(*Block)
		if !ok || len(sealed.Items) == 0 {
			state.Faultf("%w: block %x of %s is missing", state.ErrDamaged, row, l.table)
		}
		fn(row, sealed.Items)
		offset += uint64(len(sealed.Items))
	}
	fn(l.name, open.Items)
}

// Take is [List.Visit], and deletes the list.
func (l List) Take(fn func(items []byte)) {
	l.Visit(func(row string, items []byte) {
		fn(items)
		l.cell.Delete(l.table, row)
	})
}

// TakeLast is [List.Take] for the open block and those that begin within so many bytes of it, in a list that never
// expires. It reports whether others are left. Taking from the end leaves no gap.
func (l List) TakeLast(bytes uint64, fn func(items []byte)) (more bool) {
	open := l.ReadOpen()
	if open.Sealed <= bytes {
		l.Take(fn)
		return false
	}
	var rows []string // a scan must not write to its table
	l.cell.Scan(l.table, l.name, l.name+packing.NumberKey(open.Sealed-bytes), func(row string, block state.Visitable) bool {
		items := block.(*Block).Items
		fn(items)
		rows, open.Sealed = append(rows, row), open.Sealed-uint64(len(items))
		return true
	})
	for _, row := range rows {
		l.cell.Delete(l.table, row)
	}
	fn(open.Items)
	l.cell.Set(l.table, l.name, &Block{Sealed: open.Sealed, First: open.First}, 0)
	return true
}

package core

import "anabranch.dev/state"

// From feature.Blocks on the core keeps its queues in blocks, rows of many items, and a cell's main
// row with its [keyMeta]. The files named legacy*.go write the rows of the levels before, and drain
// them afterwards.

const (
	// sealBytes is the size at which an open block is sealed. It is small because the store may
	// have to encode an open block after each entry.
	sealBytes = 768
	// maxPendingBytes is how many packed items are gathered before they are appended.
	maxPendingBytes = 16 << 10
	// maxBlockBytes ends a block of records, by their estimated size.
	maxBlockBytes = 256 << 10
)

// packedBlock is a row of a [blockList].
type packedBlock struct {
	Items []byte `v:"items"`
	// The rest describes the whole list, and is set in its open block.
	Sealed uint64     `v:"sealed"` // bytes in sealed blocks
	First  state.Time `v:"first"`  // the earliest time that an item is due at
}

// blockList is a list of packed items that changes only at its end. Its open block is
// the row with its name. The sealed ones follow, under the name and their offset.
type blockList struct {
	cell  state.Cell
	table *state.Table
	name  string
}

// appendItems returns the size of the list. It extends the open block in place: the row that
// it replaces ends before the new items, so nobody sees that one change.
func (l blockList) appendItems(items []byte, first, expires state.Time) (size uint64) {
	open := rowOr(l.cell, l.table, l.name, packedBlock{})
	open.Items, open.First = append(open.Items, items...), earlierOf(open.First, first)
	if size = open.Sealed + uint64(len(open.Items)); len(open.Items) >= sealBytes {
		l.cell.Set(l.table, l.name+numberKey(open.Sealed), &packedBlock{Items: open.Items}, expires)
		open.Items, open.Sealed = nil, size
	}
	l.cell.Set(l.table, l.name, &open, expires)
	return size
}

// visitBlocks calls fn with the items of each block, the open one last. fn may delete the row.
func (l blockList) visitBlocks(fn func(row string, items []byte)) {
	open, ok := l.cell.Get(l.table, l.name).(*packedBlock)
	if !ok {
		return
	}
	for offset := uint64(0); offset < open.Sealed; {
		row := l.name + numberKey(offset)
		sealed, ok := l.cell.Get(l.table, row).(*packedBlock)
		if !ok || len(sealed.Items) == 0 {
			state.Faultf("%w: block %x of %s is missing", state.ErrDamaged, row, l.table)
		}
		fn(row, sealed.Items)
		offset += uint64(len(sealed.Items))
	}
	fn(l.name, open.Items)
}

// takeBlocks is visitBlocks, and deletes the list.
func (l blockList) takeBlocks(fn func(items []byte)) {
	l.visitBlocks(func(row string, items []byte) {
		fn(items)
		l.cell.Delete(l.table, row)
	})
}

// takeLastBlocks is takeBlocks for the blocks that begin within so many bytes of the open one. It reports whether others are left.
func (l blockList) takeLastBlocks(bytes uint64, fn func(items []byte)) (more bool) {
	open := rowOr(l.cell, l.table, l.name, packedBlock{})
	if open.Sealed <= bytes {
		l.takeBlocks(fn)
		return false
	}
	var rows []string
	l.cell.Scan(l.table, l.name, l.name+numberKey(open.Sealed-bytes), func(row string, block state.Visitable) bool {
		items := block.(*packedBlock).Items
		fn(items)
		rows, open.Sealed = append(rows, row), open.Sealed-uint64(len(items))
		return true
	})
	for _, row := range rows {
		l.cell.Delete(l.table, row)
	}
	fn(open.Items)
	l.cell.Set(l.table, l.name, &packedBlock{Sealed: open.Sealed, First: open.First}, 0)
	return true
}

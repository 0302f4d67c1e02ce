package state

// Browser reads a store's cells as of one entry, from disk and beside the goroutine that applies entries.
// It is for one goroutine. Unlike a [Reader] it may be called from its own callbacks, so an operator's
// queries can run on it. Its cells are read-only, and raise a [Fault] once the store is closed.
// The bytes of a row that is a codec.Borrower are valid only during the callback that gets it.
type Browser interface {
	Index() uint64
	Cell(id CellID) Cell
	// Cells visits the cells of a shard and stage in order, from a key on, until fn returns false.
	Cells(shard Shard, stage StageID, from string, fn func(key string, c Cell) bool)
	Close() error
}

// ChangedKeys names cells of one shard and stage in which rows were set or deleted.
type ChangedKeys struct {
	Shard Shard
	Stage StageID
	Keys  []byte // each is followed by a zero byte, which no operator's key contains
}

// KeyLister is a [Store] whose keys can be read page by page. Both shipped stores are.
type KeyLister interface {
	// Keys lists the first keys that Cells would visit, from a key on. It reads only that part of the disk.
	Keys(shard Shard, stage StageID, from string, limit int) []string
}

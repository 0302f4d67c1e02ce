// Package memstate keeps state in ordered maps. It is the reference model that the production
// store is tested against, and the store of the simulator and of operator tests.
//
// It favours being obviously right over being fast: cells and rows are kept in stored key
// order, each row with its stored bytes. Nothing is ever evicted, written behind or lost.
//
// A [Store] belongs to one goroutine; its views and clones are copies and may be used
// elsewhere. Start at [Store].
package memstate

import (
	"fmt"
	"slices"

	"github.com/tidwall/btree"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Store implements [state.Store].
type Store struct {
	tables  map[state.TableID]*state.Table
	codec   state.Codec
	level   uint8
	applied uint64
	content
	index      map[string]*rows // hash cache of cells, which saves most tree searches
	owner      *owner           // rows with this owner may be changed in place
	generation uint64           // grows whenever a cell's rows are copied
	entry      uint64           // number of the current entry: handles of earlier ones are refused
	journal    []undoEntry
	scanned    []*row // stack of the rows of nested scans
	scratch    []byte
}

// content is everything that is kept, copied on write.
type content struct {
	cells   *btree.Map[string, *rows] // by the prefix of their stored keys
	digests []state.Digest            // by shard, up to the last that has had rows
}

func (c content) digestOf(shard state.Shard) state.Digest {
	if int(shard) >= len(c.digests) {
		return state.Digest{}
	}
	return c.digests[shard]
}

// undoEntry is a row's version before a write in the current entry.
type undoEntry struct {
	rows  *rows
	shard state.Shard
	table state.TableID
	key   string
	old   *row // nil: it was not there
}

var _ state.Store = (*Store)(nil)

// New returns an empty store that knows these tables.
func New(tables []*state.Table, c state.Codec) *Store {
	s := &Store{
		tables: make(map[state.TableID]*state.Table, len(tables)), codec: c, level: 1, index: map[string]*rows{}, owner: new(owner),
		content: content{cells: new(btree.Map[string, *rows])},
	}
	for _, t := range tables {
		s.tables[t.ID] = t
	}
	return s
}

// SetLevel implements [state.Store].
func (s *Store) SetLevel(level uint8) { s.level = level }

// Cell implements [state.Store].
func (s *Store) Cell(id state.CellID) state.Cell { return s.openCell(id) }

func (s *Store) openCell(id state.CellID) *cell {
	s.scratch = codec.AppendCell(s.scratch[:0], id)
	c := &cell{s: s, entry: s.entry, shard: id.Shard, generation: s.generation}
	if r := s.index[string(s.scratch)]; r != nil {
		c.prefix, c.rows = r.prefix, r
		return c
	}
	c.prefix = string(s.scratch)
	c.rows = s.findCell(c.prefix)
	if c.rows != noRows {
		s.index[c.prefix] = c.rows
	}
	return c
}

// findCell returns a cell's rows for reading.
func (c content) findCell(prefix string) *rows {
	if r, ok := c.cells.Get(prefix); ok {
		return r
	}
	return noRows
}

// copyOnWrite returns a cell's rows for writing, copying them if they are shared.
func (s *Store) copyOnWrite(prefix string) *rows {
	r := s.findCell(prefix)
	if r.owner != s.owner {
		r = &rows{prefix: prefix, owner: s.owner, list: slices.Clone(r.list)}
		s.cells.Set(prefix, r)
		s.index[prefix] = r
		s.generation++
	}
	return r
}

// Put implements [state.Store].
func (s *Store) Put(r state.StoredRow) {
	next := &row{table: r.Table, key: r.Row, expires: r.Expires, stored: string(codec.AppendStored(nil, &r))}
	if t := s.tables[r.Table]; t != nil {
		next.value = t.New()
		if err := s.codec.Decode(r.Value, next.value); err != nil {
			state.Faultf("put row %q of %s at %q: %w", r.Row, t, r.Cell.Key, err)
		}
	}
	key := codec.AppendKey(nil, r.Cell, r.Table, r.Row)
	next.hash = codec.HashRow(append(key, next.stored...), len(key))
	s.writeRow(s.openCell(r.Cell), r.Table, r.Row, next)
}

// Remove implements [state.Store].
func (s *Store) Remove(id state.CellID, table state.TableID, row string) {
	if c := s.openCell(id); c.rows.findRow(table, row) != nil {
		s.writeRow(c, table, row, nil)
	}
}

// Savepoint implements [state.Store].
func (s *Store) Savepoint() int { return len(s.journal) }

// Rollback implements [state.Store].
func (s *Store) Rollback(savepoint int) {
	s.scanned = s.scanned[:0] // the failed call may have been scanning
	for i := len(s.journal) - 1; i >= savepoint; i-- {
		c := s.journal[i]
		s.applyRow(c.rows, c.shard, c.table, c.key, c.old)
	}
	s.journal = s.journal[:savepoint]
}

// Commit implements [state.Store].
func (s *Store) Commit(index uint64) {
	s.journal = s.journal[:0]
	s.applied = index
	s.entry++
}

// Applied implements [state.Store].
func (s *Store) Applied() uint64 { return s.applied }

// Look implements [state.Store].
func (s *Store) Look(id state.CellID, fn func(c state.Cell)) { fn(s.Cell(id)) }

// Cells implements [state.Store].
func (s *Store) Cells(shard state.Shard, stage state.StageID, fn func(key string, c state.Cell) bool) {
	err := s.walkKeys(shard, stage, "", func(key string) bool {
		return fn(key, s.Cell(state.CellID{Shard: shard, Stage: stage, Key: key}))
	})
	if err != nil {
		state.Faultf("%w", err)
	}
}

// Keys implements [state.KeyLister].
func (s *Store) Keys(shard state.Shard, stage state.StageID, from string, limit int) (keys []string) {
	err := s.walkKeys(shard, stage, from, func(key string) bool {
		keys = append(keys, key)
		return len(keys) < limit
	})
	if err != nil {
		state.Faultf("%w", err)
	}
	return keys[:min(len(keys), limit)]
}

// Digest is the digest of a shard, as of the last write.
func (s *Store) Digest(shard state.Shard) state.Digest { return s.digestOf(shard) }

// Digests implements [state.Store]; it reports before it returns.
func (s *Store) Digests(report func(index uint64, digests []state.ShardDigest)) {
	report(s.applied, state.SortDigests(func(yield func(state.Shard, state.Digest) bool) {
		for shard, d := range s.digests {
			if !yield(state.Shard(shard), d) {
				return
			}
		}
	}))
}

// Clone returns a copy of the committed state: what a replica would restore
// from a snapshot taken now. It must be called between entries.
func (s *Store) Clone() *Store {
	return &Store{tables: s.tables, codec: s.codec, level: s.level, applied: s.applied,
		index: map[string]*rows{}, owner: new(owner), content: s.shareContent("Clone")}
}

// Reopen simulates a restart with these tables: rows of known tables are decoded again, others
// are kept as bytes. It must be called between entries.
func (s *Store) Reopen(tables []*state.Table) (*Store, error) {
	n := New(tables, s.codec)
	n.applied, n.digests = s.applied, s.shareContent("Reopen").digests
	for prefix, cell := range s.cells.Scan {
		reopened := &rows{prefix: prefix, owner: n.owner, list: make([]*row, len(cell.list))}
		for i, r := range cell.list {
			var err error
			if reopened.list[i], err = n.decodeRow(r); err != nil {
				return nil, fmt.Errorf("reopen: %w", err)
			}
		}
		n.cells.Set(prefix, reopened)
	}
	return n, nil
}

// decodeRow returns a row decoded again from its stored bytes.
func (s *Store) decodeRow(r *row) (*row, error) {
	again := *r
	again.value = nil
	if t := s.tables[r.table]; t != nil {
		again.value = t.New()
		if _, err := codec.DecodeRow(s.codec, []byte(r.stored), again.value); err != nil {
			return nil, err
		}
	}
	return &again, nil
}

// View returns a reader of the committed state. It must be called between
// entries.
func (s *Store) View() state.Reader {
	return &view{tables: s.tables, index: s.applied, content: s.shareContent("View")}
}

// shareContent returns a copy-on-write copy of the content.
func (s *Store) shareContent(who string) content {
	if len(s.journal) > 0 {
		panic(fmt.Sprintf("memstate: %s inside an entry", who))
	}
	s.owner = new(owner)
	return content{s.cells.Copy(), slices.Clone(s.digests)}
}

// Verify checks that no row was changed after it had been stored: each is
// encoded again and compared with its stored bytes.
func (s *Store) Verify() error {
	for _, cell := range s.cells.Scan {
		for _, r := range cell.list {
			if err := s.verifyRow(cell, r); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Store) verifyRow(cell *rows, r *row) error {
	if r.value == nil {
		return nil
	}
	level, err := codec.StoredLevel([]byte(r.stored))
	if err != nil {
		return err
	}
	again, err := codec.AppendRow(s.codec, s.scratch[:0], level, r.expires, r.value)
	if err != nil {
		return err
	}
	s.scratch = again
	if string(again) != r.stored {
		return fmt.Errorf("row %x was changed after it had been stored", cell.storedKey(nil, r.table, r.key))
	}
	return nil
}

func (s *Store) setRow(c *cell, table state.TableID, key string, value state.Visitable, expires state.Time) {
	b := append(codec.AppendTable(append(s.scratch[:0], c.prefix...), table), key...)
	n := len(b)
	b, err := codec.AppendRow(s.codec, b, s.level, expires, value)
	if err != nil {
		state.Faultf("encode row %x: %w", b[:n], err)
	}
	s.scratch = b
	s.writeRow(c, table, key, &row{table: table, key: key, value: value, expires: expires, stored: string(b[n:]), hash: codec.HashRow(b, n)})
}

// writeRow sets a row, or deletes it if next is nil, and journals the old one.
func (s *Store) writeRow(c *cell, table state.TableID, key string, next *row) {
	r := c.rowsForWrite()
	old := s.applyRow(r, c.shard, table, key, next)
	s.journal = append(s.journal, undoEntry{rows: r, shard: c.shard, table: table, key: key, old: old})
}

func (s *Store) applyRow(r *rows, shard state.Shard, table state.TableID, key string, next *row) (old *row) {
	old = r.replaceRow(table, key, next)
	for len(s.digests) <= int(shard) {
		s.digests = append(s.digests, state.Digest{})
	}
	digest := s.digests[shard]
	if old != nil {
		digest = digest.Sub(old.hash)
	}
	if next != nil {
		digest = digest.Add(next.hash)
	}
	s.digests[shard] = digest
	return old
}

package pebblestate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// browser implements [state.Browser]. It copies rows out in chunks, so that it holds
// a view's lock during no callback.
type browser struct {
	rowSource
	codec state.Codec
	spare *chunk // of the last scan
}

// rowSource is a view of this store, or of another node's.
type rowSource interface {
	Index() uint64
	Close() error
	// copyRows returns up to limit rows with a prefix, from a key on, and whether more may follow. It raises a [state.Fault].
	copyRows(into *chunk, prefix, from []byte, limit int) (rows []copiedRow, more bool)
}

// The bounds of a chunk. Most cells fit into one, and then cost one seek however many tables are read.
const (
	cellChunkRows = 32
	scanChunkRows = 128
	chunkBytes    = 256 << 10 // a scan reads the cell at the end of a chunk twice, so it should hold several bulky ones
)

// Browse returns the state as of the last entry committed before the call or, unless fresh, as of the last
// run, which costs the writer nothing. It is safe for any goroutine.
func (s *Store) Browse(ctx context.Context, fresh bool) (state.Browser, error) {
	if fresh {
		v, err := s.View(ctx)
		if err != nil {
			return nil, err
		}
		return &browser{rowSource: v.(*view), codec: codec.Lending(s.opts.Codec)}, nil
	}
	v := &view{s: s}
	if err := s.openSnapshot(v); err != nil {
		return nil, fmt.Errorf("browse state: %w", err)
	}
	if err := v.withSnapshot("browse state", func(r pebble.Reader) (err error) {
		v.index, err = readNumber(r, appliedKey)
		return err
	}); err != nil {
		return nil, cmp.Or(err, v.Close())
	}
	return &browser{rowSource: v, codec: codec.Lending(s.opts.Codec)}, nil
}

// copiedRow is a row with its key in Pebble.
type copiedRow struct {
	key, stored []byte
	value       state.Visitable // once it was decoded
}

// chunk is the memory of copied rows. A scan reuses it, because each garbage collection delays decisions.
type chunk struct {
	rows  []copiedRow
	bytes []byte
}

func (v *view) copyRows(into *chunk, prefix, from []byte, limit int) (rows []copiedRow, more bool) {
	rows, into.bytes = into.rows[:0], into.bytes[:0]
	err := v.seekRows(prefix, from, func(key, stored []byte) bool {
		if more = len(rows) == limit || len(into.bytes) > chunkBytes; !more {
			start, n := len(into.bytes), len(key)
			into.bytes = append(append(slices.Grow(into.bytes, n+len(stored)), key...), stored...)
			rows = append(rows, copiedRow{key: into.bytes[start:][:n:n], stored: into.bytes[start+n:]})
		}
		return !more
	})
	if err != nil {
		panic(&state.Fault{Err: err})
	}
	into.rows = rows
	return rows, more
}

// seekRows visits the rows with a prefix, from a key on, until fn returns false.
func (v *view) seekRows(prefix, from []byte, fn func(key, stored []byte) bool) error {
	return v.withSnapshot("browse", func(r pebble.Reader) (err error) {
		if v.it == nil {
			if v.it, err = r.NewIter(nil); err != nil {
				return err
			}
		}
		seek := v.it.SeekGE
		if cellLen(prefix) > 0 {
			seek = v.it.SeekPrefixGE   // which asks the Bloom filters
			v.s.compactor.seeks.Add(1) // or its first sstable would count as an extra one
		}
		v.it.SetBounds(prefix, codec.PrefixEnd(prefix)) // or it would step over all deleted rows that follow
		for ok := seek(from); ok; ok = v.it.Next() {
			if stored, err := v.it.ValueAndErr(); err != nil || !fn(v.it.Key(), stored) {
				return err
			}
		}
		return v.it.Error()
	})
}

// Cell implements [state.Browser].
func (b *browser) Cell(id state.CellID) state.Cell {
	c := &browsedCell{b: b, prefix: cellKey(id)}
	c.rows, c.large = b.copyRows(new(chunk), c.prefix, c.prefix, cellChunkRows)
	return c
}

// Cells implements [state.Browser].
func (b *browser) Cells(shard state.Shard, stage state.StageID, from string, fn func(key string, c state.Cell) bool) {
	prefix, next := codec.AppendStage([]byte{rowSpace}, shard, stage), cellKey(state.CellID{Shard: shard, Stage: stage, Key: from})
	memory, c := cmp.Or(b.spare, new(chunk)), new(browsedCell)
	b.spare = nil
	defer func() { b.spare = memory }()
	for {
		rows, more := b.copyRows(memory, prefix, next, scanChunkRows)
		c.prefix = nil
		for len(rows) > 0 {
			cell, n := rows[0].key[:comparer.Split(rows[0].key)], 1
			for n < len(rows) && bytes.HasPrefix(rows[n].key, cell) {
				n++
			}
			cut := more && n == len(rows)
			if cut && c.prefix != nil {
				break // the next chunk begins with it
			}
			id, err := codec.DecodeCell(cell[1:])
			if err != nil {
				panic(&state.Fault{Err: classifyDamage(err)})
			}
			if *c, rows = (browsedCell{b: b, prefix: cell, rows: rows[:n], large: cut}), rows[n:]; !fn(id.Key, c) {
				return
			}
		}
		if !more {
			return
		}
		next = codec.PrefixEnd(c.prefix)
	}
}

// browsedCell is a read-only [state.Cell].
type browsedCell struct {
	state.Cell // nil: it has no methods that write

	b      *browser
	prefix []byte
	rows   []copiedRow // all, unless it is large
	large  bool
}

// visitRows visits a table's rows without decoding them. limit is how many of a large cell are copied at first.
func (c *browsedCell) visitRows(t *state.Table, prefix, from string, limit int, fn func(row []byte, r *copiedRow) bool) {
	table := codec.AppendTable(make([]byte, 0, 4), t.ID)
	rowAt := len(c.prefix) + len(table)
	if !c.large {
		for i := range c.rows {
			r := &c.rows[i]
			if row := r.key[rowAt:]; bytes.Equal(r.key[len(c.prefix):rowAt], table) && bytes.HasPrefix(row, []byte(prefix)) && string(row) >= from && !fn(row, r) {
				return
			}
		}
		return
	}
	within, next := slices.Concat(c.prefix, table, []byte(prefix)), slices.Concat(c.prefix, table, []byte(max(prefix, from)))
	for memory := new(chunk); bytes.HasPrefix(next, within); {
		rows, more := c.b.copyRows(memory, within, next, limit)
		for i := range rows {
			if !fn(rows[i].key[rowAt:], &rows[i]) {
				return
			}
		}
		if !more {
			return
		}
		next, limit = append(rows[len(rows)-1].key, 0), scanChunkRows
	}
}

func (c *browsedCell) decodeRow(t *state.Table, r *copiedRow) state.Visitable {
	if r.value == nil {
		value := t.New()
		if _, err := codec.DecodeRow(c.b.codec, r.stored, value); err != nil {
			state.Faultf("a row of %s: %w", t, classifyDamage(err))
		}
		r.value = value
	}
	return r.value
}

// Get implements [state.Cell], as do the methods below.
func (c *browsedCell) Get(t *state.Table, row string) (value state.Visitable) {
	c.visitRows(t, row, "", 1, func(first []byte, r *copiedRow) bool {
		if len(first) == len(row) {
			value = c.decodeRow(t, r)
		}
		return false
	})
	return value
}

func (c *browsedCell) Scan(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	c.visitRows(t, prefix, from, cellChunkRows, func(row []byte, r *copiedRow) bool { return fn(string(row), c.decodeRow(t, r)) })
}

func (c *browsedCell) Count(t *state.Table) (n int) {
	c.visitRows(t, "", "", scanChunkRows, func([]byte, *copiedRow) bool { n++; return true })
	return n
}

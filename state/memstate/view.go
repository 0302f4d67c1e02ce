package memstate

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// view implements [state.Reader] on a copy of a store's content.
type view struct {
	tables map[state.TableID]*state.Table
	index  uint64
	content
}

// Index implements [state.Reader].
func (v *view) Index() uint64 { return v.index }

// Get implements [state.Reader].
func (v *view) Get(id state.CellID, t *state.Table, key string) (state.Visitable, error) {
	if r := v.findCell(string(codec.AppendCell(nil, id))).findRow(t.ID, key); r != nil {
		return r.value, nil
	}
	return nil, nil
}

// Scan implements [state.Reader].
func (v *view) Scan(id state.CellID, t *state.Table, prefix, from string, fn func(key string, value state.Visitable) bool) error {
	for _, r := range v.findCell(string(codec.AppendCell(nil, id))).tableRows(t.ID, max(prefix, from)) {
		if !strings.HasPrefix(r.key, prefix) || !fn(r.key, r.value) {
			break
		}
	}
	return nil
}

// Cells implements [state.Reader].
func (v *view) Cells(shard state.Shard, stage state.StageID, from string, fn func(key string) bool) error {
	return v.walkKeys(shard, stage, from, fn)
}

// Digest implements [state.Reader].
func (v *view) Digest(shard state.Shard) (state.Digest, error) {
	return v.digestOf(shard), nil
}

// Rows implements [state.Reader].
func (v *view) Rows(shard state.Shard, fn func(id state.CellID, t *state.Table, key string, value state.Visitable) bool) error {
	return v.walkShard(shard, func(id state.CellID, _ *rows, r *row) bool {
		t, value := v.tables[r.table], r.value
		if t == nil {
			t, value = codec.UnknownTable(r.table), &codec.Raw{Stored: []byte(r.stored)}
		}
		return fn(id, t, r.key, value)
	})
}

// Stored implements [state.Reader].
func (v *view) Stored(shard state.Shard, fn func(r state.StoredRow) bool) error {
	var bad error
	more, sum := true, state.Digest{}
	err := v.walkShard(shard, func(_ state.CellID, cell *rows, r *row) bool {
		var s state.StoredRow
		if s, bad = codec.DecodeStored(cell.storedKey(nil, r.table, r.key), []byte(r.stored)); bad == nil {
			sum = sum.Add(r.hash)
			more = fn(s)
		}
		return bad == nil && more
	})
	err = cmp.Or(err, bad)
	if kept := v.digestOf(shard); err == nil && more && sum != kept {
		err = fmt.Errorf("shard %d: %w: digest is %s, its rows make %s", shard, state.ErrDamaged, kept, sum)
	}
	return err
}

// Close implements [state.Reader].
func (v *view) Close() error { return nil }

// walkShard visits every row of a shard in key order.
func (c content) walkShard(shard state.Shard, fn func(id state.CellID, cell *rows, r *row) bool) (err error) {
	of := string(codec.AppendShard(nil, shard))
	c.cells.Ascend(of, func(prefix string, cell *rows) bool {
		if !strings.HasPrefix(prefix, of) {
			return false
		}
		var id state.CellID
		if id, err = codec.DecodeCell([]byte(prefix)); err != nil {
			return false
		}
		for _, r := range cell.list {
			if !fn(id, cell, r) {
				return false
			}
		}
		return true
	})
	return err
}

// walkKeys visits the keys of a shard and stage that have rows, from a key on. fn may
// write.
func (c content) walkKeys(shard state.Shard, stage state.StageID, from string, fn func(key string) bool) error {
	of := string(codec.AppendStage(nil, shard, stage))
	at := string(codec.AppendCell(nil, state.CellID{Shard: shard, Stage: stage, Key: from}))
	for {
		found := ""
		c.cells.Ascend(at, func(prefix string, cell *rows) bool {
			if strings.HasPrefix(prefix, of) && len(cell.list) == 0 {
				return true
			}
			found = prefix
			return false
		})
		if !strings.HasPrefix(found, of) {
			return nil
		}
		id, err := codec.DecodeCell([]byte(found))
		if err != nil {
			return err
		}
		if !fn(id.Key) {
			return nil
		}
		at = found + "\x00" // the smallest greater key
	}
}

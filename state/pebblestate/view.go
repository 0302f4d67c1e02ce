package pebblestate

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// view implements [state.Reader] on a Pebble snapshot and never touches the layers in memory. A
// callback must not call the view again: it runs under mu.
type view struct {
	s     *Store
	index uint64

	mu       sync.Mutex // held while the snapshot is read; guards what follows
	snapshot *pebble.Snapshot
	it       *pebble.Iterator // of a browser
}

// View returns a reader of the state at the index of the last entry committed
// before the call. It is safe for any goroutine.
func (s *Store) View(ctx context.Context) (state.Reader, error) {
	v := &view{s: s}
	b := &barrier{frequent: true, ready: make(chan struct{}), run: func() error {
		v.index = s.written.Load()
		return s.openSnapshot(v)
	}, undo: func() { _ = v.Close() }}
	err := s.queue.addBarrier(b)
	if err == nil {
		err = s.awaitBarrier(ctx, b)
	}
	if err != nil {
		return nil, fmt.Errorf("view state: %w", err)
	}
	return v, nil
}

// openSnapshot also tracks the view, so that it is closed before Pebble is.
func (s *Store) openSnapshot(v *view) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return state.ErrClosed
	}
	v.snapshot = s.db.NewSnapshot()
	s.views[v] = struct{}{}
	return nil
}

// Index implements [state.Reader].
func (v *view) Index() uint64 { return v.index }

// Close implements [state.Reader]. The store tracks the view until its snapshot is closed. Otherwise
// [Store.Close] or a sweep could overtake this call.
func (v *view) Close() error {
	err := v.closeSnapshot()
	v.s.mu.Lock()
	defer v.s.mu.Unlock()
	delete(v.s.views, v)
	return err
}

// closeSnapshot waits for a running read and closes the snapshot.
func (v *view) closeSnapshot() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.snapshot == nil {
		return nil
	}
	snapshot := v.snapshot
	v.snapshot = nil
	if v.it != nil {
		return cmp.Or(v.it.Close(), snapshot.Close())
	}
	return snapshot.Close()
}

// withSnapshot calls fn with the snapshot, and fails the store if fn finds damage.
func (v *view) withSnapshot(what string, fn func(r pebble.Reader) error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.snapshot == nil {
		return fmt.Errorf("%s: %w", what, state.ErrClosed)
	}
	if err := classifyDamage(fn(v.snapshot)); err != nil {
		if errors.Is(err, state.ErrDamaged) {
			v.s.fail(err)
		}
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// Get implements [state.Reader].
func (v *view) Get(id state.CellID, t *state.Table, row string) (value state.Visitable, err error) {
	err = v.withSnapshot("get", func(r pebble.Reader) error {
		return readValue(r, appendRowKey(nil, id, t, row), func(stored []byte) error {
			value = t.New()
			_, err := codec.DecodeRow(v.s.opts.Codec, stored, value)
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	return value, nil
}

// Scan implements [state.Reader].
func (v *view) Scan(id state.CellID, t *state.Table, prefix, from string, fn func(row string, value state.Visitable) bool) error {
	lower, upper := appendRowKey(nil, id, t, max(prefix, from)), codec.PrefixEnd(appendRowKey(nil, id, t, prefix))
	rowAt := len(lower) - len(max(prefix, from))
	return v.withSnapshot("scan", func(r pebble.Reader) error {
		return iterateRange(r, lower, upper, func(key, stored []byte) (bool, error) {
			value := t.New()
			_, err := codec.DecodeRow(v.s.opts.Codec, stored, value)
			return err == nil && fn(string(key[rowAt:]), value), err
		})
	})
}

// Cells implements [state.Reader].
func (v *view) Cells(shard state.Shard, stage state.StageID, from string, fn func(key string) bool) error {
	return v.withSnapshot("cells", func(r pebble.Reader) error { return iterateCells(r, shard, stage, from, fn) })
}

// Digest implements [state.Reader].
func (v *view) Digest(shard state.Shard) (digest state.Digest, err error) {
	err = v.withSnapshot("digest", func(r pebble.Reader) error {
		return readValue(r, digestKey(shard), func(value []byte) (err error) {
			digest, err = decodeDigest(value)
			return err
		})
	})
	return digest, err
}

// Stored implements [state.Reader].
func (v *view) Stored(shard state.Shard, fn func(r state.StoredRow) bool) error {
	var rows digestChecker
	more := true
	err := v.withSnapshot("stored rows", func(r pebble.Reader) error {
		return iteratePrefix(r, shardKey(shard), func(key, stored []byte) (bool, error) {
			rows.addRow(key, stored)
			row, err := codec.DecodeStored(key[1:], bytes.Clone(stored))
			more = err == nil && fn(row)
			return more, err
		})
	})
	if err != nil || !more {
		return err
	}
	kept, err := v.Digest(shard)
	if sum := rows.digests.ofShard(shard); err == nil && sum != kept {
		err = classifyDamage(&DigestError{Index: v.index, Shard: shard, Stored: kept, Rows: sum})
		v.s.fail(err)
	}
	return err
}

// Rows implements [state.Reader]. A row of a table that this build doesn't know
// is a [codec.Raw].
func (v *view) Rows(shard state.Shard, fn func(id state.CellID, t *state.Table, row string, value state.Visitable) bool) error {
	return v.withSnapshot("rows", func(r pebble.Reader) error {
		return iteratePrefix(r, shardKey(shard), func(key, stored []byte) (bool, error) {
			id, table, row, err := codec.DecodeKey(key[1:])
			if err != nil {
				return false, err
			}
			t := v.s.tables[table]
			if t == nil {
				return fn(id, codec.UnknownTable(table), row, &codec.Raw{Stored: bytes.Clone(stored)}), nil
			}
			value := t.New()
			if _, err := codec.DecodeRow(v.s.opts.Codec, stored, value); err != nil {
				return false, fmt.Errorf("row %q of %s at %q: %w", row, t, id.Key, err)
			}
			return fn(id, t, row, value), nil
		})
	})
}

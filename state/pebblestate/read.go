package pebblestate

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// iterateRange visits the keys in [lower, upper) until fn returns false or an error. Key and value
// are valid only during the call. Views, scrubs and inspections all read Pebble through the
// functions in this file; the apply goroutine has its own [diskReader].
func iterateRange(r pebble.Reader, lower, upper []byte, fn func(key, value []byte) (more bool, err error)) error {
	if upper != nil && bytes.Compare(lower, upper) >= 0 {
		return nil
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return cmp.Or(err, it.Close())
		}
		if more, err := fn(it.Key(), value); err != nil || !more {
			return cmp.Or(err, it.Close())
		}
	}
	return cmp.Or(it.Error(), it.Close())
}

func iteratePrefix(r pebble.Reader, prefix []byte, fn func(key, value []byte) (more bool, err error)) error {
	return iterateRange(r, prefix, codec.PrefixEnd(prefix), fn)
}

// readValue calls decode with a key's value, if it has one.
func readValue(r pebble.Reader, key []byte, decode func(value []byte) error) error {
	value, closer, err := r.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return cmp.Or(decode(value), closer.Close())
}

// readNumber reads a stored number, or 0 if there is none.
func readNumber(r pebble.Reader, key []byte) (n uint64, err error) {
	err = readValue(r, key, func(value []byte) error {
		var size int
		if n, size = binary.Uvarint(value); size != len(value) {
			return fmt.Errorf("%w: %s is %x", codec.ErrCorrupt, key, value)
		}
		return nil
	})
	return n, err
}

func readDigests(r pebble.Reader) (kept digests, err error) {
	err = iteratePrefix(r, []byte{digestSpace}, func(key, value []byte) (bool, error) {
		d, err := decodeDigest(value)
		if err != nil || len(key) != 3 {
			return false, fmt.Errorf("digest %x: %w", key, cmp.Or(err, ErrForeign))
		}
		kept.replaceRow(shardOfKey(key), state.Digest{}, d)
		return true, nil
	})
	return kept, err
}

// iterateCells visits the keys of a shard and stage, from a key on.
func iterateCells(r pebble.Reader, shard state.Shard, stage state.StageID, from string, fn func(key string) bool) error {
	upper := codec.PrefixEnd(codec.AppendStage([]byte{rowSpace}, shard, stage))
	it, err := r.NewIter(&pebble.IterOptions{
		LowerBound: cellKey(state.CellID{Shard: shard, Stage: stage, Key: from}), UpperBound: upper})
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.NextPrefix() {
		id, err := codec.DecodeCell(it.Key()[1:comparer.Split(it.Key())])
		if err != nil {
			return cmp.Or(err, it.Close())
		}
		if !fn(id.Key) {
			break
		}
	}
	return cmp.Or(it.Error(), it.Close())
}

// ScanKeys calls fn with the cell and table of every written row. It decodes no values and
// does not need [Store.Run].
func (s *Store) ScanKeys(fn func(state.CellID, state.TableID)) error {
	return classifyDamage(iteratePrefix(s.db, []byte{rowSpace}, func(key, _ []byte) (bool, error) {
		cell, table, _, err := codec.DecodeKey(key[1:])
		if err == nil {
			fn(cell, table)
		}
		return true, err
	}))
}

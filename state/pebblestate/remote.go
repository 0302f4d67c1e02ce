package pebblestate

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sort"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// This file lets one node browse another's store. Rows travel as they are stored, in ranges of keys.

// RangeReader is implemented by the result of [Store.Browse].
type RangeReader interface {
	// ReadRange returns about maxBytes of the rows of one shard and stage, from a key on, and whether more follow.
	// It calls rest between rows.
	ReadRange(from []byte, maxBytes int, rest func()) (rows []byte, more bool, err error)
}

// ReadRange implements [RangeReader]. It sends each row as Pebble has it, so this node decodes none:
//
//	length (uvarint) | key | length (uvarint) | stored row
func (b *browser) ReadRange(from []byte, maxBytes int, rest func()) (rows []byte, more bool, err error) {
	v, ok := b.rowSource.(*view)
	if !ok || len(from) < stagePrefixBytes || from[0] != rowSpace {
		return nil, false, fmt.Errorf("read range: %x is the key of no row of this store", from)
	}
	err = v.seekRows(from[:stagePrefixBytes], from, func(key, stored []byte) bool {
		if more = len(rows) > 0 && len(rows)+len(stored) > maxBytes; !more {
			rows = append(binary.AppendUvarint(rows, uint64(len(key))), key...)
			rows = append(binary.AppendUvarint(rows, uint64(len(stored))), stored...)
			rest()
		}
		return !more
	})
	return rows, more, err
}

// Remote is a browser of another node's store.
type Remote interface {
	Index() uint64
	// FetchRange has the other node call [RangeReader.ReadRange].
	FetchRange(from []byte, maxBytes int) (rows []byte, more bool, err error)
	Close() error
}

// BrowseRemote returns a browser that fetches its rows, and raises a [state.Fault] if it can't.
func BrowseRemote(r Remote, c state.Codec, cache *RangeCache) state.Browser {
	return &browser{rowSource: &remoteRows{r, cache}, codec: codec.Lending(c)}
}

// Bounds of what is fetched and kept.
const (
	scanRangeBytes   = 256 << 10
	lookupRangeBytes = 16 << 10
	maxLookupBytes   = 32 << 20
	copiedRowBytes   = 64
)

// RangeCache keeps the ranges that were fetched last: that of a scan, and those of lookups, because a scan looks up the
// same broadcast rows for many keys. The browsers of one goroutine may share it. It serves the one that has read last.
type RangeCache struct {
	owner       *remoteRows
	scanned     rowRange
	lookups     []rowRange // by their first key
	lookupBytes int
}

// rowRange is the rows of one shard and stage from a key on: all of them, unless more follow.
type rowRange struct {
	from []byte
	rows []copiedRow
	more bool
}

func (r *rowRange) covers(key []byte) bool {
	return r.from != nil && bytes.HasPrefix(key, r.from[:stagePrefixBytes]) && bytes.Compare(r.from, key) <= 0 &&
		(!r.more || bytes.Compare(key, r.rows[len(r.rows)-1].key) <= 0)
}

type remoteRows struct {
	Remote
	cache *RangeCache
}

func (r *remoteRows) copyRows(into *chunk, prefix, from []byte, limit int) (rows []copiedRow, more bool) {
	found := r.findRange(from, len(prefix) == stagePrefixBytes)
	rows = found.rows[sort.Search(len(found.rows), func(i int) bool { return bytes.Compare(found.rows[i].key, from) >= 0 }):]
	n := 0
	for n < len(rows) && n <= limit && bytes.HasPrefix(rows[n].key, prefix) {
		n++
	}
	into.rows = append(into.rows[:0], rows[:min(n, limit)]...)
	return into.rows, n > limit || n == len(rows) && found.more
}

func (r *remoteRows) findRange(from []byte, scans bool) *rowRange {
	c := r.cache
	if c.owner != r {
		*c = RangeCache{owner: r}
	}
	if c.scanned.covers(from) {
		return &c.scanned
	}
	if scans {
		c.scanned, _ = r.fetchRange(from, scanRangeBytes)
		return &c.scanned
	}
	at := sort.Search(len(c.lookups), func(i int) bool { return bytes.Compare(c.lookups[i].from, from) > 0 })
	if at > 0 && c.lookups[at-1].covers(from) {
		return &c.lookups[at-1]
	}
	fetched, size := r.fetchRange(from, lookupRangeBytes)
	if c.lookupBytes += size; c.lookupBytes > maxLookupBytes {
		c.lookups, c.lookupBytes, at = nil, size, 0
	}
	c.lookups = slices.Insert(c.lookups, at, fetched)
	return &c.lookups[at]
}

var errBadRange = errors.New("browse: another node has sent a malformed range of rows")

// fetchRange also returns the memory that the range takes.
func (r *remoteRows) fetchRange(from []byte, maxBytes int) (fetched rowRange, size int) {
	b, more, err := r.FetchRange(from, maxBytes)
	if err == nil && more && len(b) == 0 {
		err = errBadRange
	}
	if err != nil {
		panic(&state.Fault{Err: err})
	}
	fetched, size = rowRange{from: bytes.Clone(from), more: more}, len(b)+len(from)
	takeField := func() (field []byte) {
		length, n := binary.Uvarint(b)
		if n <= 0 || length > uint64(len(b)-n) {
			panic(&state.Fault{Err: errBadRange})
		}
		field, b = b[n:][:length:length], b[n:][length:]
		return field
	}
	for len(b) > 0 {
		fetched.rows = append(fetched.rows, copiedRow{key: takeField(), stored: takeField()})
	}
	return fetched, size + (1+cap(fetched.rows))*copiedRowBytes
}

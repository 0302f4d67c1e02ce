package pebblestate

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// digests holds the digests of all shards, indexed by shard. Commits update them row by row; the
// rest of this file recomputes them from Pebble to detect damage.
type digests []state.Digest

// replaceRow subtracts one row hash from a shard's digest and adds another.
func (d *digests) replaceRow(shard state.Shard, out, in state.Digest) {
	if more := int(shard) + 1 - len(*d); more > 0 {
		*d = append(*d, make(digests, more)...)
	}
	(*d)[shard] = (*d)[shard].Sub(out).Add(in)
}

// listNonEmpty returns the digests of the shards that have rows.
func (d digests) listNonEmpty() (list []state.ShardDigest) {
	for shard, digest := range d {
		if digest != (state.Digest{}) {
			list = append(list, state.ShardDigest{Shard: state.Shard(shard), Digest: digest})
		}
	}
	return list
}

func (d digests) ofShard(shard state.Shard) state.Digest {
	if int(shard) >= len(d) {
		return state.Digest{}
	}
	return d[shard]
}

// digestChecker recomputes digests from stored rows.
type digestChecker struct {
	digests digests
	buf     []byte
}

// addRow takes a row with its key in Pebble.
func (c *digestChecker) addRow(key, stored []byte) {
	c.buf = append(append(c.buf[:0], key[1:]...), stored...)
	c.digests.replaceRow(shardOfKey(key), state.Digest{}, codec.HashRow(c.buf, len(key)-1))
}

// findMismatches compares the rows added so far with the digests kept at an index.
func (c *digestChecker) findMismatches(index uint64, kept digests) (list []*DigestError) {
	for i := range max(len(c.digests), len(kept)) {
		shard := state.Shard(i)
		if rows, stored := c.digests.ofShard(shard), kept.ofShard(shard); rows != stored {
			list = append(list, &DigestError{Index: index, Shard: shard, Stored: stored, Rows: rows})
		}
	}
	return list
}

// DigestError reports that a shard's rows do not match its digest.
type DigestError struct {
	Index        uint64
	Shard        state.Shard
	Stored, Rows state.Digest
}

// Error implements error.
func (e *DigestError) Error() string {
	return fmt.Sprintf("index %d: shard %d: digest is %s, but its rows hash to %s", e.Index, e.Shard, e.Stored, e.Rows)
}

// verifyDigests recomputes all digests, compares them with the stored ones and returns them. It adds
// the rows' keys to found unless that is nil.
func verifyDigests(ctx context.Context, r pebble.Reader, found *storedKeys) (*digestChecker, error) {
	index, err := readNumber(r, appliedKey)
	if err != nil {
		return nil, err
	}
	kept, err := readDigests(r)
	if err != nil {
		return nil, err
	}
	var rows digestChecker
	var cell []byte
	var id state.CellID
	err = iteratePrefix(r, []byte{rowSpace}, func(key, stored []byte) (_ bool, err error) {
		n := cellLen(key)
		if n < 0 || len(key) < n+4 {
			return false, fmt.Errorf("%w: stored key %x", codec.ErrCorrupt, key)
		}
		if !bytes.Equal(key[1:n], cell) {
			cell = append(cell[:0], key[1:n]...)
			if id, err = codec.DecodeCell(cell); err != nil {
				return false, err
			}
		}
		if found != nil {
			found.addRow(id, key, n)
		}
		rows.addRow(key, stored)
		return true, ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	if wrong := rows.findMismatches(index, kept); len(wrong) > 0 {
		return nil, wrong[0]
	}
	return &rows, nil
}

func appendDigest(b []byte, d state.Digest) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, d.Hi), d.Lo)
}

func decodeDigest(b []byte) (state.Digest, error) {
	if len(b) != 16 {
		return state.Digest{}, fmt.Errorf("%w: digest of %d bytes", codec.ErrCorrupt, len(b))
	}
	return state.Digest{Hi: binary.BigEndian.Uint64(b), Lo: binary.BigEndian.Uint64(b[8:])}, nil
}

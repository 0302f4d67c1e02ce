package pebblestate

import (
	"bytes"
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// The first byte of a key in Pebble tells rows from the store's metadata. These are all its keys:
//
//	key                             value
//	"applied"                       index of the last entry written (uvarint)
//	'd' | shard (2, big endian)     the shard's digest: high | low (8 bytes each, big endian)
//	"format"                        the constant format (uvarint)
//	'r' | a row's stored key        the stored row; state/codec has the layout of both
//	"swept"                         the last [state.Swept]: from | to | at (uvarints)
//
// The metadata does not go through the codec, so that it depends on no feature level. A run is written in
// this order, because an sstable takes its keys sorted.
const (
	rowSpace    = 'r'
	digestSpace = 'd' // followed by the shard
)

var (
	appliedKey = []byte("applied")
	formatKey  = []byte("format")
)

// format is the version of the store's layout.
const format = 1

// comparer orders keys bytewise. It declares a row's cell as the key's prefix, so that Pebble's
// Bloom filters answer whether a cell has any rows: most cold cells are new.
var comparer = &pebble.Comparer{
	Name:                 "anabranch.cells",
	Compare:              bytes.Compare,
	Equal:                bytes.Equal,
	ComparePointSuffixes: bytes.Compare,
	CompareRangeSuffixes: bytes.Compare,
	AbbreviatedKey:       pebble.DefaultComparer.AbbreviatedKey,
	FormatKey:            pebble.DefaultComparer.FormatKey,
	Separator:            pebble.DefaultComparer.Separator,
	Successor:            pebble.DefaultComparer.Successor,
	ImmediateSuccessor:   immediateSuccessor,
	Split: func(key []byte) int {
		if n := cellLen(key); n > 0 {
			return n
		}
		return len(key)
	},
}

// cellLen is the length of a cell's prefix in a key, or -1.
func cellLen(key []byte) int {
	if len(key) > 0 && key[0] == rowSpace {
		if n := codec.CellLen(key[1:]); n > 0 {
			return 1 + n
		}
	}
	return -1
}

// immediateSuccessor appends the smallest prefix that follows prefix. That of a
// cell follows all of the cell's rows.
func immediateSuccessor(dst, prefix []byte) []byte {
	if cellLen(prefix) == len(prefix) {
		return append(dst, codec.PrefixEnd(prefix)...)
	}
	return append(append(dst, prefix...), 0)
}

func cellKey(id state.CellID) []byte {
	return appendCellKey(make([]byte, 0, 16+len(id.Key)), id)
}

func appendCellKey(b []byte, id state.CellID) []byte {
	return codec.AppendCell(append(b, rowSpace), id)
}

func appendRowKey(b []byte, id state.CellID, t *state.Table, row string) []byte {
	return append(codec.AppendTable(appendCellKey(b, id), t.ID), row...)
}

func digestKey(shard state.Shard) []byte { return codec.AppendShard([]byte{digestSpace}, shard) }

func shardKey(shard state.Shard) []byte { return codec.AppendShard([]byte{rowSpace}, shard) }

// shardOfKey returns the shard in the key of a row or a digest.
func shardOfKey(key []byte) state.Shard { return state.Shard(binary.BigEndian.Uint16(key[1:])) }

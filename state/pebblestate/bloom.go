package pebblestate

import (
	"bytes"

	"github.com/zeebo/xxh3"

	"anabranch.dev/state"
)

// bloomFilter is a set of hashes that says for certain that one was never added, and
// perhaps that one was. Most cells and rows that are asked for are of keys never
// seen before: that Pebble doesn't have them is answered here, in a tenth of a
// microsecond instead of ten. It is a split block Bloom filter, as of the
// Parquet format, in parts that grow by four. When there is no memory for another
// it says perhaps more and more often.
type bloomFilter struct {
	parts []bloomPart
	limit int64 // bytes of all parts
}

type bloomPart struct {
	blocks []bloomBlock
	room   int // how many more hashes keep it precise
}

type bloomBlock [8]uint32

const (
	firstShare      = 1 + 4 + 16 + 64 + 256 // of the limit, that the first part takes: each part costs a cache miss
	hashesPerBlock  = 12                    // about 21 bits each: one wrong perhaps in 2,000
	bloomBlockBytes = 32
	goldenRatio     = 0x9e3779b97f4a7c15 // times 2⁶⁴: spreads what it multiplies
)

// bloomSalt makes a bit in each word of a block from one hash.
var bloomSalt = bloomBlock{0x47b6137b, 0x44974d91, 0x8824ad5b, 0xa2b7289d, 0x705495c7, 0x2df1424b, 0x9efc4947, 0x5c6bfb31}

// has says whether the hash may have been added.
func (f *bloomFilter) has(hash uint64) bool {
	for i := range f.parts {
		if f.parts[i].block(hash).has(uint32(hash)) {
			return true
		}
	}
	return false
}

func (f *bloomFilter) add(hash uint64) {
	if f.has(hash) {
		return
	}
	if n := len(f.parts); n == 0 || f.parts[n-1].room <= 0 {
		f.expand()
	}
	p := &f.parts[len(f.parts)-1]
	p.room--
	b := p.block(hash)
	for i, salt := range bloomSalt {
		b[i] |= 1 << (uint32(hash) * salt >> 27)
	}
}

// expand adds a part, if there is memory for one at least as large as the last.
func (f *bloomFilter) expand() {
	blocks, least, all := int(max(f.limit/bloomBlockBytes/firstShare, 1)), 0, 0
	for _, p := range f.parts {
		least = len(p.blocks)
		blocks, all = 4*least, all+least
	}
	for least > 0 && int64(all+blocks)*bloomBlockBytes > f.limit {
		if blocks /= 2; blocks < least {
			return
		}
	}
	f.parts = append(f.parts, bloomPart{blocks: make([]bloomBlock, blocks), room: blocks * hashesPerBlock})
}

// block mixes the hash: the index adds hashes in their order, and would fill a part from one end.
func (p *bloomPart) block(hash uint64) *bloomBlock {
	return &p.blocks[(hash*goldenRatio>>32)*uint64(len(p.blocks))>>32]
}

func (b *bloomBlock) has(hash uint32) bool {
	for i, salt := range bloomSalt {
		if b[i]&(1<<(hash*salt>>27)) == 0 {
			return false
		}
	}
	return true
}

// storedKeys is what a scrub has found in Pebble: all cells, and the rows of the tables that
// are too large to look through when they are loaded.
type storedKeys struct {
	bloomFilter
	largeRows int             // above which a table is such
	large     map[string]bool // these tables, by the prefix of their keys

	table []byte   // prefix of the table that is being added
	rows  []uint64 // its first rows
}

// addRow takes the keys of all rows in order; the cell's prefix ends at cellEnd.
func (k *storedKeys) addRow(id state.CellID, key []byte, cellEnd int) {
	if table := key[:cellEnd+4]; !bytes.Equal(table, k.table) {
		k.add(hashCell(id))
		k.table, k.rows = append(k.table[:0], table...), k.rows[:0]
	}
	if len(k.rows) > k.largeRows {
		k.add(xxh3.Hash(key))
	} else if k.rows = append(k.rows, xxh3.Hash(key)); len(k.rows) > k.largeRows {
		k.large[string(k.table)] = true
		for _, hash := range k.rows {
			k.add(hash)
		}
	}
}

// lacksRow says that a row was certainly not found; key ends with row.
func (k *storedKeys) lacksRow(key []byte, row string) bool {
	return k != nil && k.large[string(key[:len(key)-len(row)])] && !k.has(xxh3.Hash(key))
}

package pebblestate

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

func (p *bloomPart) block(hash uint64) *bloomBlock {
	return &p.blocks[(hash>>32)*uint64(len(p.blocks))>>32]
}

func (b *bloomBlock) has(hash uint32) bool {
	for i, salt := range bloomSalt {
		if b[i]&(1<<(hash*salt>>27)) == 0 {
			return false
		}
	}
	return true
}

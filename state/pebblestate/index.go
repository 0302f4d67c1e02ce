package pebblestate

import (
	"bytes"

	"anabranch.dev/internal/lib/prefetch"
)

// rowIndex maps a key to its current record in the row log, and can tell for most other keys
// that they never had one. Eviction does not touch it: entries of evicted records stay until
// their part is rebuilt, and then move to a Bloom filter. Parts are small, so no rebuild
// stalls.
type rowIndex struct {
	log     *rowLog
	parts   []indexPart   // the length is a power of two
	evicted []bloomFilter // by part
	size    int           // capacity of all parts, in entries
	cursor  int           // part that was shrunk last
	held    []indexEntry  // buffer of rebuildPart

	hasEvicted bool // some filter has a key; asking an empty one is a cache miss too
}

// indexPart is a hash table with linear probing.
type indexPart struct {
	entries []indexEntry
	used    int
}

type indexEntry struct {
	hash uint64
	ref  uint64 // the address, shifted left, and flagDeleted; 0: free
}

const (
	indexEntryBytes = 16
	minPartEntries  = 8
)

func (e indexEntry) address() address { return address(e.ref >> 1) }
func (e indexEntry) isDeleted() bool  { return e.ref&flagDeleted != 0 }

func newRowIndex(log *rowLog, o *Options) rowIndex {
	n := int64(1)
	for n<<19 < o.HotBytes && n < 1<<14 {
		n *= 2
	}
	x := rowIndex{log: log, parts: make([]indexPart, n), evicted: make([]bloomFilter, n)}
	for i := range x.evicted {
		x.evicted[i].limit = o.filterBytes() / n
	}
	return x
}

func (x *rowIndex) partOf(hash uint64) int { return int(hash) & (len(x.parts) - 1) }

func (p *indexPart) firstPosition(hash uint64) int {
	return int(hash >> 32 * uint64(len(p.entries)) >> 32)
}

func (p *indexPart) nextPosition(i int) int {
	if i+1 == len(p.entries) {
		return 0
	}
	return i + 1
}

// probePart returns the key's entry, or the free one that it would get.
func (x *rowIndex) probePart(p *indexPart, hash uint64, key []byte) *indexEntry {
	for i := p.firstPosition(hash); ; i = p.nextPosition(i) {
		e := &p.entries[i]
		if e.ref == 0 || e.hash == hash && x.log.inMemory(e.address()) && bytes.Equal(x.log.recordAt(e.address()).key(), key) {
			return e
		}
	}
}

// warmEntry loads the entries at which a search for a hash begins into the processor's cache.
func (x *rowIndex) warmEntry(hash uint64) {
	if p := &x.parts[x.partOf(hash)]; p.used > 0 {
		const probed = 4 // a search for a new key seldom goes further
		at := min(p.firstPosition(hash), len(p.entries)-probed)
		prefetch.Value((*[probed]indexEntry)(p.entries[at:]))
	}
}

// hasHash reports whether a key with this hash may have a record.
func (x *rowIndex) hasHash(hash uint64) bool {
	p := &x.parts[x.partOf(hash)]
	if p.used == 0 {
		return false
	}
	i := p.firstPosition(hash)
	for p.entries[i].ref != 0 && p.entries[i].hash != hash {
		i = p.nextPosition(i)
	}
	return p.entries[i].ref != 0
}

// findRecord returns the address of a key's record, 0 if the log has none.
func (x *rowIndex) findRecord(hash uint64, key []byte) address {
	p := &x.parts[x.partOf(hash)]
	if p.used == 0 {
		return 0
	}
	return x.probePart(p, hash, key).address()
}

// putRecord makes a record the current one of its key, and returns the one it replaces, or 0.
func (x *rowIndex) putRecord(hash uint64, r record, a address) (replaced address) {
	p := &x.parts[x.partOf(hash)]
	if 4*p.used >= 3*len(p.entries) {
		x.rebuildPart(x.partOf(hash))
	}
	e := x.probePart(p, hash, r.key())
	if replaced = e.address(); replaced == 0 {
		p.used++
	} else {
		x.log.countLive(x.log.segmentOf(replaced), x.log.recordAt(replaced), -1)
	}
	*e = indexEntry{hash, uint64(a) << 1}
	if r.hasFlag(flagDeleted) {
		e.ref |= flagDeleted
	}
	return replaced
}

// noteEvicted remembers a key that is in Pebble only.
func (x *rowIndex) noteEvicted(hash uint64) {
	x.hasEvicted = true
	x.evicted[x.partOf(hash)].addHash(hash)
}

// mayBeEvicted reports whether a key without a record may have had one, or was passed to noteEvicted.
func (x *rowIndex) mayBeEvicted(hash uint64) bool {
	p := &x.parts[x.partOf(hash)]
	for i := p.firstPosition(hash); p.used > 0 && p.entries[i].ref != 0; i = p.nextPosition(i) {
		if e := p.entries[i]; e.hash == hash && !e.isDeleted() {
			return true
		}
	}
	return x.hasEvicted && x.evicted[x.partOf(hash)].mayContain(hash)
}

// rebuildPart sizes a part for the records that the log still holds.
func (x *rowIndex) rebuildPart(part int) {
	p := &x.parts[part]
	held, before := x.held[:0], len(p.entries)
	for _, e := range p.entries {
		if x.log.inMemory(e.address()) {
			held = append(held, e)
		} else if e.ref != 0 && !e.isDeleted() {
			x.noteEvicted(e.hash)
		}
	}
	if size := minPartEntries + len(held)*8/3; size > before+before/8 || size < before-before/8 {
		p.entries = make([]indexEntry, size)
	} else {
		clear(p.entries)
	}
	x.held, p.used = held, len(held)
	x.size += len(p.entries) - before
	for _, e := range held {
		i := p.firstPosition(e.hash)
		for p.entries[i].ref != 0 {
			i = p.nextPosition(i)
		}
		p.entries[i] = e
	}
}

// shrinkParts rebuilds a few parts if the index is far larger than the log needs.
func (x *rowIndex) shrinkParts() {
	for work := 0; work < 8<<10 && x.size > 4*x.log.records+2*minPartEntries*len(x.parts); {
		x.cursor = (x.cursor + 1) % len(x.parts)
		work += minPartEntries + len(x.parts[x.cursor].entries)
		x.rebuildPart(x.cursor)
	}
}

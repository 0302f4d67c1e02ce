package index

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// segment is a source's items in one shard, unsorted. A page reads all entries of its list: that takes
// a few milliseconds for a million, serves every combination of filters, and leaves an update nothing to sort.
// Neither slice has pointers for the garbage collector to follow.
type segment struct {
	entries []entry
	records []byte // see [entry]
	unused  int    // bytes of records, which are zeroed
	recheck uint32 // no entry is to be read again before this second; 0: none ever is
	err     error  // why the shard could not be read

	editions map[string]uint64 // by key, of those that gave one to operators.KeepItems and have lost no item since
}

// entry is the part of an item that rules most of them out. The rest is its record, which is packed
// so that it needs no pointer. Numbers are little endian:
//
//	second 4 | length 2 | key | length 2 | id | length 4 | rank 8, if any | hashes of the tags, 4 each
//
// The second is that of log time at which the key is read again, or 0. Lengths count bytes. The id is empty if it is the key.
// The last length covers the rank and the tags. It is a multiple of 4, so its lowest bit is free to be [hasRank].
type entry struct {
	time    state.Time
	tagBits uint64 // a Bloom filter
	keyHash uint32
	record  uint32 // where it begins
}

const (
	entryBytes = 24
	rankBytes  = 8
	hasRank    = 1
)

// rankedTag is a tag of all items with a rank. It lets a search skip the others without reading their records.
var rankedTag = hashTag("", "ranked")

func hashKey(key string) uint32 { return uint32(xxh3.HashString(key)) }

func hashTag(filter, value string) uint32 {
	return uint32(xxh3.HashStringSeed(value, xxh3.HashString(filter)))
}

func bitsOf(tag uint32) uint64 {
	return 1<<(tag&63) | 1<<(tag>>6&63) | 1<<(tag>>12&63) | 1<<(tag>>18&63)
}

// editionBytes estimates the memory of an edition with its key.
const editionBytes = 64

func (g *segment) countBytes() int64 {
	return int64(cap(g.entries)*entryBytes + cap(g.records) + len(g.editions)*editionBytes)
}

// readNames returns an entry's key and id, and where the length of its tags is.
func (g *segment) readNames(e *entry) (key, id []byte, next int) {
	b := g.records[e.record+4:]
	keyEnd := 2 + int(binary.LittleEndian.Uint16(b))
	idEnd := keyEnd + 2 + int(binary.LittleEndian.Uint16(b[keyEnd:]))
	if key, id = b[2:keyEnd], b[keyEnd+2:idEnd]; len(id) == 0 {
		id = key
	}
	return key, id, int(e.record) + 4 + idEnd
}

// readTags returns an entry's tags, of four bytes each, and its whole record.
func (g *segment) readTags(e *entry) (tags, record []byte) {
	_, _, at := g.readNames(e)
	length := int(binary.LittleEndian.Uint32(g.records[at:]))
	start, end := at+4, at+4+(length&^hasRank)
	if length&hasRank != 0 {
		start += rankBytes
	}
	return g.records[start:end], g.records[e.record:end]
}

// readRank returns an entry's rank, or 0.
func (g *segment) readRank(e *entry) uint64 {
	_, _, at := g.readNames(e)
	if binary.LittleEndian.Uint32(g.records[at:])&hasRank == 0 {
		return 0
	}
	return binary.LittleEndian.Uint64(g.records[at+4:])
}

func (g *segment) noteRecheck(second uint32) {
	if second != 0 && (g.recheck == 0 || second < g.recheck) {
		g.recheck = second
	}
}

// appendDue appends the keys that are to be read again by a log time.
func (g *segment) appendDue(keys []string, now state.Time) []string {
	isDue := func(second uint32) bool { return second != 0 && state.Time(second)*state.Second <= now }
	if !isDue(g.recheck) {
		return keys
	}
	g.recheck = 0
	for i := range g.entries {
		second := binary.LittleEndian.Uint32(g.records[g.entries[i].record:])
		if g.noteRecheck(second); isDue(second) {
			key, _, _ := g.readNames(&g.entries[i])
			keys = append(keys, string(key))
		}
	}
	return keys
}

// replaceKeys deletes the items of sorted keys, unless a builder has kept them, and adds those that it has built.
func (g *segment) replaceKeys(keys []string, with *builder) {
	var hashes [128]uint64 // a bit for each key, which spares most entries the search
	for _, key := range keys {
		h := hashKey(key)
		hashes[h>>6%128] |= 1 << (h % 64)
	}
	g.deleteEntries(func(e *entry) bool {
		if hashes[e.keyHash>>6%128]&(1<<(e.keyHash%64)) == 0 {
			return false
		}
		key, _, _ := g.readNames(e)
		changed, isKept := with.kept[string(key)]
		if isKept {
			e.time = max(e.time, changed)
			return false
		}
		_, found := slices.BinarySearch(keys, string(key))
		return found
	})
	for key, edition := range with.editions {
		g.setEdition(key, edition)
	}
	if g.unused > len(g.records)/4 {
		g.compact()
	}
	g.entries = slices.Grow(g.entries, len(with.entries))
	for _, e := range with.entries {
		e.record += uint32(len(g.records))
		g.entries = append(g.entries, e)
	}
	g.noteRecheck(with.recheck)
	g.records = append(g.records, with.records...)
}

func (g *segment) setEdition(key string, edition uint64) {
	if g.editions == nil {
		g.editions = map[string]uint64{}
	}
	g.editions[key] = edition
}

func (g *segment) deleteEntries(isDeleted func(*entry) bool) {
	kept := g.entries[:0]
	for i := range g.entries {
		if e := &g.entries[i]; isDeleted(e) {
			if len(g.editions) > 0 {
				key, _, _ := g.readNames(e)
				delete(g.editions, string(key))
			}
			_, record := g.readTags(e)
			g.unused += len(record)
			clear(record) // it may name an erased person
		} else {
			kept = append(kept, *e)
		}
	}
	clear(g.entries[len(kept):])
	g.entries = kept
}

// compact gives unused memory back.
func (g *segment) compact() {
	entries, records := make([]entry, len(g.entries)), make([]byte, 0, len(g.records)-g.unused)
	for i, e := range g.entries {
		_, record := g.readTags(&e)
		e.record = uint32(len(records))
		entries[i], records = e, append(records, record...)
	}
	g.entries, g.records, g.unused = entries, records, 0
}

// builder is the operators.Listing that fills a segment.
type builder struct {
	segment
	since  state.Time // of the list
	key    string
	tagsAt int // in records; 0 while an item is left out

	known   map[string]uint64     // the editions of the segment that is being updated; nil if it is replaced whole
	kept    map[string]state.Time // by key: the time that its items are raised to
	edition uint64                // of the key; 0 if it gave none, or one of its items is left out

	// A key may have thousands of rows, so the update also rests within one.
	rest  func()
	steps int
}

// readKey builds or keeps the items of a reader's key.
func (b *builder) readKey(r operators.Reader, read func(operators.Reader, operators.Listing)) {
	before := len(b.entries)
	b.key, b.edition = r.Key(), 0
	read(r, b)
	// An edition is deleted with its key's items, so a key without items must have none.
	if b.edition != 0 && len(b.entries) > before {
		b.setEdition(strings.Clone(b.key), b.edition)
	}
}

// KeepItems implements operators.ItemKeeper.
func (b *builder) KeepItems(edition uint64, changed state.Time) bool {
	if b.known[b.key] != edition {
		b.edition = edition
		return false
	}
	if b.kept == nil {
		b.kept = map[string]state.Time{}
	}
	b.kept[strings.Clone(b.key)] = changed
	return true
}

// Add implements operators.Listing, as do the methods below.
func (b *builder) Add(id string, at state.Time) {
	b.countStep()
	if b.tagsAt = 0; at < b.since && b.since != 0 {
		b.edition = 0 // a later time may bring the item back
		return
	}
	if id == "" || len(id) > math.MaxUint16 {
		panic("an item's id must have 1 to 65,535 bytes")
	}
	b.entries = append(b.entries, entry{time: at, keyHash: hashKey(b.key), record: uint32(len(b.records))})
	b.records = append(b.records, 0, 0, 0, 0)
	if id == b.key {
		id = ""
	}
	for _, name := range [...]string{b.key, id} {
		b.records = append(binary.LittleEndian.AppendUint16(b.records, uint16(len(name))), name...)
	}
	b.records = append(b.records, 0, 0, 0, 0)
	b.tagsAt = len(b.records)
}

func (b *builder) Tag(filter, value string) {
	if b.tagsAt == 0 || value == "" {
		return
	}
	b.addTag(hashTag(filter, value))
}

func (b *builder) addTag(tag uint32) {
	b.entries[len(b.entries)-1].tagBits |= bitsOf(tag)
	b.records = binary.LittleEndian.AppendUint32(b.records, tag)
	length := b.records[b.tagsAt-4:]
	binary.LittleEndian.PutUint32(length, binary.LittleEndian.Uint32(length)+4)
}

// Rank implements operators.ItemRanker.
func (b *builder) Rank(rank uint64) {
	if b.tagsAt == 0 {
		return
	}
	length := binary.LittleEndian.Uint32(b.records[b.tagsAt-4:])
	if rank == 0 || length&hasRank != 0 {
		panic("an item may have one rank, which must not be 0")
	}
	binary.LittleEndian.PutUint32(b.records[b.tagsAt-4:], (length+rankBytes)|hasRank)
	b.records = slices.Insert(b.records, b.tagsAt, binary.LittleEndian.AppendUint64(nil, rank)...)
	b.addTag(rankedTag)
}

func (b *builder) ReadAgain(after state.Time) {
	if b.tagsAt != 0 {
		second := uint32(min(max(after/state.Second+1, 1), math.MaxUint32))
		binary.LittleEndian.PutUint32(b.records[b.entries[len(b.entries)-1].record:], second)
		b.noteRecheck(second)
	}
}

func (b *builder) Selects(_, _ string) bool {
	b.countStep()
	return true
}

func (*builder) IsWanted() bool       { return false }
func (*builder) Show(state.Visitable) {}

func (b *builder) countStep() {
	const stepsPerRest = 64
	b.steps++
	if b.steps%stepsPerRest == 0 && b.rest != nil {
		b.rest()
	}
}

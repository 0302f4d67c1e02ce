package pebblestate

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"

	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/state"
)

// run is a cut being written: its dirty records, grouped by shard and then sorted by key. Only
// the writer uses it.
type run struct {
	*cut
	slicer   *slicer
	shards   [][]spanOffset // the dirty records of each
	size     int            // of their keys and values, with those that later records replace
	unsorted []sortKey      // a buffer
}

// encodeDeferred applies the deferred changes to the cut's digests, and appends those that no
// earlier run has written as further spans.
func (c *cut) encodeDeferred(with state.Codec, slicer *slicer) (err error) {
	var r record
	var span []byte
	for i := range c.deferred {
		slicer.countStep()
		ch := &c.deferred[i]
		if r, err = ch.encodeRecord(with, r, flagDirty); err != nil {
			return err
		}
		c.digests.replaceRow(ch.cell.Shard, ch.replaces, r.computeDigest())
		if ch.last <= c.runIndex {
			continue
		}
		if cap(span)-len(span) < len(r) {
			c.spans, span = append(c.spans, span), make([]byte, 0, max(len(r), 16<<10))
		}
		span = append(span, r...)
	}
	c.spans, c.deferred = append(c.spans, span), nil
	return nil
}

// spanOffset is where a record is in a cut: its span, shifted left by 32, and its offset.
type spanOffset uint64

func (c *cut) recordAt(at spanOffset) record { return c.spans[at>>32][uint32(at):] }

func newRun(c *cut, slicer *slicer) *run {
	shards, size := make([][]spanOffset, len(c.digests)), 0
	for i, span := range c.spans {
		for at := 0; at < len(span); {
			r := record(span[at:])
			if r.hasFlag(flagDirty) {
				shard := shardOfKey(r.key())
				shards[shard] = append(shards[shard], spanOffset(i)<<32|spanOffset(at))
				size += r.size() - headerBytes
			}
			if r.size() < usualBytes && len(r) > scanLeadBytes { // the next header would be a miss
				r[scanLeadBytes:].warm(r.size())
			}
			at += r.size()
			slicer.countStep()
		}
	}
	return &run{cut: c, slicer: slicer, shards: shards, size: size}
}

// firstDepth is where the keys of a shard may differ: behind rowSpace and the shard.
const firstDepth = 3

// sortKey is a record with eight bytes of its key.
type sortKey struct {
	word uint64
	at   spanOffset
}

// sortRecords sorts by key, and records of one key by age. The keys agree before depth. They
// share long prefixes, so it compares a word at a time, and reads each word once.
func (r *run) sortRecords(keys []sortKey, depth int) {
	if len(keys) <= fewRecords {
		r.sortFew(keys)
		return
	}
	r.slicer.countStep()
	ended, sorted := true, true
	for i := range keys {
		if ahead := i + sortLead; depth == firstDepth && ahead < len(keys) {
			r.recordAt(keys[ahead].at).warm(keyedBytes)
		}
		key := r.recordAt(keys[i].at).key()
		if len(key) >= depth+8 {
			keys[i].word = binary.BigEndian.Uint64(key[depth:])
		} else {
			var word [8]byte
			copy(word[:], key[min(depth, len(key)):])
			keys[i].word = binary.BigEndian.Uint64(word[:])
		}
		ended = ended && len(key) <= depth
		sorted = sorted && (i == 0 || keys[i-1].word <= keys[i].word)
	}
	if ended { // they differ at most in how many zeros they end with
		slices.SortFunc(keys, func(a, b sortKey) int {
			return cmp.Or(r.recordAt(a.at).keyEnd()-r.recordAt(b.at).keyEnd(), cmp.Compare(a.at, b.at))
		})
		return
	}
	if !sorted {
		r.sortWords(keys)
	} else if keys[0].word == keys[len(keys)-1].word {
		r.sortRecords(keys, r.findDifference(keys, depth+8))
		return
	}
	for len(keys) > 0 {
		n := 1
		for n < len(keys) && keys[n].word == keys[0].word {
			n++
		}
		if n > 1 {
			r.sortRecords(keys[:n], depth+8)
		}
		keys = keys[n:]
	}
}

// findDifference returns the first position from depth on at which keys differ, or one has ended.
func (r *run) findDifference(keys []sortKey, depth int) int {
	common := r.recordAt(keys[0].at).key()
	for i := len(keys) - 1; i > 0 && len(common) > depth; i-- {
		key, n := r.recordAt(keys[i].at).key(), depth
		if len(key) >= len(common) && string(key[depth:len(common)]) == string(common[depth:]) {
			continue
		}
		for n < min(len(key), len(common)) && key[n] == common[n] {
			n++
		}
		common = common[:n]
	}
	return max(depth, len(common))
}

// fewRecords is the most records that are sorted by whole keys, such as the rows of a small cell.
const fewRecords = 4

func (r *run) sortFew(keys []sortKey) {
	for i := 1; i < len(keys); i++ {
		key := r.recordAt(keys[i].at).key()
		for j := i; j > 0 && bytes.Compare(key, r.recordAt(keys[j-1].at).key()) < 0; j-- {
			keys[j], keys[j-1] = keys[j-1], keys[j]
		}
	}
}

// sortWords is a radix sort from the highest bits that differ. It is stable, so that rows
// that came in the order of their keys need no sorting at the next word.
func (r *run) sortWords(keys []sortKey) {
	if len(keys) <= 24 {
		for i := range keys {
			for j := i; j > 0 && keys[j].word < keys[j-1].word; j-- {
				keys[j], keys[j-1] = keys[j-1], keys[j]
			}
		}
		return
	}
	var differ uint64
	for _, k := range keys {
		differ |= k.word ^ keys[0].word
	}
	if differ == 0 {
		return
	}
	shift := max(bits.Len64(differ)-8, 0)
	var ends [256]int
	for _, k := range keys {
		ends[byte(k.word>>shift)]++
	}
	sum := 0
	for i, n := range &ends {
		ends[i], sum = sum, sum+n
	}
	r.unsorted = append(r.unsorted[:0], keys...)
	for _, k := range r.unsorted {
		end := &ends[byte(k.word>>shift)]
		keys[*end] = k
		*end++
	}
	from := 0
	for _, end := range &ends {
		if end > from+1 {
			r.sortWords(keys[from:end])
		}
		from = end
	}
}

// emitRows hands the last version of each row to a sink in key order, and counts the rows and the bytes
// of their keys and values. It sorts one shard at a time, so that the records are still in the processor's cache.
func (r *run) emitRows(to rowSink) (rows, size int, err error) {
	var keys []sortKey
	for _, records := range r.shards {
		keys = keys[:0]
		for _, at := range records {
			keys = append(keys, sortKey{at: at})
		}
		r.sortRecords(keys, firstDepth)
		for i, loaded := 0, 0; i < len(keys); {
			for ; loaded < min(i+emitLead, len(keys)); loaded++ {
				r.recordAt(keys[loaded].at).warm(usualBytes)
			}
			r.slicer.countStep()
			first := r.recordAt(keys[i].at)
			last, key := first, first.key()
			for i++; i < len(keys) && keys[i].word == keys[i-1].word && bytes.Equal(r.recordAt(keys[i].at).key(), key); i++ {
				last = r.recordAt(keys[i].at)
			}
			switch {
			case !last.hasFlag(flagDeleted):
				err = to.set(key, last.value())
			case first.hasFlag(flagCreated):
				continue // created and deleted within this run
			default:
				err = to.delete(key)
			}
			if err != nil {
				return rows, size, err
			}
			rows++
			size += last.size() - headerBytes
		}
	}
	return rows, size, nil
}

// A run is far larger than the processor's cache, so each pass over its records loads them ahead.
const (
	scanLeadBytes = 4 << 10
	sortLead      = 16 // records
	emitLead      = 6  // records

	keyedBytes = 64  // a header and a short key
	usualBytes = 512 // an order. Reading a record's size would be the miss that loading ahead is to avoid
)

// warm loads the beginning of a record into the processor's cache.
func (r record) warm(bytes int) { prefetch.Bytes(r[:min(len(r), bytes)]) }

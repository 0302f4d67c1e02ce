package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// position is an item's place in its list. It is the same on every node.
type position struct {
	rank    uint64     // 0 unless the page is sorted by rank
	time    state.Time // 0 in a page that is sorted by id
	id      []byte
	keyHash uint32
}

func (p *position) compare(other *position) int {
	switch {
	case p.rank != other.rank:
		return cmp.Compare(p.rank, other.rank)
	case p.time != other.time && p.rank != 0:
		return cmp.Compare(p.time, other.time)
	case p.time != other.time:
		return cmp.Compare(other.time, p.time)
	}
	return cmp.Or(bytes.Compare(p.id, other.id), cmp.Compare(p.keyHash, other.keyHash))
}

// candidate is an item that meets a question's conditions, as far as the index knows.
type candidate struct {
	position
	source *source
	key    []byte
	item   state.Visitable // once its rows have confirmed that
}

// search finds the first candidates after a position.
type search struct {
	byID, byRank   bool       // with neither, the newest come first
	oldest, newest state.Time // both included. If the newest come first, they close in as candidates are found
	prefix         []byte
	filters        []filter
	after, last    *position // last is set once there are enough
	wanted         int
	found          []candidate
}

// filter is the tags of which a candidate needs one.
type filter struct {
	tags []uint32 // sorted
	bits []uint64 // of each. If they are many, it is a single 0, which every entry has
}

func newSearch(l *list, q *connectors.PageQuestion, after *position, wanted int) *search {
	s := &search{byID: l.byID && !q.ByRank, byRank: q.ByRank, prefix: []byte(q.Prefix), after: after, wanted: wanted,
		oldest: cmp.Or(q.From, math.MinInt64), newest: cmp.Or(q.Until, math.MaxInt64) - 1}
	if after != nil && s.isNewestFirst() {
		s.newest = min(s.newest, after.time)
	}
	for name, values := range q.Filters {
		var f filter
		name = strings.TrimPrefix(name, operators.FilterOnly)
		for _, value := range values {
			f.tags, f.bits = append(f.tags, hashTag(name, value)), append(f.bits, bitsOf(hashTag(name, value)))
		}
		if slices.Sort(f.tags); len(values) > fewTags {
			f.bits = []uint64{0}
		}
		s.filters = append(s.filters, f)
	}
	if q.ByRank {
		s.filters = append(s.filters, filter{tags: []uint32{rankedTag}, bits: []uint64{bitsOf(rankedTag)}})
	}
	return s
}

func (s *search) isNewestFirst() bool { return !s.byID && !s.byRank }

// errNotIndexed means that a shard has come to this node since the last update.
var errNotIndexed = errors.New("a shard is not indexed yet")

// findCandidates returns those of a [Part]'s shards in order, and the time before which the list has lost items.
func (x *Index) findCandidates(l *list, shards []byte, s *search) (_ []candidate, since state.Time, _ error) {
	x.items.RLock()
	defer x.items.RUnlock()
	for _, src := range l.sources {
		for shard, has := range shards {
			if has == 0 {
				continue
			}
			if !x.indexed[shard] {
				return nil, 0, errNotIndexed
			}
			if err := src.segments[shard].err; err != nil {
				return nil, 0, fmt.Errorf("stage %s, shard %d: %w", src.stage, shard, err)
			}
			s.searchSegment(src, &src.segments[shard])
		}
	}
	s.keepFirst()
	for i := range s.found {
		s.found[i].id, s.found[i].key = bytes.Clone(s.found[i].id), bytes.Clone(s.found[i].key)
	}
	return s.found, l.since, nil
}

// searchSegment reads backwards, because the newest items are mostly the last.
func (s *search) searchSegment(src *source, g *segment) {
	for i := len(g.entries) - 1; i >= 0; i-- {
		e := &g.entries[i]
		if e.time < s.oldest || e.time > s.newest || !s.hasBits(e.tagBits) || !s.hasTags(g, e) {
			continue
		}
		key, id, _ := g.readNames(e)
		if len(id) < len(s.prefix) || !bytes.EqualFold(id[:len(s.prefix)], s.prefix) {
			continue
		}
		at := position{time: e.time, id: id, keyHash: e.keyHash}
		if s.byID {
			at.time = 0
		}
		if s.byRank {
			at.rank = g.readRank(e)
			if at.rank == 0 { // another tag has the hash of rankedTag
				continue
			}
		}
		if s.after != nil && at.compare(s.after) <= 0 || s.last != nil && at.compare(s.last) >= 0 {
			continue
		}
		if s.found = append(s.found, candidate{position: at, source: src, key: key}); len(s.found) == 2*s.wanted {
			s.keepFirst()
		}
	}
}

// fewTags is the most values of a filter that are tried on an entry's bits.
const fewTags = 24

func (s *search) hasBits(has uint64) bool {
filters:
	for i := range s.filters {
		for _, bits := range s.filters[i].bits {
			if has&bits == bits {
				continue filters
			}
		}
		return false
	}
	return true
}

func (s *search) hasTags(g *segment, e *entry) bool {
	for _, f := range s.filters {
		found := false
		for tags, _ := g.readTags(e); len(tags) > 0 && !found; tags = tags[4:] {
			_, found = slices.BinarySearch(f.tags, binary.LittleEndian.Uint32(tags))
		}
		if !found {
			return false
		}
	}
	return true
}

// keepFirst sorts the candidates, and drops those that are not wanted.
func (s *search) keepFirst() {
	slices.SortFunc(s.found, func(a, b candidate) int { return a.compare(&b.position) })
	if len(s.found) < s.wanted {
		return
	}
	s.found, s.last = s.found[:s.wanted], new(s.found[s.wanted-1].position)
	if s.isNewestFirst() {
		s.oldest = s.last.time
	}
}

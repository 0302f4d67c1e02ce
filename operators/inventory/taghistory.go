package inventory

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/operators/event"
)

// CountedTags are the tags of a balance that its past counts have read. Only counts and thefts read this row, so it is
// kept apart from the [Observation], which every sale rewrites. Each tag has five bytes, in the order of the hashes:
//
//	hash (4 bytes, big endian) | history (1)
type CountedTags struct {
	Packed []byte `v:"packed"`
}

// tagHistory has a bit for each [PastCount], the lowest for the newest. A bit is set if that count includes the tag.
type tagHistory = byte

const countedTagBytes = 5

func (t *CountedTags) count() int { return len(t.Packed) / countedTagBytes }

func (t *CountedTags) at(i int) (hash uint32, history tagHistory) {
	packed := t.Packed[i*countedTagBytes:]
	return binary.BigEndian.Uint32(packed), packed[countedTagBytes-1]
}

func (t *CountedTags) add(hash uint32, history tagHistory) {
	if history != 0 {
		t.Packed = append(binary.BigEndian.AppendUint32(t.Packed, hash), history)
	}
}

func (t *CountedTags) contains(hash uint32) bool {
	for i := range t.count() {
		if other, _ := t.at(i); other == hash {
			return true
		}
	}
	return false
}

// dropNewest takes the newest count out of each history.
func (t *CountedTags) dropNewest() (rest CountedTags) {
	for i := range t.count() {
		hash, history := t.at(i)
		rest.add(hash, history>>1)
	}
	return rest
}

// addCount returns the tags after a further count, which becomes the newest. It corrects the earlier counts in place:
// those of the whole balance, and those of the same zones.
func (t *CountedTags) addCount(hashes []byte, zones uint64, earlier pastCounts) CountedTags {
	read := make([]uint32, event.CountTagHashes(hashes))
	for i := range read {
		read[i] = event.TagHashAt(hashes, i)
	}
	slices.Sort(read)

	corrector := countCorrector{counts: earlier, zones: zones}
	next, old := CountedTags{Packed: make([]byte, 0, len(t.Packed)+countedTagBytes)}, 0
	for _, hash := range slices.Compact(read) {
		history := tagHistory(0)
		for ; old < t.count(); old++ {
			other, otherHistory := t.at(old)
			if other > hash {
				break
			} else if other == hash {
				history = otherHistory
			} else {
				next.add(other, otherHistory<<1)
			}
		}
		next.add(hash, corrector.noteTag(history)<<1|1)
	}
	for ; old < t.count(); old++ {
		hash, history := t.at(old)
		next.add(hash, history<<1)
	}
	corrector.correctCounts()
	return next
}

// countCorrector collects the tags that a count has read, and that earlier counts have not.
type countCorrector struct {
	counts pastCounts
	zones  uint64
	// By earlier count: the tags that a still earlier count had read, and the others.
	known, unknown [maxPastCounts]int64
}

// noteTag returns a tag's history with the counts that it corrects.
func (c *countCorrector) noteTag(history tagHistory) tagHistory {
	corrected := history
	for i := range c.counts {
		if zones := c.counts[i].Zones; history&(1<<i) != 0 || zones != 0 && zones != c.zones {
			continue
		}
		if corrected |= 1 << i; history>>i != 0 {
			c.known[i]++
		} else {
			c.unknown[i]++
		}
	}
	return corrected
}

// correctCounts adds the tags that were there to each count. A tag that was first read later may also have come without
// a document, so it can explain a shortfall, but is no evidence of an earlier surplus.
func (c *countCorrector) correctCounts() {
	for i := range c.counts {
		p := &c.counts[i]
		delivered := min(p.Came, c.unknown[i])
		returned := min(p.Came-delivered, c.known[i])
		p.Came -= delivered + returned
		certain, likely := c.known[i]-returned, c.unknown[i]-delivered
		if p.Zones != 0 {
			certain, likely = 0, certain+likely
		}
		p.Gap += certain
		p.Gap = max(p.Gap, min(0, p.Gap+likely))
	}
}

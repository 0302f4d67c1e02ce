package shelf

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// presenceStore keeps what each bucket last counted of an item, as its tags name it. Every change
// adds up the item's counts, so a few are one row, which needs no scan. Many have a row each.
//
// Invariant: an item is in at most one of the two tables.
type presenceStore struct {
	few  operators.Table[FewCounts]             `name:"few_present" rows:"maxRows"` // by item
	many operators.Table[event.PresenceChanged] `name:"present" rows:"maxRows"`     // by countKey
}

// FewCounts are all counts of an item, in the order of their zones, pools, roles and buckets.
type FewCounts struct {
	Counts []event.PresenceChanged `v:"counts"`
}

const maxFewCounts = 12 // fit into a row even with the longest names

func countKey(item string, e *event.PresenceChanged) string {
	return item + operators.RowKey(e.Zone, e.Pool, e.Role) + operators.RowNumber(uint64(e.Bucket))
}

func compareCounts(a, b event.PresenceChanged) int {
	return cmp.Or(strings.Compare(a.Zone, b.Zone), strings.Compare(a.Pool, b.Pool), strings.Compare(a.Role, b.Role), cmp.Compare(a.Bucket, b.Bucket))
}

// listCounts returns an item's counts in their order. They must not be changed.
func (s *presenceStore) listCounts(r operators.Reader, item string) []event.PresenceChanged {
	if row := s.few.Stored(r, item); row != nil {
		return row.Counts
	}
	if s.many.Count(r) == 0 {
		return nil
	}
	counts, _ := s.many.Page(r, item, "", maxRows)
	return counts
}

// storeCount replaces a bucket's count, or deletes it if it has no tags. The item takes the form that suits it.
func (s *presenceStore) storeCount(c operators.Context, e *event.PresenceChanged) {
	item := itemKey(e.SKU, e.GTIN)
	if c.Level() < feature.FewCounts {
		s.storeRow(c, item, e)
		return
	}
	before, wasFew := s.listCounts(c, item), s.few.Stored(c, item) != nil
	counts := replaceCount(before, e)
	switch isFew := len(counts) <= maxFewCounts; {
	case !isFew && !wasFew:
		s.storeRow(c, item, e)
	case !isFew:
		s.few.Delete(c, item)
		for i := range counts {
			s.storeRow(c, item, &counts[i])
		}
	default:
		for i := 0; !wasFew && i < len(before); i++ {
			s.many.Delete(c, countKey(item, &before[i]))
		}
		if len(counts) == 0 {
			s.few.Delete(c, item)
		} else {
			s.few.Set(c, item, FewCounts{Counts: counts})
		}
	}
}

func replaceCount(counts []event.PresenceChanged, e *event.PresenceChanged) []event.PresenceChanged {
	at, found := slices.BinarySearchFunc(counts, *e, compareCounts)
	rest := counts[at:]
	if found {
		rest = rest[1:]
	}
	if e.Tags <= 0 {
		return slices.Concat(counts[:at], rest)
	}
	return slices.Concat(counts[:at], []event.PresenceChanged{*e}, rest)
}

func (s *presenceStore) storeRow(c operators.Context, item string, e *event.PresenceChanged) {
	if e.Tags > 0 {
		s.many.Set(c, countKey(item, e), *e)
	} else {
		s.many.Delete(c, countKey(item, e))
	}
}

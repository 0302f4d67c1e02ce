package brandrecord

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// Timeline is the newest facts that have left a record's journal.
type Timeline struct {
	Brand string `v:"brand"`
	Facts string `v:"facts"` // packed
}

const (
	// No limit: it is that of any timeline, which an identifier has once more for each brand.
	maxTimeline = 100
	// fullRowBytes leaves room in a row for one more block of facts.
	fullRowBytes = 40 << 10
)

// withFacts returns the timeline with more packed facts.
func (t *Timeline) withFacts(packed string) *Timeline {
	longer := &Timeline{Brand: t.Brand}
	for _, block := range profile.PackBlocks(keepNewest(profile.AppendFacts(profile.AppendFacts(nil, t.Facts), packed))) {
		if len(longer.Facts) < fullRowBytes {
			longer.Facts += block.Facts
		}
	}
	return longer
}

// keepNewest sorts facts in place, newest first, and returns as many as a timeline has.
func keepNewest(facts []event.Fact) []event.Fact {
	slices.SortStableFunc(facts, func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Order, b.Order),
			cmp.Compare(a.Receipt, b.Receipt), cmp.Compare(a.SKU, b.SKU))
	})
	return facts[:min(len(facts), maxTimeline)]
}

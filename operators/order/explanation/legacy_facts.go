package explanation

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// The layouts of facts below feature.CompactOrders.
const (
	layoutFull   = 0  // has no mark, and never starts with a negative number
	layoutSparse = -1 // from feature.SparseFacts on; see [factWriter.writeLegacyTerms]
)

func legacyLayout(level uint8) int64 {
	if level < feature.SparseFacts {
		return layoutFull
	}
	return layoutSparse
}

type legacyTerms [9]int64

// writeLegacyTerms writes the next item of a list. Sparse facts hold a bit mask of the terms that
// differ from the last item, then the differences.
func (f *factWriter) writeLegacyTerms(last *legacyTerms, now ...int64) {
	if f.layout == layoutFull {
		for _, n := range now {
			f.writeInt(n)
		}
		return
	}
	var changed int64
	for i, n := range now {
		changed |= flagIf(n != last[i], 1<<i)
	}
	f.writeInt(changed)
	for i, n := range now {
		if n != last[i] {
			f.writeInt(n - last[i])
			last[i] = n
		}
	}
}

func (k *factReader) readLegacyTerms(last *legacyTerms, count int) []int64 {
	t, changed := last[:count], int64(-1)
	if k.layout == layoutSparse {
		changed = k.readInt()
	} else {
		clear(t)
	}
	for i := range t {
		if changed>>i&1 == 1 {
			t[i] += k.readInt()
		}
	}
	return t
}

func (f *factWriter) writeLegacyNames(places []sourcing.Place, listed []int) {
	for _, k := range listed {
		f.writeString(places[k].Location)
	}
}

func (f *factWriter) writeLegacyPlaces(places []sourcing.Place, candidates []sourcing.Candidate, listed []int, chosen int) {
	var last legacyTerms
	for i, k := range listed {
		p := &places[k]
		f.writeLegacyTerms(&last, p.Metres, int64(p.Shipping), int64(p.Distance), int64(p.CapacityPrice), int64(p.Handling), int64(p.Risk),
			candidates[k].Fills, p.Free, flagIf(i < chosen, 1))
		f.writeString(p.Why)
	}
}

func (k *factReader) readLegacyPlaces(places []PlaceTerms) {
	var last legacyTerms
	for i := range places {
		t, n := &places[i], k.readLegacyTerms(&last, 9)
		t.Metres, t.Shipping, t.Distance = n[0], state.Decimal(n[1]), state.Decimal(n[2])
		t.Capacity, t.Handling, t.Acceptance = state.Decimal(n[3]), state.Decimal(n[4]), state.Decimal(n[5])
		t.Fills, t.Free, t.Chosen = n[6], n[7], n[8] == 1
		t.Why = k.readString()
	}
}

// writeLegacyOffers writes "" for the pool of the offer before.
func (f *factWriter) writeLegacyOffers(places []sourcing.Place, offers []sourcing.Offer, taken []takenUnits) {
	var last legacyTerms
	for i, o := range offers {
		at, pool, units := o.At, o.At.Pool, int64(0)
		if i > 0 && pool == offers[i-1].At.Pool {
			pool = ""
		}
		if i < len(taken) {
			units = taken[i].units
		}
		f.writePlaceRef(places[o.Place].Listed, at.Location)
		f.writeString(pool)
		f.writeLegacyTerms(&last, at.OnHand, at.Reserved, at.Withheld, at.SafetyStock, at.ATP, doubtOf(at), units)
		f.writeString(o.Why)
	}
}

func (k *factReader) readLegacyOffers(offers []LineOffered, places []PlaceTerms) {
	last, pool := legacyTerms{}, ""
	for i := range offers {
		o := &offers[i]
		o.Location, o.Pool = k.readPlaceRef(places), cmp.Or(k.readString(), pool)
		n := k.readLegacyTerms(&last, 7)
		o.OnHand, o.Reserved, o.Withheld, o.Safety, o.ATP = n[0], n[1], n[2], n[3], n[4]
		o.Confidence, o.Taken, o.Why = state.One-state.Decimal(n[5]), n[6], k.readString()
		pool = o.Pool
	}
}

// listLegacyPlaces ranks the plans, and leaves the places in the order in which they are shown.
func (w *Writer) listLegacyPlaces(m *sourcing.Market, result *sourcing.Choice) []int {
	m.RankPlans()
	return w.pickPlaces(m.Places, result)
}

// mayOmitLegacySplit is for the levels that compare only sets of up to three of the best places.
func mayOmitLegacySplit(m *sourcing.Market, result *sourcing.Choice) bool {
	const mostCompared = 3 // places of a set
	hasFewUnits := m.Decimals == 0 && m.Wanted <= sourcing.MaxExactUnits
	places := len(result.Best.Places)
	return !hasFewUnits && (places > mostCompared || places > 1 && result.Suppliers > sourcing.MaxCandidates)
}

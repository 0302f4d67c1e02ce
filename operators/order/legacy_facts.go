package order

import (
	"cmp"

	"anabranch.dev/state"
)

// The layouts of facts below [leanLevel].
const (
	layoutFull   = 0  // has no mark, and never starts with a negative number
	layoutSparse = -1 // from feature level 3 on; see [factWriter.writeLegacyTerms]
)

func legacyLayout(level uint8) int64 {
	if level < 3 {
		return layoutFull
	}
	return layoutSparse
}

type legacyTerms [9]int64

// writeLegacyTerms writes the next item of a list. Sparse facts hold a bit mask of the terms that
// differ from the last item, then the differences.
func (f *factWriter) writeLegacyTerms(now ...int64) {
	if f.layout == layoutFull {
		for _, n := range now {
			f.writeInt(n)
		}
		return
	}
	var changed int64
	for i, n := range now {
		changed |= flagIf(n != f.legacy[i], 1<<i)
	}
	f.writeInt(changed)
	for i, n := range now {
		if n != f.legacy[i] {
			f.writeInt(n - f.legacy[i])
			f.legacy[i] = n
		}
	}
}

func (k *factReader) readLegacyTerms(count int) []int64 {
	t, changed := k.legacy[:count], int64(-1)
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

func (f *factWriter) writeLegacyPlace(p *placeInfo, fills int64, chosen bool) {
	f.writeLegacyTerms(p.metres, int64(p.shipping), int64(p.distance), int64(p.capacityPrice), int64(p.handling), int64(p.risk),
		fills, p.free, flagIf(chosen, 1))
	f.writeString(p.why)
}

func (k *factReader) readLegacyPlace(t *PlaceTerms) {
	n := k.readLegacyTerms(9)
	t.Metres, t.Shipping, t.Distance = n[0], state.Decimal(n[1]), state.Decimal(n[2])
	t.Capacity, t.Handling, t.Acceptance = state.Decimal(n[3]), state.Decimal(n[4]), state.Decimal(n[5])
	t.Fills, t.Free, t.Chosen = n[6], n[7], n[8] == 1
	t.Why = k.readString()
}

// writeLegacyOffer writes "" for the pool of the offer before.
func (f *factWriter) writeLegacyOffer(o *offer, listed, taken int64) {
	at := o.at
	f.writePlaceRef(listed, at.Location)
	if at.Pool == f.pool {
		f.writeString("")
	} else {
		f.writeString(at.Pool)
	}
	f.pool = at.Pool
	f.writeLegacyTerms(at.OnHand, at.Reserved, at.Withheld, at.SafetyStock, at.ATP, doubtOf(at), taken)
	f.writeString(o.why)
}

func (k *factReader) readLegacyOffer(places []PlaceTerms) LineOffered {
	o := LineOffered{Location: k.readPlaceRef(places), Pool: cmp.Or(k.readString(), k.pool)}
	n := k.readLegacyTerms(7)
	o.OnHand, o.Reserved, o.Withheld, o.Safety, o.ATP = n[0], n[1], n[2], n[3], n[4]
	o.Confidence, o.Taken, o.Why = state.One-state.Decimal(n[5]), n[6], k.readString()
	k.pool = o.Pool
	return o
}

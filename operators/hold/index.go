package hold

import "anabranch.dev/operators"

// The index of decided claims serves only to take units back, which most resources never do. So from
// feature level 6 on it is empty until then. It is built in steps, which bounds the work of a call.
//
// Invariant: an index that is neither empty nor being built is complete.
const (
	lazyIndexLevel = 6
	maxIndexStep   = 512 // claims
)

// IndexProgress is the row of a book whose index is being built.
type IndexProgress struct {
	Next string `v:"next"` // key of the first claim that may be missing
}

// isIndexed reports whether a claim that is decided now must enter the index.
func (b *Book) isIndexed(c operators.Context) bool {
	return c.Level() < lazyIndexLevel || b.decided.Count(c) > 0 || b.indexing.Count(c) > 0
}

func (b *Book) indexClaim(c operators.Context, key string, number int64, sums []placeSum) {
	for _, s := range sums {
		b.decided.Set(c, decidedKey(s.at, number), Pointer{Claim: key})
	}
}

// extendIndex takes the next step of building the index, if one is needed, and reports whether the
// index is complete.
func (b *Book) extendIndex(c operators.Context) (complete bool) {
	progress, begun := b.indexing.Get(c, "")
	if !begun && b.isIndexed(c) {
		return true
	}
	seen := 0
	b.claims.scan(c, progress.Next, func(key string, claim Claim) bool {
		if seen++; seen > maxIndexStep {
			b.indexing.Set(c, "", IndexProgress{Next: key})
			return false
		}
		if claim.State == Decided {
			b.indexClaim(c, key, claim.Number, sumParts(nil, claim.Parts))
		}
		return true
	})
	if seen <= maxIndexStep {
		b.indexing.Delete(c, "")
	}
	return seen <= maxIndexStep
}

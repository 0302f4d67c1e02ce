package hold

import "anabranch.dev/operators"

// The index of decided claims serves only to take units back, which most resources never do. So from
// feature level 6 on it is either complete or empty. It is built when units must be taken back, and
// when a resource reaches maxUnindexed claims with a row each, which bounds the work of building it.
const (
	lazyIndexLevel = 6
	maxUnindexed   = 256
)

// isIndexed reports whether a claim that is decided now must enter the index.
func (b *Book) isIndexed(c operators.Context) bool {
	return c.Level() < lazyIndexLevel || b.decided.Count(c) > 0 || b.claims.many.Count(c) >= maxUnindexed
}

func (b *Book) indexClaim(c operators.Context, key string, number int64, sums []placeSum) {
	for _, s := range sums {
		b.decided.Set(c, decidedKey(s.at, number), Pointer{Claim: key})
	}
}

func (b *Book) storeClaim(c operators.Context, key string, claim *Claim) {
	if b.claims.write(c, key, claim) && b.claims.many.Count(c) == maxUnindexed {
		b.ensureIndex(c)
	}
}

func (b *Book) ensureIndex(c operators.Context) {
	if b.decided.Count(c) > 0 || b.claims.many.Count(c) > maxUnindexed {
		return // with more claims, an empty index is complete
	}
	b.claims.scan(c, "", func(key string, claim Claim) bool {
		if claim.State == Decided {
			b.indexClaim(c, key, claim.Number, sumParts(nil, claim.Parts))
		}
		return true
	})
}

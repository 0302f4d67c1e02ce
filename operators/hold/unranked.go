package hold

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Orders sent no ranks below feature.ShortfallRanks. A claim from that time looks like an unpicked delivery, but it may
// belong to a ready pickup. A shortfall therefore asks for the ranks of all such claims at its place, and then
// chooses as it would in a new cluster.

// rankedFlag is a bit in [Claim.Number]. An upgraded cluster sets it once a claim's rank is known: at a grant after the
// upgrade, or with the order's answer. The flag needs no further row or field, and the index lists the claims without
// it last within each rank. [Book.ListClaims] removes it.
const rankedFlag = 1 << 33

// findRankedFlag returns rankedFlag, or 0 in a cluster that has no ranks yet or has always had them.
func findRankedFlag(c operators.Context) int64 {
	if c.Level() < feature.ShortfallRanks || operators.IsFoundedSince(c, feature.ShortfallRanks) {
		return 0
	}
	return rankedFlag
}

// listUnranked returns up to limit decided claims of a place whose rank is unknown. The index must be complete.
// A cart's rank follows from its name, so carts are not listed.
func (b *Book) listUnranked(c operators.Context, at Place, limit int) (claims []Claim) {
	if findRankedFlag(c) == 0 {
		return nil
	}
	for rank := event.RankMovable; rank <= event.RankCalled && len(claims) < limit; rank++ {
		prefix := string(appendRankPrefix(at, rank))
		from := prefix + operators.RowNumber(^uint64(rankedFlag-1))
		b.decided.ScanFrom(c, prefix, from, func(_ string, p *Pointer) bool {
			claims = append(claims, b.readDecided(c, p.Claim))
			return len(claims) < limit
		})
	}
	return claims
}

// RankOldClaim stores the ranks that a shortfall has asked for. It lowers no rank, because the order may have sent a
// higher one since the upgrade. It does nothing if the claim has ended or was ranked before.
func (b *Book) RankOldClaim(c operators.Context, e *event.RankAnswered) {
	key := claimKey(e.Request.Order, e.Request.Attempt)
	claim, isOpen := b.claims.read(c, key)
	if !isOpen || claim.State != Decided || claim.Number&rankedFlag != 0 {
		return
	}
	sums, isIndexed := sumParts(nil, claim.Parts), b.isIndexed(c)
	for _, s := range sums {
		b.unindexClaim(c, s.at, &claim)
	}
	claim.Number |= rankedFlag
	claim.Ranks = slices.Clone(claim.Ranks)
	for _, r := range e.Ranks {
		switch i := locateRank(claim.Ranks, r.Location); {
		case r.Rank <= claim.findRank(r.Location):
		case i >= 0:
			claim.Ranks[i] = r
		default:
			claim.Ranks = append(claim.Ranks, r)
		}
	}
	if isIndexed {
		b.indexClaim(c, key, &claim, sums)
	}
	b.claims.write(c, key, &claim)
}

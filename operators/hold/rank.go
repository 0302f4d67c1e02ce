package hold

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A claim has a rank at each location, which says how much its order would lose with the units. Most claims have a
// default rank, which follows from their name and is not stored.
//
// The index of decided claims sorts the claims of a place by rank, and within a rank the newest first:
//
//	location | pool | one letter for the rank, from "g" on | inverted number (16 hexadecimal digits)
//
// A row that was written below feature.ShortfallRanks has no letter. It therefore sorts before all ranked rows of its
// place, where the next shortfall finds and replaces it.

// findRank returns the claim's rank at a location.
func (c *Claim) findRank(location string) int64 {
	if i := locateRank(c.Ranks, location); i >= 0 {
		return c.Ranks[i].Rank
	}
	switch {
	case c.Attempt > event.ConsignmentClaims:
		return event.RankPicking
	case strings.HasPrefix(c.Order, event.ReservationPrefix):
		return event.RankCart
	}
	return event.RankMovable
}

func locateRank(ranks []event.HoldRank, location string) int {
	return slices.IndexFunc(ranks, func(r event.HoldRank) bool { return r.Location == location })
}

// keepsRank reports whether a new rank changes nothing. The rank of picked units never falls, because reports of
// picking may arrive in any order.
func (c *Claim) keepsRank(r event.HoldRank) bool {
	old := c.findRank(r.Location)
	return r.Rank == old || r.Rank < old && old >= event.RankPicking
}

// rankParts gives one rank to all locations of some parts.
func rankParts(parts []event.HoldPart, rank int64) (ranks []event.HoldRank) {
	for i := range parts {
		if locateRank(ranks, parts[i].Location) < 0 {
			ranks = append(ranks, event.HoldRank{Location: parts[i].Location, Rank: rank})
		}
	}
	return ranks
}

// RankHold changes the ranks of an open claim.
func (b *Book) RankHold(c operators.Context, e *event.HoldRanked) {
	if len(e.Ranks) == 1 && e.Ranks[0].Rank >= event.RankPicking && !b.isIndexed(c) { // most reports of picking
		if isDone := b.claims.raiseRank(c, e.Order, e.Attempt, e.Ranks[0]); isDone {
			return
		}
	}
	key := claimKey(e.Order, e.Attempt)
	before, isOpen := b.claims.read(c, key)
	if !isOpen {
		return
	}
	changed := e.Ranks
	if slices.ContainsFunc(changed, before.keepsRank) {
		changed = slices.DeleteFunc(slices.Clone(changed), before.keepsRank)
	}
	if len(changed) == 0 {
		return
	}
	claim := before
	claim.Ranks = slices.Clip(changed)
	for _, r := range before.Ranks {
		if locateRank(changed, r.Location) < 0 {
			claim.Ranks = append(claim.Ranks, r)
		}
	}
	if claim.State == Decided && b.isIndexed(c) {
		isKept := func(s placeSum) bool { return locateRank(changed, s.at.Location) < 0 }
		sums := slices.DeleteFunc(sumParts(nil, claim.Parts), isKept)
		for _, s := range sums {
			b.unindexClaim(c, s.at, &before)
		}
		b.indexClaim(c, key, &claim, sums)
	}
	b.claims.write(c, key, &claim)
}

// indexKey returns the row with which a decided claim enters the index of a place.
func indexKey(c operators.Context, at Place, claim *Claim) string {
	if c.Level() < feature.ShortfallRanks {
		return unrankedKey(at, claim.Number)
	}
	return string(operators.AppendRowNumber(appendRankPrefix(at, claim.findRank(at.Location)), ^uint64(claim.Number)))
}

func appendRankPrefix(at Place, rank int64) []byte {
	return append(at.appendKey(make([]byte, 0, operators.RowKeyBytes)), 'f'+byte(rank))
}

func unrankedKey(at Place, number int64) string {
	return string(operators.AppendRowNumber(at.appendKey(make([]byte, 0, operators.RowKeyBytes)), ^uint64(number)))
}

// unindexClaim removes a decided claim from the index of a place, whichever form its row has.
func (b *Book) unindexClaim(c operators.Context, at Place, claim *Claim) {
	if c.Level() >= feature.ShortfallRanks {
		if b.decided.Count(c) == 0 {
			return
		}
		b.decided.Delete(c, indexKey(c, at, claim))
	}
	b.decided.Delete(c, unrankedKey(at, claim.Number))
}

// rankOldRows replaces up to [maxIndexStep] index rows of a place that have no rank. It reports whether none is left.
func (b *Book) rankOldRows(c operators.Context, at Place) (isComplete bool) {
	prefix := at.Key() + "f" // the first digit of every inverted number
	rows := b.decided.FirstKeys(c, prefix, maxIndexStep+1)
	for _, row := range rows[:min(len(rows), maxIndexStep)] {
		pointer, _ := b.decided.Get(c, row)
		claim := b.readDecided(c, pointer.Claim)
		b.decided.Delete(c, row)
		b.decided.Set(c, indexKey(c, at, &claim), pointer)
	}
	return len(rows) <= maxIndexStep
}

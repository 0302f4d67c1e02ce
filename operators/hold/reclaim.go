package hold

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Shortfall says how many reserved units are missing at a place.
type Shortfall struct {
	At    Place
	Units int64

	// CountElsewhere returns how many of the wanted units other locations could promise instead.
	CountElsewhere func(location string, wanted int64) int64
	elsewhere      int64 // those of them that no losing order has used up

	// Unranked is set by [Book.ReclaimUnits] if claims from before an upgrade need [Book.RankOldClaim] first.
	// No units are taken then, and each listed claim counts against the budget.
	Unranked []Claim
}

// ReclaimUnits takes the missing units back from the decided holds that lose least, and calls fn with each claim and
// the parts that it has lost, last line first. At most budget claims are touched. A step of building the index uses
// up the budget, unless it is the last step.
//
// It returns the rest of the budget, and leaves the units that are still missing in s. With budget left and no
// unranked claims, undecided holds cover those units, which are reclaimed when the holds are decided.
func (b *Book) ReclaimUnits(c operators.Context, r Resource, s *Shortfall, budget int,
	fn func(claim *Claim, lost []event.HoldPart)) int {
	isRanked := c.Level() >= feature.ShortfallRanks
	if budget == 0 || !b.extendIndex(c) || isRanked && !b.rankOldRows(c, s.At) {
		return 0
	}
	s.Unranked = b.listUnranked(c, s.At, budget)
	if len(s.Unranked) > 0 {
		return budget - len(s.Unranked)
	}
	if isRanked {
		s.elsewhere = s.CountElsewhere(s.At.Location, s.Units)
	}
	for ; s.Units > 0 && budget > 0; budget-- {
		key := firstClaim(c, b.decided, s.At)
		if key == "" {
			break
		}
		claim, units := b.readDecided(c, key), s.Units
		if isRanked {
			claim, units = b.chooseLoser(c, r, s, claim)
		}
		if units <= 0 {
			break
		}
		before, rank := claim, claim.findRank(s.At.Location)
		lost := b.removeParts(c, r, &claim, listLastParts(&claim, s.At, units))
		for _, p := range lost {
			s.Units -= p.Quantity
			if rank != event.RankCart { // an order is sourced again before a cart
				s.elsewhere -= p.Quantity
			}
		}
		fn(&before, lost)
	}
	return budget
}

// chooseLoser returns the claim that loses units next, and the most units that it may lose. first is the first claim
// in the index of the place.
func (b *Book) chooseLoser(c operators.Context, r Resource, s *Shortfall, first Claim) (loser Claim, units int64) {
	loser = first
	if lowest := first.findRank(s.At.Location); lowest != event.RankCart && s.elsewhere <= 0 {
		// No order is known to have a replacement, so all unpicked orders lose the same, and the newest goes first.
		for rank := lowest + 1; rank < event.RankPicking; rank++ {
			if _, p := operators.Seek(c, b.decided, string(appendRankPrefix(s.At, rank)), ""); p != nil {
				if other := b.readDecided(c, p.Claim); other.Number > loser.Number {
					loser = other
				}
			}
		}
	}
	if loser.findRank(s.At.Location) > event.RankMovable { // an order that is still deciding loses less
		return loser, s.Units - r.Marks(s.At).Undecided
	}
	return loser, s.Units
}

// readDecided returns a claim that the index names.
func (b *Book) readDecided(c operators.Context, key string) Claim {
	claim, isOpen := b.claims.read(c, key)
	if !isOpen || claim.State != Decided {
		panic("hold: the index names a claim that is not decided")
	}
	return claim
}

// listLastParts returns up to some units of a claim at a place, last line first.
func listLastParts(claim *Claim, at Place, units int64) (parts []event.HoldPart) {
	for i := len(claim.Parts) - 1; i >= 0 && units > 0; i-- {
		p := claim.Parts[i]
		if (Place{p.Location, p.Pool}) == at && p.Quantity > 0 {
			p.Quantity = min(p.Quantity, units)
			units -= p.Quantity
			parts = append(parts, p)
		}
	}
	return parts
}

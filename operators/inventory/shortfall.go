package inventory

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// FirstRank is kept for each shelf of an upgraded cluster at which an order has sent a rank. Orders sent no ranks before
// the upgrade, so an earlier claim without a rank may be that of a ready pickup.
type FirstRank struct {
	LastOld int64 `v:"last_old"` // the number of the shelf's last claim at that time
}

// rankHold records how much an order would lose in a shortfall. It changes no shelf.
func (o *Operator) rankHold(c operators.Context, e *event.HoldRanked) error {
	o.book.RankHold(c, e)
	if !operators.IsFoundedSince(c, feature.ShortfallRanks) {
		o.beginTxn(c).noteFirstRanks(o.book.ListParts(c, e.Order, e.Attempt))
	}
	return nil
}

// noteFirstRanks follows the arrival of a rank in an upgraded cluster.
func (tx *txn) noteFirstRanks(parts []event.HoldPart) {
	for _, p := range parts {
		if at := (hold.Place{Location: p.Location, Pool: p.Pool}); tx.o.firstRanks.Stored(tx.c, at.Key()) == nil {
			tx.o.firstRanks.Set(tx.c, at.Key(), FirstRank{LastOld: tx.Marks(at).Last})
		}
	}
}

// reclaimer revokes reservations whose units are gone.
type reclaimer struct{ *txn }

// stepReclaimed is small because each order that loses units may be decided again within the same message.
//
// Limit (stock): Orders whose reservations are revoked per step after a stock shortfall.
// Beyond (steps): The rest follow immediately.
const stepReclaimed = 32

// reclaimShortfalls takes reservations back where less is on hand than is reserved.
func (rc reclaimer) reclaimShortfalls() {
	for i := 0; i < len(rc.shelves); i++ {
		if row := &rc.shelves[i].row; row.Marks.Reserved > row.OnHand {
			rc.reclaimShelves()
			return
		}
	}
}

func (rc reclaimer) reclaimShelves() {
	budget, isRanked := limitsOf(rc.c).reclaimed, rc.c.Level() >= feature.ShortfallRanks
	var found []*event.ShortfallFound
	noteLoss := func(claim *hold.Claim, parts []event.HoldPart) {
		found = append(found, rc.describeShortfall(claim, parts))
	}
	for i := 0; i < len(rc.shelves); i++ {
		sh := rc.shelves[i]
		short := sh.row.Marks.Reserved - sh.row.OnHand
		if short <= 0 {
			continue
		}
		s := hold.Shortfall{At: sh.at, Units: short}
		if budget > 0 && isRanked {
			first, _ := rc.o.firstRanks.Get(rc.c, sh.at.Key())
			s.Elsewhere, s.LastOld = rc.countElsewhere(sh.at.Location, short), first.LastOld
		}
		if budget, short = rc.o.book.ReclaimUnits(rc.c, rc.txn, s, budget, noteLoss); budget == 0 && short > 0 {
			sh.unfinished = true
		}
	}
	if isRanked { // the order that loses most gets the first chance of a replacement
		slices.Reverse(found)
	}
	for _, e := range found {
		rc.o.Shortfall.Emit(rc.c, e.Order, e)
	}
}

func (rc reclaimer) describeShortfall(claim *hold.Claim, parts []event.HoldPart) *event.ShortfallFound {
	left := sumUnits(claim.Parts) - sumUnits(parts)
	if claim.Attempt > event.ConsignmentClaims { // such a claim grows, but its order tells shortfalls apart by what is left
		if t, _ := rc.o.transfers.Get(rc.c, event.NameConsignment(claim.Order, claim.Attempt)); t.Earmark != nil {
			left += sumUnits(t.Earmark.Lines)
		}
	}
	return &event.ShortfallFound{Order: claim.Order, Attempt: claim.Attempt, SKU: rc.c.Key(), Left: left, Parts: parts}
}

// Limit (stock): Stock pools that a shortfall checks for replacement units.
// Beyond (forgets unchecked_pools): The SKU is assumed to be available elsewhere, so an unpicked delivery loses its
// units before an unpicked pickup. The metric counts the shortfalls that reach the limit without finding enough units.
const maxCheckedShelves = 256

// countElsewhere returns how many of the wanted units other locations could promise.
func (rc reclaimer) countElsewhere(location string, wanted int64) (units int64) {
	seen := 0
	rc.o.shelves.Scan(rc.c, "", func(_ string, row *Shelf) bool {
		if seen++; seen > maxCheckedShelves {
			operators.CountForgotten(rc.c, "unchecked_pools", 1)
			units = wanted
			return false
		}
		if sh := rc.loadedShelf(row.place()); sh != nil {
			row = &sh.row
		}
		if row.Location != location {
			units += rc.finder.publishedATP(row)
		}
		return units < wanted
	})
	return min(units, wanted)
}

// mayStayOverbooked reports whether a shelf's shortfall may wait for its undecided holds; see [hold.Book.ReclaimUnits].
func (rc reclaimer) mayStayOverbooked(s *Shelf) bool {
	return rc.c.Level() >= feature.ShortfallRanks && s.Marks.Reserved-s.Marks.Undecided <= s.OnHand
}

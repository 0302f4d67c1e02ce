package inventory

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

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
		if sh := rc.shelves[i]; sh.row.Marks.Reserved > sh.row.OnHand || sh.before.Marks.Reserved > sh.before.OnHand {
			rc.reclaimShelves()
			return
		}
	}
}

func (rc reclaimer) reclaimShelves() {
	budget, isRanked := limitsOf(rc.c).reclaimed, rc.c.Level() >= feature.ShortfallRanks
	var found []*event.ShortfallFound
	needsRanks := false
	noteLoss := func(claim *hold.Claim, parts []event.HoldPart) {
		found = append(found, rc.describeShortfall(claim, parts))
	}
	for i := 0; i < len(rc.shelves); i++ {
		sh := rc.shelves[i]
		s := hold.Shortfall{At: sh.at, Units: sh.row.Marks.Reserved - sh.row.OnHand, CountElsewhere: rc.countElsewhere}
		if s.Units <= 0 {
			rc.endRankWait(sh)
			continue
		}
		if retryAt, isOpen := rc.findOpenRequests(sh); isOpen {
			rc.scheduleRetry(sh, retryAt) // other work on the shelf may have used up the timer
			continue
		}
		budget = rc.o.book.ReclaimUnits(rc.c, rc.txn, &s, budget, noteLoss)
		switch {
		case len(s.Unranked) > 0:
			needsRanks = true
			rc.requestRanks(sh, s.Unranked)
		case budget == 0 && s.Units > 0 && needsRanks: // another shelf's requests have used up the budget
			rc.postponeRequests(sh)
		case budget == 0 && s.Units > 0:
			sh.unfinished = true
		default:
			rc.endRankWait(sh)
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

// mayStayOverbooked reports whether a shelf's shortfall may wait for its undecided holds, or for ranks;
// see [hold.Book.ReclaimUnits].
func (rc reclaimer) mayStayOverbooked(s *Shelf) bool {
	return rc.c.Level() >= feature.ShortfallRanks &&
		(s.Marks.Reserved-s.Marks.Undecided <= s.OnHand || rc.o.openRanking().awaitsRanks(rc.c, s.place()))
}

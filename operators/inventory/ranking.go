package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// ranking receives the ranks of claims, which decide who loses units in a shortfall.
type ranking struct{ o *Operator }

func (o *Operator) openRanking() ranking { return ranking{o} }

// rankHold records how much an order would lose in a shortfall. It changes no shelf.
func (rk ranking) rankHold(c operators.Context, e *event.HoldRanked) error {
	rk.o.book.RankHold(c, e)
	return nil
}

// RankWait exists while a shelf's shortfall finds out the ranks of claims from before an upgrade.
// Until then, the shelf has more units reserved than on hand.
type RankWait struct {
	Open    int64      `v:"open"`     // requests without an answer; 0 until the next step sends more
	RetryAt state.Time `v:"retry_at"` // when those requests are repeated
}

// rankRetry is needed because a recovery of the order's group can lose a request or its answer.
const rankRetry = state.Minute

// requestRanks asks orders for the ranks of old claims. An answer leaves further requests to the next step, so that one
// event cannot cause a request for every claim of the shelf.
func (rc reclaimer) requestRanks(sh *shelf, claims []hold.Claim) {
	if sh.hasGotRank {
		rc.postponeRequests(sh)
		return
	}
	for _, claim := range claims {
		rc.o.AskRank.Emit(rc.c, claim.Order, &event.RankRequested{
			Order: claim.Order, Attempt: claim.Attempt, SKU: rc.c.Key(), Location: sh.at.Location, Pool: sh.at.Pool,
		})
	}
	wait := RankWait{Open: int64(len(claims)), RetryAt: rc.c.LogTime() + rankRetry}
	rc.o.rankWaits.Set(rc.c, sh.at.Key(), wait)
	rc.scheduleRetry(sh, wait.RetryAt)
}

// postponeRequests lets the shelf wait for the next step.
func (rc reclaimer) postponeRequests(sh *shelf) {
	rc.o.rankWaits.Set(rc.c, sh.at.Key(), RankWait{})
	sh.unfinished = true
}

// takeRank continues the shortfall that has asked for the rank.
func (rk ranking) takeRank(c operators.Context, e *event.RankAnswered) error {
	o := rk.o
	o.book.RankOldClaim(c, e)
	at := hold.Place{Location: e.Request.Location, Pool: e.Request.Pool}
	wait, isWaiting := o.rankWaits.Get(c, at.Key())
	if !isWaiting {
		return nil
	}
	wait.Open = max(0, wait.Open-1)
	o.rankWaits.Set(c, at.Key(), wait)
	tx := o.beginTxn(c)
	tx.loadShelf(at).hasGotRank = true
	return tx.commit()
}

// findOpenRequests reports whether the shelf's shortfall still waits for answers, and until when.
func (rc reclaimer) findOpenRequests(sh *shelf) (retryAt state.Time, isOpen bool) {
	if !rc.o.rankWaits.HasRows(rc.c) {
		return 0, false
	}
	wait, _ := rc.o.rankWaits.Get(rc.c, sh.at.Key())
	return wait.RetryAt, wait.Open > 0 && wait.RetryAt > rc.c.LogTime()
}

func (rc reclaimer) scheduleRetry(sh *shelf, at state.Time) {
	rc.o.resumeSteps.Set(rc.c, sh.at.Key(), at)
}

// postponeShortfall leaves the shelf's shortfall to the next step, or to the answers that it waits for.
func (rc reclaimer) postponeShortfall(sh *shelf) {
	if retryAt, isOpen := rc.findOpenRequests(sh); isOpen {
		rc.scheduleRetry(sh, retryAt)
		return
	}
	sh.unfinished = true
}

// endRankWait leaves the timer of the retry, which then finds nothing to do.
func (rc reclaimer) endRankWait(sh *shelf) {
	if rc.o.openRanking().awaitsRanks(rc.c, sh.at) {
		rc.o.rankWaits.Delete(rc.c, sh.at.Key())
	}
}

func (rk ranking) awaitsRanks(r operators.Reader, at hold.Place) bool {
	return rk.o.rankWaits.HasRows(r) && rk.o.rankWaits.Stored(r, at.Key()) != nil
}

// anticipateShortfall publishes a waiting shelf as it will be. The units are certain to be taken back, and only the
// losing orders are still open.
func (rk ranking) anticipateShortfall(r operators.Reader, level *event.StockLevel) {
	if level.Reserved > level.OnHand && rk.awaitsRanks(r, hold.Place{Location: level.Location, Pool: level.Pool}) {
		level.Reserved = level.OnHand
	}
}

package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A customer often responds to an offer under another identifier, for example by opening an account at the checkout.
// That purchase reaches another customer id, and the two ids merge only afterwards. So after a merge, the recent
// purchases of the merged profile are applied to the offers of all its ids. Applying a purchase twice changes nothing.

// recallPurchases returns the purchases in a trigger's profile that may concern an offer which is still kept.
func recallPurchases(c operators.Context, e *event.ActionTriggered) (purchases []event.OffersEnded) {
	oldest := c.LogTime() - AlertsKept
	if e.Portrait.Purchases == 0 || e.Portrait.Last < oldest {
		return nil
	}
	e.CompletePortrait(&operators.Scratch[txn](c).ranking)
	for i := range e.Portrait.Bought { // the newest is the first
		x := &e.Portrait.Bought[i]
		if x.LastBought < oldest {
			break
		}
		if len(purchases) == 0 || purchases[len(purchases)-1].Bought != x.LastBought {
			purchases = append(purchases,
				event.OffersEnded{Reason: OutcomeBought, Causes: e.Causes, Bought: x.LastBought, IsRecalled: true})
		}
		last := &purchases[len(purchases)-1]
		last.SKUs = append(last.SKUs, x.SKU)
	}
	return purchases
}

// isRecalledFromBefore reports whether e is a recalled purchase that was made no later than a time.
func isRecalledFromBefore(e *event.OffersEnded, t state.Time) bool {
	return e.IsRecalled && e.Bought <= t
}

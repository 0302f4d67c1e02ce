package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A customer often responds to an offer under another identifier, for example by opening an account at the checkout.
// That purchase reaches another customer id, and the two ids merge only afterwards. So after a merge, the recent
// purchases of the merged profile are applied to the offers of all its ids. Applying a purchase twice changes nothing.

// maxRecalled is how many SKUs a profile lists with their purchase time.
//
// Limit (customers): SKUs whose last purchase is applied to offers after a customer merge.
// Beyond (forgets merged_purchases): A purchase of an older SKU, or an SKU's earlier purchase, is no response to an
// offer that was made under another customer id. The metric is an upper bound: it also counts every SKU with a purchase
// in the last seven days and several units in total.
const maxRecalled = event.MaxInterests

// recallPurchases returns the purchases in a trigger's profile that may concern an offer which is still kept. They are
// in the order of their times, because an offer that one purchase has withdrawn takes no other as its response.
func recallPurchases(c operators.Context, e *event.ActionTriggered) (purchases []event.OffersEnded) {
	oldest := c.LogTime() - AlertsKept
	if e.Portrait.Purchases == 0 || e.Portrait.Last < oldest {
		return nil
	}
	e.CompletePortrait(&operators.Scratch[txn](c).ranking)
	operators.CountForgotten(c, "merged_purchases", countUnrecalled(&e.Portrait, oldest))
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
	slices.Reverse(purchases)
	return purchases
}

// countUnrecalled returns how many SKUs may have a purchase since a time that the profile does not list.
func countUnrecalled(p *event.CustomerProfile, oldest state.Time) (n int) {
	for i := range p.Bought {
		if p.Bought[i].LastBought >= oldest && p.Bought[i].Bought > 1 {
			n++
		}
	}
	if len(p.Bought) == maxRecalled && p.Bought[maxRecalled-1].LastBought < oldest {
		return n // the unlisted purchases are older still
	}
	for i := range len(p.Earlier) / event.EarlierPurchaseBytes {
		if event.ReadEarlierPurchase(p.Earlier, i).Time() >= oldest {
			n++
		}
	}
	return n
}

// isRecalledFromBefore reports whether e is a recalled purchase that was made no later than a time.
func isRecalledFromBefore(e *event.OffersEnded, t state.Time) bool {
	return e.IsRecalled && e.Bought <= t
}

package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// The records of brands keep a row for each recent purchase, and only a large home moves and deletes rows in steps.
// No other work grows with the purchases. So a home with many is large only while members arrive or leave, and its
// facts don't pay for an index.

// smallHomePurchases is how many purchases a small home moves or deletes in one call.
const smallHomePurchases = 64

func (bk *brandKeeper) hasManyPurchases() bool {
	return bk.policies.mayHaveBrands && bk.c.Level() >= feature.PurchaseSteps &&
		bk.CountPurchases(bk.c) > smallHomePurchases
}

// mayRemoveMembers reports whether a message can make a home delete members or hand them over.
func mayRemoveMembers(e *event.MemberUpdated, home string) bool {
	withdrawsLink := e.Link != nil && e.Link.Evidence == nil
	invitesAway := e.Meeting != nil && e.Meeting.Home < home
	return e.Leave != "" || withdrawsLink || invitesAway
}

// openLargeForPurchases makes a small home with many purchases large, until finishCall finds no work left.
func (sc *scheduler) openLargeForPurchases() {
	if sc.large == nil && sc.brands.hasManyPurchases() {
		sc.large = &Large{Stale: true}
		sc.startMeter()
	}
}

// isLargeForPurchases reports whether a large home has many purchases, but the members and links of a small one.
func (sc *scheduler) isLargeForPurchases() bool {
	return sc.brands.hasManyPurchases() && !sc.roster.exceedsSize(sc.limits.members, sc.limits.links)
}

package retailcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// staffLines words the records about service, coupons, credit, segments and scores. It never shows a coupon's code.
var staffLines = map[string]lineFormat{
	"contact.assigned": describeAs(func(r *event.ContactAssigned) (string, string) {
		return "assigned", fmt.Sprintf("%s contact to %s: %s", r.About.Medium, cmp.Or(r.Agent, "the bot"), r.Because)
	}),
	"contact.queued": describeAs(func(r *event.ContactQueued) (string, string) {
		return "queued", fmt.Sprintf("%s contact at position %d: %s", r.About.Medium, r.Position, r.Because)
	}),
	"contact.ended": describeAs(func(r *event.ContactEnded) (string, string) {
		return "ended", joinNonEmpty(r.About.Medium+" contact", " with ", r.Agent) + ": " + r.Because
	}),
	typeGranted: describeAs(func(r *event.CouponGranted) (string, string) { return "granted", nameCoupon(r.Campaign, r.Brand) }),
	"coupon.refused": describeAs(func(r *event.CouponRefused) (string, string) {
		return "refused", nameCoupon(r.Campaign, r.Brand) + ": " + r.Reason
	}),
	"coupon.flagged": describeAs(func(r *event.CouponFlagged) (string, string) {
		return "flagged", nameCoupon(r.Campaign, "") + " is above the limit after a merge"
	}),
	"coupon.bundled": describeAs(func(r *event.CouponsBundled) (string, string) {
		var brands []string
		for _, k := range r.Coupons {
			brands = append(brands, k.Brand)
		}
		return "bundled", fmt.Sprintf("coupons for %s on entering %s", strings.Join(brands, ", "), r.District)
	}),
	"coupon.returned": describeAs(func(r *event.CouponMoved) (string, string) {
		return "returned", nameCoupon(r.Campaign, "") + " is back from order " + r.Order
	}),
	"coupon.retaken": describeAs(func(r *event.CouponMoved) (string, string) {
		return "retaken", nameCoupon(r.Campaign, "") + " counts again for order " + r.Order
	}),
	"coupon.accepted": describeAs(func(r *event.Redemption) (string, string) { return "redeemed", describeRedemption(r) }),
	"coupon.declined": describeAs(func(r *event.Redemption) (string, string) { return "declined", describeRedemption(r) }),
	"credit.booked":   describeAs(describeBooking),
	"segment.entered": describeAs(func(r *event.SegmentChanged) (string, string) {
		return "entered", "segment " + r.Segment + " (" + r.Reason + ")"
	}),
	"segment.left": describeAs(func(r *event.SegmentChanged) (string, string) {
		return "left", "segment " + r.Segment + " (" + r.Reason + ")"
	}),
	"points.booked": describeAs(func(r *event.PointsBooked) (string, string) {
		return "points", fmt.Sprintf("%+d for %s: %s", r.Points, r.Kind, r.Because)
	}),
	"feature.off": describeAs(func(r *policy.FeatureOff) (string, string) {
		return "off", fmt.Sprintf("%s: %s; run: %s", r.EventType, r.Effect, r.Command)
	}),
	"execution.alert": describeAs(func(r *event.ExecutionAlert) (string, string) {
		return "low score", fmt.Sprintf("execution is %s, below %s; its weakest term is %s", roundDecimal(r.Score), roundDecimal(r.Bar), r.Weakest)
	}),
}

// describeBooking words only the bookings in which an employee has a part. All would be too many.
func describeBooking(r *event.CreditBooked) (what, text string) {
	if !slices.ContainsFunc(r.Entries, func(e event.CreditEntry) bool { return strings.HasPrefix(e.Account, "staff:") }) {
		return "", ""
	}
	for _, e := range r.Entries {
		if e.Account != "sales" { // the other side of the booking
			text = joinNonEmpty(text, ", ", fmt.Sprintf("%s to %s as %s", roundDecimal(e.Amount), e.Account, e.Role))
		}
	}
	return "credited", fmt.Sprintf("%s %s, in %s: %s", r.Sale, r.Reason, r.Currency, text)
}

func nameCoupon(campaign, brand string) string {
	return joinNonEmpty(joinNonEmpty("coupon", " of campaign ", campaign), " for ", brand)
}

func describeRedemption(r *event.Redemption) string {
	return joinNonEmpty(nameCoupon(r.Campaign, r.Brand), ": ", r.Reason)
}

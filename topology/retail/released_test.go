package retail_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/feature"
	"anabranch.dev/topology/retail"
)

// inputsOfLevel4 are the event types that were taken up to feature level 4.
var inputsOfLevel4 = []string{
	"order.placed", "order.cancelled", "order.shipped", "order.rejected", "sale.completed", "return.received", "stock.counted",
	"stock.received", "stock.transferred", "stock.adjusted", "stock.withheld", "stock.released", "stock.asked", "location",
	"product", "price", "reader", "beacon", "survey", "district", "staff", "policy.published", "tag.read", "beacon.ping",
	"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited", "product.unfavourited",
	"product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed", "checkout.started", "promotion.viewed",
	"promotion.clicked", "identity.linked", "identity.split", "identity.described", "consent.changed", "subject.erased",
	"staff.assisted", "code.scanned", "service.contacted", "service.resolved", "social.posted", "social.followed",
	"social.shared", "ad.shown", "feedback.given", "coupon.claimed", "coupon.redeemed", "alert.acknowledged", "alert.outcome",
	"request.made",
}

// inputsOfLevel5 are the event types that release 3ce3296 takes.
var inputsOfLevel5 = slices.Concat(inputsOfLevel4, []string{
	"tags.read", "tag", "count.started", "count.ended", "campaign", "epcis.event", "epcis.job",
})

// An older build would dead-letter an event that a newer one applies, so the two would diverge.
func TestNewInputsWaitForTheirLevel(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, in := range plan.Inputs {
		want := uint64(feature.Newest)
		if slices.Contains(inputsOfLevel4, in.Type) {
			want = 0
		} else if slices.Contains(inputsOfLevel5, in.Type) {
			want = 5
		}
		if in.Since != want {
			t.Errorf("input %s needs level %d; want %d: tag its port since:\"feature.NAME\"", in.Type, in.Since, want)
		}
	}
}

package coupon

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// maxDistrictCampaigns is how many of a district's campaigns a bundle is chosen from.
//
// Limit (customers): Campaigns per district considered for a coupon set.
// Beyond (forgets district_campaigns): The alphabetically last campaigns are ignored.
const maxDistrictCampaigns = 512

// continueBundle returns the next hold that a bundle needs. Without one the bundle is complete, and is
// announced unless it is empty. Brands are tried in turn, so one without a budget gives way to the next.
func (tx *txn) continueBundle(q *Queued) *Hold {
	bundle, size := q.Request.Bundle, policy.Coupons(tx.c, tx.o.Policies).Coupons.BundleSize
	if len(q.Coupons) == 0 && tx.dayOf(&q.Request) <= tx.head.BundleDay {
		return nil
	}
	for ; q.Brand < int64(len(bundle.Brands)) && int64(len(q.Coupons)) < size; q.Brand, q.Tried = q.Brand+1, "" {
		brand := bundle.Brands[q.Brand].Brand
		if campaign := tx.findCampaign(q, brand); campaign != "" {
			return tx.newHold(&q.Request, campaign, brand)
		}
	}
	if len(q.Coupons) > 0 {
		tx.o.Bundled.Emit(tx.c, tx.recordKey(), &event.CouponsBundled{Customer: tx.c.Key(), District: bundle.District, Coupons: q.Coupons,
			Recipients: q.Request.Recipients})
	}
	return nil
}

// dayOf returns the day of a request in the time zone of the actions policy.
func (tx *txn) dayOf(r *event.CustomerRequest) int64 {
	tx.zones.UseLevel(tx.c.Level())
	day, _ := tx.zones.LocalTime(policy.Actions(tx.c, tx.o.Policies).Actions.Timezone, r.Time)
	return day
}

// findCampaign returns the district's next campaign that could give the customer a coupon of a brand, or "".
func (tx *txn) findCampaign(q *Queued, brand string) (found string) {
	seen := 0
	tx.o.DistrictCampaigns.Scan(tx.c, operators.RowKey(q.Request.Bundle.District), func(_ string, listed *event.DistrictCampaign) bool {
		seen++
		if seen > maxDistrictCampaigns {
			return false
		}
		k := tx.o.Campaigns.Get(tx.c, listed.Campaign)
		if listed.Campaign > q.Tried && isOpen(k, q.Request.Time) && slices.Contains(k.Brands, brand) && tx.checkLimits(k) == "" {
			found = k.Campaign
		}
		return found == ""
	})
	if seen > maxDistrictCampaigns {
		operators.CountForgotten(tx.c, "district_campaigns", 1)
	}
	return found
}

// extendBundle applies the budget's answer to a bundle's hold.
func (tx *txn) extendBundle(q *Queued, granted bool) {
	h, bundle := q.Hold, q.Request.Bundle
	if q.Hold = nil; !granted {
		q.Tried = h.Campaign
		return
	}
	tx.head.BundleDay = max(tx.head.BundleDay, tx.dayOf(&q.Request))
	g := &event.CouponGranted{District: bundle.District, Recipients: state.PointToList(q.Request.Recipients)}
	tx.grantCoupon(h, g)
	q.Coupons = append(slices.Clip(q.Coupons), event.BundledCoupon{Coupon: g.Coupon, Campaign: h.Campaign, Brand: h.Brand, Medium: bundle.Brands[q.Brand].Medium})
	q.Brand, q.Tried = q.Brand+1, ""
}

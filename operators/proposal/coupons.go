package proposal

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// CouponCampaigns broadcasts the campaigns that grant coupons, for package coupon. Unlike for reviews, a
// campaign stays until it is deleted, because a claim after its end must be refused.
type CouponCampaigns struct {
	Campaigns operators.Publication[event.Campaign]         `name:"coupon_campaigns" since:"feature.Coupons"`   // row: the campaign
	Districts operators.Publication[event.DistrictCampaign] `name:"district_campaigns" since:"feature.Coupons"` // row: district, campaign

	published operators.Table[CouponDistricts] `name:"coupon_districts" rows:"1"` // there while the campaign grants coupons
	endTimer  operators.Timer                  `name:"end_bundles" call:"withdrawDistricts"`

	Deleted     operators.Publication[event.DeletedCampaign] `name:"deleted_campaigns" since:"feature.CouponReturns"` // row: the campaign
	forgetTimer operators.Timer                              `name:"forget_deletion" call:"forgetDeletion"`
}

// CouponDistricts lists the districts under which a campaign is broadcast.
type CouponDistricts struct {
	Campaign  string   `v:"campaign"`
	Districts []string `v:"districts"`
}

// Bounds of a campaign that grants coupons.
const (
	// Limit (reference): A coupon campaign's `per_person`.
	// Beyond (refusal): The record is rejected with `reference_invalid`.
	maxPerPerson = 100
	// Limit (reference): Districts per coupon campaign.
	// Beyond (refusal): The record is rejected with `reference_invalid`.
	maxDistricts = 2_000 // one call withdraws the old ones and publishes the new
)

// bundleGrace keeps a campaign in its districts for those who entered just before its end.
const bundleGrace = state.Hour

func checkCoupons(e *event.Campaign) error {
	switch {
	case !e.Coupons || e.Deleted:
	case len(e.Campaign) > state.MaxKeyBytes:
		return operators.Rejectf(reference.CodeInvalid, "a campaign with coupons has a name of at most %d bytes", state.MaxKeyBytes)
	case e.PerPerson > maxPerPerson:
		return operators.Rejectf(reference.CodeInvalid, "campaign %s: per_person is %d, want at most %d", e.Campaign, e.PerPerson, maxPerPerson)
	case len(e.Districts) > maxDistricts:
		return operators.Rejectf(reference.CodeInvalid, "campaign %s: %d districts, want at most %d", e.Campaign, len(e.Districts), maxDistricts)
	default:
		return checkDiscount(e)
	}
	return nil
}

// checkDiscount needs no feature level, because below feature.CouponValues a campaign has no discount.
func checkDiscount(e *event.Campaign) error {
	switch {
	case e.DiscountPercent < 0 || e.DiscountPercent > 100*state.One:
		return operators.Rejectf(reference.CodeInvalid, "campaign %s: discount_percent is %s, want 0 to 100",
			e.Campaign, e.DiscountPercent)
	case e.DiscountAmount < 0 || e.DiscountAmount > event.MaxAmount:
		return operators.Rejectf(reference.CodeInvalid, "campaign %s: discount_amount is %s, want 0 to 10,000,000,000",
			e.Campaign, e.DiscountAmount)
	case e.DiscountAmount > 0 && e.DiscountPercent > 0:
		return operators.Rejectf(reference.CodeInvalid,
			"campaign %s: it has both discount_percent and discount_amount; specify only one", e.Campaign)
	case e.DiscountAmount > 0 && event.CheckCurrency(e.Currency) != nil:
		return operators.Rejectf(reference.CodeInvalid,
			"campaign %s: discount_amount needs a currency, such as EUR", e.Campaign)
	}
	return nil
}

// publishCampaign replaces what is broadcast of a campaign.
func (p *CouponCampaigns) publishCampaign(c operators.Context, e *event.Campaign) {
	if c.Level() >= feature.CouponReturns && len(e.Campaign) <= state.MaxKeyBytes {
		p.publishDeletion(c, e)
	}
	if p.published.Count(c) > 0 {
		p.withdrawEarlier(c)
		p.endTimer.Clear(c, "")
		if e.Deleted || !e.Coupons {
			p.Campaigns.Withdraw(c, e.Campaign)
			p.published.Delete(c, "")
		}
	}
	if e.Deleted || !e.Coupons {
		return
	}
	k := *e
	k.PerPerson = max(1, e.PerPerson)
	k.Locations, k.Districts = slices.Sorted(slices.Values(e.Locations)), slices.Sorted(slices.Values(e.Districts)) // claims search them
	p.Campaigns.Publish(c, k.Campaign, k)
	row := CouponDistricts{Campaign: k.Campaign}
	if len(k.Brands) > 0 && (k.Until == 0 || c.LogTime() < k.Until+bundleGrace) {
		row.Districts = k.Districts
	}
	for _, district := range row.Districts {
		p.Districts.Publish(c, operators.RowKey(district, k.Campaign), event.DistrictCampaign{Campaign: k.Campaign})
	}
	if p.published.Set(c, "", row); len(row.Districts) > 0 && k.Until != 0 {
		p.endTimer.Set(c, "", k.Until+bundleGrace)
	}
}

func (p *CouponCampaigns) withdrawEarlier(c operators.Context) {
	row, _ := p.published.Get(c, "")
	for _, district := range row.Districts {
		p.Districts.Withdraw(c, operators.RowKey(district, row.Campaign))
	}
	p.published.Set(c, "", CouponDistricts{Campaign: row.Campaign})
}

func (p *CouponCampaigns) withdrawDistricts(c operators.Context, _ string) error {
	p.withdrawEarlier(c)
	return nil
}

// publishDeletion ends the coupons of a deleted campaign. Its absence could not, because a campaign is also absent
// when it has only stopped granting, or has not reached a coupon's group yet.
func (p *CouponCampaigns) publishDeletion(c operators.Context, e *event.Campaign) {
	before := p.Deleted.Get(c, e.Campaign)
	wasDeleted := before != nil && !before.Revived
	switch {
	case e.Deleted && !wasDeleted:
		p.Deleted.Publish(c, e.Campaign, event.DeletedCampaign{Time: min(c.EventTime(), c.LogTime()), Logged: c.LogTime(), HadCoupons: p.published.Count(c) > 0})
		p.forgetTimer.Set(c, "", c.LogTime()+event.CouponsKept)
	case !e.Deleted && wasDeleted:
		p.Deleted.Publish(c, e.Campaign, event.DeletedCampaign{Time: before.Time, Logged: before.Logged, Revived: true})
	}
}

func (p *CouponCampaigns) forgetDeletion(c operators.Context, _ string) error {
	p.Deleted.Withdraw(c, strings.TrimPrefix(c.Key(), CampaignKey(&event.Campaign{})))
	return nil
}

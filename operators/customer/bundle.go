package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// bundleStale is the age at which an arrival in a district earns no bundle: the customer has moved on.
const bundleStale = 30 * state.Minute

// requestBundle asks the wallet of a customer who has entered a district for coupons of their favourite
// brands. A bundle is marketing, so it is bound by open cases, consent and hold-outs as an action is.
func (pb *publisher) requestBundle(p event.CustomerProfile, lists *profile.Ranker, entered *event.Fact) {
	rules, consents := policy.Coupons(pb.c, pb.policies.table).Coupons, event.ConsentsAt(pb.c.Level(), p.Consents)
	if !rules.Enabled || rules.BundleSize == 0 || entered.Time+bundleStale < operators.Present(pb.c) ||
		len(p.Cases) > 0 || len(p.Consents) == 0 || consents.OptedOut() {
		return
	}
	if pb.c.Level() >= feature.HoldOuts && policy.FindHoldOut(policy.Actions(pb.c, pb.policies.table).Actions, p.Customer, "") != "" {
		return
	}
	lists.Rank(&p, nil)
	bundle := &event.BundleClaim{District: entered.District}
	for _, brand := range p.Brands {
		if i := slices.IndexFunc(p.Media, func(medium string) bool { return consents.AllowsMarketing(medium, brand) }); i >= 0 {
			bundle.Brands = append(bundle.Brands, event.LikedBrand{Brand: brand, Medium: p.Media[i]})
		}
	}
	if len(bundle.Brands) > 0 {
		pb.requests.Claim.Emit(pb.c, p.Customer,
			&event.CustomerRequest{Customer: p.Customer, Time: entered.Time, Bundle: bundle, Recipients: p.Recipients})
	}
}

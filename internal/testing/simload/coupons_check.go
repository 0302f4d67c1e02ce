package simload

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/coupons"
)

// couponRecords is what the output says about coupons.
type couponRecords struct {
	counts   map[string]*coupon.Counts // by campaign
	answers  map[string]int            // by the id of a claim or redemption
	uses     map[string]int            // that count, by coupon
	accepted []*event.Redemption
	flagged  map[string]bool // coupons
	granted  []*event.CouponGranted
	erased   map[string]bool // the customer ids of those who were erased
}

// Check compares the records of a cluster at rest with what was sent, with the budgets and with the counters.
func (w *Coupons) Check(f *sim.Final) []error {
	out, errs := w.readRecords(f)
	for _, id := range slices.Concat(slices.Sorted(maps.Keys(w.claims)), slices.Sorted(maps.Keys(w.redemptions))) {
		if out.answers[id] != 1 {
			errs = append(errs, fmt.Errorf("%s (claimed by %q) has %d answers; want one", id, w.claims[id].Value, out.answers[id]))
		}
	}
	errs = append(errs, w.checkUses(f, out)...)
	for i := range couponCampaigns {
		errs = slices.Concat(errs, checkBudget(f, &couponCampaigns[i], out), w.checkLimit(f, &couponCampaigns[i], out))
	}
	return append(errs, checkErasedWallets(f, out.erased)...)
}

func (w *Coupons) readRecords(f *sim.Final) (out *couponRecords, errs []error) {
	out = &couponRecords{counts: map[string]*coupon.Counts{}, answers: map[string]int{}, uses: map[string]int{}, flagged: map[string]bool{}, erased: map[string]bool{}}
	for _, k := range couponCampaigns {
		out.counts[k.Campaign] = &coupon.Counts{}
	}
	noteAnswer := func(claim, customer string) {
		if out.answers[claim]++; customer != "" && isErased(w.claims[claim]) {
			out.erased[customer] = true
		}
	}
	for _, rec := range f.Records {
		switch e := rec.Payload.Value.(type) {
		case *event.CouponGranted:
			out.counts[e.Campaign].Granted++
			out.granted = append(out.granted, e)
			noteAnswer(e.Claim.ID, e.Customer)
		case *event.CouponRefused:
			out.counts[e.Campaign].Refused++
			f.Counts["refused: "+e.Reason]++
			noteAnswer(e.Claim.ID, e.Customer)
		case *event.CouponFlagged:
			out.counts[e.Campaign].Flagged++
			out.flagged[e.Coupon] = true
		case *event.CouponMoved:
			errs = append(errs, w.noteMove(f, out, rec.Type == "coupon.returned", e)...)
		case *event.Redemption:
			if out.answers[e.Request.ID]++; e.Accepted {
				out.counts[e.Campaign].Redeemed++
				out.accepted = append(out.accepted, e)
				out.uses[e.Coupon]++
				if out.uses[e.Coupon] > 1 {
					errs = append(errs, fmt.Errorf("coupon %s was accepted while it was in use", e.Coupon))
				}
			} else if e.Reason == coupon.ReasonRedeemed {
				out.counts[e.Campaign].Declined++
			} else {
				errs = append(errs, fmt.Errorf("granted coupon %s is declined as %s", e.Coupon, e.Reason))
			}
		}
	}
	return out, errs
}

// checkBudget wants no more coupons than the budget, no unit still held, and counters that agree with the records.
func checkBudget(f *sim.Final, k *event.Campaign, out *couponRecords) (errs []error) {
	want := *out.counts[k.Campaign]
	if want.Granted > k.Budget {
		errs = append(errs, fmt.Errorf("%s: %d coupons are above the budget of %d", k.Campaign, want.Granted, k.Budget))
	}
	a, err := queryKey[*coupon.CampaignAnswer](f, coupons.StageBudget, "campaign", k.Campaign, &coupon.CampaignQuestion{Limit: 1_000})
	if err != nil {
		return append(errs, err)
	}
	var brands, places coupon.Counts
	for i := range a.Brands {
		brands.Add(&a.Brands[i].Counts)
	}
	for i := range a.Places {
		places.Add(&a.Places[i].Counts)
	}
	if a.Held != 0 || a.Total != want || brands != want || places != want {
		errs = append(errs, fmt.Errorf("%s: %d held, total %+v, by brand %+v, by place %+v; the records say %+v", k.Campaign, a.Held, a.Total, brands, places, want))
	}
	return errs
}

// checkLimit wants that the ids which are one customer in the end have got no more coupons than one
// person may have, apart from flagged ones. An id leads to whoever has the identifier that it is derived from.
func (w *Coupons) checkLimit(f *sim.Final, k *event.Campaign, out *couponRecords) (errs []error) {
	coupons, founders := map[string]int64{}, map[string]string{}
	for person := range persons {
		for _, who := range listIdentifiers(person) {
			founders[identity.CustomerID(event.IdentifierKey(who), 0)] = event.IdentifierKey(who)
		}
	}
	for _, g := range out.granted {
		if g.Campaign != k.Campaign || out.flagged[g.Coupon] || out.erased[g.Customer] {
			continue
		}
		now, err := queryCustomer(f, founders[g.Customer])
		if coupons[now.customer]++; err != nil || now.customer == "" || coupons[now.customer] > k.PerPerson {
			errs = append(errs, fmt.Errorf("%s: %s of %s is above the limit of %s and not flagged (%v)", k.Campaign, g.Coupon, g.Customer, now.customer, err))
		}
	}
	return errs
}

// checkErasedWallets wants only tombstones of the erased, and nothing that still waits in any wallet.
func checkErasedWallets(f *sim.Final, erased map[string]bool) []error {
	f.Counts["wallets erased"] += int64(len(erased))
	isTombstone := func(v state.Visitable) bool {
		head, isHead := v.(*coupon.Head)
		return isHead && *head == coupon.Head{Erased: true}
	}
	errs := checkStageRows(f, []string{coupons.StageWallet}, func(key string, t *state.Table, _ string, v state.Visitable) error {
		if erased[key] && !isTombstone(v) || t.Name == "queue" || t.Name == "transfers" {
			return fmt.Errorf("wallet %s (erased: %v) still has %+v in %s", key, erased[key], v, t)
		}
		return nil
	})
	return append(errs, findErasedPersons(f, isTombstone, coupons.StageWallet, coupons.StageBudget, coupons.StageCoupon)...)
}

package coupon

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reasons for refusing a claim, besides those of [event.CustomerRequest.NoCustomer].
const (
	ReasonNotOpen    = "not_open"
	ReasonWrongPlace = "wrong_place"
	ReasonWrongBrand = "wrong_brand"
	ReasonLimit      = "limit"
	ReasonWalletFull = "wallet_full"
	ReasonBudget     = "budget"
)

// checkClaim refuses a claim, or returns the hold that it needs.
func (tx *txn) checkClaim(r *event.CustomerRequest) *Hold {
	claim, k := r.Claim, tx.o.Campaigns.Get(tx.c, r.Claim.Campaign)
	reason := ""
	switch {
	case !isOpen(k, r.Time):
		reason = ReasonNotOpen
	case !tx.coversPlace(k, claim):
		reason = ReasonWrongPlace
	case claim.Brand != "" && len(k.Brands) > 0 && !slices.Contains(k.Brands, claim.Brand):
		reason = ReasonWrongBrand
	default:
		reason = tx.checkLimits(k)
	}
	if reason != "" {
		tx.refuseClaim(r, reason)
		return nil
	}
	return tx.newHold(r, k.Campaign, brandOf(k, claim))
}

func isOpen(k *event.Campaign, at state.Time) bool {
	return k != nil && k.From <= at && (k.Until == 0 || at < k.Until)
}

// coversPlace reports whether a claim names one of a campaign's places, or a location in one of its districts.
func (tx *txn) coversPlace(k *event.Campaign, claim *event.CouponClaim) bool {
	_, atLocation := slices.BinarySearch(k.Locations, claim.Location)
	_, inDistrict := slices.BinarySearch(k.Districts, claim.District)
	if atLocation || inDistrict || len(k.Locations)+len(k.Districts) == 0 {
		return true
	}
	l := tx.o.Locations.Get(tx.c, claim.Location)
	return l != nil && (l.Lat != 0 || l.Lon != 0) && slices.ContainsFunc(k.Districts, func(district string) bool {
		d := tx.o.Districts.Get(tx.c, district)
		return d != nil && reference.Metres(d.Lat, d.Lon, l.Lat, l.Lon) <= d.Radius
	})
}

// checkLimits returns why the customer may have no further coupon of a campaign, or "".
func (tx *txn) checkLimits(k *event.Campaign) string {
	switch count := tx.o.holdings.Count(tx.c); {
	case count > 0 && len(tx.o.holdings.FirstKeys(tx.c, operators.RowKey(k.Campaign), int(k.PerPerson))) == int(k.PerPerson):
		return ReasonLimit
	case count >= maxHoldings:
		return ReasonWalletFull
	}
	return ""
}

// brandOf returns the brand that a claim names, or else the only one of its campaign, which may be nil.
func brandOf(k *event.Campaign, claim *event.CouponClaim) string {
	if claim.Brand == "" && k != nil && len(k.Brands) == 1 {
		return k.Brands[0]
	}
	return claim.Brand
}

func (tx *txn) refuseClaim(r *event.CustomerRequest, reason string) {
	claim := r.Claim
	brand := brandOf(tx.o.Campaigns.Get(tx.c, claim.Campaign), claim)
	detail := ""
	if reason == event.ReasonFeatureOff { // it is stored, so other words need a feature level
		detail = "coupons are switched off: run 'anabranch policy enable coupons', and claim again with a new id"
	}
	tx.o.Refused.Emit(tx.c, tx.recordKey(), &event.CouponRefused{Reason: reason, Detail: detail, Customer: r.Customer, Campaign: claim.Campaign, Brand: brand,
		Channel: claim.Channel, Location: claim.Location, District: claim.District, Claim: event.EventRef{Source: r.Source, ID: r.ID}})
	tx.o.Count.Emit(tx.c, claim.Campaign, &Counted{Place: cmp.Or(claim.Location, claim.District, claim.Channel), Brand: brand, Counts: Counts{Refused: 1}})
}

// newHold makes a ticket that no other hold of the campaign has, even if senders reuse their events' ids.
func (tx *txn) newHold(r *event.CustomerRequest, campaign, brand string) *Hold {
	sum := sha256.Sum256([]byte(operators.RowKey(tx.c.Key(), campaign, r.Source, r.ID,
		strconv.FormatInt(int64(tx.c.LogTime()), 10), strconv.Itoa(tx.o.holdings.Count(tx.c)))))
	return &Hold{Ticket: hex.EncodeToString(sum[:12]), Campaign: campaign, Brand: brand}
}

// askBudget asks for the first request's hold. Asking again holds no second unit.
func (tx *txn) askBudget(row string, first Queued) {
	h := *first.Hold
	h.Asked, first.Hold = tx.c.LogTime(), &h
	tx.o.queue.Set(tx.c, row, first)
	tx.o.AskBudget.Emit(tx.c, h.Campaign, &BudgetRequested{Customer: tx.c.Key(), Campaign: h.Campaign, Ticket: h.Ticket})
}

// awaitBudget makes sure that a lost answer does not block the wallet for ever. It runs only when
// something else arrives meanwhile, so that the usual claim costs no timer.
func (tx *txn) awaitBudget(row string, first Queued) {
	due := first.Hold.Asked + patience
	if due <= tx.c.LogTime() {
		tx.askBudget(row, first)
		due = tx.c.LogTime() + patience
	}
	tx.o.workSteps.Set(tx.c, "", due)
}

func (o *Wallet) handleAnswer(c operators.Context, e *BudgetAnswered) error {
	tx := o.beginTxn(c)
	row, first := tx.firstQueued()
	h := first.Hold
	awaited, reason := h != nil && h.Ticket == e.Ticket, e.Reason // it is not after an erasure, or if it is repeated
	if k := o.Campaigns.Get(c, e.Campaign); reason == "" && k != nil {
		reason = tx.checkLimits(k) // a merge may have brought a coupon meanwhile
	}
	if e.Reason == "" && (!awaited || reason != "") {
		o.EndHold.Emit(c, e.Campaign, &HoldEnded{Ticket: e.Ticket})
	}
	if !awaited {
		return nil
	}
	switch r := &first.Request; {
	case r.Bundle != nil:
		tx.extendBundle(&first, reason == "")
		o.queue.Set(c, row, first)
	case reason == "":
		tx.grantCoupon(h, &event.CouponGranted{Channel: r.Claim.Channel, Location: r.Claim.Location, District: r.Claim.District,
			Claim: &event.EventRef{Source: r.Source, ID: r.ID}, Recipients: state.PointToList(r.Recipients)})
		o.queue.Delete(c, row)
	default:
		tx.refuseClaim(r, reason)
		o.queue.Delete(c, row)
	}
	return tx.finishCall()
}

// grantCoupon completes a grant that says where it was claimed, settles its hold and issues it.
func (tx *txn) grantCoupon(h *Hold, g *event.CouponGranted) {
	o, c := tx.o, tx.c
	g.Coupon, g.Customer, g.Campaign, g.Brand = event.NewCouponID(c.LogTime(), h.Ticket), c.Key(), h.Campaign, h.Brand
	g.ValidUntil = operators.Present(c) + policy.Coupons(c, o.Policies).Coupons.ValidFor
	holding := Holding{Campaign: h.Campaign, Coupon: g.Coupon}
	o.holdings.Set(c, holding.row(), holding)
	o.EndHold.Emit(c, h.Campaign, &HoldEnded{Ticket: h.Ticket, Settled: !planted.Is("coupon: a granted unit goes back to the budget"),
		Place: cmp.Or(g.Location, g.District, g.Channel), Brand: h.Brand})
	o.Issue.Emit(c, g.Coupon, g)
	tx.passToSurvivor([]Holding{holding})
}

func (h *Holding) row() string { return operators.RowKey(h.Campaign, h.Coupon) }

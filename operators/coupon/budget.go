package coupon

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// Budget keeps one campaign's budget and counters. Its key is the campaign.
//
// It is a resource of the hold protocol with a single place. Its limit comes from reference data and may
// change at any time; what was granted under an earlier limit stands.
type Budget struct {
	Asked   operators.In[BudgetRequested] `name:"budget.requested" call:"requestHold" answer:"Answered" refuse:"refuseHold" since:"feature.Coupons"`
	Ended   operators.In[HoldEnded]       `name:"hold.ended" call:"endHold" since:"feature.Coupons"`
	Counted operators.In[Counted]         `name:"coupons.counted" call:"addCounts" since:"feature.Coupons"`

	Answered operators.Out[BudgetAnswered] `name:"budget.answered"` // to the wallet

	Campaigns operators.Broadcast[event.Campaign]      `name:"coupon_campaigns"`
	Owners    operators.Broadcast[event.CampaignOwner] `name:"campaign_owners"`

	book   hold.Book                `opts:"part"`
	totals operators.Table[Totals]  `name:"totals" rows:"1"`
	brands operators.Table[Counted] `name:"brands" rows:"maxBrands+1"` // row: brand
	places operators.Table[Counted] `name:"places" rows:"maxPlaces+1"` // row: place, brand

	campaignQuery operators.Query[CampaignQuestion, CampaignAnswer]          `name:"campaign" call:"queryCampaign" route:"/v1/campaigns/{campaign}" help:"A campaign's budget and coupon counts, by brand and location"`
	ownerQuery    operators.Query[operators.NoQuestion, event.CampaignOwner] `name:"owner" call:"queryOwner"` // for the rights of brands
}

// BudgetRequested ("budget.requested", wallet → campaign) asks to hold one unit.
type BudgetRequested struct {
	Customer string `v:"customer"` // where the answer goes
	Campaign string `v:"campaign"`
	Ticket   string `v:"ticket"`
}

// BudgetAnswered ("budget.answered", campaign → wallet) grants or refuses a hold.
type BudgetAnswered struct {
	Campaign string `v:"campaign"`
	Ticket   string `v:"ticket"`
	Reason   string `v:"reason"` // empty for a grant
}

// HoldEnded ("hold.ended", wallet → campaign) settles a hold that has become a coupon, or releases it.
type HoldEnded struct {
	Ticket  string `v:"ticket"`
	Settled bool   `v:"settled"`
	Place   string `v:"place"`
	Brand   string `v:"brand"`
}

// Totals is the row of a campaign.
type Totals struct {
	Counts Counts     `v:"counts"`
	Marks  hold.Marks `v:"marks"`
}

// oneUnit is what every claim holds.
var oneUnit = []event.HoldPart{{Quantity: 1}}

// budgetTxn is the working copy of one call; it implements [hold.Resource].
type budgetTxn struct {
	totals  Totals
	budget  int64
	granted bool // the book's answer
}

// Limit implements [hold.Resource].
func (tx *budgetTxn) Limit(hold.Place) int64 { return max(0, tx.budget-tx.totals.Counts.Granted) }

// Marks implements [hold.Resource].
func (tx *budgetTxn) Marks(hold.Place) *hold.Marks { return &tx.totals.Marks }

// Answer implements [hold.Resource]. Claims of round 1 never wait, so it is called within the request.
func (tx *budgetTxn) Answer(_ hold.Claim, granted bool, _ string) { tx.granted = granted }

func (o *Budget) requestHold(c operators.Context, e *BudgetRequested) error {
	answer := &BudgetAnswered{Campaign: e.Campaign, Ticket: e.Ticket, Reason: ReasonNotOpen}
	if k := o.Campaigns.Get(c, c.Key()); k != nil {
		tx := &budgetTxn{budget: k.Budget}
		tx.totals, _ = o.totals.Get(c, "")
		if err := o.book.RequestHold(c, tx, &event.HoldRequested{Order: e.Ticket, Round: 1, Parts: oneUnit}); err != nil {
			return err
		}
		if answer.Reason = ReasonBudget; tx.granted {
			answer.Reason = ""
			o.totals.Set(c, "", tx.totals)
		}
	}
	o.Answered.Emit(c, e.Customer, answer)
	return nil
}

func refuseHold(e *BudgetRequested, code string) (key string, answer *BudgetAnswered) {
	return e.Customer, &BudgetAnswered{Campaign: e.Campaign, Ticket: e.Ticket, Reason: hold.Fault + code}
}

// endHold counts a settled unit in the same call that ends its hold, so that it is never free in between.
func (o *Budget) endHold(c operators.Context, e *HoldEnded) error {
	tx := &budgetTxn{}
	tx.totals, _ = o.totals.Get(c, "")
	if !e.Settled {
		o.book.ReleaseHold(c, tx, &event.HoldReleased{Order: e.Ticket, Round: 1})
	} else if len(o.book.SettleHold(c, tx, e.Ticket, 0, oneUnit)) > 0 {
		o.countEverywhere(c, &tx.totals, &Counted{Place: e.Place, Brand: e.Brand, Counts: Counts{Granted: 1}})
	}
	o.totals.Set(c, "", tx.totals)
	return nil
}

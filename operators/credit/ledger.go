package credit

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/campaign"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Ledger credits one sale. Its key is an [event.OrderSale] or an [event.ReceiptSale].
type Ledger struct {
	Stated   operators.In[event.SaleStated]      `name:"sale.stated" call:"applyStatement" since:"feature.Credits"`
	Refunded operators.In[event.SaleRefunded]    `name:"sale.refunded" call:"applyRefund" since:"feature.Credits"`
	Answered operators.In[event.CustomerRequest] `name:"sale.attributed" call:"applyTouches" since:"feature.Credits"`

	Request operators.Out[event.CustomerRequest] `name:"customer.requested"` // to the buyer's identifier
	Post    operators.Out[Posting]               `name:"credit.posted"`      // to the account
	Booked  operators.Out[event.CreditBooked]    `name:"credit.booked" topic:"credits"`

	Walked    operators.In[campaign.Walk] `name:"path.collected" call:"applyPath" since:"feature.CampaignReports"`
	Campaigns Attribution                 `opts:"part"`
	Guide     operators.Out[GuidedSale]   `name:"sale.guided" since:"feature.ServiceReports"` // to the agent's account

	Policies  operators.Broadcast[event.Policy] `name:"policies"`
	Reference Reference                         `opts:"part"`

	sales     operators.Table[Sale] `name:"sales" lifetime:"kept" opts:"main"`
	waitTimer operators.Timer       `name:"wait" call:"endWait"`

	saleQuery operators.Query[SaleQuestion, SaleAnswer] `name:"credit" call:"querySale" route:"/v1/credits/{sale}" help:"The attribution of a sale, given as order:ORDER or receipt:LOCATION/RECEIPT/DAY"`
}

const (
	// DaysKept is how long sales and the days of accounts are kept: as long as an order.
	DaysKept = 400
	kept     = DaysKept * state.Day

	// touchTimeout is how long a sale waits for its touches, whose request may have become a dead letter.
	touchTimeout = state.Minute
)

// Sale is all that the shares of a sale follow from. Unless it is waiting, exactly those shares are booked.
type Sale struct {
	Time        state.Time    `v:"time"`
	Location    string        `v:"location"`
	Currency    string        `v:"currency"`
	Sold        state.Decimal `v:"sold"`
	Backordered state.Decimal `v:"backordered"` // of Sold
	Returned    state.Decimal `v:"returned"`
	Parties     []Party       `v:"parties"` // the originator is the first

	// A sale keeps the terms of its day, so that a return reverses what was booked.
	Policy      int64             `v:"policy"`
	Split       event.CreditSplit `v:"split"`
	BothTargets bool              `v:"both_targets"`

	Waiting bool  `v:"waiting"` // for its first touches, to spare a booking that would be corrected at once
	Version int64 `v:"version"` // of its touches

	Exchanged state.Decimal `v:"exchanged" since:"feature.TillRefunds" rare:"true"` // see [event.SaleStated]

	Brands []event.BrandAmount `v:"brands" since:"feature.CampaignReports" rare:"true"` // likewise
	Guide  string              `v:"guide" since:"feature.ServiceReports" rare:"true"`   // see [event.SaleInquiry]

	GuidedDay string `v:"guided_day" since:"feature.ServiceReports" rare:"true"` // on which it counts for any guide; empty until it has one
}

// worth is negative only by what a receipt pays back for other sales, though a discount may exceed its goods.
func (s *Sale) worth() state.Decimal { return max(-s.Exchanged, s.Sold-s.Returned) }

// Reasons of a booking.
const (
	reasonSold         = "sold"
	reasonChanged      = "changed"
	reasonCancelled    = "cancelled"
	reasonReturned     = "returned"
	reasonReattributed = "reattributed"
)

// findFirstReason returns the reason of a sale's first booking.
func (s *Sale) findFirstReason() string {
	if s.worth() < 0 {
		return reasonReturned
	}
	return reasonSold
}

func (o *Ledger) applyStatement(c operators.Context, e *event.SaleStated) error {
	if stored := o.sales.Stored(c, ""); stored == nil || stored.Time != e.Time { // the number may be used again in the end
		o.openSale(c, e)
		return nil
	}
	before := o.loadBooked(c)
	s := *before
	s.Sold, s.Backordered, s.Returned = e.Sold, e.Backordered, e.Returned
	s.Brands = e.Brands
	if s.Time < c.LogTime()-openFor {
		s.Brands = before.keepOwnBrands(e.Brands)
	}
	s.Parties = slices.Concat(s.Parties[:1], o.Reference.listFulfillers(c, e), slices.DeleteFunc(slices.Clone(s.Parties), Party.isStated))
	reason := reasonChanged
	switch {
	case before.Sold <= 0:
		reason = reasonSold
	case s.Returned != before.Returned:
		reason = reasonReturned
	case s.Sold < before.Sold:
		reason = reasonCancelled
	}
	o.bookChange(c, before, &s, reason)
	if hasGrown := s.hasBrandsBeyond(before); hasGrown || s.findEffort() != before.findEffort() {
		o.askBuyer(c, e, &s, event.SaleInquiry{HasGrown: hasGrown})
	}
	return nil
}

func (o *Ledger) openSale(c operators.Context, e *event.SaleStated) {
	p := policy.Credit(c, o.Policies)
	s := &Sale{Time: e.Time, Location: e.Location, Currency: e.Currency, Sold: e.Sold, Backordered: e.Backordered, Returned: e.Returned,
		Parties: append([]Party{o.Reference.findOriginator(c, e)}, o.Reference.listFulfillers(c, e)...),
		Policy:  p.Version, Split: p.Credit.Split, BothTargets: p.Credit.BothTargets, Waiting: e.Buyer != "", Exchanged: e.Exchanged, Brands: e.Brands}
	o.Campaigns.forgetSale(c)
	if !s.Waiting {
		o.bookChange(c, &Sale{}, s, s.findFirstReason())
		return
	}
	o.sales.Put(c, "", s)
	o.waitTimer.Set(c, "", c.LogTime()+touchTimeout)
	o.askBuyer(c, e, s, event.SaleInquiry{Opens: true})
}

func (o *Ledger) askBuyer(c operators.Context, e *event.SaleStated, s *Sale, q event.SaleInquiry) {
	if e.Buyer != "" {
		q.Sale, q.Staff, q.Location, q.Effort = c.Key(), e.Staff, s.Location, s.findEffort()
		q.Second = e.Second
		o.Request.Emit(c, e.Buyer, &event.CustomerRequest{Time: s.Time, Sale: &q})
	}
}

// applyRefund ignores a sale from before credit was switched on.
func (o *Ledger) applyRefund(c operators.Context, e *event.SaleRefunded) error {
	if before := o.loadBooked(c); before != nil {
		s := *before
		s.Returned += e.Amount
		s.Brands = before.keepOwnBrands(e.Brands)
		if c.Level() < feature.SpreadDiscounts { // the receipt passes on any prices and discounts that a return states
			s.Returned = max(0, min(s.Returned, s.Sold))
		}
		o.bookChange(c, before, &s, reasonReturned)
	}
	return nil
}

// applyTouches replaces the sale's helpers. An answer without a customer has version 0, and only ends the wait.
func (o *Ledger) applyTouches(c operators.Context, r *event.CustomerRequest) error {
	before := o.sales.Stored(c, "")
	if before != nil && r.Sale.Paths != nil {
		o.Campaigns.beginWalks(c, before, r.Sale.Paths)
		return nil
	}
	if before == nil || r.Sale.Version <= before.Version && !before.Waiting {
		return nil
	}
	s := *before
	s.Guide = r.Sale.Guide
	if s.Guide != "" && s.GuidedDay == "" {
		s.GuidedDay = o.findSaleDay(c, &s)
	}
	stated := slices.DeleteFunc(slices.Clone(s.Parties), func(p Party) bool { return !p.isStated() })
	s.Parties = append(stated, o.Reference.listHelpers(c, r.Sale.Touches, before.Parties, policy.Credit(c, o.Policies).Credit)...)
	if s.Version = r.Sale.Version; s.Waiting {
		o.bookWaiting(c, s)
	} else {
		o.bookChange(c, before, &s, reasonReattributed)
	}
	return nil
}

// applyPath takes the campaign touches that count for one brand's goods.
func (o *Ledger) applyPath(c operators.Context, w *campaign.Walk) error {
	if s := o.sales.Stored(c, ""); s != nil && s.Time == w.Until {
		o.Campaigns.applyPath(c, s, o.findSaleDay(c, s), w, policy.Credit(c, o.Policies).Credit)
	}
	return nil
}

// findSaleDay returns the day on which a sale counts for campaigns and guides. Accounts use [policy.Calendar.DateAtLocation].
func (o *Ledger) findSaleDay(c operators.Context, s *Sale) string {
	calendar := &operators.Scratch[booking](c).calendar
	return calendar.DateAtLocationOrDefault(c, o.Policies, o.Reference.Locations, s.Location, s.Time)
}

func (o *Ledger) endWait(c operators.Context, _ string) error {
	o.loadBooked(c)
	return nil
}

// loadBooked returns the sale, or nil. One that still waits is booked first, so that what follows has a record of its own.
func (o *Ledger) loadBooked(c operators.Context) *Sale {
	s := o.sales.Stored(c, "")
	if s != nil && s.Waiting {
		return o.bookWaiting(c, *s)
	}
	return s
}

func (o *Ledger) bookWaiting(c operators.Context, s Sale) *Sale {
	s.Waiting = false
	o.waitTimer.Clear(c, "")
	o.bookChange(c, &Sale{}, &s, s.findFirstReason())
	return &s
}

// SaleQuestion asks who is credited with a sale.
type SaleQuestion struct {
	Role string `v:"role" enum:"originator,assister,fulfiller,service,media,referrer" doc:"only the shares of this role"`
}

// SaleAnswer is the sum of a sale's bookings.
type SaleAnswer struct {
	Sale     string              `v:"sale"`
	Time     state.Time          `v:"time"` // the time of the sale
	Currency string              `v:"currency"`
	Amount   state.Decimal       `v:"amount"`   // without what has come back
	Returned state.Decimal       `v:"returned"` // the returned amount
	Online   bool                `v:"online"`   // whether the sale counts towards the online target
	Offline  bool                `v:"offline"`  // whether the sale counts towards the offline target; it can count towards both
	Policy   int64               `v:"policy"`   // the version whose split applies
	Shares   []event.CreditShare `v:"shares"`   // each account's share of the sale
}

func (o *Ledger) querySale(r operators.Reader, q *SaleQuestion) (*SaleAnswer, error) {
	s := o.sales.Stored(r, "")
	if s == nil || s.Waiting {
		return nil, nil
	}
	return &SaleAnswer{Sale: r.Key(), Time: s.Time, Currency: s.Currency, Amount: s.worth(), Returned: max(-s.Exchanged, s.Sold) - s.worth(),
		Online: s.countsFor(targetOnline), Offline: s.countsFor(targetOffline), Policy: s.Policy,
		Shares: slices.DeleteFunc(s.listShares(), func(x event.CreditShare) bool { return x.Role != cmp.Or(q.Role, x.Role) })}, nil
}

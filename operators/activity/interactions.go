package activity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Interactions tells what one person does. Its key is a [PersonKey].
//
// An event is looked at under the strongest identifier that it brought, and every fact
// is told to that one. What nobody is named in is nobody's fact. Where a click says no
// brand or category, the product's is taken.
type Interactions struct {
	Clicked  []operators.In[event.Click] // one for each of [Clicks]
	Assisted operators.In[event.StaffAssisted]
	Scanned  operators.In[event.CodeScanned]
	Shown    operators.In[event.AdShown]
	Feedback operators.In[event.FeedbackGiven]
	Claimed  operators.In[event.CouponClaimed]
	Redeemed operators.In[event.CouponRedeemed]
	Called   operators.In[event.ServiceContacted]
	Posted   operators.In[event.SocialPosted]
	Followed operators.In[event.SocialFollowed]
	Shared   operators.In[event.SocialShared]
	Asked    operators.In[event.StockAsked]
	Sold     operators.In[event.SaleCompleted] // once it is booked; see [Buyer]
	Ordered  operators.In[event.OrderTold]     // once it is decided
	Erased   operators.In[event.IdentifierErased]

	Told     operators.Out[event.PersonTold]       // to the person's identifier
	Seen     operators.Out[event.PersonTold]       // to where visits are followed: he is in a store
	Named    operators.Out[event.PersonTold]       // to the location: a guide names him
	CaseOpen operators.Out[event.PersonTold]       // to the case
	AskStock operators.Out[event.StockAsked]       // to the SKU, which has the answer
	Forget   operators.Out[event.IdentifierErased] // to his cases

	Products operators.Broadcast[event.Product]

	sessions operators.Table[Sessions]
	cases    operators.Table[CaseOf] // row: the case
	orders   operators.Table[CaseOf] // row: the order's [event.OrderKey]
	erasures operators.Table[InteractionErasure]
	idle     operators.Timer
}

// Sessions are the runs of clicks that are not over, of one channel class.
type Sessions struct {
	Spans []Span `v:"spans"`
	Last  Span   `v:"last"` // the newest that is over
}

// pause is how long nothing is clicked between two sessions.
const pause = 30 * state.Minute

// PersonKey is the key of an event by the persons it names. One that names none has a key
// where nothing is kept; what it is about spreads such events over the shards.
func PersonKey(ids []event.Identifier, about string) string {
	if key := identity.AnchorKey(ids); key != "" {
		return key
	}
	return "nobody/" + about
}

// ClickKey is the key of a click. Who clicks without a cookie is known by his session.
func ClickKey(e *event.Click) string { return PersonKey(clicker(e), e.SKU) }

func clicker(e *event.Click) []event.Identifier {
	if len(e.Customer) == 0 && e.Session != "" {
		return []event.Identifier{{Type: "session", Value: e.Session}}
	}
	return e.Customer
}

// Declare implements operators.Operator.
func (o *Interactions) Declare(d *operators.Declaration) {
	o.sessions = operators.Keeps[Sessions](d, "sessions", operators.MaxRows(len(event.ChannelClasses)+1))
	o.Told = operators.Emits[event.PersonTold](d, "person.told")
	o.Seen = operators.Emits[event.PersonTold](d, "visit.evidence")
	o.Named = operators.Emits[event.PersonTold](d, "person.named")
	o.CaseOpen = operators.Emits[event.PersonTold](d, "case.opened")
	o.AskStock = operators.Emits[event.StockAsked](d, "stock.asked")
	o.Forget = operators.Emits[event.IdentifierErased](d, "case.forgotten")
	o.cases = operators.Keeps[CaseOf](d, "cases", operators.MaxRows(maxCases), operators.Lifetime(caseKnown))
	o.orders = operators.Keeps[CaseOf](d, "orders", operators.MaxRows(maxCases), operators.Lifetime(orderKnown))
	o.erasures = operators.Keeps[InteractionErasure](d, "erasures", operators.MaxRows(1), operators.Lifetime(31*state.Day))
	o.Products = operators.Reads[event.Product](d, "products")
	for _, name := range Clicks {
		o.Clicked = append(o.Clicked, operators.On(d, name, o.clicked(name)))
	}
	o.Assisted = operators.On(d, "staff.assisted", o.assisted)
	o.Scanned = operators.On(d, "code.scanned", o.scanned)
	o.Shown = operators.On(d, "ad.shown", o.shown)
	o.Feedback = operators.On(d, "feedback.given", o.feedback)
	o.Claimed = operators.On(d, "coupon.claimed", o.claimed)
	o.Redeemed = operators.On(d, "coupon.redeemed", o.redeemed)
	o.Called = operators.On(d, "service.contacted", o.called)
	o.Posted = operators.On(d, "social.posted", o.posted)
	o.Followed = operators.On(d, "social.followed", o.followed)
	o.Shared = operators.On(d, "social.shared", o.shared)
	o.Asked = operators.On(d, "stock.asked", o.asked)
	o.Sold = operators.On(d, "sale.told", o.sold)
	o.Ordered = operators.On(d, "order.told", o.ordered)
	o.Erased = operators.On(d, "identifier.erased", o.erase)
	o.idle = operators.OnTimer(d, "idle", operators.LogClock, o.over)
	operators.ReadsWatermark(d)
}

// tell completes a fact and sends it to whom it is of, the strongest identifier first.
// It is nil where nobody is named.
func (o *Interactions) tell(c operators.Context, kind string, who []event.Identifier, f event.Fact) *event.PersonTold {
	f.Kind = kind
	if f.Time == 0 { // it is of the event that has led here
		f.Time, f.Source = c.EventTime(), c.Cause().Source
	}
	if len(who) == 0 || o.isErased(c, f.Time) {
		return nil
	}
	if f.ID == "" { // the event has no other facts
		f.ID = c.Cause().ID
	}
	if p := o.Products.Get(c, f.SKU); p != nil && f.SKU != "" {
		if f.Brand == "" {
			f.Brand = p.Brand
		}
		if f.Category == "" {
			f.Category = p.Category
		}
	}
	told := &event.PersonTold{Identifiers: sorted(who), Fact: f}
	o.Told.Emit(c, c.Key(), told)
	return told
}

// sorted returns identifiers with the strongest first.
func sorted(who []event.Identifier) []event.Identifier {
	if len(who) == 1 {
		return who
	}
	who = slices.Clone(who)
	slices.SortFunc(who, func(a, b event.Identifier) int { return identity.Compare(&a, &b) })
	return who
}

// CaseOf is kept for each case and order of a person, so that it can forget him.
type CaseOf struct {
	Time state.Time `v:"time"` // when it was opened
}

// InteractionErasure is kept of an identifier of which nothing else may be left.
type InteractionErasure struct {
	Time state.Time `v:"time"` // what happened up to then is not told
}

const maxCases = 2_000 // of one person in a year, and as many orders in two months: one call can forget them

// erase deletes all that is kept of a person's identifier, here and at his cases. An older
// erasure that comes late finds nothing of its time.
func (o *Interactions) erase(c operators.Context, e *event.IdentifierErased) error {
	if o.isErased(c, e.Time) {
		return nil
	}
	var sessions, cases []string
	o.sessions.Scan(c, "", func(row string, _ *Sessions) bool {
		sessions = append(sessions, row)
		return true
	})
	for _, table := range [...]operators.Table[CaseOf]{o.cases, o.orders} {
		table.Scan(c, "", func(row string, _ *CaseOf) bool {
			cases = append(cases, row)
			return true
		})
	}
	for _, row := range sessions {
		o.sessions.Delete(c, row)
	}
	for _, row := range cases {
		o.cases.Delete(c, row)
		o.orders.Delete(c, row)
		o.Forget.Emit(c, row, e)
	}
	o.idle.Clear(c, "")
	o.erasures.Set(c, rowErased, InteractionErasure{Time: e.Time})
	return nil
}

// isErased says whether what happened at a time was before the identifier was erased.
func (o *Interactions) isErased(c operators.Context, at state.Time) bool {
	e, erased := o.erasures.Get(c, rowErased)
	return erased && at <= e.Time
}

// Cases knows whose a case of the service or an order is, so that what happens to it is
// told of him even if the event that says so names nobody. Its key is the case's number,
// or the [event.OrderKey].
type Cases struct {
	Opened   operators.In[event.PersonTold]
	Resolved operators.In[event.ServiceResolved]
	Happened operators.In[event.PersonTold]       // to an order, of nobody yet
	Forget   operators.In[event.IdentifierErased] // whose it is

	Told operators.Out[event.PersonTold] // to the person's identifier

	cases  operators.Table[Case]
	orders operators.Table[Case]
}

// Case is whose a case or an order is, and what was known of it before that.
type Case struct {
	Who     []event.Identifier `v:"who"`
	Waiting []event.Fact       `v:"waiting"`
}

const (
	rowCase    = "case"
	caseKnown  = 365 * state.Day
	orderKnown = 62 * state.Day // longer than it takes to ship and to give back
	maxWaiting = 100
)

// Declare implements [operators.Operator].
func (o *Cases) Declare(d *operators.Declaration) {
	o.cases = operators.Keeps[Case](d, "cases", operators.MaxRows(1), operators.Lifetime(caseKnown))
	o.orders = operators.Keeps[Case](d, "orders", operators.MaxRows(1), operators.Lifetime(orderKnown))
	o.Told = operators.Emits[event.PersonTold](d, "person.told")
	o.Opened = operators.On(d, "case.opened", o.opened)
	o.Resolved = operators.On(d, "service.resolved", o.resolved)
	o.Happened = operators.On(d, "order.happened", func(c operators.Context, e *event.PersonTold) error {
		o.happened(c, o.orders, nil, &e.Fact)
		return nil
	})
	o.Forget = operators.On(d, "case.forgotten", func(c operators.Context, _ *event.IdentifierErased) error {
		o.cases.Delete(c, rowCase)
		o.orders.Delete(c, rowCase)
		return nil
	})
}

// opened notes whose a case or an order is, once.
func (o *Cases) opened(c operators.Context, e *event.PersonTold) error {
	table := o.cases
	if e.Fact.Case == "" {
		table = o.orders
	}
	known, _ := table.Get(c, rowCase)
	if len(known.Who) > 0 {
		return nil
	}
	// By the strongest he is found, and only that one is told to be forgotten.
	who := e.Identifiers[:1:1]
	for i := range known.Waiting {
		o.tell(c, who, &known.Waiting[i])
	}
	table.Set(c, rowCase, Case{Who: who})
	return nil
}

func (o *Cases) resolved(c operators.Context, e *event.ServiceResolved) error {
	o.happened(c, o.cases, e.Customer, &event.Fact{Kind: "service.resolved", Time: c.EventTime(), Source: c.Cause().Source, ID: c.Cause().ID,
		Case: e.Case, Staff: e.Staff, Order: e.Order, Reason: why(e.Outcome, e.Reason)})
	return nil
}

// happened tells a fact of who is named, or else of whose the case is. If that is not
// known yet, the fact waits.
func (o *Cases) happened(c operators.Context, table operators.Table[Case], who []event.Identifier, f *event.Fact) {
	known, _ := table.Get(c, rowCase)
	if len(who) == 0 {
		who = known.Who
	}
	switch {
	case len(who) > 0:
		o.tell(c, who, f)
	case len(known.Waiting) < maxWaiting:
		known.Waiting = append(slices.Clip(known.Waiting), *f)
		table.Set(c, rowCase, known)
	}
}

func (o *Cases) tell(c operators.Context, who []event.Identifier, f *event.Fact) {
	who = sorted(who)
	o.Told.Emit(c, event.IdentifierKey(who[0]), &event.PersonTold{Identifiers: who, Fact: *f})
}

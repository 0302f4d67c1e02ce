package activity

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Interactions converts a person's events to facts (facts.go) and groups clicks into sessions.
// Its key is a [PersonKey], the event's strongest identifier, to which the facts also go. An
// event without identifiers gives no fact.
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
	Sold     operators.In[event.SaleCompleted] // once it is booked
	Ordered  operators.In[event.OrderDecided]  // once it is decided
	Receipt  operators.In[event.ActivityRecorded]
	Erased   operators.In[event.IdentifierErased]

	Activity      operators.Out[event.ActivityRecorded] // to the person's identifier
	VisitEvidence operators.Out[event.ActivityRecorded] // to [Visits]
	Assistance    operators.Out[event.ActivityRecorded] // to the location, for attributing try-ons
	CaseOpen      operators.Out[event.ActivityRecorded] // to the case
	AskStock      operators.Out[event.StockAsked]       // to the SKU
	Demand        operators.Out[event.DemandObserved]   // to the catchment of an empty search
	Forget        operators.Out[event.IdentifierErased] // to the person's cases and orders
	ForgetBuyer   operators.Out[event.BuyerForgotten]   // to an order of an erased person
	ForgetVisitor operators.Out[event.VisitorErased]    // to the locations that Assistance went to

	Products operators.Broadcast[event.Product]

	sessions   operators.Table[Sessions]
	cases      operators.Table[CaseRef] // row: the case
	orders     operators.Table[CaseRef] // row: the order's [event.OrderKey]
	assistedAt operators.Table[CaseRef] // row: the location
	erasures   operators.Table[Erasure]
	idleTimer  operators.Timer
}

// Sessions holds the open click sessions of one channel class.
type Sessions struct {
	Spans []Span `v:"spans"`
	Last  Span   `v:"last"` // the newest that has ended
}

// sessionGap is the idle time that ends a session.
const sessionGap = 30 * state.Minute

// PersonKey returns the key of an event's strongest identifier. Anonymous events store
// nothing, and are spread over the shards by about.
func PersonKey(ids []event.Identifier, about string) string {
	if key := identity.AnchorKey(ids); key != "" {
		return key
	}
	return "nobody/" + about
}

// ClickKey returns the key of a click. Without other identifiers the session serves as one.
func ClickKey(e *event.Click) string { return PersonKey(clickIdentifiers(e), e.SKU) }

func clickIdentifiers(e *event.Click) []event.Identifier {
	if len(e.Customer) == 0 && e.Session != "" {
		return []event.Identifier{{Type: "session", Value: e.Session}}
	}
	return e.Customer
}

// Declare implements operators.Operator.
func (o *Interactions) Declare(d *operators.Declaration) {
	o.sessions = operators.Keeps[Sessions](d, "sessions", operators.MaxRows(len(event.ChannelClasses)+1), operators.Inline())
	o.Activity = operators.Emits[event.ActivityRecorded](d, "person.told")
	o.VisitEvidence = operators.Emits[event.ActivityRecorded](d, "visit.evidence")
	o.Assistance = operators.Emits[event.ActivityRecorded](d, "person.named")
	o.CaseOpen = operators.Emits[event.ActivityRecorded](d, "case.opened")
	o.AskStock = operators.Emits[event.StockAsked](d, "stock.asked")
	o.Demand = operators.Emits[event.DemandObserved](d, "demand.searched")
	o.Forget = operators.Emits[event.IdentifierErased](d, "case.forgotten")
	o.ForgetBuyer = operators.Emits[event.BuyerForgotten](d, "buyer.forgotten")
	o.ForgetVisitor = operators.Emits[event.VisitorErased](d, "visitor.erased")
	o.assistedAt = operators.Keeps[CaseRef](d, "assisted_at", operators.MaxRows(maxErasedPlaces), operators.Lifetime(state.Day))
	o.cases = operators.Keeps[CaseRef](d, "cases", operators.MaxRows(maxCases), operators.Lifetime(caseRetention), operators.Inline())
	o.orders = operators.Keeps[CaseRef](d, "orders", operators.MaxRows(maxCases), operators.Lifetime(orderRetention))
	o.erasures = operators.Keeps[Erasure](d, "erasures", operators.MaxRows(1), operators.Lifetime(31*state.Day))
	o.Products = operators.Reads[event.Product](d, "products")
	for _, name := range Clicks {
		o.Clicked = append(o.Clicked, operators.On(d, name, o.clickHandler(name)))
	}
	o.Assisted = operators.On(d, "staff.assisted", o.recordAssistance)
	o.Scanned = operators.On(d, "code.scanned", o.recordScan)
	o.Shown = operators.On(d, "ad.shown", o.recordAd)
	o.Feedback = operators.On(d, "feedback.given", o.recordFeedback)
	o.Claimed = operators.On(d, "coupon.claimed", o.recordCouponClaim)
	o.Redeemed = operators.On(d, "coupon.redeemed", o.recordCouponRedemption)
	o.Called = operators.On(d, "service.contacted", o.recordServiceContact)
	o.Posted = operators.On(d, "social.posted", o.recordPost)
	o.Followed = operators.On(d, "social.followed", o.recordFollow)
	o.Shared = operators.On(d, "social.shared", o.recordShare)
	o.Asked = operators.On(d, "stock.asked", o.recordStockInquiry)
	o.Sold = operators.On(d, "sale.told", o.recordSale)
	o.Ordered = operators.On(d, "order.told", o.recordOrder)
	o.Receipt = operators.On(d, "receipt.kept", o.openReceiptCase)
	o.Erased = operators.On(d, "identifier.erased", o.eraseIdentifier)
	o.idleTimer = operators.OnTimer(d, "idle", operators.LogClock, o.closeIdleSessions)
	operators.ReadsWatermark(d)
}

// slabs allocate what is mostly garbage once a fact has reached its home.
type slabs struct {
	messages operators.Slab[event.ActivityRecorded]
	items    operators.Slab[event.FactItem]
}

// emitFact completes a fact and sends it to the identifier. It returns nil if the person is
// anonymous or erased.
func (o *Interactions) emitFact(c operators.Context, kind string, who []event.Identifier, f event.Fact) *event.ActivityRecorded {
	msg := o.newMessage(c, kind, who, &f)
	if msg != nil {
		o.Activity.Emit(c, c.Key(), msg)
	}
	return msg
}

func (o *Interactions) newMessage(c operators.Context, kind string, who []event.Identifier, f *event.Fact) *event.ActivityRecorded {
	f.Kind = kind
	if f.Time == 0 { // default to the causing event
		f.Time, f.Source = c.EventTime(), c.Cause().Source
	}
	if len(who) == 0 || o.isErased(c, f.Time) {
		return nil
	}
	if f.ID == "" { // the event has no other facts
		f.ID = c.Cause().ID
	}
	if f.SKU != "" {
		if p := o.Products.Get(c, f.SKU); p != nil {
			f.Brand, f.Category = cmp.Or(f.Brand, p.Brand), cmp.Or(f.Category, p.Category)
		}
	}
	msg := operators.Scratch[slabs](c).messages.New()
	msg.Identifiers, msg.Fact = identity.StrongestFirst(who), *f
	return msg
}

// Clicks lists the event types that count as clicks.
var Clicks = []string{
	"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited",
	"product.unfavourited", "product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed",
	"checkout.started", "promotion.viewed", "promotion.clicked",
}

// extendSession counts a click in its session.
func (o *Interactions) extendSession(c operators.Context, channel string) {
	row, _ := o.sessions.Get(c, channel)
	if at := c.EventTime(); row.Last.From-sessionGap <= at && at <= row.Last.Until+sessionGap {
		return // its session has ended, and it must not start another
	}
	row.Spans, _ = AddSpan(row.Spans, Span{From: c.EventTime(), Until: c.EventTime(), Count: 1, Heard: c.LogTime()}, sessionGap)
	if len(row.Spans) > maxSessions {
		o.emitSessions(c, channel, &row, row.Spans[:1])
		row.Spans = row.Spans[1:]
	}
	o.sessions.Set(c, channel, row)
	if len(row.Spans) == 1 && row.Spans[0].Count == 1 {
		o.idleTimer.Set(c, "", c.LogTime()+o.firstWait(c))
	}
}

// firstWait returns when to look at a new session. Only a replayed one, or that of another channel, can end soon.
func (o *Interactions) firstWait(c operators.Context) state.Time {
	if c.Level() < mainLevel || c.EventTime()+SpanGrace < c.LogTime() || o.sessions.Count(c) > 1 {
		return SpanGrace
	}
	return min(SpanWait(c, c.EventTime(), c.LogTime(), sessionGap), sessionGap+SpanGrace) // a lagging watermark may catch up
}

// maxSessions bounds the open sessions of one identifier and channel.
const maxSessions = 64

// closeIdleSessions ends the sessions that no click can extend any more.
func (o *Interactions) closeIdleSessions(c operators.Context, _ string) error {
	next := state.Time(0)
	for _, channel := range o.sessions.Keys(c, "") {
		row, _ := o.sessions.Get(c, channel)
		over, left, wait := splitEndedSpans(c, row.Spans, sessionGap)
		next = ShorterWait(next, wait)
		if len(over) > 0 {
			row.Spans = left
			o.emitSessions(c, channel, &row, over)
			o.sessions.Set(c, channel, row)
		}
	}
	if next != 0 {
		o.idleTimer.Set(c, "", c.LogTime()+next)
	}
	return nil
}

func (o *Interactions) emitSessions(c operators.Context, channel string, row *Sessions, over []Span) {
	for _, s := range over {
		if s.Until > row.Last.Until {
			row.Last = s
		}
		o.Activity.Emit(c, c.Key(), &event.ActivityRecorded{Identifiers: []event.Identifier{identifierOf(c.Key())}, Fact: event.Fact{
			Kind: event.FactSessionEnded, Time: s.From, Until: s.Until, Quantity: s.Count, Channel: channel,
			Source: "trail", ID: channel + "@" + s.From.String()}})
	}
}

// CaseRef records a person's case or order, so that an erasure can reach it.
type CaseRef struct {
	Time state.Time `v:"time"` // when it was opened
}

// Erasure is the only row that is kept of an erased identifier.
type Erasure struct {
	Time state.Time `v:"time"` // events up to this time are ignored
}

const maxCases = 2_000 // per identifier, and as many orders: one call can erase them all

// eraseIdentifier deletes the identifier's rows, here and in [Cases]. An older erasure is
// ignored.
func (o *Interactions) eraseIdentifier(c operators.Context, e *event.IdentifierErased) error {
	if o.isErased(c, e.Time) {
		return nil
	}
	cases := append(rowKeys(c, o.cases), rowKeys(c, o.orders)...)
	clearTable(c, o.sessions)
	o.eraseAssistance(c)
	for _, row := range cases {
		o.cases.Delete(c, row)
		o.orders.Delete(c, row)
		o.Forget.Emit(c, row, e)
	}
	o.idleTimer.Clear(c, "")
	o.erasures.Set(c, rowErased, Erasure{Time: e.Time})
	return nil
}

// isErased reports whether an event time is covered by an erasure.
func (o *Interactions) isErased(c operators.Context, at state.Time) bool {
	e, erased := o.erasures.Get(c, rowErased)
	return erased && at <= e.Time
}

package activity

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Interactions converts a person's events to facts (facts.go) and groups clicks into sessions.
// Its key is a [PersonKey], the event's strongest identifier, to which the facts also go. An
// event without identifiers gives no fact.
type Interactions struct {
	Clicked  []operators.In[event.Click]           // one for each of [Clicks]
	Assisted operators.In[event.StaffAssisted]     `call:"recordAssistance" topic:"interactions" key:"PersonKey(e.Customer, e.Staff)"`
	Scanned  operators.In[event.CodeScanned]       `call:"recordScan" topic:"interactions" key:"PersonKey(e.Customer, e.Code)"`
	Shown    operators.In[event.AdShown]           `call:"recordAd" topic:"interactions" key:"PersonKey(e.Customer, e.Campaign)"`
	Feedback operators.In[event.FeedbackGiven]     `call:"recordFeedback" topic:"interactions" key:"PersonKey(e.Customer, e.SKU)"`
	Claimed  operators.In[event.CouponClaimed]     `call:"recordCouponClaim" topic:"interactions" key:"PersonKey(e.Customer, e.Campaign)"`
	Redeemed operators.In[event.CouponRedeemed]    `call:"recordCouponRedemption" topic:"interactions" key:"PersonKey(e.Customer, e.Code)"`
	Called   operators.In[event.ServiceContacted]  `call:"recordServiceContact" topic:"interactions" key:"PersonKey(e.Customer, e.Case)"`
	Posted   operators.In[event.SocialPosted]      `call:"recordPost" topic:"interactions" key:"PersonKey(e.Customer, e.Post)"`
	Followed operators.In[event.SocialFollowed]    `call:"recordFollow" topic:"interactions" key:"PersonKey(e.Customer, e.Brand)"`
	Shared   operators.In[event.SocialShared]      `call:"recordShare" topic:"interactions" key:"PersonKey(e.Customer, e.Post)"`
	Asked    operators.In[event.StockAsked]        `call:"recordStockInquiry" topic:"interactions" key:"PersonKey(e.Customer, e.SKU)"`
	Sold     operators.In[event.SaleCompleted]     `name:"sale.told" call:"recordSale"`   // once it is booked
	Ordered  operators.In[event.OrderDecided]      `name:"order.told" call:"recordOrder"` // once it is decided
	Receipt  operators.In[event.ActivityRecorded]  `name:"receipt.kept" call:"openReceiptCase"`
	Erased   operators.In[event.IdentifierErased]  `name:"identifier.erased" call:"eraseIdentifier" erases:"identifier"`
	Absent   operators.In[identity.AbsenceChanged] `name:"absence.changed" call:"recordAbsence" since:"feature.ErasedBuyers"`

	Activity      operators.Out[event.ActivityRecorded] `name:"person.told"`                     // to the person's identifier
	VisitEvidence operators.Out[event.ActivityRecorded] `name:"visit.evidence"`                  // to [Visits]
	Assistance    operators.Out[event.ActivityRecorded] `name:"person.named" shared:"true"`      // to the location, for attributing try-ons
	CaseOpen      operators.Out[event.ActivityRecorded] `name:"case.opened"`                     // to the case
	AskStock      operators.Out[event.StockAsked]       `name:"stock.asked"`                     // to the SKU
	Demand        operators.Out[event.DemandObserved]   `name:"demand.searched" shared:"true"`   // to the catchment of an empty search
	Forget        operators.Out[event.IdentifierErased] `name:"case.forgotten" erases:"case"`    // to the person's cases and orders
	ForgetBuyer   operators.Out[event.BuyerForgotten]   `name:"buyer.forgotten" erases:"buyer"`  // to an order of an erased person
	ForgetVisitor operators.Out[event.VisitorErased]    `name:"visitor.erased" erases:"visitor"` // to the locations that Assistance went to

	Dedicated    operators.In[event.AgentDedicated] `call:"recordDedication" topic:"interactions" key:"PersonKey(e.Customer, e.Staff)" since:"feature.ServiceRouting"`
	OpenContact  operators.Out[event.ContactOpened] `name:"contact.opened" since:"feature.ServiceRouting" shared:"true"` // to the contact
	EraseContact operators.Out[event.ContactErased] `name:"contact.erased" since:"feature.ServiceRouting" shared:"true"` // to the contact

	Request  operators.Out[event.CustomerRequest] `name:"customer.requested" since:"feature.Coupons"` // to the person's identifier
	Requests identity.Requests                    `opts:"part"`

	OrderComplained operators.Out[event.OrderComplained] `name:"order.complained" since:"feature.PlaceScores"` // to the order
	PlaceObserved   operators.Out[event.PlaceObserved]   `name:"place.observed" since:"feature.PlaceScores"`   // to the location of a complaint without an order

	Statistics operators.Out[event.StatisticAdded] `name:"statistic.added" since:"feature.Statistics"` // for reports

	Campaigns CampaignReporter                   `opts:"part" shared:"true"`
	Rated     operators.Out[event.FeedbackGiven] `name:"contact.rated" since:"feature.ServiceReports" shared:"true"` // to the contact

	CountReview operators.Out[event.ReviewCounted] `name:"review.counted" since:"feature.ProductReviews"` // to the [statistics.ReviewKey]

	Off policy.OffReporter `opts:"part"`

	Products operators.Broadcast[event.Product]  `name:"products"`
	Styles   operators.Broadcast[reference.Item] `name:"styles"`
	Policies operators.Broadcast[event.Policy]   `name:"policies"`

	Redeem           operators.Out[event.RedemptionRequested]   `name:"redemption.forwarded" since:"feature.Coupons" shared:"true"` // to the coupon
	CouponCampaigns  operators.Broadcast[event.Campaign]        `name:"coupon_campaigns"`
	DeletedCampaigns operators.Broadcast[event.DeletedCampaign] `name:"deleted_campaigns"`

	// To the subject of a receipt or service case whose phone number is erased.
	PassCase   operators.Out[event.ActivityRecorded]   `name:"receipt.kept" since:"feature.Subjects" shared:"true"`
	StaffIndex operators.Broadcast[reference.StaffRef] `name:"owners"`

	Expired operators.In[identity.Expiry] `name:"identifier.expired" call:"expireSessions" since:"feature.Retention"`

	sessions   operators.Table[Sessions]         `name:"sessions" rows:"len(event.ChannelClasses)+1" opts:"inline" erase:"identifier"`
	cases      operators.Table[CaseRef]          `name:"cases" rows:"maxCases" lifetime:"caseRetention" opts:"inline" erase:"identifier"` // row: the case
	orders     operators.Table[CaseRef]          `name:"orders" rows:"maxCases" lifetime:"orderRetention" erase:"identifier"`             // row: the order's [event.OrderKey]
	assistedAt operators.Table[CaseRef]          `name:"assisted_at" rows:"maxErasedPlaces" lifetime:"state.Day" erase:"identifier"`      // row: the location
	askers     operators.Table[Asker]            `name:"asker" rows:"1" lifetime:"askerRetention" erase:"identifier"`
	contacts   operators.Table[CaseRef]          `name:"contacts" rows:"maxContacts" lifetime:"contactListTime" opts:"inline" erase:"identifier"` // row: the contact
	erasures   operators.Table[Erasure]          `name:"erasures" rows:"1" lifetime:"31*state.Day" erase:"remains"`
	absences   operators.Table[identity.Absence] `name:"absences" rows:"1" erase:"remains"`
	idleTimer  operators.Timer                   `name:"idle" call:"closeIdleSessions"`

	eraseSteps operators.Steps `name:"erase" call:"continueErasure" bound:"erasedPerStep" stepped_since:"feature.SteppedScans" erasing:"true"`
	// id: the next row of cases and orders
	absenceSteps operators.Steps `name:"absence" call:"continueForgetting" bound:"erasedPerStep" erasing:"true"`

	_ operators.Watermark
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

// declareMore gives each type of click a port.
func (o *Interactions) declareMore(d *operators.Declaration) {
	for _, name := range Clicks {
		in := operators.On(d, name, o.clickHandler(name))
		in.Source = &operators.Source{Topic: "clicks", Key: func(e state.Visitable) string { return ClickKey(e.(*event.Click)) }}
		o.Clicked = append(o.Clicked, in)
	}
}

// slabs allocate what is mostly garbage once a fact has reached its home.
type slabs struct {
	messages operators.Slab[event.ActivityRecorded]
	items    operators.Slab[event.FactItem]

	calendar policy.Calendar // here because a stage has one scratch
}

// emitFact completes a fact and sends it to the identifier. It returns nil if the person is
// anonymous or erased.
func (o *Interactions) emitFact(c operators.Context, kind string, who []event.Identifier, f event.Fact) *event.ActivityRecorded {
	msg, isDeferred := o.newMessage(c, kind, who, &f)
	if msg != nil {
		o.Activity.Emit(c, c.Key(), msg)
	}
	if isDeferred {
		return nil
	}
	return msg
}

// newMessage returns nil if the fact counts for nobody. A deferred message must not be stored here; see
// findDeferredSubject.
func (o *Interactions) newMessage(c operators.Context, kind string, who []event.Identifier,
	f *event.Fact) (msg *event.ActivityRecorded, isDeferred bool) {
	f.Kind = kind
	if f.Time == 0 { // default to the causing event
		f.Time, f.Source = c.EventTime(), c.Cause().Source
	}
	if len(who) == 0 || o.isIgnored(c, who, f.Time) && !o.optIn(c, who, f.Time) {
		if isDeferred = o.findDeferredSubject(c, who, f.Time) != ""; !isDeferred {
			return nil, false
		}
	}
	if f.ID == "" { // the event has no other facts
		f.ID = c.Cause().ID
	}
	if f.SKU != "" {
		p := o.Products.Get(c, f.SKU)
		if p == nil {
			p, _ = reference.Catalogue{Products: o.Products, Styles: o.Styles}.FindStyle(c, f.SKU, f.Brand)
		}
		if p != nil {
			f.Brand, f.Category = cmp.Or(f.Brand, p.Brand), cmp.Or(f.Category, p.Category)
		}
	}
	msg = operators.Scratch[slabs](c).messages.New()
	msg.Identifiers, msg.Fact = identity.StrongestFirst(who), *f
	return msg, isDeferred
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
		operators.CountForgotten(c, "open_sessions", 1)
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
	if c.Level() < feature.LateSessionChecks || c.EventTime()+SpanGrace < c.LogTime() || o.sessions.Count(c) > 1 {
		return SpanGrace
	}
	return min(SpanWait(c, c.EventTime(), c.LogTime(), sessionGap), sessionGap+SpanGrace) // a lagging watermark may catch up
}

// maxSessions bounds the open sessions of one identifier and channel.
//
// Limit (customers): Open click sessions per identifier and channel, for example during a replay.
// Beyond (forgets open_sessions): The oldest session ends immediately, and excludes any late clicks.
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
		o.Activity.Emit(c, c.Key(), &event.ActivityRecorded{Identifiers: []event.Identifier{event.IdentifierOf(c.Key())}, Fact: event.Fact{
			Kind: event.FactSessionEnded, Time: s.From, Until: s.Until, Quantity: s.Count, Channel: channel,
			Source: event.SourceSession, ID: channel + "@" + s.From.String()}})
	}
}

// expireSessions deletes the last sessions of an expired identifier. Its other rows have lifetimes, and an erasure
// needs them until then.
func (o *Interactions) expireSessions(c operators.Context, e *identity.Expiry) error {
	isExpired := func(row *Sessions) bool { return len(row.Spans) == 0 && row.Last.Until <= e.Cutoff }
	o.sessions.DeleteKeys(c, o.sessions.KeysWhere(c, isExpired))
	return nil
}

// CaseRef records a person's case or order, so that an erasure can reach it.
type CaseRef struct {
	Time state.Time `v:"time"` // when it was opened
}

// Erasure is the latest erasure of an identifier, for as long as older events can arrive.
type Erasure struct {
	Time state.Time `v:"time"` // events up to this time are ignored
}

// eraseIdentifier deletes the identifier's rows, here and in [Cases]. An older erasure is
// ignored.
func (o *Interactions) eraseIdentifier(c operators.Context, e *event.IdentifierErased) error {
	if o.predatesErasure(c, e.Time) {
		return nil
	}
	o.eraseSteps.Continue(c, o.eraseListed(c, e.Time))
	o.idleTimer.Clear(c, "")
	o.erasures.Set(c, rowErased, Erasure{Time: e.Time})
	beginAbsence(c, o.absences, e.Time)
	return nil
}

// predatesErasure reports whether an event time is not after that of a recent erasure.
func (o *Interactions) predatesErasure(c operators.Context, at state.Time) bool {
	e, erased := o.erasures.Get(c, rowErased)
	return erased && at <= e.Time
}

package activity

import (
	"cmp"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Clicks are the types of events that are clicks.
var Clicks = []string{
	"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited",
	"product.unfavourited", "product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed",
	"checkout.started", "promotion.viewed", "promotion.clicked",
}

// clicked is the handler of one type of clicks.
func (o *Interactions) clicked(kind string) func(c operators.Context, e *event.Click) error {
	return func(c operators.Context, e *event.Click) error {
		f := event.Fact{Channel: e.Channel, Location: e.Location, SKU: e.SKU, Brand: e.Brand, Category: e.Category,
			Campaign: e.Campaign, Quantity: e.Quantity, Currency: e.Currency, Query: e.Query, Score: e.Score}
		if kind == "cart.added" || kind == "cart.removed" {
			f.Quantity = max(1, e.Quantity)
		}
		f.Amount = amount(e.Price, max(1, e.Quantity))
		if o.tell(c, kind, clicker(e), f) != nil {
			o.session(c, e.Channel)
		}
		return nil
	}
}

// maxAmount is more than anybody pays, also where a coat costs millions.
const maxAmount = 10_000_000_000 * state.One

// amount is a price for so many units, 0 if it is absurd.
func amount(price state.Decimal, units int64) state.Decimal {
	if price <= 0 || units > 1_000_000 || price > maxAmount/state.Decimal(units) {
		return 0
	}
	return price * state.Decimal(units)
}

// session counts a click in its session.
func (o *Interactions) session(c operators.Context, channel string) {
	row, _ := o.sessions.Get(c, channel)
	if at := c.EventTime(); row.Last.From-pause <= at && at <= row.Last.Until+pause {
		return // it comes too late to be counted, and makes no session of its own
	}
	row.Spans, _ = AddSpan(row.Spans, Span{From: c.EventTime(), Until: c.EventTime(), Count: 1, Heard: c.LogTime()}, pause)
	if len(row.Spans) > maxSessions {
		o.end(c, channel, &row, row.Spans[:1])
		row.Spans = row.Spans[1:]
	}
	o.sessions.Set(c, channel, row)
	if len(row.Spans) == 1 && row.Spans[0].Count == 1 {
		o.idle.Set(c, "", c.LogTime()+SpanPatience)
	}
}

// maxSessions is how many of one person wait at a time for older clicks.
const maxSessions = 64

// over tells of sessions in which nothing more is to come.
func (o *Interactions) over(c operators.Context, _ string) error {
	var channels []string
	o.sessions.Scan(c, "", func(channel string, _ *Sessions) bool {
		channels = append(channels, channel)
		return true
	})
	next := state.Time(0)
	for _, channel := range channels {
		row, _ := o.sessions.Get(c, channel)
		over, left, wait := SplitEndedSpans(c, row.Spans, pause)
		if next == 0 || wait != 0 && wait < next {
			next = wait
		}
		if len(over) > 0 {
			row.Spans = left
			o.end(c, channel, &row, over)
			o.sessions.Set(c, channel, row)
		}
	}
	if next != 0 {
		o.idle.Set(c, "", c.LogTime()+next)
	}
	return nil
}

// end tells of sessions that are over.
func (o *Interactions) end(c operators.Context, channel string, row *Sessions, over []Span) {
	for _, s := range over {
		if s.Until > row.Last.Until {
			row.Last = s
		}
		o.Told.Emit(c, c.Key(), &event.PersonTold{Identifiers: []event.Identifier{identifierOf(c.Key())}, Fact: event.Fact{
			Kind: event.FactSessionEnded, Time: s.From, Until: s.Until, Quantity: s.Count, Channel: channel,
			Source: "trail", ID: channel + "@" + s.From.String()}})
	}
}

// inStore says whether an event took place where people go: not on a screen.
func inStore(channel string) bool {
	return channel == "" || channel == "own_store" || channel == "franchise_store"
}

// see tells where visits are followed that a person is in a store.
func (o *Interactions) see(c operators.Context, told *event.PersonTold) {
	if told != nil && told.Fact.Location != "" && inStore(told.Fact.Channel) {
		o.Seen.Emit(c, EvidenceKey(told.Identifiers), told)
	}
}

// why is what an event is about: its kind, and the reason behind it if one is given.
func why(kind, reason string) string {
	if kind == "" || reason == "" {
		return kind + reason
	}
	return kind + ": " + reason
}

func (o *Interactions) assisted(c operators.Context, e *event.StaffAssisted) error {
	told := o.tell(c, "staff.assisted", e.Customer, event.Fact{Staff: e.Staff, Channel: e.Channel, Location: e.Location,
		SKU: e.SKU, Reason: why(e.Kind, e.Reason)})
	o.see(c, told)
	if told != nil && e.Location != "" {
		o.Named.Emit(c, e.Location, told)
	}
	return nil
}

func (o *Interactions) scanned(c operators.Context, e *event.CodeScanned) error {
	o.see(c, o.tell(c, "code.scanned", e.Customer, event.Fact{Staff: e.Staff, Channel: e.Channel, Location: e.Location,
		Zone: e.Zone, SKU: e.SKU, Campaign: e.Campaign}))
	return nil
}

func (o *Interactions) shown(c operators.Context, e *event.AdShown) error {
	f := event.Fact{Channel: e.Channel, Medium: e.Medium, Campaign: e.Campaign, Brand: e.Brand, SKU: e.SKU, Location: e.Location}
	if e.Clicked {
		f.Quantity = 1
	}
	o.tell(c, "ad.shown", e.Customer, f)
	return nil
}

func (o *Interactions) feedback(c operators.Context, e *event.FeedbackGiven) error {
	o.tell(c, "feedback.given", e.Customer, event.Fact{Channel: e.Channel, Location: e.Location, Staff: e.Staff,
		Order: e.Order, SKU: e.SKU, Reason: why(e.Kind, e.Reason), Score: e.Score})
	return nil
}

func (o *Interactions) claimed(c operators.Context, e *event.CouponClaimed) error {
	o.tell(c, "coupon.claimed", e.Customer, event.Fact{Campaign: e.Campaign, Channel: e.Channel, Location: e.Location,
		District: e.District})
	return nil
}

func (o *Interactions) redeemed(c operators.Context, e *event.CouponRedeemed) error {
	o.tell(c, "coupon.redeemed", e.Customer, event.Fact{Campaign: e.Campaign, Channel: e.Channel, Location: e.Location,
		Staff: e.Staff, Order: e.Order, Receipt: e.Receipt})
	return nil
}

func (o *Interactions) called(c operators.Context, e *event.ServiceContacted) error {
	told := o.tell(c, "service.contacted", e.Customer, event.Fact{Medium: e.Medium, Reason: e.Kind, Case: e.Case,
		Order: e.Order, SKU: e.SKU, Channel: e.Channel, Location: e.Location})
	if told != nil && e.Case != "" {
		o.cases.Set(c, e.Case, CaseOf{Time: c.EventTime()})
		o.CaseOpen.Emit(c, e.Case, told)
	}
	return nil
}

func (o *Interactions) posted(c operators.Context, e *event.SocialPosted) error {
	o.tell(c, "social.posted", e.Customer, event.Fact{Channel: "social", Reason: why(e.Kind, e.Reason), Brand: e.Brand,
		SKU: e.SKU, Order: e.Order, Location: e.Location})
	return nil
}

func (o *Interactions) followed(c operators.Context, e *event.SocialFollowed) error {
	kind := "social.followed"
	if e.Ended {
		kind = event.FactUnfollowed
	}
	o.tell(c, kind, e.Customer, event.Fact{Channel: "social", Brand: e.Brand})
	return nil
}

func (o *Interactions) shared(c operators.Context, e *event.SocialShared) error {
	o.tell(c, "social.shared", e.Customer, event.Fact{Channel: "social", Brand: e.Brand, SKU: e.SKU, Campaign: e.Campaign})
	return nil
}

// asked passes a wish on to whom it is about, and tells it of who has it.
func (o *Interactions) asked(c operators.Context, e *event.StockAsked) error {
	o.tell(c, "stock.asked", e.Customer, event.Fact{Staff: e.Staff, Location: e.Location, SKU: e.SKU,
		Quantity: max(1, e.Quantity)})
	o.AskStock.Emit(c, e.SKU, e)
	return nil
}

// sold tells of a sale that has been booked. Who pays in a store is there.
func (o *Interactions) sold(c operators.Context, e *event.SaleCompleted) error {
	f := event.Fact{Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency, Receipt: e.Receipt}
	o.see(c, o.bought(c, "sale.completed", e.Customer, e.PaymentToken, e.Lines, f))
	return nil
}

// ordered tells of an order that has been decided: what was bought, and what is not to be
// had. Who wanted that has bought nothing.
func (o *Interactions) ordered(c operators.Context, e *event.OrderTold) error {
	f := event.Fact{Time: e.Time, Source: e.Source, ID: e.ID, Channel: e.Channel, Location: e.Location,
		Staff: e.Staff, Currency: e.Currency, Order: e.Order, Destination: e.Destination}
	told := o.bought(c, "order.placed", e.Customer, e.PaymentToken, e.Lines, f)
	f.Destination = nil
	if failed := o.lines(c, event.FactOrderFailed, identity.Buyer(e.Customer, e.PaymentToken), e.Failed, f); told == nil {
		told = failed
	}
	o.see(c, told)
	key := event.OrderKey(e.Order)
	if told != nil && (o.orders.Count(c) < maxCases || o.orders.Stored(c, key) != nil) {
		o.orders.Set(c, key, CaseOf{Time: e.Time})
		o.CaseOpen.Emit(c, key, told)
	}
	return nil
}

// maxItemsBytes is how large the items of one fact may get, by their texts and what else
// they take: rows that hold it have room for other things.
const (
	maxItemsBytes = 12 << 10
	itemBytes     = 48
)

// bought tells of what was bought, and returns that for who needs no items. If nobody is named
// but a payment, that is a fact of it, too: some day it may become known whose it is.
func (o *Interactions) bought(c operators.Context, kind string, customer []event.Identifier, token string, lines []event.Line, f event.Fact) *event.PersonTold {
	who := identity.Buyer(customer, token)
	if len(customer) == 0 {
		o.tell(c, event.FactUnnamed, who, event.Fact{Time: f.Time, Source: f.Source, ID: f.ID, Channel: f.Channel, Location: f.Location})
	}
	return o.lines(c, kind, who, lines, f)
}

// fewItems cost less to send along than a copy of their fact without them.
const fewItems = 4

// lines tells a fact about lines, in parts if they are many.
func (o *Interactions) lines(c operators.Context, kind string, who []event.Identifier, lines []event.Line, f event.Fact) (told *event.PersonTold) {
	id := cmp.Or(f.ID, c.Cause().ID)
	for first := lines; len(lines) > 0; {
		part := f
		if part.ID = id; len(lines) < len(first) {
			part.ID += "/" + strconv.FormatInt(lines[0].Line, 10)
		}
		lines = lines[o.fill(c, &part, lines):]
		if told = o.tell(c, kind, who, part); told == nil {
			return nil
		}
	}
	if told != nil && (c.Level() < 2 || len(told.Fact.Items) > fewItems) {
		told = &event.PersonTold{Identifiers: told.Identifiers, Fact: told.Fact}
		told.Fact.Items = nil
	}
	return told
}

// fill adds items to a fact until it is full, and returns how many lines they were.
func (o *Interactions) fill(c operators.Context, f *event.Fact, lines []event.Line) int {
	f.Items = make([]event.FactItem, 0, min(len(lines), maxItemsBytes/itemBytes))
	size := 0
	for i := range lines {
		l := &lines[i]
		item := event.FactItem{SKU: l.SKU, Quantity: l.Quantity, Amount: event.LineAmount(l)}
		if p := o.Products.Get(c, l.SKU); p != nil {
			item.Brand, item.Category = p.Brand, p.Category
		}
		size += itemBytes + len(item.SKU) + len(item.Brand) + len(item.Category)
		if size > maxItemsBytes && i > 0 {
			return i
		}
		f.Items = append(f.Items, item)
		f.Quantity += item.Quantity
		f.Amount += item.Amount
	}
	return len(lines)
}

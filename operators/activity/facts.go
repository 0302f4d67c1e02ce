package activity

import (
	"cmp"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// The handlers of [Interactions]: each converts one type of event to a fact and emits it.

func (o *Interactions) clickHandler(kind string) func(c operators.Context, e *event.Click) error {
	return func(c operators.Context, e *event.Click) error {
		f := event.Fact{Channel: e.Channel, Location: e.Location, SKU: e.SKU, Brand: e.Brand, Category: e.Category,
			Campaign: e.Campaign, Quantity: e.Quantity, Currency: e.Currency, Query: e.Query, Score: e.Score}
		// A removal keeps the quantity 0, which stands for the whole line.
		if kind == "cart.added" || kind == "cart.removed" && c.Level() < feature.CartLines {
			f.Quantity = max(1, e.Quantity)
		}
		if e.Timezone != "" && c.Level() >= feature.CustomerZones {
			f.Timezone = reference.FindReportedZone(e.Timezone) // an event that a Go program sends has met no decoder
		}
		decimals := o.decimalsOf(c, e.SKU)
		f.Quantity, f.Amount = event.WholeUnits(f.Quantity, decimals), totalPrice(e.Price, e.Quantity, decimals)
		if f.Amount == 0 && e.Price > 0 {
			operators.CountForgotten(c, "large_amounts", 1)
		}
		if e.UTM != nil {
			nameLanding(&f, kind, e.UTM)
		}
		isNamed := o.emitFact(c, kind, clickIdentifiers(e), f) != nil
		if isNamed {
			o.extendSession(c, e.Channel)
		}
		if f.Campaign != "" {
			o.Campaigns.reportClick(c, o.Policies, kind, e, isNamed)
		}
		if kind == "product.reviewed" {
			counted := &event.ReviewCounted{SKU: e.SKU, Location: e.Location, Channel: e.Channel, Rating: e.Score, Time: c.EventTime()}
			o.CountReview.Emit(c, statistics.ReviewKey(counted), counted)
		}
		if kind == "product.searched" && e.Found == 0 && c.Level() >= feature.Proposals {
			o.reportEmptySearch(c, e)
		}
		return nil
	}
}

func (o *Interactions) reportEmptySearch(c operators.Context, e *event.Click) {
	s := event.Statistic{Subject: event.StatisticSearches, Location: e.Location, Channel: e.Channel, Term: event.NormaliseQuery(cmp.Or(e.Query, e.SKU, e.Category, e.Brand))}
	s.EmitItems(c, o.Statistics, c.EventTime(), event.StatisticItem{Count: 1})
	if e.Location == "" {
		return
	}
	d := &event.DemandObserved{Location: e.Location}
	if e.SKU != "" {
		d.Items = []event.ItemDemand{{SKU: e.SKU, Searched: 1}}
	} else if d.Query = cmp.Or(e.Query, e.Category, e.Brand); d.Query == "" {
		return
	}
	o.Demand.Emit(c, d.Origin(), d)
}

// maxAmount is more than anybody pays, in any currency.
const maxAmount = 10_000_000_000 * state.One

// totalPrice returns price × quantity, or 0 if that is implausible. No quantity means one unit.
func totalPrice(price state.Decimal, quantity, decimals int64) state.Decimal {
	if quantity < 1 {
		quantity, decimals = 1, 0
	}
	units := max(1, event.WholeUnits(quantity, decimals))
	if price <= 0 || units > 1_000_000 || price > maxAmount/state.Decimal(units) {
		return 0
	}
	return event.Amount(price, quantity, decimals)
}

// emitVisitEvidence passes a fact that happened in a store on to [Visits].
func (o *Interactions) emitVisitEvidence(c operators.Context, msg *event.ActivityRecorded) {
	if msg == nil || !msg.Fact.MayBeInStore() {
		return
	}
	ids := msg.Identifiers
	if identity.HasSeveralVisitors(ids) && identity.CanStore(ids) && c.Level() >= feature.Subjects {
		evidence := &event.ActivityRecorded{Identifiers: ids, Fact: msg.Fact, IsVisitEvidence: true}
		o.Activity.Emit(c, event.IdentifierKey(ids[0]), evidence)
		return
	}
	o.VisitEvidence.Emit(c, EvidenceKey(ids), msg)
}

func joinReason(kind, reason string) string {
	if kind == "" || reason == "" {
		return kind + reason
	}
	return kind + ": " + reason
}

func (o *Interactions) recordAssistance(c operators.Context, e *event.StaffAssisted) error {
	msg := o.emitFact(c, "staff.assisted", e.Customer, event.Fact{Staff: e.Staff, Channel: e.Channel, Location: e.Location,
		SKU: e.SKU, Reason: joinReason(e.Kind, e.Reason)})
	o.emitVisitEvidence(c, msg)
	if msg != nil && e.Location != "" {
		o.emitAssistance(c, e.Location, msg)
	}
	return nil
}

func (o *Interactions) recordScan(c operators.Context, e *event.CodeScanned) error {
	msg := o.emitFact(c, "code.scanned", e.Customer, event.Fact{Staff: e.Staff, Channel: e.Channel, Location: e.Location,
		Zone: e.Zone, SKU: e.SKU, Campaign: e.Campaign})
	o.emitVisitEvidence(c, msg)
	o.Campaigns.reportScan(c, o.Policies, e, msg != nil)
	if len(e.Referrer) > 0 {
		o.requestReferral(c, e)
	}
	return nil
}

func (o *Interactions) recordAd(c operators.Context, e *event.AdShown) error {
	if err := checkCost(e); err != nil {
		return err
	}
	f := event.Fact{Channel: e.Channel, Medium: e.Medium, Campaign: e.Campaign, Brand: e.Brand, SKU: e.SKU, Location: e.Location}
	if e.Clicked {
		f.Quantity = 1
	}
	msg := o.emitFact(c, "ad.shown", e.Customer, f)
	o.Campaigns.reportAd(c, o.Policies, e, msg != nil)
	return nil
}

func (o *Interactions) recordFeedback(c operators.Context, e *event.FeedbackGiven) error {
	s := event.Statistic{Subject: event.StatisticFeedback, Location: e.Location, Channel: e.Channel, Kind: e.Kind, Reason: e.Reason}
	s.EmitItems(c, o.Statistics, c.EventTime(), event.StatisticItem{SKU: e.SKU, Count: 1})
	o.reportComplaint(c, e.Kind, e.Order, e.Location, "", "")
	o.reportRating(c, e)
	o.emitFact(c, "feedback.given", e.Customer, event.Fact{Channel: e.Channel, Location: e.Location, Staff: e.Staff,
		Order: e.Order, SKU: e.SKU, Reason: joinReason(e.Kind, e.Reason), Score: e.Score})
	return nil
}

func (o *Interactions) recordCouponClaim(c operators.Context, e *event.CouponClaimed) error {
	o.emitFact(c, "coupon.claimed", e.Customer, event.Fact{Campaign: e.Campaign, Channel: e.Channel, Location: e.Location,
		District: e.District})
	o.requestCoupon(c, e)
	return nil
}

func (o *Interactions) recordCouponRedemption(c operators.Context, e *event.CouponRedeemed) error {
	o.emitFact(c, "coupon.redeemed", e.Customer, event.Fact{Campaign: e.Campaign, Channel: e.Channel, Location: e.Location,
		Staff: e.Staff, Order: e.Order, Receipt: e.Receipt})
	o.requestRedemption(c, e)
	return nil
}

func (o *Interactions) recordServiceContact(c operators.Context, e *event.ServiceContacted) error {
	o.reportComplaint(c, e.Kind, e.Order, e.Location, "", e.Case)
	f := event.Fact{Medium: e.Medium, Reason: e.Kind, Case: e.Case, Order: e.Order, SKU: e.SKU, Channel: e.Channel, Location: e.Location}
	msg := o.emitFact(c, event.FactServiceContacted, e.Customer, f)
	if msg != nil && e.Case != "" {
		o.makeRoomForCase(c, o.cases, e.Case)
	} else if e.Case != "" {
		o.passCase(c, e.Customer, &event.Fact{Case: e.Case, Time: c.EventTime()})
	}
	if policy.Service(c, o.Policies).Service.Enabled {
		o.routeContact(c, e, f, msg != nil)
		if o.cases.Count(c) >= maxCases && o.cases.Stored(c, e.Case) == nil {
			return nil // a switchboard's number has no room for another case, and its contact must not fail for that
		}
	} else {
		o.Off.Report(c, policy.SwitchService, "service.contacted")
	}
	if msg != nil && e.Case != "" {
		o.cases.Set(c, e.Case, CaseRef{Time: c.EventTime()})
		o.CaseOpen.Emit(c, e.Case, msg)
	}
	return nil
}

func (o *Interactions) recordPost(c operators.Context, e *event.SocialPosted) error {
	o.reportComplaint(c, e.Kind, e.Order, e.Location, e.Platform, e.Post)
	o.emitFact(c, "social.posted", e.Customer, event.Fact{Channel: "social", Reason: joinReason(e.Kind, e.Reason), Brand: e.Brand,
		SKU: e.SKU, Order: e.Order, Location: e.Location})
	return nil
}

func (o *Interactions) recordFollow(c operators.Context, e *event.SocialFollowed) error {
	kind := "social.followed"
	if e.Ended {
		kind = event.FactUnfollowed
	}
	o.emitFact(c, kind, e.Customer, event.Fact{Channel: "social", Brand: e.Brand})
	return nil
}

func (o *Interactions) recordShare(c operators.Context, e *event.SocialShared) error {
	o.emitFact(c, "social.shared", e.Customer, event.Fact{Channel: "social", Brand: e.Brand, SKU: e.SKU, Campaign: e.Campaign})
	return nil
}

// recordStockInquiry also passes the inquiry on to the SKU, unless that has no stock of its own to lack. A style's
// own record does not tell that, since its variants have the stock.
func (o *Interactions) recordStockInquiry(c operators.Context, e *event.StockAsked) error {
	o.emitFact(c, "stock.asked", e.Customer, event.Fact{Staff: e.Staff, Location: e.Location, SKU: e.SKU,
		Quantity: event.WholeUnits(max(1, e.Quantity), o.decimalsOf(c, e.SKU))})
	if p := o.Products.Get(c, e.SKU); p != nil && (p.WithoutStock || len(p.Parts) > 0) {
		catalogue := reference.Catalogue{Products: o.Products, Styles: o.Styles}
		if first, _ := catalogue.FindStyle(c, e.SKU, ""); first == nil {
			return nil
		}
	}
	o.AskStock.Emit(c, e.SKU, o.hideAsker(c, e))
	return nil
}

func (o *Interactions) recordSale(c operators.Context, e *event.SaleCompleted) error {
	f := event.Fact{Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency, Receipt: e.Receipt}
	var msg *event.ActivityRecorded
	sold, returned := splitReceipt(e.Lines)
	if len(returned) > 0 { // first, since it ends the reminders of an item that may have been exchanged for its like
		refund := f
		refund.ID = c.Cause().ID + "/returned"
		msg = o.emitLines(c, "return.received", identity.BuyerIdentifiers(e.Customer, e.PaymentToken), returned, refund, false)
	}
	if len(sold) > 0 {
		msg = o.emitPurchase(c, "sale.completed", e.Customer, e.PaymentToken, sold, f, false)
	}
	o.emitVisitEvidence(c, msg)
	return nil
}

// splitReceipt tells the purchase of a receipt from its refund, whose quantities become positive. Where no
// goods are sold, a discount is a refund without goods.
func splitReceipt(lines []event.Line) (sold, returned []event.Line) {
	sells, returns := false, false
	for i := range lines {
		sells, returns = sells || lines[i].IsSold(), returns || lines[i].Quantity < 0
	}
	if sells && !returns {
		return lines, nil
	}
	for _, l := range lines {
		switch {
		case l.Quantity < 0:
			l.Quantity = -l.Quantity
			returned = append(returned, l)
		case sells:
			sold = append(sold, l)
		default:
			l.SKU, l.UnitPrice = "", -l.UnitPrice
			returned = append(returned, l)
		}
	}
	return sold, returned
}

// recordOrder emits separate facts for the bought and the failed lines of a decided order.
func (o *Interactions) recordOrder(c operators.Context, e *event.OrderDecided) error {
	f := event.Fact{Time: e.Time, Source: e.Source, ID: e.ID, Channel: e.Channel, Location: e.Location,
		Staff: e.Staff, Currency: e.Currency, Order: e.Order, Destination: e.Destination}
	msg := o.emitPurchase(c, "order.placed", e.Customer, e.PaymentToken, e.Lines, f, e.KeepsBuyer)
	f.Destination = nil
	if len(e.Failed) > 0 {
		msg = cmp.Or(msg, o.emitLines(c, event.FactOrderFailed, identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Failed, f, e.KeepsBuyer))
	}
	o.emitVisitEvidence(c, msg)
	switch key := event.OrderKey(e.Order); {
	case msg == nil && len(e.Lines)+len(e.Failed) > 0 &&
		o.findDeferredSubject(c, identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Time) != "":
		// The subject takes the order over, or makes it forget its buyer.
	case e.KeepsBuyer && msg == nil:
		o.ForgetBuyer.Emit(c, e.Order, &event.BuyerForgotten{Erased: true})
	case e.KeepsBuyer && c.Level() >= feature.ErasedBuyers && !identity.CanStore(msg.Identifiers):
		o.ForgetBuyer.Emit(c, e.Order, &event.BuyerForgotten{}) // the identifier refuses the fact, so no erasure would find the order
	case !e.KeepsBuyer && msg != nil && (o.orders.Count(c) < maxCases || o.makeRoomForCase(c, o.orders, key) || o.orders.Stored(c, key) != nil):
		o.orders.Set(c, key, CaseRef{Time: e.Time})
		o.CaseOpen.Emit(c, key, msg)
	}
	return nil
}

// maxItemsBytes bounds the items of one fact, to leave room in rows that hold it. An item
// counts as itemBytes plus its texts.
const (
	maxItemsBytes = 12 << 10
	itemBytes     = 48
)

// emitPurchase is emitLines with an extra fact for a purchase that has only a payment token,
// whose holder may become known later.
func (o *Interactions) emitPurchase(c operators.Context, kind string, customer []event.Identifier, token string, lines []event.Line, f event.Fact, kept bool) *event.ActivityRecorded {
	who := identity.BuyerIdentifiers(customer, token)
	if len(customer) == 0 {
		o.emitFact(c, event.FactUnnamed, who, event.Fact{Time: f.Time, Source: f.Source, ID: f.ID, Channel: f.Channel, Location: f.Location})
	}
	return o.emitLines(c, kind, who, lines, f, kept)
}

// fewItems cost less to send along than a copy of their fact without them.
const fewItems = 4

// emitLines emits a fact about lines, in parts if they are many. It returns the last part,
// possibly without items, or nil. kept is [event.ActivityRecorded.KeptByOrder].
func (o *Interactions) emitLines(c operators.Context, kind string, who []event.Identifier, lines []event.Line, f event.Fact, kept bool) (msg *event.ActivityRecorded) {
	id, isDeferred := cmp.Or(f.ID, c.Cause().ID), false
	for first := lines; len(lines) > 0; {
		part := f
		if part.ID = id; len(lines) < len(first) {
			part.ID += "/" + strconv.FormatInt(lines[0].Line, 10)
		}
		lines = lines[o.fillItems(c, &part, lines):]
		if msg, isDeferred = o.newMessage(c, kind, who, &part); msg == nil {
			return nil
		}
		msg.KeptByOrder = kept
		o.Activity.Emit(c, c.Key(), msg)
	}
	if isDeferred {
		return nil
	}
	if msg != nil && (c.Level() < feature.CaseItems || len(msg.Fact.Items) > fewItems) {
		msg = &event.ActivityRecorded{Identifiers: msg.Identifiers, Fact: msg.Fact}
		msg.Fact.Items = nil
	}
	return msg
}

// fillItems adds lines to a fact until it is full, and returns how many fit.
func (o *Interactions) fillItems(c operators.Context, f *event.Fact, lines []event.Line) int {
	f.Items = operators.Scratch[slabs](c).items.Make(min(len(lines), maxItemsBytes/itemBytes))[:0]
	size := 0
	for i := 0; i < len(lines); i++ {
		l := &lines[i]
		product := o.Products.Get(c, l.SKU)
		item := event.NewFactItem(l.SKU, event.WholeUnits(l.Quantity, l.Decimals), event.LineAmount(l), product)
		if product != nil && product.WithoutStock { // other lines save the call for the level
			item.MarkNonStock(c.Level(), product)
		}
		size += itemBytes + len(item.SKU) + len(item.Brand) + len(item.Category)
		if size > maxItemsBytes && i > 0 {
			return i
		}
		if i+1 < len(lines) && lines[i+1].IsShareOf(l) {
			i++
			item.Amount += lines[i].UnitPrice
		}
		f.Items = append(f.Items, item)
		f.Quantity += item.Quantity
		f.Amount += item.Amount
	}
	return len(lines)
}

// decimalsOf returns the decimals of a product's quantities. Facts count whole units.
func (o *Interactions) decimalsOf(c operators.Context, sku string) int64 {
	if p := o.Products.Get(c, sku); p != nil {
		return p.Decimals
	}
	return 0
}

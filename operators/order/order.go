package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/fulfilmentorder"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
)

// Order is one call's working copy of an order. It is made of parts, each with one job, and itself only leads an
// event to the part that applies it. A part holds the ports and the parts that it needs, which are those above it
// here, and never the Order or the [Allocation]. Calls reuse it as their scratch memory.
type Order struct {
	call

	parking *intake.Parking

	// What other stages are told.
	totals   totalSender
	changes  changeLog
	notifier notifier
	reporter reporter
	releaser releaser
	watcher  watcher
	ranker   ranker

	consignments consignmentBook
	coupons      *couponBook
	shipmentLog  shipmentLog

	fulfilmentOrders *fulfilmentorder.Publisher

	// The attempt.
	requester requester
	planner   planner
	decision  decision
	saga      saga

	// Versions, and the events of a decided order.
	matcher     matcher
	versionLog  versionLog
	canceller   canceller
	handover    handover
	placer      placer
	editor      editor
	picking     picking
	shipping    shipping
	voider      voider
	returns     orderReturns
	reallocator reallocator
	pastSales   pastSales
	importer    importer
	mover       mover
	intervener  intervener
	enforcer    enforcer

	expiryTimer operators.Timer
	interceptor Interceptor

	reports operators.Slab[intake.Parked] // of picking
}

// call is what all parts of an [Order] know of the call in progress.
type call struct {
	c     operators.Context // nil in a query
	r     operators.Reader
	level uint8
	head  orderrow.Head

	first         *firstCall // nil unless this call places the order
	isQuote       bool       // the order is a dry run; see [quoter.openQuote]
	sharedChecked bool       // see [sharedCache.load]

	// What is stored: the order's rows, and the broadcast tables that most parts read.
	rows      orderrow.Rows
	shared    sharedCache
	Locations operators.Broadcast[event.Location]
	Products  operators.Broadcast[event.Product]
	Policies  operators.Broadcast[event.Policy]
}

// openOrder returns the call's order, which is empty unless it is known. It is valid until the next.
func (o *Allocation) openOrder(c operators.Context) (_ *Order, known bool) {
	order := operators.Scratch[Order](c)
	if order.rows.Head == nil {
		order.bindParts(o)
	}
	order.c, order.r, order.level = c, c, c.Level()
	order.first, order.isQuote, order.sharedChecked = nil, false, false
	return order, order.rows.Load(c, order.r, order.level)
}

// save stores the order. It ends a call.
func (o *Order) save() {
	if o.head.ReadExtras().WithoutStock && o.head.IsDecided() {
		o.settleDiscounts()
	}
	if o.head.ReadExtras().Credited && o.head.IsDecided() {
		o.reporter.stateSale()
	}
	o.reportToCoupons(true)
	o.rows.Store()
	if policy := o.shared.load().fulfilmentOrders; policy != nil && !o.isQuote {
		o.fulfilmentOrders.NoteChange(o.c, &o.rows, policy)
	}
}

// dispatchEvent hands an event about a decided order to the part that applies it, and stores the order.
func (o *Order) dispatchEvent(p *intake.Parked) error {
	var err error
	switch p.Kind {
	case intake.KindCancelled:
		if p.IfOpen && o.versionLog.hasOvertaken(p) {
			return nil
		}
		err = o.canceller.applyCancel(p)
	case intake.KindShipped:
		o.shipmentLog.storeImplied(p)
		if p.Collected {
			err = o.shipping.applyCollection(p)
		} else if x := o.head.ReadExtras(); x.Pickup.MayBeShipped() && p.Location != x.Store {
			err = o.shipping.sendToStore(p)
		} else if p.Cumulative && len(p.Lines) > 0 {
			err = o.shipping.applyCumulative(p)
		} else {
			err = o.shipping.applyShipment(p)
		}
		if err == nil {
			o.shipmentLog.trackCumulative(p)
			o.parking.ResumeReturns(o.c)
		}
	case intake.KindTracked:
		err = o.shipmentLog.applyTracking(p)
	case intake.KindVoided:
		err = o.voider.applyVoid(p)
	case intake.KindPicking, intake.KindPicked:
		err = o.picking.applyProgress(p)
	case intake.KindPlacedAgain:
		err = o.canceller.refuseCancelled()
	case intake.KindGivenUp:
		err = o.handover.applyGivingUp(p)
	case intake.KindHandover:
		o.handover.applyHandover(p)
	case intake.KindRejected:
		err = o.reallocator.applyRejection(p)
	case intake.KindReturned:
		err = o.returns.applyReturn(p)
	case intake.KindEdited:
		err = o.editor.applyEdit(p)
	case intake.KindIntervened:
		err = o.intervener.applyIntervention(p)
	case intake.KindShortfall:
		o.reallocator.applyShortfall(p)
	case intake.KindReady:
		o.reallocator.applySupply(p)
	default: // its kind begins with intake.KindNotice
		o.notifier.emitFacts(p)
	}
	if err != nil {
		return err
	}
	if len(p.Substitutes) > 0 { // rules may read its number of lines, so its SKUs must hear of that
		o.saga.resendTerms()
	}
	if o.head.Reserved == 0 && o.head.Expiry != 0 {
		o.head.Expiry = 0
		o.expiryTimer.Clear(o.c, timerExpiry)
	}
	if p.Kind != intake.KindPicking && p.Kind != intake.KindPicked || o.head.ReadExtras().Pickup != nil { // otherwise see [watcher.noteAcceptance]
		o.watcher.noteChange()
	}
	o.save()
	return nil
}

// placeFirst handles an order whose number is new.
func (o *Order) placeFirst(e *event.OrderPlaced) error {
	if err := o.placer.recordOrder(e); err != nil {
		return err
	}
	o.save()
	return nil
}

// placeAgain handles an order whose number is known: a retry, an edit, a reopening or another order.
func (o *Order) placeAgain(e *event.OrderPlaced) error {
	r, err := o.versionLog.describeRows(e)
	if err != nil {
		return err
	}
	switch terms.Classify(r.Repeat) {
	case terms.Retry:
		if r.hasLaterLine && r.Unchanged && r.SameSource {
			o.versionLog.storeSentLines(&r)
			return operators.ErrDuplicateNoted
		}
		return operators.ErrDuplicate
	case terms.LaterRetry:
		o.versionLog.noteLaterRetry(&r)
		return operators.ErrDuplicateNoted
	case terms.RetryBehindCancel:
		return o.parking.ParkEvent(o.c, &intake.Parked{Kind: intake.KindPlacedAgain, Time: r.sent.Time}, true)
	case terms.AfterCancellation:
		return rejectCancelled(o.c.Key())
	case terms.Conflict:
		return operators.Rejectf(CodeOrderReused,
			"order number %s is already used by an order placed at %s from source %s (%s, %s); use a unique number",
			o.c.Key(), o.head.Placed, o.head.Source, o.head.Channel, o.head.Currency)
	case terms.Outdated:
		_, invalid := o.placer.checkOrder(&r.terms)
		return cmp.Or(invalid, operators.Rejectf(CodeEditOutdated,
			"the order already has a version dated %s, which is later than this version's time %s",
			r.newest.Time, r.sent.Time))
	case terms.Overtaken:
		if _, err := o.placer.checkOrder(&r.terms); err != nil {
			return err
		}
		o.versionLog.recordOvertaken(&r)
		return nil
	case terms.Edit, terms.Reopening:
		if _, err := o.placer.checkOrder(&r.terms); err != nil {
			return err
		}
		return o.applyVersion(o.versionLog.recordNewest(&r))
	}
	panic("order: a repeat has no case")
}

// applyVersion applies an edit, at once or when it has its turn. A caller that waits for a reopening can't wait for that.
func (o *Order) applyVersion(p *intake.Parked) error {
	if !o.head.IsDecided() {
		return o.Apply(p) // which parks it
	}
	if o.c.Request() == "" && o.parking.HasQueue(o.c) {
		return o.parking.JoinQueue(o.c, p)
	}
	o.head.Request = o.c.Request()
	if err := o.applyEvent(p); err != nil {
		return err
	}
	if o.head.IsDecided() && o.head.Request != "" {
		return operators.ErrDuplicate // it was to be reopened, but all that it asks for has shipped, so no decision follows
	}
	return nil
}

// importDocument handles an imported cancellation, shipment or return.
func (o *Order) importDocument(p *intake.Parked, known bool) error {
	if err := o.importer.bookDocument(p, known); err != nil {
		return err
	}
	if !p.WithoutOrder {
		o.save()
	}
	return nil
}

package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// reallocator follows what happens to reserved and backordered units: it lets them expire, or starts another attempt for them.
type reallocator struct {
	*call
	totals   *totalSender
	changes  *changeLog
	releaser *releaser
	reporter *reporter
	saga     *saga
	matcher  *matcher

	AskBackorder operators.Out[event.BackorderRequested]
	PlaceServed  operators.Out[event.PlaceServed]
	rejections   operators.Table[orderrow.Rejection]
	expiryTimer  operators.Timer
}

// applyRejection excludes a place that can't serve the order and starts another attempt.
func (ra *reallocator) applyRejection(p *intake.Parked) error {
	lines, given, err := ra.matcher.matchLines(p)
	if err != nil {
		return err
	}
	at := func(r *orderrow.ReservedPart) bool { return r.Location == p.Location }
	u, released := ra.releaser.newReleaseBatch(), ra.totals.newTotal(trade.OutcomeReleased)
	var skus []string
	for i := range lines {
		l := &lines[i]
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			units = l.Reserved()
		}
		var gone int64 // units that have left the location, perhaps while the rejection was on its way
		if ra.level >= feature.WholeOrders {
			gone = l.FormerAt(p.Location)
		}
		got := u.takeParts(l, units, true, at)
		l.AddFormer(ra.c, u.taken, false)
		if got+gone < units && len(p.Lines) > 0 {
			return operators.Rejectf(CodeRejectExceeds,
				"line %d: rejected quantity %d exceeds the quantity %d that is reserved at %s",
				l.Line, units, got, p.Location)
		}
		if got > 0 || len(p.Lines) > 0 {
			skus = append(skus, l.SKU)
		}
		released.addLine(got, l.UnitPrice, l.Decimals)
		ra.rows.AddDemand(l, got, false)
	}
	if released.sum.Units == 0 {
		return operators.Rejectf(CodeRejectExceeds, "nothing is reserved at %s", p.Location)
	}
	ra.recordRejection(p, skus)
	ra.PlaceServed.Emit(ra.c, p.Location, &event.PlaceServed{Location: p.Location, Rejected: true})
	if ra.level >= feature.UnfoundUnits && intake.MeansNotFound(p.Reason) {
		u.notFoundAt = p.Time
	}
	if ra.reporter.countsFulfilment() {
		ra.reporter.counter.CountRejection(ra.c, ra.reporter.shared.load().policy.Allocation, p.Time, u.listChanged())
	}
	u.releaseParts(reasonRejected)
	released.emit()
	ra.saga.scheduleAttempt()
	return nil
}

// applyShortfall starts another attempt for lost units, which their SKU has already released. It
// skips units that have left the order since.
func (ra *reallocator) applyShortfall(p *intake.Parked) {
	u, released := ra.releaser.newReleaseBatch(), ra.totals.newTotal(trade.OutcomeReleased)
	for i := range p.Parts {
		part := &p.Parts[i]
		l, known := ra.rows.ReadLine(part.Line)
		if !known {
			continue
		}
		got := u.takeParts(&l, part.Quantity, true, func(r *orderrow.ReservedPart) bool {
			return r.Attempt == p.Attempt && r.Location == part.Location && r.Pool == part.Pool
		})
		l.AddFormer(ra.c, u.taken, false)
		released.addLine(got, l.UnitPrice, l.Decimals)
		ra.rows.AddDemand(&l, got, false)
	}
	if released.sum.Units == 0 {
		return
	}
	u.shrinkParcels(reasonShortfall)
	u.publishRelease(reasonShortfall)
	released.emit()
	ra.saga.scheduleAttempt()
}

// applySupply tries again for lines that have waited.
func (ra *reallocator) applySupply(p *intake.Parked) {
	for i := range p.Lines {
		l, known := ra.rows.ReadLine(p.Lines[i].Line)
		if !known || l.SKU != p.Lines[i].SKU && ra.rows.IsEdited() {
			continue
		}
		if l.Backordered == 0 { // let the SKU wake others
			ra.AskBackorder.Emit(ra.c, l.SKU, &event.BackorderRequested{Order: ra.c.Key(), SKU: l.SKU, Line: l.Line})
			continue
		}
		units := l.Backordered
		l.Backordered = 0
		ra.rows.AddDemand(&l, units, true)
	}
	if ra.rows.CountDemands() > 0 {
		ra.saga.scheduleAttempt()
	}
}

// recheckDelay postpones a due timer while the order is being decided or the watermark lags.
const recheckDelay = state.Minute

// expireReservations releases reservations that nobody shipped in time. Log time alone does
// not expire them: the watermark must have passed too, so that an outage can't
// expire what was shipped meanwhile.
func (o *Allocation) expireReservations(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known || order.head.Expiry == 0 {
		return nil
	}
	// Deadlines share this timer; see watch.go. They may have been switched off since it was set.
	isEarly := c.LogTime() < order.head.Expiry && order.level >= feature.Deadlines && !order.head.IsReservation()
	if isEarly || order.watcher.isOn() {
		hasChanged := order.enforcer.reviewDeadlines()
		if hasChanged {
			order.save()
		}
		if isEarly {
			return nil
		}
	}
	now := min(c.LogTime(), c.Watermark())
	if !order.head.IsDecided() || now < order.head.Expiry {
		delay := recheckDelay
		if order.head.IsReservation() || order.watcher.isOn() { // a cart's minutes are few, and a deadline may be waiting too
			delay = min(delay, max(state.Second, (c.LogTime()-order.head.Expiry)/4))
		}
		o.expiryTimer.Set(c, timerExpiry, c.LogTime()+delay)
		return nil
	}
	order.reallocator.releaseExpired(now)
	order.watcher.noteChange()
	order.save()
	return nil
}

// releaseExpired releases the parts that expire by a time, and sets the timer for the next.
func (ra *reallocator) releaseExpired(now state.Time) {
	var lines []orderrow.Line
	for _, l := range ra.rows.ListLines(nil) {
		if len(l.Parts) > 0 {
			lines = append(lines, *l)
		}
	}
	u, released := ra.releaser.newReleaseBatch(), ra.totals.newTotal(trade.OutcomeReleased)
	next := state.Time(0)
	for i := range lines {
		l := &lines[i]
		got := u.takeParts(l, l.Reserved(), false, func(p *orderrow.ReservedPart) bool { return p.Expires <= now })
		l.AddFormer(ra.c, u.taken, true)
		for _, p := range l.Parts {
			if next == 0 || p.Expires < next {
				next = p.Expires
			}
		}
		if got > 0 {
			l.Expired += got
			released.addLine(got, l.UnitPrice, l.Decimals)
			ra.rows.SetLine(l)
		}
	}
	u.releaseParts(reasonExpired)
	released.emit()
	if x := ra.head.ReadExtras(); x.Pickup != nil && len(u.claims) > 0 {
		ra.changes.publishChange(event.OrderChanged{Change: event.ChangePickupExpired, At: ra.head.Expiry, Location: x.Store, Lines: u.listChanged()})
	}
	ra.head.Expiry = next
	if next != 0 {
		ra.expiryTimer.Set(ra.c, timerExpiry, next)
	} else if ra.level >= feature.Deadlines { // the review of its deadlines has set it
		ra.expiryTimer.Clear(ra.c, timerExpiry)
	}
}

// expireBackorders makes a last attempt for backorders whose date has passed: their supply went to others
// or never came. It waits for the watermark, as [Allocation.expireReservations] does.
func (o *Allocation) expireBackorders(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known {
		return nil
	}
	if !order.head.IsDecided() || c.Watermark() < order.head.PromisedBy {
		o.promiseTimer.Set(c, timerPromise, c.LogTime()+recheckDelay)
		return nil
	}
	if !slices.ContainsFunc(order.rows.ListLines(nil), func(l *orderrow.Line) bool { return l.Backordered > 0 }) {
		return nil
	}
	order.reallocator.stopWaiting()
	order.save()
	return nil
}

// stopWaiting starts an attempt for all backordered units, in which they may not wait again.
func (ra *reallocator) stopWaiting() {
	ra.head.Backorder = false
	for _, l := range ra.rows.CopyLines() {
		ra.rows.AddDemand(&l, ra.releaser.cancelBackorder(&l, l.Backordered), false)
	}
	ra.saga.scheduleAttempt()
}

// askBackorders asks for every line that waits, except the skipped ones.
func (ra *reallocator) askBackorders(skipped map[int64]bool) {
	var terms *event.BackorderTerms
	for _, l := range ra.rows.ListLines(nil) {
		if l.Backordered > 0 && !skipped[l.Line] {
			terms = ra.describeWait(ra.rejections, l.SKU, terms)
			ra.AskBackorder.Emit(ra.c, l.SKU, &event.BackorderRequested{Order: ra.c.Key(), SKU: l.SKU, Line: l.Line, Quantity: l.Backordered, Terms: terms})
		}
	}
}

package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// applyRejection excludes a place that can't serve the order and starts another attempt.
func (o *Order) applyRejection(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	at := func(r *ReservedPart) bool { return r.Location == p.Location }
	u, released := o.newReleaseBatch(), o.newTotal(trade.OutcomeReleased)
	for i := range lines {
		l := &lines[i]
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			units = l.Reserved()
		}
		got := u.takeParts(l, units, true, at)
		l.addFormer(u.taken, false)
		if got < units && len(p.Lines) > 0 {
			return operators.Rejectf(CodeRejectExceeds, "line %d: %d rejected, %d reserved at %s", l.Line, units, got, p.Location)
		}
		released.addLine(got, l.UnitPrice, l.Decimals)
		o.addDemand(l, got, false)
	}
	if released.sum.Units == 0 {
		return operators.Rejectf(CodeRejectExceeds, "nothing is reserved at %s", p.Location)
	}
	o.rejections.Set(o.c, p.Location, Rejection{Attempt: o.head.Attempt, Reason: p.Reason})
	o.PlaceServed.Emit(o.c, p.Location, &event.PlaceServed{Location: p.Location, Rejected: true})
	u.releaseParts(reasonRejected)
	released.emit()
	o.scheduleAttempt()
	return nil
}

// applyShortfall starts another attempt for lost units, which their SKU has already released. It
// skips units that have left the order since.
func (o *Order) applyShortfall(p *Parked) {
	u, released := o.newReleaseBatch(), o.newTotal(trade.OutcomeReleased)
	for i := range p.Parts {
		part := &p.Parts[i]
		l, known := o.readLine(part.Line)
		if !known {
			continue
		}
		got := u.takeParts(&l, part.Quantity, true, func(r *ReservedPart) bool {
			return r.Attempt == p.Attempt && r.Location == part.Location && r.Pool == part.Pool
		})
		l.addFormer(u.taken, false)
		released.addLine(got, l.UnitPrice, l.Decimals)
		o.addDemand(&l, got, false)
	}
	if released.sum.Units == 0 {
		return
	}
	u.shrinkParcels(reasonShortfall)
	u.publishRelease(reasonShortfall)
	released.emit()
	o.scheduleAttempt()
}

// applySupply tries again for lines that have waited.
func (o *Order) applySupply(p *Parked) {
	for i := range p.Lines {
		l, known := o.readLine(p.Lines[i].Line)
		if !known || l.SKU != p.Lines[i].SKU && o.isEdited(o.c) {
			continue
		}
		if l.Backordered == 0 { // let the SKU wake others
			o.AskBackorder.Emit(o.c, l.SKU, &event.BackorderRequested{Order: o.c.Key(), SKU: l.SKU, Line: l.Line})
			continue
		}
		units := l.Backordered
		l.Backordered = 0
		o.addDemand(&l, units, true)
	}
	if o.countDemands() > 0 {
		o.scheduleAttempt()
	}
}

// scheduleAttempt starts the next attempt, in a call of its own if that is a large one.
func (o *Order) scheduleAttempt() {
	if o.countDemands() <= maxInline {
		o.beginAttempt()
		return
	}
	o.head.State = Starting
	o.Resume.Emit(o.c, o.c.Key(), &Resumed{Row: resumeBegin})
}

// addDemand adds units of a line to the next attempt and stores the line.
func (o *Order) addDemand(l *Line, units int64, waited bool) {
	if units == 0 {
		return
	}
	if !l.WithoutStock {
		d, _ := o.readDemand(l.SKU, l.Line)
		o.setDemand(&Demand{SKU: l.SKU, Line: l.Line, Quantity: d.Quantity + units, Waited: waited, Decimals: l.Decimals, Held: d.Held})
	}
	l.Waiting += units
	o.setLine(l)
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
	now := min(c.LogTime(), c.Watermark())
	if order.head.State != Decided || now < order.head.Expiry {
		delay := recheckDelay
		if order.head.isReservation() { // a cart's minutes are few
			delay = min(delay, max(state.Second, (c.LogTime()-order.head.Expiry)/4))
		}
		o.expiryTimer.Set(c, timerExpiry, c.LogTime()+delay)
		return nil
	}
	var lines []Line
	for _, l := range order.listLines(nil) {
		if len(l.Parts) > 0 {
			lines = append(lines, *l)
		}
	}
	u, released := order.newReleaseBatch(), order.newTotal(trade.OutcomeReleased)
	next := state.Time(0)
	for i := range lines {
		l := &lines[i]
		got := u.takeParts(l, l.Reserved(), false, func(p *ReservedPart) bool { return p.Expires <= now })
		l.addFormer(u.taken, true)
		for _, p := range l.Parts {
			if next == 0 || p.Expires < next {
				next = p.Expires
			}
		}
		if got > 0 {
			l.Expired += got
			released.addLine(got, l.UnitPrice, l.Decimals)
			order.setLine(l)
		}
	}
	u.releaseParts(reasonExpired)
	released.emit()
	if x := order.head.extras(); x.Pickup != nil && len(u.claims) > 0 {
		order.publishChange(event.OrderChanged{Change: event.ChangePickupExpired, At: order.head.Expiry, Location: x.Store, Lines: u.listChanged()})
	}
	order.head.Expiry = next
	if next != 0 {
		o.expiryTimer.Set(c, timerExpiry, next)
	}
	order.save()
	return nil
}

// expireBackorders makes a last attempt for backorders whose date has passed: their supply went to others
// or never came. It waits for the watermark, as [Allocation.expireReservations] does.
func (o *Allocation) expireBackorders(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known {
		return nil
	}
	if order.head.State != Decided || c.Watermark() < order.head.PromisedBy {
		o.promiseTimer.Set(c, timerPromise, c.LogTime()+recheckDelay)
		return nil
	}
	var lines []Line
	for _, l := range order.listLines(nil) {
		if l.Backordered > 0 {
			lines = append(lines, *l)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	order.head.Backorder = false
	for i := range lines {
		l := &lines[i]
		order.addDemand(l, o.cancelBackorder(c, l, l.Backordered), false)
	}
	order.scheduleAttempt()
	order.save()
	return nil
}

// replaceExpiry changes when reservations expire, in copies of them. In a small order's row, 0 stands
// for the head's expiry.
func (o *Order) replaceExpiry(lines []Line, old, with state.Time) {
	for i := range lines {
		l := &lines[i]
		if !slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return p.Expires == old }) {
			continue
		}
		l.Parts = append(o.reserved.Make(len(l.Parts))[:0], l.Parts...)
		for j := range l.Parts {
			if l.Parts[j].Expires == old {
				l.Parts[j].Expires = with
			}
		}
	}
}

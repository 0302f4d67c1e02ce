package order

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
)

// A move is an attempt for units that are not waiting: they are reserved somewhere, or have failed, expired or are
// backordered. It claims new units like any attempt, so it can't oversell. Only its decision takes the old ones off the
// lines, and only as many as it was granted. So a move that finds no place changes nothing and publishes no decision.

// Reasons for which a move releases units.
const (
	reasonOverdue = "overdue"
	reasonMoved   = "moved"
)

// mover begins moves.
type mover struct {
	*call
	saga *saga
}

// beginMove starts an attempt for the movable units of some lines, or with none of all. If it can't, it changes
// nothing and says why.
func (mv *mover) beginMove(m *orderrow.Move, only []event.HoldPart) (obstacle string) {
	demands, obstacle := m.ListDemands(&mv.rows, only)
	if obstacle != "" {
		return obstacle
	}
	for i := range demands {
		mv.rows.SetDemand(&demands[i])
	}
	mv.head.SetAttempt(orderrow.Attempt{Purpose: orderrow.ToMove, Move: m})
	mv.saga.scheduleAttempt()
	return ""
}

// narrowToMove tells sourcing where a move may go.
func (a *attempt) narrowToMove(m *orderrow.Move) {
	r := &a.market.Request
	r.Move, r.Backorder = &sourcing.Move{To: m.To, From: m.From}, false
	if m.ChangesStore {
		r.Store = m.To
	}
	if r.PromisedBy <= r.Now { // every place is late by now, and late is better than never
		r.PromisedBy = 0
	}
}

// takeMovedUnits turns as many units into waiting ones as the move has found a place for. From there on the decision
// is like any other.
func (d *decision) takeMovedUnits(m *orderrow.Move) {
	left, released := d.releaser.newReleaseBatch(), d.totals.newTotal(trade.OutcomeReleased)
	var moved []event.ChangedLine
	revived := revival{bundles: map[int64]bool{}}
	for i := range d.skus {
		s := &d.skus[i]
		s.lines = slices.DeleteFunc(s.lines, func(want orderrow.Demand) bool { return len(want.Parts) == 0 })
		for j := range s.lines {
			want := &s.lines[j]
			want.Quantity, want.Forgone = want.AssignedUnits(), 0
			l, _ := d.rows.ReadLine(want.Line)
			rest := want.Quantity
			if m.TakesUnreserved {
				rest -= revived.takeFailed(&l, rest)
				rest -= orderrow.TakeUnits(&l.Expired, rest)
				rest -= d.releaser.cancelBackorder(&l, rest)
			}
			released.addLine(left.takeParts(&l, rest, true, m.Takes), l.UnitPrice, l.Decimals)
			l.AddFormer(d.c, left.taken, false)
			l.Waiting += want.Quantity
			d.rows.SetLine(&l)
			moved = append(moved, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: want.Quantity, Parts: slices.Clone(want.Parts)})
		}
	}
	if len(revived.lines) > 0 {
		d.bookRevival(&revived)
	}
	reason := reasonMoved
	if m.Author == "" {
		reason, d.head.EditExtras().WasOverdue = reasonOverdue, true
	}
	d.changes.recordMove(m, event.ChangeMoved, "", moved)
	left.releaseParts(reason)
	released.emit()
	d.rememberMove(m, reason)
}

// rememberMove keeps later attempts from undoing a move.
func (d *decision) rememberMove(m *orderrow.Move, reason string) {
	x := d.head.EditExtras()
	x.MovedAt = cmp.Or(x.MovedAt, operators.Present(d.c))
	for _, location := range m.From {
		if r, isKnown := d.rejections.Get(d.c, location); !isKnown || len(r.SKUs) > 0 {
			r.Attempt, r.Reason, r.IsMove = d.head.Attempt-1, reason, true
			d.rejections.Set(d.c, location, r)
		}
	}
	if m.To == "" {
		return
	}
	if r, _ := d.rejections.Get(d.c, m.To); len(r.SKUs) > 0 { // those are still missing there
		r.IsMove = false
		d.rejections.Set(d.c, m.To, r)
	} else {
		d.rejections.Delete(d.c, m.To)
	}
	if m.ChangesStore {
		d.settleStore(m.To)
	}
}

// settleStore makes a store the one at which the customer collects the order, and publishes a change of store.
func (d *decision) settleStore(store string) {
	x := d.head.EditExtras()
	former := cmp.Or(x.Store, x.FormerStore)
	if store != x.Store {
		d.reporter.counter.KeepArea(d.c)
	}
	x.Store, x.FormerStore = store, ""
	if former == "" || former == store || d.level < feature.Parcels || d.head.IsReservation() {
		return
	}
	d.changes.publishChange(event.OrderChanged{Change: event.ChangePickupMoved, At: d.c.LogTime(), Location: store,
		Because: "the pickup store has changed from " + former + " to " + store})
}

// mayReadmit reports whether an attempt that lacks units has yet to try the places that units were moved away from.
// Those are better than no place at all.
func (a *attempt) mayReadmit() bool {
	m := a.running.Move
	return a.extras.WasMoved() && !a.running.Readmits && (m == nil || m.TakesUnreserved && m.To == "")
}

// revival collects the failed units that count as bought again.
type revival struct {
	lines   []event.Line
	failed  event.TotalsAdded // negative
	bundles map[int64]bool    // by their line
}

func (r *revival) takeFailed(l *orderrow.Line, units int64) int64 {
	before := orderrow.Line{Quantity: l.Failed, UnitPrice: l.UnitPrice}
	units = l.TakeFailed(units)
	addDifference(&r.failed, &before, &orderrow.Line{Quantity: l.Failed, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
	r.lines = l.AppendNotice(r.lines, units, l.UnitPrice)
	if units > 0 && l.Bundle != nil {
		r.bundles[l.Bundle.Line] = true
	}
	return units
}

// bookRevival also brings back the fees and discounts that have failed with the goods.
func (d *decision) bookRevival(r *revival) {
	for _, l := range d.rows.CopyLines() {
		if l.WithoutStock && (l.Bundle == nil || r.bundles[l.Bundle.Line]) {
			d.rows.AddDemand(&l, r.takeFailed(&l, l.Failed), false)
		}
	}
	d.totals.correctTotal(trade.OutcomeFailed, r.failed)
	notice := &intake.Parked{Time: d.head.Placed, Document: "attempt " + strconv.FormatInt(d.head.Attempt, 10) + " adds"}
	if err := d.notifier.notifyCustomer(notice, factPlaced, r.lines); err != nil {
		panic("order: a notice can always be parked: " + err.Error())
	}
}

// abandonMove ends a move that has found no place.
func (d *decision) abandonMove(m *orderrow.Move) {
	obstacle := "no other place can serve it"
	if m.To != "" {
		obstacle = d.market.DescribeNamed()
	}
	if d.timedOut {
		obstacle = whyTimedOut
	}
	d.changes.recordMove(m, event.ChangeNotMoved, obstacle, nil)
	d.finishAttempt(0, 0)
}

// recordMove enters the end of a move into the history. One that a person has asked for is published too.
func (cl *changeLog) recordMove(m *orderrow.Move, change, obstacle string, lines []event.ChangedLine) {
	e := event.OrderChanged{Change: change, At: cl.c.LogTime(), Document: m.Document, Location: m.To, Because: obstacle, Lines: lines,
		Author: m.Author, Reason: m.Reason, VerifiedAuthor: m.VerifiedAuthor}
	if m.Author == "" {
		cl.recordChange(e)
		return
	}
	cl.publishChange(e)
}

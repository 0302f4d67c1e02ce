package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/counting"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// This file tells reports and scores when a location loses units without shipping them. Both follow one rule: a delay
// counts against the location that had the goods when they were due, and not against a location that got them later.

// findReceipt returns when the locations of an attempt were told of their units; see [counting.Holding.Received].
func (rp *reporter) findReceipt(attempt int64) state.Time {
	if attempt <= 1 || rp.level < feature.BrokenPromises {
		return 0
	}
	row := rp.decisions.Stored(rp.c, orderrow.DecisionRow(attempt))
	if row == nil {
		return 0
	}
	return explanation.Unpack(row.Facts, rp.head.DescribeSubject()).Time
}

// listHoldings groups the units of a batch by location, and sorts the locations.
func (rp *reporter) listHoldings(u *releaseBatch) (list []counting.Holding) {
	locate := func(location string) (at int, isListed bool) {
		return slices.BinarySearchFunc(list, location, func(h counting.Holding, location string) int {
			return cmp.Compare(h.Location, location)
		})
	}
	for _, l := range u.listChanged() {
		for _, p := range l.Parts {
			at, isListed := locate(p.Location)
			if !isListed {
				list = slices.Insert(list, at, counting.Holding{Location: p.Location})
			}
			list[at].Lines = append(list[at].Lines, l.Line)
		}
	}
	for _, t := range u.attempts {
		attempt, received := max(1, t.attempt), rp.findReceipt(t.attempt)
		for _, l := range t.lines {
			for _, p := range l.Parts {
				at, _ := locate(p.Location) // a batch lists each part under both its claim and its attempt
				h := &list[at]
				if h.FirstAttempt == 0 || attempt < h.FirstAttempt {
					h.FirstAttempt, h.Received = attempt, received
				}
				h.LastAttempt = max(h.LastAttempt, attempt)
			}
		}
	}
	return list
}

// listSenders returns the holdings that a shipment has sent. It returns nil if the shipment follows the first decision
// of a delivery, since no other location has then had its goods.
func (rp *reporter) listSenders(s *shipment) []counting.Holding {
	if rp.head.Attempt == 1 && s.unreserved == nil && rp.head.ReadExtras().Pickup == nil {
		return nil
	}
	if rp.level < feature.BrokenPromises || rp.head.PromisedBy == 0 && !rp.shared.load().scoresOn {
		return nil
	}
	return rp.listHoldings(&s.sent)
}

func (rp *reporter) countsPromise() bool {
	return rp.head.PromisedBy != 0 && rp.level >= feature.BrokenPromises && rp.countsFulfilment()
}

func (rp *reporter) scoresReleases() bool {
	return rp.head.PromisedBy != 0 && rp.level >= feature.BrokenPromises && rp.shared.load().scoresOn &&
		!rp.head.IsReservation()
}

// noteRelease follows every release of reserved units. The lines must have been stored.
func (rp *reporter) noteRelease(u *releaseBatch, reason string) {
	// A cancellation has its own time, and calls noteCancellation. A substitute is judged with its shipment.
	if reason == reasonCancelled || reason == reasonSubstituted || !rp.countsPromise() && !rp.scoresReleases() {
		return
	}
	at, ended := rp.c.EventTime(), rp.listHoldings(u)
	if reason != reasonOverdue { // the missed deadline has been scored, or excused
		rp.scoreUnshipped(ended, at)
	}
	if !rp.countsPromise() {
		return
	}
	if reason == reasonExpired {
		rp.counter.CountLapses(rp.c, rp.shared.load().policy.Allocation, at, ended, false)
	}
	// A location is not responsible for a new address, or for another location's shipment, unless it was already late.
	ifLate := reason == reasonReaddressed || reason == reasonElsewhere
	for i := range ended {
		rp.counter.NoteDelay(rp.c, &ended[i], at, ifLate)
	}
}

// noteCancellation follows a cancellation or an edit that has taken reserved units, or backordered units of some lines.
// The lines must have been stored.
func (rp *reporter) noteCancellation(u *releaseBatch, unqueued []int64, at state.Time) {
	if len(u.attempts)+len(unqueued) == 0 || !rp.countsPromise() && !rp.scoresReleases() {
		return
	}
	ended := rp.listHoldings(u)
	rp.scoreUnshipped(ended, at)
	if !rp.countsPromise() {
		return
	}
	for i := range ended { // the order may be reopened
		rp.counter.NoteDelay(rp.c, &ended[i], at, true)
	}
	if len(unqueued) > 0 {
		ended = slices.Insert(ended, 0, counting.Holding{Lines: unqueued})
	}
	rp.counter.CountLapses(rp.c, rp.shared.load().policy.Allocation, at, ended, true)
}

// noteConsignment remembers the sources that have sent their goods to the store of a pickup too late.
func (rp *reporter) noteConsignment(sent *releaseBatch, at state.Time) {
	if !rp.countsPromise() {
		return
	}
	for _, held := range rp.listHoldings(sent) {
		if held.FirstAttempt > 0 { // otherwise the location has stepped in for another
			rp.counter.NoteDelay(rp.c, &held, at, true)
		}
	}
}

// scoreUnshipped counts holdings as late if they could no longer keep the promise. A location that still has units is
// scored for those.
func (rp *reporter) scoreUnshipped(ended []counting.Holding, at state.Time) {
	x := rp.head.ReadExtras()
	if !rp.scoresReleases() || x.Hold != nil {
		return
	}
	open, _ := rp.counter.ListOpenLocations()
	for _, held := range ended {
		// A store has been scored when it was ready, and is not to blame for the parcel of a source.
		isStore := x.Pickup != nil && held.Location == x.Store
		isExcused := isStore && (x.StoreWaits || x.Consigned > 0 || rp.rows.ReadProgress(held.Location).ReadyAt != 0)
		if open[held.Location] || isExcused || at <= rp.counter.FindHolderDue(rp.c, held.Location) {
			continue
		}
		if due := rp.findScoredDeadline(held.Location, held.LastAttempt, held.Received); due != 0 && at > due {
			rp.PlaceObserved.Emit(rp.c, held.Location, event.ObserveCase(event.ObservedDeadline, true))
		}
	}
}

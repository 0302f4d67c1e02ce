package counting

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// CountPromise counts whether goods have left in time, or with a sign of -1 takes that back. When a pickup is
// collected is up to its customer, so it counts here only if its store has never said that it is ready.
func (k *Counter) CountPromise(c operators.Context, policy *event.AllocationPolicy, left state.Time, goods []event.ChangedLine, sign int64) {
	h := k.Rows.Head
	if h.PromisedBy == 0 || c.Level() < feature.TradeJournal {
		return
	}
	k.lines = k.lines[:0]
	for i := range goods {
		for _, p := range goods[i].Parts {
			if h.ReadExtras().Pickup == nil || !k.Rows.ReadProgress(p.Location).Ready {
				k.addUnits(p.Location, k.Writer.FindBrand(c, goods[i].SKU), 0)
			}
		}
	}
	k.judgeLines(c, policy, left, sign)
}

// CountReadyPickup counts whether a store has had a pickup ready in time.
func (k *Counter) CountReadyPickup(c operators.Context, policy *event.AllocationPolicy, ready state.Time, store string) {
	if k.Rows.Head.PromisedBy == 0 || c.Level() < feature.TradeJournal {
		return
	}
	k.lines = k.lines[:0]
	for _, l := range k.Rows.ListLines(nil) {
		for i := range l.Parts {
			if l.Parts[i].Location == store {
				k.addUnits(store, k.Writer.FindBrand(c, l.SKU), 0)
			}
		}
	}
	k.judgeLines(c, policy, ready, 1)
}

func (k *Counter) judgeLines(c operators.Context, policy *event.AllocationPolicy, done state.Time, sign int64) {
	k.joinLines()
	var due state.Time
	for i := range k.lines {
		l := &k.lines[i]
		if i == 0 || l.Location != k.lines[i-1].Location {
			due = k.findDue(c, l.Location)
		}
		l.Units, l.IsUnserved = sign, done > due
	}
	e := k.newEntry(journal.Promised, policy)
	k.Writer.Write(c, &e, done, k.lines)
}

// maxDatedAttempts bounds the decisions in which a location's dates are looked for.
// No limit: a parcel that no recent decision has dated is due at the promise itself.
const maxDatedAttempts = 8

// findDue returns by when goods must leave a location to keep the promise. With a delivery service, that is the
// cut-off which the decision has named, and a day later for each whole day that the parcel would have come early.
func (k *Counter) findDue(r operators.Reader, location string) state.Time {
	h := k.Rows.Head
	if h.ReadExtras().Pickup != nil || !k.Deliveries.HasRows(r) {
		return h.PromisedBy
	}
	for attempt := h.Attempt; attempt > max(0, h.Attempt-maxDatedAttempts); attempt-- {
		if d := k.findDelivery(r, attempt, location); d != nil {
			spare := h.PromisedBy - d.ArrivesBy
			if spare < 0 { // an edit has brought the promise forward
				spare -= state.Day - 1
			}
			return d.ShipsBy + spare/state.Day*state.Day
		}
	}
	return h.PromisedBy
}

func (k *Counter) findDelivery(r operators.Reader, attempt int64, location string) (found *event.Delivery) {
	k.Deliveries.Each(r, trade.ZeroPad(attempt, 6), func(_ string, row *orderrow.Deliveries) {
		for i := range row.List {
			if d := &row.List[i]; d.Location == location && d.ShipsBy != 0 && !d.Backordered {
				found = d
			}
		}
	})
	return found
}

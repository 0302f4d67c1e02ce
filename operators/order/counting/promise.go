package counting

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// CountPromise counts whether the goods of a shipment have left in time.
func (k *Counter) CountPromise(c operators.Context, policy *event.AllocationPolicy, document string, left state.Time, goods []event.ChangedLine) {
	if !k.hasPromise(c) {
		return
	}
	// When a pickup is collected is up to its customer, so that counts only if its store has never said that it is ready.
	k.listParcels(c, goods, func(location string) bool { return !k.isPickup() || !k.wasReady(location) })
	k.writeVerdicts(c, policy, left, 1, func(location string) bool {
		isMissed := left > k.findDue(c, location)
		// A void must not take this for a collection that did not count. Only a later attempt is worth the lookup:
		// without one, a pickup has become a delivery only if nothing was left to reserve.
		isAmbiguous := k.isPickup() || k.Rows.Head.Attempt > 1 && k.wasReady(location)
		if isMissed || isAmbiguous {
			k.Verdicts.Set(c, nameVerdict(location, document), orderrow.Verdict{IsMissed: isMissed})
		}
		return isMissed
	})
}

// VoidPromise takes back what [Counter.CountPromise] has counted. It does not judge again, since the promise may have
// been edited, and the dates of its decision may be gone.
func (k *Counter) VoidPromise(c operators.Context, policy *event.AllocationPolicy, document string, left state.Time, goods []event.ChangedLine) {
	if !k.hasPromise(c) {
		return
	}
	// An edit may have made a pickup of a delivery since, or the reverse.
	k.listParcels(c, goods, func(location string) bool {
		return k.Verdicts.Stored(c, nameVerdict(location, document)) != nil || !k.wasReady(location)
	})
	k.writeVerdicts(c, policy, left, -1, func(location string) bool {
		row := nameVerdict(location, document)
		verdict, isKnown := k.Verdicts.Get(c, row)
		if isKnown {
			k.Verdicts.Delete(c, row)
		}
		return verdict.IsMissed
	})
}

// CountReadyPickup counts whether a store has had a pickup ready in time. Call it only the first time.
func (k *Counter) CountReadyPickup(c operators.Context, policy *event.AllocationPolicy, ready state.Time, store string) {
	if !k.hasPromise(c) {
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
	k.writeVerdicts(c, policy, ready, 1, func(string) bool { return ready > k.Rows.Head.PromisedBy })
}

func (k *Counter) hasPromise(c operators.Context) bool {
	return k.Rows.Head.PromisedBy != 0 && c.Level() >= feature.TradeJournal
}

// wasReady reports whether a store has had the order ready as a pickup. Before feature.Deadlines it noted no time.
func (k *Counter) wasReady(store string) bool {
	progress := k.Rows.ReadProgress(store)
	return progress.ReadyAt != 0 || progress.Ready && k.isPickup()
}

func nameVerdict(location, document string) string {
	return operators.RowKey(location, intake.TrimDocument(document))
}

func (k *Counter) isPickup() bool { return k.Rows.Head.ReadExtras().Pickup != nil }

// listParcels makes the lines of a shipment's promise. It takes the locations that count.
func (k *Counter) listParcels(c operators.Context, goods []event.ChangedLine, counts func(location string) bool) {
	k.lines = k.lines[:0]
	for i := range goods {
		for _, p := range goods[i].Parts {
			if counts(p.Location) {
				k.addUnits(p.Location, k.Writer.FindBrand(c, goods[i].SKU), 0)
			}
		}
	}
}

// writeVerdicts counts the lines as promises, or with a sign of -1 takes them back. It asks once about each location.
func (k *Counter) writeVerdicts(c operators.Context, policy *event.AllocationPolicy, done state.Time, sign int64, isMissedAt func(location string) bool) {
	k.joinLines()
	isMissed := false
	for i := range k.lines {
		l := &k.lines[i]
		if i == 0 || l.Location != k.lines[i-1].Location {
			isMissed = isMissedAt(l.Location)
		}
		l.Units, l.IsUnserved = sign, isMissed
	}
	e := k.newEntry(journal.Promised, policy)
	k.Writer.Write(c, e, done, k.lines)
}

// maxDatedAttempts bounds the decisions in which a location's dates are looked for.
// No limit: a parcel that no recent decision has dated is due at the promise itself.
const maxDatedAttempts = 8

// findDue returns by when goods must leave a location to keep the promise. With a delivery service, that is the
// cut-off which the decision has named, and a day later for each whole day that the parcel would have come early.
func (k *Counter) findDue(c operators.Context, location string) state.Time {
	h := k.Rows.Head
	if k.isPickup() || !k.Deliveries.HasRows(c) {
		return h.PromisedBy
	}
	for attempt := h.Attempt; attempt > max(0, h.Attempt-maxDatedAttempts); attempt-- {
		if d := k.findDelivery(c, attempt, location); d != nil {
			spare := h.PromisedBy - d.ArrivesBy
			if spare < 0 { // an edit has brought the promise forward
				spare -= state.Day - 1
			}
			return d.ShipsBy + spare/state.Day*state.Day
		}
	}
	return h.PromisedBy
}

func (k *Counter) findDelivery(c operators.Context, attempt int64, location string) (found *event.Delivery) {
	k.Deliveries.Each(c, orderrow.AttemptRow(attempt), func(_ string, row *orderrow.Deliveries) {
		for i := range row.List {
			if d := &row.List[i]; d.Location == location && d.ShipsBy != 0 && !d.Backordered {
				found = d
			}
		}
	})
	return found
}

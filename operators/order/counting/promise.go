package counting

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// CountPromise counts whether the goods of a shipment have left in time. senders may be nil if each
// location answers for its own delay.
func (k *Counter) CountPromise(c operators.Context, policy *event.AllocationPolicy, document string, left state.Time,
	goods []event.ChangedLine, senders []Holding) {
	if !k.hasPromise(c) {
		return
	}
	for i := range senders {
		k.takeBackLapses(c, policy, senders[i].Lines)
	}
	// When a pickup is collected is up to its customer, so that counts only if its store has never said that it is ready.
	k.listParcels(c, goods, func(location string) bool { return !k.isPickup() || !k.wasReady(location) })
	k.writeVerdicts(c, policy, left, 1, func(location string) orderrow.Verdict {
		verdict := k.judge(c, findHolding(senders, location), left, k.findDue(c, location))
		// A void must not take this for a collection that did not count. Only a later attempt is worth the lookup:
		// without one, a pickup has become a delivery only if nothing was left to reserve.
		isAmbiguous := k.isPickup() || k.Rows.Head.Attempt > 1 && k.wasReady(location)
		if verdict.IsMissed || isAmbiguous {
			k.Verdicts.Set(c, nameVerdict(location, document), verdict)
		}
		return verdict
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
	k.writeVerdicts(c, policy, left, -1, func(location string) orderrow.Verdict {
		row := nameVerdict(location, document)
		verdict, isKnown := k.Verdicts.Get(c, row)
		if isKnown {
			k.Verdicts.Delete(c, row)
		}
		return verdict
	})
	k.noteVoid(c, goods)
}

// CountReadyPickup counts whether a store has had a pickup ready in time. Call it only the first time.
// received is the store's [Holding.Received].
func (k *Counter) CountReadyPickup(c operators.Context, policy *event.AllocationPolicy, ready state.Time, store string,
	received state.Time) {
	if !k.hasPromise(c) {
		return
	}
	k.lines = k.lines[:0]
	held := Holding{Location: store, Received: received}
	for _, l := range k.Rows.ListLines(nil) {
		if slices.ContainsFunc(l.Parts, func(p orderrow.ReservedPart) bool { return p.Location == store }) {
			k.addUnits(store, k.Writer.FindBrand(c, l.SKU), 0)
			held.Lines = append(held.Lines, l.Line)
		}
	}
	k.takeBackLapses(c, policy, held.Lines)
	k.writeVerdicts(c, policy, ready, 1, func(string) orderrow.Verdict {
		return k.judge(c, &held, ready, k.Rows.Head.PromisedBy)
	})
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
func (k *Counter) writeVerdicts(c operators.Context, policy *event.AllocationPolicy, done state.Time, sign int64,
	judgeAt func(location string) orderrow.Verdict) {
	k.joinLines()
	kept := 0 // lines that count at their own location
	for from, to := 0, 0; from < len(k.lines); from = to {
		location := k.lines[from].Location
		verdict := judgeAt(location)
		for ; to < len(k.lines) && k.lines[to].Location == location; to++ {
			k.lines[to].Units, k.lines[to].IsUnserved = sign, verdict.IsMissed
		}
		switch {
		case verdict.IsPassedOn: // it needs its own entry, since an entry has one promise for each location
			k.writePromise(c, policy, done, verdict.Blamed, k.lines[from:to])
		case kept == from:
			kept = to
		default:
			kept += copy(k.lines[kept:], k.lines[from:to])
		}
	}
	k.Writer.Write(c, k.newEntry(c, journal.Promised, policy), done, k.lines[:kept])
}

// writePromise counts some lines as one promise of a location.
func (k *Counter) writePromise(c operators.Context, policy *event.AllocationPolicy, at state.Time, location string,
	lines []journal.Line) {
	for i := range lines {
		lines[i].Location = location
	}
	k.Writer.Write(c, k.newEntry(c, journal.Promised, policy), at, lines)
}

// maxDatedAttempts bounds the decisions in which a location's dates are looked for.
// No limit: a parcel that no recent decision has dated is due at the promise itself.
const maxDatedAttempts = 8

// findDue returns by when goods must leave a location to keep the promise. With a delivery service, that is the
// cut-off which the decision has named, and a day later for each whole day that the parcel would have come early.
func (k *Counter) findDue(c operators.Context, location string) state.Time {
	if k.isPickup() || !k.Deliveries.HasRows(c) {
		return k.Rows.Head.PromisedBy
	}
	return k.findLastDeparture(c, location)
}

// findLastDeparture is [Counter.findDue] for a parcel, which may be one to the store of a pickup.
func (k *Counter) findLastDeparture(c operators.Context, location string) state.Time {
	h := k.Rows.Head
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

package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A shipment says what has happened, so it is booked whatever was reserved. One that departs from the
// decisions enters the order's history, and so does every later one, and any after very many attempts.

// shipping books the goods that have left, in a parcel or with their customer.
type shipping struct {
	*call
	totals      *totalSender
	changes     *changeLog
	notifier    *notifier
	reporter    *reporter
	releaser    *releaser
	watcher     *watcher
	matcher     *matcher
	documentLog *intake.DocumentLog
	shipmentLog *shipmentLog

	consignments   *consignmentBook
	SettleCapacity operators.Out[event.HoldSettled]
	parcels        operators.Table[orderrow.Parcel]
}

// shipment collects what one parcel changes.
type shipment struct {
	p                         *intake.Parked
	sent, elsewhere, replaced releaseBatch
	sum                       total
	repeats                   bool // its number is that of a parcel which is booked already

	// Of a shipment that departs from the decisions.
	unreserved     map[int64]event.ChangedLine // by line: the units that were cancelled or not ordered
	substituted    []event.ChangedLine
	withoutParcel  []string // locations that send goods which were not reserved there
	added, removed []event.Line
	hasExcess      bool // it adds to what the order is worth
}

const (
	textNothingToShip = "nothing is reserved there; if goods have left, name their location and lines"
	textShipExceeds   = "line %d: %d shipped, %d reserved; name the location that they left from"
)

// applyShipment books the goods that have left, and ends their reservations.
func (sh *shipping) applyShipment(p *intake.Parked) (err error) {
	s := shipment{p: p, sent: *sh.releaser.newReleaseBatch(), elsewhere: *sh.releaser.newReleaseBatch(), replaced: *sh.releaser.newReleaseBatch(), sum: sh.totals.newTotal(trade.OutcomeShipped)}
	s.repeats = intake.TrimDocument(p.Document) != p.Document && sh.level >= feature.ShipmentsAsSent && sh.documentLog.IsReportedTwice(sh.c, p.Document)
	if p.Location == "" && p.Time < sh.head.ReadExtras().MovedAt {
		p.Location = sh.rows.FindEarlierSender(p.Lines)
	}
	var changed []event.Line
	if len(p.Lines) > 0 || len(p.Substitutes) == 0 {
		changed, err = sh.shipLines(&s)
	}
	if err == nil && len(p.Substitutes) > 0 {
		changed, err = sh.shipSubstitutes(&s, changed)
	}
	if err == nil && s.hasExcess {
		err = sh.checkWorth()
	}
	if err != nil {
		return err
	}
	if sh.head.ReadExtras().WithoutStock {
		changed = sh.shipWithoutStock(&s, changed)
	}
	if s.sum.sum.Lines == 0 {
		return operators.Rejectf(CodeShipExceeds, "%s", operators.Public(wordAt(sh.level, textNothingToShip)))
	}

	if x := sh.head.ReadExtras(); x.Consigned > 0 && slices.ContainsFunc(s.sent.claims, func(k claimParts) bool { return x.IsOnItsWay(k.attempt) }) {
		sh.consignments.receiveGoods(sh.c, x.Store, p.Time) // what is handed over has arrived
	}
	if !planted.Is("allocation: goods that were not reserved stay on the shelf") || s.unreserved == nil {
		s.sent.settleParts(p)
	}
	s.sent.sendParcels(p.Document)
	s.elsewhere.releaseParts(reasonElsewhere)
	s.sent.creditPlaces()
	sh.watcher.noteShipment(&s.sent)
	sh.reporter.observeShipment(&s)
	if shared := sh.shared.load(); shared.countsSales {
		goods := s.sent.listChanged()
		sh.reporter.counter.CountShipment(sh.c, p.Time, goods, changed, 1)
		sh.reporter.counter.CountPromise(sh.c, shared.policy.Allocation, p.Document, p.Time, goods,
			sh.reporter.listSenders(&s))
	}
	s.sum.emit()
	x := sh.head.ReadExtras()
	entersHistory := s.unreserved != nil || x.Changes > 0 || x.ListsShipments
	if entersHistory {
		if err := sh.recordShipment(&s); err != nil {
			return err
		}
	}
	sh.shipmentLog.addShipment(p, &s.sent, entersHistory)
	return sh.notifier.notifyCustomer(p, event.FactShipped, changed)
}

// shipLines ships the lines that the event names. Without any it means what is reserved at its location. If nothing
// is, it means what was reserved there before, or else the whole order, provided that nothing of it has left yet.
func (sh *shipping) shipLines(s *shipment) (changed []event.Line, err error) {
	p := s.p
	lines, given, err := sh.matcher.matchLines(p)
	if err != nil {
		return nil, err
	}
	at := anyPart
	if p.Location != "" {
		at = func(r *orderrow.ReservedPart) bool { return r.Location == p.Location }
	}
	reservedThere := slices.ContainsFunc(lines, func(l orderrow.Line) bool {
		return slices.ContainsFunc(l.Parts, func(r orderrow.ReservedPart) bool { return at(&r) })
	})
	meant := (*orderrow.Line).Reserved
	if len(p.Lines) == 0 && !reservedThere {
		meant = sh.rows.GuessShipped(lines, p.Location)
	}
	changed = given[:0] // overwrites only lines that are done
	for i := range lines {
		l, units := &lines[i], given[i].Quantity
		if len(p.Lines) == 0 {
			units = meant(l)
		}
		got := s.sent.takeParts(l, units, false, at)
		if l.WithoutStock {
			got = orderrow.TakeUnits(&l.Unshipped, units)
		} else if got < units && (len(p.Lines) > 0 || !reservedThere) {
			ordered := l.Quantity
			got += sh.shipUnreserved(s, l, units-got)
			if got < units && len(p.Lines) > 0 {
				return nil, operators.Rejectf(CodeShipExceeds, wordAt(sh.level, textShipExceeds), l.Line, units, got)
			}
			if s.repeats && l.Quantity > ordered {
				return nil, operators.Rejectf(CodeShipExceeds, "line %d: shipment %q is booked already, and this report of it would exceed the order", l.Line, intake.TrimDocument(p.Document))
			}
		}
		changed = sh.addShipped(s, l, got, changed)
	}
	return changed, nil
}

// addShipped counts units of a line as shipped, and stores the line.
func (sh *shipping) addShipped(s *shipment, l *orderrow.Line, units int64, changed []event.Line) []event.Line {
	if units == 0 {
		return changed
	}
	l.Shipped += units
	l.ShippedAt = max(l.ShippedAt, s.p.Time)
	s.sum.addLine(units, l.UnitPrice, l.Decimals)
	sh.rows.SetLine(l)
	return l.AppendNotice(changed, units, l.UnitPrice)
}

// shipUnreserved ships units that are not reserved at the shipment's location, and returns how many. They replace
// the line's units in this order: those reserved elsewhere, backordered, expired, failed and cancelled. The rest is excess.
func (sh *shipping) shipUnreserved(s *shipment, l *orderrow.Line, units int64) int64 {
	from, known := s.findSource(s.sent.taken)
	before := *l
	got := sh.shipFormer(&s.sent, &s.elsewhere, l, units, s.p.Location)
	if sh.level < feature.ShipmentsAsSent || !known {
		return got
	}
	from.Quantity = units - got
	if from.Quantity > 0 {
		s.sent.addUnclaimed(l, from)
		rest := from.Quantity - s.elsewhere.takeParts(l, from.Quantity, true, anyPart)
		rest -= sh.releaser.cancelBackorder(l, rest)
		rest -= orderrow.TakeUnits(&l.Expired, rest)
		rest -= l.TakeFailed(rest)
		rest -= orderrow.TakeUnits(&l.Cancelled, rest)
		sh.totals.restoreUnits(l, rest)
	}
	s.noteUnreserved(&before, l, from.Location)
	return units
}

// findSource returns where goods have left that were not reserved: the shipment's location, or else the one place
// from which the same line's reserved parts were taken.
func (s *shipment) findSource(taken []event.HoldPart) (from event.HoldPart, known bool) {
	from = event.HoldPart{Location: s.p.Location, Pool: s.p.Pool}
	for _, t := range taken {
		if s.p.Location == "" && t.Location != taken[0].Location {
			return from, false
		}
		from.Location = cmp.Or(from.Location, t.Location)
		if from.Location == t.Location {
			from.Pool = cmp.Or(from.Pool, t.Pool)
		}
	}
	return from, from.Location != ""
}

// noteUnreserved notes what a line has shipped that did not count as bought.
func (s *shipment) noteUnreserved(before, l *orderrow.Line, location string) {
	if s.unreserved == nil {
		s.unreserved = map[int64]event.ChangedLine{}
	}
	note := event.ChangedLine{Excess: l.Quantity - before.Quantity, Cancelled: before.Cancelled - l.Cancelled}
	l.Excess, l.Substituted = l.Excess+note.Excess, min(l.Substituted, l.Cancelled)
	s.unreserved[l.Line] = note
	s.hasExcess = s.hasExcess || note.Excess > 0
	s.added = l.AppendNotice(s.added, note.Excess+note.Cancelled+before.Failed-l.Failed, l.UnitPrice)
	if !slices.Contains(s.withoutParcel, location) {
		s.withoutParcel = append(s.withoutParcel, location)
	}
}

// addUnclaimed adds units that no claim holds. Those of one line share a message, since an SKU counts each
// line and place of a document once.
func (u *releaseBatch) addUnclaimed(l *orderrow.Line, part event.HoldPart) {
	part.Line = l.Line
	if last := len(u.claims) - 1; last >= 0 && u.claims[last].attempt == 0 && u.claims[last].parts[0].Line == l.Line {
		u.claims[last].parts = append(u.claims[last].parts, part)
		return
	}
	u.claims = append(u.claims, claimParts{claimKey{sku: l.SKU}, []event.HoldPart{part}})
}

// shipWithoutStock lets fees and discounts go with the first goods, since no warehouse lists them.
func (sh *shipping) shipWithoutStock(s *shipment, changed []event.Line) []event.Line {
	lines := sh.rows.CopyLines()
	if len(s.sent.claims) == 0 && (len(s.p.Lines) > 0 || slices.ContainsFunc(lines, func(l orderrow.Line) bool { return !l.WithoutStock && l.RoomFor(intake.KindShipped) > 0 })) {
		return changed
	}
	for i := range lines {
		if l := &lines[i]; l.Unshipped > 0 && !slices.ContainsFunc(changed, func(c event.Line) bool { return c.Line == l.Line }) {
			changed = sh.addShipped(s, l, orderrow.TakeUnits(&l.Unshipped, l.Unshipped), changed)
		}
	}
	return changed
}

// recordShipment ends a shipment that departs from the decisions, or follows one that did.
func (sh *shipping) recordShipment(s *shipment) error {
	p := s.p
	s.replaced.releaseParts(reasonSubstituted)
	shipped := s.sent.listChanged()
	for i := range shipped {
		l := &shipped[i]
		l.Excess, l.Cancelled = s.unreserved[l.Line].Excess, s.unreserved[l.Line].Cancelled
	}
	record := func(change, because string, lines []event.ChangedLine) {
		if len(lines) > 0 {
			sh.changes.recordChange(
				event.OrderChanged{Change: change, At: p.Time, Document: p.Document, Because: because, Lines: lines})
		}
	}
	record(event.ChangeShipped, "", shipped)
	record(event.ChangeSubstituted, "", s.substituted)
	record(event.ChangeReleased, reasonElsewhere, s.elsewhere.listChanged())
	record(event.ChangeReleased, reasonSubstituted, s.replaced.listChanged())
	for _, location := range s.withoutParcel {
		sh.countParcel(s, location)
	}
	if len(s.removed)+len(s.added) == 0 {
		return nil
	}
	return cmp.Or(
		sh.notifier.notifyCustomer(&intake.Parked{Time: p.Time, Document: p.Document + " replaces"}, "order.cancelled", s.removed),
		sh.notifier.notifyCustomer(&intake.Parked{Time: sh.head.Placed, Document: p.Document + " adds"}, factPlaced, s.added),
	)
}

// countParcel takes a parcel that was never claimed from its location's capacity.
func (sh *shipping) countParcel(s *shipment, location string) {
	l := sh.Locations.Get(sh.c, location)
	claimed := slices.ContainsFunc(s.sent.attempts, func(t attemptLines) bool {
		return sh.parcels.Stored(sh.c, orderrow.ParcelRow(t.attempt, location)) != nil
	})
	if l == nil || l.DailyCapacity == 0 || claimed {
		return
	}
	day := int64(s.p.Time / state.Day)
	if shared := sh.shared.load(); shared.policy.Allocation.LocalDays || shared.network.HasServices() || sh.head.ReadExtras().Pickup != nil {
		day, _ = shared.network.Zones.LocalTime(l.Timezone, s.p.Time)
	}
	key := hold.CapacityKey(location, state.Time(day)*state.Day)
	sh.SettleCapacity.Emit(sh.c, key, &event.HoldSettled{Order: sh.c.Key(), Resource: key, Document: s.p.Document, Parts: []event.HoldPart{{Location: location, Quantity: 1}}})
}

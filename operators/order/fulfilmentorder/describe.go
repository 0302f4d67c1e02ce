package fulfilmentorder

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// Source gives the facts about an order that are not in its head and lines.
type Source struct {
	ListDeadlines func(operators.Context, *orderrow.Rows) []orderrow.Deadline
	ListShipments func(operators.Reader, *orderrow.Rows) []orderrow.Shipment
	// FindDelivery returns the delivery that an attempt has planned for a location, or nil.
	FindDelivery func(r operators.Reader, attempt int64, location string) *event.Delivery
}

// Limit (orders, bytes): Size of the lines in one fulfilment order.
// Beyond (steps): The record counts the other lines in `omitted_lines`. They appear as the listed units leave.
const maxLinesBytes = 512 << 10

// lineOverhead is about what a line takes in JSON besides its names.
const lineOverhead = 200

// work is a fulfilment order while its lines are collected.
type work struct {
	*event.FulfilmentOrder
	newest             orderrow.ReservedPart // the part of the latest decision
	units              int64
	started, inTransit int64
}

// describeOpen returns the fulfilment orders of the locations that have reserved units, in the order of the lines.
func (s *Source) describeOpen(c operators.Context, rows *orderrow.Rows) (list []*work) {
	if rows.Head.Reserved == 0 {
		return nil
	}
	works := map[string]*work{}
	for _, l := range rows.ListLines(nil) {
		for i := range l.Parts {
			part := &l.Parts[i]
			w := works[part.Location]
			if w == nil {
				w = &work{FulfilmentOrder: describeOrder(c, rows.Head, part.Location)}
				works[part.Location], list = w, append(list, w)
			}
			w.addPart(rows, l, part)
		}
	}
	for _, d := range s.ListDeadlines(c, rows) {
		works[d.Location].addDeadline(d)
	}
	awaitsSource := rows.AwaitsSource()
	for _, w := range list {
		w.addTerms(rows.Head)
		w.Status = w.chooseStatus(rows, awaitsSource)
		w.omitLines()
	}
	return list
}

// describeOrder returns the fields that a fulfilment order keeps when it is finished.
func describeOrder(r operators.Reader, h *orderrow.Head, location string) *event.FulfilmentOrder {
	return &event.FulfilmentOrder{Order: r.Key(), Location: location, Placed: h.Placed,
		Origin: event.Origin{Channel: h.Channel, Location: h.Location, Staff: h.Staff}}
}

func (w *work) addPart(rows *orderrow.Rows, l *orderrow.Line, part *orderrow.ReservedPart) {
	line := w.findLine(l, part.Pool)
	line.Quantity += part.Quantity
	w.units += part.Quantity
	switch {
	case rows.Head.FindLeg(part) == orderrow.OnItsWay:
		line.InTransit += part.Quantity
		w.inTransit += part.Quantity
	case isStarted(rows, part):
		line.Started += part.Quantity
		w.started += part.Quantity
	}
	if w.Expires == 0 || part.Expires < w.Expires {
		w.Expires = part.Expires
	}
	if part.DecidedBy() >= w.newest.DecidedBy() {
		w.newest = *part
	}
}

// isStarted asks more of a store that gets parcels, because each parcel marks all of the store's units as being picked.
func isStarted(rows *orderrow.Rows, part *orderrow.ReservedPart) bool {
	if x := rows.Head.ReadExtras(); x.Pickup.MayBeShipped() && part.Location == x.Store && !rows.ReadProgress(x.Store).Ready {
		return false
	}
	return rows.IsPicked(part.Location, part.DecidedBy())
}

// findLine returns the entry of a line and pool. The entries of the line that is being added are the last.
func (w *work) findLine(l *orderrow.Line, pool string) *event.FulfilmentLine {
	for i := len(w.Lines) - 1; i >= 0 && w.Lines[i].Line == l.Line; i-- {
		if w.Lines[i].Pool == pool {
			return &w.Lines[i]
		}
	}
	w.Lines = append(w.Lines, event.FulfilmentLine{Line: l.Line, SKU: l.SKU, Pool: pool, Decimals: l.Decimals, Bundle: l.Bundle})
	return &w.Lines[len(w.Lines)-1]
}

// addDeadline keeps the earliest deadline of each step, because several decisions may each have one.
func (w *work) addDeadline(d orderrow.Deadline) {
	if i := slices.IndexFunc(w.Deadlines, func(known event.FulfilmentDeadline) bool { return known.Step == d.Step }); i >= 0 {
		w.Deadlines[i].Due = min(w.Deadlines[i].Due, d.Due)
	} else {
		w.Deadlines = append(w.Deadlines, event.FulfilmentDeadline{Step: d.Step, Due: d.Due})
	}
	slices.SortStableFunc(w.Deadlines, func(a, b event.FulfilmentDeadline) int { return cmp.Compare(a.Due, b.Due) })
}

func (w *work) addTerms(h *orderrow.Head) {
	x := h.ReadExtras()
	w.PromisedBy, w.Destination = h.PromisedBy, h.Destination
	switch h.FindLeg(&w.newest) {
	case orderrow.NoPickup:
		w.Method, w.Service = event.MethodShip, x.Service
	case orderrow.ToBeSent:
		w.Method, w.PickupStore = event.MethodShipToStore, x.Store
	default:
		w.Method, w.PickupStore = event.MethodPickup, cmp.Or(x.Store, w.Location)
	}
	if x.Hold != nil {
		w.Hold = &event.FulfilmentHold{Author: x.Hold.Author, Reason: x.Hold.Reason, Since: x.Hold.Since,
			VerifiedAuthor: x.Hold.VerifiedAuthor}
	}
}

func (w *work) chooseStatus(rows *orderrow.Rows, awaitsSource bool) string {
	switch {
	case w.Hold != nil:
		return event.FulfilmentOnHold
	case w.inTransit > 0, awaitsSource && w.Method == event.MethodPickup:
		return event.FulfilmentAwaitingGoods
	case w.started == w.units && rows.ReadProgress(w.Location).Ready:
		return event.FulfilmentReady
	case w.started > 0:
		return event.FulfilmentInProgress
	}
	return event.FulfilmentOpen
}

// findDates returns what the latest decision has planned. A part has dates only if the order has deadlines. The
// decision's own deliveries expire before its reservations, so the published dates stand in for them.
func (s *Source) findDates(r operators.Reader, w *work, published Dates) Dates {
	part := &w.newest
	dates := Dates{Attempt: part.DecidedBy(), Service: part.Service, ShipsBy: part.Planned}
	switch {
	case w.Method == event.MethodPickup:
		return Dates{}
	case dates.ShipsBy != 0:
		return dates
	case published.Attempt == dates.Attempt:
		return published
	}
	if d := s.FindDelivery(r, dates.Attempt, w.Location); d != nil {
		dates.Service, dates.ShipsBy = d.Service, d.ShipsBy
	}
	return dates
}

func (w *work) omitLines() {
	size := 0
	for i := range w.Lines {
		l := &w.Lines[i]
		size += lineOverhead + len(l.SKU) + len(l.Pool)
		if l.Bundle != nil {
			size += len(l.Bundle.SKU)
		}
		if size > maxLinesBytes {
			w.Lines, w.OmittedLines = w.Lines[:i], int64(len(w.Lines)-i)
			return
		}
	}
}

// listSenders returns the locations from which goods have left, unless the shipment was voided.
func (s *Source) listSenders(r operators.Reader, rows *orderrow.Rows) map[string]bool {
	senders := map[string]bool{}
	for _, shipment := range s.ListShipments(r, rows) {
		if shipment.VoidedAt != 0 {
			continue
		}
		senders[shipment.Location] = true
		for _, l := range shipment.Lines {
			for _, part := range l.Parts {
				senders[part.Location] = true
			}
		}
	}
	return senders
}

// hashContent covers every field but the order and the location, which are the key.
func hashContent(f *event.FulfilmentOrder) uint64 {
	numbers := []int64{int64(len(f.Lines)), int64(len(f.Deadlines)), f.OmittedLines,
		int64(f.Expires), int64(f.ShipsBy), int64(f.PromisedBy), int64(f.Placed)}
	texts := []string{f.Status, f.Method, f.Service, f.PickupStore, f.Origin.Channel, f.Origin.Location, f.Origin.Staff}
	for i := range f.Lines {
		l := &f.Lines[i]
		numbers, texts = append(numbers, l.Line, l.Quantity, l.Started, l.InTransit, l.Decimals), append(texts, l.SKU, l.Pool)
		if b := l.Bundle; b != nil {
			numbers, texts = append(numbers, b.Line, b.Each, int64(b.UnitPrice)), append(texts, b.SKU)
		}
	}
	for _, d := range f.Deadlines {
		numbers, texts = append(numbers, int64(d.Due)), append(texts, d.Step)
	}
	if h := f.Hold; h != nil {
		numbers, texts = append(numbers, int64(h.Since)), append(texts, h.Author, h.Reason)
		if a := h.VerifiedAuthor; a != nil {
			texts = append(texts, a.Kind, a.Name, a.Subject)
		}
	}
	if d := f.Destination; d != nil {
		numbers, texts = append(numbers, int64(d.Lat), int64(d.Lon)), append(texts, d.Region)
	}
	return event.HashContent(numbers, texts...)
}

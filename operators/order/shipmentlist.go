package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// The simple way to list shipments is a row for each. But most orders leave in one parcel, and that row would add a
// third to the rows that a shipment writes. So an order without such rows has implied shipments: those that its history
// tells, and the one that its lines and its [orderrow.OnlyParcel] add up to. An order from before feature.Parcels has
// only its document number and its decision for that. [shipmentLog.storeImplied] gives the shipments rows as soon as the
// order has more to tell.
//
// Invariant: an order has a row for each of its shipments, or for none.

// shipmentList reads the shipments of an order.
type shipmentList struct {
	parking     *intake.Parking
	decisionLog *decisionLog
	documents   operators.Table[intake.Document]
	shipments   operators.Table[orderrow.Shipment] // by document, report and chunk
	tracking    operators.Table[Tracking]          // by document and report
}

// storedShipment is a shipment with the key of its rows, without the chunk.
type storedShipment struct {
	key string
	orderrow.Shipment
}

// nameReport returns a key of fixed length that tells an order's shipments or returns apart, and sorts them by time.
func nameReport(p *intake.Parked) string {
	content := event.HashContent([]int64{int64(intake.HashDocument(p))}, p.Document)
	return operators.RowNumber(uint64(p.Time)) + operators.RowNumber(content)
}

const chunkDigits = 5

// nameChunk returns the key of one of the rows over which a document's lines are spread.
func nameChunk(key string, chunk int) string { return key + intake.ZeroPad(int64(chunk), chunkDigits) }

func splitChunk(row string) (key string, isFirst bool) {
	key = row[:len(row)-chunkDigits]
	return key, row == nameChunk(key, 0)
}

// listShipments returns all shipments, oldest first.
func (sl *shipmentList) listShipments(r operators.Reader, rows *orderrow.Rows) (list []orderrow.Shipment) {
	for _, s := range sl.readShipments(r, "") {
		if t := sl.tracking.Stored(r, s.key); t != nil {
			s.Carrier, s.TrackingNumber = t.Carrier, t.Number
		}
		list = append(list, s.Shipment)
	}
	if list == nil {
		return sl.listImplied(r, rows, "")
	}
	return list
}

// readShipments returns the shipments whose rows have a prefix, oldest first.
func (sl *shipmentList) readShipments(r operators.Reader, prefix string) (list []storedShipment) {
	sl.shipments.Each(r, prefix, func(row string, chunk *orderrow.Shipment) {
		key, _ := splitChunk(row)
		if last := len(list) - 1; last >= 0 && list[last].key == key {
			list[last].Lines = append(list[last].Lines, chunk.Lines...)
			return
		}
		s := storedShipment{key, *chunk}
		s.Lines = slices.Clone(s.Lines)
		list = append(list, s)
	})
	slices.SortStableFunc(list, func(a, b storedShipment) int { return cmp.Compare(a.At, b.At) })
	return list
}

// listImplied returns the shipments of an order without rows for them, oldest first. pending is the document row of a
// shipment that is about to be booked, if any. An imported order has none, since its units count as shipped unreported.
func (sl *shipmentList) listImplied(r operators.Reader, rows *orderrow.Rows, pending string) []orderrow.Shipment {
	if rows.Head.IsImported() || rows.Head.IsReservation() {
		return nil
	}
	history := rows.ListHistory()
	list := listRecorded(history)
	if rest, at := listUnrecorded(rows, list); rest != nil {
		numbered := []orderrow.Shipment{{State: event.ChangeShipped, At: at}}
		if only := rows.Head.OnlyParcel; only != nil {
			numbered[0].Document = only.Document
		} else if found := sl.listUnrecordedNumbers(r, list, pending); found != nil { // otherwise it has expired
			numbered = found
		}
		if len(numbered) == 1 { // otherwise nothing says which of them had which goods
			sl.addDecidedParts(r, rows.Head, rest)
			numbered[0].Lines = rest
		}
		if len(history) > 0 && history[0].Change == event.ChangeCollected { // it has begun the history, but is not in it
			numbered[0].State = event.ChangeCollected
		}
		list = append(numbered, list...)
	}
	for i := range list {
		list[i].Location = orderrow.FindLocation(list[i].Lines)
	}
	slices.SortStableFunc(list, func(a, b orderrow.Shipment) int { return cmp.Compare(a.At, b.At) })
	return list
}

// listRecorded returns the shipments that a history tells.
func listRecorded(history []event.OrderChanged) (list []orderrow.Shipment) {
	var before event.OrderChanged
	for _, e := range history {
		continues := e.Change == before.Change && e.Document == before.Document && e.At == before.At
		before = e
		switch e.Change {
		case event.ChangeShipped, event.ChangeSentToStore:
			if !continues {
				list = append(list, orderrow.Shipment{Document: e.Document, State: e.Change, At: e.At, Store: e.Location})
			}
			last := &list[len(list)-1]
			last.Lines = append(last.Lines, convertLines(e.Lines)...)
		case event.ChangeCollected:
			last := len(list) - 1
			if last >= 0 && list[last].Document == e.Document && list[last].State == event.ChangeShipped {
				list[last].State = e.Change
			}
		case event.ChangeVoided:
			if !continues {
				list = voidRecorded(list, &e)
			}
		}
	}
	return list
}

// voidRecorded marks the shipments that a void in the history has taken back, or adds the one that only the void tells.
func voidRecorded(list []orderrow.Shipment, void *event.OrderChanged) []orderrow.Shipment {
	var latest *orderrow.Shipment
	for i := range slices.Backward(list) {
		s := &list[i]
		if s.Document == void.Document && s.VoidedAt == 0 && (latest == nil || s.Store == latest.Store) {
			s.State, s.VoidedAt, latest = event.ChangeVoided, void.At, s
		}
	}
	if latest != nil {
		return list
	}
	return append(list, orderrow.Shipment{Document: void.Document, State: event.ChangeVoided, At: void.At,
		VoidedAt: void.At, Lines: convertLines(void.Lines)})
}

func convertLines(changed []event.ChangedLine) (lines []orderrow.ShippedLine) {
	for _, l := range changed {
		parts := slices.Clone(l.Parts) // the next call reuses the memory of a batch
		lines = append(lines, orderrow.ShippedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, Parts: parts})
	}
	return lines
}

// listUnrecorded returns the shipped goods that none of some shipments has, and when the last of their lines shipped.
func listUnrecorded(rows *orderrow.Rows, recorded []orderrow.Shipment) (rest []orderrow.ShippedLine, at state.Time) {
	units := map[int64]int64{}
	for _, s := range recorded {
		for _, l := range s.Lines {
			if s.VoidedAt == 0 && s.Store == "" {
				units[l.Line] += l.Quantity
			}
		}
	}
	for _, l := range rows.ListLines(nil) {
		if left := l.Shipped - units[l.Line]; left > 0 && !l.WithoutStock {
			rest, at = append(rest, orderrow.ShippedLine{Line: l.Line, SKU: l.SKU, Quantity: left}), max(at, l.ShippedAt)
		}
	}
	return rest, at
}

// listUnrecordedNumbers returns a shipment without lines for each booked number that none of some shipments has.
func (sl *shipmentList) listUnrecordedNumbers(r operators.Reader, recorded []orderrow.Shipment,
	pending string) (list []orderrow.Shipment) {
	unbooked, isListed := append(sl.parking.ListParkedShipments(r), pending), map[string]bool{}
	for _, s := range recorded {
		isListed[s.Document] = true
	}
	prefix := intake.DocumentRow(intake.KindShipped, "")
	sl.documents.Each(r, prefix, func(row string, d *intake.Document) {
		if number := intake.TrimDocument(row[len(prefix):]); !isListed[number] && !slices.Contains(unbooked, row) {
			isListed[number] = true
			list = append(list, orderrow.Shipment{Document: number, State: event.ChangeShipped, At: d.Time})
		}
	})
	return list
}

// addDecidedParts gives lines the places that the decisions have named, as far as these leave no doubt.
func (sl *shipmentList) addDecidedParts(r operators.Reader, head *orderrow.Head, lines []orderrow.ShippedLine) {
	if only := head.OnlyParcel; only != nil {
		for i := range lines {
			lines[i].Parts = []event.Part{{Location: only.Location, Pool: only.Pool, Quantity: lines[i].Quantity}}
		}
		return
	}
	decisions := sl.decisionLog.listDecisionsUpTo(r, head, maxInferredAttempts)
	if len(decisions) == 0 || decisions[0].Attempt != 1 { // an expired one may have named the place
		return
	}
	decided := map[int64][]event.Part{}
	for _, d := range decisions {
		for _, l := range sl.decisionLog.explainDecision(r, d, head).Lines {
			for _, part := range l.Parts {
				decided[l.Line] = orderrow.AddPart(decided[l.Line], part)
			}
		}
	}
	for i := range lines {
		l := &lines[i]
		if parts := decided[l.Line]; len(parts) == 1 {
			l.Parts = []event.Part{{Location: parts[0].Location, Pool: parts[0].Pool, Quantity: l.Quantity}}
		} else if orderrow.SumParts(parts) == l.Quantity {
			l.Parts = parts
		}
	}
}

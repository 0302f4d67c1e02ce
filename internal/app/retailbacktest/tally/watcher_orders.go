package tally

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// noteStep writes a note with the order's standing, and with what fill adds to it.
func (w *watcher) noteStep(number string, step int64, at state.Time, fill func(operators.Reader)) {
	w.readKey(w.orderStage, number, func(r operators.Reader) bool {
		w.head = w.heads.readHead(r)
		if w.head == nil { // an event has come before its order
			return false
		}
		w.note = orderNote{Run: w.run, Step: step, Time: at, Parcels: w.note.Parcels[:0]}
		w.readLines(r)
		w.readStanding(&w.note.Standing)
		fill(r)
		w.addOrderNote(number)
		return true
	})
}

func (w *watcher) addOrderNote(number string) {
	w.tally.addNote(append(append(w.tally.key[:0], ofOrder), number...), &w.note)
}

func (w *watcher) noteDeadLetter(e *operators.DeadLetter) {
	if e.Type == w.allocation.Placed.Name && e.Key != "" {
		w.note = orderNote{Run: w.run, Step: stepRefused, Time: e.LogTime, Because: "rejected with " + e.Code}
		w.addOrderNote(e.Key)
	}
}

func (w *watcher) readLines(r operators.Reader) {
	w.lines = w.lines[:0]
	if w.head.Small == nil {
		w.lineRows.Each(r, "", func(_ string, l *orderrow.Line) { w.lines = append(w.lines, l) })
		return
	}
	for i := range w.head.Small.Lines {
		w.lines = append(w.lines, &w.head.Small.Lines[i])
	}
}

func (w *watcher) readStanding(s *standing) {
	s.Currency, s.PromisedBy, s.IsPickup = w.head.Currency, w.head.PromisedBy, w.head.ReadExtras().Pickup != nil
	w.anyPromise = w.anyPromise || s.PromisedBy != 0
	for _, l := range w.lines {
		if l.WithoutStock {
			continue
		}
		scale := event.Scale(unitDecimals - l.Decimals)
		s.Wanted += scale * (l.Quantity - l.Cancelled)
		s.Failed += scale * l.Failed
		s.Waiting += scale * (l.Waiting + l.Backordered)
		s.Expired += scale * l.Expired
		s.Shipped += scale * l.Shipped
		s.ShippedAt = max(s.ShippedAt, l.ShippedAt)
		s.Worth += event.Amount(l.UnitPrice, l.Quantity-l.Cancelled, l.Decimals)
		s.Lost += event.Amount(l.UnitPrice, l.Failed, l.Decimals)
	}
}

func (w *watcher) findDecimals(line int64) int64 {
	if line >= 1 && line <= int64(len(w.lines)) && w.lines[line-1].Line == line { // lines are mostly numbered from 1
		return w.lines[line-1].Decimals
	}
	at, found := slices.BinarySearchFunc(w.lines, line, func(l *orderrow.Line, line int64) int { return cmp.Compare(l.Line, line) })
	if !found {
		return 0
	}
	return w.lines[at].Decimals
}

// addParts puts units of a line into the note's parcels.
func (w *watcher) addParts(line int64, parts []event.Part) {
	scale := event.Scale(unitDecimals - w.findDecimals(line))
	for _, part := range parts {
		at := 0
		for at < len(w.note.Parcels) && w.note.Parcels[at].Location != part.Location {
			at++
		}
		if at == len(w.note.Parcels) {
			w.note.Parcels = append(w.note.Parcels, parcel{Location: part.Location})
		}
		w.note.Parcels[at].Units += scale * part.Quantity
	}
}

func (w *watcher) noteDecision(record *operators.Record, step int64, e *event.AllocationDecided) {
	if e.More || e.Page > 0 {
		e = w.joinPages(e)
	}
	if e.More {
		return
	}
	if step == stepDecided {
		w.tally.chooseTariffs(w, e)
	}
	w.noteStep(record.Key, step, record.Time, func(r operators.Reader) {
		n := &w.note
		n.Attempt, n.Content = e.Attempt, w.hashDecision(e)
		for i := range e.Lines {
			l := &e.Lines[i]
			w.addParts(l.Line, l.Parts)
			decimals := w.findDecimals(l.Line)
			if decimals != 0 {
				n.Weighed = binary.AppendVarint(n.Weighed, l.Line)
			}
			if !l.WithoutStock {
				n.Asked += l.Quantity * event.Scale(unitDecimals-decimals)
			}
		}
		w.readExplanation(r, e)
		w.readBuyer(r)
		if step == stepDecided {
			w.priceParcels(r, e)
		}
	})
}

// joinPages returns all of a decision that has come so far. Its records follow one another.
func (w *watcher) joinPages(e *event.AllocationDecided) *event.AllocationDecided {
	if e.Page == 0 {
		w.pages = new(*e)
		return w.pages
	}
	w.pages.Lines, w.pages.Deliveries = slices.Concat(w.pages.Lines, e.Lines), slices.Concat(w.pages.Deliveries, e.Deliveries)
	w.pages.More = e.More
	return w.pages
}

// hashDecision covers what happens to the goods. Ids, costs and reasons differ between policies that choose alike.
func (w *watcher) hashDecision(e *event.AllocationDecided) uint64 {
	text := w.text[:0]
	for i := range e.Lines {
		l := &e.Lines[i]
		text = appendTexts(binary.AppendVarint(binary.AppendVarint(text, l.Line), l.Quantity), l.SKU, l.Outcome)
		// The order of parts follows their costs, so it must not count.
		var parts uint64
		for _, p := range l.Parts {
			longer := appendTexts(binary.AppendVarint(text, p.Quantity), p.Location, p.Pool)
			parts += xxh3.Hash(longer[len(text):])
			text = longer[:len(text)]
		}
		text = binary.LittleEndian.AppendUint64(text, parts)
	}
	sum := xxh3.Hash(text)
	for _, d := range e.Deliveries {
		text = appendTexts(binary.AppendVarint(text[:0], int64(d.ArrivesBy)), d.Location, d.Service)
		sum += xxh3.Hash(text)
	}
	w.text = text
	return sum
}

func appendTexts(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = append(append(b, text...), 0)
	}
	return b
}

func (w *watcher) readExplanation(r operators.Reader, e *event.AllocationDecided) {
	row := w.decisions.Stored(r, orderrow.DecisionRow(e.Attempt))
	if row == nil { // under the replay clock one entry can outlast it
		w.note.Because = e.Because
		return
	}
	w.note.Facts = row.Facts
	if len(e.Lines) > 1 && w.explanations.HasRows(r) {
		w.explanations.Each(r, orderrow.AttemptRow(e.Attempt)+"/", func(_ string, further *order.Explanation) {
			w.note.Further = append(w.note.Further, facts{further.Facts})
		})
	}
}

func (w *watcher) readBuyer(r operators.Reader) {
	if !w.head.Known {
		return
	}
	if buyer := w.buyerKeys.Stored(r, ""); buyer != nil {
		w.note.BuyerKey = buyer.Key
	} else {
		w.note.IsHidden = true
	}
}

func (w *watcher) noteRelease(record *operators.Record, e *event.AllocationReleased) {
	w.noteStep(e.Order, stepReleased, record.Time, func(operators.Reader) {
		switch {
		case e.Reason == "expired":
			w.note.Step = stepExpired
		case e.Reason == "shipped_elsewhere" && w.head.ReadExtras().Consigned > 0:
			// Nothing says which place has sent the goods to the store instead, so the planned parcel stands for that one.
			return
		}
		w.note.Attempt = e.Attempt
		for _, l := range e.Lines {
			w.addParts(l.Line, l.Parts)
		}
	})
}

func (w *watcher) noteChange(e *event.OrderChanged) {
	w.noteStep(e.Order, stepChanged, e.At, func(operators.Reader) {
		switch e.Change {
		case event.ChangeReady:
			w.note.Step = stepReady
		case event.ChangeVoided:
			w.note.Step = stepVoided
			for _, l := range e.Lines {
				w.addParts(l.Line, l.Parts)
			}
		}
	})
}

// noteShipment takes the messages of one order, claim and time.
func (w *watcher) noteShipment(settled []event.HoldSettled) {
	first := &settled[0]
	isReserved := first.Attempt != 0
	if isReserved && !w.anyPromise || w.tally.cfg.Tariffs == nil { // without tariffs, no order of the period has come yet
		return
	}
	w.noteStep(first.Order, stepShipped, first.Time, func(r operators.Reader) {
		var goods event.AllocationDecided
		for _, s := range settled {
			for _, p := range s.Parts {
				part := event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}
				w.addParts(p.Line, []event.Part{part})
				if !isReserved {
					goods.Lines = append(goods.Lines, event.DecidedLine{Line: p.Line, SKU: s.Resource, Quantity: p.Quantity, Parts: []event.Part{part}})
				}
			}
		}
		if !isReserved {
			w.note.Step = stepUnreserved
			w.priceParcels(r, &goods)
		}
	})
}

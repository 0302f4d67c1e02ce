package importfile

import (
	"bytes"
	"cmp"
	"errors"
	"hash/maphash"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/state"
)

var errCountTime = errors.New("the stock count has no time; add a time to the row, " +
	"or use --as-of to specify when the stock was counted")

// chooseTime returns the time of a row that has none, or 0 if it must have its own. Without AsOf, reference data are
// older than anything that a topic brings.
func (c *Config) chooseTime(eventType string) state.Time {
	switch phase := steps[eventType].phase; {
	case phase <= phaseStock && !c.AsOf.IsZero():
		return state.TimeOf(c.AsOf)
	case phase == PhaseReference:
		return state.Day
	}
	return 0
}

// parseEvent returns an absent value for anything but an object. The value is valid until the next call.
func (r *reader) parseEvent(text []byte) wire.Value {
	r.parser.Reset()
	if e, _ := r.parser.ParseJSON(text); e.Kind == wire.Object {
		return e
	}
	return wire.Value{}
}

// readMember returns a text or number without blanks around it.
func readMember(v wire.Value, name string) string {
	return string(bytes.TrimSpace(v.Member(name).Bytes()))
}

// addEvents takes all events of a record, or none. cells is nil unless they come from a table.
func (r *reader) addEvents(from origin, events [][]byte, cells *record) error {
	rows := make([]*Row, 0, 4)
	for _, text := range events {
		row, err := r.makeRow(from, text, cells)
		if err != nil {
			return err
		}
		if from.file.preview.Mapping != "" && (row.Type == typeOrder || row.Type == typeSale) {
			r.splitRemainders(row)
		}
		rows = append(rows, row)
	}
	for _, row := range rows {
		r.addRow(row)
	}
	return nil
}

// makeRow completes an event. Even with an error it returns a row, which has the type if that is known.
func (r *reader) makeRow(from origin, text []byte, cells *record) (*Row, error) {
	row := &Row{Position: from.locate(), from: from}
	e := r.parseEvent(text)
	if e.Kind == wire.Absent {
		return row, errors.New("the line is not a JSON object")
	}
	row.Type = readMember(e, "type")
	time := e.Member("time")
	if data := e.Member("data"); data.Kind == wire.Object && e.Member("specversion").Kind != wire.Absent { // a CloudEvent
		e = data
	}
	if row.Type == "" && from.file.Kind == History && e.Member("receipt").Kind != wire.Absent {
		row.Type = typeSale
	}
	row.Type = cmp.Or(row.Type, readMember(e, "type"), typeOfKind[from.file.Kind])
	row.Phase = steps[row.Type].phase
	if time.Kind == wire.Absent {
		time = e.Member("time")
	}
	if time.Kind != wire.Absent {
		row.Time, _ = wire.ParseTime(string(bytes.TrimSpace(time.Bytes()))) // the node says what is wrong with it
	} else {
		row.Time = r.config.chooseTime(row.Type)
		if row.Time != 0 {
			time = wire.NewValue(wire.Text, []byte(row.Time.String()))
		} else if row.Type == TypeCount {
			return row, errCountTime
		}
	}
	if currency := readMember(e, "currency"); cells != nil && currency != "" {
		cells.checkCurrency(currency)
	}
	w := eventWriter{row: row, scale: &r.scale, cells: cells, out: make([]byte, 0, len(text)+len(text)/4+64)}
	return row, w.writeEvent(e, time)
}

// addRow passes a complete event on to the review of its subject.
func (r *reader) addRow(row *Row) {
	e := r.parseEvent(row.Event)
	row.Key = cmp.Or(readMember(e, "order"), readMember(e, "sku"))
	row.Subject = nameSubject(row, e)
	if customer := e.Member("customer"); customer.Len() > 0 {
		row.Buyer = 1 + int(maphash.Bytes(hashSeed, customer.Bytes())>>34)
	}
	switch row.Type {
	case typeProduct:
		if isWeighed(e) {
			r.scale.addWeighed(row.Key, row.Position)
		}
	case typeOrder, typeSale:
		row.from.file.notePurchase(row, e)
		r.identifiers.addEvent(row, e)
	case typeConsent:
		r.ownWords.addConsent(row, e)
	case typeLink:
		r.identifiers.addEvent(row, e)
	}
	key := r.key[:0]
	key.addSortedText(row.Subject)
	r.key, r.value = row.appendOrder(key), row.encode(r.value[:0])
	r.subjects.Add(r.key, r.value)
}

func isWeighed(v wire.Value) bool { return string(v.Member("decimals").Bytes()) == "3" }

func nameSubject(row *Row, e wire.Value) string {
	const gap = "\x01"
	switch {
	case row.Type == TypeCount && row.Key != "" && e.Member("location").Kind != wire.Absent:
		return "c" + row.Key + gap + readMember(e, "location") + gap + readMember(e, "pool")
	case row.Phase != phaseTrade:
		return ""
	case row.Type != typeSale && row.Key != "":
		return "o" + row.Key
	case e.Member("receipt").Kind != wire.Absent:
		return "r" + readMember(e, "receipt") + gap + cmp.Or(readMember(e, "receipt_location"), readMember(e, "location"))
	case e.Member("document").Kind != wire.Absent:
		return "d" + readMember(e, "document")
	}
	return ""
}

// notePurchase keeps what is needed to ask once for the currency of a table that has none.
func (f *file) notePurchase(row *Row, e wire.Value) {
	f.hasCurrency = f.hasCurrency || e.Member("currency").Kind != wire.Absent
	f.firstPurchase = min(cmp.Or(f.firstPurchase, row.Line), row.Line)
}

package wire

import (
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// decodeDocument decodes what was just parsed as one event.
func (tx *txn) decodeDocument() (operators.Event, operators.Mark) {
	switch {
	case tx.doc.Code != "":
		return tx.rejectRecord(tx.withHint(tx.doc.Code, syntaxHint(&tx.doc))), operators.Mark{}
	case tx.doc.Nodes[0].Kind != document.KindObject:
		return tx.rejectRecord(CodeNotAnObject), operators.Mark{}
	}
	return tx.decodeObject()
}

// decodeObject decodes a document that is an object: envelope, then payload.
func (tx *txn) decodeObject() (operators.Event, operators.Mark) {
	in := &tx.in
	tx.root = 0
	in.beginVisit(nil, 0)
	if name := tx.uncheckedField("type", tx.headers.typ); tx.isForeignType(name) {
		for _, decodeCall := range tx.decoder.formats.callDecoders {
			e, recognised := decodeCall(Record{tx}, name)
			if recognised {
				return e, operators.Mark{}
			}
		}
	}
	structured := tx.isStructuredEvent()
	if structured {
		tx.readStructuredTrace()
	}
	name := tx.envelopeField("type", tx.headers.typ)
	if string(name) == markType {
		return tx.decodeMark()
	}
	k := tx.kindOf(name)
	if (k == nil || len(tx.headers.typ) > 0 && k.unwraps) && !structured {
		unwrapped := tx.unwrapChange()
		if unwrapped {
			return tx.decodeObject()
		}
	}
	if k == nil {
		return tx.decodeUnknownType(structured), operators.Mark{}
	}
	tx.event = operators.Event{Offset: tx.raw.Offset, Type: k.name, Trace: tx.headers.trace}
	if id := tx.envelopeField("id", tx.headers.id); id == nil {
		in.failField(CodeIDMissing, "id")
	} else if notation.IsScientific(id) {
		in.failField(CodeIdentifierMangled, "id")
	} else {
		in.setString(&tx.event.ID, id)
	}
	in.setString(&tx.event.Source, tx.envelopeField("source", tx.headers.source))
	tx.event.Time = tx.envelopeTime()
	if structured {
		tx.collectUnknown(0, nil, cloudEventNames)
		tx.root = tx.findData()
	}
	if k.id != nil {
		return tx.decodeReference(k), operators.Mark{}
	}
	if tx.headers.change.deleted {
		in.beginVisit(nil, tx.root) // no other fault of a deleted row is worth mending
		in.failField(CodeDeletion, "")
	}
	return tx.decodePayload(k), operators.Mark{}
}

// decodeUnknownType refuses an object whose type is missing or unknown, unless it is a format's document.
func (tx *txn) decodeUnknownType(structured bool) operators.Event {
	f, text := tx.findDocumentFormat(structured)
	if f == nil {
		tx.in.failWithHint(CodeUnknownType, "type", tx.decoder.typeHint)
		return tx.rejectRecord(tx.in.code)
	}
	if field := findDryRun(&tx.doc, 0); field != "" {
		return tx.rejectDryRun(field)
	}
	tx.in.code, tx.in.field = "", "" // a missing "type" is no fault
	return tx.decodeForeignDocument(f, text)
}

func (tx *txn) decodeMark() (operators.Event, operators.Mark) {
	t := tx.envelopeTime()
	if tx.in.code != "" {
		return tx.rejectRecord(tx.in.code), operators.Mark{}
	}
	return operators.Event{}, operators.Mark{Time: t}
}

// decodePayload visits the payload into a new value of the kind and completes
// the event.
func (tx *txn) decodePayload(k *kind) operators.Event {
	in := &tx.in
	if in.code == "" && tx.doc.Nodes[tx.root].Size > MaxItems {
		in.failField(CodeTooManyItems, "")
	}
	if in.code == "" {
		in.beginVisit(k, tx.root)
		value, newest := k.make(), in.privacy
		in.privacy = newest.versionAt(tx.event.Time)
		if p, ok := value.(*event.PolicyPublished); ok {
			p.PresetSections(func(section string) bool { return in.findField(section) != document.None })
		}
		if k.verbatim {
			value.Visit(verbatimReader{in})
		} else if p, ok := value.(*event.Product); ok {
			productReader{in}.readProduct(p)
		} else if l, ok := value.(*event.Location); ok {
			displayNameReader{in}.readRecord(l, &l.Name)
		} else if employee, ok := value.(*event.Staff); ok {
			displayNameReader{in}.readRecord(employee, &employee.Name)
		} else {
			value.Visit(in)
			if in.code != "" {
				in.rereadSensorEvent(value, tx.root)
			}
		}
		in.privacy = newest
		in.leaveOutUnusable(value)
		tx.event.Payload.Value = value
		if in.code == "" && !tx.doc.IsAllRead(tx.root) && !tx.headers.translated {
			tx.collectUnknown(tx.root, nil, envelopeNames)
		}
	}
	if len(tx.unknown)+len(in.unknownWords) > 0 {
		tx.tellUnknown()
	}
	if in.code != "" {
		return tx.rejectRecord(in.code)
	}
	in.flushStrings()
	if in.lines.hasZero {
		in.dropEmptyLines(tx.event.Payload.Value)
		if in.code != "" {
			return tx.rejectRecord(in.code)
		}
	}
	if len(in.sealed) > 0 {
		in.addSealed(tx.event.Payload.Value)
	}
	if click, ok := tx.event.Payload.Value.(*event.Click); ok && (click.UTM != nil || in.taggedURL != nil) {
		in.completeLanding(click)
	}
	return tx.event
}

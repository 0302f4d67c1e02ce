package retailwire

import (
	"cmp"
	"strings"

	"anabranch.dev/connectors/epcis"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// epcisFormat returns the format of EPCIS documents and events, in XML and in JSON.
func epcisFormat() wire.Format {
	return wire.Format{Documents: &wire.DocumentFormat{
		EventType: event.TypeEPCIS, MatchesXML: epcis.IsXML, MatchesObject: isEPCIS, Decode: decodeEPCIS,
	}}
}

func isEPCIS(d *document.Document, object uint32) bool {
	for _, name := range [...]string{"type", "isA", "@type"} {
		if i, _ := d.FindMember(object, name); i != document.None && epcis.IsType(d.LooseAt(i).AsText()) {
			return true
		}
	}
	return false
}

// decodeEPCIS returns a document's first event, and adds the others as its siblings. A faulty
// event does not affect the others; only its reject has the type of an event.
func decodeEPCIS(r wire.Record, text, source []byte) operators.Event {
	parsed, fault := epcis.Parse(text)
	switch {
	case fault != nil:
		return r.Reject(wire.Fault{Code: wire.CodeEPCISInvalid, Field: fault.Field, Hint: fault.Reason})
	case len(parsed) == 0: // a subscription reports that nothing has happened
		e := r.Reject(wire.Fault{Code: operators.CodeIgnored})
		e.Type = wire.TypeEmptyEPCIS
		return e
	case r.ReservedEvents()+len(parsed) > wire.MaxBatchEvents:
		return r.Reject(wire.Fault{Code: wire.CodeBatchSize})
	}
	r.ReserveEvents(len(parsed))
	events, named := make([]operators.Event, len(parsed)), strings.ToValidUTF8(string(source), "?")
	var hash []byte
	for i := range parsed {
		e, fault := parsed[i].Translate()
		if fault == nil {
			e.Source = cmp.Or(named, e.Source)
		} else {
			if hash == nil {
				hash = r.Hash()
			}
			e = operators.Event{Type: event.TypeEPCIS, Time: parsed[i].Time(), Reject: &operators.Reject{Code: wire.CodeEPCISInvalid, Hash: hash,
				Fields: []operators.Field{{Name: wire.FieldAtFault, Value: cmp.Or(fault.Field, "event")}, {Name: wire.FieldHint, Value: fault.Reason}}}}
		}
		r.StampEvent(&e)
		events[i] = e
	}
	r.AddSiblings(events[1:])
	return events[0]
}

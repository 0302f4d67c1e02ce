package retailwire_test

import (
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
)

func TestEPCISInEveryEnvelope(t *testing.T) {
	const (
		fields = `"eventTime":"2026-03-01T10:00:00Z","eventTimeZoneOffset":"+01:00","action":"ADD","epcList":["urn:x"]}`
		bare   = `{"type":"ObjectEvent",` + fields
		xml    = `<ObjectEvent><eventTime>2026-03-01T10:00:00Z</eventTime><eventTimeZoneOffset>+01:00</eventTimeZoneOffset>
			<action>ADD</action><epcList><epc>urn:x</epc></epcList></ObjectEvent>`
	)
	d := wire.NewKeylessDecoder(retailwire.Formats()...)
	id := d.Unmarshal("", []byte(bare)).ID
	for _, c := range []struct {
		value string
		want  []string // source or code
	}{
		{`[` + bare + `,{"isA":"ObjectEvent",` + fields + `]`, []string{"epcis", "epcis"}},
		{`{"type":"EPCISDocument","sender":"dc","epcisBody":{"eventList":[7,` + bare + `]}}`, []string{wire.CodeEPCISInvalid, "dc"}},
		{`{"type":"EPCISDocument","epcisBody":{"eventList":[]}}`, []string{operators.CodeIgnored}},
		{`{"specversion":"1.0","id":"1","type":"org.example.epcis","source":"wms","data":` + bare + `}`, []string{"wms"}},
		{"\ufeff" + `<?xml version="1.0"?>` + xml, []string{"epcis"}},
		{`<?xml version="1.0" encoding="ISO-8859-1"?><EPCISDocument xmlns:h="urn:h"><h:Sender><h:Identifier>` + "K\xf6ln" +
			`</h:Identifier></h:Sender><EventList><extension>` + xml + `</extension></EventList></EPCISDocument>`, []string{"Köln"}},
		{`<?xml version="1.0"?><order/>`, []string{wire.CodeEncoding}},
		{`{"type":"epcis.event","id":"1","source":"s"}`, []string{wire.CodeUnknownType}},
	} {
		var got []string
		d.Decode("rfid", &connectors.RawRecord{Value: []byte(c.value)}, func(e operators.Event) {
			if e.Reject != nil {
				got = append(got, e.Reject.Code)
			} else if got = append(got, e.Source); e.ID != id {
				t.Errorf("Decode(%s) has id %s; want %s", c.value, e.ID, id)
			}
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("Decode(%s) = %q; want %q", c.value, got, c.want)
		}
	}
}

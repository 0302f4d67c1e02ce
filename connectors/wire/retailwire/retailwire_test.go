package retailwire_test

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/connectors/wire/retailwire"
)

// Each record is read with the formats, and is a dead letter without them.
func TestRecordWithoutItsFormatIsRefused(t *testing.T) {
	const (
		epcisJSON = `{"type":"ObjectEvent","eventTime":"2026-03-01T10:00:00Z","eventTimeZoneOffset":"+01:00","action":"ADD","epcList":["urn:x"]}`
		epcisXML  = `<ObjectEvent><eventTime>2026-03-01T10:00:00Z</eventTime><eventTimeZoneOffset>+01:00</eventTimeZoneOffset>
			<action>ADD</action><epcList><epc>urn:x</epc></epcList></ObjectEvent>`
	)
	snowplow := wiretest.SnowplowForms("com.snowplowanalytics.snowplow/add_to_cart", `{"sku":"A"}`)
	with, without := wire.NewKeylessDecoder(retailwire.Formats()...), wire.NewKeylessDecoder()
	for _, c := range []struct{ name, contentType, value, want string }{
		{"report", "", `{"reader":"r","tag_reads":[{"epc":"AB"}]}`, wire.CodeMissingField},
		{"list of reads", "", `[{"epc":"AB","reader":"r"}]`, wire.CodeMissingField},
		{"report in our envelope", "", `{"id":"1","type":"tags.read","reader":"r","reads":["AB"]}`, wire.CodeUnknownType},
		{"Speedway", "", `reader_name=r&field_names=epc&field_values=AB`, wire.CodeMalformedJSON},
		{"EPCIS in JSON", "", epcisJSON, wire.CodeUnknownType},
		{"EPCIS in XML", "application/xml", epcisXML, wire.CodeContentType},
		{"EPCIS in declared XML", "", `<?xml version="1.0"?>` + epcisXML, wire.CodeEncoding},
		{"Snowplow's row", "", snowplow["row"], wire.CodeMalformedJSON},
		{"Snowplow's tracker", "", snowplow["tracker"], wire.CodeMissingField},
		{"Snowplow's batch", "", snowplow["batch"], wire.CodeMissingField},
		{"Segment", "", wiretest.SegmentViewed, wire.CodeUnknownType},
		{"Segment's batch", "", `{"batch":[` + wiretest.SegmentViewed + `]}`, wire.CodeUnknownType},
		{"REES46", "", wiretest.REES46View, wire.CodeMalformedJSON},
		{"REES46 as CSV", "text/csv", wiretest.REES46View, wire.CodeContentType},
	} {
		r := connectors.RawRecord{Value: []byte(c.value), Time: 1, Headers: []connectors.Header{{Key: "content-type", Value: []byte(c.contentType)}}}
		if e := wiretest.Decode(t, with, r); e.Reject != nil {
			t.Errorf("%s with the formats = %+v; want an event", c.name, e.Reject)
		}
		if e := wiretest.Decode(t, without, r); e.Reject == nil || e.Reject.Code != c.want {
			t.Errorf("%s without the formats = %+v; want %s", c.name, e.Reject, c.want)
		}
	}
}

// Each record has the signs of two formats.
func TestOrderOfFormats(t *testing.T) {
	d := wire.NewKeylessDecoder(retailwire.Formats()...)
	snowplow := wiretest.SnowplowForms("com.snowplowanalytics.snowplow/add_to_cart", `{"sku":"A"}`)
	for value, want := range map[string]string{
		`reader_name=r&field_names=epc&field_values=AB`: "rfid",
		snowplow["row"]: "snowplow",
	} {
		r := connectors.RawRecord{Value: []byte(value), Time: 1, Headers: []connectors.Header{{Key: "content-type", Value: []byte("text/csv")}}}
		if e := wiretest.Decode(t, d, r); e.Source != want {
			t.Errorf("Decode(%.40q as CSV) = %+v; want one from %s", value, e, want)
		}
	}
	if e := d.Unmarshal("", []byte(wiretest.WithMembers(`"userId":"u"`, snowplow["enriched"]))); e.Source != "snowplow" {
		t.Errorf("Snowplow's event with a userId = %+v; want one from snowplow", e)
	}
}

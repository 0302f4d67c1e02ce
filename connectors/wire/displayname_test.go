package wire

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
)

func TestDecoderRefusesNoRecordForItsName(t *testing.T) {
	long := strings.Repeat("x", event.MaxDisplayNameBytes+1) // left for the operator to reject
	for _, c := range []struct{ members, want, unknown string }{
		{`"name":" 三里屯 flagship "`, "三里屯 flagship", ""},
		{`"name":501`, "501", ""},
		{`"name":null`, "", ""},
		{`"name":"` + long + `"`, long, ""},
		{`"name":{"first":"A","last":"B"}`, "", "name"},
		{`"name":true`, "", "name"},
		{`"name":"a\u001b[2Jb"`, "", "name"},
		{`"name":"a","name":"b"`, "", "name"},
	} {
		for _, record := range []string{`"type":"location","location":"a",`, `"type":"staff","staff":"a",`} {
			body := []byte(`{"id":"1","source":"s","time":"2026-11-21T09:00:00Z",` + record + c.members + "}")
			e := newDecoder(t).Unmarshal("", body)
			var got string
			switch v := e.Payload.Value.(type) {
			case *event.Location:
				got = v.Name
			case *event.Staff:
				got = v.Name
			default:
				t.Fatalf("%s%.40s is refused: %+v", record, c.members, e.Reject)
			}
			if unknown := listUnknown(t, connectors.RawRecord{Value: body}); got != c.want || unknown != c.unknown {
				t.Errorf("%s%.40s = %.40q, unknown %q; want %.40q, unknown %q", record, c.members, got, unknown, c.want, c.unknown)
			}
		}
	}
}

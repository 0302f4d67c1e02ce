package wire

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestBatchMembersStandAlone(t *testing.T) {
	d := newDecoder(t)
	other := strings.Replace(counted, "k-1", "k-2", 1)
	packed, _ := wiretest.Pack(t, `[`+counted+`,"x",{},`+other+`]`)
	for _, tt := range []struct {
		value, want string
		headers     []connectors.Header
	}{
		{`[` + counted + `,"{}",[` + counted + `],` + other + `]`, "k-1 not_an_object not_an_object k-2", nil},
		{counted + "\n{\"id\n\xff\n" + other, "k-1 malformed_json invalid_utf8 k-2", nil},
		{"{\"id\n" + other, "malformed_json k-2", nil},
		{"[\n" + counted + ",\n" + other, "malformed_json", nil},
		{counted + "\n" + `{"type":"replay.mark","time":1795251600}`, "k-1 unknown_type", nil},
		{"{\"batch\":[\n" + counted + ",\n" + other, "malformed_json", nil},
		{`[{},{}]`, "string_too_long string_too_long", []connectors.Header{header("ce_id", strings.Repeat("é", 9000)), header("ce_type", "cart.viewed")}},
		{`{"batch":[{}],` + counted[1:], "k-1", nil},
		{strings.Repeat("{}\n", MaxBatchEvents+1), CodeBatchSize, nil},
		{`{"context":"` + strings.Repeat("x", 1<<16) + `","batch":[` + strings.Repeat(`{"a":1},`, 100) + `{}]}`, CodeTooLarge, nil},
		{string(packed), "k-1 not_an_object missing_field k-2", []connectors.Header{header("content-type", "application/msgpack")}},
		{`[` + structured + `,` + structured + `]`, "k-1 k-1", []connectors.Header{header("content-type", "application/cloudevents-batch+json")}},
		{`[{},{}]`, "b/0 b/1", []connectors.Header{header("ce_specversion", "1.0"), header("ce_id", "b"), header("ce_source", "s"), header("ce_type", "cart.viewed")}},
	} {
		events, _ := wiretest.Collect(d, connectors.RawRecord{Value: []byte(tt.value), Headers: tt.headers, Time: 1})
		var got []string
		for _, e := range events {
			if e.Reject != nil {
				e.ID = e.Reject.Code
			}
			got = append(got, e.ID)
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("Decode(%.80q) = %v; want %s", tt.value, got, tt.want)
		}
	}
}

func TestVariantsOfABatchAreBounded(t *testing.T) {
	var ids []string
	for i := range MaxIdentifiers {
		ids = append(ids, fmt.Sprintf(`{"type":"email","value":"<p%d@x.org>"}`, i))
	}
	member := fmt.Sprintf(`{"id":"1","source":%q,"type":"cart.viewed","time":1795251600,"customer":[%s]}`+"\n",
		strings.Repeat("s", MaxStringBytes), strings.Join(ids, ","))
	events, _ := wiretest.Collect(newDecoder(t), connectors.RawRecord{Value: []byte(strings.Repeat(member, 120))})
	if last := events[len(events)-1].Reject; events[0].Reject != nil || last == nil || last.Code != CodeTooLarge {
		t.Errorf("%d events, from %+v to %+v; want the first taken and the last too large", len(events), events[0].Reject, last)
	}
}

package wire

import (
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
)

// A tracestate belongs to the traceparent beside it, and never to another.
func TestTraceState(t *testing.T) {
	const one = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	const two = "00-0af7651916cd43dd8448eb211c80319c-00f067aa0ba902b7-00"
	inside := strings.Replace(structured, `"specversion"`, `"traceparent":"`+one+`","tracestate":"in=1","specversion"`, 1)
	d := newDecoder(t)
	for name, c := range map[string]struct{ value, headers, want string }{
		"headers":            {counted, "tracestate a=1 traceparent " + one, one + ",a=1"},
		"event's headers":    {counted, "ce_traceparent " + one + " ce_tracestate b=2 tracestate a=1", one + ",b=2"},
		"another's state":    {counted, "traceparent " + one + " ce_traceparent " + two + " ce_tracestate b=2", one},
		"the same parent's":  {counted, "traceparent " + one + " ce_traceparent " + one + " ce_tracestate b=2", one + ",b=2"},
		"last valid parent":  {counted, "traceparent " + two + " traceparent " + one + " traceparent x", one},
		"state alone":        {counted, "tracestate a=1", ""},
		"invalid state":      {counted, "traceparent " + one + " tracestate A", one},
		"structured":         {inside, "", one + ",in=1"},
		"header before that": {inside, "traceparent " + two, two},
		"not JSON":           {"{", "traceparent " + one + " tracestate a=1", one + ",a=1"},
	} {
		r := connectors.RawRecord{Value: []byte(c.value)}
		for words := strings.Fields(c.headers); len(words) > 0; words = words[2:] {
			r.Headers = append(r.Headers, header(words[0], words[1]))
		}
		if e := wiretest.Decode(t, d, r); e.Trace != c.want {
			t.Errorf("%s: trace %q; want %q", name, e.Trace, c.want)
		}
	}
}

func TestEncodeTraceState(t *testing.T) {
	plain, stated, tombstone := decision(), decision(), decision()
	stated.Cause.Trace += ",a=1,b=2"
	tombstone.Cause, tombstone.Payload.Value = stated.Cause, &operators.Tombstone{}
	encoder, buf := newEncoder(t), new(connectors.OutBuffer)
	var got [][]connectors.Header
	for _, r := range []*operators.Record{stated, plain, tombstone} {
		out, err := encoder.EncodeInto(buf, r)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, out.Headers[len(outHeaders):])
	}
	both := []connectors.Header{header("traceparent", plain.Cause.Trace), header("tracestate", "a=1,b=2")}
	if want := [][]connectors.Header{both, both[:1], both}; !reflect.DeepEqual(got, want) {
		t.Errorf("trace headers = %s; want %s", got, want)
	}
}

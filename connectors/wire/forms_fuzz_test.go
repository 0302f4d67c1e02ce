package wire

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// FuzzDecodeMessagePack: any bytes give one event or a mark, the same every
// time; what we take, a general decoder takes too; and it says what the same in
// JSON says.
func FuzzDecodeMessagePack(f *testing.F) {
	for _, text := range append(examples(f), wiretest.Placed, counted, `{"type":"replay.mark","time":"2026-11-21T09:00:00Z"}`) {
		if packed, ok := wiretest.Pack(f, text); ok {
			f.Add(packed)
		}
	}
	for _, c := range refusals(f) {
		if packed, ok := wiretest.Pack(f, c.value); ok && len(packed) < 1_000 {
			f.Add(packed)
		}
	}
	for _, value := range []string{"\xdd\xff\xff\xff\xff", "\x81\xa1a\xc7\x01\x05a", "\x81\xa1a\xd6\xff\x00\x00\x00\x01", "\x81\xa1a\xcb\x7f\xf8\x00\x00\x00\x00\x00\x00", "\x81\x01\x01"} {
		f.Add([]byte(value))
	}
	d := newDecoder(f)
	f.Fuzz(func(t *testing.T, value []byte) {
		if value == nil {
			return
		}
		r := wiretest.AsMessagePack(value)
		got, mark := wiretest.Collect(d, r)
		if again, _ := wiretest.Collect(d, r); !reflect.DeepEqual(got, again) {
			t.Fatalf("Decode twice = %+v, %+v; want the same", got, again)
		}
		wellFormed(t, got, mark)
		var doc document.Document
		if !doc.ParseMessagePack(value) {
			return
		}
		if in := bytes.NewReader(value); msgpack.NewDecoder(in).Skip() != nil || in.Len() > 0 {
			t.Fatalf("%x is taken; a general decoder does not", value)
		}
		text, ok := appendJSON(&doc, nil, 0)
		if !ok || len(text) > MaxRecordBytes {
			return
		}
		want, wantMark := wiretest.Collect(d, connectors.RawRecord{Value: text})
		if mark != wantMark || len(got) != len(want) {
			t.Fatalf("%s: mark %v and %d events; want, as in JSON, %v and %d", text, mark, len(got), wantMark, len(want))
		}
		if len(got) > 0 {
			sameButHash(t, text, got[0], want[0])
		}
	})
}

// wellFormed fails unless a record gave events, each with a payload or a reject,
// or a mark.
func wellFormed(t *testing.T, events []operators.Event, mark operators.Mark) {
	t.Helper()
	if (mark.Time == 0) != (len(events) > 0) {
		t.Fatalf("Decode = %d events and mark %v; want one of the two", len(events), mark)
	}
	for _, e := range events {
		if (e.Reject == nil) == (e.Payload.Value == nil) {
			t.Fatalf("Decode = %+v; want either a payload or a reject", e)
		}
		outside(t, e)
	}
}

func sameButHash(t *testing.T, text []byte, got, want operators.Event) {
	t.Helper()
	if got.Reject != nil && want.Reject != nil {
		got.Reject.Hash, want.Reject.Hash = nil, nil
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: %+v %+v %+v; want, as in JSON, %+v %+v %+v", text, got, got.Payload.Value, got.Reject, want, want.Payload.Value, want.Reject)
	}
}

// appendJSON writes a document as JSON. It is false if JSON can't say it.
func appendJSON(d *document.Document, b []byte, i uint32) ([]byte, bool) {
	n, ok := &d.Nodes[i], true
	switch n.Kind {
	case document.KindString:
		return document.AppendQuoted(b, string(d.ValueText(n))), true
	case document.KindNumber:
		return append(b, d.ValueText(n)...), true
	case document.KindTrue, document.KindFalse, document.KindNull:
		return append(b, map[document.Kind]string{document.KindTrue: "true", document.KindFalse: "false", document.KindNull: "null"}[n.Kind]...), true
	case document.KindOpaque:
		return b, false
	}
	open, end := byte('{'), byte('}')
	if n.Kind == document.KindArray {
		open, end = '[', ']'
	}
	b = append(b, open)
	child := i + 1
	for k := range n.Size {
		c := &d.Nodes[child]
		if k > 0 {
			b = append(b, ',')
		}
		if n.Kind == document.KindObject {
			b = append(document.AppendQuoted(b, string(d.RawName(c))), ':')
		}
		var fine bool
		b, fine = appendJSON(d, b, child)
		ok = ok && fine
		child = c.Next
	}
	return append(b, end), ok
}

// FuzzCloudEvents: whatever stands in the headers and in the value, a record
// gives one event or a mark, the same every time; an accepted one has a whole
// envelope, and is the same with that in its value, in plain or structured mode.
func FuzzCloudEvents(f *testing.F) {
	const payload = `{"sku":"glasses-7","location":"sanlitun","quantity":3}`
	const trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	f.Add("k-1", "wms", "stock.counted", "2026-11-21T09:00:00Z", "application/json; charset=utf-8", trace, []byte(payload))
	f.Add("", "", "", "", "application/cloudevents+json", trace, []byte(structured))
	f.Add("k-1", "", "", "", "application/cloudevents+json", "", []byte(strings.Replace(structured, `"id":"k-1",`, "", 1)))
	f.Add("k-1", "wms", "stock.counted", "2026-11-21T09:00:00Z", "application/msgpack", "", []byte("\x83\xa3sku\xa1a\xa8location\xa1l\xa8quantity\x03"))
	f.Add("", "", "replay.mark", "2026-11-21T09:00:00Z", "", "", []byte(`{}`))
	f.Add("\xff", "\n", "stock.eaten", "soon", "application/cloudevents-batch+json", "00-", []byte(`[`+structured+`]`))
	f.Add("k-1", "wms", "stock.counted", "2026-11-21T09:00:00Z", "", trace, []byte(`{"id":null,"source":"","type":"order.placed","time":7}`))
	d := newDecoder(f)
	f.Fuzz(func(t *testing.T, id, source, typ, at, content, trace string, value []byte) {
		if value == nil {
			return
		}
		r := connectors.RawRecord{Value: value, Headers: []connectors.Header{header("ce_id", id), header("ce_source", source),
			header("ce_type", typ), header("ce_time", at), header("content-type", content), header("ce_traceparent", trace)}}
		got, mark := wiretest.Collect(d, r)
		if again, _ := wiretest.Collect(d, r); !reflect.DeepEqual(got, again) {
			t.Fatalf("Decode twice = %+v, %+v; want the same", got, again)
		}
		wellFormed(t, got, mark)
		if len(got) == 0 || got[0].Reject != nil {
			return
		}
		e := got[0]
		if e.ID == "" || e.Source == "" || e.Type == "" || e.Time <= 0 || tracecontext.Parse(tracecontext.Parent(e.Trace), tracecontext.State(e.Trace)) != e.Trace {
			t.Fatalf("Decode = %+v; want a whole envelope", e)
		}
		e.Payload.Value.Visit(&equator{writer: writer{b: []byte{'{'}}})
		otherwise(t, d, e)
	})
}

// otherwise decodes an event whose identifiers are all the same in plain and in
// structured mode.
func otherwise(t *testing.T, d *Decoder, e operators.Event) {
	t.Helper()
	payload, err := MarshalJSON(e.Payload.Value)
	if err != nil {
		t.Fatal(err)
	}
	envelope := map[string]any{"id": e.ID, "source": e.Source, "type": e.Type, "time": string(notation.AppendWall(nil, e.Time)),
		"traceparent": e.Trace, "data": json.RawMessage(payload)}
	value, err := json.Marshal(envelope)
	if err != nil {
		t.Fatal(err)
	}
	plain := d.Unmarshal("", equated(&e))
	inside, _ := wiretest.Collect(d, connectors.RawRecord{Value: value, Headers: []connectors.Header{header("content-type", "application/cloudevents+json")}})
	plain.Trace = e.Trace
	if len(inside) != 1 || !reflect.DeepEqual(inside[0], plain) {
		t.Fatalf("structured: %+v; want, as in plain mode, %+v", inside, plain)
	}
	plain.Payload.Value.Visit(&equator{writer: writer{b: []byte{'{'}}})
	if again := equated(&plain); !bytes.Equal(again, equated(&e)) || state.Time(0) == plain.Time {
		t.Fatalf("plain: %s; want %+v", again, e)
	}
}

package wire

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
)

// examples are the events in the documents.
func examples(t testing.TB) []string {
	t.Helper()
	pages, err := filepath.Glob("../../docs/reference/topics/*.md")
	if err != nil {
		t.Fatal(err)
	}
	// The pages have no example of a type that would become a dead letter.
	all := []string{`{"id": "desk-a-12", "source": "desk", "type": "agent.status", "time": "2026-11-23T08:00:00Z",
		"staff": "s-310", "available": true, "capacity": 40, "skills": ["returns", "eyewear"]}`}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, rest := range strings.Split(string(text), "```json input\n")[1:] {
			one, _, _ := strings.Cut(rest, "```")
			all = append(all, one)
		}
	}
	return all
}

// Every type has an example in the documents, and says the same in MessagePack.
func TestMessagePackExamples(t *testing.T) {
	d, missing := newDecoder(t), map[string]bool{}
	for _, name := range Types() {
		missing[name] = true
	}
	for _, text := range examples(t) {
		want := d.Unmarshal("", []byte(text))
		delete(missing, want.Type)
		packed, ok := wiretest.Pack(t, text)
		if want.Reject != nil || !ok {
			t.Errorf("example %s: %+v, can be packed = %v; want a good event", text, want.Reject, ok)
		}
		if got := wiretest.Decode(t, d, wiretest.AsMessagePack(packed)); !reflect.DeepEqual(got, want) {
			t.Errorf("Decode(%s in MessagePack) = %+v %+v %+v; want %+v %+v", text, got, got.Payload.Value, got.Reject, want, want.Payload.Value)
		}
	}
	for name := range missing {
		t.Errorf("docs/reference/topics has no example of %s", name)
	}
}

// What is refused in JSON is refused in MessagePack with the same code and
// field, unless it is a fault of JSON itself.
func TestMessagePackIsAsStrict(t *testing.T) {
	d, same := newDecoder(t), 0
	for _, c := range refusals(t) {
		packed, ok := wiretest.Pack(t, c.value)
		if !ok || c.headers != nil || len(c.value) > MaxRecordBytes {
			continue
		}
		got := wiretest.Decode(t, d, wiretest.AsMessagePack(packed)).Reject
		if got == nil || got.Code != c.code || wiretest.FieldOf(got.Fields, FieldAtFault) != c.field {
			t.Errorf("Decode(%.80q in MessagePack) = %+v; want code %s at %s", c.value, got, c.code, c.field)
		}
		same++
	}
	if same < 60 {
		t.Errorf("only %d refusals compared", same)
	}
}

func TestMessagePackRefusals(t *testing.T) {
	d := newDecoder(t)
	deep := strings.Repeat("\x91", MaxDepth)
	for _, c := range []struct{ name, value, code, at string }{
		{"nothing", "", CodeMalformedMessagePack, "0"},
		{"not used", "\xc1", CodeMalformedMessagePack, "0"},
		{"more than one value", "\x80\x80", CodeMalformedMessagePack, "1"},
		{"no object", "\x91\x01", CodeNotAnObject, ""},
		{"array of 4 billion", "\xdd\xff\xff\xff\xff", CodeMalformedMessagePack, "0"},
		{"map of 4 billion", "\xdf\xff\xff\xff\xff\xa1a", CodeMalformedMessagePack, "0"},
		{"string of 4 GB", "\x81\xa1a\xdb\xff\xff\xff\xff", CodeMalformedMessagePack, "3"},
		{"bytes of 4 GB", "\x81\xa1a\xc6\xff\xff\xff\xffx", CodeMalformedMessagePack, "3"},
		{"extension of 4 GB", "\x81\xa1a\xc9\xff\xff\xff\xff\x01", CodeMalformedMessagePack, "3"},
		{"extension without its type", "\x81\xa1a\xc7\x00", CodeMalformedMessagePack, "3"},
		{"cut length", "\x81\xa1a\xdd\xff", CodeMalformedMessagePack, "3"},
		{"cut number", "\x81\xa1a\xcf\x00", CodeMalformedMessagePack, "3"},
		{"cut string", "\x81\xa1a\xa2b", CodeMalformedMessagePack, "3"},
		{"member without value", "\x82\xa1a\x01\xa1b", CodeMalformedMessagePack, "6"},
		{"name that is a number", "\x81\x01\x01", CodeMalformedMessagePack, "1"},
		{"name that is nil", "\x81\xc0\x01", CodeMalformedMessagePack, "1"},
		{"NaN", "\x81\xa1a\xcb\x7f\xf8\x00\x00\x00\x00\x00\x00", CodeMalformedMessagePack, "3"},
		{"infinity", "\x81\xa1a\xca\xff\x80\x00\x00", CodeMalformedMessagePack, "3"},
		{"text not UTF-8", "\x81\xa1a\xa2b\xff", CodeInvalidUTF8, "5"},
		{"name not UTF-8", "\x81\xa1\xff\x01", CodeInvalidUTF8, "2"},
		{"surrogate", "\x81\xa1a\xa3\xed\xa0\x80", CodeInvalidUTF8, "4"},
		{"too deep", deep + "\x90", CodeTooDeep, strconv.Itoa(MaxDepth)},
		{"nested without end", strings.Repeat("\x91", 500_000) + "\x90", CodeTooDeep, strconv.Itoa(MaxDepth)},
		{"too many values", "\xdd\x00\x04\x00\x00" + strings.Repeat("\x01", MaxValues), CodeTooManyValues, strconv.Itoa(MaxValues + 4)},
		{"too large", "\xdb\x00\x10\x00\x00" + strings.Repeat("x", MaxRecordBytes), CodeTooLarge, ""},
		{"id of bytes", "\x81\xa2id\xc4\x01a", CodeMissingField, ""},
	} {
		got := wiretest.Decode(t, d, wiretest.AsMessagePack([]byte(c.value))).Reject
		if got == nil || got.Code != c.code || wiretest.FieldOf(got.Fields, FaultAt) != c.at {
			t.Errorf("%s: Decode = %+v; want code %s at %q", c.name, got, c.code, c.at)
		}
	}
	if s := "\x91" + deep[2:] + "\x90"; !new(document.Document).ParseMessagePack([]byte(s)) {
		t.Errorf("%d levels are refused", MaxDepth)
	}
}

// Bytes, extensions and timestamps are refused where a field is read, and
// ignored elsewhere.
func TestMessagePackOpaque(t *testing.T) {
	d := newDecoder(t)
	packed, _ := wiretest.Pack(t, counted)
	for name, value := range map[string]string{"bytes": "\xc4\x01a", "extension": "\xc7\x01\x05a", "timestamp": "\xd6\xff\x00\x00\x00\x01"} {
		unknown := append([]byte{packed[0] + 1}, "\xa7unknown"+value...)
		if e := wiretest.Decode(t, d, wiretest.AsMessagePack(append(unknown, packed[1:]...))); e.Reject != nil {
			t.Errorf("%s in an unknown field: %+v", name, e.Reject)
		}
		read := bytes.Replace(packed, []byte("\xa5CNT-9"), []byte(value), 1)
		if e := wiretest.Decode(t, d, wiretest.AsMessagePack(read)); e.Reject == nil || e.Reject.Code != CodeWrongType || wiretest.FieldOf(e.Reject.Fields, FieldAtFault) != "document" {
			t.Errorf("%s as a document: %+v; want code %s", name, e.Reject, CodeWrongType)
		}
	}
}

// hostilePacked are records in MessagePack made to cost as much as they can.
func hostilePacked(t testing.TB) map[string][]byte {
	all := map[string][]byte{
		"announced": []byte("\xdd\xff\xff\xff\xff"),
		"numbers":   []byte("\x81\xa1a\xdd\x00\x03\xff\xf0" + strings.Repeat("\x01", 0x3fff0)),
		"nesting":   []byte(strings.Repeat("\x91", 1000)),
		"maps":      []byte("\x81\xa1a\xdd\x00\x03\xff\xf0" + strings.Repeat("\x80", 0x3fff0)),
	}
	for name, text := range hostile() {
		if packed, ok := wiretest.Pack(t, text); ok {
			all[name] = packed
		}
	}
	return all
}

func TestMessagePackAllocationIsBounded(t *testing.T) {
	for name, bad := range hostilePacked(t) {
		d := newDecoder(t)
		got := allocated(func() {
			r := wiretest.AsMessagePack(bad)
			d.Decode("sales", &r, func(operators.Event) {})
		})
		if limit := uint64(1<<18 + 160*len(bad)); got > limit {
			t.Errorf("%s: %d bytes for a record of %d; want at most %d", name, got, len(bad), limit)
		}
	}
}

package wire

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// MarshalJSON writes a row, an answer or an event as a JSON object with all its
// fields in their order, except unused rare ones. The same value always gives the same bytes. A nested
// value that was never decoded is written as hexadecimal digits. The only error
// is that there is no value.
func MarshalJSON(v state.Visitable) ([]byte, error) {
	if v == nil {
		return nil, errors.New("nothing to write as JSON")
	}
	w := writers.Get().(*writer)
	w.b = append(w.b[:0], '{')
	v.Visit(w)
	w.b = append(w.b, '}')
	if cap(w.b) > maxReusedBytes {
		return w.b, nil
	}
	defer writers.Put(w)
	return bytes.Clone(w.b), nil
}

// writers keeps buffers, because growing one to the size of a large answer allocates five times as much.
var writers = sync.Pool{New: func() any { return new(writer) }}

const maxReusedBytes = 4 << 20

// MarshalEvent writes an event as it would come in: its envelope, then the
// fields of its payload. Decoding it gives the event again, with pseudonyms
// for identifiers.
func MarshalEvent(e *operators.Event) []byte {
	w := writer{b: []byte{'{'}}
	w.writeString("id", e.ID)
	w.writeString("source", e.Source)
	w.writeString("type", e.Type)
	w.Time("time", &e.Time)
	if e.Payload.Value != nil {
		e.Payload.Value.Visit(&w)
	}
	return append(w.b, '}')
}

// writer is the visitor that prints JSON.
type writer struct{ b []byte }

var _ state.Visitor = (*writer)(nil)

// beginMember returns the output with a separator and the member's name, if any, appended.
func (w *writer) beginMember(name string) []byte {
	b := w.b
	if last := b[len(b)-1]; last != '{' && last != '[' {
		b = append(b, ',')
	}
	if name == "" {
		return b
	}
	return append(appendPlain(b, name), ':')
}

// appendPlain appends in quotes a string that needs no escapes. Most are short, and two overlapping moves cost
// less than a call.
func appendPlain(b []byte, s string) []byte {
	const most = 16
	n, at := len(s), len(b)
	if n < 4 || n > most || cap(b)-at < most+2 {
		return append(append(append(b, '"'), s...), '"')
	}
	to := (*[most + 2]byte)(b[at : at+most+2])
	if n >= 8 {
		binary.LittleEndian.PutUint64(to[1:], binary.LittleEndian.Uint64([]byte(s[:8])))
		binary.LittleEndian.PutUint64(to[n-7:], binary.LittleEndian.Uint64([]byte(s[n-8:])))
	} else {
		binary.LittleEndian.PutUint32(to[1:], binary.LittleEndian.Uint32([]byte(s[:4])))
		binary.LittleEndian.PutUint32(to[n-3:], binary.LittleEndian.Uint32([]byte(s[n-4:])))
	}
	to[0], to[n+1] = '"', '"'
	return b[:at+n+2]
}

func (w *writer) writeString(name, value string) { w.String(name, &value) }

func (w *writer) Level() uint8 { return math.MaxUint8 }

func (w *writer) VisitsRare(set bool) bool { return set }

func (w *writer) Int(name string, p *int64) {
	if uint64(*p) < 10 { // as most quantities are
		w.b = append(w.beginMember(name), byte('0'+*p))
		return
	}
	w.b = strconv.AppendInt(w.beginMember(name), *p, 10)
}

func (w *writer) Uint(name string, p *uint64) {
	w.b = strconv.AppendUint(w.beginMember(name), *p, 10)
}

func (w *writer) Bool(name string, p *bool) {
	w.b = strconv.AppendBool(w.beginMember(name), *p)
}

func (w *writer) String(name string, p *string) {
	s := *p
	if document.IsPlain(s) {
		w.b = appendPlain(w.beginMember(name), s)
		return
	}
	if !utf8.ValidString(s) { // an unwritable record would block the outbox for ever
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	w.b = document.AppendQuoted(w.beginMember(name), s)
}

func (w *writer) Bytes(name string, p *[]byte) {
	w.b = append(hex.AppendEncode(append(w.beginMember(name), '"'), *p), '"')
}

func (w *writer) Time(name string, p *state.Time) {
	if strings.HasSuffix(name, "_us") {
		w.b = strconv.AppendInt(w.beginMember(name), int64(*p), 10)
		return
	}
	w.b = appendTime(w.beginMember(name), *p)
}

func (w *writer) Decimal(name string, p *state.Decimal) {
	if limit, _ := measuredLimit(name); limit > 0 {
		w.b = notation.AppendNumber(w.beginMember(name), *p)
		return
	}
	if *p == 0 { // as most terms of a cost are
		w.b = append(w.beginMember(name), `"0.00"`...)
		return
	}
	w.b = append(p.Append(append(w.beginMember(name), '"')), '"')
}

func (w *writer) Nested(name string, value state.Visitable, raw *[]byte) {
	switch {
	case value != nil:
		w.BeginStruct(name)
		value.Visit(w)
		w.EndStruct()
	case len(*raw) > 0:
		w.Bytes(name, raw)
	default:
		w.writeNull(name)
	}
}

func (w *writer) writeNull(name string) {
	w.b = append(w.beginMember(name), "null"...)
}

func (w *writer) BeginStruct(name string) {
	w.b = append(w.beginMember(name), '{')
}

func (w *writer) EndStruct() { w.b = append(w.b, '}') }

func (w *writer) BeginOptional(name string, present bool) bool {
	if present {
		w.BeginStruct(name)
	} else {
		w.writeNull(name)
	}
	return present
}

func (w *writer) EndOptional() { w.EndStruct() }

func (w *writer) BeginList(name string, n int) int {
	w.b = append(w.beginMember(name), '[')
	return n
}

func (w *writer) EndList() { w.b = append(w.b, ']') }

package tagreport

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// valueReader reads and checks the values of one read, and records its first fault.
type valueReader struct {
	record          wire.Record
	doc             report
	headerOrigin    sentOrigin // for reads that name none
	hasEnvelopeTime bool       // it stands in for a read's time even in a replay
	fault           wire.Fault
	dropped         optionalValues // unreadable, but no fault
}

func (r *valueReader) failField(code, field string) { r.failWithHint(code, field, "") }

func (r *valueReader) failWithHint(code, field, hint string) {
	if r.fault.Code == "" {
		r.fault = wire.Fault{Code: code, Field: field, Hint: hint}
	}
}

// readText returns a string or a number, which readers use alike. Node 0 is absent.
func (r *valueReader) readText(i uint32, field string) []byte {
	switch n := &r.doc.Nodes[i]; {
	case i == 0:
	case n.Kind != document.KindString && n.Kind != document.KindNumber:
		r.failField(wire.CodeWrongType, field)
	case n.To-n.From > wire.MaxStringBytes:
		r.failField(wire.CodeStringTooLong, field)
	default:
		return r.doc.ValueText(n)
	}
	return nil
}

// optionalValues is a set of the values that a read can do without.
type optionalValues uint8

const (
	valueCount optionalValues = 1 << iota
	valueStrength
	valueTime
	valueAntenna
)

// optionalNames has their names in our own format, by bit.
var optionalNames = [...]string{"count", "rssi_dbm", "time", "antenna"}

// findOptionalText is readText without a fault: what is no short string or number has no text.
func (r *valueReader) findOptionalText(i uint32) []byte {
	n := &r.doc.Nodes[i]
	if n.Kind != document.KindString && n.Kind != document.KindNumber || n.To-n.From > wire.MaxStringBytes {
		return nil
	}
	return r.doc.ValueText(n)
}

// dropValue notes that the value at a node is unreadable. A list may have null or "" for a value that is absent.
func (r *valueReader) dropValue(i uint32, value optionalValues) {
	if !r.doc.IsEmpty(&r.doc.Nodes[i]) {
		r.dropped |= value
	}
}

// readCount returns how often a tag was read, which is at least once.
func (r *valueReader) readCount(fields *reportFields) int64 {
	i := fields[meansCount]
	if i == 0 {
		return 1
	}
	n, ok, _ := notation.ParseInteger(r.findOptionalText(i))
	if !ok || n < 0 || n > wire.MaxInteger {
		r.dropValue(i, valueCount)
		return 1
	}
	return max(n, 1)
}

// readStrength returns dBm, or 0 if unknown. Positive numbers are on a vendor's own scale.
func (r *valueReader) readStrength(fields *reportFields) state.Decimal {
	i, scale := fields[meansCentiDBm], state.Decimal(100)
	if i == 0 {
		i, scale = fields[meansDBm], 1
	}
	if i == 0 {
		return 0
	}
	text := r.findOptionalText(i)
	d, ok := notation.ParseDecimal(text, true)
	if !ok && scale == 1 { // in hundredths of a dBm, a comma or a unit would leave the scale in doubt
		d, ok = notation.ParseDisplayedSignal(text)
	}
	d /= scale
	if !ok || d < -wire.MaxSignal*state.One {
		r.dropValue(i, valueStrength)
		return 0
	}
	return min(d, 0)
}

// readClock returns a read's time on its reader's clock, or 0. An uptime, an unset clock, a local time or an
// unreadable one is no reason to lose a read: the record's time stands in.
func (r *valueReader) readClock(fields *reportFields) state.Time {
	if i := fields[meansEpoch]; i != 0 {
		n, ok, _ := notation.ParseInteger(r.findOptionalText(i))
		if ok && n >= 0 && n <= notation.MaxEpochSeconds {
			return state.Time(n) * event.Epoch
		}
		r.dropTime(i, wire.Fault{Code: wire.CodeIntegerInvalid, Field: "epoch"})
	}
	i := fields[meansClock]
	if i == 0 {
		return 0
	}
	text := r.findOptionalText(i)
	if string(text) == "0" || r.doc.IsEmpty(&r.doc.Nodes[i]) {
		return 0
	}
	t, ok := parseReadTime(text)
	if !ok {
		r.dropTime(i, wire.Fault{Code: wire.CodeTimeInvalid, Field: "time"})
		return 0
	}
	return t
}

// dropTime drops an unreadable time. In a replay without an envelope's time it fails the read instead, because the
// record was written long after the read, and the record's time would move the replay clock.
func (r *valueReader) dropTime(i uint32, fault wire.Fault) {
	if r.record.IsReplayed() && !r.hasEnvelopeTime {
		r.failWithHint(fault.Code, fault.Field, notation.TimeHint(r.findOptionalText(i)))
		return
	}
	r.dropValue(i, valueTime)
}

// parseReadTime is [notation.ParseTime] with short cuts for what readers write.
func parseReadTime(text []byte) (state.Time, bool) {
	switch n := len(text); {
	case (n == 13 || n == 16) && text[0] >= '1' && text[0] <= '3' && notation.IsDigits(text):
		t, _, _ := notation.ParsePlainInteger(text)
		if n == 13 {
			t *= 1000
		}
		return state.Time(t), true
	case n > 20 && n < 40 && (text[n-5] == '+' || text[n-5] == '-'): // Zebra's +0000
		if t, ok := notation.ParseRFC3339(append(append(make([]byte, 0, 40), text[:n-2]...), ':', text[n-2], text[n-1])); ok {
			return t, true
		}
	}
	return notation.ParseTime(text)
}

// appendTag appends a tag as hexadecimal digits in capitals or as a URI, or nothing if it is invalid.
func (d report) appendTag(b, text []byte, fields *reportFields) []byte {
	from := len(b)
	var bits [12]byte
	switch {
	case epc.IsPlain(text) && notation.IsHex(text):
		b = append(b, text...)
	case hasPrefix(text, "MD") && decodeTagBits(&bits, text): // a short cut for an item's SGTIN-96 from Impinj
		b = hex.AppendEncode(b, bits[:])
	default:
		text = notation.NormalizeName(text)
		if d.isImpinjBase64(text, fields) {
			text = []byte(cmp.Or(epc.DecodeBase64(string(text)), string(text)))
		}
		text, _ = notation.RespellTag(text)
		b = append(b, text...)
		if !notation.IsHex(text) {
			return b
		}
	}
	notation.CapitalizeHex(b[from:])
	return b
}

// isImpinjBase64 reports whether a tag is the "epc" of an R700's event, which is base64url even where it
// looks like a label or like digits. Gateways that imitate the R700 put a whole code's digits there.
func (d report) isImpinjBase64(text []byte, fields *reportFields) bool {
	around := &d.Nodes[fields[meansReads]]
	name := d.RawName(around)
	return hasPrefix(name, "tag") && bytes.HasSuffix(name, []byte("Event")) && d.HasName(&d.Nodes[fields[meansTag]], "epc") &&
		(len(text) < 24 || !notation.IsHex(text) || hasPrefix(text, "AAAA"))
}

func decodeTagBits(bits *[12]byte, text []byte) bool {
	if len(text) != base64.RawURLEncoding.EncodedLen(len(bits)) {
		return false
	}
	n, err := base64.RawURLEncoding.Decode(bits[:], text)
	return err == nil && n == len(bits)
}

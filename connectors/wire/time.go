package wire

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"time"

	"anabranch.dev/state"
)

// ParseTime reads an instant in any notation that events may use.
func ParseTime(text string) (state.Time, bool) { return parseTime([]byte(text)) }

// parseTime reads an instant after 1970 began and before the year 10000. It never guesses a zone.
func parseTime(text []byte) (state.Time, bool) {
	if t, ok := parseRFC3339(text); ok {
		return t, true
	}
	if len(text) > maxTimeBytes {
		return 0, false
	}
	text = bytes.TrimSpace(text)
	m := isoTime.FindStringSubmatch(string(text))
	if m == nil {
		return parseEpoch(text)
	}
	second, fraction := cmp.Or(m[6], "00"), cmp.Or(m[7], "0")
	if second == "60" && m[5] == "59" { // a leap second
		second, fraction = "59", "999999"
	}
	return parseRFC3339(fmt.Appendf(nil, "%s-%s-%sT%s:%s:%s.%s%s:%s",
		m[1], m[2], m[3], m[4], m[5], second, fraction, cmp.Or(m[8], "+00"), cmp.Or(m[9], "00")))
}

const maxTimeBytes = 128

// isoTime matches ISO 8601 as databases and languages print it. Go and Java add the zone's name
// after the offset.
var isoTime = regexp.MustCompile(`(?i)^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?` +
	` ?(?:Z|UTC|GMT|(?:UTC|GMT)?([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5}| [+-]\d{2,4})?)(?:\[[\w/+-]+\])?$`)

func parseRFC3339(text []byte) (state.Time, bool) {
	const year10000 = 253_402_300_800
	var t time.Time
	// Package time alone would take 9:00:00 too.
	if len(text) < 20 || text[13] != ':' || text[16] != ':' {
		return 0, false
	}
	if err := t.UnmarshalText(text); err != nil || t.Unix() >= year10000 {
		return 0, false
	}
	us := state.TimeOf(t)
	return max(us, 0), us > 0
}

// Times that are taken as numbers, in seconds since 1970: from 2001 to 2096. There the number of
// digits tells the unit, and dates such as 20261120 and 20261120090000 have other lengths.
const (
	minEpochSeconds = 1_000_000_000
	maxEpochSeconds = 4_000_000_000
)

// parseEpoch reads seconds, milliseconds, microseconds or nanoseconds since 1970.
func parseEpoch(text []byte) (state.Time, bool) {
	if isRoundedEpoch(text) {
		return 0, false
	}
	whole, fraction, _ := bytes.Cut(expandExponent(text), []byte{'.'})
	if n := len(whole); n < 10 || n > 19 || n%3 != 1 || !isDigits(whole) || !isDigits(fraction) {
		return 0, false
	}
	us, _, _ := parseInteger(fmt.Appendf(nil, "%s%s000000", whole, fraction)[:16])
	if t := state.Time(us); t >= minEpochSeconds*state.Second && t < maxEpochSeconds*state.Second {
		return t, true
	}
	return 0, false
}

// isRoundedEpoch recognises a spreadsheet's 1.79525E+12, which is up to 83 minutes off. Languages
// that print all digits write e+ or a bare E.
func isRoundedEpoch(text []byte) bool {
	at := bytes.IndexByte(text, 'E')
	return at > 0 && at < len("1.795251600") && isScientific(text)
}

// readTime reads a field that holds an instant.
func (r *reader) readTime(name string) (t state.Time, given bool) {
	i := r.findField(name)
	if i == none {
		return 0, false
	}
	n := &r.doc.nodes[i]
	if n.kind != kindString && n.kind != kindNumber {
		r.failField(CodeWrongType, name)
		return 0, true
	}
	return r.checkTime(name, r.doc.valueText(n)), true
}

func (r *reader) checkTime(name string, text []byte) state.Time {
	within, isUTC := parseSecondsUTC(text)
	if isUTC && r.minute.start != 0 && [minuteBytes]byte(text) == r.minute.text {
		return r.minute.start + within
	}
	t, ok := parseTime(text)
	if !ok {
		r.failWithHint(CodeTimeInvalid, name, timeHint(text))
	} else if isUTC {
		r.minute = knownMinute{[minuteBytes]byte(text), t - within}
	}
	return t
}

// knownMinute is the minute of the last time that was read. Most events share it with the one before.
type knownMinute struct {
	text  [minuteBytes]byte
	start state.Time
}

const minuteBytes = len("2006-01-02T15:04:")

// parseSecondsUTC reads what follows the minute of a time in RFC 3339, if that ends with Z.
func parseSecondsUTC(text []byte) (within state.Time, ok bool) {
	const longest = minuteBytes + len("05.999999999Z")
	if len(text) < minuteBytes+len("05Z") || len(text) > longest || text[13] != ':' || text[16] != ':' || text[len(text)-1] != 'Z' {
		return 0, false
	}
	seconds := text[minuteBytes : len(text)-1]
	unit := 10 * state.Second
	for i, c := range seconds {
		switch {
		case i == 2 && c == '.' && len(seconds) > 3:
		case i == 2 || c-'0' > 9:
			return 0, false
		default:
			within, unit = within+state.Time(c-'0')*unit, unit/10
		}
	}
	return within, within < state.Minute
}

// appendTime appends t as a JSON string, or null when it is not set.
func appendTime(b []byte, t state.Time) []byte {
	if t == 0 {
		return append(b, "null"...)
	}
	return append(appendWall(append(b, '"'), t), '"')
}

func appendWall(b []byte, t state.Time) []byte {
	return t.Wall().AppendFormat(b, time.RFC3339Nano)
}

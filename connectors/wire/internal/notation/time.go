package notation

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"anabranch.dev/state"
)

// ParseTime reads an instant after 1970 began and before the year 10000. It never guesses a zone.
func ParseTime(text []byte) (state.Time, bool) {
	if t, ok := ParseRFC3339(text); ok {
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
	return ParseRFC3339(fmt.Appendf(nil, "%s-%s-%sT%s:%s:%s.%s%s:%s",
		m[1], m[2], m[3], m[4], m[5], second, fraction, cmp.Or(m[8], "+00"), cmp.Or(m[9], "00")))
}

const maxTimeBytes = 128

// isoTime matches ISO 8601 as databases and languages print it. Go and Java add the zone's name
// after the offset.
var isoTime = regexp.MustCompile(`(?i)^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?` +
	` ?(?:Z|UTC|GMT|(?:UTC|GMT)?([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5}| [+-]\d{2,4})?)(?:\[[\w/+-]+\])?$`)

// ParseRFC3339 is [ParseTime] for RFC 3339 alone.
func ParseRFC3339(text []byte) (state.Time, bool) {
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
	MaxEpochSeconds = 4_000_000_000
)

// parseEpoch reads seconds, milliseconds, microseconds or nanoseconds since 1970.
func parseEpoch(text []byte) (state.Time, bool) {
	if isRoundedEpoch(text) {
		return 0, false
	}
	whole, fraction, _ := bytes.Cut(expandExponent(text), []byte{'.'})
	if n := len(whole); n < 10 || n > 19 || n%3 != 1 || !IsDigits(whole) || !IsDigits(fraction) {
		return 0, false
	}
	us, _, _ := ParseInteger(fmt.Appendf(nil, "%s%s000000", whole, fraction)[:16])
	if t := state.Time(us); t >= minEpochSeconds*state.Second && t < MaxEpochSeconds*state.Second {
		return t, true
	}
	return 0, false
}

// isRoundedEpoch recognises a spreadsheet's 1.79525E+12, which is up to 83 minutes off. Languages
// that print all digits write e+ or a bare E.
func isRoundedEpoch(text []byte) bool {
	at := bytes.IndexByte(text, 'E')
	return at > 0 && at < len("1.795251600") && IsScientific(text)
}

// TimeHint explains text that was not taken as a time, or returns "".
func TimeHint(text []byte) string {
	if len(text) > maxTimeBytes {
		return ""
	}
	if _, ok := ParseTime(append(slices.Clip(text), 'Z')); ok {
		return "no time zone: add Z or an offset"
	}
	if isRoundedEpoch(text) {
		return ScientificHint
	}
	if _, ok := ParsePlainDecimal(text, true); ok || IsDigits(text) {
		return "a number must be seconds or milliseconds since 1970, between 2001 and 2096"
	}
	return ""
}

// AppendWall appends a time in RFC 3339, in UTC. It writes what [time.RFC3339Nano] does, in a third of the time.
func AppendWall(b []byte, t state.Time) []byte {
	year, month, day := t.Wall().Date()
	if t < 0 || year > 9999 {
		return t.Wall().AppendFormat(b, time.RFC3339Nano)
	}
	seconds, micros := uint32(t%state.Day/state.Second), uint32(t%state.Second)
	text := [...]byte{4: '-', 7: '-', 10: 'T', 13: ':', 16: ':', 19: '.', 26: 0}
	putPair := func(at int, n uint32) { text[at], text[at+1] = byte('0'+n/10), byte('0'+n%10) }
	putPair(0, uint32(year/100))
	putPair(2, uint32(year%100))
	putPair(5, uint32(month))
	putPair(8, uint32(day))
	putPair(11, seconds/3600)
	putPair(14, seconds/60%60)
	putPair(17, seconds%60)
	end := len("2006-01-02T15:04:05")
	if micros > 0 {
		putPair(20, micros/10000)
		putPair(22, micros/100%100)
		putPair(24, micros%100)
		end += len(".000000")
		for text[end-1] == '0' {
			end--
		}
	}
	text[end] = 'Z'
	return append(b, text[:end+1]...)
}

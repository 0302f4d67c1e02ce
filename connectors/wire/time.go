package wire

import (
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/state"
)

// ParseTime reads an instant in any notation that events may use.
func ParseTime(text string) (state.Time, bool) { return notation.ParseTime([]byte(text)) }

// readTime reads a field that holds an instant.
func (r *reader) readTime(name string) (t state.Time, given bool) {
	i := r.findField(name)
	if i == document.None {
		return 0, false
	}
	n := &r.doc.Nodes[i]
	if n.Kind != document.KindString && n.Kind != document.KindNumber {
		r.failField(CodeWrongType, name)
		return 0, true
	}
	return r.checkTime(name, r.doc.ValueText(n)), true
}

func (r *reader) checkTime(name string, text []byte) state.Time {
	within, isUTC := parseSecondsUTC(text)
	if isUTC && r.minute.start != 0 && [minuteBytes]byte(text) == r.minute.text {
		return r.minute.start + within
	}
	t, ok := notation.ParseTime(text)
	if !ok {
		r.failWithHint(CodeTimeInvalid, name, notation.TimeHint(text))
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
	return append(notation.AppendWall(append(b, '"'), t), '"')
}

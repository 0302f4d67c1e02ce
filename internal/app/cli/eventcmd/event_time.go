package eventcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

var (
	// eventTimeName matches the fields that say when an event happened, in all formats that are taken.
	eventTimeName = regexp.MustCompile(`(?i)^(time|eventTime|\w*timestamp\w*|\w+_tstamp|[dt]tm|(first|last)?_?seen(Time|UTC)?)$`)
	// idName matches ids, which stay as they are even if they are made of a time.
	idName = regexp.MustCompile(`(^|_)id$|I[dD]$`)
)

// shiftTimes moves all times by the same span, so that the latest event happens now. Deadlines
// and the like move along. All other bytes stay as they are.
func shiftTimes(events []fileEvent, plan *topology.Plan, now state.Time) error {
	fields := map[string]bool{"stm": true} // Snowplow's send time, which must keep its distance to dtm
	for _, in := range plan.Inputs {
		if _, err := wire.MarshalJSON(timeFields{value: in.Port.New(), names: fields}); err != nil {
			return err
		}
	}
	var latest state.Time
	found := make([][]timeValue, len(events))
	for i, e := range events {
		f := timeFinder{text: e.text, tokens: json.NewDecoder(bytes.NewReader(e.text)), fields: fields, eventDepth: math.MaxInt}
		f.tokens.UseNumber()
		if err := f.scanValue("", 0); err != nil {
			return err
		}
		found[i], latest = f.times, max(latest, f.eventTime)
	}
	if latest == 0 {
		return nil // the node dates such events itself
	}
	for i, e := range events {
		var text []byte
		copied := 0
		for _, v := range found[i] {
			moved := v.time + now - latest
			if moved <= 0 || moved.Wall().Year() > 9999 {
				continue // it stands for "always" or "never"
			}
			text, copied = append(text, e.text[copied:v.from]...), v.to
			if e.text[v.from] == '"' {
				text = strconv.AppendQuote(text, moved.Wall().UTC().Format(time.RFC3339Nano))
			} else {
				text = strconv.AppendInt(text, int64(moved), 10)
			}
		}
		events[i].text = append(text, e.text[copied:]...)
	}
	return nil
}

// timeValue is a time and its place in an event's text.
type timeValue struct {
	time     state.Time
	from, to int
}

// timeFinder collects the times of one event.
type timeFinder struct {
	text   []byte
	tokens *json.Decoder
	fields map[string]bool // in which a number is a time

	times      []timeValue
	eventTime  state.Time // the latest of the outermost
	eventDepth int
}

func (f *timeFinder) scanValue(name string, depth int) error {
	from := len(f.text) - len(bytes.TrimLeft(f.text[f.tokens.InputOffset():], " \t\r\n:,"))
	token, err := f.tokens.Token()
	if err != nil {
		return err
	}
	if open, ok := token.(json.Delim); ok {
		return visitMembers(f.tokens, open, func(member string) error { return f.scanValue(member, depth+1) })
	}
	text := fmt.Sprint(token)
	t, ok := wire.ParseTime(text)
	if !ok || idName.MatchString(name) {
		return nil
	}
	dates := eventTimeName.MatchString(name)
	if dates || f.fields[name] || strings.Contains(text, ":") { // other digits may be a GTIN or a phone number
		f.times = append(f.times, timeValue{t, from, int(f.tokens.InputOffset())})
	}
	if dates && (depth < f.eventDepth || depth == f.eventDepth && t > f.eventTime) {
		f.eventTime, f.eventDepth = t, depth
	}
	return nil
}

// visitMembers has read consume each value of the object or array just opened, in their order.
func visitMembers(tokens *json.Decoder, open json.Delim, read func(name string) error) (err error) {
	for tokens.More() {
		var name json.Token = ""
		if open == '{' {
			if name, err = tokens.Token(); err != nil {
				return err
			}
		}
		if err := read(fmt.Sprint(name)); err != nil {
			return err
		}
	}
	_, err = tokens.Token()
	return err
}

// timeFields notes the names of a value's instants while it is encoded.
type timeFields struct {
	state.Visitor
	value state.Visitable
	names map[string]bool
}

// Visit implements state.Visitable.
func (f timeFields) Visit(v state.Visitor) {
	f.Visitor = v
	f.value.Visit(f)
}

// Time implements state.Visitor. Durations have the same type, and a unit in their name.
func (f timeFields) Time(name string, _ *state.Time) { f.names[name] = !strings.HasSuffix(name, "_us") }

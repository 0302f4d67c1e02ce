package replay

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Events reads JSON documents in any format that nodes take: one after the other, or in
// arrays. topicOf gives the topic alias of an event type; a document whose type has none
// goes to fallback.
//
// Types and times come from the nodes' own decoder. If a node saw a later time than the
// last mark, it would wait for ever.
func Events(path string, topicOf func(eventType string) string, fallback string, opts Options) (*Script, error) {
	decoder := wire.NewKeylessDecoder(retailwire.Formats()...)
	if opts.Plan != nil {
		if err := decoder.AddInputs(opts.Plan); err != nil {
			return nil, err
		}
	}
	if opts.ReplayClock {
		decoder.UseReplayClock()
	}
	s := &Script{Name: path}
	now := state.TimeOf(time.Now())
	err := s.readDocuments(path, func(line int, doc []byte) {
		s.Totals.Rows++
		var kind, topic, reader string
		var latest state.Time
		var stamped bool
		record, bare := connectors.RawRecord{Value: doc, Time: now}, isBare(doc, topicOf)
		if bare {
			record.Headers = makeEnvelope(now.Wall())
			s.addFault(path, line, "has neither source nor time: it gets the source replay, and the time of its neighbour or the cluster")
		}
		mark := decoder.Decode(fallback, &record, func(e operators.Event) {
			kind, latest, stamped = cmp.Or(kind, e.Type), max(latest, e.Time), stamped || e.Time == now
			if set, ok := e.Payload.Value.(*event.TagsRead); ok {
				reader = set.Reader
			} else if e.Reject != nil && e.Reject.Code == operators.CodeIgnored {
				topic = "clicks"
			} else if e.Reject != nil {
				_, cause := wire.ExplainReject(e.Reject)
				s.addFault(path, line, cause)
			}
		})
		switch latest = max(latest, mark.Time); {
		case len(doc) > wire.MaxRecordBytes:
			s.LeaveOut("documents too large for a record", 1)
		case stamped && !bare && opts.ReplayClock:
			s.addFault(path, line, "time is missing, and the replay clock needs it")
			s.LeaveOut("documents without a time", 1)
		default:
			topic = cmp.Or(topicOf(kind), topic, fallback)
			key := keyOf(topic, kind, doc)
			if kind == "tags.read" { // any other key would be taken for a missing reader
				key = reader
			}
			s.Events = append(s.Events, Event{Topic: topic, Key: key, Time: latest.Wall(), Value: doc, Line: line, bare: bare, Undated: stamped || latest == 0})
		}
	})
	if err != nil {
		return nil, err
	}
	placeUndated(s.Events, opts.Now)
	return s.finish(opts)
}

// isBare reports whether one of our events leaves source and time to the receiver, as a body
// of POST /v1/events may.
func isBare(doc []byte, topicOf func(string) string) bool {
	var e struct {
		Type         string
		Source, Time json.RawMessage
	}
	return json.Unmarshal(doc, &e) == nil && e.Source == nil && e.Time == nil && topicOf(e.Type) != ""
}

// makeEnvelope returns the headers of a bare event. Its value stays as it is, so that a
// second replay recognises it.
func makeEnvelope(at time.Time) []connectors.Header {
	return []connectors.Header{{Key: "ce_source", Value: []byte("replay")}, {Key: "ce_time", Value: at.UTC().AppendFormat(nil, time.RFC3339Nano)}}
}

// placeUndated gives events without a time that of their neighbour, or else now.
func placeUndated(events []Event, now time.Time) {
	last := cmp.Or(now, time.Unix(1, 0)) // a replay clock that has not started must not leap to today
	if i := slices.IndexFunc(events, func(e Event) bool { return !e.Undated }); i >= 0 {
		last = events[i].Time
	}
	for i := range events {
		if events[i].Undated {
			events[i].Time = last
		}
		last = events[i].Time
	}
}

// minSnowplowTabs tells a row of Snowplow's enriched events, which has 131 columns.
const minSnowplowTabs = 100

// readText returns a file as UTF-8, and keeps the notes on how it was read.
func (s *Script) readText(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	in := textfile.NewReader(path, f)
	text, err := io.ReadAll(in)
	s.Notes = append(s.Notes, in.Notes...)
	return text, err
}

// readDocuments calls add with each JSON object or Snowplow row of a file, and its first line.
func (s *Script) readDocuments(path string, add func(line int, doc []byte)) error {
	text, err := s.readText(path)
	if err != nil {
		return err
	}
	line, arrays, lineStart := 1, 0, true
	for len(text) > 0 {
		size := 1
		if lineStart && arrays == 0 {
			if row, _, _ := bytes.Cut(text, []byte("\n")); bytes.Count(row, []byte("\t")) >= minSnowplowTabs {
				add(line, row)
				text, lineStart = text[len(row):], false
				continue
			}
		}
		lineStart = text[0] == '\n'
		switch c := text[0]; {
		case strings.IndexByte(" \t\n,", c) >= 0:
		case c == '[':
			arrays++
		case c == ']' && arrays > 0:
			arrays--
		case c == '{':
			var doc json.RawMessage
			if err := json.NewDecoder(bytes.NewReader(text)).Decode(&doc); err != nil {
				return fmt.Errorf("%s:%d: the object that begins here is not JSON: %w", path, line, err)
			}
			size = len(doc)
			add(line, text[:size:size])
		default:
			return fmt.Errorf("%s:%d: %.12q does not begin a JSON object; a file of events holds no titles, comments or CSV", path, line, text)
		}
		line, text = line+bytes.Count(text[:size], []byte("\n")), text[size:]
	}
	if arrays > 0 {
		return fmt.Errorf("%s:%d: the file ends inside an array", path, line)
	}
	return nil
}

// keyOf returns an event's Kafka key, from its first id. Nodes do not rely on the key, but it
// keeps related events in one partition.
func keyOf(topic, kind string, doc []byte) string {
	type names struct{ Order, Receipt, SKU, Location, Device, EPC any }
	var e struct {
		names
		Data          names // of a CloudEvent
		ID, MessageID any
	}
	if err := json.Unmarshal(doc, &e); err != nil && !errors.As(err, new(*json.UnmarshalTypeError)) {
		return ""
	}
	if topic == "reference" && kind != "location" && kind != "product" && kind != "neighbours" {
		e.names, e.Data = names{}, names{} // or compaction would keep one beacon per location
	}
	for _, id := range []any{e.Order, e.Data.Order, e.Receipt, e.Data.Receipt, e.SKU, e.Data.SKU, e.Location, e.Data.Location,
		e.Device, e.Data.Device, e.EPC, e.Data.EPC, e.ID, e.MessageID} {
		if id == nil || id == "" {
			continue
		}
		key := strings.TrimSpace(fmt.Sprint(id))
		if topic == "reference" {
			return kind + "/" + key
		}
		return key
	}
	return ""
}

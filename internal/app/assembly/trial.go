package assembly

import (
	"context"
	"encoding/json"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// Trial decodes a topic's records as a node would, but with a dummy key for pseudonyms, and keeps what they become.
type Trial struct {
	Topic       string        `json:"topic"`
	Records     int           `json:"records"`
	Events      int           `json:"events"`
	Ignored     int           `json:"ignored"`
	DeadLetters int           `json:"dead_letters"`
	Results     []TrialResult `json:"results"`
	EmptyPaths  []string      `json:"empty_paths,omitempty"`
	Unknown     []string      `json:"unknown_fields,omitempty"`

	plan    *topology.Plan
	alias   string
	decoder connectors.Decoder
}

// TrialResult is one outcome of a record.
type TrialResult struct {
	Record  string          `json:"record"`
	Outcome string          `json:"outcome"` // event, mark, ignored or dead_letter
	Event   json.RawMessage `json:"event,omitempty"`
	Code    string          `json:"code,omitempty"`
	Detail  string          `json:"detail,omitempty"`
}

// NewTrial compiles a topic's mapping. It needs cfg.Plan, and opens no node.
func NewTrial(cfg Config, topic connectors.Topic) (*Trial, error) {
	events := wire.NewKeylessDecoder(cfg.Formats...)
	if err := cfg.configureDecoder(events); err != nil {
		return nil, err
	}
	t := &Trial{Topic: topic.Name, Results: []TrialResult{}, plan: cfg.Plan, alias: topic.Input, decoder: events}
	schemas, err := cfg.newRegistry()
	if err == nil && topic.Mapping != "" {
		t.decoder, err = mapping.New(topic, events, schemas)
	}
	return t, err
}

// AddRecord decodes a record, whose place is given in words. It fails only if a schema cannot be fetched.
func (t *Trial) AddRecord(ctx context.Context, place string, r *connectors.RawRecord) error {
	if p, ok := t.decoder.(connectors.Preparer); ok && !p.IsPrepared(r) {
		if err := p.Prepare(ctx, r); err != nil {
			return fmt.Errorf("%s: %w", place, err)
		}
	}
	t.Records++
	r.OnUnknown = func(field string) { t.Unknown = wire.AddUnknownName(t.Unknown, field) }
	mark := t.decoder.Decode(t.alias, r, func(e operators.Event) {
		result := TrialResult{Record: place}
		if in := t.plan.Input(e.Type); e.Reject != nil {
			_, result.Detail = wire.ExplainReject(e.Reject)
			result.Code = e.Reject.Code
		} else if in == nil || in.Topic == "" {
			result.Code, result.Detail = wire.CodeUnknownType, "no input topic accepts the event type "+e.Type
		}
		switch result.Code {
		case "":
			result.Outcome, result.Event = "event", wire.MarshalEvent(&e)
			t.Events++
		case operators.CodeIgnored:
			result.Outcome = "ignored"
			t.Ignored++
		default:
			result.Outcome = "dead_letter"
			t.DeadLetters++
		}
		t.Results = append(t.Results, result)
	})
	if mark.Time != 0 {
		t.Results = append(t.Results, TrialResult{Record: place, Outcome: "mark", Detail: mark.Time.String()})
	}
	if d, ok := t.decoder.(*mapping.Decoder); ok {
		t.EmptyPaths = d.ListEmptyPaths()
	}
	return nil
}

package eventcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// NewEvent groups the commands that submit events of any type through the HTTP API.
func NewEvent(buildPlan func() (*topology.Plan, error)) *cobra.Command {
	return ui.NewGroup("event", "Send events", "  anabranch event send -f events.json --now", newEventSend(buildPlan))
}

func newEventSend(buildPlan func() (*topology.Plan, error)) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Send events from a file and show their outcomes",
		Long: `The file contains JSON events or arrays of events. They are sent to the node's API one
at a time, in order. If the file is not valid JSON, nothing is sent.

A malformed event is rejected. An event that can't be applied becomes a dead letter. In
both cases the remaining events are still sent, and the exit code is 1. Resending a file
is safe: an event whose source and id were applied in the last 48 hours is ignored as a
duplicate. Unknown fields are ignored and reported.`,
		Example: `  anabranch event send -f events.json --now
  cat events.jsonl | anabranch event send -f - -o json`,
		Args: cobra.NoArgs,
	}
	var file string
	var now bool
	cmd.Flags().StringVarP(&file, "file", "f", "", "events as JSON, - for standard input (required)")
	cmd.Flags().BoolVar(&now, "now", false, "shift all times equally, so that the latest event happens now")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		text, err := ui.ReadFile(cmd.InOrStdin(), file)
		if err != nil {
			return err
		}
		events, err := splitEvents(file, text)
		if err != nil {
			return fmt.Errorf("%w; nothing was sent", err)
		}
		plan, err := buildPlan()
		if err == nil && now {
			err = shiftTimes(events, plan, state.TimeOf(time.Now()))
		}
		if err != nil {
			return err
		}
		outcomes, err := sendEvents(cmd.Context(), c, events)
		if len(outcomes) == 0 {
			return err
		}
		failed := 0
		for i, o := range outcomes {
			outcomes[i].Hint = ui.InsertName(cmd, o.findHint(plan, now))
			if o.Outcome == core.OutcomeDeadLetter || o.Outcome == core.OutcomeRefused {
				failed++
			}
		}
		if err == nil && failed > 0 {
			err = fmt.Errorf("%d of %s could not be applied", failed, ui.Plural(len(outcomes), "event"))
		}
		return errors.Join(out.PrintValue(outcomes, func(w *ui.Page) { renderOutcomes(w, outcomes) }), err)
	})
}

// eventOutcome is what became of one event.
type eventOutcome struct {
	Line       int    `json:"line"`
	ID         string `json:"id,omitempty"`
	Type       string `json:"type,omitempty"`
	Outcome    string `json:"outcome"`
	Code       string `json:"code,omitempty"`
	DeadLetter string `json:"dead_letter,omitempty"`
	Detail     string `json:"detail,omitempty"`
	Hint       string `json:"hint,omitempty"`

	UnknownFields []string `json:"unknown_fields,omitempty"`
}

// sendEvents stops at a fault that is not the event's, and returns the outcomes until then.
func sendEvents(ctx context.Context, c *api.Client, events []fileEvent) (all []eventOutcome, err error) {
	for i, e := range events {
		outcomes, err := sendEvent(ctx, c, e.text)
		if err != nil {
			return all, fmt.Errorf("stopped at line %d, after %d of %s: %w", e.line, i, ui.Plural(len(events), "event"), err)
		}
		var envelope struct{ ID, Type json.RawMessage }
		isObject := json.Unmarshal(e.text, &envelope) == nil
		for _, o := range outcomes {
			if o.Line = e.line; isObject {
				o.ID, o.Type = formatLabel(envelope.ID), formatLabel(envelope.Type)
			}
			all = append(all, o)
		}
	}
	return all, nil
}

// formatLabel returns the text of a string, and any other value as it was written.
func formatLabel(value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

const (
	// resendFor outlasts a change of leader. Nodes drop what they have applied before.
	resendFor  = 3 * time.Second
	retryPause = 100 * time.Millisecond
)

// sendEvent returns several outcomes for a batch in a third party's envelope.
func sendEvent(ctx context.Context, c *api.Client, text []byte) ([]eventOutcome, error) {
	type answer struct {
		eventOutcome
		Events []eventOutcome
	}
	for began := time.Now(); ; {
		a, _, err := api.Call[answer](ctx, c, api.Post(text, "events"))
		p, isProblem := errors.AsType[*api.Problem](err)
		switch {
		case err == nil && a.Outcome == "":
			return nil, fmt.Errorf("%s: the response has no outcome; check --addr", c.LastAddr)
		case err == nil && len(a.Events) > 0:
			return a.Events, nil
		case err == nil:
			return []eventOutcome{a.eventOutcome}, nil
		case isProblem && (p.Status == http.StatusUnprocessableEntity || p.Status == http.StatusRequestEntityTooLarge):
			return []eventOutcome{{Outcome: core.OutcomeRefused, Code: p.Code, Detail: p.Detail}}, nil
		case !api.IsTemporary(err) || time.Since(began) > resendFor || !wait.Sleep(ctx, retryPause):
			return nil, err
		}
	}
}

func (o *eventOutcome) findHint(plan *topology.Plan, shifted bool) string {
	switch {
	case !shifted && (o.Code == "clock_behind" || o.Code == "clock_ahead"):
		return "--now moves the file's event times to the present"
	case o.Code == "clock_behind":
		return "the file spans too long a time; send it in parts, or use 'anabranch dev --clock replay'"
	case o.Code == wire.CodeUnknownType:
		var types []string
		for _, in := range plan.Inputs {
			types = append(types, in.Type)
		}
		return "'anabranch topology show' lists the types" + textfile.SuggestName(o.Type, types)
	case o.DeadLetter != "":
		return "correct the event and send it again, or fix the cause and run 'anabranch " +
			"dead-letters redrive " + o.DeadLetter + "'"
	}
	return ""
}

func renderOutcomes(w *ui.Page, outcomes []eventOutcome) {
	t := ui.NewTable(">LINE", "ID", "TYPE", "OUTCOME", "CODE", "DEAD LETTER")
	for _, o := range outcomes {
		t.AddRow(o.Line, o.ID, o.Type, o.Outcome, o.Code, o.DeadLetter)
	}
	w.PrintTable(t)
	for _, o := range outcomes {
		if o.Detail != "" {
			w.Printf("line %d: %s\n", o.Line, o.Detail)
		}
		if o.Hint != "" {
			w.Printf("line %d: hint: %s\n", o.Line, o.Hint)
		}
		if len(o.UnknownFields) > 0 {
			w.Printf("line %d: unknown fields were ignored: %s\n", o.Line, strings.Join(o.UnknownFields, ", "))
		}
	}
}

// fileEvent is an event as it was written, and the line where it begins.
type fileEvent struct {
	line int
	text []byte
}

// ReadEvents returns the events of a file such as send takes.
func ReadEvents(stdin io.Reader, file string) (texts []json.RawMessage, err error) {
	text, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	events, err := splitEvents(file, text)
	for _, e := range events {
		texts = append(texts, e.text)
	}
	return texts, err
}

// splitEvents reads a sequence of JSON values. An array stands for its members.
func splitEvents(file string, text []byte) (events []fileEvent, err error) {
	line, counted := 1, 0
	findLine := func(offset int) int {
		line, counted = line+bytes.Count(text[counted:offset], []byte("\n")), offset
		return line
	}
	for values := json.NewDecoder(bytes.NewReader(text)); ; {
		start := len(text) - len(bytes.TrimLeft(text[values.InputOffset():], " \t\r\n"))
		if start == len(text) {
			break
		}
		var value json.RawMessage
		if err := values.Decode(&value); err != nil {
			// A decoder's offsets leave out some white space, so the fault is looked up anew.
			if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text[start:], &value)); ok {
				start += int(syntax.Offset) - 1
			}
			return nil, fmt.Errorf("%s:%d: not JSON: %w", file, findLine(start), err)
		}
		members := []json.RawMessage{value}
		if value[0] == '[' {
			members = nil
			if err := json.Unmarshal(value, &members); err != nil {
				return nil, err
			}
		}
		for _, member := range members {
			start += bytes.Index(text[start:], member)
			events = append(events, fileEvent{findLine(start), member})
			start += len(member)
		}
	}
	if len(events) == 0 {
		return nil, fmt.Errorf("%s: no events in the file", file)
	}
	return events, nil
}

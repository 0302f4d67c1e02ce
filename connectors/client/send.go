package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors/client/transport"
)

// The outcomes of an event. A later release may add others.
const (
	Applied      = "applied"
	Duplicate    = "duplicate" // applied earlier, possibly by an attempt whose response was lost
	Ignored      = "ignored"
	Refused      = "refused"
	DeadLettered = "dead_letter"
)

// chunkEvents is the usual number of events in a request. A node replicates them one by one, so a much larger request
// might time out in every attempt.
const chunkEvents = 100

// Result is what the cluster did with an event.
type Result struct {
	Outcome    string `json:"outcome"`     // such as [Applied]
	Code       string `json:"code"`        // why the event was not applied; see docs/reference/codes.md
	Detail     string `json:"detail"`      // explains Code, or notes that a feature is disabled
	DeadLetter string `json:"dead_letter"` // the dead letter's id
	Decision   string `json:"decision"`    // the id of the decision that the event led to, if any
	// UnknownFields are the fields that the node ignored, for example because it runs an older release.
	UnknownFields []string `json:"unknown_fields"`
	// DroppedFields are the fields from which the node dropped a value that the token may not send.
	DroppedFields []string `json:"dropped_fields"`
}

// EventError means that the cluster has received an event, but has refused or dead-lettered it.
type EventError struct {
	ID     string // the event's id
	Result Result
}

func (e *EventError) Error() string {
	text := fmt.Sprintf("event %s: %s (%s)", e.ID, e.Result.Outcome, e.Result.Code)
	if e.Result.Detail != "" {
		text += ": " + e.Result.Detail
	}
	return text
}

// Send sends an event, and returns once the event is replicated. An invalid event gives a [*Problem]. An event that
// is refused or dead-lettered gives an [*EventError].
func (c *Client) Send(ctx context.Context, e Event) (Result, error) {
	results, err := c.SendBatch(ctx, []Event{e})
	if len(results) == 0 {
		return Result{}, err
	}
	return results[0], err
}

// SendBatch sends events in order, about 100 per request. One that fails does not stop the others. The error joins an
// [*EventError] for each event that was refused or dead-lettered. In a batch of two or more, an invalid event is
// dead-lettered.
//
// If a request fails, SendBatch stops, and returns the results of the earlier requests with the error. The events from
// events[len(results)] on are then unconfirmed.
func (c *Client) SendBatch(ctx context.Context, events []Event) ([]Result, error) {
	texts, err := encodeEvents(events, time.Now())
	var results []Result
	for err == nil && len(results) < len(texts) {
		var confirmed []Result
		confirmed, err = c.postEvents(ctx, cutChunk(texts[len(results):]))
		results = append(results, confirmed...)
	}
	var errs []error
	if err != nil && len(events) == 1 {
		errs = append(errs, fmt.Errorf("send event %q: %w", events[0].ID, err))
	} else if err != nil {
		errs = append(errs, fmt.Errorf("send %d events (%d confirmed): %w", len(events), len(results), err))
	}
	for i, r := range results {
		if r.Outcome == Refused || r.Outcome == DeadLettered {
			errs = append(errs, &EventError{events[i].ID, r})
		}
	}
	return results, errors.Join(errs...)
}

// cutChunk returns the events of the next request. It never leaves a single event over, because a node rejects a
// single invalid event instead of dead-lettering it.
func cutChunk(texts [][]byte) [][]byte {
	if len(texts) <= chunkEvents+1 {
		return texts
	}
	return texts[:chunkEvents]
}

func (c *Client) postEvents(ctx context.Context, events [][]byte) ([]Result, error) {
	body := events[0]
	if len(events) > 1 {
		body = fmt.Appendf(nil, "[%s]", bytes.Join(events, []byte{','}))
	}
	var answer struct {
		Result
		Events []Result `json:"events"` // only for two or more
	}
	response, err := c.call(ctx, transport.Post(body, "events"), &answer)
	if err != nil {
		return nil, err
	}
	if len(answer.Events) == 0 && answer.Outcome != "" {
		answer.Events = []Result{answer.Result}
	}
	if len(answer.Events) != len(events) {
		return nil, fmt.Errorf("%s: the response has %d outcomes; check Config.Addresses", response.Addr, len(answer.Events))
	}
	return answer.Events, nil
}

// encodeEvents sets the default time itself, so that an event has the same time in every attempt.
func encodeEvents(events []Event, now time.Time) ([][]byte, error) {
	texts := make([][]byte, len(events))
	for i, e := range events {
		if e.Time.IsZero() {
			e.Time = now
		}
		var err error
		if texts[i], err = e.MarshalJSON(); err != nil {
			return nil, fmt.Errorf("events[%d]: %w", i, err)
		}
	}
	return texts, nil
}

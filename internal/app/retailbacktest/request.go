package retailbacktest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/comparison"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/internal/app/retailbacktest/tally"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// eventsRun names the run of a request that has no policy.
const eventsRun = "what-if"

// requestReader turns a request into a question, and into what its tally must know.
type requestReader struct {
	plan    *topology.Plan
	decoder connectors.Decoder

	question Question
	tally    tally.Config
	warnings []string
}

func (rr *requestReader) readRequest(r *comparison.Request) error {
	rr.tally.Differences = *cmp.Or(r.Differences, new(comparison.DefaultDifferences))
	switch {
	case len(r.Policies)+len(r.Events) == 0:
		return errors.New("it has neither a policy nor an event")
	case len(r.Policies) > comparison.MaxPolicies:
		return fmt.Errorf("it has %d policies; want at most %d", len(r.Policies), comparison.MaxPolicies)
	case rr.tally.Differences < 0 || rr.tally.Differences > comparison.MaxDifferences:
		return fmt.Errorf("differences is %d; want 0 to %d", rr.tally.Differences, comparison.MaxDifferences)
	}
	if err := rr.readPeriod(r); err != nil {
		return err
	}
	var events []operators.Event
	for i, text := range r.Events {
		decoded, err := rr.decodeEvent(text, fmt.Sprintf("event %d", i+1), "")
		if err != nil {
			return err
		}
		events = append(events, decoded...)
	}
	for _, tested := range r.Policies {
		p, err := rr.decodePolicy(tested)
		if err != nil {
			return err
		}
		rr.question.Variants = append(rr.question.Variants, Variant{Name: tested.Name, Policy: p, Events: slices.Clone(events)})
	}
	if len(r.Policies) == 0 {
		rr.question.Variants = []Variant{{Name: eventsRun, Events: events}}
	}
	rr.tally.Actions = rr.question.comparesActions()
	return rr.findTariffs(r.PriceBy)
}

func (rr *requestReader) readPeriod(r *comparison.Request) (err error) {
	q := &rr.question
	if !r.From.IsZero() {
		q.From = max(1, state.TimeOf(r.From)) // 0 would ask for the default
	}
	if !r.To.IsZero() {
		q.To = max(1, state.TimeOf(r.To))
	}
	if q.To != 0 && q.From >= q.To {
		return errors.New("the start of the period (from) must be before its end (to)")
	}
	q.WarmUp, err = parseWarmUp(cmp.Or(r.WarmUp, "0"))
	return err
}

func parseWarmUp(text string) (state.Time, error) {
	if days, isInDays := strings.CutSuffix(text, "d"); isInDays {
		if n, err := strconv.ParseUint(days, 10, 16); err == nil {
			return state.Time(n) * state.Day, nil
		}
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("the warm-up is %q; want a duration such as 90m, 12h or 30d", text)
	}
	return state.Time(d.Microseconds()), nil
}

func (rr *requestReader) decodePolicy(tested comparison.TestedPolicy) (*event.PolicyPublished, error) {
	const longestName = 200
	isTaken := slices.ContainsFunc(rr.question.Variants, func(v Variant) bool { return v.Name == tested.Name })
	if tested.Name == "" || len(tested.Name) > longestName || tested.Name == comparison.History || isTaken {
		return nil, fmt.Errorf("each policy needs a unique name of 1 to %d bytes, other than %s",
			longestName, comparison.History)
	}
	events, err := rr.decodeEvent(tested.Policy, tested.Name, operators.InputType[event.PolicyPublished]())
	if err != nil {
		return nil, err
	}
	p, isPolicy := events[0].Payload.Value.(*event.PolicyPublished)
	if !isPolicy {
		return nil, fmt.Errorf("%s is not a policy; its type is %s", tested.Name, events[0].Type)
	}
	if faults := policy.CheckInDetail(p); len(faults) > 0 {
		return nil, fmt.Errorf("%s: %s", tested.Name, strings.Join(faults, "; "))
	}
	return p, nil
}

// decodeEvent returns an event with its variants. Its id is by default its label, and its time 0.
func (rr *requestReader) decodeEvent(text []byte, label, defaultType string) (events []operators.Event, err error) {
	envelope := struct{ Type string }{defaultType}
	if err := json.Unmarshal(text, &envelope); err != nil {
		return nil, fmt.Errorf("%s is not a JSON object with a type", label)
	}
	input := rr.plan.Input(envelope.Type)
	if input == nil {
		return nil, fmt.Errorf("%s has the unknown type %q", label, envelope.Type)
	}
	// The decoder wants a time, so this microsecond stands for none.
	none := state.TimeOf(time.Now())
	record := connectors.RawRecord{Value: text, Pushed: true, Time: none, Headers: []connectors.Header{
		{Key: "ce_source", Value: []byte(backtest.EventSource)}, {Key: "ce_id", Value: []byte(label)},
		{Key: "ce_type", Value: []byte(envelope.Type)}, {Key: "ce_time", Value: []byte(none.String())}}}
	record.OnUnknown = func(field string) {
		if field != "version" && field != "published" { // a policy has them as it is read from a node
			sentence, _ := wire.ExplainUnknown(envelope.Type, field)
			rr.warnings = append(rr.warnings, label+": "+sentence+".")
		}
	}
	rr.decoder.Decode(input.Topic, &record, func(e operators.Event) { events = append(events, e) })
	for i, e := range events {
		if e.Reject != nil {
			_, why := wire.ExplainReject(e.Reject)
			return nil, fmt.Errorf("%s: %s", label, why)
		}
		if e.Time == none {
			events[i].Time = 0
		}
	}
	if len(events) == 0 {
		return nil, fmt.Errorf("%s is empty", label)
	}
	return events, nil
}

func (rr *requestReader) findTariffs(name string) error {
	if name == "" || name == comparison.History {
		return nil
	}
	names := []string{comparison.History}
	for _, v := range rr.question.Variants {
		if v.Policy == nil || v.Policy.Name != policy.NameAllocation {
			continue
		}
		if v.Name == name {
			rr.tally.Tariffs, rr.tally.TariffsName = v.Policy.Allocation, name
			return nil
		}
		names = append(names, v.Name)
	}
	return fmt.Errorf("cannot use the tariffs of %q to compare costs: the backtest has no allocation policy "+
		"with that name; want one of %s", name, strings.Join(names, ", "))
}

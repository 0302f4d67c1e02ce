package backend

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// APISource is the source of events that name none.
const APISource = "api"

// Intake turns request bodies into events, and checks who may send them. It submits nothing.
type Intake struct {
	plan         *topology.Plan
	decoder      connectors.Decoder
	policy       access.Policy
	maxBodyBytes int64
}

// NewIntake returns the intake of a plan's events. Only a body with tag reads may exceed maxBodyBytes.
func NewIntake(plan *topology.Plan, decoder connectors.Decoder, policy access.Policy, maxBodyBytes int64) *Intake {
	return &Intake{plan: plan, decoder: decoder, policy: policy, maxBodyBytes: maxBodyBytes}
}

// DecodeEvents decodes a body into its events, each followed by its variants. An invalid body is
// refused, not dead-lettered: it has no topic position to redrive it from. Members of a batch may be
// rejects.
func (i *Intake) DecodeEvents(body []byte, sent BodyHeaders, defaults EnvelopeDefaults) ([][]operators.Event, error) {
	if err := sent.CheckEncoding(); err != nil {
		return nil, err
	}
	// The decoder takes envelope defaults from CloudEvents headers; of two, the later counts.
	now := time.Now()
	record := connectors.RawRecord{Value: body, Pushed: true, AccountPrefix: sent.accountPrefix, Time: state.TimeOf(now), Headers: []connectors.Header{{Key: "ce_source", Value: []byte(APISource)}}}
	record.KeepsFormerPseudonyms = sent.keepsFormer
	if !sent.binary { // there it would override the body's
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_time", Value: now.UTC().AppendFormat(nil, time.RFC3339Nano)})
	}
	if defaults.ID != "" {
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_id", Value: []byte(defaults.ID)})
	}
	if defaults.Type != "" {
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_type", Value: []byte(defaults.Type)})
	}
	record.Headers = append(record.Headers, sent.list...)
	var members [][]operators.Event
	var dryRun *operators.Reject
	if sent.unknown != nil { // a lookup decodes a body that no caller has sent
		record.OnUnknown = func(field string) { sent.unknown.NoteField(len(members), field) }
	}
	i.decoder.Decode(i.topicOf(body, defaults.Type), &record, func(e operators.Event) {
		if len(members) == 0 || !connectors.IsVariant(&e) {
			members = append(members, nil)
		}
		members[len(members)-1] = append(members[len(members)-1], e)
		if e.Reject != nil && e.Reject.Code == wire.CodeDryRun {
			dryRun = e.Reject
		}
	})
	if slices.ContainsFunc(members, func(m []operators.Event) bool { return m[0].Source == operators.ImportSource }) {
		return nil, RefuseImportSource()
	}
	if dryRun != nil { // one member speaks for its batch
		return nil, problem.OfReject(dryRun)
	}
	if int64(len(body)) > i.maxBodyBytes && !slices.ContainsFunc(members, isReport) {
		return nil, problem.New(http.StatusRequestEntityTooLarge, problem.CodeTooLarge,
			fmt.Sprintf("the body has %d bytes, but the limit is %d; only tag reads may be larger", len(body), i.maxBodyBytes))
	}
	if len(members) == 0 {
		return nil, notOneEvent(0)
	}
	if r := members[0][0].Reject; r != nil && r.Code != operators.CodeIgnored && len(members) == 1 {
		return nil, problem.OfReject(r)
	}
	return members, nil
}

// IsDerived reports whether a variant is the decoder's link between two pseudonyms of an identifier in an event.
func (i *Intake) IsDerived(variant, of *operators.Event) bool { return i.policy.IsDerived(variant, of) }

// EnvelopeDefaults fill in what a body may leave out.
type EnvelopeDefaults struct{ ID, Type string }

// DecodeEvent decodes a body that must hold exactly one event.
func (i *Intake) DecodeEvent(body []byte, sent BodyHeaders, defaults EnvelopeDefaults) (e operators.Event, variants []operators.Event, err error) {
	members, err := i.DecodeEvents(body, sent, defaults)
	if err != nil {
		return e, nil, err
	}
	if len(members) > 1 {
		return e, nil, notOneEvent(len(members))
	}
	if r := members[0][0].Reject; r != nil {
		return e, nil, problem.OfReject(r)
	}
	return members[0][0], members[0][1:], nil
}

func notOneEvent(n int) *problem.Problem {
	return problem.New(http.StatusUnprocessableEntity, problem.CodeManyEvents,
		"the body contains "+strconv.Itoa(n)+" events, but this endpoint accepts exactly 1")
}

// topicOf returns the input topic of the body's event type.
func (i *Intake) topicOf(body []byte, eventType string) string {
	var peek struct {
		Type string `json:"type"`
	}
	// Invalid JSON is left for the decoder to reject.
	if err := json.Unmarshal(body, &peek); err == nil && peek.Type != "" {
		eventType = peek.Type
	}
	if in := i.plan.Input(eventType); in != nil {
		return in.Topic
	}
	return ""
}

// isReport reports whether a member of a batch comes from a reader.
func isReport(events []operators.Event) bool {
	e := &events[0]
	return e.Type == "tag.read" || e.Type == "tags.read" || e.Type == "reader.status"
}

// RefuseImportSource returns the refusal of an event that poses as an imported one.
func RefuseImportSource() *problem.Problem {
	return problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType, "the source "+operators.ImportSource+" is reserved for /v1/imports")
}

package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/trace"
	"anabranch.dev/state"
)

type captureInput struct {
	Behaviour string `header:"GS1-Capture-Error-Behaviour" enum:"rollback,proceed" default:"rollback" doc:"whether a faulty event keeps the others out"`
	RawBody   []byte `contentType:"application/json"`
	headers   bodyHeaders
}

// Resolve implements huma.Resolver.
func (in *captureInput) Resolve(ctx huma.Context) []error {
	in.headers = readBodyHeaders(ctx)
	return nil
}

// captureJob has always finished, because the request waits for it.
type captureJob struct {
	ID        string     `json:"captureID"`
	Created   time.Time  `json:"createdAt"`
	Finished  time.Time  `json:"finishedAt"`
	Running   bool       `json:"running"`
	Success   bool       `json:"success"`
	Behaviour string     `json:"captureErrorBehaviour"`
	Errors    []*Problem `json:"errors" doc:"the first 100"`
}

const (
	maxJobErrors       = 100
	concurrentCaptures = 64
)

func (a *api) captureDocument(ctx context.Context, in *captureInput) (*epcisResponse[captureJob], error) {
	job := captureJob{ID: rand.Text(), Created: time.Now().UTC(), Behaviour: in.Behaviour, Errors: []*Problem{}}
	events, faults, err := a.decodeCapture(ctx, in.RawBody, in.headers)
	if err != nil {
		return nil, err
	}
	if in.Behaviour == "proceed" || !slices.ContainsFunc(faults, func(p *Problem) bool { return p != nil }) {
		if err := a.submitCapture(ctx, events, faults); err != nil {
			return nil, err
		}
	}
	for i, p := range faults {
		if p != nil && len(job.Errors) < maxJobErrors {
			p.Detail = fmt.Sprintf("eventList[%d]: %s", i, p.Detail)
			job.Errors = append(job.Errors, nameException(p, http.MethodPost))
		}
	}
	job.Success, job.Finished = len(job.Errors) == 0, time.Now().UTC()
	body, err := json.Marshal(job)
	if err != nil {
		return nil, err
	}
	reply, err := a.cfg.Cluster.Submit(ctx, operators.Event{Type: event.TypeCaptureJob, Source: APISource, ID: job.ID,
		Time: state.TimeOf(job.Finished), Payload: state.Nested{Value: &event.CaptureJob{ID: job.ID, Body: body}}}, false)
	if err != nil {
		return nil, problemOfCapture(err)
	} else if !isAccepted(reply) {
		return nil, problemOfReply(reply)
	}
	return &epcisResponse[captureJob]{Index: reply.Index, Location: epcisPath + "/capture/" + job.ID, Body: job}, nil
}

func problemOfCapture(err error) *Problem {
	return newProblem(http.StatusGatewayTimeout, codeUnknown, "some events may be captured; send the document again: "+err.Error())
}

// decodeCapture returns a body's events, and for each nil or why the cluster would refuse it.
// Nothing can be rolled back later, so that must be known first.
func (a *api) decodeCapture(ctx context.Context, body []byte, sent bodyHeaders) ([]operators.Event, []*Problem, error) {
	if err := sent.checkEncoding(); err != nil {
		return nil, nil, err
	}
	status, err := a.cfg.Cluster.Status(ctx)
	if err != nil {
		return nil, nil, err
	}
	input, now := a.cfg.Plan.Input(event.TypeEPCIS), state.TimeOf(time.Now())
	if status.LevelInForce > 0 && uint64(status.LevelInForce) < input.Since {
		return nil, nil, newProblem(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, "run cluster upgrade first")
	}
	var events []operators.Event
	a.cfg.Decoder.Decode(input.Topic, &connectors.RawRecord{Value: body, Time: now, Headers: sent.list}, func(e operators.Event) {
		if e.Type != wire.TypeEmptyEPCIS {
			events = append(events, e)
		}
	})
	faults := make([]*Problem, len(events))
	for i, e := range events {
		switch {
		case e.Type != event.TypeEPCIS:
			return nil, nil, problemOfEPCIS(e.Reject)
		case e.Reject != nil:
			faults[i] = problemOfEPCIS(e.Reject)
		case e.Source == operators.ImportSource:
			return nil, nil, problemOfImportSource()
		case status.Clock != "replay" && e.Time > now+core.MaxClockAhead:
			faults[i] = newProblem(http.StatusBadRequest, operators.CodeClockAhead, "eventTime is more than 5 minutes ahead")
		}
	}
	if err := a.checkDoubts(ctx, events, faults); err != nil {
		return nil, nil, err
	}
	if status.LevelInForce == 0 || status.LevelInForce >= feature.EPCISEventIDs {
		err = a.checkEventIDs(ctx, events, faults)
	}
	return events, faults, err
}

// checkDoubts adds a fault for each event that was not understood, if policy books those of its source.
func (a *api) checkDoubts(ctx context.Context, events []operators.Event, faults []*Problem) (err error) {
	var stock *policy.Answer
	for i := range events {
		e, ok := events[i].Payload.Value.(*event.EPCISEvent)
		if !ok || e.Doubt == "" || faults[i] != nil {
			continue
		}
		if stock == nil {
			if stock, _, err = queryStage[policy.Answer](ctx, a, "policy", "policy", policy.NameStock, &policy.Question{}, connectors.Linearizable); err != nil {
				return err
			}
		}
		if e.IsFrom(events[i].Source, stock.Current.Stock.EPCIS.Sources) {
			faults[i] = newProblem(http.StatusBadRequest, wire.CodeEPCISInvalid, e.Doubt)
			faults[i].Field, _, _ = strings.Cut(e.Doubt, " ")
		}
	}
	return nil
}

// checkEventIDs adds a fault for each event whose eventID is another's, in the document or stored.
func (a *api) checkEventIDs(ctx context.Context, events []operators.Event, faults []*Problem) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(concurrentCaptures)
	stored := make([][]string, len(events)) // hashes; nil: not asked
	for i := range events {
		if e, ok := events[i].Payload.Value.(*event.EPCISEvent); ok && faults[i] == nil && e.Declared == 0 && e.EventID != e.Hash {
			g.Go(func() error {
				owners, _, err := queryStage[trace.Owners](ctx, a, stageIndex, "owners", trace.IDKey(e.EventID), &operators.NoQuestion{}, connectors.Linearizable)
				if stored[i] = []string{}; err == nil {
					stored[i] = append(stored[i], owners.Hashes...)
				} else if !errors.Is(err, connectors.ErrNotFound) {
					return err
				}
				return nil
			})
		}
	}
	if err := g.Wait(); err != nil {
		return err
	}
	first := map[string]string{} // hashes by eventID
	for i, owners := range stored {
		if owners == nil {
			continue
		}
		e := events[i].Payload.Value.(*event.EPCISEvent)
		if first[e.EventID] = cmp.Or(first[e.EventID], e.Hash); len(owners) == 0 {
			owners = []string{first[e.EventID]}
		}
		if !slices.Contains(owners, e.Hash) {
			faults[i] = newProblem(http.StatusConflict, trace.CodeIDTaken, "an event with other content has the eventID "+e.EventID)
			faults[i].Field = "eventID"
		}
	}
	return nil
}

func problemOfEPCIS(r *operators.Reject) *Problem {
	if r == nil || slices.Contains([]string{wire.CodeUnknownType, wire.CodeMissingField, wire.CodeIDMissing, operators.CodeIgnored}, r.Code) {
		return newProblem(http.StatusBadRequest, wire.CodeEPCISInvalid, "the body's type is not that of an EPCIS document or event")
	}
	field, why := wire.ExplainReject(r)
	switch r.Code {
	case wire.CodeTooLarge, wire.CodeBatchSize:
		return newProblem(http.StatusRequestEntityTooLarge, codeTooLarge, why)
	case wire.CodeContentType:
		return newProblem(http.StatusUnsupportedMediaType, codeMediaType, "the body is not EPCIS in JSON or XML, or its Content-Type says otherwise")
	}
	p := newProblem(http.StatusBadRequest, r.Code, why)
	p.Field = field
	return p
}

// Phases of a capture. The outcome does not depend on order, but in this one stock is never
// wrong in between, which would raise alerts.
const (
	phaseDeclarations = iota
	phasePacking
	phaseArrivals
	phaseTransformations
	phaseDepartures
	phases
)

func findPhase(e *event.EPCISEvent) int {
	switch sign := event.StepSign(e.Step); {
	case e.Declared != 0:
		return phaseDeclarations
	case sign == 0:
		return phasePacking
	case sign < 0:
		return phaseDepartures
	case len(e.Consumed) > 0:
		return phaseTransformations
	}
	return phaseArrivals
}

// submitCapture submits the events without a fault, and adds the faults that the cluster finds.
func (a *api) submitCapture(ctx context.Context, events []operators.Event, faults []*Problem) error {
	sent := map[string]bool{} // replies are found by id
	for phase := range phases {
		g, ctx := errgroup.WithContext(ctx)
		g.SetLimit(concurrentCaptures)
		for i, e := range events {
			if faults[i] != nil || sent[e.Source+e.ID] || findPhase(e.Payload.Value.(*event.EPCISEvent)) != phase {
				continue
			}
			sent[e.Source+e.ID] = true
			g.Go(func() error {
				reply, err := a.cfg.Cluster.Submit(ctx, e, false)
				if err == nil && !isAccepted(reply) {
					faults[i] = problemOfReply(reply)
				}
				return err
			})
		}
		if err := g.Wait(); err != nil {
			return problemOfCapture(err)
		}
	}
	return nil
}

func (a *api) getCaptureJob(ctx context.Context, in *epcisIDInput) (*epcisResponse[captureJob], error) {
	if err := checkKey("capture", in.ID); err != nil {
		return nil, err
	}
	job, index, err := queryStage[event.CaptureJob](ctx, a, stageIndex, "job", in.ID, &event.CaptureJob{}, connectors.Linearizable)
	if err != nil {
		return nil, problemOf("capture "+in.ID, err)
	}
	out := &epcisResponse[captureJob]{Index: index}
	return out, json.Unmarshal(job.Body, &out.Body)
}

func (a *api) captureEvent(ctx context.Context, in *eventBody) (*epcisResponse[epcisEvent], error) {
	events, faults, err := a.decodeCapture(ctx, in.RawBody, in.headers)
	switch {
	case err != nil:
		return nil, err
	case len(events) != 1:
		return nil, newProblem(http.StatusBadRequest, codeManyEvents, "send one event here, and documents to "+epcisPath+"/capture")
	case faults[0] != nil:
		return nil, faults[0]
	}
	reply, err := a.cfg.Cluster.Submit(ctx, events[0], false)
	if err != nil {
		return nil, problemOfCommand("capture", err)
	} else if !isAccepted(reply) {
		return nil, problemOfReply(reply)
	}
	e := events[0].Payload.Value.(*event.EPCISEvent)
	id := e.Hash
	if event.IsURI(e.EventID) { // equal events share the hash
		id = e.EventID
	}
	return &epcisResponse[epcisEvent]{Index: reply.Index, Location: epcisPath + "/events/" + url.PathEscape(id), Body: e.Body}, nil
}

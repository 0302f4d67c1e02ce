package retailapi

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
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/trace"
	"anabranch.dev/state"
)

// captureAPI takes EPCIS documents and events in.
type captureAPI struct{ backend.Parts }

type captureInput struct {
	Behaviour string `header:"GS1-Capture-Error-Behaviour" enum:"rollback,proceed" default:"rollback" doc:"rollback: an invalid event rejects the whole document; proceed: the valid events are captured"`
	RawBody   []byte `contentType:"application/json"`
	headers   backend.BodyHeaders
}

// Resolve implements huma.Resolver.
func (in *captureInput) Resolve(ctx huma.Context) []error {
	in.headers = backend.ReadBodyHeaders(ctx)
	return nil
}

// captureJob has always finished, because the request waits for it.
type captureJob struct {
	ID        string             `json:"captureID"`             // the capture job's id
	Created   time.Time          `json:"createdAt"`             // when the job started
	Finished  time.Time          `json:"finishedAt"`            // when the job finished
	Running   bool               `json:"running"`               // always false, because a capture finishes before its response
	Success   bool               `json:"success"`               // whether all events were captured
	Behaviour string             `json:"captureErrorBehaviour"` // what the job does with an invalid event
	Errors    []*problem.Problem `json:"errors" doc:"the first 100 errors"`
}

const (
	// Limit (api): Errors that an EPCIS capture job lists.
	// Beyond (refusal): The last error says how many more events were rejected.
	maxJobErrors       = 100
	concurrentCaptures = 64
)

func (a *captureAPI) captureDocument(ctx context.Context, in *captureInput) (*epcisResponse[captureJob], error) {
	job := captureJob{ID: rand.Text(), Created: time.Now().UTC(), Behaviour: in.Behaviour}
	events, faults, err := a.decodeCapture(ctx, in.RawBody, in.headers)
	if err != nil {
		return nil, err
	}
	if in.Behaviour == "proceed" || !slices.ContainsFunc(faults, func(p *problem.Problem) bool { return p != nil }) {
		if err := a.submitCapture(ctx, events, faults); err != nil {
			return nil, err
		}
	}
	job.Errors = listJobErrors(faults)
	job.Success, job.Finished = len(job.Errors) == 0, time.Now().UTC()
	body, err := json.Marshal(job)
	if err != nil {
		return nil, err
	}
	reply, err := a.Cluster.Submit(ctx, operators.Event{Type: event.TypeCaptureJob, Source: backend.APISource, ID: job.ID,
		Time: state.TimeOf(job.Finished), Payload: state.Nested{Value: &event.CaptureJob{ID: job.ID, Body: body}}}, false)
	if err != nil {
		return nil, problemOfCapture(err)
	} else if !backend.IsAccepted(reply) {
		return nil, problem.OfReply(reply)
	}
	return &epcisResponse[captureJob]{Index: reply.Index, Location: epcisPath + "/capture/" + job.ID, Body: job}, nil
}

func problemOfCapture(err error) *problem.Problem {
	return problem.New(http.StatusGatewayTimeout, problem.CodeUnknown,
		"some events may have been captured; send the document again: "+err.Error())
}

// decodeCapture returns a body's events, and for each nil or why the cluster would refuse it.
// Nothing can be rolled back later, so that must be known first.
func (a *captureAPI) decodeCapture(ctx context.Context, body []byte, sent backend.BodyHeaders) ([]operators.Event, []*problem.Problem, error) {
	if err := sent.CheckEncoding(); err != nil {
		return nil, nil, err
	}
	status, err := a.Cluster.Status(ctx)
	if err != nil {
		return nil, nil, err
	}
	input, now := a.Plan.Input(event.TypeEPCIS), state.TimeOf(time.Now())
	if status.LevelInForce > 0 && uint64(status.LevelInForce) < input.Since {
		return nil, nil, problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded,
			"EPCIS capture needs a newer feature level: run cluster upgrade first")
	}
	var events []operators.Event
	a.Decoder.Decode(input.Topic, &connectors.RawRecord{Value: body, Time: now, Headers: sent.List()}, func(e operators.Event) {
		if e.Type != wire.TypeEmptyEPCIS {
			events = append(events, e)
		}
	})
	faults := make([]*problem.Problem, len(events))
	for i, e := range events {
		switch {
		case e.Type != event.TypeEPCIS:
			return nil, nil, problemOfEPCIS(e.Reject)
		case e.Reject != nil:
			faults[i] = problemOfEPCIS(e.Reject)
		case e.Source == operators.ImportSource:
			return nil, nil, backend.RefuseImportSource()
		case status.Clock != "replay" && e.Time > now+core.MaxClockAhead:
			faults[i] = problem.New(http.StatusBadRequest, operators.CodeClockAhead,
				"eventTime is more than 5 minutes in the future")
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
func (a *captureAPI) checkDoubts(ctx context.Context, events []operators.Event, faults []*problem.Problem) (err error) {
	var stock *policy.Answer
	for i := range events {
		e, ok := events[i].Payload.Value.(*event.EPCISEvent)
		if !ok || e.Doubt == "" || faults[i] != nil {
			continue
		}
		if stock == nil {
			if stock, _, err = backend.Query[policy.Answer](ctx, a.Stages, "policy", "policy", policy.NameStock, &policy.Question{}, connectors.Linearizable); err != nil {
				return err
			}
		}
		if e.IsFrom(events[i].Source, stock.Current.Stock.EPCIS.Sources) {
			faults[i] = problem.New(http.StatusBadRequest, wire.CodeEPCISInvalid, e.Doubt)
			faults[i].Field, _, _ = strings.Cut(e.Doubt, " ")
		}
	}
	return nil
}

// checkEventIDs adds a fault for each event whose eventID is another's, in the document or stored.
func (a *captureAPI) checkEventIDs(ctx context.Context, events []operators.Event, faults []*problem.Problem) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(concurrentCaptures)
	stored := make([][]string, len(events)) // hashes; nil: not asked
	for i := range events {
		if e, ok := events[i].Payload.Value.(*event.EPCISEvent); ok && faults[i] == nil && e.Declared == 0 && e.EventID != e.Hash {
			g.Go(func() error {
				owners, _, err := backend.Query[trace.Owners](ctx, a.Stages, stageIndex, "owners", trace.IDKey(e.EventID), &operators.NoQuestion{}, connectors.Linearizable)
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
			faults[i] = problem.New(http.StatusConflict, trace.CodeIDTaken,
				"an event with different content already has the eventID "+e.EventID)
			faults[i].Field = "eventID"
		}
	}
	return nil
}

func problemOfEPCIS(r *operators.Reject) *problem.Problem {
	if r == nil || slices.Contains([]string{wire.CodeUnknownType, wire.CodeMissingField, wire.CodeIDMissing, operators.CodeIgnored}, r.Code) {
		return problem.New(http.StatusBadRequest, wire.CodeEPCISInvalid, "the body's type is not that of an EPCIS document or event")
	}
	field, why := wire.ExplainReject(r)
	switch r.Code {
	case wire.CodeTooLarge, wire.CodeBatchSize:
		return problem.New(http.StatusRequestEntityTooLarge, problem.CodeTooLarge, why)
	case wire.CodeContentType:
		return problem.New(http.StatusUnsupportedMediaType, problem.CodeMediaType,
			"the body is not EPCIS in JSON or XML, or its Content-Type does not match the body")
	}
	p := problem.New(http.StatusBadRequest, r.Code, why)
	p.Field = field
	return p
}

func (a *captureAPI) getCaptureJob(ctx context.Context, in *idInput) (*epcisResponse[captureJob], error) {
	if err := backend.CheckKey("capture", in.ID); err != nil {
		return nil, err
	}
	job, index, err := backend.Query[event.CaptureJob](ctx, a.Stages, stageIndex, "job", in.ID, &event.CaptureJob{}, connectors.Linearizable)
	if err != nil {
		return nil, problem.Of("capture "+in.ID, err)
	}
	out := &epcisResponse[captureJob]{Index: index}
	return out, json.Unmarshal(job.Body, &out.Body)
}

func (a *captureAPI) captureEvent(ctx context.Context, in *backend.EventBody) (*epcisResponse[epcisEvent], error) {
	events, faults, err := a.decodeCapture(ctx, in.RawBody, in.Headers)
	switch {
	case err != nil:
		return nil, err
	case len(events) != 1:
		return nil, problem.New(http.StatusBadRequest, problem.CodeManyEvents,
			"this endpoint accepts exactly one event; send documents to "+epcisPath+"/capture")
	case faults[0] != nil:
		return nil, faults[0]
	}
	reply, err := a.Cluster.Submit(ctx, events[0], false)
	if err != nil {
		return nil, problem.OfCommand("capture", err)
	} else if !backend.IsAccepted(reply) {
		return nil, problem.OfReply(reply)
	}
	e := events[0].Payload.Value.(*event.EPCISEvent)
	id := e.Hash
	if event.IsURI(e.EventID) { // equal events share the hash
		id = e.EventID
	}
	return &epcisResponse[epcisEvent]{Index: reply.Index, Location: epcisPath + "/events/" + url.PathEscape(id), Body: e.Body}, nil
}

// listJobErrors returns the first faults of a document. A sender must not take the events after them for captured.
func listJobErrors(faults []*problem.Problem) []*problem.Problem {
	listed, unlisted := []*problem.Problem{}, 0
	for i, p := range faults {
		switch {
		case p == nil:
		case len(listed) == maxJobErrors:
			unlisted++
		default:
			p.Detail = fmt.Sprintf("eventList[%d]: %s", i, p.Detail)
			listed = append(listed, nameException(problem.TruncateTexts(p), http.MethodPost))
		}
	}
	if unlisted > 0 {
		listed[maxJobErrors-1].Detail += fmt.Sprintf("; %d later events have errors too", unlisted)
	}
	return listed
}

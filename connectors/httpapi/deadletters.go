package httpapi

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// deadLetterAPI lists, shows, redrives and dismisses dead letters.
type deadLetterAPI struct{ backend.Parts }

func (a *deadLetterAPI) addRoutes(r *route.Router) {
	letter := r.Schemas.RegisterSchema("DeadLetter", contract.DeadLetter())
	page := &huma.Schema{Type: huma.TypeObject, Required: []string{"dead_letters"}, Properties: map[string]*huma.Schema{
		"dead_letters": {Type: huma.TypeArray, Items: letter, Description: "this page's dead letters"},
		"next": {Type: huma.TypeString,
			Description: "cursor to pass as after; present if there may be more dead letters"}}}
	route.Add(r, route.Route{Pattern: "GET /v1/dead-letters", Rule: access.OperatorsOnly,
		ID: "list-dead-letters", Summary: "List dead letters, oldest first", Response: page}, a.listDeadLetters)
	route.Add(r, route.Route{Pattern: "GET /v1/dead-letters/{id}", Rule: access.OperatorsOnly,
		ID: "get-dead-letter", Summary: "One dead letter", Response: letter,
		Description: "A token with all permissions also gets the stored message as payload, with personal values hidden. " +
			"A dead letter of a Kafka record (external is true) has no payload."}, a.getDeadLetter)
	route.Add(r, route.Route{Pattern: "GET /v1/dead-letter-counts", Rule: access.OperatorsOnly,
		ID: "count-dead-letters", Summary: "Count the stored dead letters by code"}, a.countDeadLetters)
	route.Add(r, route.Route{Pattern: "POST /v1/dead-letters/{id}/redrive", Rule: access.OperatorsOnly,
		ID: "redrive-dead-letter", Summary: "Retry a dead letter after its cause is fixed"}, a.redriveDeadLetter)
	route.Add(r, route.Route{Pattern: "POST /v1/dead-letters/redrive", Rule: access.OperatorsOnly,
		ID: "redrive-dead-letters", Summary: "Retry the dead letters with one code, a page at a time",
		Description: "Repeat the request with after set to the value of next, until the response has no next. " +
			"Each dead letter that existed at the first request is tried once, oldest first."}, a.redrivePage)
	route.Add(r, route.Route{Pattern: "POST /v1/dead-letters/{id}/dismiss", Rule: access.OperatorsOnly,
		ID: "dismiss-dead-letter", Summary: "Delete a dead letter without retrying it"}, a.dismissLetter)
	route.Add(r, route.Route{Pattern: "POST /v1/dead-letters/dismiss", Rule: access.OperatorsOnly,
		ID: "dismiss-dead-letters", Summary: "Delete the dead letters with one code, a page at a time",
		Description: "Repeat the request with after set to the value of next, until the response has no next. " +
			"Only dead letters that existed at the first request are dismissed, oldest first."}, a.dismissPage)
}

func (a *deadLetterAPI) redriveDeadLetter(ctx context.Context, in *deadLetterInput) (*route.Response[outcomeBody], error) {
	reply, err := a.Cluster.Redrive(ctx, in.ID)
	if err != nil {
		return nil, problem.OfCommand("redrive "+in.ID, err)
	}
	return outcomeOf(reply), nil
}

type deadLettersInput struct {
	Code  string `query:"code" doc:"only dead letters with this code"`
	Type  string `query:"type" doc:"only this event type"`
	After string `query:"after" doc:"cursor: the value of next from the previous page, or a dead letter id"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100"`
}

type deadLetterInput struct {
	ID string `path:"id"`
}

func (a *deadLetterAPI) listDeadLetters(ctx context.Context, in *deadLettersInput) (*route.RawResponse, error) {
	index, err := backend.ReadAppliedIndex(ctx, a.Cluster)
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	list, err := a.Cluster.DeadLetters(ctx, connectors.DeadLetterFilter{
		Code: in.Code, Type: in.Type, After: in.After, Limit: in.Limit})
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	body := struct {
		DeadLetters []json.RawMessage `json:"dead_letters"`
		Next        string            `json:"next,omitempty"`
	}{DeadLetters: make([]json.RawMessage, len(list))}
	if len(list) == in.Limit {
		body.Next = connectors.DeadLetterCursor(&list[len(list)-1])
	}
	for i := range list {
		list[i].Payload = state.Nested{} // a page of whole messages could be very large
		if body.DeadLetters[i], err = encodeDeadLetter(access.CallerOf(ctx), list[i]); err != nil {
			return nil, problem.Of("dead letter "+list[i].ID, err)
		}
	}
	b, err := json.Marshal(body)
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	if err := a.Audit.RecordTexts(ctx, b); err != nil {
		return nil, err
	}
	return route.RawJSON(index, b), nil
}

type deadLetterCountsBody struct {
	Counts   []deadLetterCount `json:"counts" doc:"the most frequent first"`
	Complete bool              `json:"complete" doc:"false if only the oldest 10,000 were counted"`
}

type deadLetterCount struct {
	Code  string `json:"code"`  // the reason's code
	Count int    `json:"count"` // the number of dead letters
}

// maxCountedLetters bounds the dead letters that a count holds in memory.
//
// Limit (api): Dead letters that `GET /v1/dead-letter-counts` counts.
// Beyond (refusal): Newer dead letters are not counted, and `complete` is false.
const maxCountedLetters = 10_000

func (a *deadLetterAPI) countDeadLetters(ctx context.Context, _ *struct{}) (*route.Response[deadLetterCountsBody], error) {
	list, err := a.Cluster.DeadLetters(ctx, connectors.DeadLetterFilter{Limit: maxCountedLetters + 1})
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	byCode := map[string]int{}
	for i := range min(len(list), maxCountedLetters) {
		byCode[list[i].Code]++
	}
	counts := route.MapBodies(slices.Sorted(maps.Keys(byCode)), func(code string) deadLetterCount { return deadLetterCount{code, byCode[code]} })
	slices.SortStableFunc(counts, func(a, b deadLetterCount) int { return b.Count - a.Count })
	return backend.RespondWithIndex(ctx, a.Cluster, "dead letters", deadLetterCountsBody{Counts: counts, Complete: len(list) <= maxCountedLetters})
}

func (a *deadLetterAPI) getDeadLetter(ctx context.Context, in *deadLetterInput) (*route.RawResponse, error) {
	index, err := backend.ReadAppliedIndex(ctx, a.Cluster)
	if err != nil {
		return nil, problem.Of("dead letter "+in.ID, err)
	}
	letter, err := a.Cluster.DeadLetter(ctx, in.ID)
	if err != nil {
		return nil, problem.Of("dead letter "+in.ID, err)
	}
	b, err := encodeDeadLetter(access.CallerOf(ctx), letter)
	if err == nil {
		err = a.Audit.RecordTexts(ctx, b)
	}
	if err != nil {
		return nil, problem.Of("dead letter "+in.ID, err)
	}
	return route.RawJSON(index, b), nil
}

// encodeDeadLetter hides customer ids from a caller that may not read customers. The payload may be any
// message about stock, orders or customers, so it needs all permissions.
func encodeDeadLetter(c *access.Caller, letter operators.DeadLetter) ([]byte, error) {
	if c.CheckRule("a dead letter's payload", access.AllRightsOnly) != nil {
		letter.Payload = state.Nested{}
	}
	b, err := wire.MarshalJSON(publicDeadLetter{&letter})
	if !c.HasRole(access.RoleCustomers) {
		b = access.HideCustomers(b)
	}
	return b, err
}

// publicDeadLetter is a dead letter without its internal fields.
type publicDeadLetter struct{ *operators.DeadLetter }

// Visit lists the fields that are shown.
func (l publicDeadLetter) Visit(v state.Visitor) {
	d := *l.DeadLetter
	d.Key = wire.ShownKey(d.Key)
	d.Cause.Trace = tracecontext.Parent(d.Cause.Trace)
	v.String("id", &d.ID)
	v.String("code", &d.Code)
	v.String("stage", &d.Stage)
	v.String("type", &d.Type)
	v.String("key", &d.Key)
	v.Time("log_time", &d.LogTime)
	state.VisitStruct(v, "cause", &d.Cause)
	v.String("topic_id", &d.TopicID)
	v.Bytes("hash", &d.Hash)
	v.Bool("external", &d.External)
	state.VisitStructs(v, "fields", &d.Fields)
	if d.Payload.Value != nil {
		v.Nested("payload", wire.Redact(d.Payload.Value), new([]byte))
	}
}

package httpapi

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// registerDeadLetters adds the routes that list, show and redrive dead letters.
func (a *api) registerDeadLetters() {
	ref := a.schemas.registerSchema("DeadLetter", contract.DeadLetter())
	addQueryRoute(a, "/v1/dead-letters", "list-dead-letters", "What could not be applied, oldest first",
		&huma.Schema{Type: huma.TypeObject, Properties: map[string]*huma.Schema{
			"dead_letters": {Type: huma.TypeArray, Items: ref},
			"next":         {Type: huma.TypeString, Description: "where to go on after, if there may be more"}}, Required: []string{"dead_letters"}}, a.listDeadLetters)
	addQueryRoute(a, "/v1/dead-letters/{id}", "get-dead-letter", "One dead letter", ref, a.getDeadLetter)
	addTypedRoute(a, http.MethodGet, "/v1/dead-letter-counts", "count-dead-letters", "How many dead letters are kept of each code", a.countDeadLetters)

	addTypedRoute(a, http.MethodPost, "/v1/dead-letters/{id}/redrive", "redrive-dead-letter", "Try a dead letter again, after its cause is mended",
		func(ctx context.Context, in *deadLetterInput) (*response[outcomeBody], error) {
			reply, err := a.cfg.Cluster.Redrive(ctx, in.ID)
			if err != nil {
				return nil, problemOfCommand("redrive "+in.ID, err)
			}
			return outcomeOf(reply), nil
		})
}

type deadLettersInput struct {
	Code  string `query:"code" doc:"only this reason"`
	Type  string `query:"type" doc:"only this event type"`
	After string `query:"after" doc:"go on after this: next of the list before, or the id of a dead letter"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100"`
}

type deadLetterInput struct {
	ID string `path:"id"`
}

func (a *api) listDeadLetters(ctx context.Context, in *deadLettersInput) (*rawResponse, error) {
	index, err := a.appliedIndex(ctx)
	if err != nil {
		return nil, problemOf("dead letters", err)
	}
	list, err := a.cfg.Cluster.DeadLetters(ctx, connectors.DeadLetterFilter{
		Code: in.Code, Type: in.Type, After: in.After, Limit: in.Limit})
	if err != nil {
		return nil, problemOf("dead letters", err)
	}
	body := struct {
		DeadLetters []json.RawMessage `json:"dead_letters"`
		Next        string            `json:"next,omitempty"`
	}{DeadLetters: make([]json.RawMessage, len(list))}
	if len(list) == in.Limit {
		body.Next = connectors.DeadLetterCursor(&list[len(list)-1])
	}
	for i := range list {
		if body.DeadLetters[i], err = encodeDeadLetter(callerOf(ctx), list[i]); err != nil {
			return nil, problemOf("dead letter "+list[i].ID, err)
		}
	}
	b, err := json.Marshal(body)
	if err != nil {
		return nil, problemOf("dead letters", err)
	}
	if err := a.auditTexts(ctx, b); err != nil {
		return nil, err
	}
	return rawJSON(index, b), nil
}

type deadLetterCountsBody struct {
	Counts   []deadLetterCount `json:"counts" doc:"the most frequent first"`
	Complete bool              `json:"complete" doc:"false if only the oldest 10,000 were counted"`
}

type deadLetterCount struct {
	Code  string `json:"code"`
	Count int    `json:"count"`
}

// maxCountedLetters bounds the dead letters that a count holds in memory.
const maxCountedLetters = 10_000

func (a *api) countDeadLetters(ctx context.Context, _ *struct{}) (*response[deadLetterCountsBody], error) {
	list, err := a.cfg.Cluster.DeadLetters(ctx, connectors.DeadLetterFilter{Limit: maxCountedLetters + 1})
	if err != nil {
		return nil, problemOf("dead letters", err)
	}
	byCode := map[string]int{}
	for i := range min(len(list), maxCountedLetters) {
		byCode[list[i].Code]++
	}
	counts := bodiesOf(slices.Sorted(maps.Keys(byCode)), func(code string) deadLetterCount { return deadLetterCount{code, byCode[code]} })
	slices.SortStableFunc(counts, func(a, b deadLetterCount) int { return b.Count - a.Count })
	return respondWithIndex(ctx, a, "dead letters", deadLetterCountsBody{Counts: counts, Complete: len(list) <= maxCountedLetters})
}

func (a *api) getDeadLetter(ctx context.Context, in *deadLetterInput) (*rawResponse, error) {
	index, err := a.appliedIndex(ctx)
	if err != nil {
		return nil, problemOf("dead letter "+in.ID, err)
	}
	letter, err := a.cfg.Cluster.DeadLetter(ctx, in.ID)
	if err != nil {
		return nil, problemOf("dead letter "+in.ID, err)
	}
	b, err := encodeDeadLetter(callerOf(ctx), letter)
	if err == nil {
		err = a.auditTexts(ctx, b)
	}
	if err != nil {
		return nil, problemOf("dead letter "+in.ID, err)
	}
	return rawJSON(index, b), nil
}

// encodeDeadLetter hides customer ids and the payload, which may hold a whole profile, from a caller
// that may not read customers.
func encodeDeadLetter(c *caller, letter operators.DeadLetter) ([]byte, error) {
	if c.hasRole(RoleCustomers) {
		return wire.MarshalJSON(publicDeadLetter{&letter})
	}
	letter.Payload = state.Nested{}
	b, err := wire.MarshalJSON(publicDeadLetter{&letter})
	return customerID.ReplaceAllLiteral(b, []byte(wire.Hidden)), err
}

// publicDeadLetter is a dead letter without its internal fields.
type publicDeadLetter struct{ *operators.DeadLetter }

// Visit lists the fields that are shown.
func (l publicDeadLetter) Visit(v state.Visitor) {
	d := *l.DeadLetter
	d.Key = wire.ShownKey(d.Key)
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
		v.Nested("payload", redactedValue{d.Payload.Value}, &d.Payload.Raw)
	}
}

// redactedValue is a value with each pseudonym cut to six digits.
type redactedValue struct{ state.Visitable }

// Visit lists the same fields.
func (s redactedValue) Visit(v state.Visitor) { s.Visitable.Visit(redactingVisitor{v}) }

type redactingVisitor struct{ state.Visitor }

// pseudonymPattern matches the value of an identifier.
var pseudonymPattern = regexp.MustCompile(`^[0-9a-f]{32}$`)

// String implements state.Visitor.
func (s redactingVisitor) String(name string, p *string) {
	shown := wire.ShownKey(*p)
	if name == "value" && pseudonymPattern.MatchString(shown) {
		shown = shown[:6]
	}
	s.Visitor.String(name, &shown)
}

// Nested implements state.Visitor.
func (s redactingVisitor) Nested(name string, value state.Visitable, raw *[]byte) {
	if value != nil {
		value = redactedValue{value}
	}
	s.Visitor.Nested(name, value, raw)
}

package retailapi

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// WriteInput has the header of every write. It is exported because huma reads only such embedded fields.
type WriteInput struct {
	Key string `header:"Idempotency-Key" required:"true" maxLength:"255" doc:"makes retries safe: identical requests with the same key are applied once"`
}

// ServiceOutcome says that a write has taken effect.
type ServiceOutcome struct {
	Outcome string `json:"outcome" enum:"applied,duplicate" doc:"duplicate: the request was already applied"`
}

type outcomeResponse = route.Response[ServiceOutcome]

// serviceWrite is an event that is made for a request.
type serviceWrite struct {
	request   any // the handler's input, with its key
	eventType string
	payload   state.Visitable
	source    string     // default: the API's
	at        state.Time // default: now
}

func (a *serviceAPI) submitWrite(ctx context.Context, w serviceWrite) (*outcomeResponse, error) {
	// The whole request is a part of the id, so that a key which is used again can't swallow another wish.
	request, err := json.Marshal([]any{access.CallerOf(ctx).Name, w.request})
	if err != nil {
		return nil, problem.Of(w.eventType, err)
	}
	reply, err := a.Cluster.Submit(ctx, operators.Event{
		Type:    w.eventType,
		Source:  cmp.Or(w.source, backend.APISource),
		ID:      fmt.Sprintf("%s-%x", w.eventType, sha256.Sum256(request)),
		Time:    cmp.Or(w.at, state.TimeOf(time.Now())),
		Payload: state.Nested{Value: w.payload},
	}, false)
	switch {
	case err != nil:
		return nil, problem.OfCommand(w.eventType, err)
	case reply.Code == service.CodeTransferRefused:
		why := strings.TrimPrefix(reply.Detail, w.eventType+": ") // the caller has sent no event
		refusal := problem.New(http.StatusConflict, reply.Code, "the contact was not transferred: "+why)
		refusal.DeadLetter = reply.DeadLetter
		return nil, refusal
	case !backend.IsAccepted(reply):
		return nil, problem.OfReply(reply)
	}
	return &outcomeResponse{Index: reply.Index, Body: ServiceOutcome{Outcome: reply.Outcome}}, nil
}

// checkNames refuses names that no event could carry. The events that are made here don't pass the decoder.
func checkNames(what string, names ...string) error {
	for _, name := range names {
		if name == "" || len(name) > event.MaxText || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
			return problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
				fmt.Sprintf("the name of %s must be plain text of 1 to %d bytes", what, event.MaxText))
		}
	}
	return nil
}

// awaitInterval is the pause between two looks at a contact.
const awaitInterval = 10 * time.Millisecond

// awaitContact waits until a write has reached a contact, which may be in another group. It returns the
// contact as it is then, or nil if it is gone.
func (a *serviceAPI) awaitContact(ctx context.Context, name, source string, isReached func(*service.ContactView) bool) (*service.ContactView, error) {
	for {
		all, _, err := a.readNamesakes(ctx, name, connectors.Linearizable)
		if err != nil {
			return nil, explainUnknownOutcome(err)
		}
		at := slices.IndexFunc(all, func(v service.ContactView) bool { return v.Source == source })
		if at < 0 {
			return nil, nil
		}
		if isReached(&all[at]) {
			return &all[at], nil
		}
		if !wait.Sleep(ctx, awaitInterval) {
			return nil, explainUnknownOutcome(ctx.Err())
		}
	}
}

func explainUnknownOutcome(cause error) error {
	return problem.New(http.StatusGatewayTimeout, problem.CodeUnknown,
		"the request was accepted, but the result can't be read now: "+cause.Error())
}

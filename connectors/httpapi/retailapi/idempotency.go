package retailapi

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// claimKey records an Idempotency-Key in the cluster, and refuses one that was used with other
// content on any node. A topology without this input detects repeats only by the key as event
// id.
func (a *orderAPI) claimKey(ctx context.Context, in *orderBody, c *event.RequestMade) error {
	if a.Plan.Input(typeRequest) == nil {
		return nil
	}
	reply, err := a.submitRequest(ctx, c, true)
	switch {
	case err != nil:
		return problem.OfCommand("record the Idempotency-Key", err)
	case reply.Decision == "":
		return problem.OfReply(reply)
	case reply.Decision == c.Content:
		return nil
	}
	// The first request may have come before an upgrade that changed the buyer's pseudonyms.
	_, placed, err := decodeCommand[event.OrderPlaced](a.Intake, in.RawBody, in.headers.WithFormerPseudonyms(),
		"order.placed")
	if err != nil {
		return err
	}
	former, err := claimOf(qualifyKey(ctx, in.Key), placed)
	if err != nil {
		return problem.Of("order", err)
	}
	if reply.Decision != former.Content {
		return problem.New(http.StatusUnprocessableEntity, codeKeyReused,
			"this Idempotency-Key was already used with a different body; use a new key for a new order")
	}
	*c = *former // so that it can be released
	return nil
}

const typeRequest = "request.made"

// qualifyKey keeps a tenant's Idempotency-Keys apart from all others, none of which has a control character.
func qualifyKey(ctx context.Context, key string) string {
	if c := access.CallerOf(ctx); c.IsTenant() {
		return c.Brands[0] + "\x00" + key
	}
	return key
}

// claimOf builds the event that binds an Idempotency-Key to a command's payload, without its
// arrival time. It holds only hashes, because a key may contain anything; the payload's
// identifiers are already pseudonyms. It is written at the lowest feature level that holds all of
// it, so that a retry after an upgrade has the same hash.
func claimOf(key string, placed *event.OrderPlaced) (*event.RequestMade, error) {
	unbranded := *placed
	unbranded.Customer = event.DropSealed(event.DropBrands(placed.Customer))
	payload := &atLevel{value: &unbranded, level: core.FirstLevel}
	for check := new(state.LevelCheck); check.FindLostField(payload.value, payload.level) != ""; {
		payload.level++
	}
	content, err := wire.MarshalJSON(payload)
	if err != nil {
		return nil, err
	}
	return &event.RequestMade{Key: sha256Hex([]byte(key)), Content: sha256Hex(content)}, nil
}

// atLevel shows a visitor only the fields that a value has at a feature level.
type atLevel struct {
	state.Visitor
	value state.Visitable
	level uint8
}

func (l *atLevel) Level() uint8 { return l.level }

func (l *atLevel) VisitsRare(set bool) bool { return set }

func (l *atLevel) Visit(v state.Visitor) {
	l.Visitor = v
	l.value.Visit(l)
}

func sha256Hex(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// releaseKey frees an Idempotency-Key for reuse.
func (a *orderAPI) releaseKey(ctx context.Context, c *event.RequestMade) error {
	if a.Plan.Input(typeRequest) == nil {
		return nil
	}
	withdrawn := *c
	withdrawn.Withdrawn = true
	if _, err := a.submitRequest(ctx, &withdrawn, false); err != nil {
		return problem.OfCommand("release the Idempotency-Key", err)
	}
	return nil
}

func (a *orderAPI) submitRequest(ctx context.Context, c *event.RequestMade, answer bool) (connectors.Reply, error) {
	return a.Cluster.Submit(ctx, operators.Event{Type: typeRequest, Source: backend.APISource, ID: rand.Text(),
		Time: state.TimeOf(time.Now()), Payload: state.Nested{Value: c}}, answer)
}

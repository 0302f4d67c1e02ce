package retailapi

import (
	"context"
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/topology"
)

// isRespelling reports whether an event only links two spellings of an identifier, as the decoder does for any event.
func isRespelling(e *operators.Event) bool {
	link, ok := e.Payload.Value.(*event.IdentityLinked)
	return ok && link.Rule == identity.RuleRespelled && !link.Authenticated && len(link.Identifiers) == 2 &&
		link.Identifiers[0].Type == link.Identifiers[1].Type && !link.Identifiers[0].Authenticated && !link.Identifiers[1].Authenticated
}

// eventCheck checks the events of one body, for a caller that is limited to locations.
type eventCheck struct {
	plan   *topology.Plan
	stages *backend.Stages
	caller *access.Caller
	owned  map[subject]bool // found to be the caller's, or begun by an earlier event of the body
}

// subject is an order, a count or a reader that an event names.
type subject struct{ kind, key string }

// String names the subject in a refusal.
func (s subject) String() string { return s.kind + " " + s.key }

// checkEvent is an [access.EventCheck].
func (k *eventCheck) checkEvent(ctx context.Context, e *operators.Event) error {
	switch v := e.Payload.Value.(type) { // those that their own location does not decide
	case *event.OrderCancelled:
		return k.checkOrigin(ctx, v.Order, false)
	case *event.OrderIntervened:
		return k.checkOrigin(ctx, v.Order, false)
	case *event.ReservationCancelled:
		return k.checkOrigin(ctx, order.ReservationPrefix+v.Reservation, false)
	case *event.AlertAcknowledged:
		return k.checkAlert(ctx, v.Alert)
	case *event.AlertOutcome:
		return k.checkAlert(ctx, v.Alert)
	case *event.ProposalAnswered:
		if v.Kind == event.ProposalTransfer && v.Outcome == event.ProposalDeclined && k.caller.HasLocation(v.From) {
			return nil // a place may refuse to give its goods away
		}
	case *event.CountEnded:
		return k.checkCount(ctx, v.Session, false)
	case *event.TagRead:
		return k.checkReader(ctx, v.Reader, false)
	case *event.TagsRead:
		if v.Session != "" {
			if err := k.checkCount(ctx, v.Session, false); err != nil {
				return err
			}
		}
		return k.checkReader(ctx, v.Reader, v.Session != "")
	}
	if err := k.caller.RequireLocation(e.Type, readLocation(e.Payload.Value)); err != nil {
		return err
	}
	return k.checkSubjects(ctx, e)
}

// checkSubjects refuses an event at the caller's location that would change what is another's. A return is
// not among them, because goods may come back at any shop.
func (k *eventCheck) checkSubjects(ctx context.Context, e *operators.Event) error {
	switch v := e.Payload.Value.(type) {
	case *event.OrderPlaced:
		if v.Reservation != "" {
			if err := k.checkShare(ctx, order.ReservationPrefix+v.Reservation, true); err != nil {
				return err
			}
		}
		return k.checkOrigin(ctx, v.Order, true)
	case *event.ReservationPlaced:
		return k.checkOrigin(ctx, order.ReservationPrefix+v.Reservation, true)
	case *event.OrderShipped, *event.OrderRejected, *event.OrderProgress, *event.OrderCollected, *event.ShipmentVoided:
		return k.checkShare(ctx, k.plan.Input(e.Type).Key(v), false)
	case *event.CountStarted:
		for _, reader := range v.Readers {
			if err := k.checkReader(ctx, reader, true); err != nil {
				return err
			}
		}
		return k.checkCount(ctx, v.Session, true)
	}
	return nil
}

// checkSubject refuses a caller that has none of the locations that read finds. An unknown subject is
// refused unless the event may begin it: the event would wait, and then apply to whoever's it becomes.
func (k *eventCheck) checkSubject(s subject, mayBeNew bool, read func() ([]string, error)) error {
	if k.owned[s] {
		return nil
	}
	if err := backend.CheckKey(s.kind, s.key); err != nil {
		return err
	}
	owners, err := read()
	switch unknown := errors.Is(err, connectors.ErrNotFound); {
	case unknown && mayBeNew:
		err = nil
	case unknown:
		err = k.caller.RefuseLocation(s.String() + " is not known at any location")
	case err == nil:
		err = k.caller.RequireOwner(s.String(), owners...)
	}
	k.owned[s] = err == nil
	return err
}

const kindOrigin = "the origin of order"

// checkOrigin admits only the location at which an order or a reservation was placed.
func (k *eventCheck) checkOrigin(ctx context.Context, key string, mayBeNew bool) error {
	return k.checkSubject(subject{kindOrigin, key}, mayBeNew, func() ([]string, error) {
		s, err := readOrder(ctx, k.stages, key)
		if err != nil {
			return nil, err
		}
		return []string{s.Origin.Location}, nil
	})
}

// checkShare also admits the places that serve it.
func (k *eventCheck) checkShare(ctx context.Context, key string, mayBeUnknown bool) error {
	if k.owned[subject{kindOrigin, key}] {
		return nil
	}
	defer delete(k.owned, subject{"order", key}) // naming an unknown reservation does not begin it
	return k.checkSubject(subject{"order", key}, mayBeUnknown, func() ([]string, error) {
		s, err := readOrder(ctx, k.stages, key)
		if err != nil {
			return nil, err
		}
		return listOrderOwners(s), nil
	})
}

func (k *eventCheck) checkAlert(ctx context.Context, id string) error {
	return k.checkSubject(subject{"alert", id}, false, func() ([]string, error) {
		alert, _, err := findAlert(ctx, k.stages, id, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return listOwners(alert), nil
	})
}

func (k *eventCheck) checkCount(ctx context.Context, session string, mayBeNew bool) error {
	return k.checkSubject(subject{"count", session}, mayBeNew, func() ([]string, error) {
		answer, _, err := backend.Query[shelf.CountAnswer](ctx, k.stages, "count", "count", session, &shelf.Question{Limit: 1}, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return listOwners(answer), nil
	})
}

// checkReader requires every location at which a reader's reads would count.
func (k *eventCheck) checkReader(ctx context.Context, reader string, mayBeNew bool) error {
	return k.checkSubject(subject{"reader", reader}, mayBeNew, func() ([]string, error) {
		at, _, err := backend.Query[rfid.ReaderLocations](ctx, k.stages, "reader", "locations", reader, &operators.NoQuestion{}, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(at.Locations, func(l string) bool { return !k.caller.HasLocation(l) }) {
			return nil, k.caller.RefuseLocation("reader " + reader + " reads at another location")
		}
		return at.Locations, nil
	})
}

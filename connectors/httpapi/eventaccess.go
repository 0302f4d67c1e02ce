package httpapi

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
)

// checkEvents refuses a whole body if its caller may not send one of its events. It must run before
// any is submitted. Each member is an event with its variants.
func (a *api) checkEvents(ctx context.Context, members ...[]operators.Event) error {
	c := callerOf(ctx)
	if c.hasAllRights() {
		return nil
	}
	check := eventCheck{api: a, caller: c, owned: map[subject]bool{}}
	for i, events := range members {
		for j := range events {
			// A sender can give any event the id of a variant, so variants are checked too.
			if j > 0 && events[0].Reject == nil && isRespelling(&events[j]) {
				continue
			}
			if err := check.checkEvent(ctx, &events[j]); err != nil {
				p := problemOf("check the rights to "+events[j].Type, err)
				if len(members) > 1 {
					p.Detail = fmt.Sprintf("event %d of %d: %s; none was applied", i+1, len(members), p.Detail)
				}
				return p
			}
		}
	}
	return nil
}

// isRespelling reports whether an event only links two spellings of an identifier, as the decoder does for any event.
func isRespelling(e *operators.Event) bool {
	link, ok := e.Payload.Value.(*event.IdentityLinked)
	return ok && link.Rule == identity.RuleRespelled && !link.Authenticated && len(link.Identifiers) == 2 &&
		link.Identifiers[0].Type == link.Identifiers[1].Type && !link.Identifiers[0].Authenticated && !link.Identifiers[1].Authenticated
}

// eventCheck checks the events of one body.
type eventCheck struct {
	api    *api
	caller *caller
	owned  map[subject]bool // found to be the caller's, or begun by an earlier event of the body
}

// subject is an order, a count or a reader that an event names.
type subject struct{ kind, key string }

func (s subject) String() string { return s.kind + " " + s.key }

func (k *eventCheck) checkEvent(ctx context.Context, e *operators.Event) error {
	input := k.api.cfg.Plan.Input(e.Type)
	if e.Reject != nil && input == nil { // it is only counted, or becomes a dead letter that can't be redriven
		return nil
	}
	if err := k.caller.checkRule(e.Type, findEventRule(input)); err != nil || !k.caller.isLimited() || e.Reject != nil {
		return err
	}
	switch v := e.Payload.Value.(type) { // those that their own location does not decide
	case *event.OrderCancelled:
		return k.checkOrigin(ctx, v.Order, false)
	case *event.ReservationCancelled:
		return k.checkOrigin(ctx, order.ReservationPrefix+v.Reservation, false)
	case *event.AlertAcknowledged:
		return k.checkAlert(ctx, v.Alert)
	case *event.AlertOutcome:
		return k.checkAlert(ctx, v.Alert)
	case *event.ProposalAnswered:
		if v.Kind == event.ProposalTransfer && v.Outcome == event.ProposalDeclined && k.caller.hasLocation(v.From) {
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
	if err := k.caller.requireLocation(e.Type, readLocation(e.Payload.Value)); err != nil {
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
		return k.checkShare(ctx, k.api.cfg.Plan.Input(e.Type).Key(v), false)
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
	if err := checkKey(s.kind, s.key); err != nil {
		return err
	}
	owners, err := read()
	switch unknown := errors.Is(err, connectors.ErrNotFound); {
	case unknown && mayBeNew:
		err = nil
	case unknown:
		err = k.caller.refuseLocation(s.String() + " is not known at any location")
	case err == nil:
		err = k.caller.requireOwner(s.String(), owners...)
	}
	k.owned[s] = err == nil
	return err
}

const kindOrigin = "the origin of order"

// checkOrigin admits only the location at which an order or a reservation was placed.
func (k *eventCheck) checkOrigin(ctx context.Context, key string, mayBeNew bool) error {
	return k.checkSubject(subject{kindOrigin, key}, mayBeNew, func() ([]string, error) {
		s, err := k.api.readOrder(ctx, key)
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
		s, err := k.api.readOrder(ctx, key)
		if err != nil {
			return nil, err
		}
		return listOrderOwners(s), nil
	})
}

func (k *eventCheck) checkAlert(ctx context.Context, id string) error {
	return k.checkSubject(subject{"alert", id}, false, func() ([]string, error) {
		alert, _, err := k.api.findAlert(ctx, id, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return listOwners(alert), nil
	})
}

func (k *eventCheck) checkCount(ctx context.Context, session string, mayBeNew bool) error {
	return k.checkSubject(subject{"count", session}, mayBeNew, func() ([]string, error) {
		answer, _, err := queryStage[shelf.CountAnswer](ctx, k.api, "count", "count", session, &shelf.Question{Limit: 1}, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return listOwners(answer), nil
	})
}

// checkReader requires every location at which a reader's reads would count.
func (k *eventCheck) checkReader(ctx context.Context, reader string, mayBeNew bool) error {
	return k.checkSubject(subject{"reader", reader}, mayBeNew, func() ([]string, error) {
		at, _, err := queryStage[rfid.ReaderLocations](ctx, k.api, "reader", "locations", reader, &operators.NoQuestion{}, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(at.Locations, func(l string) bool { return !k.caller.hasLocation(l) }) {
			return nil, k.caller.refuseLocation("reader " + reader + " reads at another location")
		}
		return at.Locations, nil
	})
}

package retailapi

import (
	"context"
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
)

// isRespelling reports whether e is the decoder's link between two spellings of an identifier in another event.
func isRespelling(e, of *operators.Event) bool {
	link, ok := e.Payload.Value.(*event.IdentityLinked)
	return ok && link.Rule == identity.RuleRespelled && !link.Authenticated && len(link.Identifiers) == 2 &&
		link.Identifiers[0].Type == link.Identifiers[1].Type && !link.Identifiers[0].Authenticated && !link.Identifiers[1].Authenticated &&
		wire.IsVariantOf(e, of, link.Identifiers[0])
}

// eventCheck checks the events of one body, for a caller that is limited to locations.
type eventCheck struct {
	stages *backend.Stages
	caller *access.Caller
	owned  map[subject]bool // found to be the caller's, or begun by an earlier event of the body
	links  linkCheck
}

// subject is an order, a count or a reader that an event names.
type subject struct{ kind, key string }

// String names the subject in a refusal.
func (s subject) String() string { return s.kind + " " + s.key }

// checkEvent is an [access.EventCheck].
func (k *eventCheck) checkEvent(ctx context.Context, e *operators.Event) (dropped []string, err error) {
	if err := k.admitEvent(ctx, e); err != nil {
		return nil, err
	}
	dropped, err = k.limitGuide(e)
	if err != nil {
		return nil, err
	}
	others, err := k.links.dropOtherCustomers(ctx, e.Payload.Value)
	if err != nil {
		return nil, err
	}
	dropped = append(dropped, others...)
	var more []string
	switch v := e.Payload.Value.(type) {
	case *event.SaleCompleted:
		more, err = k.trimSale(ctx, v)
	case *event.FeedbackGiven:
		more, err = k.trimComplaint(ctx, v.Kind, &v.Order)
	case *event.SocialPosted:
		more, err = k.trimComplaint(ctx, v.Kind, &v.Order)
	case *event.ServiceContacted:
		more, err = k.trimComplaint(ctx, v.Kind, &v.Order)
	}
	return append(dropped, more...), err
}

func (k *eventCheck) admitEvent(ctx context.Context, e *operators.Event) error {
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
		return k.checkPlacing(ctx, v.Order, v.Reservation)
	case *event.OrderHeader:
		return k.checkPlacing(ctx, v.Order, v.Reservation)
	case *event.ReservationPlaced:
		return k.checkOrigin(ctx, order.ReservationPrefix+v.Reservation, true)
	case *event.OrderShipped:
		return k.checkShipment(ctx, v, false)
	case *event.OrderCollected:
		return k.checkShipment(ctx, &event.OrderShipped{Order: v.Order, Location: v.Location, Lines: v.Lines, Substitutes: v.Substitutes}, true)
	case *event.ShipmentVoided:
		return k.checkVoid(ctx, v)
	case *event.OrderRejected:
		return k.checkShare(ctx, v.Order, false)
	case *event.OrderProgress:
		return k.checkShare(ctx, v.Order, false)
	case *event.CouponRedeemed:
		if v.Order != "" { // the coupon follows that order, and is accepted for it again
			return k.checkShare(ctx, v.Order, true)
		}
	case *event.ServiceContacted:
		return k.checkCase(ctx, v)
	case *event.StockReceived:
		return k.checkArrival(ctx, v)
	case *event.StockTransferred:
		return k.checkDispatch(ctx, v)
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

package retailapi

import (
	"context"
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
)

// IsDerived implements [access.Policy]. It reports whether e is the decoder's link between two spellings
// of an identifier in another event.
func (p *accessPolicy) IsDerived(e, of *operators.Event) bool {
	link, ok := e.Payload.Value.(*event.IdentityLinked)
	sent, isLink := of.Payload.Value.(*event.IdentityLinked)
	isProved := isLink && sent.Authenticated
	if !ok || link.Rule != identity.RuleRespelled || link.Authenticated != isProved || len(link.Identifiers) != 2 {
		return false
	}
	former, current := link.Identifiers[0], link.Identifiers[1]
	if former.Type == event.TypeBareNumber {
		return wire.IsVariantOf(e, of, current)
	}
	return former.Type == current.Type && !former.Authenticated && !current.Authenticated &&
		wire.IsVariantOf(e, of, former)
}

// eventCheck checks the events of one body, for a caller that is limited to locations or brands.
type eventCheck struct {
	stages  *backend.Stages
	entries accessTable
	caller  *access.Caller
	sender  *tenancy.Sender  // nil unless the caller is limited to brands
	owned   map[subject]bool // found to be the caller's, or begun by an earlier event of the body
	links   linkCheck
}

// subject is an order, a count or a reader that an event names.
type subject struct{ kind, key string }

// String names the subject in a refusal.
func (s subject) String() string { return s.kind + " " + s.key }

// checkEvent is an [access.EventCheck]. It runs the steps of the event's entry.
func (k *eventCheck) checkEvent(ctx context.Context, e *operators.Event) (dropped []string, err error) {
	a, found := findAccess[eventAccess](k.entries, e.Payload.Value)
	if !found {
		return nil, k.caller.CheckRule(e.Type, access.AllRightsOnly)
	}
	s := sending{k, ctx, e.Type}
	if k.caller.IsTenant() { // first, since it says what the event's names stand for
		if a.brand == nil {
			return nil, k.caller.RequireAllBrands(e.Type)
		}
		dropped, err = k.sender.AdoptEvent(e, func() error { return a.brand(s) })
		if err != nil {
			return nil, err
		}
	}
	trimLinks := func(sending) ([]string, error) { return k.links.dropOtherCustomers(ctx, a.links) }
	trims := []trimStep{trimLinks}
	if k.caller.IsLimited() {
		if err := s.checkLocation(&a); err != nil {
			return nil, err
		}
		trims = []trimStep{a.guide, trimLinks, a.trim}
	}
	for _, trim := range trims {
		if trim == nil {
			continue
		}
		more, err := trim(s)
		if err != nil {
			return nil, err
		}
		dropped = append(dropped, more...)
	}
	return dropped, nil
}

func (s sending) checkLocation(a *eventAccess) (err error) {
	if a.owner != nil {
		err = a.owner(s)
	} else {
		err = s.caller.RequireLocation(s.eventType, a.location)
	}
	if err != nil || a.check == nil {
		return err
	}
	return a.check(s)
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
		a, _ := findAccess[answerAccess](k.entries, alert) // a user's alert has no owners
		return a.owners, nil
	})
}

func (k *eventCheck) checkCount(ctx context.Context, session string, mayBeNew bool) error {
	return k.checkSubject(subject{"count", session}, mayBeNew, func() ([]string, error) {
		answer, _, err := backend.Query[shelf.CountAnswer](ctx, k.stages, "count", "count", session, &shelf.Question{Limit: 1}, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return []string{answer.Count.Location}, nil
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

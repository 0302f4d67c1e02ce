package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
)

// This file checks the events that name an order. Its origin may do anything with it. A place that serves
// it may act on its own part only.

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
	_, err := k.readShared(ctx, key, mayBeUnknown)
	return err
}

// readShared is checkShare, and returns the order if only a part of it is the caller's.
func (k *eventCheck) readShared(ctx context.Context, key string, mayBeUnknown bool) (shared *orderrow.State, err error) {
	if k.owned[subject{kindOrigin, key}] {
		return nil, nil
	}
	defer delete(k.owned, subject{"order", key}) // naming an unknown reservation does not begin it
	err = k.checkSubject(subject{"order", key}, mayBeUnknown, func() ([]string, error) {
		s, err := readServedOrder(ctx, k.stages, k.caller, key)
		if err != nil {
			return nil, err
		}
		if !hasWholeOrder(k.caller, s) {
			shared = s
		}
		return listOrderOwners(s), nil
	})
	return shared, err
}

// checkPlacing admits an order that is new or the caller's, unless it takes over what others hold for somebody else.
func (k *eventCheck) checkPlacing(ctx context.Context, number, reservation string) error {
	if reservation != "" {
		shared, err := k.readShared(ctx, order.ReservationPrefix+reservation, true)
		if err != nil {
			return err
		}
		if shared != nil && slices.ContainsFunc(shared.Lines, k.isHeldElsewhere) {
			return k.caller.RefuseLocation("reservation " + reservation +
				" was placed at another location, and reserves stock outside the token's locations")
		}
	}
	return k.checkOrigin(ctx, number, true)
}

func (k *eventCheck) isHeldElsewhere(l orderrow.Line) bool {
	return slices.ContainsFunc(l.Parts, func(p orderrow.ReservedPart) bool { return k.isForeign(p.Location) })
}

func (k *eventCheck) isForeign(location string) bool { return !k.caller.HasLocation(location) }

// checkShipment refuses a shipment that would take another place's part of an order. A place may still
// report goods that it was once given: its parcel may have left before the order was moved.
func (k *eventCheck) checkShipment(ctx context.Context, e *event.OrderShipped, isHandover bool) error {
	shared, err := k.readShared(ctx, e.Order, false)
	if err != nil || shared == nil {
		return err
	}
	if e.Cumulative && hasSentToStore(shared) {
		return nil // it books only what is or was reserved at its sender
	}
	sent := countGoods(shared, e.Lines, e.Substitutes)
	if e.Cumulative {
		named := countGoods(shared, e.Lines, nil)
		for _, l := range shared.Lines { // what has left before is not booked again
			repeated := min(named[l.SKU], l.Shipped)
			named[l.SKU] -= repeated
			sent[l.SKU] -= repeated
		}
	}
	if len(e.Lines)+len(e.Substitutes) == 0 {
		followsParcel := hasShippedGoods(shared) || !isHandover && hasSentToStore(shared)
		if followsParcel || hasReservedAt(shared, e.Location) {
			return nil // it means only what is or was reserved here
		}
		if !k.stages.HasLevel(feature.OwnerQueries) {
			return nil // it may be a late parcel, which must not be lost
		}
		for _, l := range shared.Lines { // it may mean the whole order
			sent[l.SKU] += l.Reserved()
		}
	}
	if !slices.ContainsFunc(listServers(shared), k.isForeign) {
		return nil
	}
	share, err := readShare(ctx, k.stages, k.caller, shared)
	if err != nil {
		return err
	}
	given := share.sumBySKU(shared)
	for _, l := range shared.Lines {
		isOfOthers := k.isHeldElsewhere(l) || given[l.SKU] == 0 && l.Shipped > 0 && !l.WithoutStock
		if isOfOthers && sent[l.SKU] > given[l.SKU] {
			return k.caller.RefuseLocation("another location fulfils some of these goods of order " + e.Order)
		}
	}
	return nil
}

// checkVoid refuses to take back another place's goods. The order can't tell if their shipment has named no location.
func (k *eventCheck) checkVoid(ctx context.Context, void *event.ShipmentVoided) error {
	shared, err := k.readShared(ctx, void.Order, false)
	if err != nil || shared == nil || !slices.ContainsFunc(listServers(shared), k.isForeign) {
		return err
	}
	refusal := k.caller.RefuseLocation("shipment " + void.Document +
		" may include goods of another location; specify the lines of a shipment from your own location")
	if senders := listSenders(shared, void.Document); senders != nil {
		if slices.ContainsFunc(senders, k.isForeign) {
			return refusal
		}
		return nil
	}
	share, err := readShare(ctx, k.stages, k.caller, shared)
	if err != nil {
		return err
	}
	voided, given := countGoods(shared, void.Lines, nil), share.sumBySKU(shared)
	for _, l := range shared.Lines {
		if len(void.Lines) == 0 {
			voided[l.SKU] += l.Shipped
		}
		if !l.WithoutStock && voided[l.SKU] > given[l.SKU] {
			return refusal
		}
	}
	return nil
}

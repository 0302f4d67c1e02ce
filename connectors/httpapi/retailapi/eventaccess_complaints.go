package retailapi

import (
	"context"
	"errors"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
)

// trimComplaint keeps a complaint from counting against another place's score. It refuses one about an order of
// others. One about the caller's order is daily work, so it loses the number and counts against its own location.
func (k *eventCheck) trimComplaint(ctx context.Context, kind string, number *string) (dropped []string, err error) {
	if *number == "" || !vocabulary.Equal(kind, "complaint") {
		return nil, nil
	}
	if !k.owned[subject{kindOrigin, *number}] { // otherwise an earlier event of the body may change who serves it
		s, err := readOrder(ctx, k.stages, *number)
		switch {
		case errors.Is(err, connectors.ErrNotFound):
			return nil, nil // it counts against the complaint's location
		case err != nil:
			return nil, err
		case !k.caller.HasLocation(listOrderOwners(s)...):
			return nil, k.caller.RefuseLocation("a complaint about order " + *number + " could lower another " +
				"location's score; omit the order, so that the complaint counts against the event's location")
		case k.mayBlameServers(s):
			return nil, nil
		}
	}
	*number = ""
	return []string{"order"}, nil
}

// mayBlameServers reports whether only the caller serves its order, or goods were sent for the caller as the origin.
// Before that, an order costs nothing to place and to cancel.
func (k *eventCheck) mayBlameServers(s *orderrow.State) bool {
	isReservation := strings.HasPrefix(s.Order, order.ReservationPrefix) // what an order takes over counts as shipped
	if isReservation || !hasShippedGoods(s) {
		return isAtRest(s) && !slices.ContainsFunc(s.Lines, k.isHeldElsewhere)
	}
	servers := listServers(s)
	return k.caller.HasLocation(s.Origin.Location) || len(servers) > 0 && !slices.ContainsFunc(servers, k.isForeign)
}

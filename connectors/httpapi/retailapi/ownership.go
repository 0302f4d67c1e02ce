package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
)

// readOrder reads an order or a reservation with its decisions.
func readOrder(ctx context.Context, stages *backend.Stages, key string) (*orderrow.State, error) {
	if err := backend.CheckKey("order", key); err != nil {
		return nil, err
	}
	s, _, err := backend.Query[orderrow.State](ctx, stages, "allocation", "order", key, &order.Question{Explained: true}, connectors.Linearizable)
	return s, err
}

// listOrderOwners returns where an order was placed, where it is collected, and the places that serve or have served it.
func listOrderOwners(s *orderrow.State) []string {
	owners := []string{s.Origin.Location}
	if s.Pickup != nil {
		owners = append(owners, s.Pickup.Location)
	}
	return append(owners, listServers(s)...)
}

// listServers returns the places that serve an order or have served it, some of them several times.
func listServers(s *orderrow.State) (owners []string) {
	for i := range s.Lines {
		for _, p := range s.Lines[i].Former {
			owners = append(owners, p.Location)
		}
		for _, p := range s.Lines[i].Parts {
			owners = append(owners, p.Location)
		}
	}
	for i := range s.Decisions {
		for _, p := range s.Decisions[i].Places {
			if p.Chosen {
				owners = append(owners, p.Location)
			}
		}
	}
	for i := range s.History {
		owners = append(owners, listChangeOwners(&s.History[i])...)
	}
	return slices.DeleteFunc(owners, func(location string) bool { return location == "" })
}

func listAllocationOwners(r *event.AllocationDecided) []string {
	owners := append(listPartOwners(r.Lines, partsOfDecided), r.Origin.Location)
	for _, d := range r.Deliveries { // the lines of their places may be in an earlier record
		if !d.Backordered {
			owners = append(owners, d.Location)
		}
	}
	return owners
}

func listChangeOwners(r *event.OrderChanged) []string {
	return append(listPartOwners(r.Lines, partsOfChanged), r.Location)
}

func partsOfDecided(l *event.DecidedLine) *[]event.Part   { return &l.Parts }
func partsOfReleased(l *event.ReleasedLine) *[]event.Part { return &l.Parts }
func partsOfChanged(l *event.ChangedLine) *[]event.Part   { return &l.Parts }

func listPartOwners[L any](lines []L, partsOf func(*L) *[]event.Part) (owners []string) {
	for i := range lines {
		for _, p := range *partsOf(&lines[i]) {
			owners = append(owners, p.Location)
		}
	}
	return owners
}

func listAlertOwners(a *action.Alert) []string {
	if a.Stock != nil {
		return []string{a.Stock.Location}
	}
	if a.Execution != nil {
		return []string{a.Execution.Location}
	}
	if a.MasterData != nil {
		return []string{a.MasterData.Location()}
	}
	owners := []string{a.Offer.To.Location}
	for _, l := range a.Levels {
		owners = append(owners, l.To.Location)
	}
	return owners
}

func listCouponOwners(s *coupon.State) []string {
	if s.Redemption != nil {
		return []string{s.Place, s.Redemption.Location}
	}
	return []string{s.Place}
}

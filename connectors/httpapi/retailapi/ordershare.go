package retailapi

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
)

// hasWholeOrder reports whether a caller has taken an order or hands it over, and so deals with its customer.
func hasWholeOrder(c *access.Caller, s *orderrow.State) bool {
	return c.HasLocation(s.Origin.Location) || s.Pickup != nil && c.HasLocation(s.Pickup.Location)
}

// readServedOrder is readOrder, but adds the lines' former places unless the whole order is the caller's.
// A place that has lost its goods may report their parcel after its decision has expired.
func readServedOrder(ctx context.Context, stages *backend.Stages, c *access.Caller, key string) (*orderrow.State, error) {
	s, err := readOrder(ctx, stages, key)
	if err != nil || hasWholeOrder(c, s) || !stages.HasLevel(feature.OwnerQueries) {
		return s, err
	}
	stored, err := backend.QueryIfKnown[orderrow.State](ctx, stages, "allocation", "lines", key, &operators.NoQuestion{})
	if err != nil || stored == nil {
		return s, err
	}
	former := map[int64][]orderrow.FormerPart{}
	for _, l := range stored.Lines {
		former[l.Line] = l.Former
	}
	for i, l := range s.Lines {
		s.Lines[i].Former = former[l.Line]
	}
	return s, nil
}

// orderShare holds the units of an order that a caller's locations were given to serve, by line.
type orderShare map[int64]int64

// readShare also reads the decisions and the history, because a line forgets its places once its goods have left.
func readShare(ctx context.Context, stages *backend.Stages, c *access.Caller, s *orderrow.State) (orderShare, error) {
	v, share := view{c}, orderShare{}
	for _, d := range s.Decisions {
		if !slices.ContainsFunc(d.Places, func(p explanation.PlaceTerms) bool { return p.Chosen && c.HasLocation(p.Location) }) {
			continue
		}
		decision, _, err := backend.Query[order.DecisionState](ctx, stages, "allocation", "decision", s.Order, &order.DecisionQuestion{ID: d.ID}, connectors.Linearizable)
		if errors.Is(err, connectors.ErrNotFound) { // it has just expired
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, l := range decision.Lines {
			share[l.Line] += sumParts(v.narrowParts(l.Parts))
		}
	}
	for _, change := range s.History {
		for _, l := range change.Lines {
			share[l.Line] = max(share[l.Line], sumParts(v.narrowParts(l.Parts)))
		}
	}
	for _, l := range s.Lines {
		l.Parts = v.narrowReserved(l.Parts)
		units := l.Reserved()
		for _, p := range l.Former {
			if c.HasLocation(p.Location) {
				units += p.Quantity
			}
		}
		share[l.Line] = max(share[l.Line], units)
	}
	return share, nil
}

func (share orderShare) sumBySKU(s *orderrow.State) map[string]int64 {
	units := map[string]int64{}
	for _, l := range s.Lines {
		units[l.SKU] += share[l.Line]
	}
	return units
}

func sumParts(parts []event.Part) (units int64) {
	for _, p := range parts {
		units += p.Quantity
	}
	return units
}

// countGoods returns the ordered units that a shipment stands for, by SKU. A bundle counts as its parts.
func countGoods(s *orderrow.State, lines []event.Line, substitutes []event.Substitute) map[string]int64 {
	units := map[string]int64{}
	for _, l := range lines {
		units[l.SKU] += max(0, l.Quantity)
	}
	for _, substitute := range substitutes {
		units[substitute.Replaces] += max(0, cmp.Or(substitute.ReplacesQuantity, substitute.Quantity))
	}
	type bundlePart struct{ bundle, sku string }
	each := map[bundlePart]int64{} // several lines may have the same bundle
	for _, l := range s.Lines {
		if l.Bundle != nil {
			each[bundlePart{l.Bundle.SKU, l.SKU}] = l.Bundle.Each
		}
	}
	for part, inOne := range each {
		units[part.sku] += units[part.bundle] * inOne
	}
	return units
}

func hasShippedGoods(s *orderrow.State) bool {
	return slices.ContainsFunc(s.Lines, func(l orderrow.Line) bool { return l.Shipped > 0 && !l.WithoutStock })
}

func hasSentToStore(s *orderrow.State) bool {
	if s.Pickup == nil || !s.Pickup.ShipToStore { // the history outlives an edit of the pickup
		return false
	}
	return slices.ContainsFunc(s.History, func(c event.OrderChanged) bool { return c.Change == event.ChangeSentToStore })
}

// hasReservedAt reports whether goods of an order are reserved at a location, or were until it lost them.
func hasReservedAt(s *orderrow.State, location string) bool {
	return slices.ContainsFunc(s.Lines, func(l orderrow.Line) bool {
		return l.FormerAt(location) > 0 || slices.ContainsFunc(l.Parts, func(p orderrow.ReservedPart) bool { return p.Location == location })
	})
}

// listSenders returns the places of a shipment's goods, or nil if the history does not list it.
func listSenders(s *orderrow.State, document string) (locations []string) {
	for _, change := range s.History {
		if change.Document != document || change.Change != event.ChangeShipped && change.Change != event.ChangeSentToStore {
			continue
		}
		locations = append(locations, listPartOwners(change.Lines, partsOfChanged)...)
	}
	return locations
}

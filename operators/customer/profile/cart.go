package profile

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A cart line can be added by a style's code and removed by a variant's SKU, or the reverse. This package does not know
// the catalogue. So it nets the changes of each code, and lists what is left for a reader that does; see
// reference.Catalogue.SettleCart.

const (
	// Limit (customers): Bytes of a customer's cart additions and removals that are matched between styles and their
	// variants. Each takes 32 bytes, besides its code and brand.
	// Beyond (forgets cart_styles): The oldest additions are not matched, and stay in the cart.
	maxUnsettledBytes = 4 << 10
	perUnsettled      = 32
)

// netCartChanges returns the additions that are still in the SKU's line, and the removals that the line could not
// cover. It overwrites buffer. A removal takes the newest units, because the older ones match more removals.
func (s *SKU) netCartChanges(buffer []CartChange) []CartChange {
	net := buffer[:0]
	for _, change := range s.Carted {
		if change.Time <= s.LastBought {
			continue
		}
		isWholeLine := change.Units <= -wholeCartLine/2
		for i := len(net) - 1; i >= 0 && change.Units < 0; i-- {
			taken := min(max(0, net[i].Units), -change.Units)
			net[i].Units -= taken
			change.Units += taken
		}
		// A removal without a quantity means one line, so it is used up by any units.
		if !isWholeLine || change.Units <= -wholeCartLine {
			net = append(net, change)
		}
	}
	return slices.DeleteFunc(net, func(x CartChange) bool { return x.Units == 0 })
}

// listUnsettledCart returns [event.CustomerProfile.UnsettledCart]. p must have been ranked from g.
func (g *Goods) listUnsettledCart(p *event.CustomerProfile) (list []event.CartChange) {
	if !slices.ContainsFunc(p.Interests, func(x event.Interest) bool { return x.InCart > 0 }) {
		return nil
	}
	var lastBought state.Time
	if len(p.Bought) > 0 {
		lastBought = p.Bought[0].LastBought
	}
	firstAdded, lastRemoved := g.findUnsettledPeriod()
	var buffer [maxCartChanges]CartChange
	for i := range g.SKUs {
		s := &g.SKUs[i]
		if len(s.Carted) == 0 {
			continue
		}
		lastChanged := s.Carted[len(s.Carted)-1].Time
		for _, x := range s.netCartChanges(buffer[:]) {
			// A purchase after a line's last change ends the whole line or none of it, which needs no list.
			mayBeBought := x.Time <= lastBought && x.Time < lastChanged
			change := event.CartChange{SKU: s.SKU, Brand: s.Brand, Time: x.Time}
			switch {
			case x.Units > 0 && (x.Time < lastRemoved || mayBeBought):
				change.Units = x.Units
			case x.Units > 0 || x.Time <= firstAdded:
				continue
			case x.Units <= -wholeCartLine:
				change.IsRemoval = true
			default:
				change.IsRemoval, change.Units = true, -x.Units
			}
			list = append(list, change)
		}
	}
	return keepNewestChanges(list)
}

// findUnsettledPeriod returns the times of the cart's oldest units, and of the newest removal that lacked units.
func (g *Goods) findUnsettledPeriod() (firstAdded, lastRemoved state.Time) {
	firstAdded = math.MaxInt64
	var buffer [maxCartChanges]CartChange
	for i := range g.SKUs {
		if len(g.SKUs[i].Carted) == 0 {
			continue
		}
		for _, x := range g.SKUs[i].netCartChanges(buffer[:]) {
			if x.Units > 0 {
				firstAdded = min(firstAdded, x.Time)
			} else {
				lastRemoved = max(lastRemoved, x.Time)
			}
		}
	}
	return firstAdded, lastRemoved
}

// keepNewestChanges sorts changes by time, and returns those that fit into maxUnsettledBytes. An empty change
// stands for the others, because only the reader can count the loss.
func keepNewestChanges(list []event.CartChange) []event.CartChange {
	slices.SortStableFunc(list, func(a, b event.CartChange) int { return cmp.Compare(a.Time, b.Time) })
	size := 0
	for i := len(list) - 1; i >= 0; i-- {
		size += perUnsettled + len(list[i].SKU) + len(list[i].Brand)
		if size > maxUnsettledBytes {
			list[i] = event.CartChange{}
			return list[i:]
		}
	}
	return list
}

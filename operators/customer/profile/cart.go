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
//
// Netting is wrong if an addition has left the cart under another code before its own code is removed: that removal then
// means another line. Where this can have happened, the changes are listed as they came.

const (
	// Limit (customers): Bytes of a customer's cart additions and removals that are matched between styles and their
	// variants. Each takes 32 bytes, besides its code and brand.
	// Beyond (forgets cart_styles): A removal is first matched with additions of its own code, even if those have left
	// the cart. If the rest is still too large, the oldest additions are not matched, and stay in the cart.
	maxUnsettledBytes = 4 << 10
	perUnsettled      = 32
)

// netCartChanges returns the additions that are still in the SKU's line, and the removals that the line could not
// cover. It overwrites buffer. A removal takes the newest units, because the older ones match more removals.
func (s *SKU) netCartChanges(buffer []CartChange) []CartChange {
	net := buffer[:0]
	for _, change := range s.listOpenChanges() {
		isWholeLine := change.removesLine()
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
func (g *Goods) listUnsettledCart(p *event.CustomerProfile) []event.CartChange {
	if !slices.ContainsFunc(p.Interests, func(x event.Interest) bool { return x.InCart > 0 }) {
		return nil
	}
	period := g.findUnsettledPeriod()
	if !period.isNetted || !g.mayNetWrongly(p.Bought) {
		return keepNewestChanges(g.listNetChanges(p.Bought, period))
	}
	all := keepNewestChanges(g.listAllChanges())
	if len(all) == 0 || all[0].SKU != "" {
		return all
	}
	// Without its addition, a removal would take units from another line. The empty change reports the loss.
	return keepNewestChanges(append(g.listNetChanges(p.Bought, period), event.CartChange{}))
}

// mayNetWrongly reports whether a purchase, or a removal that lacked units, lies between a code's addition and removal.
func (g *Goods) mayNetWrongly(bought []event.Interest) bool {
	var times []state.Time
	for i := range g.SKUs {
		added, removed := g.SKUs[i].findNettedPeriod()
		if added >= removed {
			continue
		}
		if times == nil { // most carts never need them
			times = g.listTakingTimes(bought)
		}
		at, _ := slices.BinarySearch(times, added)
		if at < len(times) && times[at] < removed {
			return true
		}
	}
	return false
}

// findNettedPeriod returns the times of the first addition and of the last removal since the SKU was bought.
func (s *SKU) findNettedPeriod() (added, removed state.Time) {
	added = math.MaxInt64
	for _, x := range s.listOpenChanges() {
		if x.Units > 0 {
			added = min(added, x.Time)
		} else {
			removed = x.Time
		}
	}
	return added, removed
}

// listTakingTimes returns the sorted times at which units may have left the cart under another code. It is never nil.
func (g *Goods) listTakingTimes(bought []event.Interest) []state.Time {
	times := make([]state.Time, len(bought))
	for i := range bought {
		times[i] = bought[i].LastBought
	}
	var buffer [maxCartChanges]CartChange
	for i := range g.SKUs {
		for _, x := range g.SKUs[i].netCartChanges(buffer[:]) {
			if x.Units < 0 {
				times = append(times, x.Time)
			}
		}
	}
	slices.Sort(times)
	return times
}

// listOpenChanges returns the part of Carted that came after the last purchase.
func (s *SKU) listOpenChanges() []CartChange {
	open := s.Carted
	for len(open) > 0 && open[0].Time <= s.LastBought {
		open = open[1:]
	}
	return open
}

func (g *Goods) listAllChanges() (list []event.CartChange) {
	for i := range g.SKUs {
		for _, x := range g.SKUs[i].listOpenChanges() {
			if x.Units != 0 {
				list = append(list, g.SKUs[i].describeChange(x))
			}
		}
	}
	return list
}

// listNetChanges returns what netting leaves, as far as it can concern another code.
func (g *Goods) listNetChanges(bought []event.Interest, period unsettledPeriod) (list []event.CartChange) {
	var lastBought state.Time
	if len(bought) > 0 {
		lastBought = bought[0].LastBought
	}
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
			if x.Units > 0 && (x.Time < period.lastRemoved || mayBeBought) || x.Units < 0 && x.Time > period.firstAdded {
				list = append(list, s.describeChange(x))
			}
		}
	}
	return list
}

func (s *SKU) describeChange(x CartChange) event.CartChange {
	change := event.CartChange{SKU: s.SKU, Brand: s.Brand, Time: x.Time, IsRemoval: x.Units < 0}
	if !x.removesLine() {
		change.Units = max(x.Units, -x.Units)
	}
	return change
}

// removesLine allows for additions at the same time, which are summed with the removal.
func (x *CartChange) removesLine() bool { return x.Units <= -wholeCartLine/2 }

// unsettledPeriod has the times of the cart's oldest units, and of the newest removal that lacked units.
type unsettledPeriod struct {
	firstAdded, lastRemoved state.Time
	isNetted                bool // a removal or a purchase has used up a change
}

func (g *Goods) findUnsettledPeriod() unsettledPeriod {
	period := unsettledPeriod{firstAdded: math.MaxInt64}
	var buffer [maxCartChanges]CartChange
	for i := range g.SKUs {
		if len(g.SKUs[i].Carted) == 0 {
			continue
		}
		net := g.SKUs[i].netCartChanges(buffer[:])
		period.isNetted = period.isNetted || len(net) < len(g.SKUs[i].Carted)
		for _, x := range net {
			if x.Units > 0 {
				period.firstAdded = min(period.firstAdded, x.Time)
			} else {
				period.lastRemoved = max(period.lastRemoved, x.Time)
			}
		}
	}
	return period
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

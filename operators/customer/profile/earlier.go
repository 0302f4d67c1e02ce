package profile

import (
	"math/bits"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file builds the lists of earlier purchases that [event.FindEarlierPurchase] reads. Rows and
// messages share them, so a list is replaced and never changed.

func readEarlier(list []byte) []event.EarlierPurchase {
	all := make([]event.EarlierPurchase, len(list)/event.EarlierPurchaseBytes)
	for i := range all {
		all[i] = event.ReadEarlierPurchase(list, i)
	}
	return all
}

// addEarlier returns a list with more purchases, which it sorts. It keeps the last purchase of each SKU,
// and of those the newest [keptEarlier].
func addEarlier(list []byte, more []event.EarlierPurchase, lost *Forgotten) []byte {
	if len(more) == 0 {
		return list
	}
	slices.Sort(more)
	n := len(list) / event.EarlierPurchaseBytes
	last := make([]event.EarlierPurchase, 0, n+len(more))
	for i := 0; i < n || len(more) > 0; {
		var p event.EarlierPurchase
		if len(more) == 0 || i < n && event.ReadEarlierPurchase(list, i) < more[0] {
			p, i = event.ReadEarlierPurchase(list, i), i+1
		} else {
			p, more = more[0], more[1:]
		}
		if len(last) > 0 && last[len(last)-1].Hash() == p.Hash() {
			last = last[:len(last)-1]
		}
		last = append(last, p)
	}
	if excess := len(last) - keptEarlier; excess > 0 {
		last = dropOldestEarlier(last, excess)
		lost.Earlier += excess
	}
	list = make([]byte, 0, len(last)*event.EarlierPurchaseBytes)
	for _, p := range last {
		list = p.AppendTo(list)
	}
	return list
}

// dropOldestEarlier removes the n oldest of more than n purchases, in place. Of two at one time the lower hash goes first.
func dropOldestEarlier(all []event.EarlierPurchase, n int) []event.EarlierPurchase {
	timeFirst := func(p event.EarlierPurchase) uint64 { return bits.RotateLeft64(uint64(p), 32) }
	ages := make([]uint64, len(all))
	for i, p := range all {
		ages[i] = timeFirst(p)
	}
	slices.Sort(ages)
	return slices.DeleteFunc(all, func(p event.EarlierPurchase) bool { return timeFirst(p) < ages[n] })
}

// mergeEarlier returns the purchases of two lists.
func mergeEarlier(a, b []byte) []byte {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	}
	return addEarlier(a, readEarlier(b), new(Forgotten))
}

// recallPurchases gives the SKUs that have come up again, or that another identifier has, their earlier purchases.
// Otherwise what was just bought would still be in a cart. Such a purchase counts as one unit.
func (g *Goods) recallPurchases() {
	if len(g.Earlier) == 0 {
		return
	}
	for i := range g.SKUs {
		s := &g.SKUs[i]
		bought := event.FindEarlierPurchase(g.Earlier, s.SKU)
		if bought == 0 {
			continue
		}
		isNewest := s.LastBought == 0 || bought > event.NewEarlierPurchase(s.SKU, s.LastBought).Time()
		isRepeated := s.BoughtBefore == 0 && bought < s.LastBought-state.Day
		if isNewest || isRepeated {
			s.Bought, s.Last = s.Bought+1, max(s.Last, bought)
			s.notePurchase(bought)
		}
	}
}

// listUnlisted returns the purchases that a profile's list of them lacks.
func (g *Goods) listUnlisted(listed []event.Interest) []byte {
	if len(listed) < event.MaxInterests {
		return g.Earlier
	}
	var more []event.EarlierPurchase
	oldest := listed[len(listed)-1].LastBought
	for i := range g.SKUs {
		s := &g.SKUs[i]
		if s.LastBought == 0 || s.LastBought > oldest {
			continue
		}
		if s.LastBought < oldest || !slices.ContainsFunc(listed, func(x event.Interest) bool { return x.SKU == s.SKU }) {
			more = append(more, event.NewEarlierPurchase(s.SKU, s.LastBought))
		}
	}
	return addEarlier(g.Earlier, more, new(Forgotten))
}

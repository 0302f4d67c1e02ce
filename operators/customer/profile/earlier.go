package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
)

// This file builds the lists of earlier purchases that [event.FindEarlierPurchase] reads. Rows and
// messages share them, so a list is replaced and never changed.

func appendEarlier(all []event.EarlierPurchase, list []byte) []event.EarlierPurchase {
	n := len(list) / event.EarlierPurchaseBytes
	all = slices.Grow(all, n)
	for i := range n {
		all = append(all, event.ReadEarlierPurchase(list, i))
	}
	return all
}

// addEarlier returns a list with more purchases, whose memory it uses. It keeps the last purchase of each SKU,
// and of those the newest [keptEarlier].
func addEarlier(list []byte, more []event.EarlierPurchase, lost *Forgotten) []byte {
	if len(more) == 0 {
		return list
	}
	all := appendEarlier(more, list)
	slices.Sort(all)
	last := all[:0]
	for i, p := range all {
		if i+1 == len(all) || all[i+1].Hash() != p.Hash() {
			last = append(last, p)
		}
	}
	if excess := len(last) - keptEarlier; excess > 0 {
		slices.SortFunc(last, func(a, b event.EarlierPurchase) int {
			return cmp.Or(cmp.Compare(a.Time(), b.Time()), cmp.Compare(a, b))
		})
		last = last[excess:]
		slices.Sort(last)
		lost.Earlier += excess
	}
	list = make([]byte, 0, len(last)*event.EarlierPurchaseBytes)
	for _, p := range last {
		list = p.AppendTo(list)
	}
	return list
}

// mergeEarlier returns the purchases of two lists.
func mergeEarlier(a, b []byte) []byte {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	}
	return addEarlier(a, appendEarlier(nil, b), new(Forgotten))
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
		if bought != 0 && (s.LastBought == 0 || bought > event.NewEarlierPurchase(s.SKU, s.LastBought).Time()) {
			s.Bought, s.LastBought, s.Last = s.Bought+1, bought, max(s.Last, bought)
		}
	}
}

// listUnlisted returns all purchases that a profile's list of them may lack. Beside a full list the result is
// never empty, which tells a reader that the two together are complete.
func (g *Goods) listUnlisted(listed []event.Interest) []byte {
	if len(listed) < event.MaxInterests {
		return g.Earlier
	}
	var more []event.EarlierPurchase
	for i := range g.SKUs {
		if s := &g.SKUs[i]; s.LastBought != 0 && s.LastBought <= listed[len(listed)-1].LastBought {
			more = append(more, event.NewEarlierPurchase(s.SKU, s.LastBought))
		}
	}
	return addEarlier(g.Earlier, more, new(Forgotten))
}

package sourcing

import (
	"cmp"
	"slices"
)

// A search may have to ask thousands of places: if a rule about lines forbids most of them, say. Its market must stay small, since
// each step prices it again and the order stores it. So a place leaves once it is known that no later choice needs it. These stay:
//
//   - The places of the plan, those that the order has pinned, and those of its open parcels.
//   - For each SKU, enough places to fill it with the ranks that the order settles for. If there are not enough, all that have any,
//     even if they are full or only others' undecided holds stand for it. Otherwise a later choice could fill less.
//   - For each part of a few units, its best places. Otherwise a later split could miss its best partner.
//   - The best single places, and an excluded one for each SKU without any, for the explanation.
//
// If the order settles for later days or worse ranks, or stock is lost, that no longer holds, and [Frontier.Reopen] lets all be named again.

// maxUndropped is how many places a market may have before any leaves.
const maxUndropped = 24

// listKept returns the named places that stay, in order.
func (w *widener) listKept() []string {
	m, f := w.m, w.frontier
	if len(f.Named) <= min(maxUndropped, m.countRoom()/2) {
		return f.Named
	}
	w.keeps = resizeBuffer(w.keeps, len(m.Places))
	clear(w.keeps)
	for _, place := range w.choice.Best.Places {
		w.keeps[place] = true
	}
	for i := 0; !m.SeeksStore() && i < len(m.SKUs); i++ {
		w.keepSuppliers(i)
	}
	if m.search.isExact() {
		t := &m.search.partition
		t.rankParts(&m.problem)
		for _, best := range t.best[1 : t.whole()+1] {
			for _, at := range best {
				w.keeps[at.place] = true
			}
		}
	}
	m.RankPlans() // which sorts the candidates
	for _, place := range w.choice.Candidates[:min(len(w.choice.Candidates), firstWidth, m.countRoom()/4)] {
		w.keeps[place] = true
	}
	w.thinOut()
	return slices.DeleteFunc(slices.Clone(f.Named), func(location string) bool {
		place, isListed := m.FindPlace(location)
		return !(isListed && w.keeps[place]) && !slices.Contains(m.Pinned, location) &&
			m.Earlier.FindOpen(location) == nil
	})
}

// thinOut leaves a fifth of the room for places that are yet to be asked: one of them may have more than all these.
// It lets those go that fill least.
func (w *widener) thinOut() {
	var kept []int
	weight := 0
	for place, isKept := range w.keeps {
		if isKept {
			kept, weight = append(kept, place), weight+weighName(w.m.Places[place].Location)
		}
	}
	room := w.m.weighRoom() * 4 / 5
	if weight <= room {
		return
	}
	w.isCrowded = true
	places := w.choice.Places
	slices.SortStableFunc(kept, func(a, b int) int {
		return cmp.Or(cmp.Compare(places[b].Fills, places[a].Fills), cmp.Compare(places[a].Alone, places[b].Alone))
	})
	for last := len(kept) - 1; last > 0 && weight > room; last-- {
		w.keeps[kept[last]], weight = false, weight-weighName(w.m.Places[kept[last]].Location)
	}
}

// keepSuppliers keeps the places that one SKU needs.
func (w *widener) keepSuppliers(i int) {
	sku, want, open := &w.m.SKUs[i], &w.m.problem.wants[i], w.quantityOf(i)
	needed, isFilled := w.m.findNeededRank(sku, sku.Quantity)
	if !isFilled || needed > rank(w.frontier.Rank) {
		for _, f := range sku.Offers {
			if potentialATP(f.At) > 0 && (f.Why == "" || f.Why == WhyCapacity || isOutranked(f.Why)) {
				w.keeps[f.Place] = true
			}
		}
		if f := findStockedOffer(sku); f != nil {
			w.keeps[f.Place] = true
		}
		return
	}
	for _, keptOnly := range [...]bool{true, false} {
		for _, a := range want.supply {
			if open > 0 && w.keeps[a.place] == keptOnly && w.m.Places[a.place].rank <= needed {
				w.keeps[a.place], open = true, open-a.quantity
			}
		}
	}
}

// findStockedOffer returns the first offer of an SKU that has anything, even if it is out, or nil.
func findStockedOffer(sku *SKU) *Offer {
	for i := range sku.Offers {
		if f := &sku.Offers[i]; potentialATP(f.At) > 0 {
			return f
		}
	}
	return nil
}

// dropOthers notes that the places which are not kept have been seen.
func (w *widener) dropOthers() {
	f, network := w.frontier, w.m.assessor.network
	w.set = collectNumbers(w.set[:0], &network.Atlas, w.kept)
	f.Dropped, f.HasDropped, f.IsCrowded = w.seen.Without(w.set).Pack(), true, f.IsCrowded || w.isCrowded
	relied := w.set.Unpack(f.Relied)
	for i := range w.skus {
		if !w.skus[i].lacks {
			relied = relied.With(i)
		}
	}
	f.Relied = relied.Pack()
}

// maxLosses bounds how often a search starts over because others have taken stock. It is as many as an attempt has rounds.
const maxLosses = 3

// hasLostStock reports whether places were dropped because others had enough of an SKU, and those have less now. Other events
// pass between the steps of a search.
func (w *widener) hasLostStock() bool {
	w.set = w.set.Unpack(w.frontier.Relied)
	for i := range w.set.All() {
		if i < len(w.skus) && w.skus[i].lacks && w.frontier.Losses < maxLosses && !w.frontier.IsCrowded {
			return true
		}
	}
	return false
}

package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// ranker tells SKUs how much the order would lose if a shortfall took its units. An SKU assumes that an order is not
// picked and that any location may serve it, so a plain order sends nothing.
type ranker struct {
	*call

	RankStock operators.Out[event.HoldRanked]

	// Memory that calls reuse.
	lines    []*orderrow.Line
	parts    []rankedPart
	messages operators.Slab[event.HoldRanked]
	ranks    operators.Slab[event.HoldRank]
}

// rankedPart is the rank of a claim on an SKU at one location.
type rankedPart struct {
	sku     string
	attempt int64
	event.HoldRank
}

func (rk *ranker) isOn() bool {
	return rk.level >= feature.ShortfallRanks && !rk.isQuote && !rk.head.IsReservation()
}

// sendRanks sends one message for each claim.
func (rk *ranker) sendRanks(parts []rankedPart) {
	slices.SortFunc(parts, func(a, b rankedPart) int {
		return cmp.Or(cmp.Compare(a.sku, b.sku), cmp.Compare(a.attempt, b.attempt), cmp.Compare(a.Location, b.Location))
	})
	for parts = slices.Compact(parts); len(parts) > 0; {
		sku, e := parts[0].sku, rk.messages.New()
		e.Order, e.Attempt, e.Ranks = rk.c.Key(), parts[0].attempt, rk.ranks.Make(1)[:0]
		for ; len(parts) > 0 && parts[0].sku == sku && parts[0].attempt == e.Attempt; parts = parts[1:] {
			e.Ranks = append(e.Ranks, parts[0].HoldRank)
		}
		rk.RankStock.Emit(rk.c, sku, e)
	}
}

// rankReserved sends the ranks of the order's reserved parts. findRank returns 0 for a part that keeps its rank.
func (rk *ranker) rankReserved(findRank func(*orderrow.ReservedPart) int64) {
	if !rk.isOn() {
		return
	}
	rk.lines = rk.rows.ListLines(rk.lines[:0])
	parts := rk.parts[:0]
	for _, l := range rk.lines {
		for i := range l.Parts {
			p := &l.Parts[i]
			if rank := findRank(p); rank != 0 {
				parts = append(parts, rankedPart{l.SKU, p.Attempt, event.HoldRank{Location: p.Location, Rank: rank}})
			}
		}
	}
	rk.parts = parts
	rk.sendRanks(parts)
	clear(rk.lines)
}

// rankPicked follows a report that locations are picking the order, or have it ready. It sends nothing for a repeated
// report. newest has the last attempt that gave each location units. awaitsGoods says that the store of a pickup cannot
// call the customer yet.
func (pk *picking) rankPicked(locations []string, newest map[string]int64, isReady, awaitsGoods bool) {
	if !pk.ranker.isOn() {
		return
	}
	changed := map[string]int64{}
	for _, location := range locations {
		rank := event.RankPacked
		switch {
		case !isReady:
			rank = event.RankPicking
		case location == pk.head.ReadExtras().Store && !awaitsGoods:
			rank = event.RankCalled
		}
		if progress := pk.rows.ReadProgress(location); progress.Attempt < newest[location] || progress.Rank < rank {
			progress.Rank, changed[location] = rank, rank
			pk.progress.Set(pk.c, location, progress)
		}
	}
	if len(changed) > 0 {
		pk.ranker.rankReserved(func(p *orderrow.ReservedPart) int64 { return changed[p.Location] })
	}
}

// rankImported ranks the reservations that an import has brought.
func (rk *ranker) rankImported() {
	if rank := findPickupRank(rk.head.ReadExtras().Pickup); rank != event.RankMovable {
		rk.rankReserved(func(*orderrow.ReservedPart) int64 { return rank })
	}
}

// findPickupRank returns the rank that follows from an order's pickup, which may be nil.
func findPickupRank(p *event.Pickup) int64 {
	switch {
	case p == nil || p.ShipToStore:
		return event.RankMovable
	case p.Location == "":
		return event.RankAnyStore
	}
	return event.RankTied
}

// rankClaims ranks the units that the decision has reserved or kept.
func (d *decision) rankClaims() {
	if !d.ranker.isOn() {
		return
	}
	var parts []rankedPart
	for i := range d.skus {
		s := &d.skus[i]
		rank := findPickupRank(d.extras.Pickup)
		if rank == event.RankMovable && d.market.IsConfined(s.SKU) {
			rank = event.RankTied
		}
		for j := range s.lines {
			want := &s.lines[j]
			for k := 0; k < len(want.Parts) && rank != event.RankMovable; k++ {
				at := event.HoldRank{Location: want.Parts[k].Location, Rank: rank}
				parts = append(parts, rankedPart{s.Name, d.head.Attempt, at})
			}
			for _, p := range want.Kept {
				if rank != event.RankMovable || p.DecidedBy() > 0 { // an earlier decision may have sent another rank
					parts = append(parts, rankedPart{s.Name, p.Attempt, event.HoldRank{Location: p.Location, Rank: rank}})
				}
			}
		}
	}
	d.ranker.sendRanks(parts)
}

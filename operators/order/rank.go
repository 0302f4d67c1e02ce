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

// sendsRanks reports whether the order's claims can have other ranks than their default.
func (o *call) sendsRanks() bool {
	return o.level >= feature.ShortfallRanks && !o.isQuote && !o.head.IsReservation()
}

// sendRanks sends one message for each claim.
func (rk *ranker) sendRanks(parts []rankedPart) {
	if len(parts) > 1 {
		slices.SortFunc(parts, func(a, b rankedPart) int {
			return cmp.Or(cmp.Compare(a.sku, b.sku), cmp.Compare(a.attempt, b.attempt), cmp.Compare(a.Location, b.Location))
		})
		parts = slices.Compact(parts)
	}
	for len(parts) > 0 {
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
	if !rk.sendsRanks() {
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

// findPickedRank returns the rank of the units that a location is picking, or has ready. awaitsGoods says that the
// store of a pickup cannot call the customer yet.
func (o *call) findPickedRank(location string, isReady, awaitsGoods bool) int64 {
	switch {
	case !isReady:
		return event.RankPicking
	case location == o.head.ReadExtras().Store && !awaitsGoods:
		return event.RankCalled
	}
	return event.RankPacked
}

// rankPicked sends the ranks that a report of picking has raised. It sends nothing for a repeated report.
func (pk *picking) rankPicked() {
	if !slices.ContainsFunc(pk.pickers.list, func(p picker) bool { return p.raisedRank != 0 }) {
		return
	}
	pk.ranker.rankReserved(func(p *orderrow.ReservedPart) int64 {
		if at := pk.pickers.find(p.Location); at != nil {
			return at.raisedRank
		}
		return 0
	})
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

// mayRankHigher reports whether any new claim of the attempt may rank above the default.
func (a *attempt) mayRankHigher() bool { return a.extras.Pickup != nil || a.market.AnyExcluded }

// findRank returns the rank of the attempt's units of an SKU, before they are picked.
func (a *attempt) findRank(s *skuDemand) int64 {
	rank := findPickupRank(a.extras.Pickup)
	if rank == event.RankMovable && a.market.IsConfined(s.SKU) {
		return event.RankTied
	}
	return rank
}

// findRequestRank returns the [event.HoldRequested.Rank] of a claim on an SKU.
func (rq *requester) findRequestRank(a *attempt, sku string) int64 {
	if !rq.sendsRanks() {
		return 0
	}
	if rank := a.findRank(a.findSKU(sku)); rank != event.RankMovable {
		return rank
	}
	return 0
}

// haveRequestsRanked reports whether the requests for the decision's claims have carried their ranks. Those of round 1
// do, unless they were sent before an upgrade.
func (d *decision) haveRequestsRanked() bool {
	return d.head.Round <= 1 && (d.ranker.first != nil || operators.IsFoundedSince(d.c, feature.ShortfallRanks))
}

// rankClaims ranks the units that the decision has reserved or kept.
func (d *decision) rankClaims() {
	if !d.ranker.sendsRanks() {
		return
	}
	var parts []rankedPart
	for i := range d.skus {
		s := &d.skus[i]
		rank := d.findRank(s)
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

package tally

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// pricer prices the parcels of one run by the common tariffs.
type pricer struct {
	sourcing.Pricer
	version operators.BroadcastVersion
	place   sourcing.Place
	listed  []explanation.PlaceTerms // of the decision that is being priced, once they were needed
}

func (p *pricer) bindTables(a *order.Allocation) {
	n := &p.Network
	*n = sourcing.Network{Locations: a.Locations, Products: a.Products, Services: a.Services, Rates: a.Rates, Acceptances: a.Acceptances, LowScores: a.LowScores}
	n.Atlas.Locations, n.Atlas.Numbers, n.Atlas.Deletions = a.Locations, a.Numbers, a.Deletions
}

// chooseTariffs waits for the first decision, because an archive begins before the shop has published its policy.
func (t *Tally) chooseTariffs(decider *watcher, e *event.AllocationDecided) {
	if t.cfg.Tariffs != nil {
		return
	}
	history := t.watchers[0]
	history.cores.Any().ReadKey(history.orderStage, e.Order, func(r operators.Reader) {
		p := policy.Allocation(r, history.allocation.Policies)
		if decider == history {
			p = cmp.Or(policy.AllocationVersion(r, history.allocation.Policies, e.Policy.Version), p)
		}
		t.cfg.Tariffs, t.cfg.TariffsName = p.Allocation, fmt.Sprintf("version %d of the allocation policy", p.Version)
	})
}

// adoptTariffs leaves out the rules that forbid, since another policy may well have chosen such a place.
func (p *pricer) adoptTariffs(tariffs *event.AllocationPolicy) {
	p.Policy, p.Level = new(*tariffs), feature.Newest
	p.Policy.Rules = slices.DeleteFunc(slices.Clone(tariffs.Rules), func(r event.AllocationRule) bool { return r.Effect == event.EffectForbid })
	p.Rules = new(sourcing.RuleCache).Compile(new(policy.Compiler), p.Policy)
}

// priceParcels prices those of the note, which has the goods of e.
func (w *watcher) priceParcels(r operators.Reader, e *event.AllocationDecided) {
	p, place := w.pricer, &w.pricer.place
	if p.Policy == nil {
		p.adoptTariffs(w.tally.cfg.Tariffs)
	}
	if isChanged := p.version.Update(r); isChanged {
		p.Network.Refresh(r, false)
	}
	w.head.ReadTerms(&p.Terms)
	p.KnownBuyer, p.LineCount, p.Store = w.head.Known, w.head.Lines, w.head.ReadExtras().Store
	p.Now, p.listed = w.note.Time, nil
	p.BeginOrder(r)

	for i := range w.note.Parcels {
		priced := &w.note.Parcels[i]
		delivery := findDelivery(e, priced.Location)
		if delivery != nil {
			priced.ShipsBy, priced.ArrivesBy = delivery.ShipsBy, delivery.ArrivesBy
		}
		if hasRates := p.PricePlace(place, priced.Location, delivery); !hasRates {
			w.tally.unrated++
		}
		if p.Rules != nil && len(p.Rules.Offer) > 0 {
			w.priceGoods(e.Lines)
		}
		if place.DailyCapacity() > 0 && p.Policy.CapacityPrice > 0 {
			p.PriceCapacity(place, w.countTaken(r, e))
		}
		priced.IsPickup, priced.Metres = p.IsCollectedAt(priced.Location), place.Metres
		priced.Joins = slices.Contains(e.Joins, priced.Location)
		priced.Shipping, priced.Handling = place.Shipping+place.Distance, place.Handling
		priced.Capacity, priced.Acceptance, priced.Rules = place.CapacityPrice, place.Risk, place.RuleCost
	}
}

func findDelivery(e *event.AllocationDecided, location string) *event.Delivery {
	for i := range e.Deliveries {
		if d := &e.Deliveries[i]; d.Location == location && !d.Backordered {
			return d
		}
	}
	return nil
}

// priceGoods applies the rules that read a line to what the place sends.
func (w *watcher) priceGoods(lines []event.DecidedLine) {
	quantities, place := map[string]int64{}, &w.pricer.place
	for i := range lines {
		quantities[lines[i].SKU] += lines[i].Quantity
	}
	for _, l := range lines {
		for _, part := range l.Parts {
			if part.Location == place.Location {
				w.pricer.PriceGoods(place, part.Pool, &sourcing.SKU{Name: l.SKU, Quantity: quantities[l.SKU], Decimals: w.findDecimals(l.Line)})
			}
		}
	}
}

// countTaken returns how many parcels of its day the place had taken when it was chosen.
func (w *watcher) countTaken(r operators.Reader, e *event.AllocationDecided) int64 {
	p := w.pricer
	limit := state.Decimal(p.place.DailyCapacity())
	// The cost of a single parcel mostly tells, which saves expanding the explanation.
	if own := policy.AllocationVersion(r, w.allocation.Policies, e.Policy.Version); own != nil && len(w.note.Parcels) == 1 {
		if price := own.Allocation.CapacityPrice; price >= limit {
			return int64((e.Cost.Terms.Capacity*limit + price - 1) / price)
		}
	}
	if p.listed == nil && w.note.Facts != nil {
		subject := new(explanation.Subject)
		p.listed = explanation.Unpack(w.note.Facts, subject).Render(subject).Places
	}
	for i := range p.listed {
		if t := &p.listed[i]; t.Location == p.place.Location && t.Free >= 0 {
			return max(0, int64(limit)-t.Free)
		}
	}
	return 0
}

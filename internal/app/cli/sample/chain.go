package sample

import (
	"context"
	"fmt"

	"anabranch.dev/internal/lib/feature"
	country "anabranch.dev/internal/lib/towns"
	"anabranch.dev/operators/event"
)

// The sample can be a chain. Its further stores stand where people live, and have the products of the first ones: the
// first product everywhere, and the later ones in ever fewer stores.

// Bounds of the number of stores.
const (
	MinStores = stores
	MaxStores = 10_000
)

// SetStores has the shop open further stores until it has so many. None is ever closed. Call it before Run.
func (s *Shop) SetStores(n int) { s.wantedStores = int64(n) }

// CountStores returns how many stores the shop has once it runs. Call it before Run.
func (s *Shop) CountStores() int64 { return max(s.wantedStores, stores+s.progress.MoreStores) }

func chainStoreName(n int64) string { return fmt.Sprintf("store-%04d", stores+n+1) }

// storesPerTick are opened beside the trade, until none is missing.
const storesPerTick = 50

func (s *Shop) openSomeStores(ctx context.Context) error {
	end := min(s.wantedStores-stores, s.progress.MoreStores+storesPerTick)
	if s.progress.MoreStores >= end {
		return nil
	}
	s.chainTradesFrom = s.progress.Tick + 2*ticksPerSecond // a sale must not overtake its store's counts, which are on another topic
	level, err := s.cluster.ReadLevel(ctx)
	if err != nil {
		return err
	}
	for ; s.progress.MoreStores < end; s.progress.MoreStores++ {
		if err := s.sendEvents(ctx, planStoreOpening(s.progress.MoreStores, level)); err != nil {
			return err
		}
	}
	return nil
}

func planStoreOpening(n int64, level int) []plannedEvent {
	r := newRand(chainChance, n)
	l := &event.Location{Location: chainStoreName(n), Kind: "store", Channel: "own_store", TakesReturns: true,
		HandlingCost: fromCents(150), ShippingCost: fromCents(500), DailyCapacity: 200}
	l.Lat, l.Lon = country.DrawPoint(r)
	if level >= feature.DisplayNames {
		l.Name = fmt.Sprintf("Branch %d", stores+n+1)
	}
	if level >= feature.LocationGroups {
		l.Groups = []string{country.NameRegion(l.Lat)}
	}
	batch := []plannedEvent{describeFact("location", l.Location, l)}
	for i := range products {
		if products[i].SKU != rushSKU && r.IntN(i+1) < 3 {
			batch = append(batch, newOpeningCount(products[i].SKU, l.Location, 2+r.Int64N(10)))
		}
	}
	return batch
}

// chainEventsAt returns a tick's event of the further stores. One of them sells the first product, or has it delivered.
func (s *Shop) chainEventsAt(tick int64) []plannedEvent {
	if s.progress.MoreStores == 0 || tick < s.chainTradesFrom {
		return nil
	}
	p, number := &products[0], fmt.Sprintf("K-%07d", tick)
	at := chainStoreName(newRand(chainSaleChance, tick/2).Int64N(s.progress.MoreStores))
	if tick%2 == 0 {
		return []plannedEvent{newStockReceipt(number, p.SKU, at, 1)}
	}
	return []plannedEvent{{topic: "sales", key: number, id: number, typ: "sale.completed",
		payload: &event.SaleCompleted{Receipt: number, Channel: "own_store", Location: at, Currency: currency,
			Lines: []event.Line{{Line: 1, SKU: p.SKU, Quantity: 1, UnitPrice: p.Price}}}}}
}

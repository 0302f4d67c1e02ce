//go:build unix

package backtest_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/internal/app/retailbacktest/tally"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

var orders = flag.Int("orders", 50_000, "the orders in the log of BenchmarkCost; BenchmarkMemory has four times as many")

// maxCostRatio is how many times the processor time of applying a log its backtest may take.
const maxCostRatio = 2.5

// BenchmarkCost compares whole backtests, with rules and result, with applying their archive once. The figures are medians.
//
//	go test ./engine/archive/backtest -run '^$' -bench Cost -benchtime 5x
func BenchmarkCost(b *testing.B) {
	// Where an order is sent changes, and not the work of deciding it.
	changed := newBuiltIn(policy.NameAllocation)
	changed.Allocation.SafetyStock, changed.Allocation.SplitPerParcel = 4, 0
	bids := newBuiltIn(policy.NameAllocation)
	bids.Allocation.BidPrices = &event.BidPricePolicy{Enabled: true, SellThrough: state.One, Margin: state.One / 2}
	actions, added := newBuiltIn(policy.NameActions), newEagerActions().Actions.Rules[0]
	added.On, added.About, added.Suits = []string{"order.placed"}, "", ""
	actions.Actions.Rules = append(actions.Actions.Rules, added)
	warmedUp := askAbout(bids)
	warmedUp.WarmUp = state.Time(*orders/ordersPerMinute/2) * state.Minute
	questions := map[string]retailbacktest.Question{"unchanged": askAbout(newBuiltIn(policy.NameAllocation)), "changed": askAbout(changed),
		"bid prices": askAbout(bids), "bid prices, half in shadow": warmedUp, "actions": askAbout(actions)}
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // as a node with a large heap
	for _, load := range []struct {
		name                     string
		groups, replayed, places int
		policies                 []string
	}{
		{"one place", 1, 1, 1, []string{"unchanged"}}, // its orders are the cheapest to decide
		{"chain", 1, 1, 50, []string{"unchanged", "changed", "bid prices", "bid prices, half in shadow"}},
		{"first of four groups", 4, 1, 50, []string{"changed"}},
		{"four groups", 4, 4, 50, []string{"actions"}},
	} {
		b.Run(load.name, func(b *testing.B) {
			openWorkspace := archiveTrade(b, load.groups, load.places, *orders)
			measureOnce := func() time.Duration {
				return measureProcessor(b, openWorkspace(), func(w *restore.Workspace) { applyOnce(b, w, load.replayed) })
			}
			before := measureOnce()
			ratios := map[string][]float64{}
			for b.Loop() {
				for _, name := range load.policies {
					took := measureProcessor(b, openWorkspace(), func(w *restore.Workspace) { comparePolicy(b, w, questions[name], nil) })
					after := measureOnce() // the speed of a machine drifts
					ratios[name] = append(ratios[name], 2*float64(took)/float64(before+after))
					before = after
				}
			}
			for name, all := range ratios {
				slices.Sort(all)
				b.Logf("%s: %.2f times about %.1f s", name, all, before.Seconds())
				if median := all[len(all)/2]; median > maxCostRatio {
					b.Errorf("%s: the backtest takes %.2f times as long as applying the log; want at most %.1f", name, median, maxCostRatio)
				}
			}
		})
	}
}

// BenchmarkMemory wants the heap of a backtest no larger in its last quarter than in its second, give or take a quarter.
//
//	go test ./engine/archive/backtest -run '^$' -bench Memory -benchtime 1x
func BenchmarkMemory(b *testing.B) {
	openWorkspace := archiveTrade(b, 1, 50, 4**orders)
	for b.Loop() {
		const perQuarter = 5
		var heaps []uint64
		comparePolicy(b, openWorkspace(), askAbout(newChoosyAllocation()), func(p backtest.Progress) {
			if p.Fraction*4*perQuarter >= float64(len(heaps)+1) {
				var stats runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&stats)
				heaps = append(heaps, stats.HeapAlloc>>20)
			}
		})
		b.Logf("MiB of heap: %d", heaps)
		if early, late := slices.Max(heaps[perQuarter:2*perQuarter]), slices.Max(heaps[3*perQuarter:]); late > early+early/4 {
			b.Errorf("the heap has grown from %d to %d MiB", early, late)
		}
	}
}

const ordersPerMinute = 20

// archiveTrade runs stores with orders, their shipments an hour later, till sales and deliveries.
func archiveTrade(b *testing.B, groups, places, orders int) (openWorkspace func() *restore.Workspace) {
	ctx, stop := context.WithCancel(b.Context())
	closed := make(chan error, groups)
	c := newEmptyChain(b, state.ReserveShards(64, groups), groups, core.ClockWall, func(cfg core.Config) state.Store {
		store, err := openOnDisk(node.StoreOptions{Dir: b.TempDir(), Tables: core.Tables(cfg.Plan), HotMemory: 256 << 20})
		must(b, err)
		go func() { closed <- errors.Join(store.Run(ctx), store.Close()) }()
		return store
	})
	var decided []*operators.Record
	c.onRecord = func(r *operators.Record) {
		if r.Type == "allocation.decided" {
			decided = append(decided, r)
		}
	}
	c.stockStores(places, 200, int64(300/places))
	for i := range orders {
		order, store := c.drawOrder(i), newStore(c.rand.IntN(c.places)).Location
		if i%2 == 0 && places > 1 {
			order.Customer = []event.Identifier{{Type: "device", Value: fmt.Sprint("d-", c.rand.IntN(5000)), Authenticated: true}}
		}
		c.produce("order.placed", order)
		if i%2 == 0 {
			c.produce("sale.completed", &event.SaleCompleted{Receipt: fmt.Sprint("r-", i), Channel: "own_store", Location: store, Currency: "EUR", Lines: c.drawLines()})
		} else {
			c.produce("stock.received", &event.StockReceived{SKU: order.Lines[0].SKU, Location: store, Quantity: 6, Document: fmt.Sprint("in-", i)})
		}
		for len(decided) > 0 && decided[0].Time < c.now-state.Hour {
			c.produce("order.shipped", &event.OrderShipped{Order: decided[0].Key, Document: fmt.Sprint("out-", c.events)})
			decided = decided[1:]
		}
		if (i+1)%ordersPerMinute == 0 {
			c.pass(state.Minute)
		}
	}
	stop()
	for range groups {
		must(b, <-closed)
	}
	return c.writeArchive()
}

func applyOnce(b *testing.B, w *restore.Workspace, count int) {
	source := w.BacktestSource()
	_, err := source.Locate(0, 0)
	must(b, err)
	groups, err := source.OpenGroups(b.Context(), w.Node.Plan, count, 0)
	must(b, err)
	r, err := replay.NewFirstGroup(groups[0])
	if count > 1 {
		r, err = replay.New(groups)
	}
	must(b, err)
	_, err = r.WalkLogs(b.Context(), source.OpenLogs(b.Context())[:count], func(group int, e replay.Entry) error {
		_, err := r.ApplyEntry(group, e)
		return err
	})
	must(b, errors.Join(err, source.Close()))
}

func askAbout(p *event.PolicyPublished) retailbacktest.Question {
	return retailbacktest.Question{Variants: []retailbacktest.Variant{{Name: "trial", Policy: p}}}
}

func comparePolicy(b *testing.B, w *restore.Workspace, q retailbacktest.Question, progress func(backtest.Progress)) {
	test, err := retailbacktest.New(q)
	must(b, err)
	test.Progress = progress
	_, err = test.Compare(b.Context(), w.BacktestSource(), tally.Config{Dir: b.TempDir(), Differences: comparison.DefaultDifferences, Actions: q.Variants[0].Policy.Actions != nil})
	must(b, err)
}

func measureProcessor(b *testing.B, w *restore.Workspace, run func(*restore.Workspace)) time.Duration {
	var before, after syscall.Rusage
	runtime.GC()
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &before))
	run(w)
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

package inventory_test

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (c *crowd) tellAt(at state.Time, kind string, e state.Visitable) {
	c.t.Helper()
	effects, err := c.rig.Tell(kind, e, operatortest.Envelope{Time: at})
	c.countEffects(kind, effects, err)
}

// checkSteady fails if the work of a message grows with n.
func checkSteady(t *testing.T, n int, measure func(n int) core.Work) {
	t.Helper()
	few, many := measure(n), measure(5*n)
	t.Logf("%d: %v; %d: %v", n, few, 5*n, many)
	if many.Exceeds(core.Work{Calls: 2 * few.Calls, Rows: 2 * few.Rows, Bytes: 2 * few.Bytes}) {
		t.Errorf("work = %v for %d, and %v for %d; want at most twice as much", few, n, many, 5*n)
	}
}

// newBusyShelf has received one unit at each of some times after start.
func newBusyShelf(t *testing.T, movements int) *crowd {
	c := newCrowd(t, 1)
	c.step(state.Hour)
	for i := range state.Time(movements) {
		c.tellAt(start+state.Minute+i*state.Millisecond, "stock.received", &event.StockReceived{SKU: sku, Location: "a", Quantity: 1})
	}
	c.rig.Peak = core.Peak{}
	return c
}

func TestLateCountGoesOnInSteps(t *testing.T) {
	checkSteady(t, 600, func(n int) core.Work {
		c := newBusyShelf(t, n)
		c.tellAt(start+state.Second, "stock.counted", &event.StockCounted{SKU: sku, Location: "a", Quantity: 50})
		// Between the steps goods come before the count, among the movements that were added, and after all of them.
		for at, units := range map[state.Time]int64{start + 1: 1_000, start + 2*state.Second: 10_000, start + state.Hour: 100_000} {
			c.tellAt(at, "stock.received", &event.StockReceived{SKU: sku, Location: "a", Quantity: units})
		}
		c.step(state.Second)
		if got, want := c.ledger().Accounts.OnHand, int64(110_050+n); got != want {
			t.Errorf("on hand = %d after %d movements; want %d", got, n, want)
		}
		return c.rig.Peak.Work
	})
}

func TestNewestOfPendingCountsStands(t *testing.T) {
	const movements = 1500
	for name, c := range map[string]struct {
		second state.Time
		want   int64
	}{
		"older":             {start + state.Second, 50 + movements},
		"newer":             {start + 3*state.Second, 70 + movements},
		"newer and at once": {start + state.Hour, 70},
	} {
		shelf := newBusyShelf(t, movements)
		shelf.tellAt(start+2*state.Second, "stock.counted", &event.StockCounted{SKU: sku, Location: "a", Quantity: 50})
		shelf.tellAt(c.second, "stock.counted", &event.StockCounted{SKU: sku, Location: "a", Quantity: 70})
		shelf.step(state.Second)
		if got := shelf.ledger().Accounts.OnHand; got != c.want {
			t.Errorf("%s: on hand = %d; want %d", name, got, c.want)
		}
	}
}

func TestImportConflictsWithPendingCount(t *testing.T) {
	const movements = 1500
	c := newBusyShelf(t, movements)
	importCount := func(units int64) string {
		effects, err := c.rig.Tell("stock.imported", &event.StockCounted{SKU: sku, Location: "a", Quantity: units},
			operatortest.Envelope{Source: operators.ImportSource, Time: start + state.Second})
		if err != nil {
			t.Fatal(err)
		}
		return effects.Replies[0].Code
	}
	first, second := importCount(50), importCount(70)
	c.step(state.Second)
	if onHand := c.ledger().Accounts.OnHand; first != "" || second != "import_conflict" || onHand != 50+movements {
		t.Errorf("codes = %q and %q, on hand = %d; want a conflict for the second, and %d", first, second, onHand, 50+movements)
	}
}

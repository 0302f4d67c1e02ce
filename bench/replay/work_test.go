package replay

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// work is what a stage was called for, or what was done to a table.
type work struct{ calls, reads, writes, bytes float64 }

// meteredStore counts the work of each table.
type meteredStore struct {
	state.Store
	codec state.Codec
	work  map[string]*work
}

func (s *meteredStore) workOf(name string) *work {
	if s.work[name] == nil {
		s.work[name] = &work{}
	}
	return s.work[name]
}

func (s *meteredStore) Cell(id state.CellID) state.Cell { return meteredCell{s.Store.Cell(id), s} }

type meteredCell struct {
	state.Cell
	store *meteredStore
}

func (c meteredCell) Get(t *state.Table, row string) state.Visitable {
	c.store.workOf(t.String()).reads++
	return c.Cell.Get(t, row)
}

func (c meteredCell) Scan(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	w := c.store.workOf(t.String())
	w.reads++
	c.Cell.Scan(t, prefix, from, func(row string, v state.Visitable) bool { w.reads++; return fn(row, v) })
}

func (c meteredCell) Set(t *state.Table, row string, v state.Visitable, expires state.Time) {
	w := c.store.workOf(t.String())
	w.writes++
	w.bytes += float64(len(row) + c.store.codec.Size(core.Level, v))
	c.Cell.Set(t, row, v, expires)
}

func (c meteredCell) Delete(t *state.Table, row string) {
	c.store.workOf(t.String()).writes++
	c.Cell.Delete(t, row)
}

// Calls and rows of an order are the same on every machine, so that a change which adds
// some is noticed. With -v they are listed by stage and table.
func TestWorkPerOrder(t *testing.T) {
	for customers, most := range map[int]work{0: {calls: 6, reads: 40, writes: 19}, 100: {calls: 11.1, reads: 67, writes: 27}} {
		t.Run(fmt.Sprint("customers=", customers), func(t *testing.T) {
			got := meterOrders(t, orderLoad{skus: 200, places: 8, lines: 1, customers: customers}.buildLoad(""))
			if got.calls > most.calls || got.reads > most.reads || got.writes > most.writes {
				t.Errorf("work per order = %+.1f; want at most %+.1f", got, most)
			}
		})
	}
}

// meterOrders logs and returns the work per order, after as many orders to warm up.
func meterOrders(t *testing.T, load eventLoad) (sum work) {
	const orders = 2000
	plan, store := retailPlan(t), &meteredStore{codec: codec.New(), work: map[string]*work{}}
	for _, stage := range plan.Stages {
		for _, in := range stage.Decl.Ins {
			handle := in.Handle
			in.Handle = func(c operators.Context, e state.Visitable) error {
				store.workOf(stage.Name+" < "+in.Name).calls++
				return handle(c, e)
			}
		}
		for _, timer := range stage.Decl.Timers {
			fire := timer.Fire
			timer.Fire = func(c operators.Context, id string) error {
				store.workOf(stage.Name+" @ "+timer.Name).calls++
				return fire(c, id)
			}
		}
	}
	m := newMachineOf(t, plan, core.ClockWall, store).beginLoad(load, 2*orders)
	entries := m.encodeNext(2 * orders)
	for i, raw := range entries {
		if i == len(entries)/2 {
			clear(store.work)
		}
		m.applyBytes(raw)
	}
	const line = "%-44s %6.2f %6.2f %6.2f %6.0f\n"
	table := fmt.Sprintf("\n%45s calls  reads writes  bytes\n", "")
	for _, name := range slices.Sorted(maps.Keys(store.work)) {
		w := store.work[name]
		*w = work{w.calls / orders, w.reads / orders, w.writes / orders, w.bytes / orders}
		sum = work{sum.calls + w.calls, sum.reads + w.reads, sum.writes + w.writes, sum.bytes + w.bytes}
		table += fmt.Sprintf(line, name, w.calls, w.reads, w.writes, w.bytes)
	}
	t.Logf("%s"+line, table, "all", sum.calls, sum.reads, sum.writes, sum.bytes)
	return sum
}

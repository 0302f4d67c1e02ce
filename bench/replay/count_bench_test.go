package replay

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// counter is the least that an operator can do: it keeps one number per key.
type counter struct {
	in     operators.In[event.StockCounted]
	counts operators.Table[count]
}

type count struct{ N int64 }

func (c *count) Visit(v state.Visitor) { v.Int("n", &c.N) }

func (o *counter) Declare(d *operators.Declaration) {
	o.counts = operators.Keeps[count](d, "counts", operators.MaxRows(1))
	o.in = operators.On(d, "counted", func(c operators.Context, _ *event.StockCounted) error {
		row, _ := o.counts.Get(c, "")
		o.counts.Set(c, "", count{row.N + 1})
		return nil
	})
}

// BenchmarkCounter is [BenchmarkCore] for an operator that only counts, over 1,000 keys. By
// default the core keeps a row per event, to recognise a repeat.
func BenchmarkCounter(b *testing.B) {
	b.Run("deduplicated", func(b *testing.B) { benchmarkCounter(b) })
	b.Run("idempotent", func(b *testing.B) { benchmarkCounter(b, topology.Idempotent()) })
}

func benchmarkCounter(b *testing.B, options ...topology.SourceOption) {
	builder := topology.New("count")
	op := topology.Add(builder, "counter", &counter{})
	topology.Source(builder, "in", op.in, func(e *event.StockCounted) string { return e.SKU }, options...)
	plan, err := builder.Build()
	if err != nil {
		b.Fatal(err)
	}
	m := newMachineOf(b, plan, core.ClockWall, nil)
	m.openTopics("in")
	var entries [][]byte
	var batch []state.Visitable
	for n := range b.N {
		if batch = append(batch, &event.StockCounted{SKU: skuName(n * 7919 % 1000)}); len(batch) == linesPerEntry || n == b.N-1 {
			entries, batch = append(entries, m.encodeEvents("in", "counted", loadStart+state.Time(n), batch...)), batch[:0]
		}
	}
	m.measureWork(b, m.prepareEntries(entries))
	if applied := m.core.Partitions()[0].Applied; applied != int64(b.N) {
		b.Fatalf("%d of %d events were applied", applied, b.N)
	}
}

package core_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// twins does the same to an inline and to an ordinary table, and compares them before and after.
type twins struct {
	t      *testing.T
	tables [2]operators.Table[told]
	Told   operators.In[told]
}

func (o *twins) Declare(d *operators.Declaration) {
	o.tables[0] = operators.Keeps[told](d, "inline", operators.MaxRows(3), operators.Lifetime(state.Day), operators.Inline())
	o.tables[1] = operators.Keeps[told](d, "ordinary", operators.MaxRows(3), operators.Lifetime(state.Day))
	o.Told = operators.On(d, "told", o.changeRow)
}

func (o *twins) changeRow(c operators.Context, e *told) error {
	row := fmt.Sprint("row", e.N)
	o.compareTables(c, row)
	for _, table := range o.tables {
		if e.Do == "delete" {
			table.Delete(c, row)
		} else {
			table.Set(c, row, told{Key: strings.Repeat("x", int(e.Deep)), N: int64(c.LogTime())})
		}
	}
	if o.compareTables(c, row); e.Do == "reject" {
		return operators.Rejectf("no_good", "told so")
	}
	return nil
}

func (o *twins) compareTables(r operators.Reader, row string) {
	var shown [2]string
	for i, table := range o.tables {
		value, found := table.Get(r, row)
		shown[i] = fmt.Sprint(value, found, table.Count(r), table.Keys(r, ""), table.Keys(r, row))
		table.Scan(r, "", func(key string, value *told) bool {
			shown[i] += fmt.Sprint(key, *value)
			return key != row
		})
	}
	if shown[0] != shown[1] {
		o.t.Errorf("the inline table shows %s; want %s", shown[0], shown[1])
	}
}

// runTwins applies random changes, raises the level on the way, and returns the digests.
func runTwins(t *testing.T, seed uint64, restarts bool) []state.ShardDigest {
	b := topology.New("test")
	topology.Source(b, "in", topology.Add(b, "twins", &twins{t: t}).Told, func(e *told) string { return e.Key })
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	store, random := memstate.New(core.Tables(p), codec.New()), rand.New(rand.NewPCG(seed, 0))
	r := &rig{t: t, cores: []*core.Core{newCore(t, p, 0, 1, store)}, stores: []*memstate.Store{store}, index: []uint64{0}, now: 1000 * state.Day}
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part}})
	for step := range 600 {
		if step == 100 {
			r.raiseTo(feature.Blocks)
		}
		if restarts && step%2 == 0 {
			if r.stores[0], err = r.stores[0].Reopen(core.Tables(p)); err != nil {
				t.Fatal(err)
			}
			r.cores[0] = newCore(t, p, 0, 1, r.stores[0])
		}
		r.now += state.Time(random.IntN(6)) * state.Hour
		r.tell(told{Key: fmt.Sprint("k", random.IntN(2)), N: random.Int64N(4), Deep: []int64{1, 1, 1, 2000}[random.IntN(4)],
			Do: []string{"", "", "delete", "delete", "reject"}[random.IntN(5)]})
	}
	return r.listDigests()
}

func TestInlineRowsBehaveAsOthers(t *testing.T) {
	for seed := range uint64(4) {
		if steady, restarted := runTwins(t, seed, false), runTwins(t, seed, true); !slices.Equal(steady, restarted) {
			t.Errorf("seed %d: restarts changed what is stored", seed)
		}
	}
}

func TestEventsAreRememberedInListAndRows(t *testing.T) {
	const events = 50 // more than the list holds
	r := newRig(t, 1)
	tellAll := func() int64 {
		all := r.rangeOf(slices.Repeat([]told{{Key: "a", N: 1}}, events)...)
		for i := range all.Events {
			all.Events[i].ID = fmt.Sprint(i)
		}
		r.apply(0, core.Item{Range: all})
		return r.total("a").N
	}
	r.raiseTo(feature.Blocks)
	tellAll()
	r.restart()
	if r.now += 47 * state.Hour; tellAll() != events {
		t.Errorf("total %d after repeats; want %d", r.total("a").N, events)
	}
	r.now += 7 * state.Day
	r.apply(0)
	if tellAll() != 2*events {
		t.Errorf("total %d a week later; want the events forgotten", r.total("a").N)
	}
}

// lazyTold has not yet counted its N.
type lazyTold struct {
	told
	uncounted int64
}

func (x *lazyTold) Complete() state.Visitable { return &lazyTold{told: told{N: x.N + x.uncounted}} }

// lazyRelay passes an event on to another key.
type lazyRelay struct {
	Told   operators.In[told]
	Pass   operators.Out[lazyTold]
	Passed operators.In[lazyTold]
}

func (o *lazyRelay) Declare(d *operators.Declaration) {
	o.Pass = operators.Emits[lazyTold](d, "passed")
	o.Passed = operators.On(d, "passed", func(operators.Context, *lazyTold) error { return nil })
	o.Told = operators.On(d, "told", func(c operators.Context, e *told) error {
		for i := range shards {
			o.Pass.Emit(c, fmt.Sprint(i), &lazyTold{uncounted: e.N})
		}
		return nil
	})
}

// One replica gets a lane's value and the others its bytes, so the two must not differ.
func TestLazyEventIsCompletedForLane(t *testing.T) {
	b := topology.New("test")
	relay := topology.Add(b, "relay", &lazyRelay{})
	topology.Command(b, relay.Told, func(e *told) string { return e.Key })
	topology.Connect(b, relay.Pass, relay.Passed)
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	c := newCore(t, p, int(state.ShardOf("a", shards))%2, 2, memstate.New(core.Tables(p), codec.New()))
	event := operators.Event{Source: "api", ID: "1", Type: "told", Time: state.Day, Payload: state.Nested{Value: &told{Key: "a", N: 7}}}
	completed := 0
	for _, l := range c.Apply(1, &core.Entry{Level: c.Level(), Time: state.Day, Items: []core.Item{{Command: &core.Command{Event: event}}}}).Lanes {
		if e, ok := l.Message.Payload.Value.(*lazyTold); ok {
			if completed++; e.N != 7 || e.uncounted != 0 {
				t.Errorf("a lane has %+v; want it complete", e)
			}
		}
	}
	if completed == 0 {
		t.Error("no event went on a lane")
	}
}

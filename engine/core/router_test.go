package core_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// gatedRelay passes notes on. With ports of level 2, it also uses those without asking for the level.
type gatedRelay struct {
	in            operators.In[newNote]
	passed, added operators.Out[newNote]
	latest        operators.Publication[newNote]
	hasLevel2     bool
}

func (o *gatedRelay) Declare(d *operators.Declaration) {
	o.passed = operators.Emits[newNote](d, "passed")
	o.in = operators.On(d, "noted", func(c operators.Context, e *newNote) error {
		o.passed.Emit(c, e.Key, e)
		if o.hasLevel2 {
			o.added.Emit(c, e.Key, e)
			o.latest.Publish(c, e.Key, *e)
		}
		return nil
	})
	if o.hasLevel2 {
		o.added, o.latest = operators.Emits[newNote](d, "added"), operators.Publishes[newNote](d, "latest")
		o.added.Since, o.latest.Since = 2, 2
	}
}

// buildGatedPlan gives the newer build an output, a broadcast table and a stage that listens to an old port.
func buildGatedPlan(t *testing.T, build int) *topology.Plan {
	b := topology.New("gated")
	relay := topology.Add(b, "relay", &gatedRelay{hasLevel2: build == newer})
	topology.Command(b, relay.in, func(e *newNote) string { return e.Key })
	topology.Sink(b, relay.passed, "out")
	if build == newer {
		listener := topology.Add(b, "notes", &notes[newNote, *newNote]{})
		listener.Noted.Since = 2
		topology.Connect(b, relay.passed, listener.Noted)
		topology.Sink(b, relay.added, "out")
		topology.Sink(b, listener.Out, "out")
		topology.Sink(b, listener.Conflated, "conflated")
	}
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestPortsAreAbsentBelowTheirLevel(t *testing.T) {
	m := &mixed{t: t, now: 1000 * state.Day, cores: make([]*core.Core, 2)}
	for build := range both {
		m.plans = append(m.plans, buildGatedPlan(t, build))
		m.stores = append(m.stores, memstate.New(core.Tables(m.plans[build]), codec.New()))
		m.open(build)
	}
	listRecords := func(level uint64, builds []int) (types []string) {
		out, err := m.entry(level, builds, m.say(level, "k", "one"))
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range out.Records {
			types = append(types, r.Type)
		}
		return types
	}
	if got := listRecords(1, both); !slices.Equal(got, []string{"passed"}) {
		t.Errorf("records at level 1 = %q; want only passed", got)
	}
	if err := m.equal(); err != nil {
		t.Error(err)
	}
	if _, err := m.entry(1, []int{newer}, raiseTo(2)); err != nil {
		t.Fatal(err)
	}
	if got, want := listRecords(2, []int{newer}), []string{"passed", "added", "out", "conflated"}; !slices.Equal(got, want) {
		t.Errorf("records at level 2 = %q; want %q", got, want)
	}
	if got := listRecords(1, []int{newer}); !slices.Equal(got, []string{"passed"}) {
		t.Errorf("records of an entry proposed before the raise = %q; want only passed", got)
	}
}

// fan sends a message to each of N keys, and counts those that arrive.
type fan struct {
	told, fanned operators.In[told]
	out          operators.Out[told]
	arrived      int64
}

func (o *fan) Declare(d *operators.Declaration) {
	o.out = operators.Emits[told](d, "fanned")
	o.told = operators.On(d, "told", func(c operators.Context, e *told) error {
		for i := range e.N {
			o.out.Emit(c, fmt.Sprint(i), &told{})
		}
		return nil
	})
	o.fanned = operators.On(d, "fanned", func(operators.Context, *told) error {
		o.arrived++
		return nil
	})
}

// Nothing in a group waits for a lane that leads back to it.
func TestMessageAboveBudgetTakesNoLane(t *testing.T) {
	b := topology.New("test")
	o := topology.Add(b, "fan", &fan{})
	topology.Source(b, "in", o.told, func(e *told) string { return e.Key })
	topology.Connect(b, o.out, o.fanned)
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	r := newRig(t, 1)
	r.cores[0] = newCore(t, p, 0, 1, memstate.New(core.Tables(p), codec.New()))
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part}})
	r.raiseTo(core.Level)
	want := 2 * int64(core.Budget.Calls)
	if out := r.apply(0, core.Item{Range: r.rangeOf(told{Key: "a", N: want})}); o.arrived != want || len(out.Lanes) > 0 {
		t.Errorf("%d messages have arrived, and %d are on lanes; want %d and none", o.arrived, len(out.Lanes), want)
	}
}

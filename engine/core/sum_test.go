package core_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// addend adds N to the count that Do names.
type addend struct{ told }

func (a *addend) AddsUpWith(other state.Visitable) bool { return a.Do == other.(*addend).Do }
func (a *addend) Add(other state.Visitable)             { a.Do, a.N = other.(*addend).Do, a.N+other.(*addend).N }
func (a *addend) HasRoomFor(other state.Visitable) bool { return a.N+other.(*addend).N <= 100 }

// adder passes what it is told to one key, and notes what arrives there.
type adder struct {
	Told    operators.In[told]
	Out     operators.Out[addend]
	In      operators.In[addend]
	arrived []string
}

func (o *adder) Declare(d *operators.Declaration) {
	o.Out = operators.Emits[addend](d, "added")
	o.Told = operators.On(d, "told", func(c operators.Context, e *told) error {
		if o.Out.Emit(c, "sum", &addend{*e}); e.N < 0 {
			return operators.Rejectf("negative", "no")
		}
		return nil
	})
	o.In = operators.On(d, "added", func(c operators.Context, e *addend) error {
		o.arrived = append(o.arrived, fmt.Sprint(e.Do, e.N, "@", int64(c.LogTime()%state.Day)))
		return nil
	})
}

func openAdder(t *testing.T, level uint64) (*rig, *adder) {
	b := topology.New("test")
	o := topology.Add(b, "adder", &adder{})
	topology.Source(b, "in", o.Told, func(e *told) string { return e.Key })
	topology.Connect(b, o.Out, o.In)
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, cores: []*core.Core{newCore(t, p, 0, 1, memstate.New(core.Tables(p), codec.New()))}, index: []uint64{0}, now: state.Day}
	r.raiseTo(level)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part}})
	return r, o
}

func TestSummableEventsAreAddedUpWhileLogTimeStands(t *testing.T) {
	for level, want := range map[uint64]string{feature.Blocks - 1: "[a1@0 b2@0 a4@0 a8@1]", feature.Blocks: "[a5@0 b2@0 a8@1]"} {
		r, o := openAdder(t, level)
		first := r.rangeOf(told{Key: "x", Do: "a", N: 1}, told{Key: "y", Do: "b", N: 2}, told{Key: "y", Do: "a", N: -1})
		second, later := r.rangeOf(told{Key: "z", Do: "a", N: 4}), r.rangeOf(told{Key: "x", Do: "a", N: 8})
		later.Time = r.now + 1
		r.apply(0, core.Item{Range: first}, core.Item{Range: second}, core.Item{Range: later})
		if got := fmt.Sprint(o.arrived); got != want {
			t.Errorf("level %d: arrived %s; want %s", level, got, want)
		}
	}
}

func TestFullSumIsFollowedByAnother(t *testing.T) {
	for level, want := range map[uint64]string{feature.WideSums - 1: "[a180@0]", feature.WideSums: "[a100@0 a80@0]"} {
		r, o := openAdder(t, level)
		r.apply(0, core.Item{Range: r.rangeOf(told{Key: "x", Do: "a", N: 60}, told{Key: "x", Do: "a", N: 50}, told{Key: "x", Do: "a", N: 40}, told{Key: "x", Do: "a", N: 30})})
		if got := fmt.Sprint(o.arrived); got != want {
			t.Errorf("level %d: arrived %s; want %s", level, got, want)
		}
	}
}

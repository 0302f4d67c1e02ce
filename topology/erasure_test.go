package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// eraser is a stage with the ports and the table that its fields ask for.
type eraser struct {
	emits, takes bool
	table        string // what its table says about erasure
	since        uint8

	out operators.Out[fact]
	in  operators.In[fact]
}

func (o *eraser) Declare(d *operators.Declaration) {
	ignore := func(operators.Context, *fact) error { return nil }
	told := operators.On(d, d.Stage+".told", ignore)
	told.Since, told.Source = o.since, &operators.Source{Key: func(state.Visitable) string { return "" }}
	operators.Keeps[fact](d, "rows", operators.MaxRows(1), operators.Erase(o.table))
	if o.emits {
		o.out = operators.Emits[fact](d, "erased")
		o.out.Erases = "member"
	}
	if o.takes {
		o.in = operators.On(d, "forget", ignore)
		o.in.Erases = "member"
	}
}

func TestErasuresAreConnected(t *testing.T) {
	for _, test := range []struct {
		name   string
		finish func(b *topology.Builder, early, root *eraser)
		want   string
	}{
		{"by subject", func(*topology.Builder, *eraser, *eraser) {}, "root<forget early<forget ."},
		{"by hand", func(b *topology.Builder, early, root *eraser) {
			topology.Connect(b, root.out, early.in)
			topology.Connect(b, root.out, root.in)
		}, "early<forget root<forget ."},
		{"by hand, and a new stage", func(b *topology.Builder, early, root *eraser) {
			topology.Connect(b, root.out, early.in)
			topology.Connect(b, root.out, root.in)
			topology.Attach(b, "new", &eraser{takes: true})
		}, "early<forget root<forget new<forget ."},
		{"a table alone", func(b *topology.Builder, _, _ *eraser) { topology.Attach(b, "new", &eraser{table: "member", since: 3}) },
			"root<forget early<forget new<erased since 3 ."},
		{"a table that remains", func(b *topology.Builder, _, _ *eraser) {
			topology.Attach(b, "new", &eraser{table: operators.EraseRemains})
		},
			"root<forget early<forget ."},
		{"a misspelt subject", func(b *topology.Builder, _, _ *eraser) { topology.Attach(b, "new", &eraser{table: "membre"}) },
			`table new/rows: no output erases "membre"`},
		{"a new table of a released stage", func(b *topology.Builder, _, _ *eraser) {
			topology.Released(b, "old")
			topology.Attach(b, "old", &eraser{table: "member"})
		}, "table old/rows: its stage was released without erasure"},
		{"a table that was released without", func(b *topology.Builder, _, _ *eraser) {
			topology.Released(b, "old", "old/rows")
			topology.Attach(b, "old", &eraser{table: "member"})
		}, "table old/rows: its stage was released without erasure"},
		{"a new sender", func(b *topology.Builder, _, _ *eraser) {
			topology.Attach(b, "late", &eraser{emits: true, takes: true}).out.Since = 3
		}, "root<forget early<forget late<forget ."},
		{"a stage behind a new output", func(b *topology.Builder, _, _ *eraser) {
			var out operators.Out[fact]
			topology.Add(b, "feeder", declaration(func(d *operators.Declaration) { out = operators.Emits[fact](d, "fed") }))
			out.Since = 4
			topology.Add(b, "new", declaration(func(d *operators.Declaration) {
				operators.Keeps[fact](d, "rows", operators.MaxRows(1), operators.Erase("member"))
				topology.Connect(b, out, operators.On(d, "fed", func(operators.Context, *fact) error { return nil }))
			}))
		}, "root<forget early<forget new<erased since 4 ."},
		{"a released port", func(b *topology.Builder, _, _ *eraser) {
			topology.Released(b, "old", "old/rows", "old<erased")
			topology.Attach(b, "old", &eraser{table: "member"})
		}, "root<forget early<forget old<erased ."},
		{"another type", func(b *topology.Builder, _, _ *eraser) {
			topology.Add(b, "new", declaration(func(d *operators.Declaration) {
				operators.On(d, "forget", func(operators.Context, *operators.Field) error { return nil }).Erases = "member"
			}))
		}, `port new<forget: erases "member" with *operators.Field, but root emits *topology_test.fact`},
	} {
		b := topology.New("erasure")
		early, root := topology.Attach(b, "early", &eraser{takes: true}), topology.Attach(b, "root", &eraser{emits: true, takes: true})
		test.finish(b, early, root)
		plan, err := b.Build()
		got := fmt.Sprint(err)
		if err == nil {
			got = describeTargets(plan, root.out.OutPort)
			if cut, err := topology.Cut(plan, plan.Names()[:len(plan.Stages)]...).Build(); err != nil || describeTargets(cut, root.out.OutPort) != got {
				t.Errorf("%s: a cut of all stages has other connections, or fails: %v", test.name, err)
			}
		}
		if err == nil && got != test.want || !strings.Contains(got, test.want) {
			t.Errorf("%s: Build = %s; want %s", test.name, got, test.want)
		}
	}
}

func describeTargets(plan *topology.Plan, out *operators.OutPort) (text string) {
	for _, in := range plan.Targets(out) {
		text += in.Stage + "<" + in.Name + " "
		if in.Since > 0 {
			text += fmt.Sprint("since ", in.Since, " ")
		}
	}
	return text + "."
}

package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// upstream is a feature that reads a topic, and leaves it to others what becomes of its output.
type upstream struct{ first *relay }

func (f *upstream) Attach(b *topology.Builder) {
	f.first = topology.Add(b, "first", &relay{})
	topology.Source(b, "in", f.first.In, key)
}

// downstream is a feature that builds on upstream.
type downstream struct{}

func (*downstream) Attach(b *topology.Builder) {
	up := topology.Include(b, &upstream{})
	second := topology.Add(b, "second", &relay{})
	topology.Connect(b, up.first.Out, second.In)
	topology.Sink(b, second.Out, "out")
}

func TestFeatureIsAttachedOnce(t *testing.T) {
	for _, features := range [][]topology.Feature{
		{&downstream{}},
		{&upstream{}, &downstream{}},
		{&downstream{}, &upstream{}, &downstream{}},
	} {
		b := topology.New("features")
		for _, f := range features {
			topology.Include(b, f)
		}
		plan := buildCut(t, b)
		targets := plan.Targets(topology.Include(b, &upstream{}).first.Out.OutPort)
		if len(plan.Stages) != 2 || len(targets) != 1 || targets[0].Stage != "second" {
			t.Errorf("plan of %d features has %v, and leads first to %v; want first to lead to second", len(features), plan.Names(), targets)
		}
	}
}

func TestOnlyStagesLeftOpenMayLackTheirNeighbours(t *testing.T) {
	addStages := func(b *topology.Builder) {
		topology.Include(b, &upstream{})
		topology.Attach(b, "keeper", &eraser{table: "member"})
		for _, name := range []string{"reader", "other reader"} {
			topology.Add(b, name, declaration(func(d *operators.Declaration) { operators.Reads[fact](d, "tariffs") }))
		}
	}
	b := topology.New("open")
	addStages(b)
	topology.LeaveOpen(b)
	plan := buildCut(t, b)
	table := plan.Stage("reader").Decl.ReadPorts[0].Table
	if table == nil || plan.Table(table.ID) != table || plan.Stage("other reader").Decl.ReadPorts[0].Table != table {
		t.Errorf("the readers of what nothing publishes read %v; want one table of the plan", table)
	}

	b = topology.New("closed")
	topology.LeaveOpen(b) // too early to count
	addStages(b)
	_, err := b.Build()
	for _, want := range []string{"port first>passed: leads nowhere", `no output erases "member"`, "reader/tariffs: nothing publishes it"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("Build() = %v; want it to say %q", err, want)
		}
	}
}

func TestFixedOrderOfStages(t *testing.T) {
	for _, test := range []struct{ fixed, released, want string }{
		{"", "a", "a b c d"},
		{"d c b a", "a", "d c b a"},
		{"c absent a", "c c/rows", "c a b d"},
		{"c", "a", `stage "a": was released, but its position is not fixed`},
	} {
		b := topology.New("order")
		topology.FixStageOrder(b, strings.Fields(test.fixed)...)
		topology.Released(b, strings.Fields(test.released)...)
		for _, name := range []string{"a", "b", "c", "d"} {
			topology.Attach(b, name, declaration(func(d *operators.Declaration) {
				in := operators.On(d, name+".told", func(operators.Context, *fact) error { return nil })
				in.Source = &operators.Source{Topic: "in", Key: func(state.Visitable) string { return "" }}
				operators.Emits[fact](d, "passed").Sink = &operators.Sink{Topic: "out"}
				operators.Keeps[fact](d, "rows", operators.MaxRows(1))
			}))
		}
		plan, err := b.Build()
		if err != nil {
			if !strings.Contains(err.Error(), test.want) {
				t.Errorf("Build with the order %q = %v; want %s", test.fixed, err, test.want)
			}
			continue
		}
		var stages, inputs, sinks []string
		for i, s := range plan.Stages {
			stages = append(stages, s.Name)
			inputs = append(inputs, plan.Inputs[i].Port.Stage)
			sinks = append(sinks, plan.Sinks[i].Port.Stage)
		}
		for what, got := range map[string][]string{"stages": stages, "inputs": inputs, "sinks": sinks} {
			if strings.Join(got, " ") != test.want {
				t.Errorf("%s with the order %q = %v; want %s", what, test.fixed, got, test.want)
			}
		}
	}
}

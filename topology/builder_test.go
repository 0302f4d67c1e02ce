package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// declaration is an operator that is only its Declare.
type declaration func(d *operators.Declaration)

func (f declaration) Declare(d *operators.Declaration) { f(d) }

func TestBroadcastsBindByName(t *testing.T) {
	publish := declaration(func(d *operators.Declaration) { operators.Publishes[fact](d, "rates") })
	publishOther := declaration(func(d *operators.Declaration) { operators.Publishes[operators.Field](d, "rates") })
	for want, publishers := range map[string][]declaration{
		"p0/broadcast:rates":        {publish},
		"nothing publishes it":      nil,
		"both p0 and p1 publish it": {publish, publish},
		"reads *topology_test.fact, but p0 publishes *operators.Field": {publishOther},
	} {
		b := topology.New("rates")
		var rates operators.Broadcast[fact]
		topology.Add(b, "reader", declaration(func(d *operators.Declaration) { rates = operators.Reads[fact](d, "rates") }))
		for i, p := range publishers {
			topology.Add(b, fmt.Sprint("p", i), p)
		}
		if _, err := b.Build(); !strings.Contains(fmt.Sprint(err, rates.Table), want) {
			t.Errorf("Build with %d publishers = %v, reading %v; want %s", len(publishers), err, rates.Table, want)
		}
	}
}

// attached is a relay whose ports name their topics.
type attached struct{ relay }

func (a *attached) Declare(d *operators.Declaration) {
	a.relay.Declare(d)
	a.In.Source = &operators.Source{Topic: "own-in", Key: func(e state.Visitable) string { return e.(*fact).Key }, Idempotent: true}
	a.In.Since = 3
	a.Out.Sink = &operators.Sink{Topic: "own-out", Conflated: true}
}

func TestAttachTakesTheTopicsOfPorts(t *testing.T) {
	b := topology.New("attached")
	a := topology.Attach(b, "a", &attached{})
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	if in := plan.Input("told"); in.Topic != "own-in" || in.Key(&fact{"k"}) != "k" || !in.Idempotent || in.Facts || in.Since != 3 {
		t.Errorf("input = %+v; want what its port says", in)
	}
	if sink := plan.SinkOf(a.Out.OutPort); sink.Topic != "own-out" || !sink.Conflated || sink.Indexed {
		t.Errorf("sink = %+v; want what its port says", sink)
	}
}

func TestAddLeavesTheTopicsToThePlan(t *testing.T) {
	b := topology.New("added")
	a := topology.Add(b, "a", &attached{})
	topology.Source(b, "in", a.In, key)
	topology.Sink(b, a.Out, "out")
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	wantTopics := "[{dead-letters false false false false false false} {in true false false false false false} " +
		"{out false false false false false false}]"
	if got, want := fmt.Sprint(plan.Topics), wantTopics; got != want {
		t.Errorf("topics = %s; want %s", got, want)
	}
}

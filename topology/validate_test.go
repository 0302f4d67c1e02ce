package topology_test

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

type fact struct{ Key string }

func (f *fact) Visit(v state.Visitor) { v.String("key", &f.Key) }

// relay takes facts and passes them on.
type relay struct {
	In    operators.In[fact]
	Out   operators.Out[fact]
	Reply operators.Out[fact]
	Rates operators.Broadcast[fact]
	Own   operators.Publication[fact]
	event bool // with an event timer
	topic bool // its clock is that of its topics
	loose bool // with a table that may grow for ever
	asks  bool // the input is a request, answered on Reply
}

func (r *relay) Declare(d *operators.Declaration) {
	handle := func(operators.Context, *fact) error { return nil }
	r.Out = operators.Emits[fact](d, "passed")
	if r.asks {
		r.Reply = operators.Emits[fact](d, "replied")
		r.In = operators.OnRequest(d, "told", handle, r.Reply, func(f *fact, _ string) (string, *fact) { return f.Key, f })
	} else {
		r.In = operators.On(d, "told", handle)
	}
	if r.event {
		operators.OnTimer(d, "settle", operators.EventClock, func(operators.Context, string) error { return nil })
	}
	if r.topic {
		operators.ReadsWatermarkOfInput(d)
	}
	if r.loose {
		operators.Keeps[fact](d, "loose")
	}
	operators.Keeps[fact](d, "bound", operators.MaxRows(1))
}

func key(f *fact) string { return f.Key }

func TestBuildReportsEveryFault(t *testing.T) {
	b := topology.New("broken")
	a := topology.Add(b, "a", &relay{event: true, loose: true})
	c := topology.Add(b, "b", &relay{})
	topology.Add(b, "c", &relay{})
	topology.Add(b, "a", &relay{})
	topology.Source(b, "in", a.In, key)
	topology.Source(b, "in", a.In, key)
	topology.Connect(b, a.Out, c.In)
	topology.Connect(b, a.Out, c.In)
	topology.Connect(b, c.Out, a.In)
	topology.Sink(b, a.Out, "in")
	topology.Connect(b, operators.Out[fact]{}, a.In)
	_, err := b.Build()
	var invalid *topology.Invalid
	if !errors.As(err, &invalid) {
		t.Fatalf("Build() = %v; want an *Invalid", err)
	}
	for _, want := range []string{
		`stage "a": added twice`,
		`event type "told": has two sources`,
		`topic "in": is both an input and an output`,
		"port a>passed: connected twice to b<told",
		"port c<told: nothing feeds it",
		"port c>passed: leads nowhere",
		"table a/loose: has neither a row limit nor a lifetime",
		"timer a@settle: event timers on a cycle never fire",
		"connection with an undeclared port",
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("Build() does not report %q:\n%v", want, err)
		}
	}
}

func TestSecondSourceAdvisesSharing(t *testing.T) {
	b := topology.New("shared")
	first, second := topology.Add(b, "a", &relay{}), topology.Add(b, "b", &relay{})
	topology.Source(b, "in", first.In, key)
	topology.Source(b, "in", second.In, key)
	_, err := b.Build()
	if err == nil || !strings.Contains(err.Error(), "stream.ToPort") || strings.Contains(err.Error(), "nothing feeds it") {
		t.Errorf("Build() = %v; want advice to share a stream, and none to add a source", err)
	}
}

func TestClocks(t *testing.T) {
	b := topology.New("chain")
	a := topology.Add(b, "a", &relay{})
	c := topology.Add(b, "b", &relay{asks: true})
	d := topology.Add(b, "c", &relay{event: true})
	topology.Source(b, "in", a.In, key)
	topology.Connect(b, a.Out, c.In)
	topology.Connect(b, c.Out, d.In)
	topology.Connect(b, c.Reply, a.In) // an answer: neither a path nor a cycle
	topology.Connect(b, d.Out, a.In, topology.Aside())
	topology.Sink(b, d.Out, "out")
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	for stage, depth := range map[string]int{"a": 1, "b": 2, "c": 3} {
		s := p.Stage(stage)
		if s.Depth != depth || len(s.Topics) != 1 || s.Topics[0] != "in" {
			t.Errorf("stage %s: depth %d, topics %v; want %d, [in]", stage, s.Depth, s.Topics, depth)
		}
	}
	if got := len(p.Topics); got != 3 || p.Topics[0].Alias != topology.DeadLetterTopic {
		t.Errorf("topics = %+v; want dead-letters, in, out", p.Topics)
	}
	if p.In(d.In.ID) != d.In.InPort || p.Input("told").Port != a.In.InPort || len(p.Targets(a.Out.OutPort)) != 1 {
		t.Errorf("look-ups do not find what was declared")
	}
	for _, want := range []string{"t_in -- told --> s_a", "s_a -- passed --> s_b", "s_c -- passed --> t_out"} {
		if !strings.Contains(p.Mermaid(), want) {
			t.Errorf("Mermaid() lacks %q:\n%s", want, p.Mermaid())
		}
	}
}

// A stage that makes good what comes late has the clock of its topics, deep on a cycle as it
// may lie.
func TestClockOfTopics(t *testing.T) {
	b := topology.New("cycle")
	a, c := topology.Add(b, "a", &relay{}), topology.Add(b, "b", &relay{})
	d := topology.Add(b, "c", &relay{topic: true})
	topology.Source(b, "in", a.In, key)
	topology.Connect(b, a.Out, c.In)
	topology.Connect(b, c.Out, d.In)
	topology.Connect(b, d.Out, d.In)
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	if s := p.Stage("c"); s.Depth != 1 || len(s.Topics) != 1 || !s.HasClock() {
		t.Errorf("depth %d, topics %v, clock %t; want 1, [in], true", s.Depth, s.Topics, s.HasClock())
	}
}

// A stage may offer answers that no other stage of the plan wants.
func TestBuildAllowsIdleRequests(t *testing.T) {
	b := topology.New("idle")
	a := topology.Add(b, "a", &relay{asks: true})
	topology.Sink(b, a.Out, "out")
	if _, err := b.Build(); err != nil {
		t.Errorf("Build() = %v; want no fault", err)
	}
}

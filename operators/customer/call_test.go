package customer_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// probe is an operator whose handler is set by the test.
type probe struct {
	in        operators.In[operators.Field]
	rows      operators.Table[operators.Field]
	published operators.Publication[operators.Field]
	broadcast operators.Broadcast[operators.Field]
	handle    func(c operators.Context)
}

func (p *probe) Declare(d *operators.Declaration) {
	p.in = operators.On(d, "probed", func(c operators.Context, _ *operators.Field) error {
		p.handle(c)
		p.handle = nil
		return nil
	})
	p.rows = operators.Keeps[operators.Field](d, "rows", operators.MaxRows(9))
	p.published = operators.Publishes[operators.Field](d, "shared")
	p.broadcast = operators.Reads[operators.Field](d, "shared")
}

// probeHost runs a probe in a new cluster.
type probeHost struct {
	*probe
	t         *testing.T
	send      func()
	backlog   state.Time
	forgotten map[string]int
}

func startProbe(t *testing.T, engine string) *probeHost {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	b := topology.New("probe")
	h := &probeHost{probe: topology.Attach(b, "probe", &probe{}), t: t}
	topology.Source(b, "in", h.in, func(*operators.Field) string { return "key" })
	plan, err := b.Build()
	check(err)
	if engine == "network" {
		n := operatortest.NewNetwork(plan, 1)
		n.FoundedAt, h.forgotten = feature.Newest, n.Forgotten
		h.send = func() { n.Deliver("probed", &operators.Field{}) }
		return h
	}
	rig, err := operatortest.NewRig(plan, 20_000*state.Day)
	check(err)
	check(rig.MarkNewCluster())
	h.backlog, h.forgotten = state.Hour, rig.Forgotten
	rig.SetPresent(rig.Now() + h.backlog)
	h.send = func() {
		_, err := rig.Tell("probed", &operators.Field{}, operatortest.Envelope{})
		check(err)
	}
	return h
}

func (h *probeHost) call(handle func(c operators.Context)) {
	h.handle = handle
	h.send()
	if h.handle != nil {
		h.t.Fatal("the handler did not finish")
	}
}

type wrapping struct {
	name  string
	isDry bool
	wrap  func(c operators.Context) operators.Context
}

func wrapInMeter(c operators.Context) operators.Context {
	metered, _ := customer.NewMeter(c)
	return metered
}

// Every context gives an operator the same facts and rows. The test is here because the meter is private.
func TestContextsConform(t *testing.T) {
	for _, engine := range []string{"core", "network"} {
		for _, w := range []wrapping{
			{"bare", false, func(c operators.Context) operators.Context { return c }},
			{"meter", false, wrapInMeter},
			{"two meters", false, func(c operators.Context) operators.Context { return wrapInMeter(wrapInMeter(c)) }},
			{"dry run", true, func(c operators.Context) operators.Context { return operators.NewDryRun(c, 0) }},
			{"overlay between meters", true, func(c operators.Context) operators.Context {
				return wrapInMeter(operators.NewOverlay(wrapInMeter(c), 0))
			}},
		} {
			t.Run(engine+"/"+w.name, func(t *testing.T) {
				h := startProbe(t, engine)
				h.checkFacts(w)
				h.checkVersions(w)
				h.checkRows(w)
			})
		}
	}
}

func (h *probeHost) checkFacts(w wrapping) {
	backlog, forgotten := h.backlog, 3
	if w.isDry { // it runs at the present, and has no effects
		backlog, forgotten = 0, 0
	}
	h.call(func(own operators.Context) {
		c := w.wrap(own)
		got := []any{operators.LevelOf(c), operators.IsFoundedSince(c, feature.FoundingLevel), operators.Present(c),
			operators.Backlog(c), operators.IsReplay(c)}
		want := []any{uint8(feature.Newest), true, own.LogTime() + h.backlog, backlog, false}
		if !slices.Equal(got, want) {
			h.t.Errorf("level, founded, present, backlog, replay = %v; want %v", got, want)
		}
		operators.CountForgotten(c, "probes", 3)
	})
	if got := h.forgotten["probes"]; got != forgotten {
		h.t.Errorf("%d forgotten things were counted; want %d", got, forgotten)
	}
}

func (h *probeHost) checkVersions(w wrapping) {
	var all operators.BroadcastVersion
	var one operators.TableVersion
	for i, want := range []bool{true, false, true, false} {
		h.call(func(own operators.Context) {
			c := w.wrap(own)
			got := [2]bool{all.Update(c), one.Update(c, h.broadcast.ReadPort)}
			if got != [2]bool{want, want} {
				h.t.Errorf("call %d: versions changed = %v; want %t", i, got, want)
			}
			if i == 1 {
				h.published.Publish(own, "p1", operators.Field{})
			}
		})
	}
}

func (h *probeHost) checkRows(w wrapping) {
	h.call(func(c operators.Context) {
		if h.rows.HasRows(w.wrap(c)) {
			h.t.Error("an empty table has rows")
		}
		for _, row := range []string{"a2", "b", "a1"} {
			h.rows.Set(c, row, operators.Field{})
		}
	})
	h.call(func(own operators.Context) {
		c := w.wrap(own)
		first, _ := h.broadcast.First(c, "p")
		if rows := h.rows.Keys(c, "a"); !slices.Equal(rows, []string{"a1", "a2"}) || !h.rows.HasRows(c) || first != "p1" {
			h.t.Errorf("rows = %v, first broadcast row = %q; want a1, a2 and p1", rows, first)
		}
		if empty := operators.NewEmptyOverlay(c, 0); h.rows.HasRows(empty) || len(h.rows.Keys(empty, "")) > 0 {
			h.t.Error("an empty overlay sees stored rows")
		}
		metered, work := customer.NewMeter(c)
		h.rows.Keys(metered, "")
		if *work != 3 {
			h.t.Errorf("the meter counted %d of 3 listed rows", *work)
		}
		if w.isDry {
			return
		}
		if keys := operators.EngineOf(c).ListKeys("probe", "", 9); !slices.Equal(keys, []string{"key"}) {
			h.t.Errorf("ListKeys = %v; want key", keys)
		}
	})
}

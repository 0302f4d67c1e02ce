package leader

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// weighed is a payload with a field of level 4, and the decoder of it.
type weighed struct{ decimals, quantity int64 }

func (w *weighed) Visit(v state.Visitor) {
	if v.Level() >= 4 {
		v.Int("decimals", &w.decimals)
	}
	v.Int("quantity", &w.quantity)
}

func (w *weighed) Decode(_ string, _ *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	emit(operators.Event{Type: "weighed", Payload: state.Nested{Value: w}})
	return operators.Mark{}
}

func TestLaterFieldsAreRejected(t *testing.T) {
	for _, tt := range []struct {
		level    uint64
		decimals int64
		want     bool
	}{{1, 3, true}, {3, 3, true}, {3, 0, false}, {4, 3, false}} {
		l := newTestLeadership(func(_ *Config, s *Start) { s.Level = tt.level })
		w := &weighed{tt.decimals, 1500}
		p, id := part("sales", 0)
		l.Intake.AddSource(p, id, 0, false)
		l.Intake.TakeActions(sec(0))
		l.Intake.AddBatch(DecodeFetch(w, "", &connectors.Fetch{Partition: id, Position: 1, Stable: 1, Records: make([]connectors.RawRecord, 1)}), sec(0))
		queueCommand(l.Proposer, &core.Command{Event: operators.Event{Payload: state.Nested{Value: w}}})
		l.Proposer.QueueControl(&core.Control{Kind: core.ControlRedrive, Event: &operators.Event{Payload: state.Nested{Value: w}}})
		items := l.Proposer.NextEntry(sec(0)).Items
		for i, e := range []operators.Event{*items[0].Control.Event, items[1].Range.Events[0], items[2].Command.Event} {
			if r := e.Reject; (r != nil) != tt.want || r != nil && (r.Code != operators.CodeLevelNeeded || r.Fields[0].Value != "decimals") {
				t.Errorf("%+v: item %d has reject %+v", tt, i, r)
			}
		}
	}
}

func TestFirstEventWaitsForFoundingLevel(t *testing.T) {
	l := newTestLeadership(func(c *Config, s *Start) { c.Level, s.Level = core.Level, core.FirstLevel })
	queueCommand(l.Proposer, &core.Command{Event: operators.Event{Payload: state.Nested{Value: &weighed{3, 1500}}}})
	raise := l.Proposer.NextEntry(sec(0))
	if len(raise.Items) != 1 || raise.Items[0].Control.Level != core.Level {
		t.Fatalf("first entry = %+v; want only the raise", raise.Items)
	}
	l.HandleApplied(Applied{Own: true, Output: &core.Output{Time: raise.Time, Level: core.Level}})
	if e := l.Proposer.NextEntry(sec(1)); e == nil || e.Level != core.Level || e.Items[len(e.Items)-1].Command.Event.Reject != nil {
		t.Errorf("second entry = %+v; want the command, at the newest level", e)
	}
}

type scale struct{ weighed operators.In[weighed] }

func (s *scale) Declare(d *operators.Declaration) {
	s.weighed = operators.On(d, "weighed", func(operators.Context, *weighed) error { return nil })
}

func TestLaterTypesAreRejected(t *testing.T) {
	for _, tt := range []struct {
		level uint64
		older string
		want  bool
	}{{1, "other", true}, {4, "other", true}, {5, "other", false}, {4, "weighed", false}} {
		b := topology.New("test")
		topology.InputsSince(b, 5, tt.older)
		topology.Source(b, "sales", topology.Add(b, "scale", &scale{}).weighed, func(*weighed) string { return "k" })
		plan, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		l := newTestLeadership(func(c *Config, s *Start) { c.Plan, s.Level = plan, tt.level })
		p, id := part("sales", 0)
		l.Intake.AddSource(p, id, 0, false)
		l.Intake.TakeActions(sec(0))
		l.Intake.AddBatch(DecodeFetch(&weighed{}, "", &connectors.Fetch{Partition: id, Position: 1, Stable: 1, Records: make([]connectors.RawRecord, 1)}), sec(0))
		queueCommand(l.Proposer, &core.Command{Event: operators.Event{Type: "weighed", Payload: state.Nested{Value: &weighed{}}}})
		items := l.Proposer.NextEntry(sec(0)).Items
		for i, e := range []operators.Event{items[0].Range.Events[0], items[1].Command.Event} {
			if r := e.Reject; (r != nil) != tt.want || r != nil && (r.Code != operators.CodeLevelNeeded || e.Payload.Value != nil) {
				t.Errorf("%+v: item %d has reject %+v", tt, i, r)
			}
		}
	}
}

// boxed has a last field of level 4.
type boxed struct{ quantity, boxes int64 }

func (b *boxed) Visit(v state.Visitor) {
	if v.Int("quantity", &b.quantity); v.Level() >= 4 {
		v.Int("boxes", &b.boxes)
	}
}

type packer struct{ boxed operators.In[boxed] }

func (p *packer) Declare(d *operators.Declaration) {
	p.boxed = operators.On(d, "boxed", func(operators.Context, *boxed) error { return nil })
}

func TestLaterFieldsOfForwardedCommandsAreRejected(t *testing.T) {
	b := topology.New("test")
	topology.Source(b, "sales", topology.Add(b, "packer", &packer{}).boxed, func(*boxed) string { return "k" })
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	for boxes := range int64(2) {
		l := newTestLeadership(func(c *Config, s *Start) { c.Plan, s.Level = plan, 3 })
		raw, err := l.Proposer.codec.Append(nil, core.Level, &boxed{12, boxes})
		if err != nil {
			t.Fatal(err)
		}
		queueCommand(l.Proposer, &core.Command{Event: operators.Event{Type: "boxed", Payload: state.Nested{Raw: raw}}})
		if e := l.Proposer.NextEntry(sec(0)).Items[0].Command.Event; (e.Reject != nil) != (boxes > 0) {
			t.Errorf("%d boxes: reject = %+v", boxes, e.Reject)
		}
	}
}

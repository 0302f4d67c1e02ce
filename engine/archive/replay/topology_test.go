package replay_test

import (
	"testing"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// note is the only event of a topology that knows nothing of restores. An empty text erases the person.
type note struct{ Person, Text string }

func (n *note) Visit(v state.Visitor) {
	v.String("person", &n.Person)
	v.String("text", &n.Text)
}

func (n *note) Erases(key string) (name string, erases bool) { return key, n.Text == "" }

type notebook struct {
	written, echoed operators.In[note]
	echo            operators.Out[note]
	notes           operators.Table[note]
}

func (b *notebook) Declare(d *operators.Declaration) {
	b.notes = operators.Keeps[note](d, "notes", operators.MaxRows(10))
	b.echo = operators.Emits[note](d, "echo")
	b.written = operators.On(d, "note", b.takeNote)
	b.echoed = operators.On(d, "echo", b.takeNote)
}

func (b *notebook) takeNote(c operators.Context, n *note) error {
	switch n.Text {
	case "":
		b.notes.DeletePrefix(c, "")
	case "!!!", "!!": // more than a million calls, which halt the group
		shorter := &note{n.Person, n.Text[1:]}
		for range 1000 {
			b.echo.Emit(c, n.Person, shorter)
		}
	case "!":
	default:
		b.notes.Set(c, n.Text, *n)
	}
	return nil
}

func newNotebook(t *testing.T) *shop {
	t.Helper()
	b := topology.New("notebook")
	stage := topology.Add(b, "notes", &notebook{})
	topology.Source(b, "notes", stage.written, func(n *note) string { return n.Person })
	topology.Connect(b, stage.echo, stage.echoed)
	plan, err := b.Build()
	check(t, err)
	s := newEmptyShop(t, core.ClockWall, plan)
	s.control(*core.NewFoundingRaise(core.Level))
	return s
}

func TestErasureOfAnotherTopology(t *testing.T) {
	s := newNotebook(t)
	s.submit("app", "note", &note{"ann", "old-1"})
	before := s.now
	s.submit("app", "note", &note{"ann", "old-2"})
	s.submit("app", "note", &note{"ann", ""})
	s.submit("app", "note", &note{"ann", "new"})
	for _, to := range []state.Time{before, s.now} {
		restored, _ := s.restore(to, replay.Continuation{})
		if rows := restored.findRows("ann"); len(rows) != 1 || len(restored.findRows("new")) != 1 {
			t.Errorf("rows at %s = %q; want only the new one", to, rows)
		}
	}
	restored, _ := s.restore(before, replay.Continuation{StateOnly: true})
	if rows := restored.findRows("ann"); len(rows) > 0 {
		t.Errorf("state only: rows = %q; want none", rows)
	}
}

func TestRedoSkipsWhatHalts(t *testing.T) {
	tier.Require(t, tier.CI)
	s := newNotebook(t)
	to, group := s.now, int(s.parts[0].Config.ShardOf("notes", "ann"))%groups
	s.apply(group, core.Item{Command: &core.Command{Event: s.newEvent("app", "note", &note{"ann", "!!!"})}},
		core.Item{Command: &core.Command{Event: s.newEvent("app", "note", &note{"ann", "held"})}})
	restored, report := s.restore(to, replay.Continuation{})
	if report.Skipped != 1 || report.DeadLetters != 1 || len(restored.findRows("held")) != 1 {
		t.Errorf("%+v leaves %q; want one skip, and the command behind it", report, restored.findRows("ann"))
	}
}

package group

import (
	"context"
	"errors"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

func TestHaltAndSkip(t *testing.T) {
	b := &broker{}
	cfg := config(t, t.TempDir(), b)
	r := start(t, cfg)
	r.add("1", "a", 1)
	bad := &core.Entry{Level: r.Level(), Items: []core.Item{{Ack: &core.Ack{Shard: 3, Through: 99}}}}
	data, err := cfg.Core.Codec.Append(nil, uint8(bad.Level), bad)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.raft.Apply(data, 0).Error(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "halt", func() bool { return r.Halted() && !r.Leading() })
	if _, err := r.submit("2", "a", 1); !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("Submit to a halted group = %v; want %v", err, connectors.ErrUnavailable)
	}
	if err := r.TakeSnapshot(); err == nil {
		t.Error("a halted group took a snapshot")
	}
	r.mustEnd()

	r = start(t, config(t, cfg.Dir, b))
	eventually(t, "halt after a restart", r.Halted)
	s, err := r.Status(context.Background())
	if err != nil || s.Halted == "" {
		t.Fatalf("Status = %+v, %v; want a halt", s, err)
	}
	halt := r.core.Halted()
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	if err := r.SkipMessage(ctx, halt.Index, halt.Message+1); !errors.Is(err, connectors.ErrNotFound) {
		t.Errorf("Skip of another message = %v; want %v", err, connectors.ErrNotFound)
	}
	if err := r.SkipMessage(ctx, halt.Index, halt.Message); err != nil {
		t.Fatal(err)
	}
	eventually(t, "leader after the skip", r.Leading)
	r.add("2", "a", 1)
	expectTotals(t, b, "a", 2)
	r.mustEnd()
}

func TestRejectedBecomesDeadLetter(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	reply, err := r.submit("1", "a", -1)
	if err != nil || reply.Outcome != core.OutcomeDeadLetter || reply.Code != "negative" || reply.DeadLetter == "" {
		t.Errorf("Submit = %+v, %v; want a dead letter", reply, err)
	}
	r.mustEnd()
}

// An ignored command never becomes a dead letter: it is refused until it can be counted.
func TestIgnoredCommand(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	page := operators.Event{Source: "api", ID: "1", Type: "page", Reject: &operators.Reject{Code: operators.CodeIgnored}}
	if reply, err := r.SubmitEvent(t.Context(), page, false); err != nil || reply.Outcome != core.OutcomeRefused {
		t.Errorf("at the first level = %+v, %v; want refused", reply, err)
	}
	if _, err := r.SubmitControl(t.Context(), core.Control{Kind: core.ControlRaise, Level: feature.IgnoredEvents}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "an ignored page", func() bool {
		reply, err := r.SubmitEvent(t.Context(), page, false)
		return err == nil && reply.Outcome == core.OutcomeIgnored
	})
	r.mustEnd()
}

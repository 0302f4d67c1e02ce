package leader

import (
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
)

// newOrdering returns a leadership whose plan has an input that waits for a backlog, and a
// function that sends one.
func newOrdering(t *testing.T) (r *reading, send func(now float64) *error) {
	plan, err := countertest.Plan()
	if err != nil {
		t.Fatal(err)
	}
	input := plan.Input("added")
	input.AfterBacklog = true
	r = newReading(func(cfg *Config, _ *Start) { cfg.Plan = plan }, "stock")
	return r, func(now float64) *error {
		refusal := new(error)
		r.Proposer.QueueCommand(&core.Command{Event: operators.Event{ID: "order", Type: input.Type}}, sec(now), func(why error) { *refusal = why })
		return refusal
	}
}

func TestOrderWaitsForBacklog(t *testing.T) {
	r, send := newOrdering(t)
	refusal := send(100)
	queueCommand(r.Proposer, command("other"))
	expect(t, "before Kafka has answered", r.drain(100), "other")
	r.answer("stock", 101, 0, 20)
	expect(t, "then", r.drain(101), "stock@20 order")
	expectError(t, "refusal", *refusal, nil)
}

func TestOrderIsRefusedBehindLongBacklog(t *testing.T) {
	r, send := newOrdering(t)
	r.answer("stock", 100, 1, 20)
	refusal := send(100)
	expect(t, "events", r.drain(101.9), "stock@20")
	expectError(t, "refusal within the wait", *refusal, nil)
	expect(t, "events", r.drain(102), "")
	expectError(t, "refusal", *refusal, connectors.ErrCatchingUp)
}

func TestOrderIsDecidedWhileKafkaIsAway(t *testing.T) {
	r, send := newOrdering(t)
	r.answer("stock", 1, 0)
	r.drain(3)
	send(3)
	expect(t, "after the wait", r.drain(5), "order")
	r.drain(13)
	send(13)
	expect(t, "once Kafka is given up on", r.drain(13), "order")
}

func TestCatchUpIsDescribed(t *testing.T) {
	r := newReading(nil, "stock")
	r.answer("stock", 100, 8, 20, 30)
	r.drain(100)
	want := connectors.CatchUp{Reached: sec(30), Records: 8, Estimate: 4 * time.Second}
	if got := r.DescribeCatchUp(sec(101)); got == nil || *got != want {
		t.Errorf("catch-up = %+v; want %+v", got, want)
	}
	r.answer("stock", 102, 0, 40, 41, 42, 43, 44, 45, 46, 47)
	r.drain(102)
	if got := r.DescribeCatchUp(sec(102)); got != nil {
		t.Errorf("catch-up at the end = %+v; want none", got)
	}
}

func TestPauseRefusesCommandsThatCameWhileItWasCommitted(t *testing.T) {
	r, send := newOrdering(t)
	r.Proposer.QueueControl(&core.Control{Kind: core.ControlPause})
	if r.Proposer.NextEntry(sec(100)) == nil {
		t.Fatal("the pause is not proposed")
	}
	var queued error
	r.Proposer.QueueCommand(command("other"), sec(100), func(why error) { queued = why })
	waiting := send(100)
	r.HandleApplied(Applied{Own: true, Output: &core.Output{Paused: true}})
	r.Proposer.NextEntry(sec(100))
	expectError(t, "refusal of the queued one", queued, connectors.ErrUnavailable)
	expectError(t, "refusal of the one behind the backlog", *waiting, connectors.ErrUnavailable)
	r.HandleApplied(Applied{Output: &core.Output{}})
	expect(t, "after the pause", r.drain(200), "")
}

package node

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
)

func TestFollowerShowsAndDismissesDeadLetter(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	follower, ctx := r.nodes[r.follower()], patient(t)
	failed, err := follower.Submit(ctx, countertest.Event("1", "a", -5), false)
	if err != nil || failed.Outcome != core.OutcomeDeadLetter {
		t.Fatalf("Submit = %+v, %v; want a dead letter", failed, err)
	}
	letter, err := follower.DeadLetter(ctx, failed.DeadLetter)
	if added, ok := letter.Payload.Value.(*countertest.Added); err != nil || !ok || added.Name != "a" {
		t.Errorf("DeadLetter = %+v, %v; want the decoded event", letter, err)
	}
	if reply, err := follower.DismissLetter(ctx, letter.ID); err != nil || reply.Outcome != core.OutcomeApplied {
		t.Errorf("DismissLetter = %+v, %v; want it applied", reply, err)
	}
	if _, err := follower.DeadLetter(ctx, letter.ID); !errors.Is(err, connectors.ErrNotFound) {
		t.Errorf("DeadLetter after its dismissal = %v; want %v", err, connectors.ErrNotFound)
	}
	reply, err := follower.DismissLetter(ctx, letter.ID)
	if err != nil || reply.Code != core.CodeDeadLetterUnknown || reply.Detail == "" {
		t.Errorf("second DismissLetter = %+v, %v; want %s, explained", reply, err, core.CodeDeadLetterUnknown)
	}
	r.same()
}

func TestDismissNeedsItsFeatureLevel(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	cfg.MaxLevel = feature.DismissedLetters - 1
	r := start(t, cfg)
	r.ready()
	ctx := patient(t)
	failed, err := r.Submit(ctx, countertest.Event("1", "a", -5), false)
	if err != nil {
		t.Fatal(err)
	}
	reply, err := r.DismissLetter(ctx, failed.DeadLetter)
	if err != nil || reply.Code != operators.CodeLevelNeeded || !strings.Contains(reply.Detail, "cluster upgrade") {
		t.Errorf("DismissLetter = %+v, %v; want the advice to upgrade", reply, err)
	}
	if _, err := r.DeadLetter(ctx, failed.DeadLetter); err != nil {
		t.Errorf("DeadLetter = %v; want it kept", err)
	}
	r.mustEnd()
}

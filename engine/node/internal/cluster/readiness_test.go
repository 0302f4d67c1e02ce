package cluster

import (
	"errors"
	"testing"

	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
)

func TestWhyNotReady(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	dir := nodetest.OpenMember(t, cfg)
	rd := &Readiness{cfg: cfg, dir: dir, gate: roster.NewGate(), replicas: replica.NewSet(cfg, dir)}
	expect := func(want string) {
		t.Helper()
		if got := rd.WhyNotReady(); got != want {
			t.Errorf("whyNotReady() = %q; want %q", got, want)
		}
	}
	expect(roster.WaitingForInit)
	rd.gate.SetReason("no answer")
	expect("no answer")
	rd.gate.Open()
	expect("group 0 is being opened")
	rd.replicas.Slots()[0].MarkDamaged(errors.New("its files are gone"))
	expect("group 0 is damaged on this node: asking the other members")
}

package node

import (
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/testing/tier"
)

func healingSoon(_ int, cfg *Config) {
	cfg.Groups, cfg.ReplicationFactor, cfg.HealAfter = 2, 3, time.Second
}

func (r *rig) awaitAbsence(node, stage string) {
	r.t.Helper()
	eventually(r.t, node+" is "+stage, func() bool {
		list := r.nodes[0].layoutController.DescribeLayout().Absences
		return len(list) == 1 && list[0].Node == node && list[0].Stage == stage
	})
}

func TestNodeThatIsAddedReplacesALostOne(t *testing.T) {
	r := newRig(t, 4, healingSoon)
	r.foundOn(3)
	total := r.submitEverywhere("before")
	r.stop(2)
	r.cfgs[2].Dir, r.cfgs[2].Groups = t.TempDir(), 1 // it answers, but has lost its data and does not fit any more
	r.start(2)
	r.awaitAbsence("n3", connectors.AbsenceBlocked)
	if lost := r.nodes[0].layoutController.CountLostReplicas(); lost != 2 {
		t.Errorf("CountLostReplicas() = %d; want 2", lost)
	}
	r.addHolder(3)
	r.awaitAbsence("n3", connectors.AbsenceHealed)
	r.stop(2)
	r.stop(1) // the groups now depend on their new replicas
	total += r.submitEverywhere("healed")
	r.expectEverywhere(total)
}

func TestHealingGoesAroundACopyThatHangs(t *testing.T) {
	tier.Require(t, tier.Full) // it takes ten seconds, and its parts have tests of their own
	r := newRig(t, 5, healingSoon)
	openStore := r.cfgs[3].OpenStore
	r.cfgs[3].OpenStore = func(o StoreOptions) (group.Store, error) {
		<-t.Context().Done()
		return openStore(o)
	}
	r.foundOn(3)
	r.stop(2)
	for _, n := range r.nodes[:2] {
		n.layoutController.TestingSetStallAfter(2 * time.Second)
	}
	r.awaitAbsence("n3", connectors.AbsenceBlocked)
	r.addHolder(3)
	for _, n := range r.nodes[:2] {
		eventually(t, "the status names the copy", func() bool {
			m := n.layoutController.DescribeLayout().Move
			return m != nil && strings.Contains(m.Waiting, "the copy to node n4 has stalled")
		})
	}
	r.addHolder(4)
	r.awaitAbsence("n3", connectors.AbsenceHealed)
}

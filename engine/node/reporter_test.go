package node

import (
	"strings"
	"testing"

	"anabranch.dev/engine/node/internal/supervision"
)

func TestStatusShowsDamage(t *testing.T) {
	n := idleNode(t)
	n.gate.Open()
	n.replicas.Slots()[0].MarkDamaged(supervision.ErrFilesGone)
	s, err := n.Status(t.Context())
	if err != nil || s.Ready || s.Groups[0].Role != "damaged" || !strings.HasPrefix(s.Groups[0].Damaged, supervision.ErrFilesGone.Error()) {
		t.Errorf("Status() = %+v, %v; want not ready, with the damage", s, err)
	}
}

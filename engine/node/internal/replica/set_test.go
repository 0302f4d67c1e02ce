package replica

import (
	"errors"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/nodetest"
)

func TestWithLeaderNeedsAReplica(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	rs := NewSet(cfg, nodetest.OpenMember(t, cfg))
	for id, want := range map[int]error{-1: connectors.ErrNotFound, 0: ErrNotLeader, 1: connectors.ErrNotFound} {
		if err := rs.WithLeader(id, func(*group.Group) error { return nil }); !errors.Is(err, want) {
			t.Errorf("withLeader(%d) = %v; want %v", id, err, want)
		}
	}
}

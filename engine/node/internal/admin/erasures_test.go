package admin

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
)

func TestErasureOfMissingReplicaIsUnknown(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	er := &Erasures{replicas: replica.NewSet(cfg, nodetest.OpenMember(t, cfg))}
	a, err := er.serveProgress(t.Context(), &erasuresRequest{})
	if err != nil || len(a.Replicas) != 1 || a.Replicas[0].State != connectors.ErasureUnknown {
		t.Errorf("serveProgress() = %+v, %v; want one replica in an unknown state", a, err)
	}
}

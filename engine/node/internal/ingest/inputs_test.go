package ingest

import (
	"testing"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// newIdleInputs returns the inputs of a member, with no connection, replica or goroutine.
func newIdleInputs(t *testing.T, cfg *config.Config) *Inputs {
	dir, changes := nodetest.OpenMember(t, cfg), wait.NewNotifier()
	placements, replicas := replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups), replica.NewSet(cfg, dir)
	peers, transport := roster.NewPeers(cfg, dir, changes, placements, replicas), rpc.NewTransport(cfg, dir, replicas)
	router := rpc.NewRouter(cfg, dir, changes, roster.NewGate(), placements, replicas, peers, transport)
	suppliers := rpc.NewSuppliers(cfg, dir, changes, replicas, peers, transport, router)
	kafka, topics := NewKafkaHealth(cfg, changes), NewTopics(cfg, changes, replicas, router)
	open := NewOpenPartitions(cfg, placements, replicas, router)
	return NewInputs(cfg, changes, placements, replicas, peers, open, kafka, topics, NewSummaries(cfg, replicas, router, suppliers, topics),
		NewPoller(cfg, placements, replicas, kafka, topics), NewSideFetcher(cfg, replicas, kafka, topics, open))
}

package cluster

import (
	"cmp"
	"context"
	"fmt"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// Readiness works out whether this node can decide and, if not, why. It only reads other parts.
type Readiness struct {
	cfg      *config.Config
	dir      *datadir.Directory
	changes  *wait.Notifier
	gate     *roster.Gate
	replicas *replica.Set
	peers    *roster.Peers
	router   *rpc.Router
	inputs   *ingest.Inputs
}

// NewReadiness returns the readiness of a node.
func NewReadiness(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, gate *roster.Gate, replicas *replica.Set,
	peers *roster.Peers, router *rpc.Router, inputs *ingest.Inputs,
) *Readiness {
	return &Readiness{cfg: cfg, dir: dir, changes: changes, gate: gate, replicas: replicas, peers: peers,
		router: router, inputs: inputs}
}

// AwaitReady waits until nothing is missing. If ctx ends first, the error says what is.
func (rd *Readiness) AwaitReady(ctx context.Context) error {
	for {
		why := rd.WhyNotReady()
		if why == "" {
			return nil
		}
		if !rd.changes.WaitBriefly(ctx) {
			return fmt.Errorf("not ready: %s: %w", why, ctx.Err())
		}
	}
}

// WhyNotReady returns the first thing that is missing, or "".
func (rd *Readiness) WhyNotReady() string {
	if !rd.gate.IsOpen() {
		return rd.gate.WhyClosed()
	}
	for _, s := range rd.replicas.Slots() {
		if why := rd.whyGroupNotReady(s); why != "" {
			return why
		}
	}
	return rd.inputs.WhyNotReady()
}

// whyGroupNotReady asks only for a leader if the group lives elsewhere, or its replica is moving
// here or away: the node passes its requests on meanwhile.
func (rd *Readiness) whyGroupNotReady(s *replica.Slot) string {
	l, node := rd.dir.Layout(), rd.cfg.ID
	switch {
	case l.Wants(node, s.GroupID()) && !l.IsArriving(node, s.GroupID()):
		return rd.whyReplicaNotReady(s)
	case rd.router.LeaderOf(s.GroupID()) == "":
		return fmt.Sprintf("group %d has no leader", s.GroupID())
	}
	return ""
}

func (rd *Readiness) whyReplicaNotReady(s *replica.Slot) string {
	now := s.LoadState()
	g := now.Group
	switch {
	case now.Suspended:
		return fmt.Sprintf("group %d is suspended on this node until disk space is freed", s.GroupID())
	case g == nil && now.Activity == "":
		return fmt.Sprintf("group %d is being opened", s.GroupID())
	case g == nil:
		return fmt.Sprintf("group %d is damaged on this node: %s", s.GroupID(), now.Activity)
	case g.Err() != nil:
		return fmt.Sprintf("group %d stopped: %v", s.GroupID(), g.Err())
	case g.Halted():
		return fmt.Sprintf("group %d is halted", s.GroupID())
	case g.Leading():
		return ""
	case !g.IsVoter() && s.LoadRecord().Generation != datadir.FoundingGeneration:
		return fmt.Sprintf("group %d has a new replica on this node: %s", s.GroupID(), cmp.Or(now.Activity, "joining"))
	case g.IsReplaying():
		return fmt.Sprintf("group %d is catching up: %d of %d entries", s.GroupID(), g.AppliedIndex(), g.CommitIndex())
	case rd.router.LeaderOf(s.GroupID()) == "":
		return fmt.Sprintf("group %d has no leader", s.GroupID())
	}
	committed, ok := rd.peers.CatchUpIndex(s.GroupID())
	switch applied := g.AppliedIndex(); {
	case !ok:
		return fmt.Sprintf("group %d: the other members are being asked how far they are", s.GroupID())
	case applied < committed:
		return fmt.Sprintf("group %d is catching up: %d of %d entries", s.GroupID(), applied, committed)
	}
	return ""
}

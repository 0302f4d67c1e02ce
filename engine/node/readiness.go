package node

import (
	"cmp"
	"context"
	"fmt"
)

// readiness works out whether this node can decide and, if not, why. It only reads other parts.
type readiness struct {
	dir      *directory
	changes  *notifier
	gate     *gate
	replicas *replicas
	peers    *peers
	router   *router
	inputs   *inputs
}

func (rd *readiness) awaitReady(ctx context.Context) error {
	for {
		why := rd.whyNotReady()
		if why == "" {
			return nil
		}
		if !rd.changes.waitBriefly(ctx) {
			return fmt.Errorf("not ready: %s: %w", why, ctx.Err())
		}
	}
}

// whyNotReady returns the first thing that is missing, or "".
func (rd *readiness) whyNotReady() string {
	if !rd.gate.isOpen() {
		return rd.gate.whyClosed()
	}
	for _, s := range rd.replicas.slots {
		if why := rd.whyGroupNotReady(s); why != "" {
			return why
		}
	}
	return rd.inputs.whyNotReady()
}

// whyGroupNotReady asks only for a leader if the group lives elsewhere, or its replica is moving
// here or away: the node passes its requests on meanwhile.
func (rd *readiness) whyGroupNotReady(s *slot) string {
	l, node := rd.dir.layout(), rd.router.cfg.ID
	switch {
	case l.Wants(node, s.id) && !l.IsArriving(node, s.id):
		return rd.whyReplicaNotReady(s)
	case rd.router.leaderOf(s.id) == "":
		return fmt.Sprintf("group %d has no leader", s.id)
	}
	return ""
}

func (rd *readiness) whyReplicaNotReady(s *slot) string {
	now := s.loadState()
	g := now.group
	switch {
	case g == nil && now.activity == "":
		return fmt.Sprintf("group %d is being opened", s.id)
	case g == nil:
		return fmt.Sprintf("group %d is damaged on this node: %s", s.id, now.activity)
	case g.Err() != nil:
		return fmt.Sprintf("group %d stopped: %v", s.id, g.Err())
	case g.Halted():
		return fmt.Sprintf("group %d is halted", s.id)
	case g.Leading():
		return ""
	case !g.IsVoter() && s.loadRecord().Generation != foundingGeneration:
		return fmt.Sprintf("group %d has a new replica on this node: %s", s.id, cmp.Or(now.activity, "joining"))
	case rd.router.leaderOf(s.id) == "":
		return fmt.Sprintf("group %d has no leader", s.id)
	}
	committed, ok := rd.peers.catchUpIndex(s.id)
	switch applied := g.AppliedIndex(); {
	case !ok:
		return fmt.Sprintf("group %d: the other members are being asked how far they are", s.id)
	case applied < committed:
		return fmt.Sprintf("group %d is catching up: %d of %d entries", s.id, applied, committed)
	}
	return ""
}

package sim

import (
	"slices"

	"anabranch.dev/engine/layout"
)

// hasQuorum reports whether a group can commit. Without a [cluster], one live replica is enough.
func (g *group) hasQuorum() bool { return g.w.cluster == nil || g.isMajorityUp(g.voters) }

func (g *group) isMajorityUp(voters []int) bool {
	up := 0
	for _, node := range voters {
		if r := g.replicaOn(node); r != nil && r.up {
			up++
		}
	}
	return up > len(voters)/2
}

// isServing reports whether the group has a leader that a majority follows.
func (g *group) isServing() bool { return g.leader.isActive() && g.hasQuorum() }

// replicaOn returns the replica whose files are on a node, or nil.
func (g *group) replicaOn(node int) *replica {
	for _, r := range g.replicas {
		if r.id == node {
			return r
		}
	}
	return nil
}

// logEnd is how much of the log the replica has been sent.
func (r *replica) logEnd() int {
	if r.g.w.cluster == nil {
		return len(r.g.log)
	}
	return r.stored
}

// replicateLog sends the log to the live replicas of the configuration.
func (g *group) replicateLog() {
	for _, r := range g.replicas {
		if r.up && g.hasMember(r.id) {
			r.stored = len(g.log)
		}
		r.scheduleApply()
	}
}

func (g *group) hasMember(node int) bool {
	return slices.Contains(g.voters, node) || slices.Contains(g.learners, node)
}

// listCandidates returns the replicas that can win an election: the live voters with the longest log,
// if a majority is up. That log must have every committed entry (V9).
func (g *group) listCandidates() []*replica {
	living := slices.DeleteFunc(slices.Clone(g.replicas), func(r *replica) bool { return !r.up })
	if g.w.cluster == nil {
		return living
	}
	if !g.hasQuorum() {
		return nil
	}
	living = slices.DeleteFunc(living, func(r *replica) bool { return !slices.Contains(g.voters, r.id) || r.stored < len(g.log) })
	if len(living) == 0 {
		g.w.failf("V9: g%d: a majority of the voters %v is up, and none has entry %d", g.id, g.voters, len(g.log))
	}
	return living
}

// stepDown leaves a group without a leader, and drops the proposals in flight.
func (g *group) stepDown() {
	if g.leader != nil {
		g.w.countPath("leader without a majority steps down")
		g.leader.stop()
	}
	g.leader, g.tail = nil, nil
}

// changeVoters commits another configuration, if a majority of it is up.
func (g *group) changeVoters(voters []int) bool {
	if !g.isMajorityUp(voters) {
		return false
	}
	g.w.tracef("g%d: the voters are %v", g.id, voters)
	g.voters = voters
	g.replicateLog()
	return true
}

// reconcileMembers makes one change of the configuration, as a group's leader does in engine/node.
func (g *group) reconcileMembers(l *layout.Layout) {
	w := g.w
	if !l.Wants(nodeName(g.leader.r.id), g.id) {
		w.countPath("leader hands over before it leaves")
		g.electLeader()
		return
	}
	for _, node := range slices.Concat(g.voters, g.learners) {
		switch {
		case l.Wants(nodeName(node), g.id):
		case slices.Contains(g.learners, node):
			g.learners = withoutNode(g.learners, node)
			return
		case g.changeVoters(withoutNode(g.voters, node)):
			w.countPath("voter removed")
			return
		}
	}
	for _, r := range g.replicas {
		switch {
		case !r.up || !l.Wants(nodeName(r.id), g.id) || slices.Contains(g.voters, r.id):
		case !slices.Contains(g.learners, r.id):
			w.tracef("g%d r%d joins without a vote", g.id, r.id)
			g.learners = append(g.learners, r.id)
			if w.rng.IntN(2) == 0 && !w.isDisabled(Installs) {
				w.countPath("new replica is sent a snapshot")
				r.installSnapshot()
			} else {
				w.countPath("new replica is sent the log")
			}
			return
		case r.applied == len(g.log) && g.changeVoters(append(slices.Clone(g.voters), r.id)):
			w.countPath("new replica promoted")
			g.learners = withoutNode(g.learners, r.id)
			return
		}
	}
}

func withoutNode(nodes []int, node int) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return n == node })
}

func (g *group) describeMembers() (c layout.Configuration) {
	for _, node := range g.voters {
		c.Voters = append(c.Voters, nodeName(node))
	}
	for _, node := range g.learners {
		c.Nonvoters = append(c.Nonvoters, nodeName(node))
	}
	return c
}

// checkRedundancy checks that no move costs a group a copy, or lets one more failure stop it (V17).
func (g *group) checkRedundancy() {
	copies, factor := 0, g.w.cfg.Replicas
	for _, node := range g.voters {
		if g.replicaOn(node) != nil {
			copies++
		}
	}
	switch {
	case copies < factor:
		g.w.failf("V17: g%d has %d voters with files, and the factor is %d", g.id, copies, factor)
	case copies-(factor-1)/2 <= len(g.voters)/2:
		g.w.failf("V17: g%d would not survive a minority of %d replicas failing: only %d of its voters %v have files", g.id, factor, copies, g.voters)
	}
}

package sim

import (
	"anabranch.dev/engine/fitness"
	"anabranch.dev/state"
)

// The intervals of engine/node.
const (
	checkLinksEvery = 200 * state.Millisecond
	spreadEvery     = 5 * state.Second
)

// balancer is a node's link prober and balancer in a run with [Config.Cuts]. Its decisions are those of the
// production package fitness.
type balancer struct {
	w       *world
	node    int
	all     []*balancer // by node
	tracker *fitness.Tracker
	reports []linkReport // by node
}

// linkReport is the latest report of another node.
type linkReport struct {
	report      fitness.Report
	requestedAt state.Time
}

func startLinkProbes(w *world) {
	all := make([]*balancer, w.cfg.Replicas)
	for node := range all {
		b := &balancer{w: w, node: node, all: all, tracker: fitness.NewTracker(nodeName(node), w.now),
			reports: make([]linkReport, len(all))}
		all[node] = b
		for other := brokerEnd; other < len(all); other++ {
			if other != node {
				b.repeat(fitness.ProbeEvery, func() { b.probeLink(other) })
			}
		}
		b.repeat(checkLinksEvery, b.avoidBrokenLinks)
		b.repeat(spreadEvery, b.spreadLeaderships)
	}
}

// repeat calls fn at an interval, from a random moment on, until the faults end.
func (b *balancer) repeat(every state.Time, fn func()) {
	var next func()
	next = func() {
		if b.w.healed == 0 {
			fn()
			b.w.runAfter(every, next)
		}
	}
	b.w.runAfter(b.w.randomTime(0, every), next)
}

func (b *balancer) probeLink(other int) {
	switch now := b.w.now; {
	case b.w.cuts.separates(b.node, other):
	case other == brokerEnd:
		b.tracker.RecordBroker("broker", now)
	default:
		b.tracker.RecordPeer(nodeName(other), now)
		b.reports[other] = linkReport{b.all[other].tracker.BuildReport(now), now}
	}
}

func (b *balancer) describeCandidate(node int) fitness.Candidate {
	return fitness.Candidate{Report: b.reports[node].report, Age: b.w.now - b.reports[node].requestedAt}
}

// listLedGroups returns the groups that a node leads.
func (b *balancer) listLedGroups(node int) (led []*group) {
	for _, g := range b.w.groups {
		if g.leader != nil && g.leader.r.id == node {
			led = append(led, g)
		}
	}
	return led
}

func (b *balancer) avoidBrokenLinks() {
	var candidates []fitness.Candidate
	for node := range b.all {
		candidates = append(candidates, b.describeCandidate(node))
	}
	successor, _ := fitness.ChooseSuccessor(new(b.tracker.BuildReport(b.w.now)), candidates)
	for node := range b.all {
		if nodeName(node) != successor {
			continue
		}
		for _, g := range b.listLedGroups(b.node) {
			b.w.countPath("leadership moves to a fitter node")
			b.w.cuts.checkHandover(g)
			g.transferLeadership(node)
		}
	}
}

func (b *balancer) spreadLeaderships() {
	led, own := b.listLedGroups(b.node), b.tracker.BuildReport(b.w.now)
	for node := range b.all {
		if len(b.listLedGroups(node))+2 <= len(led) && fitness.IsAsFit(&own, new(b.describeCandidate(node))) {
			b.w.countPath("leadership spread")
			led[0].transferLeadership(node)
			return
		}
	}
}

// transferLeadership does nothing if the leader can't reach the node.
func (g *group) transferLeadership(node int) {
	if !g.w.cuts.separates(g.leader.r.id, node) {
		g.beginTerm(g.replicaOn(node))
	}
}

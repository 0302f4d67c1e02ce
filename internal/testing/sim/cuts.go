package sim

import (
	"fmt"
	"slices"

	"anabranch.dev/state"
)

// CutPaths lists the rare paths that a set of runs with [Config.Cuts] must cover.
var CutPaths = []string{
	"link to Kafka cut", "link between nodes cut", "link cut in one direction", "Kafka down for all nodes",
	"leadership moves to a fitter node", "leadership spread", "input decided during a cut",
	"transaction commits, and its response is dropped",
}

const (
	cutLasts = 20 * state.Second
	// resumeWithin is how long after a cut decisions must have resumed (V22).
	resumeWithin = 15 * state.Second
	// settleWithin is how long after a cut leadership may still move because of it (V23).
	settleWithin = 8 * state.Second
	// cutStretch multiplies the pauses between inputs, so that the input lasts through several cuts.
	cutStretch = 40
	// brokerEnd stands for Kafka at one end of a link. The other values are nodes.
	brokerEnd = -1
)

// direction is one direction of a link.
type direction struct{ from, to int }

// cuts breaks one link at a time for as long as the workload has input, and checks progress meanwhile.
// Its methods accept nil, for a run without cuts.
type cuts struct {
	w        *world
	dropped  []direction
	began    state.Time // of the latest cut or outage
	isShared bool       // the latest fault was an outage of Kafka for all nodes
	isOver   bool       // the workload has no more input
}

// withCuts leaves out the faults that stop decisions or move leadership themselves. That includes random message loss,
// under which busy lanes may never be empty.
func (c Config) withCuts() Config {
	if c.Cuts {
		others := []string{Crashes, Elections, Halts, Clocks, Brokers, Networks, Moves, Upgrades, Twins, ProgressLosses}
		c.Calm, c.Without = true, slices.Concat(c.Without, others)
	}
	return c
}

func startCuts(w *world) {
	if w.cfg.Cuts {
		w.cuts = &cuts{w: w}
		startLinkProbes(w)
		w.runAfter(w.cfg.Warmup+w.randomTime(2*state.Second, 8*state.Second), w.cuts.beginFault)
	}
}

// drops reports whether packets in one direction are lost.
func (c *cuts) drops(from, to int) bool {
	return c != nil && slices.Contains(c.dropped, direction{from, to})
}

// separates reports whether a request or its response is lost.
func (c *cuts) separates(a, b int) bool { return c.drops(a, b) || c.drops(b, a) }

// isActive reports whether a link is broken now.
func (c *cuts) isActive() bool { return c != nil && len(c.dropped) > 0 }

// endInput lets the current fault be the last.
func (c *cuts) endInput() {
	if c != nil {
		c.isOver = true
	}
}

func (c *cuts) beginFault() {
	if c.isOver {
		return
	}
	w := c.w
	node := w.rng.IntN(w.cfg.Replicas)
	c.began, c.isShared = w.now, false
	switch w.rng.IntN(5) {
	case 0:
		c.beginOutage()
	case 1, 2:
		w.countPath("link to Kafka cut")
		c.cutLink(node, brokerEnd)
	default:
		w.countPath("link between nodes cut")
		c.cutLink(node, (node+1+w.rng.IntN(w.cfg.Replicas-1))%w.cfg.Replicas)
	}
	w.runAfter(cutLasts+w.randomTime(5*state.Second, 20*state.Second), c.beginFault)
}

// beginOutage takes Kafka from all nodes. The nodes get it back at slightly different times.
func (c *cuts) beginOutage() {
	w := c.w
	w.countPath("Kafka down for all nodes")
	w.tracef("Kafka is down for all nodes")
	c.isShared = true
	lasts := w.randomTime(state.Second, cutLasts-state.Second)
	for node := range w.cfg.Replicas {
		c.dropped = append(c.dropped, direction{node, brokerEnd})
		w.runAfter(lasts+w.randomTime(0, state.Second), func() {
			c.dropped = slices.DeleteFunc(c.dropped, func(d direction) bool { return d.from == node })
		})
	}
}

func (c *cuts) cutLink(a, b int) {
	w := c.w
	c.dropped = []direction{{a, b}, {b, a}}
	if spared := w.rng.IntN(4); spared < len(c.dropped) {
		w.countPath("link cut in one direction")
		c.dropped = slices.Delete(c.dropped, spared, spared+1)
	}
	w.tracef("packets are dropped: %v", c.dropped)
	w.runAfter(cutLasts, func() {
		w.tracef("the link works again")
		c.dropped = nil
	})
	// Input that came just after the cut may slip through, so the check waits for later input.
	w.runAfter(3*state.Second, func() {
		ends := map[*partition]int64{}
		for _, p := range w.kafka.inputs {
			ends[p] = p.end
		}
		c.checkProgress(ends)
	})
}

// checkProgress waits until the input up to some offsets is applied and its output is delivered (V22).
func (c *cuts) checkProgress(ends map[*partition]int64) {
	w := c.w
	switch waiting := c.findPendingWork(ends); {
	case waiting == "":
		w.countPath("input decided during a cut")
	case w.now-c.began >= resumeWithin:
		w.failf("V22: decisions have not resumed while packets are dropped on %v: %s", c.dropped, waiting)
	default:
		w.runAfter(50*state.Millisecond, func() { c.checkProgress(ends) })
	}
}

func (c *cuts) findPendingWork(ends map[*partition]int64) string {
	for _, g := range c.w.groups {
		l := g.leader
		if l == nil || !l.isReady() {
			return fmt.Sprintf("g%d has no leader that reads all partitions", g.id)
		}
		for _, p := range l.inputs {
			if next, _ := l.r.core.NextOffset(p.partition); next < ends[p] {
				return fmt.Sprintf("g%d has applied %s to %d of %d", g.id, p.partition.String(), next, ends[p])
			}
		}
		if records, messages := l.machines.Delivery.Depth(), l.machines.Lanes.Depth(); records+messages > 0 {
			return fmt.Sprintf("g%d has %d records and %d lane messages to send", g.id, records, messages)
		}
	}
	return ""
}

// checkHandover is called when a group moves to a fitter node. Only a recent cut justifies that (V23).
func (c *cuts) checkHandover(g *group) {
	switch since := c.w.now - c.began; {
	case c.isShared:
		c.w.failf("V23: g%d changes its leader because Kafka was down for all nodes", g.id)
	case since > settleWithin:
		c.w.failf("V23: g%d still changes its leader %d s after a link was cut", g.id, since/state.Second)
	}
}

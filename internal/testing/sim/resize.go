package sim

import (
	"slices"

	"anabranch.dev/state"
)

// The phases of a run with [Config.Resizes], in order.
const (
	regrouping = "regrouping"
	growing    = "growing"
	zoneLost   = "a zone is lost"
	shrinking  = "shrinking"
	settling   = "settling" // in place of the last two, after those of [Config.Heals]
	resized    = "resized"
)

// ResizePaths lists the rare paths that a set of runs with [Config.Resizes] must cover.
var ResizePaths = []string{
	"node killed while " + growing, "node killed while " + zoneLost, "node killed while " + shrinking,
	"input while " + growing, "input while " + zoneLost, "input while " + shrinking,
	"new replica is sent a snapshot", "new replica is sent the log", "new replica promoted", "voter removed", "files of a replica deleted",
	"leader hands over before it leaves", "leader without a majority steps down", "move of a replica called off",
	"lost zone comes back", "lost zone is removed",
}

// While a cluster is resized, pauses are longer by these factors.
const (
	inputStretch = 12 // so that the input lasts through the phases
	faultStretch = 3  // so that groups mostly have a majority
)

// resize is how far the phases have come.
type resize struct {
	phase   string
	began   state.Time
	killed  bool  // a node was killed in this phase
	waiting []int // the zones that are to get a node, the groups that are to commit, or the nodes that are to leave
	logEnds []int // of the groups when the zone was lost

	victim        int  // the node that is away, cut off or lost
	hasLostTarget bool // a node that was to replace it is lost too
}

// phase returns the phase of a run with [Config.Resizes], and "" for other runs.
func (w *world) phase() string {
	switch {
	case w.cluster != nil:
		return w.cluster.resize.phase
	case w.cfg.Resizes:
		return regrouping
	}
	return ""
}

func (w *world) isResizing() bool { return w.cfg.Resizes && w.phase() != resized }

// stretch returns a pause between inputs or faults.
func (w *world) stretch(d, factor state.Time) state.Time {
	if w.isResizing() {
		return d * factor
	}
	if w.cfg.Cuts && factor == inputStretch {
		return d * cutStretch
	}
	if w.archive.isRestoring() && factor == inputStretch { // the input must last through the restores too
		return d * factor
	}
	return d * state.Time(w.cfg.Spacing)
}

func (w *world) scheduleResizes() {
	switch {
	case !w.cfg.Resizes:
	case w.cfg.Regroups: // the regrouping founds the cluster
		w.runAfter(w.randomTime(0, 100*state.Millisecond), func() { w.killNode(w.rng.IntN(w.cfg.Replicas)) })
	default:
		w.foundCluster()
	}
}

func (w *world) killNode(id int) {
	if !w.isDisabled(Crashes) {
		w.countPath("node killed while " + w.phase())
		w.crashNode(id)
	}
}

func (c *cluster) beginPhase(phase string) {
	w := c.w
	w.tracef("phase: %s", phase)
	c.resize = resize{phase: phase, began: w.now}
	switch s := &c.resize; phase {
	case growing:
		s.waiting = w.rng.Perm(w.cfg.Replicas)
	case zoneLost:
		zone := w.rng.IntN(w.cfg.Replicas)
		for _, n := range c.nodes {
			if n.zone == zone {
				c.stopNode(n.id)
			}
		}
		for _, g := range w.groups {
			s.waiting, s.logEnds = append(s.waiting, g.id), append(s.logEnds, len(g.log))
		}
	case shrinking:
		s.waiting = c.chooseLeavers()
	case nodeAway, linkCut, nodeLost:
		c.beginAbsence()
	}
}

// chooseLeavers returns half of the nodes. The lost zone either comes back, or its nodes are among them.
func (c *cluster) chooseLeavers() []int {
	var lost, others []int
	comesBack := c.w.rng.IntN(2) == 0
	for _, id := range c.w.rng.Perm(len(c.nodes)) {
		n := c.nodes[id]
		if n.cutOff = n.cutOff && !comesBack; n.cutOff {
			lost = append(lost, id)
		} else {
			others = append(others, id)
		}
	}
	if comesBack {
		c.w.countPath("lost zone comes back")
	} else {
		c.w.countPath("lost zone is removed")
	}
	return append(lost, others...)[:c.w.cfg.Replicas]
}

// advancePhase does what an operator or bad luck does next. Each phase has a killed node, and must end in time.
func (c *cluster) advancePhase() {
	w, s := c.w, &c.resize
	switch late := w.now-s.began > deadline; {
	case s.phase == resized:
		return
	case late && s.phase == zoneLost:
		w.failf("V18: groups %v decide nothing without one zone; the holders are %v", s.waiting, c.layout.Groups)
	case late && s.phase == nodeLost:
		w.failf("V20: the cluster does not heal; the holders are %v, the move is %v", c.layout.Groups, c.layout.Move)
	case late:
		w.failf("V13: %s does not end; the holders are %v, the move is %v", s.phase, c.layout.Groups, c.layout.Move)
	}
	if !s.killed && w.rng.IntN(15) == 0 {
		s.killed = true
		w.killNode(c.chooseVictim())
	}
	switch {
	case s.phase == nodeAway, s.phase == linkCut, s.phase == nodeLost:
		c.advanceAbsence()
	case s.phase == zoneLost:
		s.waiting = slices.DeleteFunc(s.waiting, func(id int) bool {
			g := w.groups[id]
			return g.isServing() && (len(g.log) > s.logEnds[id] || len(g.tail) == 0)
		})
		if len(s.waiting) == 0 && s.killed && w.now-s.began > state.Second {
			c.beginPhase(shrinking)
		}
	case len(s.waiting) > 0:
		if w.groups[0].isServing() && w.rng.IntN(8) == 0 {
			c.changeMember(s.waiting[0])
			s.waiting = s.waiting[1:]
		}
	case !s.killed || !c.isSettled():
	case s.phase == growing && w.cfg.Heals:
		c.beginPhase(nodeAway)
	case s.phase == growing:
		c.beginPhase(zoneLost)
	default:
		c.beginPhase(resized)
	}
}

// changeMember adds a node to a zone while the cluster grows, and otherwise removes a node.
func (c *cluster) changeMember(which int) {
	if c.resize.phase == growing {
		c.addNode(which)
		return
	}
	c.w.tracef("node %d is to leave", which)
	c.nodes[which].leaving = true
}

// chooseVictim returns a node that a kill can hit, more often one that takes part in the move.
func (c *cluster) chooseVictim() int {
	var ids []int
	for _, n := range c.nodes {
		if n.gone || n.cutOff {
			continue
		}
		ids = append(ids, n.id)
		if m, name := c.layout.Move, nodeName(n.id); m != nil && (m.From == name || m.To == name) {
			ids = append(ids, n.id, n.id)
		}
	}
	return ids[c.w.rng.IntN(len(ids))]
}

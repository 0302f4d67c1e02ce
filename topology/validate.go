package topology

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Invalid lists every fault of a topology.
type Invalid struct {
	Name   string
	Faults []string
}

// Error implements error, one fault a line.
func (e *Invalid) Error() string {
	if len(e.Faults) == 1 {
		return fmt.Sprintf("topology %s: %s", e.Name, e.Faults[0])
	}
	return fmt.Sprintf("topology %s: %d faults:\n  %s", e.Name, len(e.Faults), strings.Join(e.Faults, "\n  "))
}

// Build checks the topology and returns its plan, or an [Invalid].
func (b *Builder) Build() (*Plan, error) {
	b.sortStages()
	b.connectErasures()
	b.bindBroadcasts()
	b.indexPlan()
	b.checkPorts()
	b.checkTables()
	b.checkNames()
	b.markTogether()
	b.collectStateTopics()
	b.deriveEventClocks()
	b.orderStages()
	b.ensureTopic(DeadLetterTopic, false)
	for _, i := range b.plan.Inputs {
		i.Facts = i.Facts || i.Topic != "" && b.topics[i.Topic].First
		i.Since = max(i.Since, uint64(i.Port.Since), b.findInputLevel(i.Type))
	}
	for _, alias := range slices.Sorted(maps.Keys(b.topics)) {
		b.plan.Topics = append(b.plan.Topics, *b.topics[alias])
	}
	if len(b.faults) > 0 {
		slices.Sort(b.faults)
		return nil, &Invalid{Name: b.plan.Name, Faults: slices.Compact(b.faults)}
	}
	return b.plan, nil
}

// indexPlan fills the plan's look-ups and refuses names that collide.
func (b *Builder) indexPlan() {
	p := b.plan
	ids := map[uint32]string{}
	claim := func(id uint32, name string) {
		if other, taken := ids[id]; taken {
			b.faultf("%s and %s: stored ids collide, rename one", other, name)
		}
		ids[id] = name
	}
	for _, s := range p.Stages {
		claim(uint32(s.ID), "stage "+s.Name)
		for _, in := range s.Decl.Ins {
			claim(in.ID, "input "+s.Name+"<"+in.Name)
			p.ins[in.ID] = in
		}
		for _, out := range s.Decl.Outs {
			claim(out.ID, "output "+s.Name+">"+out.Name)
			p.outs[out.ID] = out
		}
		for _, t := range s.Decl.Timers {
			claim(t.ID, "timer "+s.Name+"@"+t.Name)
			p.timers[t.ID] = t
		}
		for _, q := range s.Decl.Queries {
			claim(state.IDOf(s.Name+"?"+q.Name), "query "+s.Name+"?"+q.Name)
			p.queries[s.Name+"/"+q.Name] = q
		}
	}
	for _, t := range p.Tables() {
		claim(uint32(t.ID), "table "+t.String())
		p.tables[t.ID] = t
	}
}

// bindBroadcasts binds each reader that [Broadcast] has not bound to the table of its name and type.
func (b *Builder) bindBroadcasts() {
	published := map[string][]*state.Table{}
	for _, s := range b.plan.Stages {
		for _, p := range s.Decl.Publications {
			published[p.Name] = append(published[p.Name], p.Table)
		}
	}
	for _, s := range b.plan.Stages {
		for _, r := range s.Decl.ReadPorts {
			switch tables := published[r.Name]; {
			case r.Table != nil:
			case len(tables) == 0 && slices.Contains(b.open, s.Name):
				r.Table = newUnpublishedTable(r.Name, r.New)
				published[r.Name] = []*state.Table{r.Table} // for its other readers
			case len(tables) == 0:
				b.faultf("broadcast %s/%s: nothing publishes it; bind it with topology.Broadcast", s.Name, r.Name)
			case len(tables) > 1:
				b.faultf("broadcast %s/%s: both %s and %s publish it; choose with topology.Broadcast", s.Name, r.Name, tables[0].Stage, tables[1].Stage)
			case reflect.TypeOf(r.New()) != reflect.TypeOf(tables[0].New()):
				b.faultf("broadcast %s/%s: reads %T, but %s publishes %T", s.Name, r.Name, r.New(), tables[0].Stage, tables[0].New())
			default:
				r.Table = tables[0]
			}
		}
	}
}

// checkPorts finds unconnected ports. A request port and its answer port may stay unused:
// a forgotten connection shows at the requester's port.
func (b *Builder) checkPorts() {
	fed := b.listFedPorts()
	for out, ins := range b.plan.links { // faults are sorted: the order of the map does not matter
		for i, in := range ins {
			if slices.Contains(ins[:i], in) {
				b.faultf("port %s>%s: connected twice to %s<%s", out.Stage, out.Name, in.Stage, in.Name)
			}
		}
	}
	for _, s := range b.plan.Stages {
		if slices.Contains(b.open, s.Name) {
			continue
		}
		idle := map[*operators.OutPort]bool{}
		for _, in := range s.Decl.Ins {
			switch {
			case fed[in]:
			case in.Refuse != nil:
				idle[answerOf(in)] = true
			default:
				b.faultf("port %s<%s: nothing feeds it; give it a topology.Source or topology.Connect", s.Name, in.Name)
			}
		}
		for _, out := range s.Decl.Outs {
			if !idle[out] && len(b.plan.links[out]) == 0 && b.plan.sinks[out] == nil {
				b.faultf("port %s>%s: leads nowhere; give it a topology.Sink or topology.Connect", s.Name, out.Name)
			}
		}
	}
}

// listFedPorts returns the inputs that have a source or a connection.
func (b *Builder) listFedPorts() map[*operators.InPort]bool {
	fed := map[*operators.InPort]bool{}
	for _, i := range b.plan.Inputs {
		fed[i.Port] = true
	}
	for _, ins := range b.plan.links { // it fills a set: the order of the map does not matter
		for _, in := range ins {
			fed[in] = true
		}
	}
	return fed
}

// checkTables refuses tables that could grow for ever.
func (b *Builder) checkTables() {
	for _, s := range b.plan.Stages {
		hasMain := false
		for _, t := range s.Decl.Tables {
			if t.Main && (hasMain || t.MaxRows != 1) {
				b.faultf("table %s: a stage has at most one main table, of one row", t)
			}
			hasMain = hasMain || t.Main
			if t.MaxRows == 0 && t.Lifetime == 0 {
				b.faultf("table %s: has neither a row limit nor a lifetime; "+
					"pass operators.MaxRows or operators.Lifetime to Keeps", t)
			}
			if t.MaxBytes > state.MaxRowBytes {
				b.faultf("table %s: its row size limit exceeds %d bytes", t, state.MaxRowBytes)
			}
		}
	}
}

// deriveEventClocks computes each stage's topics and depth, and refuses event timers on
// cycles: there the watermark would wait for itself. Answers to requests go
// back to the asker and count neither as a path nor as a cycle.
func (b *Builder) deriveEventClocks() {
	next := b.listSuccessors()
	for _, s := range b.plan.Stages {
		onCycle := canReach(next, next[s.Name], s.Name)
		for _, t := range s.Decl.Timers {
			if onCycle && t.Clock == operators.EventClock {
				b.faultf("timer %s@%s: event timers on a cycle never fire", s.Name, t.Name)
			}
		}
	}
	for _, i := range b.plan.Inputs {
		if i.Topic != "" {
			b.propagateTopic(next, i.Port.Stage, i.Topic, 1, nil)
		}
	}
	for _, s := range b.plan.Stages {
		slices.Sort(s.Topics)
		if s.Decl.Shallow {
			s.Depth = min(s.Depth, 1)
		}
	}
}

// orderStages lists the ordered stages and computes their delays.
func (b *Builder) orderStages() {
	next, seen := b.listSuccessors(), map[*Stage]bool{}
	var addStage func(s *Stage)
	addStage = func(s *Stage) {
		if seen[s] || !s.Decl.Ordered {
			return
		}
		seen[s] = true
		for _, before := range b.plan.Stages {
			if before.Decl.Ordered && canReach(next, next[before.Name], s.Name) {
				addStage(before)
				s.Delay = max(s.Delay, before.Delay)
			}
		}
		if s.Decl.Grace < 0 {
			b.faultf("stage %q: grace is negative", s.Name)
		}
		s.Delay += s.Decl.Grace
		b.plan.Ordered = append(b.plan.Ordered, s)
	}
	for _, s := range b.plan.Stages {
		addStage(s)
	}
}

// listSuccessors returns each stage's successors once, without answers and [Aside] connections.
func (b *Builder) listSuccessors() map[string][]string {
	answers := map[*operators.OutPort]bool{}
	for _, s := range b.plan.Stages {
		for _, in := range s.Decl.Ins {
			if in.Refuse != nil {
				answers[answerOf(in)] = true
			}
		}
	}
	next := map[string][]string{}
	for _, s := range b.plan.Stages {
		for _, out := range s.Decl.Outs {
			if answers[out] {
				continue
			}
			for _, in := range b.plan.links[out] {
				if !b.plan.asides[link{out, in}] && !slices.Contains(next[s.Name], in.Stage) {
					next[s.Name] = append(next[s.Name], in.Stage)
				}
			}
		}
	}
	return next
}

// answerOf is the port that answers a request.
func answerOf(in *operators.InPort) *operators.OutPort {
	out, _, _ := in.Refuse(in.New(), "")
	return out
}

func canReach(next map[string][]string, from []string, to string) bool {
	seen := map[string]bool{}
	for len(from) > 0 {
		s := from[0]
		from = from[1:]
		if s == to {
			return true
		}
		if !seen[s] {
			seen[s] = true
			from = append(from, next[s]...)
		}
	}
	return false
}

// propagateTopic marks a stage and all behind it as consumers of a topic, with the
// length of the longest path that visits no stage twice.
func (b *Builder) propagateTopic(next map[string][]string, stage, topic string, depth int, path []string) {
	s := b.plan.stages[stage]
	if s == nil || slices.Contains(path, stage) {
		return
	}
	if !slices.Contains(s.Topics, topic) {
		s.Topics = append(s.Topics, topic)
	}
	s.Depth = max(s.Depth, depth)
	for _, n := range next[stage] {
		b.propagateTopic(next, n, topic, depth+1, append(path, stage))
	}
}

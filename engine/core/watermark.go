package core

import (
	"math"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// watermarks is the part that keeps the group's event clocks. A topic's watermark at depth 0,
// its local watermark, is the highest event time of its slowest active partition here, less
// the lateness. At depth d+1 it is the minimum of depth d over all groups, which exchange
// theirs in watermark_exchange.go.
//
// Invariants: a watermark never overtakes a message on a lane. Watermarks go back only when
// log time is rewound, or when an incoming shard brings partitions that are behind; then
// they are lowered in all groups before the shard arrives.
type watermarks struct {
	*txn
	placement *placement
	inputs    *inputs
	lanes     *lanes

	topics   []*topicClock // consumed by a stage with an event clock, sorted
	byStage  map[*topology.Stage]*stageClock
	maxDepth int // of those stages

	ordered []*stageClock // as in the plan; see timer_ordered.go

	pending   map[int]*announcementRow // by group
	announced map[int][]watermark      // by group, so that only changes are sent
}

// stageClock is what a stage's event clock follows from.
type stageClock struct {
	stage   *topology.Stage
	topics  []*topicClock
	reached state.Time // of an ordered stage: up to where its timers have fired, or are firing
}

// topicClock is what a topic's watermarks follow from.
type topicClock struct {
	name      string
	positions *topicPositions
	floor     state.Time     // the local watermark is at least this
	dirty     bool           // floor has changed in this entry
	received  [][]state.Time // by group and depth
	remoteMin []state.Time   // by depth: minimum of what was received, up to that depth
}

var tabWatermark = newTable[floorRow](groupStageName, "watermark") // row key: topic

type floorRow struct {
	Time state.Time `v:"time"`
}

type watermark struct {
	Topic string     `v:"topic"`
	Depth int64      `v:"depth"`
	Time  state.Time `v:"time"`
}

func loadWatermarks(t *txn, p *placement, in *inputs, l *lanes) *watermarks {
	w := &watermarks{txn: t, placement: p, inputs: in, lanes: l, byStage: map[*topology.Stage]*stageClock{}}
	var names []string
	for _, s := range t.cfg.Plan.Stages {
		w.byStage[s] = &stageClock{stage: s}
		if s.HasClock() {
			names, w.maxDepth = append(names, s.Topics...), max(w.maxDepth, s.Depth)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		topic := &topicClock{name: name, positions: in.positionsOf(name), floor: rowOr(t.groupCell, tabWatermark, name, floorRow{}).Time}
		w.topics = append(w.topics, topic)
		for _, s := range t.cfg.Plan.Stages {
			if slices.Contains(s.Topics, name) {
				w.byStage[s].topics = append(w.byStage[s].topics, topic)
			}
		}
	}
	for _, s := range t.cfg.Plan.Ordered {
		w.ordered = append(w.ordered, w.byStage[s])
	}
	w.loadExchange()
	return w
}

// findTopic returns nil if no stage reads the topic's watermark.
func (w *watermarks) findTopic(name string) *topicClock {
	for _, topic := range w.topics {
		if topic.name == name {
			return topic
		}
	}
	return nil
}

// stageTime returns a stage's event clock.
func (w *watermarks) stageTime(s *topology.Stage) state.Time { return w.readClock(w.byStage[s]) }

func (w *watermarks) readClock(c *stageClock) state.Time {
	if w.cfg.Clock == ClockReplay || len(c.stage.Topics) == 0 {
		return w.logTime
	}
	mark := state.Time(math.MaxInt64)
	for _, topic := range c.topics {
		mark = min(mark, w.topicTime(topic, c.stage.Depth))
	}
	return mark
}

// hasReached reports whether stageTime(s) >= t. It runs before every event, and usually
// stops at the first topic.
func (w *watermarks) hasReached(s *topology.Stage, t state.Time) bool {
	if w.cfg.Clock == ClockReplay || len(s.Topics) == 0 {
		return t <= w.logTime
	}
	return !slices.ContainsFunc(w.byStage[s].topics, func(topic *topicClock) bool { return w.topicTime(topic, s.Depth) < t })
}

// topicTime returns a topic's watermark at a depth.
func (w *watermarks) topicTime(topic *topicClock, depth int) state.Time {
	mark := w.localTime(topic)
	if depth <= 0 || w.cfg.Groups == 1 {
		return mark
	}
	return min(truncateToSecond(mark), topic.remoteMin[depth-1])
}

// localTime returns a topic's local watermark. In a plan with ordered stages only a heartbeat
// takes it past idle or unopened partitions: at the first start or after an outage they may
// hold a backlog, all of which would be late.
func (w *watermarks) localTime(topic *topicClock) state.Time {
	if len(w.cfg.Plan.Ordered) > 0 {
		if all := topic.positions.list; len(all) == 0 || slices.ContainsFunc(all, func(p *position) bool { return p.Idle }) {
			return topic.floor
		}
	}
	return w.activeTime(topic)
}

// passIdlePartitions follows a heartbeat, which in a plan with ordered stages names every partition.
func (w *watermarks) passIdlePartitions() {
	if len(w.cfg.Plan.Ordered) == 0 {
		return
	}
	for _, topic := range w.topics {
		topic.setFloor(w.activeTime(topic))
	}
}

// activeTime is the watermark of a topic's active partitions. Without any it follows log time.
func (w *watermarks) activeTime(topic *topicClock) state.Time {
	mark, active := w.logTime, false
	for _, p := range topic.positions.list {
		if !p.Idle && (!active || p.High < mark) {
			mark, active = p.High, true
		}
	}
	mark -= w.cfg.Lateness
	if len(w.placement.moves) > 0 {
		mark = w.holdForImports(topic.name, mark)
	}
	return max(mark, topic.floor)
}

func (w *watermarks) holdForImports(topic string, mark state.Time) state.Time {
	for _, m := range w.placement.moves { // a minimum: the order of the map does not matter
		for _, hold := range m.Holds {
			if m.Phase == PhaseImporting && hold.Topic == topic {
				mark = min(mark, hold.Time)
			}
		}
	}
	return mark
}

// raiseFloor keeps a topic's local watermark from going back below its current value. Call it
// around changes to partitions, at points that don't depend on how the log is cut into entries.
func (w *watermarks) raiseFloor(name string) {
	if topic := w.findTopic(name); topic != nil {
		if mark := w.localTime(topic); mark > topic.floor {
			topic.setFloor(mark)
		}
	}
}

func (w *watermarks) lowerFloor(name string, to state.Time) {
	if topic := w.findTopic(name); topic != nil && topic.floor > to {
		topic.setFloor(to)
	}
}

func (c *topicClock) setFloor(to state.Time) { c.floor, c.dirty = to, true }

// flushAndAnnounce ends an entry: it stores changed floors and tells the other groups.
func (w *watermarks) flushAndAnnounce() {
	w.storeFloors()
	if w.maxDepth > 0 && w.cfg.Clock != ClockReplay {
		w.announceChanges()
	}
}

func (w *watermarks) storeFloors() {
	for _, topic := range w.topics {
		if topic.dirty {
			topic.dirty = false
			w.groupCell.Set(tabWatermark, topic.name, &floorRow{topic.floor}, 0)
		}
	}
}

func (w *watermarks) rewindTo(to state.Time) {
	for _, topic := range w.topics {
		w.lowerFloor(topic.name, to-w.cfg.Lateness)
	}
	w.announceLowered(w.listOutgoing())
}

// listHolds returns how high the local watermarks can get while a frozen shard's partitions
// are not read. Idle partitions hold nothing back.
func (w *watermarks) listHolds(frozen state.Shard) (holds []watermark) {
	for _, topic := range w.topics {
		var highs []state.Time
		for _, p := range topic.positions.list {
			if p.shard == frozen && !p.Idle {
				highs = append(highs, p.High)
			}
		}
		if len(highs) > 0 {
			holds = append(holds, watermark{Topic: topic.name, Time: max(slices.Min(highs)-w.cfg.Lateness, w.localTime(topic))})
		}
	}
	return holds
}

// applyHolds lowers the local watermarks to those of an incoming shard, here and in the view
// of all groups. No stage has seen a later time, because the old group held them there.
func (w *watermarks) applyHolds(holds []watermark) {
	lowered := make([]watermark, len(holds))
	for i, h := range holds {
		w.raiseFloor(h.Topic)
		w.lowerFloor(h.Topic, h.Time)
		lowered[i] = watermark{Topic: h.Topic, Time: truncateToSecond(h.Time)}
	}
	w.announceLowered(lowered)
}

// releaseHolds must precede the end of an import, so that no watermark goes back.
func (w *watermarks) releaseHolds(holds []watermark) {
	for _, h := range holds {
		w.raiseFloor(h.Topic)
	}
}

// releaseShard must precede unloading a shard's partitions, so that no watermark goes back.
func (w *watermarks) releaseShard(shard state.Shard) {
	for _, p := range w.inputs.positions {
		if p.shard == shard {
			w.raiseFloor(p.input)
		}
	}
}

// listVisible returns the watermarks that stages can see: those from depth 1.
func (w *watermarks) listVisible() []watermark { return w.listMarks(1, w.topicTime) }

// listMarks evaluates timeOf for every topic, at maxDepth depths beginning with first.
func (w *watermarks) listMarks(first int, timeOf func(topic *topicClock, depth int) state.Time) []watermark {
	marks := slices.Grow([]watermark(nil), len(w.topics)*w.maxDepth)
	for _, topic := range w.topics {
		for depth := first; depth < first+w.maxDepth; depth++ {
			marks = append(marks, watermark{topic.name, int64(depth), timeOf(topic, depth)})
		}
	}
	return marks
}

func (w *watermarks) isBehind(other []watermark) bool {
	return slices.ContainsFunc(other, func(m watermark) bool {
		topic := w.findTopic(m.Topic)
		return topic != nil && w.topicTime(topic, int(m.Depth)) < m.Time
	})
}

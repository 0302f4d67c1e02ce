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

	topics   []string             // consumed by a stage with an event clock, sorted
	maxDepth int                  // of those stages
	floors   topicMap[state.Time] // the local watermark is at least this
	dirty    []string             // topics whose floor changed in this entry

	ordered map[*topology.Stage]state.Time // see timer_ordered.go

	received  map[remoteWatermarkID]state.Time
	remoteMin map[string][]state.Time  // by topic and depth: minimum of received, up to that depth
	pending   map[int]*announcementRow // by group
	announced map[int][]watermark      // by group, so that only changes are sent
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
	w := &watermarks{txn: t, placement: p, inputs: in, lanes: l, ordered: map[*topology.Stage]state.Time{}}
	for _, s := range t.cfg.Plan.Stages {
		if s.HasClock() {
			w.topics, w.maxDepth = append(w.topics, s.Topics...), max(w.maxDepth, s.Depth)
		}
	}
	slices.Sort(w.topics)
	w.topics = slices.Compact(w.topics)
	for _, topic := range w.topics {
		w.floors.set(topic, rowOr(t.groupCell, tabWatermark, topic, floorRow{}).Time)
	}
	w.loadExchange()
	return w
}

// stageTime returns a stage's event clock.
func (w *watermarks) stageTime(s *topology.Stage) state.Time {
	if w.cfg.Clock == ClockReplay || len(s.Topics) == 0 {
		return w.logTime
	}
	mark := state.Time(math.MaxInt64)
	for _, topic := range s.Topics {
		mark = min(mark, w.topicTime(topic, s.Depth))
	}
	return mark
}

// hasReached reports whether stageTime(s) >= t. It runs before every event, and usually
// stops at the first topic.
func (w *watermarks) hasReached(s *topology.Stage, t state.Time) bool {
	if w.cfg.Clock == ClockReplay || len(s.Topics) == 0 {
		return t <= w.logTime
	}
	return !slices.ContainsFunc(s.Topics, func(topic string) bool { return w.topicTime(topic, s.Depth) < t })
}

// topicTime returns a topic's watermark at a depth.
func (w *watermarks) topicTime(topic string, depth int) state.Time {
	mark := w.localTime(topic)
	if depth <= 0 || w.cfg.Groups == 1 {
		return mark
	}
	mark = truncateToSecond(mark)
	if remote := w.remoteMin[topic]; len(remote) > 0 {
		mark = min(mark, remote[depth-1])
	}
	return mark
}

// localTime returns a topic's local watermark. In a plan with ordered stages only a heartbeat
// takes it past idle or unopened partitions: at the first start or after an outage they may
// hold a backlog, all of which would be late.
func (w *watermarks) localTime(topic string) state.Time {
	if len(w.cfg.Plan.Ordered) > 0 {
		if all := w.inputs.byTopic.get(topic); len(all) == 0 || slices.ContainsFunc(all, func(p *position) bool { return p.Idle }) {
			return w.floors.get(topic)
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
		w.setFloor(topic, w.activeTime(topic))
	}
}

// activeTime is the watermark of a topic's active partitions. Without any it follows log time.
func (w *watermarks) activeTime(topic string) state.Time {
	mark, active := w.logTime, false
	for _, p := range w.inputs.byTopic.get(topic) {
		if !p.Idle && (!active || p.High < mark) {
			mark, active = p.High, true
		}
	}
	mark -= w.cfg.Lateness
	if len(w.placement.moves) > 0 {
		mark = w.holdForImports(topic, mark)
	}
	return max(mark, w.floors.get(topic))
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
func (w *watermarks) raiseFloor(topic string) {
	if !slices.Contains(w.topics, topic) {
		return
	}
	if mark := w.localTime(topic); mark > w.floors.get(topic) {
		w.setFloor(topic, mark)
	}
}

func (w *watermarks) lowerFloor(topic string, to state.Time) {
	if w.floors.get(topic) > to {
		w.setFloor(topic, to)
	}
}

func (w *watermarks) setFloor(topic string, to state.Time) {
	w.floors.set(topic, to)
	if !slices.Contains(w.dirty, topic) {
		w.dirty = append(w.dirty, topic)
	}
}

// flushAndAnnounce ends an entry: it stores changed floors and tells the other groups.
func (w *watermarks) flushAndAnnounce() {
	for _, topic := range w.dirty {
		w.groupCell.Set(tabWatermark, topic, &floorRow{w.floors.get(topic)}, 0)
	}
	w.dirty = w.dirty[:0]
	if w.maxDepth > 0 && w.cfg.Clock != ClockReplay {
		w.announceChanges()
	}
}

func (w *watermarks) rewindTo(to state.Time) {
	for _, topic := range w.topics {
		w.lowerFloor(topic, to-w.cfg.Lateness)
	}
	w.announceLowered(w.listOutgoing())
}

// listHolds returns how high the local watermarks can get while a frozen shard's partitions
// are not read. Idle partitions hold nothing back.
func (w *watermarks) listHolds(frozen state.Shard) (holds []watermark) {
	for _, topic := range w.topics {
		var highs []state.Time
		for _, p := range w.inputs.byTopic.get(topic) {
			if p.shard == frozen && !p.Idle {
				highs = append(highs, p.High)
			}
		}
		if len(highs) > 0 {
			holds = append(holds, watermark{Topic: topic, Time: max(slices.Min(highs)-w.cfg.Lateness, w.localTime(topic))})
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
			w.raiseFloor(p.Partition.Topic)
		}
	}
}

// listVisible returns the watermarks that stages can see: those from depth 1.
func (w *watermarks) listVisible() []watermark { return w.listMarks(1, w.topicTime) }

// listMarks evaluates timeOf for every topic, at maxDepth depths beginning with first.
func (w *watermarks) listMarks(first int, timeOf func(topic string, depth int) state.Time) []watermark {
	marks := slices.Grow([]watermark(nil), len(w.topics)*w.maxDepth)
	for _, topic := range w.topics {
		for depth := first; depth < first+w.maxDepth; depth++ {
			marks = append(marks, watermark{topic, int64(depth), timeOf(topic, depth)})
		}
	}
	return marks
}

func (w *watermarks) isBehind(other []watermark) bool {
	return slices.ContainsFunc(other, func(m watermark) bool { return w.topicTime(m.Topic, int(m.Depth)) < m.Time })
}

package core

import (
	"slices"
	"strconv"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// watermarks are the event clocks of a group. A topic's watermark at depth 0 is
// the minimum over its partitions read here of the highest event time seen,
// less the lateness; at depth d + 1 it is the minimum of depth d over all
// groups. A group sends its watermarks to another only once every lane message
// put on a lane to it before has been applied there, so that a watermark never
// overtakes an event. They go forward, but for one case: partitions that come with
// a shard may be behind what the new group has told, and then its watermarks are
// lowered to theirs, here and in all other groups, before the shard is there.
type watermarks struct {
	topics []string                // those that event clocks follow, sorted
	own    map[string]state.Time   // depth 0, by topic; goes back by [watermarks.lowerOwn] only
	got    map[markID]state.Time   // what other groups said
	least  map[string][]state.Time // by topic and depth, the least that other groups said of it or of a lower depth
	depth  int                     // greatest depth of any stage that heeds its event clock
	dirty  []string                // topics of own that changed in this entry
	out    map[int]*markOutRow     // what waits to be sent, by group
	told   map[int][]markEntry     // what a group was told last, to tell it only news
}

type markID struct {
	group int
	topic string
	depth int
}

// markOutRow is what a group will tell another once Left messages are applied.
type markOutRow struct {
	Index uint64      `v:"index"` // entry as of which it holds
	Left  uint64      `v:"left"`
	Marks []markEntry `v:"marks"`
}

type markEntry struct {
	Topic string     `v:"topic"`
	Depth int64      `v:"depth"`
	Time  state.Time `v:"time"`
}

// marksRow is what another group was told last, or has told, of all topics and
// depths in the order in which [watermarks.all] lists them; and what it is told.
type marksRow struct {
	Marks []markEntry `v:"marks"`
}

var (
	tabMarkOut  = table[markOutRow](stageGroup, "watermark-out") // row: group
	tabMarkTold = table[marksRow](stageGroup, "watermark-told")  // row: group
	tabMarkGot  = table[marksRow](stageGroup, "watermark-got")   // row: group
)

func (w *watermarks) load(c *Core) {
	*w = watermarks{own: map[string]state.Time{}, got: map[markID]state.Time{}, least: map[string][]state.Time{},
		out: map[int]*markOutRow{}, told: map[int][]markEntry{}}
	for _, s := range c.plan.Stages {
		if s.HasClock() {
			w.topics, w.depth = append(w.topics, s.Topics...), max(w.depth, s.Depth)
		}
	}
	slices.Sort(w.topics)
	w.topics = slices.Compact(w.topics)
	for _, t := range w.topics {
		if row, ok := c.groupCell.Get(tabMark, t).(*watermarkRow); ok {
			w.own[t] = row.Time
		}
	}
	for g := range c.cfg.Groups {
		if row, ok := c.groupCell.Get(tabMarkGot, strconv.Itoa(g)).(*marksRow); ok {
			for _, m := range row.Marks {
				w.got[markID{g, m.Topic, int(m.Depth)}] = m.Time
			}
		}
		if row, ok := c.groupCell.Get(tabMarkOut, strconv.Itoa(g)).(*markOutRow); ok {
			w.out[g] = row
		}
		if row, ok := c.groupCell.Get(tabMarkTold, strconv.Itoa(g)).(*marksRow); ok {
			w.told[g] = row.Marks
		}
	}
	for _, t := range w.topics {
		w.hear(c, t)
	}
}

// of is a stage's event clock.
func (w *watermarks) of(c *Core, s *topology.Stage) state.Time {
	if c.cfg.Clock == ClockReplay || len(s.Topics) == 0 {
		return c.group.LogTime
	}
	mark := state.Time(1<<63 - 1)
	for _, t := range s.Topics {
		mark = min(mark, w.at(c, t, s.Depth))
	}
	return mark
}

// hasReached is whether [watermarks.of] is at or after t. It is asked before every event,
// and mostly ends at the first topic.
func (w *watermarks) hasReached(c *Core, s *topology.Stage, t state.Time) bool {
	if c.cfg.Clock == ClockReplay || len(s.Topics) == 0 {
		return t <= c.group.LogTime
	}
	return !slices.ContainsFunc(s.Topics, func(topic string) bool { return w.at(c, topic, s.Depth) < t })
}

// at is a topic's watermark at a depth.
func (w *watermarks) at(c *Core, topic string, depth int) state.Time {
	mark := w.live(c, topic)
	if depth > 0 && c.cfg.Groups > 1 {
		mark = whole(mark)
	}
	if least := w.least[topic]; depth > 0 && len(least) > 0 {
		mark = min(mark, least[depth-1])
	}
	return mark
}

// hear takes what the other groups have said of a topic together.
func (w *watermarks) hear(c *Core, topic string) {
	if c.cfg.Groups == 1 {
		return
	}
	least, mark := make([]state.Time, w.depth), state.Time(1<<63-1)
	for d := range least {
		for g := range c.cfg.Groups {
			if g != c.cfg.Group {
				mark = min(mark, w.got[markID{g, topic, d}])
			}
		}
		least[d] = mark
	}
	w.least[topic] = least
}

// live is this group's own watermark of a topic now. It goes back only where own
// does.
func (w *watermarks) live(c *Core, topic string) state.Time {
	mark, reading := state.Time(0), false
	for _, p := range c.byTopic[topic] {
		if p.row.Idle {
			continue
		}
		if !reading || p.row.High < mark {
			mark, reading = p.row.High, true
		}
	}
	if !reading {
		mark = c.group.LogTime
	}
	mark -= c.cfg.Lateness
	for _, m := range c.moves { // a minimum: the order of the map does not matter
		for i := range m.Holds {
			if m.Phase == PhaseComing && m.Holds[i].Topic == topic {
				mark = min(mark, m.Holds[i].Time)
			}
		}
	}
	return max(mark, w.own[topic])
}

// whole cuts a watermark down to the second. Groups tell each other no less, so
// that two which were told the same by all have the same.
func whole(t state.Time) state.Time { return t - t%state.Second }

// most is the highest that this group's watermark of a topic can become as long
// as the partitions of a frozen shard are read no further; none of them holds it
// back if all are idle.
func (w *watermarks) most(c *Core, topic string, frozen state.Shard) (most state.Time, ok bool) {
	for _, p := range c.partitions {
		if p.shard == frozen && p.row.Partition.Topic == topic && !p.row.Idle && (!ok || p.row.High < most) {
			most, ok = p.row.High, true
		}
	}
	return max(most-c.cfg.Lateness, w.live(c, topic)), ok
}

// hold takes the watermarks of partitions that will be read here: this group's
// own go back to them. The others are told at once, by messages that can only
// lower what they know, and before the partitions come.
func (w *watermarks) hold(c *Core, holds []markEntry) {
	for _, h := range holds {
		w.keep(c, h.Topic)
		w.lowerOwn(h.Topic, h.Time)
	}
	lower := make([]markEntry, len(holds))
	for i, h := range holds {
		lower[i] = markEntry{Topic: h.Topic, Time: whole(h.Time)}
	}
	w.lowerElsewhere(c, lower)
}

func (w *watermarks) lowerOwn(topic string, to state.Time) {
	if w.own[topic] > to {
		w.own[topic] = to
		if !slices.Contains(w.dirty, topic) {
			w.dirty = append(w.dirty, topic)
		}
	}
}

// lowerElsewhere tells the other groups that this one's watermarks are at most these.
func (w *watermarks) lowerElsewhere(c *Core, lower []markEntry) {
	for g := range c.cfg.Groups {
		if g == c.cfg.Group || len(lower) == 0 {
			continue
		}
		if w.out[g] != nil { // what it was about to be told may not hold any more
			w.dropOut(c, g)
		}
		w.forget(c, g)
		w.tell(c, g, &Message{Deleted: true}, lower)
	}
}

// release lets go of watermarks that were held; none goes back.
func (w *watermarks) release(c *Core, holds []markEntry) {
	for _, h := range holds {
		w.keep(c, h.Topic)
	}
}

// forget has a group be told everything again.
func (w *watermarks) forget(c *Core, g int) {
	delete(w.told, g)
	c.groupCell.Delete(tabMarkTold, strconv.Itoa(g))
}

// heeded says whether all other groups know what they were told up to an entry.
// There is always something newer on the way to them.
func (w *watermarks) heeded(c *Core, index uint64) bool {
	from := GroupShard(c.cfg.Shards, c.cfg.Group)
	for g := range c.cfg.Groups {
		if g != c.cfg.Group && c.laneUpTo(lanePair{from, GroupShard(c.cfg.Shards, g)}, index) > 0 {
			return false
		}
	}
	return true
}

// reached says whether this group's watermarks are not behind others.
func (w *watermarks) reached(c *Core, marks []markEntry) bool {
	for _, m := range marks {
		if w.at(c, m.Topic, int(m.Depth)) < m.Time {
			return false
		}
	}
	return true
}

// keep remembers a topic's watermark as of now. It is called at points that the
// messages alone fix, before a partition's state changes what is live.
func (w *watermarks) keep(c *Core, topic string) {
	if _, followed := slices.BinarySearch(w.topics, topic); !followed {
		return
	}
	if mark := w.live(c, topic); mark > w.own[topic] {
		w.own[topic] = mark
		if !slices.Contains(w.dirty, topic) {
			w.dirty = append(w.dirty, topic)
		}
	}
}

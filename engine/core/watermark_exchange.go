package core

import (
	"strconv"

	"anabranch.dev/state"
)

// update ends an entry: what changed is stored, and told to other groups.
func (w *watermarks) update(c *Core) {
	for _, t := range w.dirty {
		c.groupCell.Set(tabMark, t, &watermarkRow{Time: w.own[t]}, 0)
	}
	w.dirty = w.dirty[:0]
	if c.cfg.Groups == 1 || w.depth == 0 || c.cfg.Clock == ClockReplay {
		return
	}
	var all []markEntry
	for g := range c.cfg.Groups {
		if g == c.cfg.Group || w.out[g] != nil {
			continue
		}
		if all == nil {
			all = w.all(c)
		}
		w.prepare(c, g, all)
	}
}

// all lists this group's watermarks, as it tells them to other groups.
func (w *watermarks) all(c *Core) []markEntry {
	all := make([]markEntry, 0, len(w.topics)*w.depth)
	for _, t := range w.topics {
		live := whole(w.live(c, t))
		for d := range w.depth {
			if d > 0 {
				live = min(live, w.least[t][d-1])
			}
			all = append(all, markEntry{Topic: t, Depth: int64(d), Time: whole(live)})
		}
	}
	return all
}

// prepare fixes what to tell another group, if there is news of a second or
// more, and sends it when nothing is on the lanes to it.
func (w *watermarks) prepare(c *Core, g int, all []markEntry) {
	told, row := w.told[g], &markOutRow{Index: c.index}
	for n, m := range all {
		if n >= len(told) || told[n].Topic != m.Topic || told[n].Depth != m.Depth || told[n].Time < m.Time {
			row.Marks = append(row.Marks, m)
		}
	}
	if len(row.Marks) == 0 {
		return
	}
	w.told[g] = all
	c.groupCell.Set(tabMarkTold, strconv.Itoa(g), &marksRow{Marks: all}, 0)
	for pair, depth := range c.laneDepth {
		if c.groupOf(pair.to) == g {
			row.Left += depth // a sum: the order of the map does not matter
		}
	}
	w.out[g] = row
	w.sendIfDrained(c, g)
}

func (w *watermarks) sendIfDrained(c *Core, g int) {
	row := w.out[g]
	if row.Left > 0 {
		c.groupCell.Set(tabMarkOut, strconv.Itoa(g), row, 0)
		return
	}
	w.dropOut(c, g)
	w.tell(c, g, &Message{}, row.Marks)
}

func (w *watermarks) dropOut(c *Core, g int) {
	c.groupCell.Delete(tabMarkOut, strconv.Itoa(g))
	delete(w.out, g)
}

// tell sends watermarks to another group.
func (w *watermarks) tell(c *Core, g int, m *Message, marks []markEntry) {
	m.Kind, m.Depth, m.Payload = KindWatermark, uint64(c.cfg.Group), state.Nested{Value: &marksRow{Marks: marks}}
	c.toLane(GroupShard(c.cfg.Shards, c.cfg.Group), GroupShard(c.cfg.Shards, g), m)
}

// acked counts a lane message to group g, put there by an entry, as applied.
func (w *watermarks) acked(c *Core, g int, index uint64) {
	row := w.out[g]
	if row == nil || index > row.Index || row.Left == 0 {
		return
	}
	next := *row
	next.Left--
	w.out[g] = &next
	w.sendIfDrained(c, g)
}

// recount counts anew what has to be acknowledged before groups are told: shards
// have moved between them.
func (w *watermarks) recount(c *Core) {
	for g := range c.cfg.Groups {
		row := w.out[g]
		if row == nil {
			continue
		}
		next := *row
		next.Left = 0
		for pair := range c.laneDepth { // a sum: the order of the map does not matter
			if c.groupOf(pair.to) == g {
				next.Left += c.laneUpTo(pair, row.Index)
			}
		}
		w.out[g] = &next
		w.sendIfDrained(c, g)
	}
}

// receive takes another group's watermarks. Depth is the group.
func (w *watermarks) receive(c *Core, m *Message) {
	row, ok := c.payload(&m.Payload, func() state.Visitable { return &marksRow{} }).(*marksRow)
	if !ok {
		c.haltWith("watermarks_undecodable")
	}
	g := int(m.Depth)
	for _, told := range row.Marks {
		id := markID{g, told.Topic, int(told.Depth)}
		if got := w.got[id]; m.Deleted && told.Time < got || !m.Deleted && told.Time > got {
			w.got[id] = told.Time
			w.hear(c, told.Topic)
		}
	}
	all := make([]markEntry, 0, len(w.topics)*w.depth)
	for _, t := range w.topics {
		for d := range w.depth {
			all = append(all, markEntry{Topic: t, Depth: int64(d), Time: w.got[markID{g, t, d}]})
		}
	}
	c.groupCell.Set(tabMarkGot, strconv.Itoa(g), &marksRow{Marks: all}, 0)
}

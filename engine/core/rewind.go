package core

import "anabranch.dev/state"

// RewindLevel is the feature level from which [ControlRewind] is known.
const RewindLevel = 2

// rewind sets log time back after it has followed a wrong clock, together with the event
// clocks. Timers that have fired stay fired, and those that were set keep their times.
func (c *Core) rewind(to state.Time) (code string) {
	switch {
	case c.level < RewindLevel:
		return "control_unknown"
	case len(c.moves) > 0: // a frozen shard's rows must not change
		return CodeShardMoving
	}
	c.out.Rewound = true
	c.group.LogTime, c.group.Conflate = min(c.group.LogTime, to), min(c.group.Conflate, to)
	for _, p := range c.partitions {
		if p.row.High > to {
			p.row.High, p.dirty = to, true
		}
	}
	if c.erased.Time > to {
		c.erased.Time = to
		row := c.erased
		c.groupCell.Set(tabErased, "", &row, 0)
	}
	c.marks.rewind(c, to-c.cfg.Lateness)
	return ""
}

// rewind lowers this group's watermarks, and what the other groups know of them.
func (w *watermarks) rewind(c *Core, to state.Time) {
	for _, topic := range w.topics {
		w.lowerOwn(topic, to)
	}
	if c.cfg.Groups > 1 {
		w.lowerElsewhere(c, w.all(c))
	}
}

package backtest

import (
	"context"
	"fmt"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// cluster is a trial that runs: its groups, and the messages between them. It stands in for their leaders.
//
// It adds an entry to those of history only for what history did not have: a task, a message or a timer. Each entry is
// a further pass over the timers, so a trial that agrees with history must get none.
type cluster struct {
	*Trial
	history *history
	groups  []*group // those that are replayed
	cores   Cores
	phase   phase

	lanes     map[laneID]*lane
	unsettled []*lane // they may have something that no entry of history will carry
	letters   letterIDs

	followed replay.Entry        // history's entry that is being followed
	records  []*operators.Record // of this step
}

func forkCluster(ctx context.Context, t *Trial, h *history, source Source) (*cluster, error) {
	c := &cluster{Trial: t, history: h, cores: make(Cores, len(h.cores)), lanes: map[laneID]*lane{}}
	for id := range h.held {
		copied, err := source.CopyGroup(ctx, t.Plan, id)
		if err != nil {
			return nil, fmt.Errorf("copy group %d: %w", id, err)
		}
		g, err := openGroup(copied)
		if err != nil {
			return nil, fmt.Errorf("open the copy of group %d: %w", id, err)
		}
		c.groups = append(c.groups, g)
		c.cores[id] = g.core
	}
	c.loadLanes()
	return c, nil
}

// followStep applies the trial's version of history's last step.
func (c *cluster) followStep(ctx context.Context) error {
	h := c.history
	g := c.groups[h.group]
	clear(c.records)
	c.records = c.records[:0]
	c.noteHistoryLanes()
	for _, e := range h.entries {
		if err := c.followEntry(ctx, g, e); err != nil {
			return err
		}
	}
	if err := c.checkMoves(g); err != nil {
		return err
	}
	if err := c.settleLanes(ctx); err != nil {
		return err
	}
	if err := c.runTasks(ctx, h.out.Time); err != nil {
		return err
	}
	c.letters.pairLetters(h.out.Records, c.records)
	if c.phase == phaseWarmUp {
		return c.overrideRows(g)
	}
	return nil
}

// longestPart is the most log time that one entry spans once a trial schedules events, and so the most by which these are late.
const longestPart = 10 * state.Minute

// followEntry cuts the entry into parts where tasks are due between its items.
func (c *cluster) followEntry(ctx context.Context, g *group, e replay.Entry) error {
	if e.Entry.Level < core.FirstLevel || e.Entry.Level > g.core.Level() {
		return nil // it has halted history, which then skipped all of it
	}
	c.followed = e
	g.Index = max(g.Index, e.Index-1)
	if err := c.fireOwnTimers(ctx, e.Entry.Time); err != nil {
		return err
	}
	partStart := max(e.Entry.Time, g.core.LogTime())
	if err := c.runTasks(ctx, partStart); err != nil {
		return err
	}
	for i := range e.Entry.Items {
		it := &e.Entry.Items[i]
		at := timeOfItem(it, g.Config.Clock)
		if at > partStart && (c.agenda.hasDue(at) || c.hasScheduled && at > partStart+longestPart) {
			if i > 0 {
				c.applyItems(g, *e.Entry)
			}
			if err := c.runTasks(ctx, at); err != nil {
				return err
			}
			partStart = at
		}
		own, err := c.translateItem(g, it)
		if err != nil {
			return err
		}
		g.items = append(g.items, own)
	}
	c.applyItems(g, *e.Entry)
	return nil
}

// translateItem returns the trial's version of an item. If there is none the item is empty, and still ends a run of sums.
func (c *cluster) translateItem(g *group, it *core.Item) (own core.Item, err error) {
	switch {
	case it.Ack != nil:
	case it.Lane != nil:
		own.Lane, err = c.translateLane(g, it.Lane)
	case it.LaneAck != nil:
		own.LaneAck = c.translateLaneAck(g, it.LaneAck)
	case it.Control != nil && (it.Control.Kind == core.ControlRedrive || it.Control.Kind == core.ControlDismiss):
		own.Control = c.letters.translateControl(*it.Control)
	case it.Control != nil:
		own.Control = c.translateMoveControl(g, *it.Control)
	case it.Import != nil:
		own.Import, err = c.translateImport(g, *it.Import)
	case it.Sweep != nil:
		own.Sweep, err = g.translateSweep(*it.Sweep)
	default:
		own = *it
	}
	return own, err
}

// timerSlack is how long a timer that history did not have may wait for history's next entry.
const timerSlack = state.Second

// fireOwnTimers makes the entries that a leader would have made for timers, in the quiet before a time. It makes none
// once a timer of history is due too: the group was down then, or is about to get an entry.
func (c *cluster) fireOwnTimers(ctx context.Context, before state.Time) error {
	for {
		var first *group
		due := before - timerSlack
		for id, g := range c.groups {
			own, recorded := g.core.NextTimer(), c.history.nextTimers[id]
			if g.core.LogTime() < own && own < due && (recorded == 0 || own < recorded) && c.history.limitTime(id, own) == own {
				first, due = g, own
			}
		}
		if first == nil {
			return nil
		}
		if err := c.runTasks(ctx, due); err != nil {
			return err
		}
		c.applyOwnEntry(first, due)
		if err := c.settleLanes(ctx); err != nil {
			return err
		}
	}
}

// applyOwnEntry applies a group's items in an entry that history did not have. A time before the group's own leaves that as it is.
func (c *cluster) applyOwnEntry(g *group, at state.Time) *core.Output {
	return c.applyItems(g, core.Entry{Level: g.core.Level(), Time: at, Present: c.followed.Entry.Present, Reached: c.followed.Entry.Reached})
}

func (c *cluster) applyItems(g *group, e core.Entry) *core.Output {
	out := g.applyItems(e)
	c.records = append(c.records, out.Records...)
	c.noteOwnLanes(g, out)
	g.noteMoves(out, c.followed.Index)
	return out
}

// findServer returns the group that serves a shard, or nil.
func (c *cluster) findServer(shard state.Shard) *group {
	for _, g := range c.groups {
		if g.core.ServesShard(shard) {
			return g
		}
	}
	return nil
}

// findOwner returns the group that has a shard's newest rows, or nil if that is not replayed.
func (c *cluster) findOwner(shard state.Shard) *group {
	newest := c.groups[0].core.Causes().PlacementOf(shard)
	for _, g := range c.groups[1:] {
		if p := g.core.Causes().PlacementOf(shard); p.Version > newest.Version {
			newest = p
		}
	}
	if newest.Group >= len(c.groups) {
		return nil
	}
	return c.groups[newest.Group]
}

func (c *cluster) isOutside(shard state.Shard) bool { return c.findOwner(shard) == nil }

func (c *cluster) listWarnings() (warnings []string) {
	warn := func(count int, text string) {
		if count > 0 {
			warnings = append(warnings, fmt.Sprintf("%s: %s: %d.", c.Name, text, count))
		}
	}
	halts, unapplied := 0, 0
	for _, g := range c.groups {
		halts += g.halts
	}
	for _, t := range c.agenda.tasks {
		if t.further != 0 {
			unapplied++
		}
	}
	warn(unapplied, "additional events that were not applied, because their times are after the last log entry")
	warn(halts, "messages that halted a group and were skipped (rule counts may include neighbouring messages twice)")
	warn(c.letters.unpaired, "redrives that were skipped, because the replay had no matching dead letter")
	return warnings
}

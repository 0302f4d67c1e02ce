package replay

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// erasureName is the same in all reports of one erasure of one key.
type erasureName struct {
	source, id string
	time       state.Time
}

func nameErasure(e operators.Event) erasureName { return erasureName{e.Source, e.ID, e.Time} }

// listLackingErasures returns each erasure once, oldest first, without those that an entry up to the cut has reported.
// Whether the state has one of another timeline only its operator can tell; see [operators.IsRepeatedErasure].
func listLackingErasures(all []Erasure, cut []uint64) (lacking []operators.Event) {
	known := map[erasureName]bool{}
	for _, e := range all {
		if e.Index != 0 && e.Group < len(cut) && e.Index <= cut[e.Group] {
			known[nameErasure(e.Event)] = true
		}
	}
	for _, e := range all {
		if n := nameErasure(e.Event); !known[n] {
			known[n] = true
			lacking = append(lacking, e.Event)
		}
	}
	slices.SortFunc(lacking, func(a, b operators.Event) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID))
	})
	if planted.Is("replay: an erasure reaches only one identifier") {
		return slices.CompactFunc(lacking, func(a, b operators.Event) bool { return a.Time == b.Time })
	}
	return lacking
}

// repeatErasures applies erasures to their end. One that is not taken fails the restore.
//
// They get the level that the redo will reach. An erasure does more at a higher one, and its original could not
// make up for that, because it finds the person gone.
func (c *cluster) repeatErasures(ctx context.Context, erasures []operators.Event, level uint64) error {
	if len(erasures) > 0 {
		c.raiseLevel(level)
	}
	replies, err := c.repeatEvents(ctx, erasures)
	if err != nil {
		return err
	}
	for _, r := range replies {
		switch r.Outcome {
		case core.OutcomeApplied:
			c.report.Erasures++
		case core.OutcomeRefused, core.OutcomeDeadLetter:
			return fmt.Errorf("reapply erasure %s of %s: %s", r.ID, r.Source, r.Code)
		}
	}
	return c.finishErasures(ctx)
}

// countAlsoErased counts the erasures so far that are not among the archived ones.
func (c *cluster) countAlsoErased(archived []Erasure) int {
	others := maps.Clone(c.erased)
	for _, e := range archived {
		delete(others, nameErasure(e.Event))
	}
	return len(others)
}

// repeatWithdrawals applies withdrawals in the way of erasures, because they too may be days ahead of log time.
func (c *cluster) repeatWithdrawals(ctx context.Context, withdrawals []operators.Event) error {
	replies, err := c.repeatEvents(ctx, withdrawals)
	for _, r := range replies {
		switch r.Outcome {
		case core.OutcomeApplied:
			c.report.Kept++
		case core.OutcomeRefused:
			c.report.Refused++
		}
	}
	return err
}

// repeatEvents applies events at their keys, whatever their times.
func (c *cluster) repeatEvents(ctx context.Context, events []operators.Event) (replies []core.Reply, err error) {
	for len(events) > 0 {
		batch := events[:measureBatch(events)]
		events = events[len(batch):]
		commands := make([][]core.Item, len(c.groups))
		for _, e := range batch {
			if input := c.groups[0].Config.Plan.Input(e.Type); input != nil {
				c.raiseLevel(input.Since)
			}
			id := c.groups.routeEvent(&e).Config.Group
			commands[id] = append(commands[id], core.Item{Command: &core.Command{Event: e}})
		}
		for id, g := range c.groups {
			if len(commands[id]) > 0 {
				out := c.applyWith(g.core.RepeatErasures, g, 0, commands[id])
				replies = append(replies, out.Replies...)
			}
		}
		if err := c.drainLanes(ctx); err != nil {
			return nil, err
		}
	}
	return replies, nil
}

// measureBatch returns how many of the first events can be applied together. The repeats of one erasure have one time,
// and those of one source must have spread before those of the next source begin.
func measureBatch(events []operators.Event) int {
	most := min(len(events), batchSize)
	for i := 1; i < most; i++ {
		if events[i].Time == events[i-1].Time && events[i].Source != events[i-1].Source {
			return i
		}
	}
	return most
}

// An erasure whose step has failed stays unfinished until that is redriven. It must not drive log time on for ever.
const (
	maxStepPause   = 10 * state.Second
	maxErasingTime = 5 * state.Minute
)

// finishErasures lets log time pass from timer to timer, until no erasure has steps left.
func (c *cluster) finishErasures(ctx context.Context) error {
	var deadline state.Time
	for _, g := range c.groups {
		deadline = max(deadline, g.core.LogTime()+maxErasingTime)
	}
	hasStep := func(g *group) bool {
		due := g.core.NextTimer()
		return due != 0 && due <= min(deadline, g.core.LogTime()+maxStepPause) && g.core.HasUnfinishedErasure()
	}
	for id := slices.IndexFunc(c.groups, hasStep); id >= 0; id = slices.IndexFunc(c.groups, hasStep) {
		g := c.groups[id]
		c.applyItems(g, g.core.NextTimer())
		if err := c.drainLanes(ctx); err != nil {
			return err
		}
	}
	c.report.ErasureUnfinished = slices.ContainsFunc(c.groups, func(g *group) bool { return g.core.HasUnfinishedErasure() })
	return nil
}

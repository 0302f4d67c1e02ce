package backtest

import (
	"cmp"
	"container/heap"
	"context"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// phase says how far a backtest or a trial has come.
type phase int

const (
	phaseLeadIn phase = iota // from the snapshot on, with nothing changed
	phaseWarmUp
	phasePeriod
)

// task is something that a trial does at a log time, and history did not: it applies an event, or else begins a phase.
type task struct {
	due     state.Time
	order   int // among those with one due time
	event   *operators.Event
	further int // the event's number in [Trial.Events], from 1; 0 for one that was scheduled
	phase   phase
}

// agenda is a heap of tasks.
type agenda struct {
	tasks []task
	added int
}

func (a *agenda) addTask(t task) {
	a.added++
	t.order = a.added
	heap.Push(a, t)
}

func (a *agenda) hasDue(now state.Time) bool { return len(a.tasks) > 0 && a.tasks[0].due <= now }

func (a *agenda) Len() int      { return len(a.tasks) }
func (a *agenda) Swap(i, j int) { a.tasks[i], a.tasks[j] = a.tasks[j], a.tasks[i] }
func (a *agenda) Push(t any)    { a.tasks = append(a.tasks, t.(task)) }

func (a *agenda) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(a.tasks[i].due, a.tasks[j].due), cmp.Compare(a.tasks[i].order, a.tasks[j].order)) < 0
}

func (a *agenda) Pop() any {
	last := a.tasks[len(a.tasks)-1]
	a.tasks = a.tasks[:len(a.tasks)-1]
	return last
}

// runTasks does what is due by a time, with all that follows from it.
func (c *cluster) runTasks(ctx context.Context, now state.Time) (err error) {
	for c.agenda.hasDue(now) {
		t := heap.Pop(&c.agenda).(task)
		if t.event != nil {
			err = c.applyEvent(t, now)
		} else {
			c.phase = t.phase
			err = c.overrideRows(c.groups...)
		}
		if err != nil {
			return err
		}
		if err := c.settleLanes(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) applyEvent(t task, now state.Time) error {
	e := t.event
	input := c.Plan.Input(e.Type)
	if input == nil {
		return fmt.Errorf("no stage accepts the scheduled event %s", e.Type)
	}
	shard := c.groups[0].Config.ShardOf(input.Port.Stage, input.Key(e.Payload.Value))
	g := c.findServer(shard)
	if g == nil && c.isOutside(shard) {
		return fmt.Errorf("the event %s is for shard %d, whose group is not replayed", e.Type, shard)
	}
	if g == nil { // its shard is moving
		t.due = now + 1
		heap.Push(&c.agenda, t)
		return nil
	}
	g.items = append(g.items, core.Item{Command: &core.Command{Event: *e}})
	replies := c.applyOwnEntry(g, t.due).Replies
	failure := slices.IndexFunc(replies, func(r core.Reply) bool {
		return r.Source == e.Source && r.ID == e.ID && r.Outcome != core.OutcomeApplied
	})
	if t.further == 0 || failure < 0 {
		return nil
	}
	r := replies[failure]
	return refuseEvent(t.further, e, strings.TrimSuffix(cmp.Or(r.Code, r.Outcome)+": "+r.Detail, ": "))
}

// overrideRows gives groups the broadcast rows of the current phase.
func (c *cluster) overrideRows(groups ...*group) error {
	if c.Override == nil {
		return nil
	}
	listRows := c.Override.ListRows
	if c.phase == phaseWarmUp {
		listRows = c.Override.ListWarmUpRows
	}
	for _, g := range groups {
		rows, err := listRows(g.core)
		if err != nil {
			return err
		}
		if err := g.storeBroadcastRows(rows); err != nil {
			return err
		}
		c.cores[g.Config.Group] = g.core
	}
	return nil
}

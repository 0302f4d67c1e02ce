package replay

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// laterLogs is all that the archive has after a cut.
type laterLogs struct {
	timelines [][]Log
	cut       []uint64 // in the first timeline
}

// visitEntries visits the entries in their original order, until visit returns false.
func (l laterLogs) visitEntries(ctx context.Context, visit func(group, groups int, e Entry) (more bool, err error)) error {
	more := true
	for i, logs := range l.timelines {
		after := l.cut
		if i > 0 {
			after = make([]uint64, len(logs))
		}
		err := mergeLogs(logs, after, func(group int, e Entry) (bool, error) {
			err := ctx.Err()
			if err == nil {
				more, err = visit(group, len(logs), e)
			}
			return more, err
		})
		if !more || err != nil {
			return err
		}
	}
	return nil
}

// survey is what a first pass over the later logs has found.
type survey struct {
	entries     int               // how many must be redone. The cluster can read the rest from Kafka
	level       uint64            // the highest that the redo reaches
	withdrawals []operators.Event // if only the state is restored
	unmatched   []Selector
	sources     []string // the first few, to help with a misspelt selector
}

const maxShownSources = 20

// requestedControls are those that somebody has asked for, and that the restored cluster would not repeat by itself.
var requestedControls = []string{
	core.ControlTopics, core.ControlGap, core.ControlRedrive, core.ControlDismiss, core.ControlRaise, core.ControlRewind,
}

// isRequested also counts the opening of a mirror, or of a re-created topic. The records that were read before it may
// now be only in the archive.
func isRequested(k *core.Control) bool {
	return slices.Contains(requestedControls, k.Kind) || k.Kind == core.ControlOpen && (k.Resume != nil || k.Reason != "")
}

func (c *cluster) surveyLogs(ctx context.Context, later laterLogs, next Continuation) (*survey, error) {
	s := &survey{unmatched: slices.Clone(next.Without)}
	count := 0
	err := later.visitEntries(ctx, func(_, _ int, e Entry) (bool, error) {
		count++
		for _, it := range e.Entry.Items {
			if next.StateOnly {
				c.collectWithdrawals(s, e, it)
				continue
			}
			hasSelected := s.matchEvents(next.Without, listEvents(it))
			if hasSelected || it.Command != nil || it.Control != nil && isRequested(it.Control) {
				s.entries = count
				s.level = max(s.level, min(findLevelAfter(e.Entry, it), c.groups[0].core.Knows()))
			}
		}
		return true, nil
	})
	if err == nil && len(s.unmatched) > 0 {
		slices.Sort(s.sources)
		err = fmt.Errorf("%w %s: the archive has no such event after the restored time; "+
			"the sources of later events include %q", ErrNotLeftOut, s.unmatched[0], s.sources)
	}
	return s, err
}

// findLevelAfter returns the feature level in force after an item. The entry of a raise has the old one.
func findLevelAfter(e *core.Entry, it core.Item) uint64 {
	if it.Control != nil && it.Control.Kind == core.ControlRaise {
		return max(e.Level, it.Control.Level)
	}
	return e.Level
}

func listEvents(it core.Item) []operators.Event {
	switch {
	case it.Range != nil:
		return it.Range.Events
	case it.Command != nil:
		return []operators.Event{it.Command.Event}
	case it.Control != nil && it.Control.Event != nil:
		return []operators.Event{*it.Control.Event}
	}
	return nil
}

// matchEvents notes which selectors match some events, and reports whether any does.
func (s *survey) matchEvents(selectors []Selector, events []operators.Event) (matched bool) {
	for i := range events {
		e := &events[i]
		if len(s.unmatched) > 0 && len(s.sources) < maxShownSources && !slices.Contains(s.sources, e.Source) {
			s.sources = append(s.sources, e.Source)
		}
		s.unmatched = slices.DeleteFunc(s.unmatched, func(selector Selector) bool { return selector.matchesEvent(e) })
		matched = matched || isSelected(selectors, e)
	}
	return matched
}

// collectWithdrawals takes those of Kafka too, so that they hold while the restored cluster catches up.
func (c *cluster) collectWithdrawals(s *survey, e Entry, it core.Item) {
	for _, event := range listEvents(it) {
		part, withdraws := c.groups.selectWithdrawals(&event)
		// One from the future was refused then. It would outweigh all that the person says until its time.
		wasRefused := c.groups[0].Config.Clock == core.ClockWall && event.Time > e.Moment+core.MaxClockAhead
		switch {
		case withdraws && !wasRefused:
			s.withdrawals = append(s.withdrawals, part)
		case it.Command != nil && !c.groups.isErasure(&event):
			c.report.LeftOut++
		}
	}
}

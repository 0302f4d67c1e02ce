package replay

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
)

// redoer applies the inputs of later entries again, each in the group that has its shard now. All else in those entries
// followed from decisions that are now made anew: lane messages, acknowledgements, moves and skips.
type redoer struct {
	*cluster
	without []Selector

	// Items for one group are gathered into one entry. Ranges end it, since the next depends on the position.
	target  *group
	pending []core.Item

	// A range that does not follow its partition's position is not applied. Mostly its leader then proposed it again.
	// After a gap in the archive none follows.
	unread     map[core.Partition]int64 // where the last such range began
	notLeftOut map[core.Partition]int64 // the last offset in them that was to be left out

	pages    map[core.Partition][]core.Control // the ControlBinlogs of a mirror that is not opened yet
	keptOpen map[core.Partition]bool           // partitions whose switch to a mirror was not redone
}

func newRedoer(c *cluster, without []Selector) *redoer {
	return &redoer{cluster: c, without: without, unread: map[core.Partition]int64{}, notLeftOut: map[core.Partition]int64{},
		pages: map[core.Partition][]core.Control{}, keptOpen: map[core.Partition]bool{}}
}

// redoEntries redoes the first count of the later entries.
func (r *redoer) redoEntries(ctx context.Context, later laterLogs, count int) error {
	if count == 0 {
		return nil
	}
	err := later.visitEntries(ctx, func(group, groups int, e Entry) (bool, error) {
		// In a timeline with other groups, an entry's time and heartbeat stand for those of all.
		origins := r.groups
		if groups == len(r.groups) {
			origins = r.groups[group : group+1]
		}
		if err := r.redoEntry(origins, e.Entry); err != nil {
			return false, fmt.Errorf("redo entry %d of group %d: %w", e.Index, group, err)
		}
		count--
		return count > 0, r.drainLanes(ctx)
	})
	if err != nil {
		return err
	}
	r.report.UnreadPartitions, r.report.UnswitchedPartitions = r.countUnread()
	if len(r.notLeftOut) > 0 {
		p := slices.MinFunc(slices.Collect(maps.Keys(r.notLeftOut)), func(a, b core.Partition) int { return strings.Compare(a.String(), b.String()) })
		return fmt.Errorf("%w offset %d of topic %s, partition %d: earlier records are missing from the archive, "+
			"so the cluster would read this offset from Kafka again; restore to a time after that gap",
			ErrNotLeftOut, r.notLeftOut[p], p.Topic, p.Partition)
	}
	return nil
}

func (r *redoer) redoEntry(origins groups, e *core.Entry) error {
	if knows := origins[0].core.Knows(); e.Level > knows {
		if len(e.Items) == 0 {
			return nil
		}
		return &core.UnknownLevel{Knows: knows, Needs: e.Level}
	}
	r.raiseLevel(e.Level) // the raise itself may have been lost in a gap
	r.now = stampOf(e)
	for _, it := range e.Items {
		switch {
		case it.Command != nil && !planted.Is("replay: later commands are lost"):
			r.redoCommand(*it.Command)
		case it.Range != nil:
			r.redoRange(*it.Range)
		case it.Inputs != nil:
			r.redoHeartbeat(origins, it.Inputs)
		case it.Control != nil:
			r.redoControl(*it.Control)
		}
	}
	r.flushItems()
	for _, g := range origins { // timers fire when they did, also without input
		due := g.core.NextTimer()
		isTimerDue := due != 0 && due <= r.now.time
		if isTimerDue || g.core.LogTime() < r.now.time {
			r.applyItems(g, r.now.time)
		}
	}
	return nil
}

func (r *redoer) queueItem(g *group, it core.Item) {
	if g != r.target {
		r.flushItems()
	}
	r.target = g
	r.pending = append(r.pending, it)
}

func (r *redoer) flushItems() {
	if len(r.pending) == 0 {
		return
	}
	out := r.applyItems(r.target, r.now.time, r.pending...)
	r.pending = nil
	for _, reply := range out.Replies {
		switch {
		case reply.Code == core.CodeDeadLetterUnknown:
			r.report.FailedRedrives++
		case reply.ControlReply(reply.ID): // any other control that is refused was refused the first time too
		case reply.Outcome == core.OutcomeDuplicate:
			r.report.Duplicates++
		case reply.Outcome == core.OutcomeRefused:
			r.report.Refused++
		}
	}
}

// filterEvent returns what remains of an event if it is to be left out, and counts that.
func (r *redoer) filterEvent(e operators.Event) (rest operators.Event, remains bool) {
	if !isSelected(r.without, &e) {
		return e, true
	}
	rest, remains = r.groups.selectWithdrawals(&e)
	if r.groups.isErasure(&e) {
		rest, remains = e, true
	}
	if remains {
		r.report.Kept++
	} else {
		r.report.LeftOut++
	}
	return rest, remains
}

// redoCommand does not know whether a move had refused the command. Its retry is then the duplicate.
func (r *redoer) redoCommand(k core.Command) {
	e, remains := r.filterEvent(k.Event)
	if !remains {
		return
	}
	r.report.Commands++
	g := r.groups.routeEvent(&e)
	r.queueItem(g, core.Item{Command: &core.Command{Event: e, Answer: k.Answer}})
}

func (r *redoer) findReader(p core.Partition) *group {
	return r.groups.findOwner(r.groups[0].Config.ShardOfPartition(p))
}

func (r *redoer) redoRange(rg core.Range) {
	g := r.findReader(rg.Partition)
	next, open := g.core.NextOffset(rg.Partition)
	if !open || rg.From > next {
		r.noteUnread(&rg)
		return
	}
	events := rg.Events
	rg.Events = nil
	for _, e := range events {
		if e.Offset < next {
			continue
		}
		rest, remains := r.filterEvent(e)
		switch {
		case remains:
			r.report.Events++
			rg.Events = append(rg.Events, rest)
		case g.core.Level() >= feature.IgnoredEvents: // it is counted, and its database transaction does not wait for it
			e.Reject = &operators.Reject{Code: operators.CodeIgnored}
			rg.Events = append(rg.Events, e)
		}
	}
	r.queueItem(g, core.Item{Range: &rg})
	r.flushItems()
	r.notePosition(rg.Partition)
}

func (r *redoer) noteUnread(rg *core.Range) {
	r.unread[rg.Partition] = rg.From
	for i := range rg.Events {
		if e := &rg.Events[i]; isSelected(r.without, e) {
			r.notLeftOut[rg.Partition] = max(r.notLeftOut[rg.Partition], e.Offset)
		}
	}
}

// notePosition forgets the ranges that a partition has caught up with.
func (r *redoer) notePosition(p core.Partition) {
	next, _ := r.findReader(p).core.NextOffset(p)
	if next >= r.unread[p] {
		delete(r.unread, p)
	}
	if next > r.notLeftOut[p] {
		delete(r.notLeftOut, p)
	}
}

func (r *redoer) redoHeartbeat(origins groups, heartbeat *core.Inputs) {
	parts := make([]core.Inputs, len(r.groups))
	for _, s := range heartbeat.Status {
		if _, isUnread := r.unread[s.Partition]; isUnread {
			s.Idle = false // event clocks must wait for its records
		}
		part := &parts[r.findReader(s.Partition).Config.Group]
		part.Status = append(part.Status, s)
	}
	for id, g := range r.groups {
		if len(parts[id].Status) > 0 || slices.Contains(origins, g) {
			r.queueItem(g, core.Item{Inputs: &parts[id]})
		}
	}
}

func (r *redoer) redoControl(k core.Control) {
	if k.Event != nil {
		e, remains := r.filterEvent(*k.Event)
		if !remains {
			return
		}
		k.Event = &e
	}
	if k.Partition != nil && !r.screenSwitch(k) {
		return
	}
	for _, g := range r.routeControl(&k) {
		r.queueItem(g, core.Item{Control: &k})
	}
	r.flushItems()
	if k.Partition != nil {
		r.notePosition(*k.Partition)
	}
	if k.Kind == core.ControlRewind {
		r.now.time = 0 // it is the wrong time, which the control has just taken back
	}
}

// routeControl returns the groups in which a control is redone. Moves, pauses and members were of the old cluster.
func (r *redoer) routeControl(k *core.Control) groups {
	switch k.Kind {
	case core.ControlOpen, core.ControlClose, core.ControlGap, core.ControlAtEnd:
		if k.Partition != nil {
			return groups{r.findReader(*k.Partition)}
		}
	case core.ControlRedrive, core.ControlDismiss:
		if shard, ok := core.DeadLetterShard(k.DeadLetter); ok && uint64(shard) < r.groups.countShards() {
			return groups{r.groups.findOwner(shard)}
		}
	case core.ControlTopics:
		return r.groups[:1]
	case core.ControlRaise, core.ControlRewind:
		return r.groups
	}
	return nil
}

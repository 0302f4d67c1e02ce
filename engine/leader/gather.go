package leader

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// gatherItems fills an entry from the queues and the sources, up to its size.
func (p *Proposer) gatherItems(e *core.Entry, now state.Time) {
	for _, c := range p.controls {
		e.Items = append(e.Items, core.Item{Control: c})
	}
	p.controls = nil
	if p.level < p.founding { // or a new cluster would refuse its first events for a level that it is about to have
		return
	}
	p.gatherMoves(e, now)
	p.gatherInputStatus(e, now)

	// Only the first item may exceed the entry's size, so the kinds take turns: ranges go
	// first in every other entry, lane messages and commands alternately in the rest.
	p.turn++
	rangesFirst, commandsFirst := p.turn%2 == 1, p.turn%4 == 0
	left := p.entryBytes
	if rangesFirst {
		left -= p.gatherRanges(e, left, true)
	}
	if commandsFirst {
		left -= p.gatherCommands(e, now, left)
	}
	left -= p.gatherLanes(e, now, left, left == p.entryBytes)
	left -= p.gatherCommands(e, now, left)
	if !rangesFirst {
		p.gatherRanges(e, left, left == p.entryBytes)
	}
}

// Entries of a backlog grow while they are quick to apply, because each costs a sync and several wake-ups.
const (
	backlogEvents  = 256
	quickEntryTime = 8 * state.Millisecond
	maxEntryGrowth = 4
)

// resizeEntries follows an applied entry. Commands wait behind the entries in flight, so a slow one
// ends the growth. With several groups it is the lanes that limit reading.
func (p *Proposer) resizeEntries(events int, took state.Time) {
	switch {
	case events < backlogEvents || took == 0 || took > 3*quickEntryTime || p.pace.several:
		p.entryBytes = p.limits.EntryBytes
	case took < quickEntryTime:
		p.entryBytes = min(2*p.entryBytes, maxEntryGrowth*p.limits.EntryBytes)
	}
}

func (p *Proposer) gatherRanges(e *core.Entry, budget int, alone bool) (bytes int) {
	if p.IsThrottled() || p.pace.overdue || p.pace.mustLeap() {
		return 0
	}
	if p.pace.several && !p.replay {
		budget = min(budget, p.limits.EntryBytes/rangeShare)
	}
	return p.intake.takeRanges(budget, alone, func(r *core.Range) { e.Items = append(e.Items, core.Item{Range: r}) })
}

// SetInputsComplete says whether every partition of the group has its source.
func (p *Proposer) SetInputsComplete(complete bool) { p.hasAllInputs = complete }

// reportsAllInputs reports whether every heartbeat names every source. Only that takes the
// clocks of ordered stages past idle partitions.
func (p *Proposer) reportsAllInputs() bool {
	return !p.replay && p.plan != nil && len(p.plan.Ordered) > 0
}

// gatherInputStatus adds the sources' gaps and changes of idleness and, when a heartbeat is due,
// their trailing holes.
func (p *Proposer) gatherInputStatus(e *core.Entry, now state.Time) {
	due := now >= p.heartbeat
	if due {
		p.heartbeat = now + p.limits.HeartbeatEvery
	}
	if p.paused {
		return
	}
	all := p.reportsAllInputs() && p.hasAllInputs && due
	changes := !p.reportsAllInputs() && !p.replay
	follows := p.holdsLogTime() && p.pace.isHeld() && p.intake.limit >= p.intake.logTime // a backlog
	var status []core.InputStatus
	for _, s := range p.intake.sources {
		if c := s.takeGap(); c != nil {
			e.Items = append(e.Items, core.Item{Control: c})
		}
		idle := (all || changes) && s.isIdle(now) // isIdle scans the buffered marks, which a replay has many of
		report := all || changes && idle != s.reportedIdle && !s.hasPending() && (due || !idle)
		if changes && follows && p.intake.wasIdle(s) {
			idle, report = true, !s.reportedIdle
		}
		if report {
			s.reportedIdle = idle
			status = append(status, core.InputStatus{Partition: s.partition, Idle: idle})
		}
		if due {
			p.gatherHoles(e, s)
		}
	}
	if all || len(status) > 0 {
		e.Items = append(e.Items, core.Item{Inputs: &core.Inputs{Status: status}})
	}
}

// gatherHoles adds the range of a source's holes. Under the replay clock it doesn't
// move log time.
func (p *Proposer) gatherHoles(e *core.Entry, s *Source) {
	floor := p.intake.merge.floor
	if p.IsThrottled() || p.replay && floor == 0 {
		return
	}
	if r := s.takeHoles(); r != nil {
		if p.replay {
			r.Time = floor
		}
		e.Items = append(e.Items, core.Item{Range: r})
	}
}

// gatherCommands adds API commands to an entry, and returns their size.
func (p *Proposer) gatherCommands(e *core.Entry, now state.Time, left int) (bytes int) {
	if len(p.commands.items) == 0 || p.holdsCommands() || p.pausesCommands(now) {
		return 0
	}
	return p.commands.popUpTo(left, left == p.entryBytes, func(w waitingCommand) { e.Items = append(e.Items, core.Item{Command: w.command}) })
}

// gatherLanes adds other groups' messages to an entry, and returns their size.
func (p *Proposer) gatherLanes(e *core.Entry, now state.Time, left int, alone bool) int {
	if p.isHolding(now) {
		return 0
	}
	return p.lanes.popUpTo(left, alone, func(l *core.Lane) { e.Items = append(e.Items, core.Item{Lane: l}) })
}

func (p *Proposer) gatherMoves(e *core.Entry, now state.Time) {
	if p.isHolding(now) {
		return
	}
	e.Items = append(e.Items, p.moves...)
	p.moves = nil
}

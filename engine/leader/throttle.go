package leader

// This file is the [Proposer]'s back-pressure, which stops only external input: ranges and
// commands. Lane messages, acknowledgements, controls, input status and timers always pass, because
// only they can drain outbox and lanes. So what was begun is finished before more is read.

// Multiples of Limits.LaneMessages. Reading stops at one, but what was read still has its
// consequences.
const (
	lanesFull    = 4  // the other groups stop reading too: their events may be the cause
	lanesStopAll = 10 // commands wait too
)

// rangeShare is the part of an entry that records may fill if there are several groups, where each
// becomes many messages.
const rangeShare = 4

// IsThrottled reports whether back-pressure has stopped the reading of input.
func (p *Proposer) IsThrottled() bool {
	sent := p.outgoing.waiting
	return p.holdsCommands() || p.pace.full || p.lanes.bytes > p.limits.EntryBytes || sent > 0 && sent+p.reading > p.limits.LaneMessages
}

func (p *Proposer) holdsCommands() bool {
	return p.paused || p.isOutboxFull() || p.outgoing.waiting > lanesStopAll*p.limits.LaneMessages || int64(p.outgoing.bytes) > p.limits.OutboxBytes
}

func (p *Proposer) isOutboxFull() bool {
	return p.records > p.limits.OutboxRecords || p.bytes > p.limits.OutboxBytes
}

package leader

import (
	"math"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// merge orders the records of all sources, under the replay clock, by (time, mark before
// event, topic, partition, offset). The order depends on the topics' content, never on how
// it was fetched: while a partition has no head, nothing passes that its next record might
// precede.
//
// A partition that is out of time order may have a head older than the floor. That head
// goes next, and log time stands still. All other heads, fetched or not, are at least as
// late as the floor, so a new leader needs only the floor.
//
// With several groups, none may pass a log time before all have reached it. The merge is
// then limited, and [Leadership.AdvanceMerge] raises the limit.
type merge struct {
	floor   state.Time // log time of the last record passed
	limited bool
	limit   state.Time // latest log time that may pass
}

// never is the head of a merge without sources.
const never = state.Time(math.MaxInt64)

// commonTime returns the log time that all groups have reached, or 0. Everything applied now,
// including other groups' messages, gets that time.
func (m *merge) commonTime() state.Time {
	if !m.limited || m.limit == never {
		return 0
	}
	return m.limit
}

// laneTime returns the log time that other groups must reach before applying this group's
// messages.
func (m *merge) laneTime() state.Time {
	if !m.limited {
		return 0
	}
	return max(m.limit, m.floor)
}

// raiseLimit adopts another group's limit, which its messages may bring before [Leadership.AdvanceMerge]
// does.
func (m *merge) raiseLimit(at state.Time) {
	if m.limited {
		m.limit = max(m.limit, at)
	}
}

// headTime returns the log time of the next record, if it is known.
func (m *merge) headTime(sources []*Source) (at state.Time, known bool) {
	if len(sources) == 0 {
		return never, true
	}
	s := m.nextSource(sources)
	if s == nil {
		return 0, false
	}
	return m.logTimeOf(&s.pieces[s.offered]), true
}

func (m *merge) logTimeOf(p *piece) state.Time { return max(m.floor, p.time, p.mark) }

// takeRanges emits ranges in merge order up to a budget. Neighbours of one partition
// with one log time share a range.
func (m *merge) takeRanges(sources []*Source, budget int, alone bool, emit func(*core.Range)) (bytes int) {
	var (
		r    *core.Range
		from *Source
	)
	for {
		s := m.nextSource(sources)
		if s == nil {
			break
		}
		p := &s.pieces[s.offered]
		at := m.logTimeOf(p)
		if m.limited && at > m.limit || bytes+p.bytes > budget && !(alone && bytes == 0) {
			break
		}
		bytes += p.bytes
		if r != nil && (from != s || r.Time != at) {
			emit(r)
			r = nil
		}
		m.floor, from = at, s
		r = s.extendRange(r, p)
		r.Time = at
	}
	if r != nil {
		emit(r)
	}
	return bytes
}

// nextSource is the source whose head comes next, or nil if that can't be known yet.
func (m *merge) nextSource(sources []*Source) *Source {
	var first *Source
	missing := false
	for _, s := range sources {
		switch {
		case !s.hasPending():
			missing = true
		case first == nil || sortsBefore(&s.pieces[s.offered], &first.pieces[first.offered]):
			first = s
		}
	}
	if first == nil || !missing || planted.Is("leader: merge does not wait for a missing head") {
		return first
	}
	head := &first.pieces[first.offered]
	if head.mark != 0 && head.mark <= m.floor || head.mark == 0 && head.time < m.floor {
		return first // no missing head can be earlier than the floor
	}
	return nil
}

// sortsBefore orders heads; equal ones keep the order of their partitions. A mark
// carries no event, so that it comes before all events of its time.
func sortsBefore(a, b *piece) bool {
	at, bt := max(a.time, a.mark), max(b.time, b.mark)
	if at != bt {
		return at < bt
	}
	return a.mark != 0 && b.mark == 0
}

// MergeState is the state of the merge of one group's inputs.
type MergeState struct {
	Head  state.Time // log time of what comes next, an event or a timer
	Known bool       // Head is known: no partition could still bring anything earlier
	// Quiet means that nothing is queued, in flight or unacknowledged, and nothing more may
	// pass. Acknowledgements that this group has received need not be in its log yet.
	Quiet bool
	// Exchanges counts the entries of this leadership that have sent messages. No other entry can change another
	// group's head, because shards do not move under the replay clock.
	Exchanges uint64
}

// AdvanceMerge lets the merge pass everything up to a log time, and returns its state. If all
// groups are quiet twice with no exchange in between, nothing is in flight anywhere,
// and the limit may rise to the earliest head.
func (t *Leadership) AdvanceMerge(limit state.Time) MergeState {
	m, p := &t.Intake.merge, t.Proposer
	m.limit = max(m.limit, limit)
	s := MergeState{Exchanges: t.exchanges}
	s.Head, s.Known = m.headTime(t.Intake.sources)
	if p.nextTimer != 0 {
		s.Head = min(s.Head, p.nextTimer)
	}
	s.Quiet = s.Known && s.Head > m.limit && len(p.inFlight) == 0 && p.lanes.bytes == 0 && p.commands.bytes == 0 &&
		len(p.controls) == 0 && t.Lanes.Depth() == 0
	return s
}

package leader

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Source reads one input partition. It buffers fetched records until they are applied, so
// that a lost or rejected range can usually be offered again without a fetch. Offsets
// without events, such as transaction markers, are called holes.
type Source struct {
	partition core.Partition
	id        connectors.PartitionID
	limits    *Limits
	policy    GapPolicy
	idShift   int64

	next    int64   // applied up to
	read    int64   // fetched up to
	stable  int64   // last stable offset seen, -1 if none
	pieces  []piece // [next, read) without trailing holes, in order
	room    []piece // the whole array of pieces
	offered int     // pieces[:offered] are in proposed entries
	tail    int64   // holes up to here are in proposed entries
	bytes   int     // of all pieces

	assign       bool // the fetcher must be told to read from s.read
	paused       bool
	endSince     state.Time // since when every answer found the end, 0 if not
	lastAnswer   state.Time
	reportedIdle bool // idle as the core knows it
	gap          *core.Control
	gapSent      bool
	stopped      string
	failing      error // why fetches have been failing for seconds
	recreated    bool  // another topic has the name: nothing more comes

	arrivals   arrivals
	turn       uint64     // number of its last range
	emptyUntil state.Time // at its end: until when nothing new need be expected without an answer
	wait       patience   // for its next answer
}

// GapPolicy says what happens when records of an input are gone.
type GapPolicy string

const (
	// GapStop stops the partition until a command accepts the gap.
	GapStop GapPolicy = "stop"
	// GapSkip records the gap in the log and continues after it.
	GapSkip GapPolicy = "skip"
)

// Reasons of a gap.
const (
	GapRetention = "retention"       // the records were deleted before they were read
	GapTruncated = "truncated"       // the partition ends before our position
	GapRecreated = "topic_recreated" // another topic has the name now
)

// piece is one record with its events, and the holes before it.
type piece struct {
	from, to int64
	bytes    int
	events   []operators.Event
	time     state.Time
	mark     state.Time
	timed    bool // with an event that was not refused

	// When it came to Kafka: by its timestamp, by earlier fetches, and as [arrivals] estimates.
	claimed, earliest, came state.Time
	produced                state.Time // its timestamp, whether that is believed or not

	// For the range's bookmark.
	hash  uint64
	stamp state.Time
}

// A record is delayed if its timestamp is this far before log time; see [operators.IsDelayed]. No producer buffers one for longer.
const (
	minDelay = 2 * state.Second
	maxDelay = state.Hour
)

func (p *piece) isDelayed(logTime state.Time) bool {
	return p.produced <= logTime-minDelay && p.produced >= logTime-maxDelay
}

// Partition returns the partition's name in the log.
func (s *Source) Partition() core.Partition { return s.partition }

// ID returns the partition's name in Kafka.
func (s *Source) ID() connectors.PartitionID { return s.id }

// SetIDShift passes the partition's [core.PartitionState.IDShift] on to whoever decodes its records.
func (s *Source) SetIDShift(shift int64) { s.idShift = shift }

// NextOffset is the offset up to which the partition is applied, and StableOffset the last
// stable offset seen, -1 before the first answer.
func (s *Source) NextOffset() int64   { return s.next }
func (s *Source) StableOffset() int64 { return s.stable }

// AtEnd reports whether the partition is applied up to its last known end.
func (s *Source) AtEnd() bool { return s.stable >= 0 && s.read >= s.stable && len(s.pieces) == 0 }

// IsAtEndNow is [Source.AtEnd], if the broker has just responded. Trailing holes must be applied too.
func (s *Source) IsAtEndNow(now state.Time) bool {
	return s.AtEnd() && s.next >= s.stable && s.lastAnswer == now
}

// isIdle reports whether fetches have found the partition at its end for a while; a silent
// broker does not count. With [GapSkip] a partition whose topic is gone is idle too, so
// that it does not hold event time back.
func (s *Source) isIdle(now state.Time) bool {
	if s.isGone() {
		return len(s.pieces) == 0
	}
	return s.endSince != 0 && !s.hasTimedEvents() &&
		s.lastAnswer-s.endSince >= s.limits.IdleAfter && now-s.lastAnswer < s.limits.IdleAfter
}

// isGone reports whether the topic was deleted, and its loss is accepted.
func (s *Source) isGone() bool {
	return (s.recreated || errors.Is(s.failing, connectors.ErrTopicMissing)) && s.policy == GapSkip
}

// State describes the source in a word, and why it stopped.
func (s *Source) State(now state.Time) string {
	switch {
	case s.stopped != "":
		return "stopped: " + s.stopped
	case s.failing != nil:
		return "waiting: " + s.failing.Error()
	case s.wait.ended:
		return "waiting: no response for " + formatSpan(Patience)
	case s.paused:
		return "paused"
	case s.isIdle(now):
		return "idle"
	}
	return "reading"
}

func (s *Source) addBatch(b *Batch, logTime, now state.Time) {
	if s.assign || s.stopped != "" || s.gap != nil {
		return // stale: the fetcher is being repositioned
	}
	if b.Err != nil {
		s.handleFetchError(b)
		return
	}
	s.failing, s.wait = nil, patience{}
	if b.From > s.read && !planted.Is("leader: stale fetch accepted") {
		s.assign = true // an earlier batch was dropped
		return
	}
	known := len(s.pieces) - s.offered
	s.growPieces(len(b.records))
	for i := range b.records {
		r := &b.records[i]
		if r.offset < s.read {
			continue
		}
		s.pieces = append(s.pieces, piece{from: s.bufferEnd(), to: r.offset + 1, bytes: r.bytes, events: r.events, time: r.time, mark: r.mark, timed: r.timed,
			produced: r.produced, claimed: s.arrivals.claimOf(r, logTime, now), earliest: s.arrivals.floorAt(r.offset),
			hash: r.hash, stamp: r.stamp})
		s.bytes += r.bytes
	}
	s.read = max(s.read, b.Position)
	s.stable, s.emptyUntil = b.Stable, now-b.Age+b.Wait
	s.arrivals.noteEnd(b.Stable, now-b.Age)
	s.arrivals.floorAt(s.read)
	if len(b.records) > 0 {
		s.arrivals.estimate(s.pieces[s.offered:], known, now)
	}
	s.trackIdleness(now)
}

// minRoom spares a source that has few pieces at a time from making room for each.
const minRoom = 8

// growPieces makes room for n more, if it can where the applied ones were.
func (s *Source) growPieces(n int) {
	if n += len(s.pieces); n <= cap(s.pieces) {
		return
	}
	if len(s.room) < n+n/4 || len(s.room) > 16*n+minRoom {
		s.room = make([]piece, n+n/2+minRoom)
	}
	kept := copy(s.room, s.pieces)
	clear(s.room[kept:])
	s.pieces = s.room[:kept]
}

func (s *Source) trackIdleness(now state.Time) {
	s.lastAnswer = now
	switch {
	case s.read < s.stable || s.hasTimedEvents():
		s.endSince = 0
	case s.endSince == 0:
		s.endSince = now
	}
}

// hasTimedEvents reports whether a buffered event advances event time. Rejected events do not, or a
// producer of only such events would stop event time for all.
func (s *Source) hasTimedEvents() bool {
	return slices.ContainsFunc(s.pieces, func(p piece) bool { return p.timed })
}

// bufferEnd returns the offset after the last piece.
func (s *Source) bufferEnd() int64 {
	if n := len(s.pieces); n > 0 {
		return s.pieces[n-1].to
	}
	return s.next
}

// handleFetchError handles a failed fetch, which may mean that records are gone.
func (s *Source) handleFetchError(b *Batch) {
	gap := &core.Control{Kind: core.ControlGap, Partition: &s.partition, From: s.read, To: b.Start}
	switch {
	case errors.Is(b.Err, connectors.ErrTopicChanged):
		gap.Reason, gap.To, s.recreated = GapRecreated, s.read, true
	case errors.Is(b.Err, connectors.ErrUnprepared): // the other partitions do not wait for it
		s.failing, s.wait.ended = b.Err, true
		return
	case !errors.Is(b.Err, connectors.ErrOutOfRange):
		s.failing = b.Err // the fetcher goes on trying
		return
	case b.Start > s.read:
		gap.Reason = GapRetention
	case b.From != s.read:
		s.assign = true // a stale response
		return
	default:
		gap.Reason, gap.To = GapTruncated, s.read
	}
	if s.policy == GapSkip && gap.Reason == GapRetention {
		s.gap = gap
		return
	}
	s.stopped = fmt.Sprintf("%s: offsets from %d are gone", gap.Reason, s.read)
	if gap.Reason == GapRetention {
		s.stopped = fmt.Sprintf("%s: offsets %d-%d are gone", gap.Reason, s.read, b.Start-1)
	}
}

// advanceTo drops the pieces that the log has applied, up to next.
func (s *Source) advanceTo(next int64) {
	if next <= s.next {
		return
	}
	s.next = next
	n := 0
	for n < len(s.pieces) && s.pieces[n].to <= next {
		s.bytes -= s.pieces[n].bytes
		s.pieces[n] = piece{}
		n++
	}
	s.pieces = s.pieces[n:]
	s.offered = max(0, s.offered-n)
	s.tail = max(s.tail, next)
	if next > s.read { // a gap was accepted: continue after it
		s.read, s.assign, s.stopped = next, true, ""
		s.gap, s.gapSent = nil, false
	}
}

// rewindTo offers everything from next again, and refetches what is no longer buffered.
func (s *Source) rewindTo(next int64) {
	if next < 0 {
		s.stopped = "this partition is not registered in the group's log"
		return
	}
	s.advanceTo(next)
	s.offered, s.tail = 0, next
	if next < s.next {
		s.next, s.read, s.assign = next, next, true
		s.pieces, s.room, s.bytes = nil, nil, 0
	}
	s.gapSent = false
}

func (s *Source) hasPending() bool { return s.offered < len(s.pieces) }

// pendingBytes returns the size of the pieces not yet offered.
func (s *Source) pendingBytes() (bytes int) {
	for i := range s.offered { // under load these are the fewer
		bytes += s.pieces[i].bytes
	}
	return s.bytes - bytes
}

// takeRange makes a range of the pieces that came through a time, up to a budget; the first is
// taken whatever its size if alone. Either all or none of them are delayed at logTime.
func (s *Source) takeRange(through, logTime state.Time, budget int, alone bool) (r *core.Range, bytes int) {
	pieces, n := s.pieces[s.offered:], 0
	isDelayed := len(pieces) > 0 && pieces[0].isDelayed(logTime)
	for ; n < len(pieces) && pieces[n].came <= through && (bytes+pieces[n].bytes <= budget || alone && bytes == 0); n++ {
		if pieces[n].isDelayed(logTime) != isDelayed {
			break
		}
		bytes += pieces[n].bytes
	}
	for i := range n {
		r = s.offerPiece(r, &pieces[i])
	}
	if r != nil {
		r.Events, r.IsDelayed = joinEvents(pieces[:n]), isDelayed
	}
	return r, bytes
}

// joinEvents returns the events of some pieces. They must not be changed: those of one fetch are not copied.
func joinEvents(pieces []piece) []operators.Event {
	n, all := 0, pieces[0].events[:cap(pieces[0].events)]
	for i := range pieces {
		if events := pieces[i].events; len(events) > 0 && (n+len(events) > len(all) || &all[n] != &events[0]) {
			all = nil
		}
		n += len(pieces[i].events)
	}
	if all != nil {
		return all[:n:n]
	}
	all = slices.Grow(all, n)
	for i := range pieces {
		all = append(all, pieces[i].events...)
	}
	return all
}

// extendRange offers one piece as part of a range.
func (s *Source) extendRange(r *core.Range, p *piece) *core.Range {
	r = s.offerPiece(r, p)
	r.Events = append(r.Events, p.events...)
	return r
}

// offerPiece is extendRange without the events.
func (s *Source) offerPiece(r *core.Range, p *piece) *core.Range {
	if r == nil {
		both := &struct { // one allocation
			core.Range
			bookmark core.Bookmark
		}{Range: core.Range{Partition: s.partition, From: p.from}}
		r, both.Bookmark = &both.Range, &both.bookmark
	}
	r.Bookmark.AddRecord(p.hash, p.stamp)
	r.To = p.to
	if p.timed {
		s.reportedIdle = false // the core ends idleness by itself
	}
	s.tail, s.arrivals.last = max(s.tail, p.to), p.came
	s.offered++
	return r
}

// takeHoles returns a range for the holes after the last piece, so that the position reaches
// the partition's end, or nil.
func (s *Source) takeHoles() *core.Range {
	from := max(s.tail, s.bufferEnd())
	if s.hasPending() || s.gap != nil || s.read <= from {
		return nil
	}
	s.tail = s.read
	return &core.Range{Partition: s.partition, From: from, To: s.read}
}

// takeGap returns the control that skips a gap, once everything before the gap is applied.
func (s *Source) takeGap() *core.Control {
	if s.gap == nil || s.gapSent || len(s.pieces) > 0 {
		return nil
	}
	s.gapSent = true
	gap := *s.gap
	gap.From = s.next
	if planted.Is("leader: gap reaches too far") {
		gap.To++
	}
	return &gap
}

package tagreport

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// tagFold turns the reads of a record into sets of (tag, antenna, epoch), one for each origin.
// It never spans records: where a fetch or an entry ends, and who leads, must not show in the log.
//
// The simple way would be to make an event for each read. The fold must leave the stages with the same
// result, so it keeps these invariants:
//
//   - The reads of one origin are in the order of their epochs, and within an epoch in that of the record.
//   - Of repeats in an epoch the first is kept, and the others are counted at it. A stronger signal is its peak.
//   - A report that is sent again gets the same ids, if its reads have times.
//
// For speed, nothing is merged while the report is walked. A read is a few numbers in reads, and its tag a
// span of tags, so that it allocates nothing. Only mergeReads makes a string, once for each read that it keeps.
type tagFold struct {
	reads     []pendingRead
	tags      []byte                // their codes, one after another
	firsts    map[readKey]firstRead // empty outside mergeReads, and kept for its memory
	origins   []origin
	places    map[origin]int // in origins, by the names as sent; -1 for a faulty one
	last      origin         // the key of places that was asked for last
	lastPlace int
	rejects   []operators.Event
	dropped   optionalValues // of the reads that were kept

	envelope  wire.Envelope // as far as the sender gave one
	latest    state.Time    // of the reads
	clockless bool          // a read has no time
	ignored   bool          // a message had no tags
	hash      []byte        // of the current document, once a reject has needed it

	originCount, rejectCount int // in the whole record
}

// pendingRead is a read that is checked and not yet merged.
type pendingRead struct {
	origin                int // in tagFold.origins
	from, to              int // its tag in tagFold.tags
	epoch, antenna, count int64
	rssi                  state.Decimal
	clock                 state.Time
	gone                  bool
}

// maxFoldedReads keeps an event within the effects of one operator call.
const maxFoldedReads = 2_000

// isOverfull bounds a record's events, which must fit into one entry of the log.
func (f *tagFold) isOverfull() bool {
	return f.originCount > wire.MaxItems || f.rejectCount > wire.MaxBatchEvents
}

// beginReport readies the fold for the reads of another document.
func (f *tagFold) beginReport() {
	if f.places == nil {
		f.places = map[origin]int{}
	}
	f.hash = nil
}

// mergeEnvelope adds a report's envelope to those before it. The last names count, and the latest times.
func (f *tagFold) mergeEnvelope(next wire.Envelope) {
	e := &f.envelope
	e.Source, e.ID = cmp.Or(next.Source, e.Source), cmp.Or(next.ID, e.ID)
	e.Time, e.Sent = max(e.Time, next.Time), max(e.Sent, next.Sent)
}

// ignoreStatus notes a message without tags. One event stands for all those of a fold.
func (f *tagFold) ignoreStatus() {
	if f.ignored {
		return
	}
	f.ignored = true
	f.addReject("reader.status", &operators.Reject{Code: operators.CodeIgnored,
		Fields: []operators.Field{{Name: operators.FieldDetail, Value: "the RFID reader's message contains no tags"}}})
}

func (f *tagFold) addReject(eventType string, why *operators.Reject) {
	f.rejects = append(f.rejects, operators.Event{Type: eventType, Reject: why})
	f.rejectCount++
}

// flushEvents returns the folded reads, then the rejects, and empties the fold. recorded is the record's timestamp.
func (f *tagFold) flushEvents(recorded state.Time, replayed bool) []operators.Event {
	if f.isOverfull() {
		f.reads, f.rejects = f.reads[:0], nil
		f.addReject(wire.TypeTagsRead, &operators.Reject{Code: wire.CodeTooManyItems, Hash: f.hash,
			Fields: []operators.Field{{Name: wire.FieldHint, Value: "more than 1,000 readers or 10,000 invalid reads " +
				"in one record"}}})
	}
	envelope := f.completeEnvelope(max(recorded, 0), replayed)
	events := append(f.mergeReads(envelope), f.rejects...)
	for i := range events {
		e := &events[i]
		e.Source, e.ID = envelope.Source, envelope.ID
		if e.Reject != nil {
			e.Source, e.ID = wire.ShownCode([]byte(e.Source)), wire.ShownCode([]byte(e.ID))
		}
		if i > 0 {
			e.ID += "#" + strconv.Itoa(i+1)
		}
	}
	if cap(f.reads) > maxFoldedReads { // a large map is slow to clear
		f.reads, f.tags, f.firsts = nil, nil, nil
	}
	*f = tagFold{reads: f.reads[:0], tags: f.tags[:0], firsts: f.firsts, originCount: f.originCount, rejectCount: f.rejectCount}
	return events
}

// completeEnvelope fills in what the sender left out. Readers' clocks are often wrong, so the time is
// the record's; but a replayed record was written long after its reads.
func (f *tagFold) completeEnvelope(recorded state.Time, replayed bool) operators.Event {
	if replayed && f.latest != 0 {
		recorded = 0
	}
	given := &f.envelope
	e := operators.Event{Type: wire.TypeTagsRead, ID: given.ID, Source: cmp.Or(given.Source, rfidTopic),
		Time: cmp.Or(given.Time, given.Sent, recorded, f.latest)}
	if e.ID == "" {
		e.ID = fmt.Sprintf("%016x", f.hashReads())
		if f.clockless || len(f.reads) == 0 { // the same bytes a second later are new reads
			e.ID += "-" + strconv.FormatInt(int64(e.Time), 10)
		}
	}
	return e
}

// hashReads gives a report that is sent again the same id. Ids are stored, so what is hashed must not change:
//
//	all tags | for each read: origin, clock, antenna, count, rssi, and "-" if gone | the origins, quoted
//
// Each number has 8 bytes, little-endian. The text is built in the room behind the tags.
func (f *tagFold) hashReads() uint64 {
	for _, r := range f.reads {
		for _, n := range [...]int64{int64(r.origin), int64(r.clock), r.antenna, r.count, int64(r.rssi)} {
			f.tags = binary.LittleEndian.AppendUint64(f.tags, uint64(n))
		}
		if r.gone {
			f.tags = append(f.tags, '-')
		}
	}
	f.tags = fmt.Appendf(f.tags, "%q", f.origins)
	return xxhash.Sum64(f.tags)
}

// mergeReads counts each repeat at the first read of its tag, antenna and epoch. That read keeps its
// turn and its strength: shelves skip repeats, so they see the same as if each read had its own record.
// Exits and count sessions judge a tag by its strongest read, which is kept beside the first.
func (f *tagFold) mergeReads(envelope operators.Event) (events []operators.Event) {
	if !slices.IsSortedFunc(f.reads, compareReads) {
		slices.SortStableFunc(f.reads, compareReads)
	}
	if f.firsts == nil {
		f.firsts = map[readKey]firstRead{}
	}
	defer clear(f.firsts)
	var set *event.TagsRead
	for i, r := range f.reads {
		first, repeated := f.firsts[readKey{string(f.tags[r.from:r.to]), r.origin, r.antenna, r.epoch}]
		if !repeated {
			if i == 0 || f.reads[i-1].origin != r.origin || len(set.Reads) == maxFoldedReads {
				o := f.origins[r.origin]
				set = &event.TagsRead{Reader: o[0], Session: o[1], Zone: o[2], Sent: cmp.Or(f.envelope.Sent, envelope.Time),
					Reads: make([]event.EpochRead, 0, min(len(f.reads)/len(f.origins), maxFoldedReads))}
				envelope.Payload.Value = set
				events = append(events, envelope)
			}
			tag := string(f.tags[r.from:r.to])
			first = firstRead{set, len(set.Reads)}
			f.firsts[readKey{tag, r.origin, r.antenna, r.epoch}] = first
			set.Reads = append(set.Reads, event.EpochRead{EPC: tag, Antenna: r.antenna, Epoch: r.epoch, RSSI: r.rssi})
		}
		merged := &first.set.Reads[first.index]
		merged.Count, merged.Gone = min(merged.Count+r.count, wire.MaxInteger), r.gone
		strongest := merged.StrongestRSSI()
		if r.rssi != 0 && (strongest == 0 || r.rssi > strongest) { // 0 is not reported
			merged.Peak = r.rssi
		}
		first.set.Folded++
	}
	return events
}

type readKey struct {
	tag            string
	origin         int
	antenna, epoch int64
}

type firstRead struct {
	set   *event.TagsRead
	index int
}

func compareReads(a, b pendingRead) int {
	if a.origin != b.origin {
		return a.origin - b.origin
	}
	return cmp.Compare(a.epoch, b.epoch)
}

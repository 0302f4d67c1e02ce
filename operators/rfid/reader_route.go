package rfid

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/smurf"
	"anabranch.dev/state"
)

// antennaClock counts the epochs in which an antenna reported. It follows the reader's own
// clock, so that a change of the offset neither repeats nor swallows a round.
type antennaClock struct {
	Rounds smurf.Clock `v:"rounds"`
	Since  int64       `v:"since"` // of the readerClock that Shift is for
	Shift  int64       `v:"shift"` // keeps epochs ascending when that clock is set back
}

// readerTxn is the working state of a call that routes reads. Calls reuse one.
type readerTxn struct {
	*Reader
	c       operators.Context
	time    readerClock
	routes  []antennaRoute
	reports []*locationReport

	slabs struct {
		reports  operators.Slab[locationReport]
		antennas operators.Slab[antennaRound]
		messages operators.Slab[RoundsReported]
	}
}

// antennaRoute is where the reads of one antenna go.
type antennaRoute struct {
	number        int64
	antenna       *event.Reader   // nil: unknown
	report        *locationReport // nil until it has a sighting for a bucket
	index         int             // in the report's antennas
	stored, clock antennaClock
}

// locationReport collects the [RoundsReported] of a location's buckets.
type locationReport struct {
	location  string
	antennas  []antennaRound
	sightings [buckets][]sighting
	advanced  bool // an antenna has begun a round
}

func isGate(role string) bool {
	return role == event.RoleTill || role == event.RoleExit || role == event.RoleDock
}

// antennaID changes when an antenna is given another zone or role.
func antennaID(a *event.Reader) uint64 {
	return smurf.HashName(a.Reader, strconv.FormatInt(a.Antenna, 10), a.Location, a.Zone, a.Pool, a.Role)
}

func (o *Reader) routeReads(c operators.Context, e *ReadsRelayed) error {
	t, batch := operators.Scratch[readerTxn](c), &e.Batch
	t.Reader, t.c, t.routes, t.reports = o, c, t.routes[:0], t.reports[:0]
	t.time, _ = o.clock.Get(c, "")
	sessions := o.listSessions(c, batch.Session)
	var unknown []event.EpochRead
	var left []*event.TagSighted
	for i := range batch.Reads {
		r := &batch.Reads[i]
		if err := event.CheckName("epc", r.EPC); err != nil {
			return err
		}
		epoch := r.Epoch
		if !hasClock(r) {
			epoch = epochOf(batch.Sent) - t.time.Offset
		}
		tag, at, route := IdentifyTag(r.EPC), t.time.correctTime(epoch, batch.Sent), t.findRoute(r.Antenna)
		switch a, session := route.antenna, findSession(sessions, at); {
		case a != nil && isGate(a.Role):
			s := newSighted(tag, a, at)
			if a.Role == event.RoleExit {
				s.Signal = measureSignal(c, r)
			}
			o.Sighted.Emit(c, tag.EPC, s)
		case session != nil:
			s := &event.TagSighted{Tag: tag, Location: session.Location, Zone: batch.Zone, Session: session.Session, Time: max(at, session.From)}
			s.Signal = measureSignal(c, r)
			if a != nil {
				s.Zone = cmp.Or(s.Zone, a.Zone)
			}
			o.Sighted.Emit(c, tag.EPC, s)
		case a == nil:
			unknown = append(unknown, *r)
		case r.Gone:
			s := newSighted(tag, a, at)
			s.Gone = true
			if slices.ContainsFunc(batch.Reads[i+1:], func(later event.EpochRead) bool { return later.EPC == r.EPC && !later.Gone }) {
				o.emitLeft(c, s) // before the report that places it anew
			} else {
				left = append(left, s)
			}
		default:
			if a.Role == event.RoleFitting && !e.Tried {
				o.Sighted.Emit(c, tag.EPC, newSighted(tag, a, at))
			}
			t.addSighting(route, epoch, sighting{EPC: tag.EPC, Item: tag.GTIN != "", Epoch: epochOf(at), RSSI: r.RSSI}, len(batch.Reads)-i)
		}
	}
	if len(unknown) > 0 {
		o.parkReads(c, *batch, unknown)
	}
	t.sendReports(batch.Sent)
	for _, s := range left {
		o.emitLeft(c, s)
	}
	return nil
}

func (o *Reader) emitLeft(c operators.Context, s *event.TagSighted) {
	o.Left.Emit(c, bucketKey(s.Location, bucketOf(s.Tag.EPC)), s)
}

func measureSignal(c operators.Context, r *event.EpochRead) event.Signal {
	if c.Level() < feature.ExitEvidence {
		return event.Signal{}
	}
	return event.NewSignal(r.StrongestRSSI(), r.Count)
}

func newSighted(tag event.Tag, a *event.Reader, at state.Time) *event.TagSighted {
	return &event.TagSighted{Tag: tag, Location: a.Location, Zone: a.Zone, Pool: a.Pool, Role: a.Role, Reader: a.Reader, Time: at}
}

// listSessions returns the sessions that a batch may belong to. One that it names takes all reads.
func (o *Reader) listSessions(c operators.Context, named string) []*event.ReaderAssigned {
	if named != "" {
		s, _ := o.sessions.Get(c, named)
		return []*event.ReaderAssigned{{Session: named, Location: s.Location}}
	}
	if o.sessions.Count(c) == 0 {
		return nil
	}
	var sessions []*event.ReaderAssigned
	o.sessions.Scan(c, "", func(_ string, s *event.ReaderAssigned) bool {
		sessions = append(sessions, s)
		return true
	})
	return sessions
}

// findSession returns the latest session that was open in the epoch of a time, else the nearest
// within its grace, or nil.
func findSession(sessions []*event.ReaderAssigned, at state.Time) (found *event.ReaderAssigned) {
	var nearest int64
	for _, s := range sessions {
		off := max(0, epochOf(s.From)-epochOf(at))
		if s.Until != 0 {
			off = max(off, epochOf(at)-epochOf(s.Until))
		}
		if off <= epochOf(s.Grace) && (found == nil || off < nearest || off == nearest && s.From > found.From) {
			found, nearest = s, off
		}
	}
	return found
}

// findRoute returns an antenna's route, which is valid until the next call.
func (t *readerTxn) findRoute(number int64) *antennaRoute {
	for i := range t.routes {
		if t.routes[i].number == number {
			return &t.routes[i]
		}
	}
	t.routes = append(t.routes, antennaRoute{number: number, antenna: t.findAntenna(t.c, number)})
	return &t.routes[len(t.routes)-1]
}

// openRoute loads an antenna's clock and enters the antenna in its location's report.
func (t *readerTxn) openRoute(r *antennaRoute, epoch int64) {
	r.stored, _ = t.antennas.Get(t.c, strconv.FormatInt(r.number, 10))
	if r.clock = r.stored; r.clock.Since != t.time.Since {
		r.clock.Since, r.clock.Shift = t.time.Since, max(0, r.clock.Rounds.Epoch+1-epoch)
	}
	a := r.antenna
	i := slices.IndexFunc(t.reports, func(l *locationReport) bool { return l.location == a.Location })
	if i < 0 {
		i, t.reports = len(t.reports), append(t.reports, t.slabs.reports.New())
		t.reports[i].location, t.reports[i].antennas = a.Location, t.slabs.antennas.Make(1)[:0]
	}
	r.report, r.index = t.reports[i], len(t.reports[i].antennas)
	r.report.antennas = append(r.report.antennas, antennaRound{Antenna: *a, ID: antennaID(a), ZoneID: smurf.HashName(a.Location, a.Zone, a.Pool)})
}

// addSighting files a sighting under its bucket. epoch is on the reader's clock; left is the
// number of reads yet to route.
func (t *readerTxn) addSighting(r *antennaRoute, epoch int64, s sighting, left int) {
	if r.report == nil {
		t.openRoute(r, epoch)
	}
	if epoch += r.clock.Shift; epoch < r.clock.Rounds.Epoch-epochOf(vanishedRetention) {
		return // its bucket could no longer tell a repeat from a return
	}
	s.Antenna, s.Round = int64(r.index), r.clock.Rounds.CountEpoch(epoch)
	r.clock.Rounds.SampleRead(s.EPC, s.Round)
	s.Interval = r.clock.Rounds.Interval
	list := &r.report.sightings[bucketOf(s.EPC)]
	if *list == nil {
		*list = make([]sighting, 0, 1+left/(buckets-1))
	}
	*list = append(*list, s)
}

// sendReports stores the antennas' clocks. A new round is news for all buckets.
func (t *readerTxn) sendReports(sent state.Time) {
	for i := range t.routes {
		if r := &t.routes[i]; r.report != nil {
			a := &r.report.antennas[r.index]
			a.Round, a.Interval = r.clock.Rounds.Round, r.clock.Rounds.Interval
			if r.clock != r.stored {
				r.report.advanced = r.report.advanced || a.Round > r.stored.Rounds.Round
				t.antennas.Set(t.c, strconv.FormatInt(r.number, 10), r.clock)
			}
		}
	}
	for _, l := range t.reports {
		for bucket, sightings := range l.sightings {
			if l.advanced || len(sightings) > 0 {
				e := t.slabs.messages.New()
				e.Sent, e.Antennas, e.Sightings = sent, l.antennas, sightings
				t.Reported.Emit(t.c, bucketKey(l.location, bucket), e)
			}
		}
	}
}

package rfid

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reader corrects the times of one reader's batches and routes their reads: those of shelves to
// a [Bucket], those of gates and count sessions to their [Tag], those of fitting rooms to both.
// Its key is the reader's name.
type Reader struct {
	Read     operators.In[event.TagsRead]       `name:"tags.read" call:"receiveBatch" since:"feature.TagPresence" topic:"rfid" key:"e.Reader" opts:"idempotent"`
	Assigned operators.In[event.ReaderAssigned] `name:"reader.assigned" call:"assignSession"`
	Relayed  operators.In[ReadsRelayed]         `name:"reads.relayed" call:"routeReads"`
	Missed   operators.In[AntennaMissed]        `name:"antenna.missed" call:"requireAntenna"`

	Reported operators.Out[RoundsReported]   `name:"rounds.reported"`
	Sighted  operators.Out[event.TagSighted] `name:"tag.sighted"`
	Left     operators.Out[event.TagSighted] `name:"tag.left"`       // to [Bucket]
	Relay    operators.Out[ReadsRelayed]     `name:"reads.relayed"`  // to Relayed
	Miss     operators.Out[AntennaMissed]    `name:"antenna.missed"` // to Missed

	Readers operators.Broadcast[event.Reader] `name:"readers"`

	locationsQuery operators.Query[operators.NoQuestion, ReaderLocations] `name:"locations" call:"queryLocations"`

	clock       operators.Table[readerClock]          `name:"clock" lifetime:"readerRetention"`
	antennas    operators.Table[antennaClock]         `name:"antennas" rows:"maxAntennas"`
	sessions    operators.Table[event.ReaderAssigned] `name:"sessions" lifetime:"sessionRetention"`
	parked      operators.Table[event.TagsRead]       `name:"parked" rows:"maxParkedRows" lifetime:"parkedRetention"`
	parking     operators.Table[parking]              `name:"parking" lifetime:"readerRetention"`
	missTimer   operators.Timer                       `name:"miss" call:"reportMiss"`
	lookupTimer operators.Timer                       `name:"lookup" call:"lookUpAntennas"`

	// id: see releaseStep
	releaseSteps operators.Steps `name:"release" call:"releaseStep" bound:"stepParkedRows" stepped_since:"feature.SteppedScans" opts:"whole_in_replay"`
}

// parking is the state of a reader with reads that neither reference data nor a session explain.
type parking struct {
	Next    uint64 `v:"next"`   // numbers the parked rows
	Missed  bool   `v:"missed"` // a dead letter names the antenna, or is about to
	Antenna int64  `v:"antenna"`

	Awaited []awaitedAntenna `v:"awaited"` // the antennas of the parked reads
	Parked  state.Time       `v:"parked"`  // log time of the latest
	Since   state.Time       `v:"since"`   // and of the first
}

type awaitedAntenna struct {
	Number int64 `v:"number"`
}

const (
	maxReadsPerCall = 2000 // each causes up to three effects in its bucket
	// Limit (stores): Antennas per RFID reader.
	// Beyond (refusal): The reads fail with `too_many_rows`.
	maxAntennas = 1024
	// Limit (stores): Batches of up to 100 tag reads waiting for their reader's master data or their count session's
	// start.
	// Beyond (forgets parked_reads): The oldest reads are dropped.
	maxParkedRows     = 2048 // a large store's whole count may overtake its start
	readsPerParkedRow = 100
	// stepParkedRows is small, since each read may call its tag and what follows that.
	//
	// Limit (stores): Batches of queued tag reads applied per step; unlimited under the replay clock.
	// Beyond (steps): The rest follow a millisecond later.
	stepParkedRows = 4
	// Limit (stores): Count sessions kept per reader for assigning tag reads by time.
	// Beyond (forgets reader_sessions): The sessions that ended first are dropped.
	maxSessions      = 256
	parkedRetention  = state.Day
	sessionRetention = 7 * state.Day
	readerRetention  = 31 * state.Day
	// missGrace lets a session's start or reference data arrive, which reads may have overtaken.
	missGrace      = 2 * state.Second
	maxLookupPause = state.Minute
	// maxGateDelay is the age at which a gate's parked reads are dropped. It heard of no sales while it
	// was unknown, so every customer since would seem a thief.
	//
	// Limit (stores): How long exit and dock door reads wait for their reader's master data.
	// Beyond (forgets parked_reads): The reads are dropped.
	maxGateDelay = state.Minute
)

func (o *Reader) receiveBatch(c operators.Context, e *event.TagsRead) error {
	batch, newest := *e, int64(0)
	batch.Sent = cmp.Or(e.Sent, c.EventTime())
	for i := range batch.Reads {
		if r := &batch.Reads[i]; hasClock(r) && !r.Gone { // a departure may bear the time of the last read
			newest = max(newest, r.Epoch)
		}
	}
	if newest != 0 {
		clock, _ := o.clock.Get(c, "")
		clock.observeRecord(epochOf(batch.Sent), newest)
		o.clock.Set(c, "", clock)
	}
	byEpoch := func(a, b event.EpochRead) int { return cmp.Compare(a.Epoch, b.Epoch) }
	if !slices.IsSortedFunc(batch.Reads, byEpoch) {
		batch.Reads = slices.Clone(batch.Reads)
		slices.SortStableFunc(batch.Reads, byEpoch)
	}
	if len(batch.Reads) <= maxReadsPerCall {
		return o.routeReads(c, &ReadsRelayed{Batch: batch})
	}
	for batch.Reads = range slices.Chunk(batch.Reads, maxReadsPerCall) {
		o.Relay.Emit(c, c.Key(), &ReadsRelayed{Batch: batch})
	}
	return nil
}

func (o *Reader) assignSession(c operators.Context, e *event.ReaderAssigned) error {
	if known, ok := o.sessions.Get(c, e.Session); ok && known.From == e.From && e.Until == 0 {
		return operators.ErrDuplicate // a repeated start must not reopen it
	}
	lost := makeRoom(c, o.sessions, e.Session, maxSessions, func(s *event.ReaderAssigned) state.Time {
		return cmp.Or(s.Until, s.From+sessionRetention) + s.Grace + sessionRetention // a handheld may upload that late
	})
	operators.CountForgotten(c, "reader_sessions", lost)
	o.sessions.Set(c, e.Session, *e)
	o.releaseParked(c)
	return nil
}

// findAntenna returns an antenna's reference data, or nil.
func (o *Reader) findAntenna(c operators.Context, number int64) *event.Reader {
	return o.Readers.Get(c, reference.ReaderRow(c.Key(), number))
}

// parkReads keeps the latest reads of unknown antennas, and has the first of them reported.
func (o *Reader) parkReads(c operators.Context, batch event.TagsRead, reads []event.EpochRead) {
	p, _ := o.parking.Get(c, "")
	for batch.Reads = range slices.Chunk(reads, readsPerParkedRow) {
		if p.Next >= maxParkedRows {
			oldest := operators.RowNumber(p.Next - maxParkedRows)
			if dropped := o.parked.Stored(c, oldest); dropped != nil {
				operators.CountForgotten(c, "parked_reads", len(dropped.Reads))
			}
			o.parked.Delete(c, oldest)
		}
		o.parked.Set(c, operators.RowNumber(p.Next), batch)
		p.Next++
	}
	if !p.Missed || o.findAntenna(c, p.Antenna) != nil {
		p.Missed, p.Antenna = true, reads[0].Antenna
		o.missTimer.Set(c, "", c.LogTime()+missGrace)
	}
	if c.LogTime()-p.Parked > parkedRetention {
		p.Since = c.LogTime()
	}
	if p.Parked = c.LogTime(); len(p.Awaited) == 0 {
		o.lookupTimer.Set(c, "", p.Parked+missGrace)
	}
	for i := range reads {
		if a := (awaitedAntenna{reads[i].Antenna}); len(p.Awaited) < maxAntennas && !slices.Contains(p.Awaited, a) {
			p.Awaited = append(slices.Clip(p.Awaited), a)
		}
	}
	o.parking.Set(c, "", p)
}

// lookUpAntennas applies the parked reads once one of their antennas is described. It polls, as a
// stage can't observe a broadcast.
func (o *Reader) lookUpAntennas(c operators.Context, _ string) error {
	p, _ := o.parking.Get(c, "")
	switch idle := c.LogTime() - p.Parked; {
	case idle > parkedRetention || o.parked.Count(c) == 0:
	case slices.ContainsFunc(p.Awaited, func(a awaitedAntenna) bool { return o.findAntenna(c, a.Number) != nil }):
		o.releaseParked(c)
	default:
		o.lookupTimer.Set(c, "", c.LogTime()+min(max(idle/8, missGrace), maxLookupPause))
		return nil
	}
	p.Awaited = nil
	o.parking.Set(c, "", p)
	return nil
}

// reportMiss leaves the failure to a call of its own, since a failed call can't note that it failed.
func (o *Reader) reportMiss(c operators.Context, _ string) error {
	p, _ := o.parking.Get(c, "")
	o.Miss.Emit(c, c.Key(), &AntennaMissed{Reader: c.Key(), Antenna: p.Antenna})
	return nil
}

// requireAntenna fails while a reader is unknown. Redriven later, it applies the parked reads.
func (o *Reader) requireAntenna(c operators.Context, e *AntennaMissed) error {
	if o.findAntenna(c, e.Antenna) != nil {
		o.releaseParked(c)
	} else if o.sessions.Count(c) == 0 { // a handheld may read between its sessions
		return rejectAntenna(e.Reader, e.Antenna)
	}
	return nil
}

func rejectAntenna(reader string, antenna int64) error {
	return operators.Rejectf(CodeReaderUnknown, "antenna %d of reader %s is not in the reference data", antenna, operators.Public(reader))
}

// releaseParked routes the parked reads again. Those that are still unexplained return.
func (o *Reader) releaseParked(c operators.Context) {
	p, _ := o.parking.Get(c, "")
	o.releaseSteps.Continue(c, o.releaseBefore(c, operators.RowNumber(p.Next)))
}

// releaseStep goes on with a release. Its id is the first row that was parked since, so that reads which return are not
// released for ever.
func (o *Reader) releaseStep(c operators.Context, end string) (operators.Progress, error) {
	return o.releaseBefore(c, end), nil
}

func (o *Reader) releaseBefore(c operators.Context, end string) operators.Progress {
	p, _ := o.parking.Get(c, "")
	isStepped, hasMore := o.releaseSteps.IsStepped(c), false
	var rows []string
	o.parked.Scan(c, "", func(row string, parked *event.TagsRead) bool {
		if isStepped && (row >= end || len(rows) == o.releaseSteps.Limit(c)) {
			hasMore = row < end
			return false
		}
		rows = append(rows, row)
		batch := *parked
		if c.LogTime()-max(batch.Sent, p.Since) > maxGateDelay { // a backlog is old without having waited
			batch.Reads = slices.DeleteFunc(slices.Clone(batch.Reads), func(r event.EpochRead) bool {
				a := o.findAntenna(c, r.Antenna)
				return a != nil && (a.Role == event.RoleExit || a.Role == event.RoleDock)
			})
		}
		operators.CountForgotten(c, "parked_reads", len(parked.Reads)-len(batch.Reads))
		o.Relay.Emit(c, c.Key(), &ReadsRelayed{Batch: batch})
		return true
	})
	o.parked.DeleteKeys(c, rows)
	return operators.MoreIf(hasMore, end)
}

// ReaderLocations says where a reader's reads count: at its antennas, and in its open count sessions.
type ReaderLocations struct {
	Locations []string `v:"locations"`
}

func (o *Reader) queryLocations(r operators.Reader, _ *operators.NoQuestion) (*ReaderLocations, error) {
	var locations []string
	o.Readers.Scan(r, r.Key()+"/", func(_ string, antenna *event.Reader) bool {
		if antenna.Reader == r.Key() { // names may contain a slash
			locations = append(locations, antenna.Location)
		}
		return true
	})
	o.sessions.Scan(r, "", func(_ string, s *event.ReaderAssigned) bool {
		if s.Until == 0 {
			locations = append(locations, s.Location)
		}
		return true
	})
	if locations == nil {
		return nil, nil
	}
	return &ReaderLocations{Locations: slices.Compact(locations)}, nil
}

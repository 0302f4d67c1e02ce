package shelf

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Session is one count with handhelds; its key is the session's name. Start, tags and end may
// arrive in any order and more than once.
type Session struct {
	Started     operators.In[event.CountStarted]     `call:"startSession" since:"feature.CountSessions" topic:"rfid" key:"e.Session"`
	Ended       operators.In[event.CountEnded]       `call:"endSession" since:"feature.CountSessions" topic:"rfid" key:"e.Session"`
	Counted     operators.In[event.TagCounted]       `name:"tag.counted" call:"recordTag"`
	Compared    operators.In[event.ItemCompared]     `name:"item.compared" call:"recordComparison"`
	Distributed operators.In[event.CountDistributed] `name:"count.distributed" call:"expectComparisons"`

	Assigned      operators.Out[event.ReaderAssigned] `name:"reader.assigned"` // key reader
	Tallied       operators.Out[event.Tally]          `name:"count.tallied"`   // key location
	Closed        operators.Out[event.CountScope]     `name:"count.closed"`    // key location
	RequestIndex  operators.Out[event.IndexRequested] `name:"index.requested"`
	PlaceObserved operators.Out[event.PlaceObserved]  `name:"place.observed" since:"feature.PlaceScores"` // key location

	AskAgain        operators.Out[event.ItemCounted]     `name:"item.counted" since:"feature.CountEvidence"`               // key SKU
	Rated           operators.Out[event.CountRated]      `name:"count.rated" since:"feature.CountEvidence"`                // key location
	Alert           operators.Out[event.StockAlert]      `name:"stock.alert" topic:"alerts" since:"feature.CountEvidence"` // key location
	AlertRegistered operators.Out[event.AlertRegistered] `name:"alert.told" since:"feature.CountEvidence"`                 // key decision id
	Found           operators.Out[event.TagFound]        `name:"tag.found" since:"feature.ExitEvidence"`                   // key EPC

	Readers  operators.Broadcast[event.Reader] `name:"readers"`
	Policies operators.Broadcast[event.Policy] `name:"policies"`

	Count operators.Query[Question, CountAnswer] `name:"count" call:"answerCount" route:"/v1/counts/{session}" help:"A count session with its items and discrepancies"`

	list
	count    operators.Table[Count]                  `name:"count" lifetime:"SessionKept"` // one row
	tags     operators.Table[event.TagCounted]       `name:"tags" lifetime:"tagsKept"`     // by EPC
	tallies  operators.Table[event.Tally]            `name:"tallies" lifetime:"tagsKept"`  // by item and zone
	zones    operators.Table[event.ZoneTags]         `name:"zones" lifetime:"tagsKept"`    // those that name a pool
	answers  operators.Table[Mark]                   `name:"answers" lifetime:"tagsKept"`  // by SKU
	expected operators.Table[event.CountDistributed] `name:"expected" lifetime:"tagsKept"` // one row
	coverage operators.Table[Coverage]               `name:"coverage" lifetime:"tagsKept"` // one row

	signals     operators.Table[SignalSum]  `name:"signals" lifetime:"tagsKept"`      // one row
	zoneRatings operators.Table[ZoneRating] `name:"zone_ratings" lifetime:"tagsKept"` // by zone
	rating      operators.Table[Rating]     `name:"rating" lifetime:"tagsKept"`       // one row
	deferred    operators.Table[Deferred]   `name:"deferred" lifetime:"tagsKept"`     // by SKU
	asked       operators.Table[Mark]       `name:"asked" lifetime:"tagsKept"`        // the SKUs whose second answer is awaited

	runnersUp  operators.Table[event.TagCounted] `name:"runners_up" lifetime:"tagsKept"`  // by EPC; see addRunnerUp
	earlyFinds operators.Table[event.TagFound]   `name:"early_finds" lifetime:"tagsKept"` // by EPC, until the location is known

	askSteps  operators.Steps `name:"ask" call:"askAgain" bound:"stepRows" pause:"stepPause"`
	findSteps operators.Steps `name:"finds" call:"sendEarlyFinds" bound:"stepRows" pause:"stepPause"`

	closeTimer operators.Timer `name:"close" call:"closeSession"` // ends the grace, or abandons the session

	// id: the next tally to send
	tallySteps operators.Steps `name:"step" call:"sendTallies" bound:"stepRows" pause:"stepPause"`
	// id: the next reader
	zoneSteps operators.Steps `name:"zones" call:"findZones" bound:"stepReaders" stepped_since:"feature.SteppedScans"`
}

// Codes of rejected events.
const (
	// Dead letter: Another count session has this name.
	// Remedy: Count again under a new name.
	CodeSessionReused = "session_reused"
	// Dead letter: The count session was abandoned, or its cancellation arrived after the comparison with system
	// inventory.
	// Remedy: Count again.
	CodeSessionClosed = "session_closed"
	// Dead letter: The count session lists too many zones or readers.
	// Remedy: Split the count, or omit the zones.
	CodeSessionInvalid = "session_invalid"
)

const (
	// SessionKept is how long a session and its result are known.
	//
	// Limit (retention): A count session and its result.
	// Beyond: The session is deleted.
	SessionKept = 31 * state.Day
	// tagsKept outlasts the longest session by far.
	tagsKept = 7 * state.Day
	// maxNameBytes bounds a session's zones and readers together; the zones go to every SKU.
	//
	// Limit (stores): Total size of a count session's zone and reader names.
	// Beyond (refusal): The session is rejected.
	maxNameBytes = 4 << 10
)

func (o *Session) declareMore(d *operators.Declaration) {
	o.declareTables(d, operators.Lifetime(SessionKept))
}

func (s *Count) takesTags() bool {
	return s.Status == StatusWaiting || s.Status == StatusOpen || s.Status == StatusEnding
}

// loadCount returns the session, which its first message begins.
func (o *Session) loadCount(c operators.Context) Count {
	s, known := o.count.Get(c, "")
	if !known {
		s = Count{Session: c.Key(), Status: StatusWaiting}
		o.scheduleClose(c, &s)
	}
	return s
}

func (o *Session) scheduleClose(c operators.Context, s *Count) {
	p := &policy.Stock(c, o.Policies).Stock.Shelves
	wait := p.CountTimeout
	if s.Status == StatusEnding {
		wait = p.CountGrace
	}
	o.closeTimer.Set(c, "", c.LogTime()+wait)
}

func checkStart(e *event.CountStarted) error {
	err, size := cmp.Or(event.CheckName("session", e.Session), event.CheckName("location", e.Location)), 0
	for _, name := range slices.Concat(e.Zones, e.Readers) {
		err, size = cmp.Or(err, event.CheckName("zone or reader", name)), size+len(name)
	}
	if size > maxNameBytes {
		return operators.Rejectf(CodeSessionInvalid,
			"the count session's zone and reader names take %d bytes, but the limit is %d; split the count",
			size, maxNameBytes)
	}
	return err
}

func (o *Session) startSession(c operators.Context, e *event.CountStarted) error {
	if err := checkStart(e); err != nil {
		return err
	}
	s := o.loadCount(c)
	switch {
	case s.Started == 0 && s.Status == StatusAbandoned:
		return rejectClosed(&s)
	case s.Started == 0:
	case s.Location == e.Location && slices.Equal(s.Zones, e.Zones) && slices.Equal(s.Readers, e.Readers) &&
		(s.takesTags() || c.EventTime() <= s.Ended):
		return operators.ErrDuplicate
	default:
		return operators.Rejectf(CodeSessionReused,
			"count session %s already exists (location %s, started %s); use a new session name",
			e.Session, s.Location, s.Started)
	}
	s.Location, s.Zones, s.Readers, s.Started = e.Location, e.Zones, e.Readers, c.EventTime()
	o.RequestIndex.Emit(c, censusKey, &event.IndexRequested{Location: e.Location})
	if o.earlyFinds.HasRows(c) {
		o.findSteps.Start(c, "")
	}
	o.advanceSession(c, s)
	return nil
}

func rejectClosed(s *Count) error {
	return operators.Rejectf(CodeSessionClosed, "session %s is %s", s.Session, s.Status)
}

func (o *Session) endSession(c operators.Context, e *event.CountEnded) error {
	s := o.loadCount(c)
	switch {
	case s.Status == StatusCancelled || s.Ended != 0 && !e.Cancelled && s.Status != StatusAbandoned:
		return operators.ErrDuplicate
	case !s.takesTags():
		return rejectClosed(&s)
	}
	s.Ended = cmp.Or(s.Ended, c.EventTime())
	if e.Cancelled {
		s.Status = StatusCancelled
		o.closeTimer.Clear(c, "")
	}
	o.advanceSession(c, s)
	return nil
}

// advanceSession stores a session that has started or ended, and tells its handhelds.
func (o *Session) advanceSession(c operators.Context, s Count) {
	if s.takesTags() && s.Started != 0 {
		if s.Status = StatusOpen; s.Ended != 0 {
			s.Status, s.Ended = StatusEnding, max(s.Ended, s.Started)
		}
		o.scheduleClose(c, &s)
	}
	o.count.Set(c, "", s)
	for _, reader := range s.Readers {
		o.Assigned.Emit(c, reader, &event.ReaderAssigned{Session: s.Session, Location: s.Location, From: s.Started, Until: s.Ended,
			Grace: policy.Stock(c, o.Policies).Stock.Shelves.CountGrace})
	}
}

// recordTag counts a tag once, in the zone with the best evidence.
func (o *Session) recordTag(c operators.Context, e *event.TagCounted) error {
	s := o.loadCount(c)
	was, known := o.tags.Get(c, e.Tag.EPC)
	if e.WasGone && !was.WasGone {
		o.reportFound(c, &event.TagFound{Tag: e.Tag, Location: s.Location, Time: e.Time})
	}
	if known {
		e = o.addRunnerUp(c, e, &was)
		hasChanged := false
		if e, hasChanged = mergeSightings(e, &was); !hasChanged || !s.takesTags() {
			return nil
		}
	}
	o.tags.Set(c, e.Tag.EPC, *e)
	switch {
	case !s.takesTags():
		s.Late++
	case known:
		o.addTally(c, &s, &was, -1)
		moved := *e
		moved.Time = min(e.Time, was.Time)
		o.addTally(c, &s, &moved, 1)
	default:
		o.addTally(c, &s, e, 1)
		if s.Status == StatusEnding { // a handheld is still uploading
			o.scheduleClose(c, &s)
		}
	}
	o.count.Set(c, "", s)
	return nil
}

// isNewer orders the sightings of a tag. One that counts says more than any that is left out, since a
// sale after it is in the book. Then one with a zone says more than any without.
func isNewer(e, was *event.TagCounted) bool {
	if (e.LeftOut == "") != (was.LeftOut == "") {
		return e.LeftOut == ""
	}
	return cmp.Or(cmp.Compare(min(len(e.Zone), 1), min(len(was.Zone), 1)), cmp.Compare(e.Time, was.Time), cmp.Compare(e.Zone, was.Zone)) > 0
}

func (o *Session) addTally(c operators.Context, s *Count, e *event.TagCounted, tags int64) {
	s.Tags += tags
	switch {
	case e.LeftOut == event.LeftOutPackaging:
		s.Packaging += tags
	case e.LeftOut == event.LeftOutSold:
		s.Sold += tags
	case e.Tag.SKU == "" && e.Tag.GTIN == "":
		s.Unidentified += tags
	default:
		o.tallyItem(c, s, e, tags)
	}
}

func (o *Session) tallyItem(c operators.Context, s *Count, e *event.TagCounted, tags int64) {
	key := itemKey(e.Tag.SKU, e.Tag.GTIN) + operators.RowKey(e.Zone)
	t, known := o.tallies.Get(c, key)
	if !known {
		t = event.Tally{Session: s.Session, SKU: e.Tag.SKU, GTIN: e.Tag.GTIN, Seen: event.ZoneTags{Zone: e.Zone}, First: e.Time}
	}
	t.Seen.Tags += tags
	t.First, t.Last = min(t.First, e.Time), max(t.Last, e.Time)
	if e.Signal.Reads > 0 {
		o.addEvidence(c, &t, e, tags)
	}
	o.tallies.Set(c, key, t)
}

func (o *Session) answerCount(r operators.Reader, q *Question) (*CountAnswer, error) {
	s, known := o.count.Get(r, "")
	if !known {
		return nil, nil
	}
	page, err := o.readPage(r, q)
	return &CountAnswer{Count: s, Page: page}, err
}

// closeSession begins to compare an ended session. Nothing follows from any other: what it has not
// seen may just not have been reached.
func (o *Session) closeSession(c operators.Context, _ string) error {
	s := o.loadCount(c)
	switch {
	case s.Status != StatusEnding || c.LogTime()-c.EventTime() > tagsKept/2: // or an outage has cost it tags
		s.Status, s.Ended = StatusAbandoned, cmp.Or(s.Ended, c.LogTime())
		o.reportUnused(c, &s)
		o.advanceSession(c, s)
		return nil
	case len(s.Zones) == 0 && s.Tags == s.Unidentified+s.Packaging+s.Sold:
		s.Status = StatusEmpty
		o.reportUnused(c, &s)
		o.count.Set(c, "", s)
		return nil
	}
	s.Status = StatusComparing
	o.count.Set(c, "", s)
	return o.zoneSteps.Fire(c, "")
}

// Limit (stores): RFID antenna records scanned per step to find the zones of a count session's location.
// Beyond (steps): The count is compared with system inventory after the last step.
const stepReaders = 1024

// findZones notes the zones of the session's location that name a pool, from a reader's row on. Then it begins to send the tallies.
func (o *Session) findZones(c operators.Context, from string) (operators.Progress, error) {
	s := o.loadCount(c)
	next := operators.ScanBroadcastPage(c, o.Readers, from, o.zoneSteps.Limit(c), func(_ string, r *event.Reader) {
		if r.Location == s.Location && r.Role == event.RoleShelf && r.Zone != "" && r.Pool != "" {
			o.zones.Set(c, r.Zone, event.ZoneTags{Zone: r.Zone, Pool: r.Pool})
		}
	})
	if next != "" {
		return operators.More(next), nil
	}
	return operators.Done(), o.tallySteps.Fire(c, "")
}

// sendTallies sends one step of tallies to the location, and the scope after the last.
func (o *Session) sendTallies(c operators.Context, from string) (operators.Progress, error) {
	s := o.loadCount(c)
	scope := &event.CountScope{Session: s.Session, Location: s.Location, Zones: s.Zones, Started: s.Started, Ended: s.Ended}
	tallies, next := o.tallies.Page(c, "", from, o.tallySteps.Limit(c))
	for _, t := range tallies {
		if t.Seen.Zone != "" && !scope.CoversZone(t.Seen.Zone) {
			s.Outside += t.Seen.Tags
		} else if t.Seen.Tags > 0 {
			t.Seen.Pool, t.IsFaint = o.findPool(c, t.Seen.Zone, s.Zones), o.isFaint(c, &t)
			o.Tallied.Emit(c, s.Location, &t)
		}
	}
	o.count.Set(c, "", s)
	if next != "" {
		return operators.More(next), nil
	}
	scope.Pools = o.listCoveredPools(c, scope)
	o.Closed.Emit(c, s.Location, scope)
	return operators.Done(), nil
}

// findPool returns the pool that a zone names; for a tag without a zone, the one that all the
// session's zones name.
func (o *Session) findPool(r operators.Reader, zone string, zones []string) string {
	poolOf := func(zone string) string {
		z, _ := o.zones.Get(r, zone)
		return z.Pool
	}
	pool := poolOf(cmp.Or(zone, cmp.Or(zones...)))
	if zone == "" && slices.ContainsFunc(zones, func(z string) bool { return poolOf(z) != pool }) {
		return ""
	}
	return pool
}

func (o *Session) listCoveredPools(r operators.Reader, scope *event.CountScope) []string {
	var pools, partly []string
	o.zones.Scan(r, "", func(_ string, z *event.ZoneTags) bool {
		if !scope.CoversZone(z.Zone) {
			partly = append(partly, z.Pool)
		} else if !slices.Contains(pools, z.Pool) {
			pools = append(pools, z.Pool)
		}
		return true
	})
	return slices.DeleteFunc(pools, func(pool string) bool { return slices.Contains(partly, pool) })
}

package activity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Visits detects the visits of one identifier, usually a device. Its key is a [PingKey] or an
// [event.IdentifierKey].
//
// An arrival is reported at once, while the customer can still be served, and withdrawn if
// late readings show a passer-by. The final start and end depend only on event times: pings
// may come out of order within the allowed lateness, twice, or a week later.
//
// Employees' devices are ignored. Without a device, a scanned code, a sale or a guide's help
// is evidence of a visit.
type Visits struct {
	Pinged   operators.In[event.BeaconPing]
	Evidence operators.In[event.ActivityRecorded] // activity in a store; see [EvidenceKey]
	Erased   operators.In[event.IdentifierErased]

	Activity      operators.Out[event.ActivityRecorded] // to the identifier
	Counted       operators.Out[event.OrdersCounted]    // to the location: a completed visit
	Present       operators.Out[event.ActivityRecorded] // to the location: final stays, with zones
	ForgetVisitor operators.Out[event.VisitorErased]    // to the locations that Present went to

	Beacons    operators.Broadcast[event.Beacon]
	Surveys    operators.Broadcast[reference.Survey]
	Locations  operators.Broadcast[event.Location]
	StaffIndex operators.Broadcast[reference.StaffRef]

	tracks       operators.Table[Track]
	stays        operators.Table[Stays]
	evidence     evidenceStore
	erasures     operators.Table[Erasure]
	silenceTimer operators.Timer
}

// CodeBeaconUnknown rejects a ping of a beacon without reference data. It can be retried
// later.
const CodeBeaconUnknown = "beacon_unknown"

// Stays are the latest visits to a place, kept to recognise repeated pings.
type Stays struct {
	Stays []Stay `v:"stays"` // in the order in which they were completed
}

// Limits per identifier.
const (
	maxPlaces      = 256 // heard at a time
	maxStays       = 64  // per place
	visitRetention = 31 * state.Day
)

// PingKey is the key of a device's pings.
func PingKey(e *event.BeaconPing) string { return event.IdentifierKey(deviceOf(e)) }

func deviceOf(e *event.BeaconPing) event.Identifier {
	return event.Identifier{Type: "device", Value: e.Device}
}

// Declare implements operators.Operator.
func (o *Visits) Declare(d *operators.Declaration) {
	o.tracks = operators.Keeps[Track](d, "tracks", operators.MaxRows(maxPlaces))
	o.stays = operators.Keeps[Stays](d, "stays", operators.Lifetime(visitRetention))
	o.evidence.declare(d)
	o.erasures = operators.Keeps[Erasure](d, "erasures", operators.MaxRows(1), operators.Lifetime(visitRetention))
	o.Activity = operators.Emits[event.ActivityRecorded](d, "person.told")
	o.Counted = operators.Emits[event.OrdersCounted](d, "orders.counted")
	o.Present = operators.Emits[event.ActivityRecorded](d, "person.present")
	o.ForgetVisitor = operators.Emits[event.VisitorErased](d, "visitor.erased")
	o.Beacons = operators.Reads[event.Beacon](d, "beacons")
	o.Surveys = operators.Reads[reference.Survey](d, "surveys")
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.StaffIndex = operators.Reads[reference.StaffRef](d, "owners")
	o.Pinged = operators.On(d, "beacon.ping", o.recordPing)
	o.Evidence = operators.On(d, "visit.evidence", o.recordEvidence)
	o.Erased = operators.On(d, "identifier.erased", o.eraseIdentifier)
	o.silenceTimer = operators.OnTimer(d, "silence", operators.LogClock, o.closeIdleVisits)
	operators.ReadsWatermark(d)
}

type visitsScratch struct {
	beacons beaconCache
	tracks  operators.Slab[Track] // each ping replaces one
}

func (o *Visits) recordPing(c operators.Context, e *event.BeaconPing) error {
	memory := operators.Scratch[visitsScratch](c)
	b := o.findBeacon(c, &memory.beacons, &e.Beacon)
	tx, best := &txn{o: o, c: c, id: deviceOf(e)}, repeated
	switch {
	case b == nil && tx.isErased():
		return nil // a dead letter would hold the erased identifier
	case b == nil:
		return operators.Rejectf(CodeBeaconUnknown, "beacon %s is not in the reference data", operators.Public(reference.SignalRow(&e.Beacon)))
	}
	for i := range b.places {
		best = max(best, tx.recordReading(memory.tracks.New(), b, &b.places[i], e.RSSI))
	}
	switch best {
	case repeated:
		return operators.ErrDuplicate
	case late:
		return operators.Rejectf(operators.CodeLate, "ping of beacon %s at %s, later ones are decided", operators.Public(b.row), c.EventTime())
	}
	return nil
}

// closeIdleVisits ends the tracks and the evidence that nothing can extend any more.
func (o *Visits) closeIdleVisits(c operators.Context, _ string) error {
	tx := &txn{o: o, c: c, id: identifierOf(c.Key())}
	next := state.Time(0)
	for _, row := range rowKeys(c, o.tracks) {
		t, _ := o.tracks.Get(c, row)
		next = ShorterWait(next, tx.closeTrack(&t))
	}
	if next = ShorterWait(next, tx.closeEvidence()); next != 0 {
		o.silenceTimer.Set(c, "", c.LogTime()+next)
	}
	return nil
}

func placeRow(district bool, place string) string {
	if district {
		return hold.Key("district", place)
	}
	return hold.Key("location", place)
}

const rowErased = "erased"

// eraseIdentifier deletes the identifier's rows and blocks late pings. An older erasure is
// ignored.
func (o *Visits) eraseIdentifier(c operators.Context, e *event.IdentifierErased) error {
	if before, erased := o.erasures.Get(c, rowErased); erased && e.Time <= before.Time {
		return nil
	}
	o.erasePresence(c)
	clearTable(c, o.tracks)
	clearTable(c, o.stays)
	o.evidence.deleteAll(c)
	o.silenceTimer.Clear(c, "")
	o.erasures.Set(c, rowErased, Erasure{Time: e.Time})
	return nil
}

func rowKeys[R any](c operators.Context, t operators.Table[R]) []string {
	if t.Count(c) == 0 {
		return nil
	}
	return t.Keys(c, "")
}

func clearTable[R any](c operators.Context, t operators.Table[R]) {
	for _, row := range rowKeys(c, t) {
		t.Delete(c, row)
	}
}

// isErased reports whether the current event is covered by an erasure.
func (tx *txn) isErased() bool {
	e, erased := tx.o.erasures.Get(tx.c, rowErased)
	return erased && tx.c.EventTime() <= e.Time
}

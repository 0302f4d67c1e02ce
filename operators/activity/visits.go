package activity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Visits detects the visits of one identifier, usually a device. Its key is a [PingKey] or an
// [event.IdentifierKey].
//
// An arrival is reported at once, while the customer can still be served, and withdrawn if
// further readings show a passer-by. A visit survives a few minutes of silence, so its end is
// reported that much later. The final start and end depend only on event times: pings may come
// out of order within the allowed lateness, in batches, twice, or a week later.
//
// Employees' devices are ignored. Without a device, a scanned code, a sale or a guide's help
// is evidence of a visit.
type Visits struct {
	Pinged   operators.In[event.BeaconPing]        `call:"recordPing" topic:"beacons" key:"PingKey(e)" opts:"idempotent"`
	Evidence operators.In[event.ActivityRecorded]  `name:"visit.evidence" call:"recordEvidence"` // activity in a store; see [EvidenceKey]
	Erased   operators.In[event.IdentifierErased]  `name:"identifier.erased" call:"eraseIdentifier" erases:"identifier"`
	Absent   operators.In[identity.AbsenceChanged] `name:"absence.changed" call:"recordAbsence" since:"feature.ErasedBuyers"`

	Activity      operators.Out[event.ActivityRecorded] `name:"person.told"`                     // to the identifier
	Counted       operators.Out[event.OrdersCounted]    `name:"orders.counted"`                  // to the location: a completed visit
	Present       operators.Out[event.ActivityRecorded] `name:"person.present" shared:"true"`    // to the location: final stays, with zones
	ForgetVisitor operators.Out[event.VisitorErased]    `name:"visitor.erased" erases:"visitor"` // to the locations that Present went to

	// To the pseudonym that release 0.4.0 gave a device.
	Respell operators.Out[event.PairUpdated] `name:"pair.told" since:"feature.Subjects"`

	Beacons    operators.Broadcast[event.Beacon]       `name:"beacons"`
	Surveys    operators.Broadcast[reference.Survey]   `name:"surveys"`
	Locations  operators.Broadcast[event.Location]     `name:"locations"`
	StaffIndex operators.Broadcast[reference.StaffRef] `name:"owners"`

	tracks       operators.Table[Track]            `name:"tracks" rows:"maxPlaces" erase:"identifier"`
	stays        operators.Table[Stays]            `name:"stays" lifetime:"visitRetention" erase:"identifier"`
	evidence     evidenceStore                     `opts:"part"`
	erasures     operators.Table[Erasure]          `name:"erasures" rows:"1" lifetime:"visitRetention" erase:"remains"`
	absences     operators.Table[identity.Absence] `name:"absences" rows:"1" erase:"remains"`
	silenceTimer operators.Timer                   `name:"silence" call:"closeIdleVisits"`

	eraseSteps operators.Steps `name:"erase" call:"continueErasure" bound:"erasedPerStep" stepped_since:"feature.SteppedScans" erasing:"true"`

	_ operators.Watermark
}

// CodeBeaconUnknown rejects a ping of a beacon without reference data. It can be retried
// later.
//
// Dead letter: A ping references a beacon that is missing from master data.
// Remedy: Send the `beacon` record, then redrive.
const CodeBeaconUnknown = "beacon_unknown"

// Stays are the latest visits to a place, kept to recognise repeated pings.
type Stays struct {
	Stays []Stay `v:"stays"` // in the order in which they were completed
}

// Limits per identifier.
const (
	// Limit (customers): Locations at which one customer identifier has a visit in progress. The limit applies
	// separately to visits detected by beacons and by other activity.
	// Beyond (refusal): The event is rejected with `too_many_rows`.
	maxPlaces = 256
	// Limit (customers): Past visits kept per device and location to detect duplicate beacon pings.
	// Beyond (forgets past_stays): The oldest visit is dropped. If resent, its pings count as a new visit.
	maxStays       = 64
	visitRetention = 31 * state.Day
)

// PingKey is the key of a device's pings.
func PingKey(e *event.BeaconPing) string { return event.IdentifierKey(deviceOf(e)) }

func deviceOf(e *event.BeaconPing) event.Identifier {
	return event.Identifier{Type: "device", Value: e.Device}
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
	if e.FormerDevice != "" && !o.tracks.HasRows(c) { // the first ping of a visit
		former := event.IdentifierKey(event.Identifier{Type: tx.id.Type, Value: e.FormerDevice})
		if reference.IsStaff(c, o.StaffIndex, former) {
			return nil
		}
		if !tx.isStaff() && !tx.isErased() { // their pings begin no track, so each would be a first one
			o.Respell.Emit(c, former, identity.NewRespelling(c, c.Key()))
		}
	}
	rssi := max(e.RSSI, -maxAttenuation)
	if !e.IsMeasured() && c.Level() >= feature.ScanPauses {
		rssi = unknownSignal
	}
	for i := range b.places {
		best = max(best, tx.recordReading(memory.tracks.New(), b, &b.places[i], rssi))
	}
	switch best {
	case repeated:
		return operators.ErrDuplicate
	case late:
		return operators.Rejectf(operators.CodeLate,
			"the ping of beacon %s at %s arrived too late: the device's later pings are already processed",
			operators.Public(b.row), c.EventTime())
	}
	return nil
}

// closeIdleVisits ends the tracks and the evidence that nothing can extend any more.
func (o *Visits) closeIdleVisits(c operators.Context, _ string) error {
	tx := &txn{o: o, c: c, id: event.IdentifierOf(c.Key())}
	next := state.Time(0)
	for _, row := range o.tracks.Keys(c, "") {
		t, _ := o.tracks.Get(c, row)
		next = ShorterWait(next, tx.closeTrack(row, &t))
	}
	if next = ShorterWait(next, tx.closeEvidence()); next != 0 {
		o.silenceTimer.Set(c, "", c.LogTime()+next)
	}
	return nil
}

func placeRow(district bool, place string) string {
	if district {
		return operators.RowKey("district", place)
	}
	return operators.RowKey("location", place)
}

const rowErased = "erased"

// eraseIdentifier deletes the identifier's rows and blocks late pings. An older erasure is
// ignored.
func (o *Visits) eraseIdentifier(c operators.Context, e *event.IdentifierErased) error {
	if before, erased := o.erasures.Get(c, rowErased); erased && e.Time <= before.Time {
		return nil
	}
	o.eraseSteps.Continue(c, o.deleteVisits(c))
	o.erasures.Set(c, rowErased, Erasure{Time: e.Time})
	beginAbsence(c, o.absences, e.Time)
	return nil
}

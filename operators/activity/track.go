package activity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Track is the row of a device at one place while it is heard there. It buffers readings until
// no older one is expected, and then feeds them to its [Detector].
type Track struct {
	District  bool       `v:"district"` // a district, else a location
	Place     string     `v:"place"`
	Beacons   []Beacon   `v:"beacons"`
	Readings  []Reading  `v:"readings"` // sorted; begins one smoothing window before the detector's position
	Detector  Detector   `v:"machine"`
	Announced state.Time `v:"told"`  // time of the reported arrival, or 0
	Heard     state.Time `v:"heard"` // log time of the newest reading

	Delay      state.Time `v:"delay" since:"feature.ScanPauses"`       // longest time that a reading took to arrive
	LeastDelay state.Time `v:"least_delay" since:"feature.ScanPauses"` // shortest such time; below 0 for a fast clock
	Doubted    state.Time `v:"doubted" since:"feature.ScanPauses"`     // start of the stay that [KindVisitDoubted] was sent for
}

// Beacon is a copy of a beacon's reference data from when it was first heard.
type Beacon struct {
	Row   string        `v:"row"` // its [reference.BeaconRow]
	Zone  string        `v:"zone"`
	Enter state.Decimal `v:"enter_dbm"`
	Exit  state.Decimal `v:"exit_dbm"`
}

// Limits of a track.
const (
	maxDisorder = 10 * state.Second // how far readings of one device overtake each other
	// Limit (customers): Beacon pings buffered per device and location until the watermark passes them.
	// Beyond (refusal): The older half of the buffer is processed immediately. A ping that arrives afterwards but
	// predates the processed pings is rejected with `late`, if it could have started a visit.
	maxReadings = 1024
	// Limit (customers): Beacons detected by one device during one visit.
	// Beyond (forgets beacon_pings): Pings from further beacons are ignored.
	maxBeacons = 64
)

// MostBytes implements [operators.Sized].
func (t *Track) MostBytes() int {
	const number, header = state.MaxNumberBytes, state.MaxHeaderBytes
	n := 256 + len(t.Place) + len(t.Detector.Zone)
	n += len(t.Readings)*(header+3*number) + len(t.Detector.Scores)*(header+number)
	for i := range t.Beacons {
		n += 3*header + 2*number + len(t.Beacons[i].Row) + len(t.Beacons[i].Zone)
	}
	return n
}

// addBeacon returns a beacon's index, adding it if it is new, or -1 if the track is full.
func (t *Track) addBeacon(row string, b *event.Beacon) int64 {
	for i := len(t.Beacons) - 1; i >= 0; i-- { // the newest is the likeliest
		if t.Beacons[i].Row == row {
			return int64(i)
		}
	}
	if len(t.Beacons) == maxBeacons {
		return -1
	}
	enter, exit := reference.Thresholds(b)
	t.Beacons = append(slices.Clip(t.Beacons), Beacon{Row: row, Zone: b.Zone, Enter: enter, Exit: exit})
	return int64(len(t.Beacons) - 1)
}

func (t *Track) newSite(survey *reference.Survey, level uint8) *site {
	at := &site{beacons: t.Beacons, survey: survey, lossy: level >= feature.LossyPings}
	at.legacy = level < feature.ScanPauses
	at.setLimits(t.District)
	return at
}

// setLimits is apart from newSite, which must be inlined to keep the site off the heap.
func (p *site) setLimits(district bool) {
	switch {
	case district: // whoever passes through has visited it
		p.maxScanGap, p.minSilence, p.maxSilence = districtSilence, districtSilence, districtSilence
	case p.legacy:
		p.maxSilence = legacyMaxSilence
	default:
		p.maxScanGap, p.minSilence, p.maxSilence = exitDelay, minSilence, maxSilence
		p.neededPoints = neededPoints
	}
}

// No limit: it bounds the unused memory of a track.
const maxSpareReadings = 48

// addReading inserts a reading and reports whether the track changed. It appends the newest in place: the
// row that it replaces ends before it, so nobody sees that one change.
func (t *Track) addReading(r Reading) bool {
	i := len(t.Readings) // most readings are the newest
	for i > 0 && (t.Readings[i-1].At > r.At || t.Readings[i-1].At == r.At && t.Readings[i-1].Beacon >= r.Beacon) {
		i--
	}
	if i == len(t.Readings) {
		if i == cap(t.Readings) { // the window slides, so mere doubling would copy each reading twice
			t.Readings = slices.Grow(t.Readings, min(3*i+4, maxSpareReadings))
		}
		t.Readings = append(t.Readings, r)
		return true
	}
	there := i < len(t.Readings) && t.Readings[i].At == r.At && t.Readings[i].Beacon == r.Beacon
	if there && t.Readings[i].RSSI >= r.RSSI {
		return false
	}
	readings := make([]Reading, 0, len(t.Readings)+1) // rows are shared: a new slice
	readings = append(append(readings, t.Readings[:i]...), r)
	if there {
		i++
	}
	t.Readings = append(readings, t.Readings[i:]...)
	return true
}

// advanceDetector consumes the readings that are final.
func (t *Track) advanceDetector(c operators.Context, at *site) []Stay {
	through := t.lastHeard() - maxDisorder - 1
	if through >= max(t.Detector.Last+state.Second, t.Readings[0].At) { // else there is nothing to consume
		watermark := c.Watermark()
		through = min(through, watermark-watermark%state.Second-1)
	}
	if len(t.Readings) > maxReadings {
		through = max(through, t.Readings[len(t.Readings)-maxReadings/2].At)
	}
	return t.consumeThrough(at, through)
}

// consumeThrough feeds readings to the detector, and drops those behind its window.
func (t *Track) consumeThrough(at *site, through state.Time) []Stay {
	stays := t.Detector.consumeReadings(at, t.Readings, through, nil)
	if old := t.Detector.Last - smoothingWindow; len(t.Readings) > 0 && t.Readings[0].At <= old {
		t.Readings = t.Readings[firstReadingAt(t.Readings, old+1):]
	}
	return stays
}

func (t *Track) lastHeard() state.Time { return t.Readings[len(t.Readings)-1].At }

// presentSince previews, from all readings so far, whether the device is inside and since
// when.
func (t *Track) presentSince(at *site) (since state.Time, ok bool) {
	m := t.Detector
	m.consumeReadings(at, t.Readings, t.lastHeard(), nil)
	return m.Entered, m.State == stateInside || m.State == stateLeaving && !at.legacy
}

// isFalseArrival reports whether late readings have shown a reported arrival to be a
// passer-by.
func (t *Track) isFalseArrival(at *site) bool {
	m := t.Detector
	if m.State != stateOutside || m.Last < t.Announced {
		return false
	}
	stays := m.consumeReadings(at, t.Readings, t.lastHeard(), nil)
	return m.State == stateOutside && len(stays) == 0
}

package activity

import "anabranch.dev/state"

// This file decides whether a device has entered a place, and whether its signal has faded.
//
// A scan is a run of readings without a pause. Readings are smoothed only within a scan, so a phone that is heard once
// per scan has no smoothing. [Detector.Weight] carries evidence from scan to scan instead. It is a bounded cumulative
// sum of scaled strengths (0 at the exit threshold, 1 at entry), so old evidence is soon outweighed.

const (
	// A reading weighs for an entry by how far it exceeds the entry threshold. With a lower one, a steady signal from
	// the bus stop outside would add up to a visit.
	neutralStrength = state.One
	maxStep         = state.One                         // so that one reflection, or one body in the way, decides nothing
	entryWeight     = confirmReadings * (state.One / 3) // typically 2 dB in each scan
	maxWeight       = 2 * state.One
	minWeight       = -3 * state.One / 2
)

// A few seconds above the entry threshold announce an arrival, but noise gives those to many passers-by too. The
// stay counts only when it has collected enough points, or has lasted long.
const (
	clearStrength  = 2 * state.One // typically 6 dB above the entry threshold
	clearPoints    = 3
	neededPoints   = confirmReadings * clearPoints
	confirmingTime = 2 * state.Minute // nobody passes by for so long, however weak the signal
	// strongTime confirms a stay whose signal is still strong in the same scan, however few its readings.
	strongTime = 40 * state.Second
)

// confirmStay notes the evidence of the newest second for a stay that does not count yet.
func (m *Detector) confirmStay(strength state.Decimal, now state.Time) {
	m.Lacking = max(0, m.Lacking-countPoints(strength))
	isStillStrong := strength >= state.One && now-max(m.Entered, m.Began) >= strongTime
	if m.State == stateInside && (isStillStrong || now-m.Entered >= confirmingTime) {
		m.Lacking = 0
	}
}

func countPoints(strength state.Decimal) int64 {
	switch {
	case strength >= clearStrength:
		return clearPoints
	case strength >= state.One:
		return 1
	}
	return 0
}

// judgeEntry takes the newest second of a device that is not present.
func (m *Detector) judgeEntry(at *site, heard []Reading, now state.Time) {
	strength := at.latestStrength(heard)
	m.weighEntry(strength, now)
	byScans := m.hasEnteredByScans(strength)
	if m.State == stateOutside && !byScans {
		if at.reachesStrength(heard, state.One) {
			m.State, m.Since, m.Hits, m.Scores = stateEntering, now, 1, nil
			m.Lacking = at.neededPoints
		}
		return
	}
	ranges := at.measureRanges(make([]signalRange, 0, 8), heard)
	zone := m.chooseZone(at, heard, ranges)
	m.Hits++
	switch {
	case byScans: // nobody passes by for so many scans
		m.Lacking = 0
		m.beginStay(m.Entered, zone)
	case !at.staysAboveExit(heard, ranges):
		m.State = stateOutside
	case m.Hits >= confirmReadings:
		m.beginStay(m.Since, zone)
	}
}

// hasEnteredByScans reports whether the weight shows an entry: after three fair scans, or after two clear ones.
func (m *Detector) hasEnteredByScans(strength state.Decimal) bool {
	if m.Scans >= confirmReadings {
		return m.Weight >= entryWeight
	}
	return m.Scans == 2 && m.Weight == maxWeight && strength >= clearStrength
}

func (m *Detector) weighEntry(strength state.Decimal, now state.Time) {
	step := min(max(strength-neutralStrength, -maxStep), maxStep)
	m.Weight = min(max(m.Weight+step, 0), maxWeight)
	switch {
	case m.Weight == 0:
		m.Scans = 0
	case m.Scans == 0:
		m.Scans, m.Entered = 1, now
	case m.Began == now:
		m.Scans++
	}
}

func (m *Detector) beginStay(from state.Time, zone string) {
	m.State, m.Entered = stateInside, from
	m.Zone, m.Moved = zone, from
	m.Weight, m.Scans = 0, 0
}

// judgeExit takes the newest second of a device that is present. A weak signal does not end the stay, since it may
// come from a far corner. It only stops extending the stay.
func (m *Detector) judgeExit(at *site, heard []Reading, ranges []signalRange, now state.Time) {
	isNear := at.staysAboveExit(heard, ranges)
	if m.State == stateInside && isNear {
		return
	}
	// Without this weight, a phone in the café next door would return with each lucky reading.
	m.Weight = min(max(m.Weight+max(at.latestStrength(heard), -maxStep), minWeight), 0)
	switch {
	case m.State == stateInside && now-m.Last > at.maxScanGap: // it may have left at any time in the pause
		m.State, m.Since = stateLeaving, m.Last
	case m.State == stateInside:
		m.State, m.Since = stateLeaving, now
	case isNear && m.Weight == 0:
		m.State = stateInside
	}
}

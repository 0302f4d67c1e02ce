package activity

import "anabranch.dev/state"

// This file decides whether a device has entered a place, and whether its signal has faded.
//
// A scan is a run of readings without a pause. Readings are smoothed only within a scan, so a phone that is heard once
// per scan has no smoothing. [Detector.Weight] carries evidence from scan to scan instead. It is a bounded cumulative
// sum of scaled strengths (0 at the exit threshold, 1 at entry), so old evidence is soon outweighed.

const (
	// A reading weighs for an entry if it is nearer to the entry threshold than to the exit threshold.
	neutralStrength = state.One / 2
	maxStep         = state.One // so that one reflection, or one body in the way, decides nothing
	entryWeight     = confirmReadings * (state.One - neutralStrength)
	maxWeight       = 2 * state.One
	minWeight       = -3 * state.One / 2
)

// A few seconds above the entry threshold announce an arrival, but noise gives those to many passers-by too. The
// stay counts only when it has collected enough points.
const (
	clearStrength = 2 * state.One // typically 6 dB above the entry threshold
	clearPoints   = 3
	neededPoints  = confirmReadings * clearPoints
)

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
	m.weighEntry(at.latestStrength(heard), now)
	byScans := m.Scans >= confirmReadings && m.Weight >= entryWeight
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
	case byScans: // nobody passes by for three scans
		m.Lacking = 0
		m.beginStay(m.Entered, zone)
	case !at.staysAboveExit(heard, ranges):
		m.State = stateOutside
	case m.Hits >= confirmReadings:
		m.beginStay(m.Since, zone)
	}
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

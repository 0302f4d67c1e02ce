package activity

import (
	"sort"

	"anabranch.dev/state"
)

// Detector is the state machine that decides whether a device is at a place, and in which
// zone. It takes readings in event-time order and returns stays; it touches no rows.
type Detector struct {
	State   int64      `v:"state"`
	Since   state.Time `v:"since"`   // start of entering or leaving; the last near reading in stateEnded
	Hits    int64      `v:"hits"`    // readings while entering
	Entered state.Time `v:"entered"` // start of the current visit, or of the scans that may begin one
	Began   state.Time `v:"began"`   // first reading of the current scan
	Last    state.Time `v:"last"`    // newest reading consumed
	Zone    string     `v:"zone"`
	Moved   state.Time `v:"moved"`  // entry into Zone
	Scores  []Score    `v:"scores"` // of the zones of a survey

	Measured state.Time    `v:"measured" since:"feature.ScanPauses"` // newest reading with a strength
	Pause    state.Time    `v:"pause" since:"feature.ScanPauses"`    // longest time between two readings
	Settles  state.Time    `v:"settles" since:"feature.ScanPauses"`  // the zone does not change earlier
	Weight   state.Decimal `v:"weight" since:"feature.ScanPauses"`   // above 0 for an entry, below 0 for an exit
	Scans    int64         `v:"scans" since:"feature.ScanPauses"`    // that make up Weight; see also scansOfAStay
	Lacking  int64         `v:"lacking" since:"feature.ScanPauses"`  // points until the stay is confirmed
}

// Stay is a visit, or its part in one zone. Until is 0 while it lasts.
type Stay struct {
	From   state.Time `v:"from"`
	Until  state.Time `v:"until"`
	Zone   string     `v:"zone"`
	InZone bool       `v:"in_zone"`

	Last   state.Time `v:"last" since:"feature.ScanPauses"`   // newest reading of an ended visit
	Closed state.Time `v:"closed" since:"feature.ScanPauses"` // readings up to this time would have extended it
	Passed bool       `v:"passed" since:"feature.ScanPauses"` // it was a passer-by's, and does not count

	// Scanned is set if the signal stopped without fading. It is the visit's last near reading, or that of the background
	// scans after it. A stay without From only reports such scans.
	Scanned state.Time `v:"scanned" since:"feature.ScanPauses"`
	Scans   int64      `v:"scans" since:"feature.ScanPauses" rare:"true"` // background scans that were near
	Pause   state.Time `v:"pause" since:"feature.ScanPauses" rare:"true"` // the visit's longest, if Scanned is set
}

// Reading is the strongest signal of a beacon in one second, so a duplicate changes nothing.
type Reading struct {
	At     state.Time    `v:"at"`       // a whole second
	Beacon int64         `v:"beacon"`   // index into [Track.Beacons]
	RSSI   state.Decimal `v:"rssi_dbm"` // or unknownSignal
}

func firstReadingAt(readings []Reading, t state.Time) int {
	return sort.Search(len(readings), func(i int) bool { return readings[i].At >= t })
}

// States of a device at a place.
const (
	stateOutside = iota
	stateEntering
	stateInside
	stateLeaving
	stateEnded // see background.go
)

const (
	smoothingWindow = 20 * state.Second
	confirmReadings = 3                 // readings of one scan, or separate scans, that make an entry
	exitDelay       = 10 * state.Second // a longer silence is a pause between two scans
)

// consumeReadings advances over the new readings up to through, and appends the stays that
// begin or end. readings are sorted and include the preceding smoothing window.
func (m *Detector) consumeReadings(at *site, readings []Reading, through state.Time, stays []Stay) []Stay {
	if at.legacy {
		return m.consumeLegacyReadings(at, readings, through, stays)
	}
	oldest := 0 // of the smoothing window
	for i := firstReadingAt(readings, m.Last+1); i < len(readings) && readings[i].At <= through; {
		now := readings[i].At
		if m.Last != 0 && now > m.deadline(at) {
			stays = m.expire(at, stays)
		}
		if m.State == stateEnded {
			if now <= m.deadline(at) && m.absorbScan(at, &readings[i]) {
				i++
				continue
			}
			stays = m.expire(at, stays)
		}
		for i < len(readings) && readings[i].At == now {
			i++
		}
		for readings[oldest].At <= now-smoothingWindow {
			oldest++
		}
		if heard := listMeasured(readings[oldest:i]); len(heard) > 0 && heard[len(heard)-1].At == now {
			stays = m.consumeSecond(at, heard, now, stays)
		}
		if m.Last != 0 {
			m.Pause = max(m.Pause, now-m.Last)
		}
		m.Last = now
	}
	return stays
}

// consumeSecond advances by the last second of a smoothing window.
func (m *Detector) consumeSecond(at *site, heard []Reading, now state.Time, stays []Stay) []Stay {
	m.followScan(at, now)
	if heard[0].At < m.Began {
		heard = heard[firstReadingAt(heard, m.Began):]
	}
	wasConfirmed := m.isConfirmed()
	if m.isPresent() {
		ranges := at.measureRanges(make([]signalRange, 0, 8), heard)
		zone := m.chooseZone(at, heard, ranges)
		m.judgeExit(at, heard, ranges, now)
		switch {
		case m.State != stateInside || now < m.Settles:
		case wasConfirmed:
			stays = m.enterZone(zone, now, stays)
		default:
			m.Zone = zone
		}
	} else {
		m.judgeEntry(at, heard, now)
	}
	if m.Lacking > 0 {
		m.confirmStay(at.latestStrength(heard), now)
	}
	if !wasConfirmed && m.isConfirmed() {
		stays = append(stays, Stay{From: m.Entered}, Stay{From: m.Moved, Zone: m.Zone, InZone: true})
	}
	return stays
}

// isPresent reports whether a stay has begun and not ended.
func (m *Detector) isPresent() bool { return m.State == stateInside || m.State == stateLeaving }

// isConfirmed reports whether the device is present, and is no passer-by.
func (m *Detector) isConfirmed() bool { return m.isPresent() && m.Lacking == 0 }

// expire ends the stay, if there is one, because the deadline has passed. It keeps only what the stay also
// has, so that later readings have the same effect whether or not the track was deleted meanwhile.
func (m *Detector) expire(at *site, stays []Stay) []Stay {
	var next Detector
	if m.mayHaveGoneToBackground(at) {
		next = awaitBackgroundScan(m.Last, m.Pause)
	}
	if m.State == stateEnded && m.Began != 0 {
		stays = append(stays, Stay{Scanned: m.Since, Scans: m.Scans})
	}
	if m.isPresent() {
		if m.isConfirmed() {
			stays = m.leaveZone(m.lastNear(), stays)
		}
		stays = append(stays, Stay{
			From: m.Entered, Until: m.lastNear(), Last: m.Last, Closed: m.deadline(at), Passed: m.Lacking > 0,
			Scanned: next.Since, Pause: next.Pause,
		})
	}
	*m = next
	return stays
}

func (m *Detector) leaveZone(at state.Time, stays []Stay) []Stay {
	return append(stays, Stay{From: m.Moved, Until: max(at, m.Moved), Zone: m.Zone, InZone: true})
}

func (m *Detector) enterZone(zone string, now state.Time, stays []Stay) []Stay {
	if zone == m.Zone {
		return stays
	}
	stays = append(m.leaveZone(now, stays), Stay{From: now, Zone: zone, InZone: true})
	m.Zone, m.Moved = zone, now
	return stays
}

func (m *Detector) chooseZone(at *site, heard []Reading, ranges []signalRange) string {
	if at.survey != nil {
		return m.likeliestZone(at, heard)
	}
	return at.strongestZone(heard, ranges, m.Zone)
}

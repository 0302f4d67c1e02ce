package activity

import (
	"sort"

	"anabranch.dev/state"
)

// Detector is the state machine that decides whether a device is at a place, and in which
// zone. It takes readings in event-time order and returns stays; it touches no rows.
type Detector struct {
	State   int64      `v:"state"`
	Since   state.Time `v:"since"`   // start of entering or leaving
	Hits    int64      `v:"hits"`    // readings while entering
	Entered state.Time `v:"entered"` // start of the current visit
	Began   state.Time `v:"began"`   // first reading after a silence
	Last    state.Time `v:"last"`    // newest reading consumed
	Zone    string     `v:"zone"`
	Moved   state.Time `v:"moved"`  // entry into Zone
	Scores  []Score    `v:"scores"` // of the zones of a survey
}

// Stay is a visit, or its part in one zone. Until is 0 while it lasts.
type Stay struct {
	From   state.Time `v:"from"`
	Until  state.Time `v:"until"`
	Zone   string     `v:"zone"`
	InZone bool       `v:"in_zone"`
}

// Reading is the strongest signal of a beacon in one second, so a duplicate changes nothing.
type Reading struct {
	At     state.Time    `v:"at"`     // a whole second
	Beacon int64         `v:"beacon"` // index into [Track.Beacons]
	RSSI   state.Decimal `v:"rssi_dbm"`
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
)

const (
	smoothingWindow = 20 * state.Second
	confirmReadings = 3                 // readings that confirm an entry
	exitDelay       = 10 * state.Second // a stay ends after this long weak or silent
)

// consumeReadings advances over the new readings up to through, and appends the stays that
// begin or end. readings are sorted and include the preceding smoothing window.
func (m *Detector) consumeReadings(at *site, readings []Reading, through state.Time, stays []Stay) []Stay {
	first := firstReadingAt(readings, m.Last+1)
	for i := first; i < len(readings) && readings[i].At <= through; {
		now := readings[i].At
		if m.Last != 0 && now-m.Last > at.maxSilence {
			stays = m.endBySilence(stays)
		}
		if m.Began == 0 {
			m.Began = now
		}
		for i < len(readings) && readings[i].At == now {
			i++
		}
		m.Last = now
		stays = m.consumeSecond(at, readings[:i], now, stays)
	}
	return stays
}

// consumeSecond advances by the last second of readings.
func (m *Detector) consumeSecond(at *site, readings []Reading, now state.Time, stays []Stay) []Stay {
	heard := readings[firstReadingAt(readings, max(now-smoothingWindow+1, m.Began)):]
	zone, ranges := "", make([]signalRange, 0, 8)
	if m.State != stateOutside {
		ranges = at.measureRanges(ranges, heard)
		zone = m.chooseZone(at, heard, ranges)
	}
	switch m.State {
	case stateOutside:
		if at.reachesStrength(heard, state.One) {
			m.State, m.Since, m.Hits, m.Scores = stateEntering, now, 1, nil
		}
	case stateEntering:
		if m.Hits++; !at.staysAboveExit(heard, ranges) {
			m.State = stateOutside
		} else if m.Hits >= confirmReadings {
			m.State, m.Entered = stateInside, m.Since
			m.Zone, m.Moved = zone, m.Since
			stays = append(stays, Stay{From: m.Entered}, Stay{From: m.Moved, Zone: m.Zone, InZone: true})
		}
	case stateInside:
		if !at.staysAboveExit(heard, ranges) {
			m.State, m.Since = stateLeaving, now
		}
	case stateLeaving:
		if at.staysAboveExit(heard, ranges) {
			m.State = stateInside
		} else if now-m.Since >= exitDelay {
			stays = m.endStay(m.Since, stays)
		}
	}
	if m.State == stateInside {
		stays = m.enterZone(zone, now, stays)
	}
	return stays
}

func (m *Detector) enterZone(zone string, now state.Time, stays []Stay) []Stay {
	if zone == m.Zone {
		return stays
	}
	stays = append(stays, Stay{From: m.Moved, Until: now, Zone: m.Zone, InZone: true}, Stay{From: now, Zone: zone, InZone: true})
	m.Zone, m.Moved = zone, now
	return stays
}

func (m *Detector) endBySilence(stays []Stay) []Stay {
	switch m.State {
	case stateInside:
		stays = m.endStay(m.Last, stays)
	case stateLeaving:
		stays = m.endStay(m.Since, stays)
	}
	*m = Detector{Last: m.Last}
	return stays
}

func (m *Detector) endStay(at state.Time, stays []Stay) []Stay {
	stays = append(stays, Stay{From: m.Moved, Until: max(at, m.Moved), Zone: m.Zone, InZone: true}, Stay{From: m.Entered, Until: at})
	m.State, m.Zone = stateOutside, ""
	return stays
}

func (m *Detector) chooseZone(at *site, heard []Reading, ranges []signalRange) string {
	if at.survey != nil {
		return m.likeliestZone(at, heard)
	}
	return at.strongestZone(heard, ranges, m.Zone)
}

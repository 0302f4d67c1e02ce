package activity

import "anabranch.dev/state"

// Below feature.ScanPauses, a stay at a location ends after ten seconds of weak or no signal, and every stay counts.

// legacyMaxSilence is the silence that ends a stay at a location.
const legacyMaxSilence = exitDelay

// consumeLegacyReadings is [Detector.consumeReadings] for the earlier levels.
func (m *Detector) consumeLegacyReadings(at *site, readings []Reading, through state.Time, stays []Stay) []Stay {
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
		stays = m.consumeLegacySecond(at, readings[:i], now, stays)
	}
	return stays
}

// consumeLegacySecond advances by the last second of readings.
func (m *Detector) consumeLegacySecond(at *site, readings []Reading, now state.Time, stays []Stay) []Stay {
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

// closeLegacyTrack is [txn.closeTrack] for the earlier levels.
func (tx *txn) closeLegacyTrack(row string, t *Track, at *site) (wait state.Time) {
	last := t.lastHeard()
	if wait = SpanWait(tx.c, last+state.Second, t.Heard, at.maxSilence); wait > 0 {
		return wait
	}
	tx.emitStays(t, t.Detector.endBySilence(t.Detector.consumeLegacyReadings(at, t.Readings, last, nil)))
	if t.Announced != 0 {
		tx.withdrawArrival(t)
	}
	tx.o.tracks.Delete(tx.c, row)
	return 0
}

func (m *Detector) endStay(at state.Time, stays []Stay) []Stay {
	stays = append(m.leaveZone(at, stays), Stay{From: m.Entered, Until: at})
	m.State, m.Zone = stateOutside, ""
	return stays
}

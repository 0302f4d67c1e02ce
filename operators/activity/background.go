package activity

import (
	"slices"

	"anabranch.dev/state"
)

// A signal that stops without fading may be that of a phone that has gone into the background, and now scans every five
// minutes. The end of its visit can't wait for that scan. So the visit ends, and the detector enters stateEnded, in
// which brief scans at that rhythm begin no second visit. Once such scans have shown that the phone has stayed, no
// reading begins one, because the shopper may open the app again. Until then, any other reading ends the state.

// scansOfAStay is the value of [Detector.Scans] in stateEnded from which the phone is known to have stayed. One scan
// alone may be the first of a return.
const scansOfAStay = 2

// mayHaveGoneToBackground reports whether the signal of a visit has stopped without fading.
func (m *Detector) mayHaveGoneToBackground(at *site) bool {
	return m.State == stateInside && m.isConfirmed() && at.maxSilence != districtSilence
}

// awaitBackgroundScan returns the detector after a visit whose phone was last near at a time. pause is the longest
// pause of that visit.
func awaitBackgroundScan(near, pause state.Time) Detector {
	return Detector{State: stateEnded, Since: near, Last: near, Pause: pause}
}

// absorbScan reports whether a reading in stateEnded belongs to the visit that has ended.
func (m *Detector) absorbScan(at *site, r *Reading) bool {
	switch {
	case m.Began != 0 && r.At-m.Began <= briefScan:
	case r.At-m.Since > maxSilence && m.Last-m.Since > exitDelay: // the signal has faded, so the shopper has left
		return false
	case r.At-m.Since > maxSilence:
		m.Began = r.At
	case m.Scans >= scansOfAStay: // the app is open again
	case m.Scans > 0 && r.At-m.Last > 2*m.Pause+briefScan: // in the foreground, this phone would have scanned sooner
		m.Began, m.Scans = r.At, scansOfAStay
	default:
		return false
	}
	m.Last = r.At
	if at.isNear(r) {
		if m.Since < m.Began {
			m.Scans++
		}
		m.Since = r.At
	}
	return true
}

// isNear reports whether a reading would keep a visit going.
func (p *site) isNear(r *Reading) bool { return isUnknown(*r) || p.scaledStrength(r) >= 0 }

// resumeBackground prepares a new track for a reading that may be a background scan of the last visit. The track of that
// visit was deleted when it ended.
func (tx *txn) resumeBackground(row string, t *Track, at state.Time) {
	past, _ := tx.o.stays.Get(tx.c, row)
	if len(past.Stays) == 0 {
		return
	}
	last := &past.Stays[len(past.Stays)-1]
	near := last.Scanned
	if near != 0 && at > near && at <= near+backgroundSilence+maxDisorder {
		t.Detector = awaitBackgroundScan(near, last.Pause)
		t.Detector.Scans = last.Scans
	}
}

// storeScans extends the visit that background scans have followed until a time.
func (tx *txn) storeScans(t *Track, until state.Time, scans int64) {
	row := placeRow(t.District, t.Place)
	past, _ := tx.o.stays.Get(tx.c, row)
	for i, s := range slices.Backward(past.Stays) {
		if s.From > until {
			continue
		}
		if s.Scanned != 0 && s.Scanned < until {
			stays := slices.Clone(past.Stays)
			stays[i].Scanned, stays[i].Scans = until, max(s.Scans, scans)
			tx.o.stays.Set(tx.c, row, Stays{Stays: stays})
		}
		return
	}
}

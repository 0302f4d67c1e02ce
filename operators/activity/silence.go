package activity

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file decides how long a stay lasts without a signal. Phones pause their scans to save power, stores have dead
// spots, and apps upload pings in batches.

const (
	minSilence = 3 * state.Minute // covers a dead spot, or a phone that goes into the background
	// maxSilence covers a lost scan of a phone that scans every two minutes. With the watermark's lateness and the way
	// out of the door, the end of a visit is still known within five minutes.
	maxSilence      = 260 * state.Second
	districtSilence = 5 * state.Minute // districts have gaps between their beacons
	// In the background, Android apps commonly scan for 10 seconds every five minutes. A stay waits for that next scan
	// while its scans are brief, and none has come sooner.
	briefScan, backgroundSilence = 12 * state.Second, 330 * state.Second
	// learningTime is how long a stay must last until its pauses show how the phone scans.
	learningTime = 2 * state.Minute
	// settlingTime is how long a new scan gets to hear all beacons, before it may change the zone.
	settlingTime = 2 * state.Second

	// maxUploadDelay separates batches from a replay.
	//
	// Limit (customers): How long a visit waits for a phone's next batch of pings. The wait is shorter if the phone's
	// earlier batches came sooner.
	// Beyond (forgets late_beacon_pings): The visit ends early. If it was counted, its further pings start no second one.
	maxUploadDelay = 10 * state.Minute
	uploadSlack    = 10 * state.Second // uploads are not exactly regular
	// maxNewestAge is how old the newest ping of a batch may be, without a sign that the phone's clock is slow.
	maxNewestAge = state.Minute
)

// followScan notes a second with a measured reading, which begins a new scan if it follows a pause.
func (m *Detector) followScan(at *site, now state.Time) {
	before := cmp.Or(m.Measured, m.Last) // earlier levels stored only measured readings
	m.Measured = now
	if m.Began == 0 {
		m.Began = now
	} else if now-before > at.maxScanGap {
		m.Settles = now + min(before-m.Began, settlingTime) // a phone with short scans can't wait
		m.Began = now
		if m.State == stateEntering {
			m.State = stateOutside
		}
	}
}

// lastNear returns when the stay ends if the signal does not return.
func (m *Detector) lastNear() state.Time {
	if m.State == stateLeaving || m.State == stateEnded {
		return m.Since
	}
	return m.Last
}

// deadline returns the last event time at which a reading continues what the detector has seen.
func (m *Detector) deadline(at *site) state.Time {
	near := m.lastNear()
	if m.State == stateEnded || m.mayScanInBackground(at) {
		return near + backgroundSilence
	}
	if !m.isPresent() || near-m.Entered < learningTime {
		return near + at.maxSilence
	}
	return near + min(at.minSilence+2*m.Pause, at.maxSilence)
}

func (m *Detector) mayScanInBackground(at *site) bool {
	return m.Last-m.Began <= briefScan && m.isConfirmed() && (m.Entered >= m.Began || m.Pause > maxSilence) &&
		at.maxSilence != districtSilence
}

// noteDelay learns from a ping how long the device holds its pings back. The least delay comes from a wrong
// clock or a slow gateway, and the rest from batching.
func (t *Track) noteDelay(c operators.Context, isFirst bool) {
	delay := c.LogTime() - c.EventTime()
	if isFirst {
		t.Delay, t.LeastDelay = delay, delay
	}
	t.Delay, t.LeastDelay = max(t.Delay, delay), min(t.LeastDelay, delay)
}

// clockLead returns how far the device's clock is ahead at least.
func (t *Track) clockLead() state.Time { return max(0, -t.LeastDelay) }

// clockLag returns what to add to the time of a ping for the log time at which the device could first have sent it.
func (t *Track) clockLag() state.Time { return max(0, t.LeastDelay-maxNewestAge) - t.clockLead() }

// isPrompt reports whether the device's pings have all arrived in time for the watermark.
func (t *Track) isPrompt() bool { return t.Delay+t.clockLead() <= maxDisorder }

// isReplayed reports whether the pings are old, and have come faster than they were heard.
func (t *Track) isReplayed() bool {
	return t.LeastDelay > maxUploadDelay && t.Delay-t.LeastDelay > SpanGrace
}

// awaitUpload returns how long the device's next batch may still take, or 0. Other devices move the watermark, so it
// says nothing about such a batch.
func (t *Track) awaitUpload(c operators.Context, at *site) state.Time {
	m := &t.Detector
	deadline, near := m.deadline(at), m.lastNear()
	if t.isPrompt() || t.isReplayed() {
		return 0
	}
	sent := t.Heard - t.clockLag() // of the last batch, on the device's clock
	if sent > deadline {           // that batch has covered the whole silence
		return 0
	}
	delay := min(t.Delay, t.clockLag()+maxUploadDelay)
	// Wait for all readings up to the deadline, if the end is then still known in time. Always wait for the next scan.
	allReadings := min(deadline+delay, near+at.maxSilence+t.clockLag())
	nextScan := min(near+m.Pause, sent) + delay
	if m.State == stateEnded || m.mayScanInBackground(at) {
		nextScan = deadline + delay
	}
	return max(0, max(allReadings, nextScan)+uploadSlack-c.LogTime())
}

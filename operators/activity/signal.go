package activity

import (
	"math"
	"slices"

	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// site is the beacon layout of a location or a district. Its methods smooth readings into
// signal strengths for a [Detector].
type site struct {
	beacons []Beacon
	survey  *reference.Survey // or nil
	lossy   bool              // a beacon that is not heard in some second may still be near
	legacy  bool              // see legacy.go

	maxScanGap             state.Time // between the readings of one scan
	minSilence, maxSilence state.Time // that a stay survives; see [Detector.deadline]
	neededPoints           int64      // that confirm a stay
}

// unknownSignal is the RSSI of a reading without a strength. Any measured reading of its second replaces it.
const unknownSignal = -maxAttenuation - state.One

func isUnknown(r Reading) bool { return r.RSSI == unknownSignal }

// listMeasured returns the readings with a strength. It copies them only if it must.
func listMeasured(readings []Reading) []Reading {
	for i := range readings {
		if readings[i].RSSI == unknownSignal {
			return slices.DeleteFunc(slices.Clone(readings), isUnknown)
		}
	}
	return readings
}

// latestStrength returns the scaled strength of the last second's strongest beacon.
func (p *site) latestStrength(heard []Reading) state.Decimal {
	last := len(heard) - 1
	strength := p.scaledStrength(&heard[last])
	for i := last - 1; i >= 0 && heard[i].At == heard[last].At; i-- {
		strength = max(strength, p.scaledStrength(&heard[i]))
	}
	return strength
}

const windowSeconds = int(smoothingWindow / state.Second)

// strengths are those of a window, one for each second in which something was heard.
type strengths struct {
	of   [windowSeconds]state.Decimal
	n    int
	last state.Time
}

// keepStrongest takes the readings in the order of their times.
func (s *strengths) keepStrongest(at state.Time, d state.Decimal) {
	if s.n > 0 && at == s.last {
		s.of[s.n-1] = max(s.of[s.n-1], d)
		return
	}
	s.of[s.n], s.last = d, at
	s.n++
}

// trimmedMean ignores the weakest and the strongest fifth: bodies, shelves and reflections
// make single readings unreliable. Further seconds count as unheard, which none may be weaker than.
func (s *strengths) trimmedMean(unheard int) state.Decimal {
	values, cut := s.of[:s.n], (s.n+unheard)/5
	if len(values) <= cut {
		return unheardStrength
	}
	sum := unheardStrength * state.Decimal(max(0, unheard-cut))
	for _, d := range values {
		sum += d
	}
	sum -= sumLeast(values, 1, cut-unheard) - sumLeast(values, -1, cut)
	return sum / state.Decimal(s.n+unheard-2*cut)
}

// sumLeast adds up the n least of the values, each multiplied by sign. n is at most a window's fifth.
func sumLeast(values []state.Decimal, sign state.Decimal, n int) (sum state.Decimal) {
	if n <= 0 {
		return 0
	}
	a := state.Decimal(math.MaxInt64)
	b, c, d := a, a, a
	for _, v := range values {
		if v *= sign; v < d {
			a, b, c, d = min(a, v), min(b, max(a, v)), min(c, max(b, v)), max(c, v)
		}
	}
	least := [windowSeconds / 5]state.Decimal{a, b, c, d}
	for _, v := range least[:n] {
		sum += v
	}
	return sum
}

// reachesStrength reports whether the trimmed mean of each second's strongest beacon is at least
// threshold.
func (p *site) reachesStrength(heard []Reading, threshold state.Decimal) bool {
	var s strengths
	for i := range heard {
		s.keepStrongest(heard[i].At, p.scaledStrength(&heard[i]))
	}
	return s.trimmedMean(0) >= threshold
}

// staysAboveExit is reachesStrength for 0. Inside, mostly no reading is below that.
func (p *site) staysAboveExit(heard []Reading, ranges []signalRange) bool {
	for b := range ranges {
		if ranges[b].least < p.beacons[b].Exit {
			return p.reachesStrength(heard, 0)
		}
	}
	return true
}

// scaledStrength maps a signal to its beacon's thresholds: 0 at exit, 1 at entry.
func (p *site) scaledStrength(r *Reading) state.Decimal {
	b := &p.beacons[r.Beacon]
	return (r.RSSI - b.Exit) * state.One / (b.Enter - b.Exit)
}

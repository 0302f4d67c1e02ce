package activity

import (
	"slices"

	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file chooses the zone at a location that has a survey.

// Score rates a surveyed zone, with 0 for the likeliest: the negated distance between the
// signals and its spots, in hundredths of a squared dB.
type Score struct {
	Score int64 `v:"score"`
}

// zoneChangePenalty is high enough that one reading can't change the zone, but a few can.
const zoneChangePenalty = 240 * 100

// likeliestZone takes one Viterbi step in a hidden Markov model whose states are the zones.
// Each zone is scored by its best-fitting spot.
func (m *Detector) likeliestZone(at *site, heard []Reading) string {
	s := at.survey
	scores := make([]Score, len(s.Zones))
	levels, unheard := at.latestLevels(heard), reference.Tenths(reference.Unheard)
	for i := range scores {
		scores[i].Score = -1 << 62
	}
	for i := range s.Spots {
		spot, away := &s.Spots[i], int64(0)
		for b, l := range levels {
			switch surveyed := spot.Levels[b].Tenths; l {
			case levelMissed:
			case levelSilent:
				away += min((unheard-surveyed)*(unheard-surveyed), maxSilenceCost)
			default:
				away += (l - surveyed) * (l - surveyed)
			}
		}
		scores[spot.Zone].Score = max(scores[spot.Zone].Score, -away)
	}
	best := 0
	for i := range scores {
		if len(m.Scores) == len(scores) {
			scores[i].Score += max(m.Scores[i].Score, -zoneChangePenalty)
		}
		if scores[i].Score > scores[best].Score {
			best = i
		}
	}
	top := scores[best].Score
	for i := range scores {
		scores[i].Score -= top
	}
	m.Scores = scores
	return s.Zones[best]
}

const (
	missedWithin   = 5 * state.Second
	maxSilenceCost = 50 * 100 // of one beacon; far below zoneChangePenalty
)

// Levels of beacons without a reading in the last second. Measured levels are never positive.
const (
	levelMissed = 1 + iota // heard within missedWithin: its absence says nothing
	levelSilent            // not heard for longer: weak evidence against the spots near it
)

// latestLevels returns the last second's signals, in the order of the survey's beacons.
func (p *site) latestLevels(heard []Reading) []int64 {
	now := heard[len(heard)-1].At
	since, absent := now, reference.Tenths(reference.Unheard)
	if p.lossy {
		since, absent = now-missedWithin, levelSilent
	}
	levels := make([]int64, len(p.survey.Beacons))
	for b := range levels {
		levels[b] = absent
	}
	var seen [maxBeacons]bool
	for i := len(heard) - 1; i >= 0 && heard[i].At >= since; i-- {
		r := &heard[i]
		if seen[r.Beacon] {
			continue
		}
		seen[r.Beacon] = true
		if b, known := slices.BinarySearch(p.survey.Beacons, p.beacons[r.Beacon].Row); known && r.At == now {
			levels[b] = reference.Tenths(r.RSSI)
		} else if known {
			levels[b] = levelMissed
		}
	}
	return levels
}

package activity

import (
	"math"
	"slices"

	"anabranch.dev/state"
)

// This file chooses the zone at a location without a survey.

const (
	zoneHysteresis  = 2 * state.One / 3 // lead that another zone needs, typically 4 dB
	unheardStrength = -2 * state.One    // of a zone in a second in which only others were heard
	forgivenPings   = 3                 // that a zone may lack in a window
)

// signalRange sums up a beacon's readings in a window.
type signalRange struct {
	count       int
	least, most state.Decimal // dBm
}

// measureRanges returns the range of each beacon, in the memory of an empty list.
func (p *site) measureRanges(ranges []signalRange, heard []Reading) []signalRange {
	for range p.beacons {
		ranges = append(ranges, signalRange{least: math.MaxInt64, most: math.MinInt64})
	}
	for i := range heard {
		r, rssi := &ranges[heard[i].Beacon], heard[i].RSSI
		r.count, r.least, r.most = r.count+1, min(r.least, rssi), max(r.most, rssi)
	}
	return ranges
}

// strongestZone returns the zone that is heard best, or current if none is clearly better.
func (p *site) strongestZone(heard []Reading, ranges []signalRange, current string) string {
	n := p.expectedReadings(heard, ranges)
	if p.isClearlyIn(current, ranges, n) {
		return current
	}
	return p.compareZones(heard, current, n)
}

// isClearlyIn reports whether no zone could displace the current one even if that had only its
// weakest signal, and the others all their readings together at their strongest. Most seconds need no more.
func (p *site) isClearlyIn(current string, ranges []signalRange, n int) bool {
	weakest, strongest, complete, unheard := state.Decimal(math.MaxInt64), state.Decimal(unheardStrength), false, n
	for b, r := range ranges {
		switch {
		case r.count == 0:
		case p.beacons[b].Zone == current:
			weakest, complete = min(weakest, p.scaledStrength(&Reading{Beacon: int64(b), RSSI: r.least})), complete || r.count >= n
		default:
			strongest, unheard = max(strongest, p.scaledStrength(&Reading{Beacon: int64(b), RSSI: r.most})), unheard-r.count
		}
	}
	kept := n - n/5*2
	unheard = min(max(0, unheard-n/5), kept)
	rival := (unheardStrength*state.Decimal(unheard) + strongest*state.Decimal(kept-unheard)) / state.Decimal(kept)
	return complete && weakest > unheardStrength && rival < weakest+zoneHysteresis
}

// compareZones rates each zone over n seconds, by its strongest beacon in each.
func (p *site) compareZones(heard []Reading, current string, n int) string {
	var zoneOf [maxBeacons]uint8 // the first beacon of a beacon's zone stands for it
	for b := range p.beacons {
		zoneOf[b] = uint8(slices.IndexFunc(p.beacons, func(o Beacon) bool { return o.Zone == p.beacons[b].Zone }))
	}
	zones := slices.Grow(make([]strengths, 0, 4), len(p.beacons))[:len(p.beacons)]
	for i := range heard {
		r := &heard[i]
		zones[zoneOf[r.Beacon]].keepStrongest(r.At, max(unheardStrength, p.scaledStrength(r)))
	}
	best, most, here := "", state.Decimal(math.MinInt64), state.Decimal(math.MinInt64)
	for b := range zones {
		if int(zoneOf[b]) != b {
			continue
		}
		zone, mean := p.beacons[b].Zone, zones[b].trimmedMean(max(0, n-zones[b].n))
		if zone == current {
			here = mean
		}
		if mean > most || mean == most && zone < best {
			best, most = zone, mean
		}
	}
	if here > unheardStrength && most < here+zoneHysteresis {
		return current
	}
	return best
}

// expectedReadings returns in how many seconds a near beacon should have been heard. Beacons
// need not send in the same seconds, so the one that was heard most often is the measure.
func (p *site) expectedReadings(heard []Reading, ranges []signalRange) (n int) {
	if !p.lossy {
		for i := range heard {
			if i == 0 || heard[i].At != heard[i-1].At {
				n++
			}
		}
		return n
	}
	for _, r := range ranges {
		n = max(n, 1, r.count-forgivenPings)
	}
	return n
}

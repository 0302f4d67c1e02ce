package main

import (
	"fmt"
	"math"
	"time"
)

const (
	beaconUUID  = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"
	beaconCount = 4 // the first is at the entrance

	// Per kind of phone and day.
	visitsPerKind    = 7
	passersPerKind   = 20
	lingerersPerKind = 4 // passers-by who wait outside, as at a bus stop

	pingLossRate = 0.10
	zeroRunRate  = 0.027            // per second, for a phone that reports an RSSI of 0
	approach     = 10 * time.Second // outside the door, before and after a visit
	// Phones upload on a common beat. The pauses let the inputs become idle, as a node's partitions do.
	uploadBeat = 5 * time.Second

	// Signal levels in dBm, and standard deviations in dB.
	insideLevel, insideSpread   = -62, 4 // per place where a visitor stands
	passingLevel, passingSpread = -78, 5 // at a passer-by's nearest point
	doorstepLevel               = -76
	distantLoss                 = 12 // at the start of an approach, and at both ends of a pass
	pingSpread                  = 4
	faintestWait, strongestWait = -76, -72 // where a passer-by lingers

	// Most phones set their clocks from the network. These rates are for the kinds that combine noises.
	wrongClockRate             = 0.2
	slowestClock, fastestClock = -10 * time.Minute, 2 * time.Minute
)

// Kinds of phones.
const (
	scansAlways   = "continuous"
	scansInCycles = "10 s in 30"
	scansSparsely = "sparse"  // one ping every 15 to 60 s
	uploadsLate   = "batched" // every 30 to 120 s
	reportsZero   = "RSSI 0"  // for about 30 % of the time, in runs of up to 30 s

	cyclesLateWithZero = "10 s in 30, batched, RSSI 0"
	sparseAndLate      = "sparse, batched"
)

var phoneKinds = []string{
	scansAlways, scansInCycles, scansSparsely, uploadsLate, reportsZero, cyclesLateWithZero, sparseAndLate,
}

// phoneNoise is what a kind of phone does to its signals.
type phoneNoise struct {
	hasCycles, isSparse, isBatched, hasZeros, mayHaveWrongClock bool
}

var noiseByKind = map[string]phoneNoise{
	scansInCycles:      {hasCycles: true},
	scansSparsely:      {isSparse: true},
	uploadsLate:        {isBatched: true},
	reportsZero:        {hasZeros: true},
	cyclesLateWithZero: {hasCycles: true, isBatched: true, hasZeros: true, mayHaveWrongClock: true},
	sparseAndLate:      {isSparse: true, isBatched: true, mayHaveWrongClock: true},
}

// stay is the time that a phone spends in the store, or in front of it. Each stay has a device of its own.
type stay struct {
	device, kind string
	isPasserBy   bool
	lingers      bool // only a passer-by
	from, until  time.Duration
	clockError   time.Duration // added to the times that the phone reports
	pings        []ping
}

type ping struct {
	at, arrival  time.Duration
	beacon, rssi int
}

func (s *stay) String() string {
	role := "visitor"
	if s.isPasserBy {
		role = "passer-by"
	}
	text := fmt.Sprintf("%s  %s %s (%s) for %v", formatMoment(s.from), role, s.device, s.kind, s.until-s.from)
	if s.clockError != 0 {
		text += fmt.Sprint(", with a clock error of ", s.clockError)
	}
	return text
}

func generatePhones(r random, h *storeHistory) {
	for b := range beaconCount {
		h.addPromptMessage(0, "beacon", object{
			"beacon": fmt.Sprintf("%s/1/%d", beaconUUID, b), "location": storeName, "zone": fmt.Sprint("area-", b),
		})
	}
	for d := range h.days {
		for n := range len(phoneKinds) * (visitsPerKind + passersPerKind + lingerersPerKind) {
			s := &stay{device: fmt.Sprint("phone-", len(h.stays)), kind: phoneKinds[n%len(phoneKinds)]}
			s.isPasserBy = n >= len(phoneKinds)*visitsPerKind
			s.lingers = n >= len(phoneKinds)*(visitsPerKind+passersPerKind)
			s.from = dayStart(d) + r.drawTime(opensAt, closesAt)
			drawStay(r, s)
			h.stays = append(h.stays, s)
			for _, p := range s.pings {
				h.addMessage(p.arrival, p.at+s.clockError, eventPing, object{"device": s.device, "rssi_dbm": p.rssi,
					"beacon": object{"uuid": beaconUUID, "major": 1, "minor": p.beacon}})
			}
		}
	}
}

// drawStay draws the length of a stay, and what its phone reports.
func drawStay(r random, s *stay) {
	var signals []ping
	switch {
	case s.lingers:
		s.until = s.from + r.drawTime(time.Minute, 5*time.Minute)
		signals = drawWait(r, s)
	case s.isPasserBy:
		s.until = s.from + r.drawTime(10*time.Second, 40*time.Second)
		signals = drawPass(r, s)
	default:
		s.until = s.from + r.drawTime(3*time.Minute, 12*time.Minute)
		signals = drawWalk(r, s)
	}
	noise := noiseByKind[s.kind]
	s.pings = scanBeacons(r, noise, signals)
	if noise.mayHaveWrongClock && r.happens(wrongClockRate) {
		s.clockError = r.drawTime(slowestClock, fastestClock)
	}
}

func drawPing(r random, at time.Duration, beacon int, level float64) ping {
	return ping{at: at, beacon: beacon, rssi: int(math.Round(level + pingSpread*r.NormFloat64()))}
}

// drawWalk returns the nearest beacon's signal in each second of a visit.
func drawWalk(r random, s *stay) (signals []ping) {
	beacon, level, moves := 0, insideLevel+insideSpread*r.NormFloat64(), s.from+30*time.Second
	for at := s.from - approach; at <= s.until+approach; at += time.Second {
		if outside := max(s.from-at, at-s.until); outside > 0 {
			loss := distantLoss * outside.Seconds() / approach.Seconds()
			signals = append(signals, drawPing(r, at, 0, doorstepLevel-loss))
			continue
		}
		if at >= moves {
			beacon, level = r.IntN(beaconCount), insideLevel+insideSpread*r.NormFloat64()
			moves = at + r.drawTime(30*time.Second, 2*time.Minute)
		}
		signals = append(signals, drawPing(r, at, beacon, level))
	}
	return signals
}

// drawPass returns the entrance beacon's signal in each second of a pass.
func drawPass(r random, s *stay) (signals []ping) {
	peak, half := passingLevel+passingSpread*r.NormFloat64(), (s.until-s.from)/2
	for at := s.from; at <= s.until; at += time.Second {
		distance := (at - s.from - half).Abs().Seconds() / half.Seconds()
		signals = append(signals, drawPing(r, at, 0, peak-distantLoss*distance))
	}
	return signals
}

// drawWait returns the entrance beacon's signal in each second of a wait outside, with the way there and away.
func drawWait(r random, s *stay) (signals []ping) {
	level := faintestWait + (strongestWait-faintestWait)*r.Float64()
	for at := s.from - approach; at <= s.until+approach; at += time.Second {
		away := max(s.from-at, at-s.until, 0)
		signals = append(signals, drawPing(r, at, 0, level-distantLoss*away.Seconds()/approach.Seconds()))
	}
	return signals
}

// scanBeacons returns what a kind of phone reports of the signals, and when.
func scanBeacons(r random, noise phoneNoise, signals []ping) (pings []ping) {
	start, phase := signals[0].at, r.drawTime(0, 30*time.Second)
	nextScan, zeroUntil := start+phase, start
	period := uploadBeat
	if noise.isBatched {
		period *= time.Duration(6 + r.IntN(19))
	}
	for _, p := range signals {
		if noise.hasZeros { // runs begin and end during a pause too
			if p.at >= zeroUntil && r.happens(zeroRunRate) {
				zeroUntil = p.at + r.drawTime(time.Second, 31*time.Second)
			}
			if p.at < zeroUntil {
				p.rssi = 0
			}
		}
		if noise.hasCycles && (p.at+phase)%(30*time.Second) >= 10*time.Second {
			continue
		}
		if noise.isSparse {
			if p.at < nextScan {
				continue
			}
			nextScan = p.at + r.drawTime(15*time.Second, 61*time.Second)
		}
		if noise.isSparse || !r.happens(pingLossRate) {
			p.arrival = p.at.Truncate(period) + period
			pings = append(pings, p)
		}
	}
	return pings
}

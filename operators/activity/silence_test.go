package activity_test

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

var (
	crowdScale = flag.Int("crowd.scale", 1, "multiplies the number of simulated people")
	crowdSeed  = flag.Uint64("crowd.seed", 1, "seed of the simulated people")
)

// crowdSize takes more people where they send few pings.
func crowdSize(p *phone) int { return *crowdScale * min(20*p.least/p.scan, 200) }

// visitFigures are shares of the visitors, and the median seconds until the arrival is reported.
type visitFigures struct {
	once, onceInTime, missed float64
	arrival                  int64
}

func (f visitFigures) String() string {
	return fmt.Sprintf("once %.3f, in time %.3f, missed %.3f, arrival %d s", f.once, f.onceInTime, f.missed, f.arrival)
}

func measureVisits(people []person) (f visitFigures) {
	var waits []state.Time
	share := 1 / float64(len(people))
	for _, p := range people {
		if len(p.started) > 0 {
			waits = append(waits, p.started[0]-p.arrives)
		}
		switch len(p.finished) {
		case 0:
			f.missed += share
		case 1:
			f.once += share
			if after := p.finished[0] - p.leaves; after >= 0 && after <= 5*state.Minute {
				f.onceInTime += share
			}
		}
	}
	if slices.Sort(waits); len(waits) > 0 {
		f.arrival = int64(waits[len(waits)/2] / state.Second)
	}
	return f
}

func TestVisitsCountOnce(t *testing.T) {
	for _, p := range phones {
		t.Run(p.name, func(t *testing.T) {
			before := runCrowd(t, feature.ScanPauses-1, *crowdSeed, &p, crowdSize(&p), drawVisit)
			people := runCrowd(t, feature.ScanPauses, *crowdSeed, &p, crowdSize(&p), drawVisit)
			got := measureVisits(people)
			t.Logf("%d visits: %v; at the level before: %v", len(people), got, measureVisits(before))
			if got.onceInTime < 0.9499 {
				t.Errorf("%.3f of the visits count once and end within five minutes; want 0.95", got.onceInTime)
			}
			for i, old := range before {
				if now := people[i].started; len(old.started) > 0 && (len(now) == 0 || now[0] > old.started[0]) {
					t.Errorf("visitor %d is reported at %v; want %s, as at the level before", i, now, old.started[0])
				}
			}
		})
	}
}

func TestPassersByCountNoMoreOften(t *testing.T) {
	for _, p := range phones {
		t.Run(p.name, func(t *testing.T) {
			var announced, counted [2]int
			n := 200 * *crowdScale
			for i := range 2 {
				for _, who := range runCrowd(t, uint64(feature.ScanPauses-1+i), *crowdSeed, &p, n, drawPasses) {
					announced[i] += len(who.started)
					counted[i] += len(who.finished)
				}
			}
			t.Logf("%d passers-by, before and now: announced %v, counted %v", n, announced, counted)
			if counted[1] > counted[0] || announced[1] > announced[0] {
				t.Errorf("before and now: announced %v, counted %v; want no rise", announced, counted)
			}
		})
	}
}

// pingAt is a ping of a script. Times are seconds.
type pingAt struct {
	at, comes int
	beacon    string
	dbm       int
}

// every returns a prompt ping for each step from one second up to another.
func every(step, from, to, dbm int) (pings []pingAt) {
	for s := from; s <= to; s += step {
		pings = append(pings, pingAt{s, s, "B1", dbm})
	}
	return pings
}

// batchPings holds pings back until the next multiple of a period.
func batchPings(period int, pings []pingAt) []pingAt {
	for i := range pings {
		pings[i].comes = (pings[i].at/period + 1) * period
	}
	return pings
}

// delayPings is for a phone whose clock is slow, or a gateway that forwards late. Negative seconds are a fast clock.
func delayPings(seconds int, pings []pingAt) []pingAt {
	for i := range pings {
		pings[i].comes += seconds
	}
	return pings
}

func reversePings(pings []pingAt) []pingAt {
	slices.Reverse(pings)
	return pings
}

func ofHats(pings []pingAt) []pingAt {
	for i := range pings {
		pings[i].beacon = "B2"
	}
	return pings
}

func inScans(pings []pingAt) []pingAt {
	return slices.DeleteFunc(pings, func(p pingAt) bool { return p.at%30 >= 10 })
}

// goToBackground scans for two minutes, and then briefly every five. dbm is the signal of the first brief scan.
func goToBackground(dbm int) []pingAt {
	return slices.Concat(every(1, 0, 130, -58),
		every(1, 430, 439, dbm), every(1, 740, 749, -58), every(1, 1050, 1059, -58))
}

func TestSilenceAndUnknownStrengths(t *testing.T) {
	const endedOnce = "[visit.started 0 at 2 visit.ended 0-130 at 325]"
	join := slices.Concat[[]pingAt]
	for _, c := range []struct {
		name  string
		pings []pingAt
		want  string // kind, event times and log time of each fact, other than of the zone of the shoes
	}{
		{"10 s in 30, sent at once", batchPings(130, inScans(every(1, 0, 129, -58))),
			"[visit.started 0 at 130 visit.ended 0-129 at 399]"},
		{"a batch that begins with the newest", reversePings(batchPings(130, inScans(every(1, 0, 129, -58)))),
			"[visit.started 127 at 130 visit.ended 0-129 at 399]"},
		{"a phone without pauses ends sooner", every(1, 0, 200, -60),
			"[visit.started 0 at 2 visit.ended 0-200 at 395]"},
		{"the longest dead spot", join(every(1, 0, 200, -60), every(1, 382, 390, -60)),
			"[visit.started 0 at 2 visit.ended 0-390 at 663]"},
		{"a second longer", join(every(1, 0, 200, -60), every(1, 383, 390, -60)),
			"[visit.started 0 at 2 visit.ended 0-200 at 420 visit.started 383 at 420 visit.ended 383-390 at 733]"},
		{"one ping a minute, three of them lost", join(every(60, 0, 180, -68), every(60, 420, 480, -68)),
			"[visit.started 0 at 120 visit.ended 0-480 at 753]"},
		{"uploads every five minutes", batchPings(300, every(1, 0, 899, -60)),
			"[visit.started 0 at 300 visit.ended 0-899 at 1210]"},
		{"a scan of 10 s every five minutes",
			join(every(1, 0, 9, -58), every(1, 310, 319, -58), every(1, 620, 629, -58)),
			"[visit.started 0 at 2 visit.ended 0-629 at 972]"},
		{"such scans after two minutes in the foreground", goToBackground(-58), endedOnce},
		{"the same, with a weak scan", goToBackground(-73), endedOnce},
		{"the same, with a scan of unknown strength", goToBackground(0), endedOnce},
		{"the same, with a late scan",
			join(goToBackground(-58), delayPings(60, every(1, 1360, 1369, -58))), endedOnce},
		{"the same, with a scan sent again",
			join(goToBackground(-58), delayPings(900, every(1, 1050, 1059, -58))), endedOnce},
		{"the same, all sent again", join(goToBackground(-58), delayPings(3000, goToBackground(-58))), endedOnce},
		{"the same, with a scan sent again during the next visit",
			join(goToBackground(-58), every(1, 2000, 2400, -58), delayPings(1400, every(1, 740, 742, -58))),
			"[visit.started 0 at 2 visit.ended 0-130 at 325 visit.started 2000 at 2002 visit.ended 2000-2400 at 2595]"},
		{"the same, in one batch", batchPings(1060, goToBackground(-58)),
			"[visit.started 0 at 1060 visit.ended 0-130 at 1060]"},
		{"the same, with the last foreground pings uploaded late",
			join(every(1, 0, 130, -58), batchPings(510, join(every(1, 131, 200, -58), every(1, 500, 509, -58))),
				every(1, 810, 819, -58)), endedOnce},
		{"the same, with two scans in a batch that begins with the newest",
			join(every(1, 0, 130, -58),
				reversePings(batchPings(760, join(every(1, 430, 439, -58), every(1, 740, 749, -58))))),
			"[visit.started 0 at 2 visit.ended 0-130 at 325 visit.started 747 at 760 visit.withdrawn 747-747 at 790]"},
		{"the same, and the app is opened again", join(goToBackground(-58), every(1, 1200, 1400, -58)), endedOnce},
		{"the same, opened during a scan", join(goToBackground(-58), every(1, 1060, 1900, -58)), endedOnce},
		{"the same, opened after one scan",
			join(every(1, 0, 130, -58), every(1, 430, 439, -58), every(1, 520, 900, -58)), endedOnce},
		{"the same, opened and closed again",
			join(goToBackground(-58), every(1, 1200, 1400, -58), every(1, 1700, 1709, -58)), endedOnce},
		{"the same, opened with late pings",
			join(goToBackground(-58), batchPings(1500, every(1, 1200, 1400, -58))), endedOnce},
		{"the same, opened, and all sent again", join(goToBackground(-58), every(1, 1200, 1400, -58),
			delayPings(3000, join(goToBackground(-58), every(1, 1200, 1400, -58)))), endedOnce},
		{"the same, opened, and a later visit",
			join(goToBackground(-58), every(1, 1200, 1400, -58), every(1, 2000, 2400, -58)),
			"[visit.started 0 at 2 visit.ended 0-130 at 325 visit.started 2000 at 2002 visit.ended 2000-2400 at 2595]"},
		{"the same, opened, walking out, and a return",
			join(goToBackground(-58), every(1, 1200, 1400, -58), every(1, 1401, 1440, -88), every(1, 1700, 1900, -58)),
			"[visit.started 0 at 2 visit.ended 0-130 at 325 visit.started 1700 at 1702 visit.ended 1700-1900 at 2095]"},
		{"10 s in 30 after five minutes is a return", inScans(join(every(1, 0, 130, -58), every(1, 420, 700, -58))),
			"[visit.started 0 at 2 visit.ended 0-129 at 364 visit.started 450 at 452 visit.ended 450-699 at 934]"},
		{"a long scan after five minutes is a return", join(every(1, 0, 130, -58), every(1, 430, 900, -58)),
			"[visit.started 0 at 2 visit.ended 0-130 at 325 visit.started 443 at 445 visit.ended 443-900 at 1095]"},
		{"walking out, and a brief scan after five minutes",
			join(every(1, 0, 130, -58), every(1, 131, 170, -88), every(1, 470, 479, -58)),
			"[visit.started 0 at 2 visit.ended 0-142 at 337 visit.started 470 at 472 visit.ended 470-479 at 822]"},
		{"such scans, a minute late",
			delayPings(60, join(every(1, 0, 9, -58), every(1, 310, 319, -58), every(1, 620, 629, -58))),
			"[visit.started 0 at 62 visit.ended 0-629 at 1029]"},
		{"such scans, uploaded every two minutes",
			batchPings(120, join(every(1, 0, 9, -58), every(1, 310, 319, -58), every(1, 620, 629, -58))),
			"[visit.started 0 at 120 visit.ended 0-629 at 1089]"},
		{"passing twice", join(every(1, 0, 1, -68), every(1, 60, 61, -68)), "[]"},
		{"two clear pings", every(60, 0, 60, -45),
			"[visit.started 0 at 60 visit.ended 0-60 at 333]"},
		{"one clear ping and a fair one", join(every(1, 0, 0, -45), every(1, 60, 60, -66)), "[]"},
		{"at the bus stop, 10 s in 30", inScans(every(1, 0, 600, -72)), "[]"},
		{"at the bus stop, one ping a minute", every(60, 0, 900, -72), "[]"},
		{"a long stay in a far corner", join(every(1, 0, 4, -68), every(1, 5, 1200, -73)),
			"[visit.started 0 at 2 visit.ended 0-1200 at 1395]"},
		{"a visit in the batch after a pass",
			join(every(1, 0, 4, -68), batchPings(300, every(1, 5, 245, -55))),
			"[visit.started 0 at 2 visit.withdrawn 0-0 at 277 visit.started 5 at 300 visit.ended 5-245 at 551]"},
		{"a visit and the pass before it, sent again", join(every(1, 0, 0, -90), every(1, 1, 5, -68),
			batchPings(301, every(1, 60, 300, -55)),
			batchPings(2000, join(every(1, 0, 0, -90), every(1, 1, 5, -68), every(1, 60, 300, -55)))),
			"[visit.started 60 at 301 visit.ended 60-300 at 570 " +
				"visit.started 1 at 2000 visit.withdrawn 1-1 at 2030]"},
		{"the rest of a visit that has ended",
			join(every(1, 0, 14, -55), batchPings(300, every(60, 15, 255, -55))),
			"[visit.started 0 at 2 visit.ended 0-14 at 287]"},
		{"uploads every five minutes, the first soon after the arrival", batchPings(300, every(5, 280, 1200, -60)),
			"[visit.started 280 at 300 visit.ended 280-295 at 568]"},
		{"a new visit after the rest of one that has ended",
			join(batchPings(300, every(5, 280, 590, -60)), every(1, 930, 940, -60)),
			"[visit.started 280 at 300 visit.ended 280-295 at 568 " +
				"visit.started 930 at 932 visit.ended 930-940 at 1283]"},
		{"five minutes late, with a pause", delayPings(300, join(every(1, 0, 200, -60), every(1, 320, 400, -60))),
			"[visit.started 0 at 302 visit.ended 0-400 at 910]"},
		{"an hour late, one ping a minute", delayPings(3600, every(60, 0, 240, -60)),
			"[visit.started 0 at 3660 visit.ended 0-240 at 4050]"},
		{"two minutes early", delayPings(-120, every(1, 120, 320, -60)),
			"[visit.started 120 at 2 visit.ended 120-320 at 395]"},
		{"a replay", batchPings(3600, every(1, 0, 200, -60)),
			"[visit.started 0 at 3600 visit.ended 0-200 at 3630]"},
		{"passing three times, far away between", join(every(60, 0, 120, -58), every(60, 30, 90, -88)), "[]"},
		{"barely strong enough", every(1, 0, 7, -68), "[visit.started 0 at 2 visit.withdrawn 0-0 at 280]"},
		{"a minute inside, one ping in 10 s", every(10, 0, 60, -66),
			"[visit.started 0 at 20 visit.ended 0-60 at 333]"},
		{"lucky readings next door", join(every(20, 0, 100, -60), every(40, 120, 600, -84), every(40, 180, 600, -74)),
			"[visit.started 0 at 20 visit.ended 0-100 at 400]"},
		{"unknown strengths begin nothing",
			join(every(1, 0, 1, -50), every(1, 2, 100, 0), every(1, 101, 200, 127)), "[]"},
		{"unknown strengths keep a visit and its zone",
			join(every(1, 0, 9, -69), ofHats(every(1, 10, 300, 0)), ofHats(every(1, 301, 600, 127))),
			"[visit.started 0 at 2 visit.ended 0-600 at 795]"},
		{"an unknown strength hides no known one", join(every(1, 0, 2, 0), every(1, 0, 2, -60), every(1, 0, 2, 0)),
			"[visit.started 0 at 2 visit.ended 0-2 at 345]"},
		{"a scan's first ping changes no zone", join(inScans(every(1, 0, 9, -60)), ofHats(every(1, 30, 30, -70)),
			every(1, 31, 39, -60)), "[visit.started 0 at 2 visit.ended 0-39 at 312]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, got := newStore(t, feature.ScanPauses), []string{}
			second := func(at state.Time) int64 { return int64((at - start) / state.Second) }
			s.onFact = func(_ string, f *event.Fact) {
				times := fmt.Sprint(second(f.Time))
				if f.Until != 0 {
					times += fmt.Sprint("-", second(f.Until))
				}
				if f.Zone != "shoes" {
					got = append(got, fmt.Sprintf("%s %s at %d", f.Kind, times, second(s.rig.Now())))
				}
			}
			s.onDeadLetter = func(code string) { got = append(got, code) }
			slices.SortStableFunc(c.pings, func(a, b pingAt) int { return a.comes - b.comes })
			for _, p := range c.pings {
				s.waitUntil(start + state.Time(p.comes)*state.Second)
				ping := &event.BeaconPing{Device: "d1", RSSI: state.Decimal(p.dbm) * state.One}
				ping.Beacon.UUID = p.beacon
				heardAt := start + state.Time(p.at)*state.Second
				s.take(s.rig.Tell("beacon.ping", ping, operatortest.Envelope{Time: heardAt}))
			}
			s.waitUntil(s.rig.Now() + 10*state.Minute)
			if fmt.Sprint(got) != c.want {
				t.Errorf("facts = %v; want %s", got, c.want)
			}
		})
	}
}

func TestVisitContinuesThroughUpgrade(t *testing.T) {
	s, ended := newStore(t, feature.ScanPauses-1), []event.Fact{}
	s.onFact = func(_ string, f *event.Fact) {
		if f.Kind == event.FactVisitEnded {
			ended = append(ended, *f)
		}
	}
	for _, p := range slices.Concat(every(1, 0, 60, -69), every(1, 160, 170, -72)) {
		s.waitUntil(start + state.Time(p.at)*state.Second)
		ping := &event.BeaconPing{Device: "d1", RSSI: state.Decimal(p.dbm) * state.One}
		ping.Beacon.UUID = p.beacon
		s.take(s.rig.Tell("beacon.ping", ping, operatortest.Envelope{}))
		if p.at == 60 {
			if err := s.rig.Raise(feature.ScanPauses); err != nil {
				t.Fatal(err)
			}
		}
	}
	s.waitUntil(start + 10*state.Minute)
	if len(ended) != 1 || ended[0].Time != start || ended[0].Until != start+170*state.Second {
		t.Errorf("visits = %+v; want one of 170 s", ended)
	}
}

func TestUnknownStrengthIsIgnoredBeforeItsLevel(t *testing.T) {
	for _, dbm := range []state.Decimal{-60, 0, 127} {
		ping := event.BeaconPing{RSSI: dbm * state.One}
		before, now := ping.IsIgnoredAt(feature.ScanPauses-1), ping.IsIgnoredAt(feature.ScanPauses)
		if before != (dbm >= 0) || now {
			t.Errorf("%s dBm is ignored before the level: %t, and at it: %t", ping.RSSI, before, now)
		}
	}
}

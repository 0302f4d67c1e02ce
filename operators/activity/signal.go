package activity

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Track is what is known of a device at one place as long as it is heard there.
type Track struct {
	District bool       `v:"district"` // a district, else a location
	Place    string     `v:"place"`
	Beacons  []Beacon   `v:"beacons"`
	Readings []Reading  `v:"readings"` // sorted, back to the window before the newest that counts in Machine
	Machine  Machine    `v:"machine"`
	Told     state.Time `v:"told"`  // since when he is there, if it was told that he has come
	Heard    state.Time `v:"heard"` // log time of the newest reading
}

// Beacon is one that a device hears, as it was described when it was first heard.
type Beacon struct {
	Row   string        `v:"row"` // its [reference.BeaconRow]
	Zone  string        `v:"zone"`
	Enter state.Decimal `v:"enter_dbm"`
	Exit  state.Decimal `v:"exit_dbm"`
}

// Limits of what waits for older readings.
const (
	disorder    = 10 * state.Second // how far readings of one device overtake each other
	maxReadings = 1024
	maxBeacons  = 64 // of one place; the others are not listened to
)

// silence is how long nothing may be heard in a stay. Between the beacons of a street
// one is heard by none for a while.
func (t *Track) silence() state.Time {
	if t.District {
		return 5 * state.Minute
	}
	return quiet
}

// beacon is the number of a beacon, -1 if there are too many.
func (t *Track) beacon(row string, b *event.Beacon) int64 {
	i := slices.IndexFunc(t.Beacons, func(o Beacon) bool { return o.Row == row })
	if i >= 0 || len(t.Beacons) == maxBeacons {
		return int64(i)
	}
	enter, exit := reference.Thresholds(b)
	t.Beacons = append(slices.Clip(t.Beacons), Beacon{Row: row, Zone: b.Zone, Enter: enter, Exit: exit})
	return int64(len(t.Beacons) - 1)
}

// at is the place as the machine sees it.
func (t *Track) at(survey *reference.Survey) *place {
	return &place{beacons: t.Beacons, survey: survey, silence: t.silence()}
}

// add puts a reading in its place, and says whether it is news.
func (t *Track) add(r Reading) bool {
	i, there := slices.BinarySearchFunc(t.Readings, r, func(a, b Reading) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Beacon, b.Beacon))
	})
	if there && t.Readings[i].RSSI >= r.RSSI {
		return false
	}
	readings := make([]Reading, 0, len(t.Readings)+1) // rows are shared: a new slice
	readings = append(append(readings, t.Readings[:i]...), r)
	if there {
		i++
	}
	t.Readings = append(readings, t.Readings[i:]...)
	return true
}

// settle decides what readings mean that no older one can change any more, and drops
// what is behind the window.
func (t *Track) settle(at *place, watermark state.Time) []Stay {
	through := min(watermark-watermark%state.Second, t.newest()-disorder) - 1
	if len(t.Readings) > maxReadings {
		through = max(through, t.Readings[len(t.Readings)-maxReadings/2].At)
	}
	said := t.Machine.feed(at, t.Readings, through, nil)
	if old := t.Machine.Last - window; len(t.Readings) > 0 && t.Readings[0].At <= old {
		n, _ := slices.BinarySearchFunc(t.Readings, old+1, func(r Reading, at state.Time) int { return cmp.Compare(r.At, at) })
		t.Readings = t.Readings[n:]
	}
	return said
}

// newest is when the device was heard last.
func (t *Track) newest() state.Time { return t.Readings[len(t.Readings)-1].At }

// present says whether he is there now by all that was heard so far, and since when.
func (t *Track) present(at *place) (since state.Time, ok bool) {
	m := t.Machine
	m.feed(at, t.Readings, t.newest(), nil)
	return m.Entered, m.State == in
}

// mistaken says whether nothing has come of an arrival that was told: it was a look at what
// was there, and older readings that came later have shown that he only passed by.
func (t *Track) mistaken(at *place) bool {
	m := t.Machine
	if m.State != out || m.Last < t.Told {
		return false
	}
	said := m.feed(at, t.Readings, t.newest(), nil)
	return m.State == out && len(said) == 0
}

// seconds is how many readings of one zone fit into the window.
const seconds = int(window / state.Second)

// strengths are the readings of a window, sorted.
type strengths struct {
	of [seconds]state.Decimal
	n  int
}

// add keeps the readings sorted; there are few.
func (s *strengths) add(d state.Decimal) {
	i := s.n
	for s.n++; i > 0 && s.of[i-1] > d; i-- {
		s.of[i] = s.of[i-1]
	}
	s.of[i] = d
}

// mean is what is left when the weakest and the strongest fifth are taken away:
// bodies, shelves and reflections make single readings worthless.
func (s *strengths) mean() state.Decimal {
	cut := s.n / 5
	var sum state.Decimal
	for _, d := range s.of[cut : s.n-cut] {
		sum += d
	}
	return sum / state.Decimal(s.n-2*cut)
}

// overall is how strongly a place is heard: its strongest beacon in each second,
// smoothed.
func (p *place) overall(heard []Reading) state.Decimal {
	var s strengths
	for i := 0; i < len(heard); {
		at, best := heard[i].At, state.Decimal(math.MinInt64)
		for ; i < len(heard) && heard[i].At == at; i++ {
			best = max(best, p.strength(&heard[i]))
		}
		s.add(best)
	}
	return s.mean()
}

// strength is a signal on the scale of its beacon's thresholds: 0 where one has left,
// 1 where one has come in.
func (p *place) strength(r *Reading) state.Decimal {
	b := &p.beacons[r.Beacon]
	return (r.RSSI - b.Exit) * state.One / (b.Enter - b.Exit)
}

// Of zones without a survey.
const (
	nearer  = 2 * state.One / 3 // how much more strongly another zone must be heard: 4 dB as a rule
	unheard = -2 * state.One    // what a zone counts in a second in which only others were heard
)

// strongest is the zone that is heard best, the one he is in if no other is clearly
// better.
func (p *place) strongest(heard []Reading, current string) string {
	n := 0 // seconds
	for i := range heard {
		if i == 0 || heard[i].At != heard[i-1].At {
			n++
		}
	}
	best, most, here := "", state.Decimal(math.MinInt64), state.Decimal(math.MinInt64)
	for b := range p.beacons {
		zone := p.beacons[b].Zone
		if slices.ContainsFunc(p.beacons[:b], func(o Beacon) bool { return o.Zone == zone }) {
			continue
		}
		mean := p.zoneMean(heard, zone, n)
		if zone == current {
			here = mean
		}
		if mean > most || mean == most && zone < best {
			best, most = zone, mean
		}
	}
	if here > unheard && most < here+nearer {
		return current
	}
	return best
}

// zoneMean is how strongly a zone is heard over n seconds: its strongest beacon in each.
func (p *place) zoneMean(heard []Reading, zone string, n int) state.Decimal {
	var s strengths
	last := state.Time(-1)
	best := state.Decimal(unheard)
	for i := range heard {
		if p.beacons[heard[i].Beacon].Zone != zone {
			continue
		}
		if heard[i].At != last && last >= 0 {
			s.add(best)
			best = unheard
		}
		last, best = heard[i].At, max(best, p.strength(&heard[i]))
	}
	if last >= 0 {
		s.add(best)
	}
	for s.n < n {
		s.add(unheard)
	}
	return s.mean()
}

// Score is how much speaks for a zone of a survey, 0 for the likeliest: in hundredths
// of a squared dB by which the signals differ from those at its spots.
type Score struct {
	Score int64 `v:"score"`
}

// far is what speaks against having just come from another zone. It lets single
// readings lead nowhere, and a few that agree win.
const far = 240 * 100

// locate is the zone that the newest readings speak for, together with those before.
// Each zone counts by its spot that fits best: a hidden Markov model with zones as its
// states, followed by the likeliest path.
func (m *Machine) locate(at *place, heard []Reading) string {
	s := at.survey
	scores := make([]Score, len(s.Zones))
	levels := at.levels(heard)
	for i := range scores {
		scores[i].Score = -1 << 62
	}
	for i := range s.Spots {
		spot, away := &s.Spots[i], int64(0)
		for b, l := range levels {
			d := l - spot.Levels[b].Tenths
			away += d * d
		}
		scores[spot.Zone].Score = max(scores[spot.Zone].Score, -away)
	}
	best := 0
	for i := range scores {
		if len(m.Scores) == len(scores) {
			scores[i].Score += max(m.Scores[i].Score, -far)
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

// levels are the strengths of the newest second, by the beacons of the survey.
func (p *place) levels(heard []Reading) []int64 {
	levels := make([]int64, len(p.survey.Beacons))
	for b := range levels {
		levels[b] = reference.Tenths(reference.Unheard)
	}
	for i := len(heard) - 1; i >= 0 && heard[i].At == heard[len(heard)-1].At; i-- {
		if b, known := slices.BinarySearch(p.survey.Beacons, p.beacons[heard[i].Beacon].Row); known {
			levels[b] = reference.Tenths(heard[i].RSSI)
		}
	}
	return levels
}

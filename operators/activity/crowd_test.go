package activity_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// This file simulates people with phones at one store. Times are seconds.

// unheard is the mean signal in a dead spot or far down the street.
const unheard = -200

// route is the mean signal of the nearest beacon in each second.
type route struct {
	dbm             []float64
	arrives, leaves int
}

func between(r *rand.Rand, least, most float64) float64 { return least + (most-least)*r.Float64() }

// walkStreet walks at 1.3 m/s. The signal is at its peak in second 0, 4 m from the beacon.
func (w *route) walkStreet(peak float64, from, to int) {
	for s := from; s < to; s++ {
		w.dbm = append(w.dbm, peak-25*math.Log10(math.Hypot(4, 1.3*float64(s))/4))
	}
}

func (w *route) stand(dbm float64, seconds int) {
	w.dbm = append(w.dbm, slices.Repeat([]float64{dbm}, seconds)...)
}

// drawVisit stays 4 to 20 minutes, and moves on every 20 to 120 seconds. One stop in ten is in a dead spot.
func drawVisit(r *rand.Rand) (w route) {
	w.walkStreet(-64, -40, 0)
	w.arrives = len(w.dbm)
	for end, mayBeDead := w.arrives+240+r.IntN(960), false; len(w.dbm) < end; {
		dbm := between(r, -70, -56)
		if mayBeDead && r.IntN(10) == 0 {
			dbm = unheard
		}
		mayBeDead = dbm != unheard
		w.stand(dbm, 20+r.IntN(100))
	}
	w.leaves = len(w.dbm)
	w.walkStreet(-64, 0, 40)
	return w
}

// drawPasses walks past the window. Half of the people come back within four minutes.
func drawPasses(r *rand.Rand) (w route) {
	for range 1 + r.IntN(2) {
		w.walkStreet(between(r, -80, -64), -30, 30)
		w.stand(unheard, r.IntN(180))
	}
	return w
}

// phone is a way to scan and to upload.
type phone struct {
	name           string
	scan           int // seconds in each period
	least, most    int // period
	lost, unknown  float64
	uploadAtLatest int // uploads come at a period between 30 s and this; 0: at once
}

var phones = []phone{
	{name: "every second", scan: 1, least: 1, most: 1, lost: 0.05},
	{name: "10 s in 30", scan: 10, least: 30, most: 30, lost: 0.05},
	{name: "low power", scan: 1, least: 5, most: 5, lost: 0.3},
	{name: "background", scan: 10, least: 70, most: 130, lost: 0.05},
	{name: "sparse", scan: 1, least: 15, most: 60, lost: 0.15},
	{name: "batches", scan: 1, least: 1, most: 1, lost: 0.05, uploadAtLatest: 180},
	{name: "batches, 10 s in 30", scan: 10, least: 30, most: 30, lost: 0.05, uploadAtLatest: 180},
	{name: "RSSI 0", scan: 1, least: 1, most: 1, unknown: 0.3},
}

// listen returns the pings of a route, with shadowing of 4 to 6 dB. A body costs 10 dB for a fifth of the time.
func (p *phone) listen(r *rand.Rand, device string, w route, begins state.Time) (pings []heard) {
	period, noise := p.least+r.IntN(p.most-p.least+1), between(r, 4, 6)
	phase, upload, body := r.IntN(period), 1, 0.0
	if p.uploadAtLatest > 0 {
		upload = 30 + r.IntN(p.uploadAtLatest-29)
	}
	uploadPhase := r.IntN(upload)
	for s, dbm := range w.dbm {
		if s%10 == 0 {
			body = []float64{10, 0, 0, 0, 0}[r.IntN(5)]
		}
		rssi := math.Round(dbm - body + noise*r.NormFloat64())
		if (s+phase)%period >= p.scan || rssi < -95 || r.Float64() < p.lost {
			continue
		}
		if r.Float64() < p.unknown {
			rssi = 0
		}
		at, held := begins+state.Time(s)*state.Second, upload-1-(s+uploadPhase)%upload
		pings = append(pings, heard{at: at, comes: at + state.Time(held)*state.Second, ping: event.BeaconPing{
			Device: device, Beacon: event.BeaconSignal{UUID: "B1"}, RSSI: state.Decimal(rssi) * state.One}})
	}
	return pings
}

// person has the log times of a device's facts.
type person struct {
	arrives, leaves   state.Time
	started, finished []state.Time
}

// runCrowd sends the pings of n people, and returns what was reported about each.
func runCrowd(t *testing.T, level, seed uint64, p *phone, n int, draw func(*rand.Rand) route) []person {
	t.Helper()
	r, people := rand.New(rand.NewPCG(seed, 0)), make([]person, n)
	var pings []heard
	for i := range people {
		w, begins := draw(r), start+state.Time(r.IntN(60))*state.Second
		people[i].arrives = begins + state.Time(w.arrives)*state.Second
		people[i].leaves = begins + state.Time(w.leaves)*state.Second
		pings = append(pings, p.listen(r, strconv.Itoa(i), w, begins)...)
	}
	slices.SortStableFunc(pings, func(a, b heard) int { return cmp.Compare(a.comes, b.comes) })
	s := newStore(t, level)
	s.onFact = func(device string, f *event.Fact) {
		i, _ := strconv.Atoi(device)
		switch who := &people[i]; f.Kind {
		case event.FactVisitStarted:
			who.started = append(who.started, s.rig.Now())
		case event.FactVisitEnded:
			who.finished = append(who.finished, s.rig.Now())
		}
	}
	for i := range pings {
		s.waitUntil(pings[i].comes)
		if h := &pings[i]; !h.ping.IsIgnoredAt(level) {
			s.take(s.rig.Tell("beacon.ping", &h.ping, operatortest.Envelope{Time: h.at}))
		}
	}
	s.waitUntil(s.rig.Now() + 7*state.Minute)
	return people
}

// store is a rig with two beacons, whose watermark is kept moving by other people's phones.
type store struct {
	t            *testing.T
	rig          *operatortest.Rig
	onFact       func(device string, f *event.Fact)
	onDeadLetter func(code string) // by default it fails the test
}

func newStore(t *testing.T, level uint64) *store {
	t.Helper()
	rig, err := operatortest.NewRigAt(level, 1, plan(t), start-state.Minute)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	s := &store{t: t, rig: rig}
	s.onDeadLetter = func(code string) { t.Fatalf("dead letter %s", code) }
	s.take(rig.Tell("beacon", &event.Beacon{Beacon: "B1/0/0", Location: "S1", Zone: "shoes"}, operatortest.Envelope{}))
	s.take(rig.Tell("beacon", &event.Beacon{Beacon: "B2/0/0", Location: "S1", Zone: "hats"}, operatortest.Envelope{}))
	s.take(rig.Step(state.Minute))
	return s
}

func (s *store) take(e *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range e.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.onDeadLetter(d.Code)
		}
		if r.Type == "person.told" {
			told := r.Payload.Value.(*event.ActivityRecorded)
			s.onFact(told.Identifiers[0].Value, &told.Fact)
		}
	}
}

func (s *store) waitUntil(at state.Time) {
	for s.rig.Now() < at {
		s.take(s.rig.Step(state.Second))
		far := &event.BeaconPing{Device: "neighbour", Beacon: event.BeaconSignal{UUID: "B1"}, RSSI: -99 * state.One}
		s.take(s.rig.Tell("beacon.ping", far, operatortest.Envelope{}))
	}
}

package activity_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
)

// heard is one ping of a random day: when it happened and when it comes.
type heard struct {
	at, comes state.Time
	ping      event.BeaconPing
}

const start = state.Time(1_780_308_000_000_000)

// randomDay has a device come, go, move between zones and fade.
func randomDay(t *rapid.T) (day []heard) {
	at := start
	for range rapid.IntRange(1, 4).Draw(t, "stretches") {
		beacon := rapid.SampledFrom([]string{"B1", "B2", "B3"}).Draw(t, "beacon")
		loud := rapid.IntRange(-84, -55).Draw(t, "loud")
		longestGap := rapid.SampledFrom([]int{3_000_000, 3_000_000, 25_000_000}).Draw(t, "gaps")
		for range rapid.IntRange(1, 60).Draw(t, "pings") {
			at += state.Time(rapid.IntRange(100_000, longestGap).Draw(t, "later"))
			noise := rapid.IntRange(-9, 10).Draw(t, "noise")
			if noise == 10 { // the strength is unknown
				noise = -loud
			}
			day = append(day, heard{at: at, comes: at, ping: event.BeaconPing{Device: "d1",
				Beacon: event.BeaconSignal{UUID: beacon}, RSSI: state.Decimal(loud+noise) * state.One}})
		}
		at += state.Time(rapid.SampledFrom([]int{0, 8, 40, 170, 200, 255, 320}).Draw(t, "away")) * state.Second
	}
	return day
}

// outcome is the output for one day.
type outcome struct {
	lasting  []string        // what lasts, and what was counted
	arrivals int             // that were not withdrawn
	there    map[string]bool // places entered and not left
}

func (o *outcome) hear(f *event.Fact) {
	place := f.Location + f.District
	switch f.Kind {
	case event.FactVisitStarted, event.FactDistrictEntered:
		o.there[place] = true
		if f.Location != "" {
			o.arrivals++
		}
	case event.FactVisitWithdrawn, event.FactDistrictWithdrawn:
		delete(o.there, place)
		if f.Location != "" {
			o.arrivals--
		}
		return
	case event.FactVisitEnded, event.FactDistrictLeft:
		delete(o.there, place)
	}
	if f.Until != 0 {
		o.lasting = append(o.lasting, fmt.Sprintf("%s %s%s%s %s-%s", f.Kind, f.Location, f.District, f.Zone, f.Time, f.Until))
	}
}

// lasting sends pings in order and returns the final facts. Every arrival must have an end.
func lasting(t *rapid.T, plan *topology.Plan, day []heard, began state.Time) (facts []string, arrivals int) {
	rig, err := operatortest.NewRig(plan, began-state.Minute)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	o := outcome{there: map[string]bool{}}
	take := func(e *operatortest.Effects, err error) {
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range e.Records {
			if d := operatortest.DeadLetterOf(r); d != nil {
				t.Fatalf("dead letter %s", d.Code)
			}
			if n, counted := r.Payload.Value.(*event.OrdersCounted); counted {
				o.lasting = append(o.lasting, fmt.Sprintf("%d counted at %s %s", n.Visits, n.Location, n.Time))
			} else if r.Type == "person.told" {
				o.hear(&r.Payload.Value.(*event.ActivityRecorded).Fact)
			}
		}
	}
	take(rig.Tell("beacon", &event.Beacon{Beacon: "B1/0/0", Location: "S1", Zone: "shoes", District: "D1"}, operatortest.Envelope{}))
	take(rig.Tell("beacon", &event.Beacon{Beacon: "B2/0/0", Location: "S1", Zone: "hats"}, operatortest.Envelope{}))
	take(rig.Tell("beacon", &event.Beacon{Beacon: "B3/0/0", Location: "S2"}, operatortest.Envelope{}))
	for i := range day {
		if h := &day[i]; h.comes > rig.Now() {
			take(rig.Step(h.comes - rig.Now()))
		}
		take(rig.Tell("beacon.ping", &day[i].ping, operatortest.Envelope{Time: day[i].at}))
	}
	take(rig.Step(state.Hour))
	if len(o.there) > 0 {
		t.Fatalf("he stays for ever at %v", o.there)
	}
	slices.Sort(o.lasting)
	return o.lasting, o.arrivals
}

// Pings may overtake each other as far as the lateness allows, come twice, or come a
// week later all at once: visits, and the stays in zones and districts, are the same.
func TestVisitsDoNotDependOnOrder(t *testing.T) {
	visits := plan(t)
	rapid.Check(t, func(t *rapid.T) {
		day := randomDay(t)
		want, arrivals := lasting(t, visits, day, start)
		ended := 0
		for _, f := range want {
			if strings.HasPrefix(f, event.FactVisitEnded) {
				ended++
			}
		}
		if arrivals != ended {
			t.Fatalf("%d arrivals told of %d visits: %v", arrivals, ended, want)
		}

		late := slices.Clone(day)
		for i := range late {
			late[i].comes += state.Time(rapid.IntRange(0, 8_000_000).Draw(t, "delay"))
			if rapid.IntRange(0, 9).Draw(t, "twice") == 0 {
				again := late[i]
				again.comes += state.Second
				late = append(late, again)
			}
		}
		slices.SortStableFunc(late, func(a, b heard) int { return int(a.comes - b.comes) })
		if got, _ := lasting(t, visits, late, start); !slices.Equal(got, want) {
			t.Fatalf("out of order: %v; want %v", got, want)
		}

		replayed := slices.Clone(day)
		for i := range replayed {
			replayed[i].comes = start + 7*state.Day
		}
		if got, _ := lasting(t, visits, replayed, start+7*state.Day); !slices.Equal(got, want) {
			t.Fatalf("a week later: %v; want %v", got, want)
		}

		twice := slices.Concat(day, day)
		for i := range day {
			twice[len(day)+i].comes = day[len(day)-1].at + 3*state.Hour
		}
		if got, again := lasting(t, visits, twice, start); !slices.Equal(got, want) || again != arrivals {
			t.Fatalf("told twice: %d arrivals, %v; want %d, %v", again, got, arrivals, want)
		}
	})
}

// A device's rows stay bounded, over a day at one place and over hundreds of visits.
func TestKeptOfDevice(t *testing.T) {
	rig, err := operatortest.NewRig(plan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	for _, uuid := range []string{"B1", "B2", "B3"} {
		if _, err := rig.Tell("beacon", &event.Beacon{Beacon: uuid + "/0/0", Location: "S1", Zone: uuid}, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	hear := func(seconds int) {
		for range seconds {
			for _, uuid := range []string{"B1", "B2", "B3"} {
				ping := &event.BeaconPing{Device: "d1", Beacon: event.BeaconSignal{UUID: uuid}, RSSI: -60 * state.One}
				if _, err := rig.Tell("beacon.ping", ping, operatortest.Envelope{}); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := rig.Step(state.Second); err != nil {
				t.Fatal(err)
			}
		}
	}
	kept := func() (rows, bytes int) {
		err := rig.Rows("visit", "device:d1", func(_ *state.Table, _ string, v state.Visitable) {
			b, err := codec.New().Append(nil, 1, v)
			if err != nil {
				t.Fatal(err)
			}
			rows, bytes = rows+1, bytes+len(b)
		})
		if err != nil {
			t.Fatal(err)
		}
		return rows, bytes
	}
	hear(7200)
	if rows, bytes := kept(); rows != 1 || bytes > 4096 {
		t.Errorf("two hours at a place: %d rows of %d bytes; want 1 of at most 4096", rows, bytes)
	}
	for range 200 {
		hear(5)
		if _, err := rig.Step(6 * state.Minute); err != nil {
			t.Fatal(err)
		}
	}
	if rows, bytes := kept(); rows != 1 || bytes > 4096 {
		t.Errorf("after 200 visits: %d rows of %d bytes; want 1 of at most 4096", rows, bytes)
	}
}

// shop is a rig in which devices are heard by a beacon every second.
func shop(b testing.TB) func(device string, rssi state.Decimal) {
	b.Helper()
	rig, err := operatortest.NewRig(plan(b), start)
	if err != nil {
		b.Fatal(err)
	}
	if _, err := rig.Tell("beacon", &event.Beacon{Beacon: "B1/0/0", Location: "S1"}, operatortest.Envelope{}); err != nil {
		b.Fatal(err)
	}
	return func(device string, rssi state.Decimal) {
		if _, err := rig.Tell("beacon.ping", &event.BeaconPing{Device: device, Beacon: event.BeaconSignal{UUID: "B1"}, RSSI: rssi},
			operatortest.Envelope{}); err != nil {
			b.Fatal(err)
		}
		if device == "d0" {
			if _, err := rig.Step(state.Second); err != nil {
				b.Fatal(err)
			}
		}
	}
}

// BenchmarkPing is what a ping costs in the core, its entry encoded and decoded: of a
// device in the store, and of one that passes by.
func BenchmarkPing(b *testing.B) {
	for name, rssi := range map[string]state.Decimal{"in": -60 * state.One, "passing": -74 * state.One} {
		b.Run(name, func(b *testing.B) {
			ping := shop(b)
			devices := make([]string, 100)
			for i := range devices {
				devices[i] = fmt.Sprintf("d%d", i)
			}
			for i := range 6000 { // a minute
				ping(devices[i%100], rssi)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				ping(devices[i%100], rssi)
			}
		})
	}
}

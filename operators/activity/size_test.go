package activity_test

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// What is kept of a device does not grow with what it hears: neither in a day at one
// place, nor in hundreds of visits.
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
		if _, err := rig.Step(state.Minute); err != nil {
			t.Fatal(err)
		}
	}
	if rows, bytes := kept(); rows != 1 || bytes > 4096 {
		t.Errorf("after 200 visits: %d rows of %d bytes; want 1 of at most 4096", rows, bytes)
	}
}

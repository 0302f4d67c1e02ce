package activity_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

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

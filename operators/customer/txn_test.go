package customer_test

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// The cost of an event does not depend on the length of the history.
func TestCostDoesNotGrowWithHistory(t *testing.T) {
	long := 5_000
	if tier.IsFull() {
		long = 100_000
	}
	rig, err := operatortest.NewRig(planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	tell := func() {
		n++
		at := start - 29*state.Day + state.Time(n)*state.Second
		ids := []event.Identifier{{Type: "loyalty", Value: "1", Authenticated: true}, {Type: "payment_token", Value: "1"}}
		e := &event.ActivityRecorded{Identifiers: ids, Fact: event.Fact{Kind: "product.viewed", Time: at, ID: fmt.Sprint("v", n),
			SKU: fmt.Sprint("S", n%200)}}
		if _, err := rig.Tell("person.told", e, operatortest.Envelope{Time: at}); err != nil {
			t.Fatal(err)
		}
	}
	measure := func(after int) float64 {
		for n < after {
			tell()
		}
		began := processorTime(t)
		allocations := testing.AllocsPerRun(500, tell)
		t.Logf("after %d events: %.0f allocations and %s of a processor an event", after, allocations, (processorTime(t)-began)/501)
		return allocations
	}
	few, many := measure(400), measure(long)
	if many > few*1.1 {
		t.Errorf("after %d events one more takes %.0f allocations; after 400 it took %.0f", long, many, few)
	}
}

// processorTime is what this process has used, whatever else the machine does.
func processorTime(t *testing.T) time.Duration {
	t.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

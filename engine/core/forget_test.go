package core_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

func TestForgottenNumbersGoWithinHours(t *testing.T) {
	const keys = 20 // more than share a row
	for _, test := range []struct {
		name  string
		level uint64
		do    string
		hours int
		want  uint64
	}{
		{"a late record", feature.ErasedBuyers, "forget", 1, 2},
		{"forgotten", feature.ErasedBuyers, "forget", 4, 1},
		{"a failed call", feature.ErasedBuyers, "forget-and-fail", 4, 2},
		{"a released level", feature.ErasedBuyers - 1, "forget", 4, 2},
	} {
		r := newRig(t, 1)
		r.raiseTo(test.level)
		pass := func(hours int) {
			for range hours {
				r.now += state.Hour
				r.apply(0)
			}
		}
		// The brief row expires while the numbers have an hour left. That expiry must not put theirs off.
		r.tell(told{Key: "a"}, told{Key: "a", Do: "others", Deep: keys}, told{Key: "a", Do: "brief"})
		pass(2)
		r.tell(told{Key: "a", Do: test.do})
		pass(test.hours)
		records := r.tell(told{Key: "a"}, told{Key: "a", Do: "others", Deep: keys}).Records
		if len(records) != 1+keys {
			t.Fatalf("%s: %d records; want %d", test.name, len(records), 1+keys)
		}
		for _, record := range records {
			if record.Number != test.want {
				t.Errorf("%s: the number of key %s is %d; want %d", test.name, record.Key, record.Number, test.want)
			}
		}
	}
}

package rfid_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
)

// More try-ons than one call decides are all decided: a day may be replayed at once.
func TestManyTryOns(t *testing.T) {
	rig, err := operatortest.NewRig(plan(t), state.Time(1_780_308_000_000_000))
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	tell := func(name string, e state.Visitable) {
		t.Helper()
		if _, err := rig.Tell(name, e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	tell("reader", &event.Reader{Reader: "RM", Antenna: 1, Location: "S1", Zone: "fitting", Role: event.RoleFitting})
	tell("product", &event.Product{SKU: "SHOE-42", GTIN: "80614141123458"})
	const tags = 2_500
	for n := range tags {
		tell("tag.read", &event.TagRead{EPC: fmt.Sprintf("3034257BF7194E400000%04X", n), Reader: "RM", Antenna: 1})
	}
	if _, err := rig.Step(5 * state.Minute); err != nil {
		t.Fatal(err)
	}
	got, err := rig.Query("fitting", "tried", "S1", &rfid.TallyQuestion{SKU: "SHOE-42"})
	if err != nil {
		t.Fatal(err)
	}
	if tally, ok := got.(*rfid.Tally); !ok || tally.Anonymous != tags {
		t.Errorf("tried on: %+v; want %d times", got, tags)
	}
}

// Try-ons that wait at their tag or at the location when the level is raised are counted once,
// and as soon as before. So are later ones, and those of a tag in a second zone.
func TestTryOnsAcrossUpgrade(t *testing.T) {
	const tags = 40
	want, got := tallyTryOns(t, tags, -1), tallyTryOns(t, tags, tags/2)
	if !slices.Equal(got, want) || got[len(got)-1] != 2*tags-1 {
		t.Errorf("tallies = %v; want %v, up to %d", got, want, 2*tags-1)
	}
}

// tallyTryOns returns the tally after each step of 7 s.
func tallyTryOns(t *testing.T, tags, raiseAt int) (tallies []int64) {
	rig, err := operatortest.NewRigAt(5, 1, plan(t), state.Time(1_780_308_000_000_000))
	check := func(_ *operatortest.Effects, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(nil, err)
	rig.LetIdle()
	for antenna, zone := range []string{"left", "right"} {
		check(rig.Tell("reader", &event.Reader{Reader: "RM", Antenna: int64(1 + antenna), Location: "S1", Zone: zone, Role: event.RoleFitting}, operatortest.Envelope{}))
	}
	check(rig.Tell("product", &event.Product{SKU: "SHOE-42", GTIN: "80614141123458"}, operatortest.Envelope{}))
	for n := range tags + 30 {
		if n == raiseAt {
			check(nil, rig.Raise(6))
		}
		for back := 0; back <= min(n, 3) && n < tags; back++ { // each tag is read four times, in turns left and right
			check(rig.Tell("tag.read", &event.TagRead{EPC: encodeShoe(n - back), Reader: "RM", Antenna: int64(1 + back%2)}, operatortest.Envelope{}))
		}
		check(rig.Step(7 * state.Second))
		got, err := rig.Query("fitting", "tried", "S1", &rfid.TallyQuestion{SKU: "SHOE-42"})
		check(nil, err)
		if tallies = append(tallies, 0); got != nil {
			tallies[n] = got.(*rfid.Tally).Anonymous
		}
	}
	return tallies
}

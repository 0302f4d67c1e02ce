package core_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func TestTimersFireInOrderBeforeMessages(t *testing.T) {
	r := newRig(t, 1)
	r.tell(told{Key: "c", Do: "wake", Deep: 30}, told{Key: "a", Do: "wake", Deep: 20}, told{Key: "b", Do: "wake", Deep: 20})
	if got, want := r.cores[0].NextTimer(), r.now+20; got != want {
		t.Errorf("NextTimer = %d; want %d", got, want)
	}
	r.now += 25
	r.tell(told{Key: "d", Do: "wake", Deep: 0})
	if got := len(r.tally.observed); got != 2 {
		t.Fatalf("fired = %v; want a and b", r.tally.observed)
	}
	r.now += 10
	r.apply(0)
	if got := len(r.tally.observed); got != 4 {
		t.Errorf("fired = %v; want c and d too", r.tally.observed)
	}
	if due := r.cores[0].NextTimer(); due != 0 && due < r.now {
		t.Errorf("NextTimer = %d after all fired at %d", due, r.now)
	}
}

// newLockstepRig returns two groups under the replay clock.
func newLockstepRig(t *testing.T) *rig {
	const groups = 2
	r := newRig(t, groups)
	p, tally := plan(t)
	r.tally = tally
	for g, store := range r.stores {
		reopened, err := store.Reopen(core.Tables(p))
		if err != nil {
			t.Fatal(err)
		}
		r.cores[g], err = core.New(core.Config{Plan: p, Codec: codec.New(), Shards: shards, Group: g, Groups: groups,
			Incarnation: 1, Clock: core.ClockReplay, GroupOf: func(s state.Shard) int { return int(s) % groups }}, reopened)
		if err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func TestGroupsInLockstepStopAtEventTimers(t *testing.T) {
	for _, delay := range []state.Time{0, 5 * state.Second} {
		r := newLockstepRig(t)
		r.tell(told{Key: "a", Do: "settle", Deep: int64(delay)})
		owner := r.groupOf("a")
		r.now += delay
		if got := r.cores[owner].NextTimer(); got != r.now {
			t.Fatalf("delay %d: NextTimer = %d; want %d", delay, got, r.now)
		}
		r.apply(owner)
		if next := r.cores[owner].NextTimer(); len(r.tally.observed) != 1 || next != 0 && next <= r.now {
			t.Errorf("delay %d: fired %v at %d, and NextTimer = %d; want one timer, and none still due",
				delay, r.tally.observed, r.now, next)
		}
	}
}

// holdsLogTime reports whether a key's group needs an entry before log time may move.
func (r *rig) holdsLogTime(key string) bool {
	next := r.cores[r.groupOf(key)].NextTimer()
	return next != 0 && next <= r.now
}

// fireWhileHeld applies the entries that a key's group needs, and calls between after each. It gives up after 2,000.
func (r *rig) fireWhileHeld(key string, between func()) {
	for n := 0; n < 2000 && r.holdsLogTime(key); n++ {
		r.apply(r.groupOf(key))
		between()
	}
}

func TestGroupsInLockstepPassATimerThatSetsItself(t *testing.T) {
	r := newLockstepRig(t)
	r.tell(told{Key: restlessKey, Do: "settle"})
	r.fireWhileHeld(restlessKey, func() {})
	if fired := len(r.tally.observed); fired != 1000 {
		t.Errorf("the timer fired %d times before log time could move; want 1000", fired)
	}
	r.now += state.Second
	if r.apply(r.groupOf(restlessKey)); r.holdsLogTime(restlessKey) {
		t.Error("the timer holds the next log time too")
	}
}

func TestGroupsInLockstepPassATimerThatMessagesKeepSetting(t *testing.T) {
	r := newLockstepRig(t)
	setTimer := func() { r.tell(told{Key: "a", Do: "settle"}) }
	setTimer()
	r.fireWhileHeld("a", setTimer)
	if fired := len(r.tally.observed); fired != 1000 {
		t.Errorf("the timer fired %d times before log time could move; want 1000", fired)
	}
	r.now += state.Second
	r.tell(told{Key: "a"})
	r.now += state.Second
	if setTimer(); !r.holdsLogTime("a") {
		t.Error("an ordinary timer is passed after the endless one has ended")
	}
}

// More timers are due than a step of going live takes. One that is set for at once does not wait behind them either.
func TestNoMessageOvertakesTimers(t *testing.T) {
	const keys = 5000
	r := newRig(t, 1)
	r.raiseTo(core.Level)
	var events []told
	for i := range keys {
		events = append(events, told{Key: fmt.Sprint("a-key-of-some-length-", i), Do: "wake", Deep: int64(state.Minute)})
	}
	r.tell(events...)
	r.now += state.Minute
	out := r.tell(told{Key: "late", Do: "wake"}, told{Key: "late"})
	if got := len(r.tally.observed); got != keys+1 {
		t.Errorf("%d timers have fired; want %d", got, keys+1)
	}
	if len(out.Records) != 1 || out.Records[0].Payload.Value.(*told).Do != "woken" {
		t.Errorf("records = %v; want one that has seen its key woken", out.Records)
	}
}

package core_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// alarm sets and clears timers as it is told.
type alarm struct {
	Told  operators.In[told]
	timer operators.Timer
	rang  []string
	again int64 // how often a timer sets itself anew for at once
}

func (o *alarm) Declare(d *operators.Declaration) {
	o.Told = operators.On(d, "alarm", func(c operators.Context, e *told) error {
		switch e.Do {
		case "set":
			o.timer.Set(c, e.Key, c.LogTime()+state.Time(e.N))
		case "clear":
			o.timer.Clear(c, e.Key)
		case "both":
			o.timer.Set(c, e.Key, c.LogTime()+state.Time(e.N))
			o.timer.Clear(c, e.Key)
		case "fail":
			o.timer.Set(c, e.Key, c.LogTime()+state.Time(e.N))
			return operators.Rejectf("no_good", "told so")
		}
		return nil
	})
	o.timer = operators.OnTimer(d, "alarm", operators.LogClock, func(c operators.Context, id string) error {
		o.rang = append(o.rang, id)
		if o.again > 0 {
			o.again--
			o.timer.Set(c, id, c.LogTime())
		}
		return nil
	})
}

// clock is a rig around an alarm, all of whose events go to one key.
type clock struct {
	t     *testing.T
	core  *core.Core
	store *memstate.Store
	alarm *alarm
	plan  *topology.Plan
	now   state.Time
	index uint64
}

func newClock(t *testing.T) *clock {
	t.Helper()
	b := topology.New("test")
	k := &clock{t: t, alarm: topology.Add(b, "alarm", &alarm{}), now: 1000 * state.Day}
	topology.Command(b, k.alarm.Told, func(*told) string { return "key" })
	var err error
	if k.plan, err = b.Build(); err != nil {
		t.Fatal(err)
	}
	k.store = memstate.New(core.Tables(k.plan), codec.New())
	k.core = newCore(t, k.plan, 0, 1, k.store)
	return k
}

func (k *clock) tell(do, timer string, in state.Time) {
	k.t.Helper()
	k.entry(core.Item{Command: &core.Command{Event: operators.Event{Source: "test", ID: fmt.Sprint(k.index), Type: "alarm", Time: k.now,
		Payload: state.Nested{Value: &told{Do: do, Key: timer, N: int64(in)}}}}})
}

func (k *clock) entry(items ...core.Item) {
	k.t.Helper()
	k.index++
	if out := k.core.Apply(k.index, &core.Entry{Level: k.core.Level(), Time: k.now, Items: items}); out.Halt != nil {
		k.t.Fatalf("halted: %+v", out.Halt)
	}
}

// rings moves the clock on, restarts on the way, and wants these timers to fire.
func (k *clock) rings(in state.Time, want ...string) {
	k.t.Helper()
	s, err := k.store.Reopen(core.Tables(k.plan))
	if err != nil {
		k.t.Fatal(err)
	}
	k.store, k.core = s, newCore(k.t, k.plan, 0, 1, s)
	k.alarm.rang = nil
	k.now += in
	k.entry()
	if !slices.Equal(k.alarm.rang, want) {
		k.t.Errorf("fired = %v; want %v", k.alarm.rang, want)
	}
}

// indexed counts the rows of the timer index.
func (k *clock) indexed() (n int) {
	k.t.Helper()
	v := k.store.View()
	for s := range shards {
		err := v.Rows(state.Shard(s), func(_ state.CellID, t *state.Table, _ string, _ state.Visitable) bool {
			if t.Name == "due" {
				n++
			}
			return true
		})
		if err != nil {
			k.t.Fatal(err)
		}
	}
	return n
}

func TestTimersOfACell(t *testing.T) {
	k := newClock(t)
	// More than a register has room for, in no order.
	const timers = 12
	for i := range timers {
		k.tell("set", fmt.Sprint("t", i), state.Time(1000+(i*5%timers)*10))
	}
	k.tell("set", "t0", 5) // moved
	k.tell("clear", "t1", 0)
	k.tell("clear", "t11", 0)
	k.rings(10, "t0")
	k.tell("set", "t11", 995) // again, where there is room now
	k.rings(1200, "t11", "t5", "t10", "t3", "t8", "t6", "t4", "t9", "t2", "t7")
	k.rings(state.Day)
	if due := k.core.NextTimer(); due == 0 || due < k.now {
		t.Errorf("NextTimer = %v at %v; want that of the ids to be forgotten", due, k.now)
	}
}

// A timer that one call sets and clears never gets into the index, nor does
// one of a call that fails.
func TestTimersThatComeToNothing(t *testing.T) {
	k := newClock(t)
	k.tell("set", "kept", state.Hour)
	before := k.indexed()
	k.tell("both", "gone", 10)
	k.tell("fail", "failed", 10)
	if got := k.indexed(); got != before || before != 1 {
		t.Errorf("%d rows in the index, %d before; want the cell's one", got, before)
	}
	k.rings(20)
	k.rings(state.Hour, "kept")
}

// A person's cell keeps the index row of its expiry while earlier timers come and go, and has none once it is empty.
func TestShortTimersLeaveTheExpiryListed(t *testing.T) {
	k := newClock(t)
	k.entry(core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.Blocks}})
	wantRows := func(want int) {
		t.Helper()
		if got := k.indexed(); got != want {
			t.Errorf("%d rows in the index; want %d", got, want)
		}
		k.inspect()
	}
	k.tell("clear", "none", 0) // its id is remembered
	wantRows(1)
	k.tell("set", "late", state.Hour)
	k.tell("set", "soon", state.Minute)
	wantRows(2)
	k.rings(state.Minute, "soon")
	wantRows(2)
	k.tell("set", "late", state.Hour) // its row comes too early
	k.rings(state.Hour - 1)
	wantRows(2)
	k.rings(1, "late")
	wantRows(1)
	k.tell("set", "last", state.Minute)
	k.rings(7*state.Day, "last") // both rows come at once
	wantRows(0)
}

func (k *clock) inspect() {
	k.t.Helper()
	cfg := core.Config{Plan: k.plan, Codec: codec.New(), Shards: shards, Groups: 1, GroupOf: func(state.Shard) int { return 0 }}
	err := core.Inspect(cfg, k.store.View(), []state.Shard{state.ShardOf("key", shards)}, func(place, what string) { k.t.Errorf("%s: %s", place, what) })
	if err != nil {
		k.t.Fatal(err)
	}
}

// A timer that sets itself for at once fires again in every pass.
func TestTimerSetsItselfForAtOnce(t *testing.T) {
	k := newClock(t)
	k.tell("set", "again", 10)
	k.alarm.again = 2
	k.rings(10, "again")
	k.rings(0, "again")
	k.rings(0, "again")
	k.rings(0)
}

func TestRowsExpire(t *testing.T) {
	r := newRig(t, 1)
	r.tell(told{Key: "a", Do: "brief"})
	rows := func() (n int) {
		v := r.stores[0].View()
		for s := range shards {
			if err := v.Rows(state.Shard(s), func(state.CellID, *state.Table, string, state.Visitable) bool { n++; return true }); err != nil {
				t.Fatal(err)
			}
		}
		return n
	}
	before := rows()
	r.now += 4 * state.Hour
	r.apply(0)
	if got := rows(); got != before-1 {
		t.Errorf("rows = %d; want %d: the brief one is gone", got, before-1)
	}
	r.now += 60 * state.Hour
	r.apply(0)
	r.apply(0)
	if got := r.cores[0].NextTimer(); got != 0 {
		t.Errorf("NextTimer = %v; want none once everything has expired", got)
	}
}

// What was written over a long time must not go in one entry. The released levels and a replay keep their shared times.
func TestRowsExpireAsTheyWereWritten(t *testing.T) {
	const seconds, perSecond, lifetime, never = 100, 2, 2 * state.Hour, -1
	for _, tt := range []struct {
		name    string
		clock   core.Clock
		raiseAt int
		want    int // the most rows that one entry deletes
	}{
		{"staggered", core.ClockWall, 0, perSecond},
		{"raised on the way", core.ClockWall, 10, 10 * perSecond},
		{"released level", core.ClockWall, never, seconds * perSecond},
		{"replay", core.ClockReplay, 0, seconds * perSecond},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t, 1)
			r.raiseTo(feature.SteppedScans - 1)
			r.reopenWith(tt.clock)
			r.now += 333 * state.Millisecond
			written := map[string]state.Time{}
			for second := range seconds {
				if second == tt.raiseAt {
					r.raiseTo(feature.SteppedScans)
				}
				r.now += state.Second
				for i := range perSecond {
					key := fmt.Sprint(second, "-", i)
					r.tell(told{Key: key, Do: "brief"})
					written[key] = r.now
				}
			}
			r.reopenWith(tt.clock)
			most := 0
			for entries := 0; len(written) > 0; entries++ {
				if entries > seconds {
					t.Fatalf("%d rows are left after %d entries", len(written), entries)
				}
				r.now = max(r.now, r.cores[0].NextTimer())
				r.apply(0)
				left, before := r.listBriefKeys(), len(written)
				maps.DeleteFunc(written, func(key string, at state.Time) bool {
					if age := r.now - at; !left[key] && (age < lifetime || age > lifetime+state.ExpiryGrain) {
						t.Errorf("row of %s, written at %s, is deleted at %s", key, at, r.now)
					}
					return !left[key]
				})
				most = max(most, before-len(written))
			}
			if most != tt.want {
				t.Errorf("one entry has deleted %d rows; want %d", most, tt.want)
			}
			if faults := listFaults(t, r.stores[0], 0, 1); len(faults) > 0 {
				t.Errorf("faults %q; want none", faults)
			}
		})
	}
}

// reopenWith restarts a rig of one group under a clock.
func (r *rig) reopenWith(source core.Clock) {
	r.t.Helper()
	p, ta := plan(r.t)
	s, err := r.stores[0].Reopen(core.Tables(p))
	if err != nil {
		r.t.Fatal(err)
	}
	c, err := core.New(core.Config{Plan: p, Codec: codec.New(), Shards: shards, Groups: 1, Incarnation: 1,
		Clock: source, GroupOf: func(state.Shard) int { return 0 }}, s)
	if err != nil {
		r.t.Fatal(err)
	}
	r.cores[0], r.stores[0], r.tally = c, s, ta
}

// listBriefKeys returns the keys of group 0 that have a row in the table "brief".
func (r *rig) listBriefKeys() map[string]bool {
	r.t.Helper()
	keys, v := map[string]bool{}, r.stores[0].View()
	for s := range state.Shard(shards) {
		err := v.Rows(s, func(id state.CellID, t *state.Table, _ string, _ state.Visitable) bool {
			if t.Name == "brief" {
				keys[id.Key] = true
			}
			return true
		})
		if err != nil {
			r.t.Fatal(err)
		}
	}
	return keys
}

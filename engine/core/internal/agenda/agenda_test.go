package agenda

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
)

const groupShard = 4

func listKeys(reminders []Reminder) (keys []string) {
	for _, r := range reminders {
		keys = append(keys, fmt.Sprint(r.Cell, int64(r.Next)))
	}
	slices.Sort(keys)
	return keys
}

// runAgenda adds and takes random reminders, compares what comes with a plain list, and returns the digest after each entry.
func runAgenda(t *testing.T, seed uint64, restarts bool) (digests []state.Digest) {
	store, random := memstate.New(Tables(), codec.New()), rand.New(rand.NewPCG(seed, 0))
	a, now := Load(store, groupShard), state.Day
	drawSpan := func() state.Time {
		return state.Time(random.Int64N(int64([]state.Time{1, state.Second, state.Minute}[random.IntN(3)])))
	}
	var waiting []Reminder
	takeDue := func() {
		isLater := func(r Reminder) bool { return r.Due > now }
		want := listKeys(slices.DeleteFunc(slices.Clone(waiting), isLater))
		waiting = slices.DeleteFunc(waiting, func(r Reminder) bool { return !isLater(r) })
		if got := listKeys(a.TakeDue(nil, now)); !slices.Equal(got, want) {
			t.Fatalf("seed %d: TakeDue(%s) = %q; want %q", seed, now, got, want)
		}
	}
	for index := uint64(1); index < 200; index++ {
		for i := range random.IntN(40) {
			r := Reminder{state.CellID{Shard: 2, Stage: 7, Key: fmt.Sprint(index, "/", i)}, now + drawSpan(), drawSpan()}
			a.Add(r, now)
			waiting = append(waiting, r)
			if random.IntN(10) == 0 {
				now += drawSpan() / 2
				takeDue()
			}
		}
		a.FlushEntry()
		store.Commit(index)
		digests = append(digests, store.Digest(groupShard))
		if restarts {
			a = Load(store, groupShard)
		}
	}
	now += state.Hour
	takeDue()
	if rows := a.cell().Count(tabReminders); rows != 0 {
		t.Errorf("seed %d: %d rows are left; want none", seed, rows)
	}
	return digests
}

func TestRemindersComeOnceAndInTime(t *testing.T) {
	for seed := range uint64(5) {
		if !slices.Equal(runAgenda(t, seed, false), runAgenda(t, seed, true)) {
			t.Errorf("seed %d: the rows depend on restarts", seed)
		}
	}
}

func TestParkedReminderWaits(t *testing.T) {
	a, r := Load(memstate.New(Tables(), codec.New()), groupShard), Reminder{Cell: state.CellID{Key: "k"}, Due: 1}
	a.Park(r)
	if got := a.TakeDue(nil, state.Day); len(got) > 0 {
		t.Errorf("TakeDue() = %v while it is parked; want none", got)
	}
	a.ResumeParked(state.Day)
	if got := a.TakeDue(nil, state.Day); len(got) != 1 || got[0].Cell != r.Cell {
		t.Errorf("TakeDue() = %v after ResumeParked; want %v", got, r.Cell)
	}
}

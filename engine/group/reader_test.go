package group

import (
	"context"
	"errors"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
)

func TestFollowersAnswerStaleQueries(t *testing.T) {
	c := newTrio(t, nil)
	c.addMany("a", 20)
	f := c.follower()
	eventually(t, "the follower has applied", func() bool { return f.AppliedIndex() == c.leader().CommitIndex() })
	_, index, err := f.QueryKey(context.Background(), countertest.Stage, countertest.Query, "a", &countertest.Question{}, connectors.Stale)
	if err != nil || index < 20 {
		t.Errorf("stale Ask on a follower is good for %d, %v; want 20 entries or more", index, err)
	}
	if _, _, err = f.QueryKey(context.Background(), countertest.Stage, countertest.Query, "a", &countertest.Question{}, connectors.Linearizable); !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("linearizable Ask on a follower = %v; want %v", err, connectors.ErrUnavailable)
	}
}

// A read names the index of the entry that it sees, also when that was applied a
// moment ago.
func TestReadNamesWhatItSees(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	defer r.mustEnd()
	r.add("1", "a", 1)
	r.quiet()                   // no other entry may come before the second event
	r.replica.applied.mu.Lock() // entries are applied, and their indexes not noted
	second, failed := r.submit("2", "a", 1)
	answer, index, err := r.QueryKey(context.Background(), countertest.Stage, countertest.Query, "a", &countertest.Question{}, connectors.Stale)
	r.replica.applied.mu.Unlock()
	if failed != nil {
		t.Fatal(failed)
	}
	if err != nil || answer.(*countertest.Total).Sum != 2 || index != second.Index {
		t.Errorf("Ask = %+v at index %d, %v; want 2, at index %d", answer, index, err, second.Index)
	}
}

// A replica that moves to another node stops in order. A read that waits there must hear of it, to be tried elsewhere.
func TestOrderlyStopEndsWaitsForEntries(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	r.add("1", "a", 1)
	ended := make(chan error, 1)
	go func() { ended <- r.AwaitApplied(t.Context(), r.LastApplied()+1000) }()
	r.mustEnd()
	if err := receive(t, "the end of the wait", ended); !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("AwaitApplied on a stopped replica = %v; want %v", err, connectors.ErrUnavailable)
	}
}

// The pages of a list follow each other at once. An entry that has come during one is applied before the next.
func TestEntryPassesBetweenTwoQueries(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	defer r.mustEnd()
	r.add("1", "a", 1)
	r.quiet()
	isEntryDue := func() bool {
		isFree := r.replica.entryDue.TryLock()
		if isFree {
			r.replica.entryDue.Unlock()
		}
		return !isFree
	}
	submitted, wasDue := make(chan error, 1), false
	first, err := r.reader.queryCore(t.Context(), connectors.Stale, func(*core.Core) error {
		go func() {
			_, err := r.submit("2", "a", 1)
			submitted <- err
		}()
		wasDue = within(longest, isEntryDue)
		return nil
	})
	second, secondErr := r.reader.queryCore(t.Context(), connectors.Stale, func(*core.Core) error { return nil })
	if err := errors.Join(err, secondErr, receive(t, "the event's reply", submitted)); err != nil || !wasDue || second <= first {
		t.Errorf("the queries saw the entries %d and %d, %v; want one between them", first, second, err)
	}
}

package group

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

// batcherRig is a follower that has just applied entry 1 as a batch of its own.
type batcherRig struct {
	*batcher
	commit uint64
	leads  bool
}

func newBatcherRig() *batcherRig {
	r := &batcherRig{commit: 1}
	r.batcher = &batcher{every: applyEvery, applied: newAppliedIndex(newFailure(nil)),
		following: func() bool { return !r.leads }, committed: func() uint64 { return r.commit }}
	r.applyEntry(1)
	return r
}

// applyEntry returns how long the entry has waited.
func (r *batcherRig) applyEntry(index uint64) time.Duration {
	began := time.Now()
	r.awaitBatch(index)
	r.applied.advanceTo(index)
	return time.Since(began)
}

func TestOnlyBusyFollowerWaitsForBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBatcherRig()
		expectWait := func(what string, index uint64, want time.Duration) {
			t.Helper()
			if got := r.applyEntry(index); got != want {
				t.Errorf("%s waited %v; want %v", what, got, want)
			}
		}
		r.commit = 3
		expectWait("the first entry of a batch", 2, applyEvery)
		expectWait("the rest of the batch", 3, 0)
		r.commit = 4
		<-time.After(applyEvery / 4)
		expectWait("the next batch", 4, applyEvery*3/4)
		r.commit = 5
		<-time.After(applyEvery)
		expectWait("an entry after a pause", 5, 0)
		r.commit, r.leads = 6, true
		expectWait("a leader's entry", 6, 0)
	})
}

func TestBatchIsAppliedOnceItIsNeeded(t *testing.T) {
	const after = applyEvery / 10
	store := func(l raft.Log) func(*batcherRig) {
		return func(r *batcherRig) { r.noteEntries([]*raft.Log{&l}) }
	}
	for name, tt := range map[string]struct {
		event func(r *batcherRig)
		want  time.Duration
	}{
		"a read":            {func(r *batcherRig) { _ = r.applied.waitFor(context.Background(), 2) }, after},
		"an earlier entry":  {func(r *batcherRig) { r.applied.requestIndex(1) }, applyEvery},
		"another command":   {store(raft.Log{Index: maxUnapplied}), applyEvery},
		"a long queue":      {store(raft.Log{Index: maxUnapplied + 1}), after},
		"a large entry":     {store(raft.Log{Index: 3, Data: make([]byte, backlogBytes)}), after},
		"a new leader":      {store(raft.Log{Index: 3, Type: raft.LogNoop}), after},
		"a barrier":         {store(raft.Log{Index: 3, Type: raft.LogBarrier}), after},
		"a change of peers": {store(raft.Log{Index: 3, Type: raft.LogConfiguration}), after},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newBatcherRig()
			r.commit = 2
			time.AfterFunc(after, func() { tt.event(r) })
			if got := r.applyEntry(2); got != tt.want {
				t.Errorf("with %s, the batch waited %v; want %v", name, got, tt.want)
			}
		})
	}
}

// The followers' next batch is an hour away, so only a request gets an entry applied.
func TestFollowersAcknowledgeReadAndLeadDuringBatch(t *testing.T) {
	c := newTrio(t, func(_ int, cfg *Config) { cfg.applyEvery = time.Hour })
	const entries = 5 * maxUnapplied // more than Raft queues
	c.addMany("a", entries)
	index, err := c.leader().ReadStateIndex()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), longest)
	defer cancel()
	if err := c.follower().AwaitApplied(ctx, index); err != nil {
		t.Fatalf("AwaitApplied on a follower: %v", err)
	}
	c.addMany("b", 3)
	if err := c.follower().TakeSnapshot(); err != nil {
		t.Fatalf("TakeSnapshot on a follower: %v", err)
	}
	c.addMany("c", 3)
	c.kill(c.leader().node)
	answer, _, err := c.leader().QueryKey(ctx, countertest.Stage, countertest.Query, "c",
		&countertest.Question{}, connectors.Linearizable)
	if err != nil || answer.(*countertest.Total).Sum != 3 {
		t.Errorf("the new leader has c = %v, %v; want 3", answer, err)
	}
}

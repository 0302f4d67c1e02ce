package group

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestEarlyResponseCountsOnlyForItsEntries(t *testing.T) {
	all := startTransports(t, [3]uint64{})
	p := openPipeline(t, all[0], all[1])
	expectRequest := func(from, through uint64, success bool) {
		t.Helper()
		got := answerRPC(t, all[1], &raft.AppendEntriesResponse{Term: 2, Success: success})
		if want := appendRequest(2, from, through); !reflect.DeepEqual(got, want) {
			t.Fatalf("follower got %+v; want %+v", got, want)
		}
	}
	replicate := func(from, through uint64) <-chan bool {
		success := make(chan bool, 1)
		go func() {
			_, err := p.AppendEntries(appendRequest(2, from, through), new(raft.AppendEntriesResponse))
			success <- err == nil && (<-p.Consumer()).Response().Success
		}()
		return success
	}
	done := replicate(5, 6)
	expectRequest(5, 6, true)
	<-done

	all[0].sendEarly(appendRequest(3, 7, 7).Entries, 3) // another leader's
	all[0].sendEarly(appendRequest(2, 8, 8).Entries, 3) // behind a gap
	all[0].sendEarly(appendRequest(2, 7, 7).Entries, 3)
	expectRequest(7, 7, true)
	if !<-replicate(7, 7) {
		t.Fatal("entry 7 is not acknowledged by the early response")
	}

	all[0].sendEarly(appendRequest(2, 8, 8).Entries, 3)
	expectRequest(8, 8, true)
	done = replicate(8, 9)
	expectRequest(8, 9, false)
	if <-done || <-replicate(10, 10) {
		t.Error("entries count as replicated after a refusal")
	}
}

func TestFirstCandidateIsNeverSpare(t *testing.T) {
	all := startTransports(t, [3]uint64{})
	first, second := openPipeline(t, all[0], all[1]), openPipeline(t, all[0], all[2])
	second.matched.Store(5)
	for matched, want := range map[uint64]bool{4: false, 5: true, 6: true} {
		first.matched.Store(matched)
		if a, b := first.isSpareFor(matched), second.isSpareFor(5); a || b != want {
			t.Errorf("at %d and 5: spare %v and %v; want false and %v", matched, a, b, want)
		}
	}
}

func TestEntriesAreGatheredOnlyWhileSpareFollowerIsNotNeeded(t *testing.T) {
	const start = 100
	for name, tt := range map[string]struct {
		perInterval, until uint64 // entries that the leader writes, and its last one
		firstUntil         uint64 // the last entry that the first follower acknowledges
		readIn             int    // the interval in which a follower asks for a read index
		want               int    // intervals
	}{
		"steady":           {2, 999, 999, 0, maxGatherIntervals},
		"idle":             {0, 999, 999, 0, 1},
		"idle later":       {2, start + 2, 999, 0, 2},
		"first is slow":    {2, 999, start, 0, 2},
		"request is full":  {16, 999, 999, 0, 2},
		"a follower reads": {2, 999, 999, 3, 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			tr := &transport{members: &configuration{}}
			tr.members.setIfNewer(1, initialConfiguration(firstVoters))
			first, spare := &pipeline{transport: tr, follower: "n2.1"}, &pipeline{transport: tr, follower: "n3.1"}
			tr.pipelines = []*pipeline{first, spare}
			spare.matched.Store(start)
			began := time.Now()
			countIntervals := func() int { return int(time.Since(began) / batchInterval) }
			tr.lastIndex = func() uint64 {
				last := min(start+uint64(countIntervals())*tt.perInterval, tt.until)
				first.matched.Store(min(last, tt.firstUntil))
				if countIntervals() == tt.readIn {
					tr.followerReads.Add(1)
				}
				return last
			}
			spare.gatherEntries()
			if got := countIntervals(); got != tt.want {
				t.Errorf("%s: gathered for %d intervals; want %d", name, got, tt.want)
			}
		})
	}
}

func openPipeline(t *testing.T, from, to *transport) *pipeline {
	p, err := from.AppendEntriesPipeline(raft.ServerID(to.LocalAddr()), to.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	return p.(*pipeline)
}

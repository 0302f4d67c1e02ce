package core

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// runQueue adds, fires and moves random timers under a clock that sometimes goes back, compares
// what fires with a sorted list, and returns the digests after each entry.
func runQueue(t *testing.T, seed uint64, restarts bool) (digests []string) {
	type timer struct {
		due   state.Time
		shard state.Shard
		key   string
		order int64
	}
	c, random := newBareCore(t), rand.New(rand.NewPCG(seed, 0))
	stage, port := &topology.Stage{Name: "stage"}, &operators.TimerPort{ID: 1}
	q, now, frozen, added := loadTimerQueue(c.txn, stage), state.Day, false, int64(0)
	var want []timer
	fireUntil := func(now state.Time) {
		slices.SortStableFunc(want, func(a, b timer) int {
			return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.shard, b.shard), cmp.Compare(a.key, b.key))
		})
		want = slices.DeleteFunc(want, func(w timer) bool {
			if w.due > now || frozen && w.shard == 2 {
				return false
			}
			var got dueTimer
			q.unpackTimer(&got, q.peekDue(now))
			q.dropFirst()
			checkEqual(t, "timer", timer{got.due, got.Shard, got.Key, got.cause.Offset}, w)
			return true
		})
		checkEqual(t, "further timer", q.peekDue(now), nil)
	}
	for index := uint64(1); index < 300; index++ {
		for range random.IntN(30) {
			switch n := random.IntN(100); {
			case n < 80:
				w := timer{now + 1 + state.Time(random.IntN(12))*50*state.Millisecond, state.Shard(2 * random.IntN(2)), fmt.Sprint(random.IntN(3)), added}
				if added++; !frozen || w.shard != 2 {
					m := &Message{Cause: operators.Cause{Offset: w.order, Trace: strings.Repeat("x", random.IntN(2000))}}
					q.addTimer(&effect{from: state.CellID{Shard: w.shard, Key: w.key}, timer: port, number: uint64(w.due)}, m)
					want = append(want, w)
				}
			case n < 97:
				now += state.Time(random.IntN(6)-1) * 50 * state.Millisecond
				fireUntil(now)
			case frozen:
				frozen = false
				q.importShard(2)
			default:
				frozen = true
				q.exportShard(2)
			}
		}
		q.flushEntry()
		c.txn.store.Commit(index)
		c.txn.store.Digests(func(_ uint64, d []state.ShardDigest) { digests = append(digests, fmt.Sprint(d)) })
		if c.txn.beginEntry(index + 1); restarts {
			q = loadTimerQueue(c.txn, stage)
		}
	}
	frozen = false
	q.importShard(2)
	fireUntil(neverDue)
	q.flushEntry()
	checkEqual(t, "rows left", q.cellOf(q.groupShard).Count(tabQueued)+q.cellOf(2).Count(tabQueued), 0)
	return digests
}

func TestQueuedTimersFireOnceAndInOrder(t *testing.T) {
	for seed := range uint64(10) {
		if kept := runQueue(t, seed, false); len(kept) == 0 || !slices.Equal(kept, runQueue(t, seed, true)) {
			t.Errorf("seed %d: the rows depend on restarts", seed)
		}
	}
}

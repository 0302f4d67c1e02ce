package timerqueue

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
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
	const groupShard = 4
	store, random := memstate.New(Tables(), codec.New()), rand.New(rand.NewPCG(seed, 0))
	q, now, frozen, added := Load(store, codec.New(), groupShard, "stage"), state.Day, false, int64(0)
	var want []timer
	fireUntil := func(now state.Time) {
		slices.SortStableFunc(want, func(a, b timer) int {
			return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.shard, b.shard), cmp.Compare(a.key, b.key))
		})
		want = slices.DeleteFunc(want, func(w timer) bool {
			if w.due > now || frozen && w.shard == 2 {
				return false
			}
			got, cause := q.PeekDue(now), operators.Cause{}
			q.Unpack(got, &cause)
			q.DropFirst()
			checkEqual(t, "timer", timer{got.Due, got.Shard, got.Key, cause.Offset}, w)
			return true
		})
		checkEqual(t, "further timer", q.PeekDue(now), nil)
	}
	for index := uint64(1); index < 300; index++ {
		for range random.IntN(30) {
			switch n := random.IntN(100); {
			case n < 80:
				w := timer{now + 1 + state.Time(random.IntN(12))*50*state.Millisecond, state.Shard(2 * random.IntN(2)), fmt.Sprint(random.IntN(3)), added}
				if added++; !frozen || w.shard != 2 {
					cause := &operators.Cause{Offset: w.order, Trace: strings.Repeat("x", random.IntN(2000))}
					checkEqual(t, "error of Add", q.Add(Ref{Due: w.due, Shard: w.shard, Port: 1, Key: w.key}, "", cause, 1, nil), nil)
					want = append(want, w)
				}
			case n < 97:
				now += state.Time(random.IntN(6)-1) * 50 * state.Millisecond
				fireUntil(now)
			case frozen:
				frozen = false
				q.ImportShard(2)
			default:
				frozen = true
				q.ExportShard(2)
			}
		}
		q.FlushEntry()
		store.Commit(index)
		store.Digests(func(_ uint64, d []state.ShardDigest) { digests = append(digests, fmt.Sprint(d)) })
		if restarts {
			q = Load(store, codec.New(), groupShard, "stage")
		}
	}
	frozen = false
	q.ImportShard(2)
	fireUntil(duetime.Max)
	q.FlushEntry()
	checkEqual(t, "rows left", store.Cell(q.cellIn(groupShard)).Count(tabQueued)+store.Cell(q.cellIn(2)).Count(tabQueued), 0)
	return digests
}

func TestQueuedTimersFireOnceAndInOrder(t *testing.T) {
	for seed := range uint64(10) {
		if kept := runQueue(t, seed, false); len(kept) == 0 || !slices.Equal(kept, runQueue(t, seed, true)) {
			t.Errorf("seed %d: the rows depend on restarts", seed)
		}
	}
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v; want %v", what, got, want)
	}
}

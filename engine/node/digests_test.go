package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// wrong is a store that gets one row wrong when it is told to.
type wrong struct {
	group.Store
	plan *topology.Plan
	bad  *atomic.Bool
}

// Commit implements state.Store.
func (w *wrong) Commit(index uint64) {
	if w.bad.CompareAndSwap(true, false) {
		id := state.CellID{Shard: state.ShardOf("a", 16), Stage: w.plan.Stage(countertest.Stage).ID, Key: "a"}
		for _, t := range w.plan.Tables() {
			if row, ok := w.Cell(id).Get(t, "").(*countertest.Total); ok {
				w.Cell(id).Set(t, "", &countertest.Total{Name: row.Name, Sum: row.Sum + 1000}, 0)
			}
		}
	}
	w.Store.Commit(index)
}

// A replica whose state differs from the majority's stops, also if it leads,
// and is replaced.
func TestDigestInTheMinority(t *testing.T) {
	t.Parallel()
	bad := make([]atomic.Bool, 3)
	r := startRig(t, func(i int, cfg *Config) {
		open, plan := cfg.OpenStore, cfg.Plan
		cfg.OpenStore = func(o StoreOptions) (group.Store, error) {
			s, err := open(o)
			if err != nil {
				return nil, err
			}
			return &wrong{Store: s, plan: plan, bad: &bad[i]}, nil
		}
		cfg.DigestEvery = time.Second
	})
	r.submit(0, "first", "a")
	for round, victim := range []int{r.leader(), r.follower()} {
		bad[victim].Store(true)
		n := 0
		healthy := (victim + 1) % 3
		eventually(t, "quarantine", func() bool {
			n++
			r.submit(healthy, fmt.Sprintf("%d-%d", round, n), "b")
			return len(r.quarantine(victim)) == 1
		})
		r.replaced(victim, 2)
		reason, err := os.ReadFile(filepath.Join(r.quarantine(victim)[0], "reason.txt"))
		if err != nil || !strings.Contains(string(reason), "the majority of voters has a different digest") ||
			!strings.Contains(string(reason), fmt.Sprintf("first in shard %d", state.ShardOf("a", 16))) {
			t.Errorf("reason in quarantine = %q, %v; want the digest and shard %d", reason, err, state.ShardOf("a", 16))
		}
		eventually(t, "the right total", func() bool { return r.sum(victim, "a", connectors.Stale) == 1 })
	}
	r.same()
}

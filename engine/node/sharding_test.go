package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

type idleStage struct{}

func (idleStage) Declare(*operators.Declaration) {}

// planTogether is the tally and a stage "idle". The named stages are together, and the input if it is named.
func planTogether(t *testing.T, names ...string) *topology.Plan {
	plan, err := countertest.PlanWith(func(b *topology.Builder) {
		topology.Add(b, "idle", idleStage{})
		for _, name := range names {
			if name == countertest.Input {
				topology.TogetherTopics(b, name)
			} else {
				topology.Together(b, name)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// wantReserved wants all running nodes to tell of so many reserved shards, and to find every name's sum.
func (r *rig) wantReserved(reserved, rounds int) {
	r.t.Helper()
	for i, n := range r.nodes {
		if n == nil {
			continue
		}
		if s, err := n.Status(patient(r.t)); err != nil || s.ReservedShards != reserved {
			r.t.Fatalf("node %d: Status = %d reserved shards, %v; want %d", i+1, s.ReservedShards, err, reserved)
		}
		for name := range loadNames {
			eventually(r.t, "a sum", func() bool { return r.sum(i, fmt.Sprint("name", name), connectors.Linearizable) == int64(rounds) })
		}
	}
}

func (r *rig) crossedGroups(i int) bool {
	return strings.Contains(r.metrics(i), "anabranch_lane_messages_total{")
}

func TestReservedShardsOutliveNodes(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Groups, cfg.Plan = 2, planTogether(t, countertest.Stage, countertest.Input)
	})
	produce(t, r.broker.Addr(), round(0)...)
	r.wantReserved(2, 1)
	if r.crossedGroups(0) {
		t.Error("events took a lane; want each applied in the commit that reads it")
	}
	if err := r.nodes[1].Move(patient(t), 1, 1); err == nil || !strings.Contains(err.Error(), "shards 0 to 1 are reserved shards") {
		t.Errorf("Move of a reserved shard = %v; want it refused", err)
	}
	if code, err := r.nodes[0].mover.TestingRequestMove(patient(t), 1, 1); err != nil || code != core.CodeShardReserved {
		t.Errorf("the group's answer to such a move = %q, %v; want %s", code, err, core.CodeShardReserved)
	}
	if err := r.nodes[1].Move(patient(t), 2, 1); err != nil {
		t.Errorf("Move of the first other shard = %v", err)
	}

	saved := r.save(0)
	for i := range r.nodes {
		r.stop(i)
	}
	r.restore(saved)
	r.startAll()
	r.nodes[0].mustForm()
	r.ready()
	r.wantReserved(2, 1)

	r.stop(2)
	if err := os.RemoveAll(r.cfgs[2].Dir); err != nil {
		t.Fatal(err)
	}
	r.start(2)
	r.ready()
	produce(t, r.broker.Addr(), round(1)...)
	r.wantReserved(2, 2)
	r.same()

	for i := range r.nodes {
		r.stop(i)
	}
	if _, err := Recover(patient(t), r.cfgs[0], RecoverOptions{Survivors: []string{"n1"}, Apply: true}); err != nil {
		t.Fatal(err)
	}
	r.start(0)
	r.ready()
	r.wantReserved(2, 2)
}

func TestEarlierClustersKeepTheirHashing(t *testing.T) {
	t.Parallel()
	together := planTogether(t, countertest.Stage, countertest.Input)
	for name, earlier := range map[string]func(*Config){
		"earlier level": func(cfg *Config) { cfg.Plan, cfg.MaxLevel = together, feature.ReservedShards-1 },
		"earlier plan":  func(*Config) {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, 1, func(_ int, cfg *Config) { cfg.Groups = 2; earlier(cfg) })
			r.start(0)
			r.ready()
			produce(t, r.broker.Addr(), round(0)...)
			r.wantReserved(0, 1)
			if !r.crossedGroups(0) {
				t.Error("no event was counted on a lane; want some")
			}
			r.stop(0)
			r.cfgs[0].Plan, r.cfgs[0].MaxLevel = together, 0
			r.start(0)
			r.ready()
			r.wantReserved(0, 1)
			saved := r.save(0)
			r.stop(0)
			r.restore(saved)
			r.start(0)
			r.ready()
			r.wantReserved(0, 1)
		})
	}
}

func TestWhatIsTogetherDoesNotChangeUnderRows(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) { cfg.Plan = planTogether(t, countertest.Stage, countertest.Input) })
	r.start(0)
	r.ready()
	produce(t, r.broker.Addr(), round(0)...)
	r.wantReserved(2, 1)
	r.stop(0)
	cfg := r.cfgs[0]
	wantRefused := func(want string, together ...string) {
		t.Helper()
		cfg.Plan = planTogether(t, together...)
		n, err := Open(cfg)
		if err == nil {
			err = errors.Join(errors.New("opened"), n.Close())
		}
		if !strings.Contains(err.Error(), want) || together != nil && !errors.Is(err, group.ErrTopologyChanged) {
			t.Errorf("Open with %v together = %v; want %s", together, err, want)
		}
	}
	wantRefused("this build's topology tally passes no stages")
	wantRefused(`stage "idle" is on the reserved shards, unlike in the stored state`, "idle", countertest.Stage, countertest.Input)
	if err := os.Remove(filepath.Join(cfg.Dir, "group-0", "topology.json")); err != nil { // as after a restore
		t.Fatal(err)
	}
	wantRefused(`input "numbers" is outside the reserved shards, unlike`, countertest.Stage)
	wantRefused(`stage "tally" is outside the reserved shards, unlike`, "idle", countertest.Input)

	r.cfgs[0].Plan = planTogether(t, "idle", countertest.Stage, countertest.Input) // a new stage, as far as the state tells
	r.start(0)
	r.ready()
	r.wantReserved(2, 1)
}

// The first release's command leaves the origin out of a manifest.
func TestBackupThatHidesItsReservedShardsIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) { cfg.Plan = planTogether(t, countertest.Stage, countertest.Input) })
	r.start(0)
	r.ready()
	produce(t, r.broker.Addr(), round(0)...)
	r.wantReserved(2, 1)
	cfg := r.cfgs[0]
	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	options := readRestoreOptions(t, cfg, r.save(0))
	options.Origin = ""
	if err := Restore(patient(t), cfg, options); err == nil || !strings.Contains(err.Error(), "but does not record how many") {
		t.Errorf("Restore = %v; want it refused", err)
	}
}

func TestFounderWithoutStagesTogetherIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t, 2, nil)
	r.cfgs[0].Plan = planTogether(t, countertest.Stage)
	r.startAll()
	eventually(t, "a refusal", func() bool {
		err := r.nodes[0].Init(patient(t))
		if err == nil {
			t.Fatal("Init = nil; want it refused")
		}
		return strings.Contains(err.Error(), "node n2 does not fit the cluster: 2 shards are reserved")
	})
}

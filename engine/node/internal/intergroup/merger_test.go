package intergroup

import (
	"testing"
	"time"

	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

func TestMergeWaitsForAllGroups(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	dir, changes := nodetest.OpenMember(t, cfg), wait.NewNotifier()
	placements, replicas := replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups), replica.NewSet(cfg, dir)
	router := rpc.NewRouter(cfg, dir, changes, roster.NewGate(), placements, replicas, roster.NewPeers(cfg, dir, changes, placements, replicas), rpc.NewTransport(cfg, dir, replicas))
	if answers := NewMerger(cfg, replicas, router).advanceGroups(t.Context(), 7); answers != nil {
		t.Errorf("advanceGroups(7) = %+v; want no answers without a leader", answers)
	}
}

func TestLimitRisesAfterTwoEqualRounds(t *testing.T) {
	const limit = 7
	other := advanceAnswer{Leadership: 1, Exchanges: 5, Head: 20, Known: true, Quiet: true}
	quiet := []advanceAnswer{other, {Leadership: 1, Exchanges: 5, Head: 12, Known: true, Quiet: true}}
	sent := []advanceAnswer{other, {Leadership: 1, Exchanges: 6, Head: 9, Known: true, Quiet: true}}
	elected := []advanceAnswer{other, {Leadership: 2, Exchanges: 5, Head: 12, Known: true, Quiet: true}}
	busy := []advanceAnswer{other, {Leadership: 1, Exchanges: 5, Head: 12, Known: true}}
	unknown := []advanceAnswer{other, {Leadership: 1, Exchanges: 5}}
	for name, c := range map[string]struct {
		rounds [][]advanceAnswer
		next   state.Time
		pause  time.Duration
	}{
		"quiet twice":         {[][]advanceAnswer{quiet, quiet}, 12, 0},
		"exchange in between": {[][]advanceAnswer{quiet, sent, sent}, 9, 0},
		"another leader":      {[][]advanceAnswer{quiet, elected, elected}, 12, 0},
		"busy again":          {[][]advanceAnswer{quiet, busy}, limit, mergePause},
		"a head is missing":   {[][]advanceAnswer{unknown}, limit, mergeIdle},
		"no answer":           {[][]advanceAnswer{quiet, nil}, limit, mergeIdle},
	} {
		t.Run(name, func(t *testing.T) {
			asked := 0
			next, pause := new(mergeRounds).findNextLimit(limit, func() []advanceAnswer {
				if asked++; asked > len(c.rounds) {
					t.Fatalf("more than %d rounds", len(c.rounds))
				}
				return c.rounds[asked-1]
			})
			if next != c.next || pause != c.pause || asked != len(c.rounds) {
				t.Errorf("findNextLimit = %d, %v after %d rounds; want %d, %v after %d", next, pause, asked, c.next, c.pause, len(c.rounds))
			}
		})
	}
}

func TestStepWithoutExchangeTakesOneRound(t *testing.T) {
	var rounds mergeRounds
	limit := state.Time(0)
	for _, step := range []struct {
		exchanges  uint64
		head       state.Time
		wantRounds int
	}{{0, 10, 2}, {0, 11, 1}, {0, 12, 1}, {1, 13, 2}, {1, 14, 1}} {
		asked := 0
		limit, _ = rounds.findNextLimit(limit, func() []advanceAnswer {
			asked++
			return []advanceAnswer{
				{Leadership: 1, Head: 20, Known: true, Quiet: true},
				{Leadership: 1, Exchanges: step.exchanges, Head: step.head, Known: true, Quiet: true},
			}
		})
		if limit != step.head || asked != step.wantRounds {
			t.Errorf("limit = %d after %d rounds; want %d after %d", limit, asked, step.head, step.wantRounds)
		}
	}
}

package core_test

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// coldStore asks for hints, and keeps their keys.
type coldStore struct {
	state.Store
	named []string
}

func (s *coldStore) HasColdRows() bool { return true }

func (s *coldStore) Prefetch(ids []state.CellID, _ state.Time) {
	for _, id := range ids {
		s.named = append(s.named, id.Key)
	}
}

func TestCellsAreNamedBeforeTheyAreOpened(t *testing.T) {
	hinted, plain := newRig(t, 1), newRig(t, 1)
	p, _ := plan(t)
	store := &coldStore{Store: hinted.stores[0]}
	hinted.cores[0] = newCore(t, p, 0, 1, store)
	step := func(after state.Time, events []told, want ...string) {
		t.Helper()
		store.named = nil
		for _, r := range []*rig{hinted, plain} {
			r.now += after
			r.tell(events...)
		}
		if slices.Sort(store.named); !slices.Equal(store.named, want) {
			t.Errorf("named = %q; want %q", store.named, want)
		}
		for shard := range state.Shard(shards + 1) {
			got, _ := hinted.stores[0].View().Digest(shard)
			if want, _ := plain.stores[0].View().Digest(shard); got != want {
				t.Errorf("digest of shard %d = %s; want %s as without hints", shard, got, want)
			}
		}
	}
	second := int64(state.Second)
	step(0, []told{
		{Key: "soon", Do: "wake", Deep: 5 * second}, {Key: "agenda", Do: "wake", Deep: 60 * second},
		{Key: "index", Do: "drop-wake", Deep: 90 * second}, {Key: "expiry", Do: "brief"},
	}, "agenda", "expiry", "index", "soon")
	step(state.Second, []told{{Key: "alone"}})
	step(3*state.Second, nil, "soon")
	step(2*state.Second, nil)
	step(53*state.Second, nil, "agenda")
	step(state.Second/2, nil)
	step(29*state.Second, nil, "index")
	step(3*state.Second, nil)
	step(4*state.Hour, nil, "expiry")

	store.named = nil
	port := uint64(p.Input("told").Port.ID)
	hinted.apply(0, core.Item{Lane: &core.Lane{Messages: []core.Message{{Port: port, Key: "a"}, {Port: port, Key: "b"}}}})
	if want := []string{"a", "b"}; !slices.Equal(store.named, want) {
		t.Errorf("named for a lane = %q; want %q", store.named, want)
	}
}

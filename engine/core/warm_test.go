package core_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// cachingStore keeps the keys of the cells that it is asked to warm.
type cachingStore struct {
	state.Store
	warmed []string
}

func (s *cachingStore) Warm(ids []state.CellID) {
	for _, id := range ids {
		s.warmed = append(s.warmed, id.Key)
	}
}

// ForecastKeys is wrong, as a forecast may be.
func (o *tally) ForecastKeys(e state.Visitable, name func(*operators.OutPort, string)) {
	switch e.(*told).Key {
	case "k03":
		name(o.Ask.OutPort, "") // no valid key
	case "k17":
		name(o.Ask.OutPort, "forecast")
	}
}

func TestWarmingChangesNoResult(t *testing.T) {
	warmed, plain := newRig(t, 1), newRig(t, 1)
	p, _ := plan(t)
	store := &cachingStore{Store: warmed.stores[0]}
	warmed.cores[0] = newCore(t, p, 0, 1, store)
	events, want := []told{{Key: "invalid\x00"}}, []string{"", "forecast"}
	for n := range 40 {
		key := fmt.Sprintf("k%02d", n)
		events, want = append(events, told{Key: key, N: 1}), append(want, key)
	}

	got, expected := warmed.tell(slices.Clone(events)...), plain.tell(events...)
	if len(got.Records) != len(expected.Records) {
		t.Errorf("%d records; want %d as without hints", len(got.Records), len(expected.Records))
	}
	slices.Sort(store.warmed)
	if !slices.Equal(store.warmed, want) {
		t.Errorf("warmed = %q; want %q", store.warmed, want)
	}
	for shard := range state.Shard(shards + 1) {
		got, _ := warmed.stores[0].View().Digest(shard)
		if want, _ := plain.stores[0].View().Digest(shard); got != want {
			t.Errorf("digest of shard %d = %s; want %s as without hints", shard, got, want)
		}
	}

	store.warmed = nil
	warmed.tell(told{Key: "alone"})
	if store.warmed != nil {
		t.Errorf("warmed for a single event = %q; want none", store.warmed)
	}
}

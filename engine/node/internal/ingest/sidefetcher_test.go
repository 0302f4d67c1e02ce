package ingest

import (
	"maps"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
)

func TestSideFetcherConnectsOnce(t *testing.T) {
	connects := 0
	sf := &SideFetcher{cfg: &config.Config{NewFetcher: func() (connectors.Fetcher, error) {
		connects++
		return &notes{}, nil
	}}}
	for range 2 {
		if err := sf.withFetcher(func(connectors.Fetcher) error { return nil }); err != nil || connects != 1 {
			t.Errorf("withFetcher() = %v after %d connects; want nil after 1", err, connects)
		}
	}
}

func TestIdleOffsetsAreCommittedAgain(t *testing.T) {
	var committed committedOffsets
	idle, busy := connectors.PartitionID{Topic: "idle"}, connectors.PartitionID{Topic: "busy"}
	commits := map[connectors.PartitionID]int{}
	for hour := range int64(48) {
		next := map[connectors.PartitionID]int64{idle: 0, busy: hour}
		committed.dropUnchanged(next, time.Unix(hour*3600, 0))
		maps.Copy(committed.offsets, next)
		for id := range next {
			commits[id]++
		}
	}
	if commits[idle] != 4 || commits[busy] != 48 {
		t.Errorf("commits in two days = %v; want 4 of idle and 48 of busy", commits)
	}
}

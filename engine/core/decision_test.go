package core

import (
	"fmt"
	"testing"

	"anabranch.dev/state"
)

func TestNumbersArePerTopicAndKey(t *testing.T) {
	c, ids := newBareCore(t), map[string]bool{}
	meta := c.timers.openMeta(state.CellID{Shard: 2, Key: "own"})
	for round := range uint64(2) {
		for _, r := range [][2]string{{"a", "own"}, {"b", "own"}, {"a", "other"}, {"b", "other"}} {
			number, id := c.decisions.numberRecord(meta, "stage", r[0], r[1])
			checkEqual(t, fmt.Sprint("number of ", r), number, round+1)
			ids[id] = true
		}
	}
	checkEqual(t, "distinct ids", len(ids), 8)
}

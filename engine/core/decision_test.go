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

// Numbers go on when a key moves from a row of its own into the list, and when the list is full.
func TestNumbersOfManyKeys(t *testing.T) {
	c := newBareCore(t)
	meta := c.timers.openMeta(state.CellID{Shard: 2, Key: "own"})
	for round := range uint64(3) {
		c.txn.inBlocks = round > 0
		for k := range maxListedNumbers + 4 {
			number, _ := c.decisions.numberRecord(meta, "stage", "a", fmt.Sprint("k", k))
			checkEqual(t, fmt.Sprint("number of key ", k), number, round+1)
		}
	}
	checkEqual(t, "rows of their own", meta.cell.Count(tabNumber), 4)
	c.txn.logTime += numberLifetime + state.Day
	number, _ := c.decisions.numberRecord(meta, "stage", "a", "k0")
	checkEqual(t, "number after its lifetime", number, 1)
}

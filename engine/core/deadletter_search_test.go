package core

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// newSearchingCore returns a core at the newest level, whose shards 0 and 2 and group shard have a letter for each key.
func newSearchingCore(t *testing.T, keys ...string) (*Core, []*operators.DeadLetter) {
	c := newBareCore(t)
	c.level.raiseTo(Level)
	c.txn.setWriteLevel(Level)
	c.txn.logTime = state.Hour
	var letters []*operators.DeadLetter
	for i, key := range keys {
		letters = append(letters, &operators.DeadLetter{Key: key})
		c.deadLetters.addLetter(state.Shard(i%3*2), letters[i], nil)
	}
	return c, letters
}

// takeSearchStep ends the open entry, applies one without items when the next step is due, and opens another.
func takeSearchStep(t *testing.T, c *Core) *Output {
	t.Helper()
	c.commitEntry()
	out := c.Apply(c.txn.index+1, &Entry{Level: Level, Time: c.NextTimer()})
	if out.Halt != nil {
		t.Fatalf("halted: %+v", out.Halt)
	}
	c.txn.out = &Output{}
	c.txn.beginEntry(c.txn.index + 1)
	return out
}

func isKept(c *Core, l *operators.DeadLetter) bool {
	shard, _ := DeadLetterShard(l.ID)
	return c.deadLetters.findLetter(shard, l.ID) != nil
}

// Names arrive before and during rounds, more than one round takes, and the core starts again in between.
func TestSearchDeletesExactlyTheLettersOfErasedNames(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	nameOf := func(person int) string { return fmt.Sprint("<", strings.Repeat("x", person%3), person, ">") }
	people, keys := make([]int, 20*stepLetters), make([]string, 20*stepLetters)
	for i := range people {
		people[i] = random.IntN(4 * maxRoundNames)
		keys[i] = "about " + nameOf(people[i]) + " and more"
	}
	c, letters := newSearchingCore(t, keys...)
	erased := map[int]bool{}
	erase := func(count int) {
		for range count {
			person := random.IntN(4 * maxRoundNames)
			erased[person] = true
			c.erasures.recordErasure(nameOf(person))
		}
	}
	erase(maxRoundNames + 100)
	for step := 0; c.HasUnfinishedErasure(); step++ {
		out := takeSearchStep(t, c)
		if most := 2*stepLetters + 1 + maxRoundNames; out.Peak.Rows > most {
			t.Fatalf("step %d caused %s; want at most %d rows", step, out.Peak.Work, most)
		}
		if step < 30 {
			erase(5)
		}
		if step%7 == 0 {
			c.loadParts()
		}
	}
	for i, l := range letters {
		checkEqual(t, keys[i]+" is kept", isKept(c, l), !erased[people[i]])
	}
	checkEqual(t, "names left", c.txn.groupCell.Count(tabSoughtName)+c.txn.groupCell.Count(tabSearchHead), 0)
	checkEqual(t, "next step", c.NextTimer(), 0)
	checkEqual(t, "entry to sweep up to", c.erasures.last.Index, c.txn.index-1)
}

func TestRepeatedNameWaitsOnce(t *testing.T) {
	c, _ := newSearchingCore(t, slices.Repeat([]string{"bob"}, 2*stepLetters)...)
	for range 3 {
		c.erasures.recordErasure("alice")
	}
	checkEqual(t, "names before the round", c.erasures.search.head.Last, 1)
	takeSearchStep(t, c)
	c.erasures.recordErasure("alice")
	checkEqual(t, "names after its first step", c.erasures.search.head.Last, 2)
}

func TestSearchStepEndsAtLargeLetters(t *testing.T) {
	large := "alice" + strings.Repeat("x", stepLetterBytes)
	c, _ := newSearchingCore(t, large, large, large)
	c.erasures.recordErasure("alice")
	takeSearchStep(t, c)
	checkEqual(t, "letters after one step", c.deadLetters.count, 2)
}

func TestFrozenShardWaitsForTheSearch(t *testing.T) {
	c, _ := newSearchingCore(t, "alice", "bob")
	c.outbox.closeBlock()
	c.outbox.applyAck(&Ack{Shard: 0, Through: 1})
	checkEqual(t, "code of the move", c.mover.freezeShard(&Control{Shard: 0, Group: 1}), "")
	checkEqual(t, "drained before the erasure", c.mover.describeMove(0).Drained, true)
	c.erasures.recordErasure("alice")
	checkEqual(t, "drained during the search", c.mover.describeMove(0).Drained, false)
	takeSearchStep(t, c)
	checkEqual(t, "drained after the search", c.mover.describeMove(0).Drained, true)
	checkEqual(t, "letters of the frozen shard", c.deadLetters.readHead(0).Count, 0)
}

func TestSearchedShardIsNotFrozen(t *testing.T) {
	c, _ := newSearchingCore(t, "alice")
	c.erasures.recordErasure("alice")
	checkEqual(t, "code for the shard with letters", c.mover.freezeShard(&Control{Shard: 0, Group: 1}), CodeErasureRunning)
	checkEqual(t, "code for a shard without", c.mover.freezeShard(&Control{Shard: 2, Group: 1}), "")
}

func TestSearchGoesOnAfterARewind(t *testing.T) {
	c, _ := newSearchingCore(t, "alice")
	c.erasures.recordErasure("alice")
	c.erasures.rewindTo(state.Minute)
	checkEqual(t, "next step", c.erasures.search.nextDue(), state.Minute)
}

func TestRegroupingKeepsTheNamesOfASearch(t *testing.T) {
	old, _ := newSearchingCore(t, "alice")
	old.erasures.recordErasure("alice")
	var r Regrouping
	if err := r.AddGroup(old); err != nil {
		t.Fatal(err)
	}
	heir, letters := newSearchingCore(t, "alice", "bob")
	r.mergeErasures(heir.erasures)
	takeSearchStep(t, heir)
	checkEqual(t, "her letter is kept", isKept(heir, letters[0]), false)
	checkEqual(t, "his letter is kept", isKept(heir, letters[1]), true)
}

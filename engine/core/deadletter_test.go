package core

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

func TestOldestDeadLetterMakesRoom(t *testing.T) {
	c, letters := newBareCore(t), make([]operators.DeadLetter, maxDeadLetters+1)
	for i := range letters {
		c.deadLetters.addLetter(0, &letters[i], nil)
	}
	checkEqual(t, "cached count", c.deadLetters.count, maxDeadLetters)
	checkEqual(t, "head", c.deadLetters.readHead(0), deadLetterHead{maxDeadLetters + 2, maxDeadLetters})
	checkEqual(t, "oldest", c.deadLetters.findLetter(0, letters[0].ID), nil)
	checkEqual(t, "reports", len(c.txn.out.Records), len(letters))
}

func TestFloodEvictsItsOwnKind(t *testing.T) {
	c := newBareCore(t)
	c.txn.setWriteLevel(feature.DeadLetterTriage)
	rare := []operators.DeadLetter{{Code: "ship_exceeds"}, {Code: "missing_field", Type: "order.placed"}}
	for i := range rare {
		c.deadLetters.addLetter(0, &rare[i], nil)
	}
	flood := make([]operators.DeadLetter, maxDeadLetters+evictedAtOnce-len(rare))
	for i := range flood {
		flood[i] = operators.DeadLetter{Code: "missing_field", Type: "product.viewed"}
		c.deadLetters.addLetter(0, &flood[i], nil)
	}
	for _, l := range append(rare, flood[evictedAtOnce]) {
		checkEqual(t, l.ID+" is kept", c.deadLetters.findLetter(0, l.ID) != nil, true)
	}
	checkEqual(t, "oldest of the flood", c.deadLetters.findLetter(0, flood[0].ID), nil)
	checkEqual(t, "cached count", c.deadLetters.count, maxDeadLetters)
	checkEqual(t, "stored count", c.deadLetters.readHead(0).Count, maxDeadLetters)
}

// The rare letters are the oldest. The flood goes on after a restart, and then gives way to another rare letter.
func TestLetterInFullShardReadsNoOthers(t *testing.T) {
	c, _ := newSearchingCore(t)
	add := func(code, eventType string) (l *operators.DeadLetter, rows int) {
		l = &operators.DeadLetter{Code: code, Type: eventType}
		c.txn.beginMessage()
		c.deadLetters.addLetter(0, l, nil)
		return l, c.txn.meter.Current.Rows
	}
	var rare, flood []*operators.DeadLetter
	for i := range 300 {
		l, _ := add([]string{"ship_exceeds", "missing_field"}[i%2], fmt.Sprint("type ", i%7))
		rare = append(rare, l)
	}
	const restartAt = 2 * maxDeadLetters
	for i := range restartAt + 10 {
		if i == restartAt {
			c.commitEntry()
			c.txn.beginEntry(2)
			c.loadParts()
		}
		l, rows := add("missing_field", "product.viewed")
		if rows > 1 && i != restartAt {
			t.Fatalf("letter %d caused %d rows; want at most 1", i, rows)
		}
		flood = append(flood, l)
	}
	last, _ := add("late", "order.placed")
	rare = append(rare, last)
	for _, l := range rare {
		checkEqual(t, l.ID+" is kept", isKept(c, l), true)
	}
	evicted := len(rare) + len(flood) - maxDeadLetters
	checkEqual(t, "last evicted letter is kept", isKept(c, flood[evicted-1]), false)
	checkEqual(t, "the next is kept", isKept(c, flood[evicted]), true)
	checkEqual(t, "forgotten", c.txn.out.Forgotten[0], Forgotten{"dead_letters", evicted})
}

func TestDetailShowsNobody(t *testing.T) {
	err := operators.Rejectf("no_good", "%d of %s at %q: %q %s %v", 3, "A-1", operators.Public("Room 1"),
		"someone@example.org", "phone:0123456789abcdef0123456789abcdef", t)
	for level, want := range map[uint64]string{feature.DeadLetterTriage - 1: "", feature.DeadLetterTriage: `3 of A-1 at "Room 1": (hidden) (hidden) (hidden)`} {
		c, l := newBareCore(t), &operators.DeadLetter{}
		c.txn.setWriteLevel(level)
		c.deadLetters.addDetail(l, err)
		checkEqual(t, "detail", findDetail(l.Fields), want)
	}
}

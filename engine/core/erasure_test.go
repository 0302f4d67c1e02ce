package core

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state/memstate"
)

func TestErasureDeletesDeadLettersOfThePerson(t *testing.T) {
	c, erased := newBareCore(t), &operators.DeadLetter{Key: "alice"}
	c.deadLetters.addLetter(2, erased, nil)
	c.deadLetters.addLetter(2, &operators.DeadLetter{Key: "bob"}, nil)
	c.erasures.recordErasure("alice")
	c.loadParts()
	checkEqual(t, "last erasure", c.erasures.last.Index, 1)
	checkEqual(t, "their dead letter", c.deadLetters.findLetter(2, erased.ID), nil)
	checkEqual(t, "dead letters left", c.deadLetters.count, 1)
}

func TestTimerOfErasedPersonLosesItsID(t *testing.T) {
	c, _ := newSearchingCore(t)
	c.erasures.recordErasure("alice")
	c.dispatcher.failTimer(0, &Message{Port: 1, Key: "home"}, "card:alice", &operators.Rejection{Code: operators.CodeSkipped})
	l := c.deadLetters.findLetter(0, "dl-0000-000000000001")
	if l.Key != "" || l.Port != 0 || len(l.Fields) > 0 || l.Code != operators.CodeSkipped {
		t.Errorf("the letter is %+v; want its code, and no key, port or field", l)
	}
}

func TestRegroupingKeepsErasedNames(t *testing.T) {
	old, _ := newSearchingCore(t)
	old.erasures.recordErasure("alice")
	old.commitEntry()
	rows := old.txn.store.(*memstate.Store).View()
	defer rows.Close()
	heir, _ := newSearchingCore(t)
	if err := (&dealer{txn: heir.txn}).copyBroadcasts(rows, old.txn.groupShard); err != nil {
		t.Fatal(err)
	}
	l := &operators.DeadLetter{Key: "alice"}
	heir.deadLetters.addLetter(0, l, nil)
	checkEqual(t, "key of a later letter", l.Key, "")
}

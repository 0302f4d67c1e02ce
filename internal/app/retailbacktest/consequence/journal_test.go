package consequence

import "testing"

func TestJournalDropsNotesAtTheSecondSweep(t *testing.T) {
	var j journal[int]
	isAny := func(*int) bool { return true }
	j.addNote("kept", new(1))
	j.addNote("dropped", new(2))
	j.sweepNotes()
	j.addNote("kept", new(3))
	j.sweepNotes()
	if note := j.takeNote("kept", isAny); note == nil || *note != 3 || len(j.byKey) > 0 {
		t.Errorf("takeNote = %v, and leaves %v; want the note 3, and nothing left", note, j.byKey)
	}
}

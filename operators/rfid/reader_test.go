package rfid_test

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
)

func TestReaderClockIsCorrected(t *testing.T) {
	s := openShop(t)
	skews := []state.Time{-state.Hour, state.Day, -state.Minute, state.Hour - opening, 0}
	for i, skew := range skews {
		for range 40 {
			s.passTime(event.Epoch)
			s.sendEvent("tags.read", makeBatch("front", s.Now()+skew, listShoes(i, 9)...))
			s.sendEvent("tags.read", makeBatch("door", s.Now()+skew, palletTag))
		}
		s.checkCounts(counts{"front": int64(9 - i)})
		if got := s.passed[len(s.passed)-1].Time; got != s.Now() {
			t.Errorf("skew %d: passed at %s; want %s", skew, got, s.Now())
		}
	}
	if s.changes != len(skews) {
		t.Errorf("%d changes; want %d", s.changes, len(skews))
	}
}

func TestResentAndBufferedBatchesKeepTheirTime(t *testing.T) {
	s := openShop(t)
	for range 20 {
		s.sendEvent("tags.read", makeBatch("door", opening, encodeShoe(0)))
		s.passTime(event.Epoch)
	}
	s.sendEvent("tags.read", makeBatch("door", opening+5*state.Second, encodeShoe(1)))
	if len(s.passed) != 2 || s.passed[1].Time != opening+5*state.Second {
		t.Errorf("passed = %+v; want two, the second 5 s after opening", s.passed)
	}
}

func TestUnknownReaderGivesOneLetter(t *testing.T) {
	s := openShop(t)
	for n := range 300 {
		s.sendEvent("tag.read", &event.TagRead{EPC: encodeShoe(n % 5), Reader: "new", Antenna: 1})
		s.readTags(1, "new", encodeShoe(5))
	}
	if len(s.letters) != 1 || s.letters[0].Code != rfid.CodeReaderUnknown {
		t.Fatalf("%d dead letters; want one for the reader", len(s.letters))
	}
	redriven := s.letters[0]
	s.letters = nil
	s.sendEvent("reader", &event.Reader{Reader: "new", Antenna: 1, Location: "S1", Zone: "aisle"})
	s.sendEvent(redriven.Type, &rfid.AntennaMissed{Reader: redriven.Key, Antenna: 1})
	s.passTime(state.Second / 100) // they are released in steps
	s.checkCounts(counts{"aisle": 6})
}

func TestLateDescriptionAppliesParkedReads(t *testing.T) {
	s := openShop(t)
	batch := makeBatch("new", s.Now(), listShoes(0, 5)...)
	batch.Reads[0].Antenna, batch.Reads[1].Antenna = 9, 2 // nobody describes 9
	s.sendEvent("tags.read", batch)
	s.passTime(state.Hour)
	s.sendEvent("reader", &event.Reader{Reader: "new", Antenna: 1, Location: "S1", Zone: "aisle"})
	s.sendEvent("reader", &event.Reader{Reader: "new", Antenna: 2, Location: "S1", Zone: "side", Role: event.RoleExit})
	s.passTime(2 * state.Minute)
	s.checkCounts(counts{"aisle": 3})
	if len(s.letters) != 1 || len(s.passed) != 0 {
		t.Errorf("%d dead letters and %d passages; want 1 and 0", len(s.letters), len(s.passed))
	}
	s.letters = nil
}

func TestHandheldNeedsNoReferenceData(t *testing.T) {
	s := openShop(t)
	s.sendEvent("tag.marked", &event.TagMarked{Sold: true, Time: s.Now()})
	s.readTags(1, "hand", encodeShoe(0), encodeShoe(1), caseTag, palletTag) // it overtakes the start
	s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "C1", From: opening})
	s.readTags(1, "hand", "TAG-17")
	s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "C1", From: opening, Until: opening + state.Second})
	s.readTags(5, "hand", encodeShoe(2))
	named := makeBatch("other", 0, encodeShoe(3))
	named.Session, named.Zone = "C2", "cellar"
	s.sendEvent("tags.read", named)
	got := ""
	for _, e := range s.counted {
		got += e.Session + " " + e.Tag.EPC + e.LeftOut + ";"
	}
	if want := "C1 (01)80614141123458(21)0sold;C1 (01)80614141123458(21)1;C1 (01)80614141123458(21)9000000packaging;" +
		"C1 (00)106141412345678908packaging;C1 TAG-17;C2 (01)80614141123458(21)3;"; got != want {
		t.Errorf("counted %s; want %s", got, want)
	}
	s.checkStatus(encodeShoe(3), "cellar", false)
	s.checkCounts(nil)
}

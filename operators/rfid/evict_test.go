package rfid_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/stores"
)

func TestCrowdCostsTryOnsNoMore(t *testing.T) {
	plan := storytest.CutPlan(t, &stores.Feature{}, []string{"fitting"}, func(b *topology.Builder) {
		for _, port := range []string{"person.present", "person.named", "tag.tried"} {
			topology.FeedPort(b, "rfid", "fitting<"+port, func(*event.ActivityRecorded) string { return "S1" })
		}
		topology.FeedPort(b, "rfid", "fitting<visitor.erased", func(*event.VisitorErased) string { return "S1" })
		topology.ShowPorts(b, "tries", "fitting>person.told")
	})
	measure := func(visitors int) int {
		rig, err := operatortest.NewRig(plan, opening)
		if err != nil {
			t.Fatal(err)
		}
		rig.LetIdle()
		s := &shop{Rig: rig, t: t}
		var known []string
		rig.Emitted = func(r *operators.Record) {
			known = append(known, r.Payload.Value.(*event.ActivityRecorded).Identifiers[0].Value)
		}
		sendFact := func(port, who string, f event.Fact) {
			f.Time, f.ID = s.Now(), who
			s.sendEvent(port, &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "member", Value: who}}, Fact: f})
		}
		sendFact("person.present", "stays", event.Fact{Kind: event.FactVisitStarted})
		sendFact("person.present", "stays", event.Fact{Kind: event.FactZoneEntered, Zone: "mirror"})
		for i := range visitors {
			sendFact("person.present", fmt.Sprint("m", i), event.Fact{Kind: event.FactVisitEnded, Until: s.Now()})
			sendFact("person.named", fmt.Sprint("m", i), event.Fact{SKU: "HAT"})
		}
		s.passTime(state.Second)
		for i := range 20 {
			sendFact("tag.tried", fmt.Sprint("t", i), event.Fact{Kind: event.FactTriedOn, Zone: "mirror", SKU: "SHOE-42"})
		}
		s.passTime(5 * state.Minute)
		s.sendEvent("visitor.erased", &event.VisitorErased{Identifier: "member:m0"})
		if want := slices.Repeat([]string{"stays"}, 20); !slices.Equal(known, want) {
			t.Errorf("among %d visitors, the try-ons are of %v; want %v", visitors, known, want)
		}
		if s.Forgotten["fitting_visitors"] == 0 || s.Forgotten["fitting_assistances"] == 0 {
			t.Errorf("among %d visitors, %v are forgotten; want some of both tables", visitors, s.Forgotten)
		}
		return s.Peak.Rows
	}
	few, many := measure(2_100), measure(10_500)
	t.Log(few, many)
	if many > min(2*few, core.Budget.Rows) {
		t.Errorf("a message reads %d rows, and %d among five times the visitors", few, many)
	}
}

func TestParkedReadsAreReleasedInSteps(t *testing.T) {
	measure := func(reads int) int {
		s := openShop(t)
		s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "C0", From: opening - 2*state.Hour, Until: opening - state.Hour})
		s.sendEvent("tags.read", makeBatch("hand", s.Now(), "BETWEEN-SESSIONS")) // it is parked again, and must not keep the steps going
		s.passTime(state.Minute)
		for codes := range slices.Chunk(listShoes(0, reads), 100) {
			s.sendEvent("tags.read", makeBatch("hand", s.Now(), codes...))
		}
		s.Peak = core.Peak{}
		s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "C1", From: s.Now()})
		s.passTime(state.Second)
		if len(s.counted) != reads {
			t.Errorf("%d tags are counted; want %d", len(s.counted), reads)
		}
		return s.Peak.Rows
	}
	few, many := measure(400), measure(20_000)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a message reads %d rows, and %d with fifty times the parked reads", few, many)
	}
}

func TestOldSessionsOfAReaderAreDropped(t *testing.T) {
	s := openShop(t)
	s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "open", Location: "S1", From: opening})
	for i := range 2_000 {
		s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: fmt.Sprint(i), From: opening - 2*state.Hour, Until: opening - state.Hour})
	}
	s.Peak = core.Peak{}
	s.readTags(1, "hand", encodeShoe(1))
	t.Log(s.Peak)
	if len(s.counted) != 1 || s.counted[0].Session != "open" || s.Peak.Rows > 300 {
		t.Errorf("a read counts as %v and reads %d rows; want the open session, and at most 300", s.counted, s.Peak.Rows)
	}
	if got := s.Forgotten["reader_sessions"]; got < 2_001-256 {
		t.Errorf("%d sessions count as forgotten; want all that were dropped", got)
	}
}

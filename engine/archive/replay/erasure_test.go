package replay_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

var (
	card  = event.Identifier{Type: "loyalty", Value: "card-of-ann"}
	phone = event.Identifier{Type: "phone", Value: "phone-of-ann"}
)

func (s *shop) sellTo(who event.Identifier) {
	s.produce("till", "sale.completed", &event.SaleCompleted{Receipt: fmt.Sprint("r-", s.events), Channel: "own_store", Location: "web",
		Currency: "EUR", Customer: []event.Identifier{who}, Lines: []event.Line{{Line: 1, SKU: "hat", Quantity: 1, UnitPrice: state.One}}})
}

func (s *shop) link(ids ...event.Identifier) {
	s.submit("app", "identity.linked", &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true})
}

func (s *shop) erase(who event.Identifier) {
	s.submit("app", "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{who}})
	s.pass(state.Second)
}

func TestRestoreBeforeLinkAndErasure(t *testing.T) {
	cases := map[string]struct {
		clock core.Clock
		level uint64
		gap   bool
		next  replay.Continuation
	}{
		"redone":       {clock: core.ClockWall, level: core.Level},
		"in a gap":     {clock: core.ClockWall, level: core.Level, gap: true},
		"state only":   {clock: core.ClockWall, level: core.Level, next: replay.Continuation{StateOnly: true}},
		"left out":     {clock: core.ClockWall, level: core.Level, next: replay.Continuation{Without: []replay.Selector{{Source: "app"}}}},
		"replay clock": {clock: core.ClockReplay, level: core.Level, gap: true},
		"last release": {clock: core.ClockWall, level: slices.Max(feature.Released), gap: true},
		"first level":  {clock: core.ClockWall, level: core.FirstLevel, gap: true},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			s := newShop(t, c.clock, c.level)
			s.sellTo(card)
			s.sellTo(phone)
			if len(s.findRows(phone.Value)) == 0 {
				t.Fatal("the sale has left no rows")
			}
			to := s.now
			s.inGap = c.gap
			s.pass(3 * state.Day)
			s.sellTo(phone)
			s.link(card, phone)
			s.erase(card)
			restored, report := s.restore(to, c.next)
			if rows := restored.findRows("-of-ann"); len(rows) > 0 || report.Erasures != 2 || report.AlsoErased != 0 {
				t.Errorf("%+v leaves %q; want two erasures and no rows", report, rows)
			}
		})
	}
}

func TestErasureInStepsIsFinished(t *testing.T) {
	for _, clock := range []core.Clock{core.ClockWall, core.ClockReplay} {
		s := newShop(t, clock, core.Level)
		for i := range 130 {
			s.link(card, event.Identifier{Type: "cookie", Value: fmt.Sprint(i, "-of-ann")})
		}
		s.pass(state.Second)
		to := s.now
		s.inGap = true
		s.submit("app", "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{card}})
		if clock == core.ClockWall && !slices.ContainsFunc(s.cores, (*core.Core).HasUnfinishedErasure) {
			t.Fatal("the erasure takes no steps")
		}
		restored, report := s.restore(to, replay.Continuation{})
		if rows := restored.findRows("-of-ann"); len(rows) > 0 || report.ErasureUnfinished {
			t.Errorf("%s clock: %+v leaves %d rows: %.300q", clock, report, len(rows), rows[:min(len(rows), 5)])
		}
	}
}

func TestOldErasure(t *testing.T) {
	erased := newShop(t, core.ClockWall, core.Level)
	erased.sellTo(card)
	erased.erase(card)
	for i := range erased.erasures {
		erased.erasures[i].Index = 0 // as if of an earlier timeline
	}
	t.Run("reaches a state that lacks it", func(t *testing.T) {
		s := newShop(t, core.ClockWall, core.Level)
		s.sellTo(card)
		s.pass(90 * state.Day)
		s.erasures = erased.erasures
		restored, report := s.restore(0, replay.Continuation{})
		if rows := restored.findRows(card.Value); len(rows) > 0 || report.Erasures != 1 {
			t.Errorf("%+v leaves %q; want one erasure and no rows", report, rows)
		}
	})

	// The person comes back when only the identifier still remembers the erasure.
	erased.pass(90 * state.Day)
	erased.link(card, phone)
	erased.sellTo(card)
	restored, report := erased.restore(0, replay.Continuation{})
	if got, want := restored.findRows(card.Value), erased.findRows(card.Value); len(want) == 0 || !slices.Equal(got, want) || report.Erasures != 0 {
		t.Errorf("after an opt-in, %+v leaves %q; want %q", report, got, want)
	}
}

func TestOptInAfterTheCutIsRedone(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	first := fmt.Sprintf("%q", fmt.Sprint("r-", s.events))
	s.sellTo(card)
	to := s.now
	s.pass(state.Day)
	s.erase(card)
	s.link(card, phone)
	s.sellTo(card)
	s.submit("erp", "stock.counted", newCount(9))
	restored, _ := s.restore(to, replay.Continuation{})
	for _, text := range []string{card.Value, first} {
		if got, want := restored.findRows(text), s.findRows(text); len(got) != len(want) {
			t.Errorf("rows with %s = %q; want %q", text, got, want)
		}
	}
}

func TestErasureThatFailsEndsTheRestore(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	s.erasures = []replay.Erasure{{Event: s.newEvent("app", "subject.erased", &event.SubjectErased{})}}
	if _, _, err := s.tryRestore(0, replay.Continuation{}); err == nil {
		t.Error("the restore has succeeded")
	}
}

func TestWithdrawalIsNeverLeftOut(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	consent := func(who event.Identifier, granted bool) *event.ConsentChanged {
		return &event.ConsentChanged{Identifiers: []event.Identifier{who}, Purpose: "marketing", Granted: granted}
	}
	s.submit("app", "consent.changed", consent(card, true))
	s.submit("app", "consent.changed", consent(phone, true))
	to := s.now
	s.pass(3 * state.Day)
	s.submit("app", "consent.changed", consent(card, false))
	s.produce("app", "consent.changed", consent(phone, false))
	s.submit("app", "consent.changed", consent(phone, true))
	for _, next := range []replay.Continuation{{StateOnly: true}, {Without: []replay.Selector{{Source: "app"}}}} {
		restored, report := s.restore(to, next)
		if granted := restored.findRows(`"Granted":true`); len(granted) > 0 || len(restored.findRows(`"Granted":false`)) == 0 || report.Kept == 0 {
			t.Errorf("%+v: %+v leaves %q; want only withdrawals", next, report, granted)
		}
	}
}

func TestErasureAlongASplitLinkIsReported(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	other := event.Identifier{Type: "phone", Value: "phone-of-bob"}
	s.link(card, other)
	linked := s.now
	s.submit("desk", "identity.split", &event.IdentitySplit{Identifiers: []event.Identifier{card, other}})
	s.pass(state.Second)
	split := s.now
	s.erase(card)
	if _, report := s.restore(linked, replay.Continuation{}); report.AlsoErased != 1 {
		t.Errorf("before the split: %+v; want one more identifier erased", report)
	}
	restored, report := s.restore(split, replay.Continuation{})
	if report.AlsoErased != 0 || len(restored.findRows(other.Value)) == 0 {
		t.Errorf("after the split: %+v; want the other person kept", report)
	}
}

// The original erasure is a duplicate in the redo, so its repeat must do all that it did at its level.
func TestErasureAfterARaise(t *testing.T) {
	s := newShop(t, core.ClockWall, feature.ErasedBuyers-1)
	s.link(card, phone)
	to := s.now
	s.pass(state.Second)
	s.control(core.Control{Kind: core.ControlRaise, Level: core.Level})
	s.produce("app", "identity.linked", &event.IdentityLinked{Identifiers: []event.Identifier{phone}}) // A link needs two.
	s.erase(card)
	s.wantNoKeyInDeadLetters(to)
}

// The redo ends with the raise, whose own entry still has the old level.
func TestErasureFromKafkaAfterARaise(t *testing.T) {
	s := newShop(t, core.ClockWall, feature.ErasedBuyers-1)
	s.link(card, phone)
	to := s.now
	s.produce("app", "identity.linked", &event.IdentityLinked{Identifiers: []event.Identifier{phone}}) // A link needs two.
	s.pass(state.Second)
	s.control(core.Control{Kind: core.ControlRaise, Level: core.Level})
	s.produce("app", "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{card}})
	s.pass(state.Second)
	s.wantNoKeyInDeadLetters(to)
}

// wantNoKeyInDeadLetters restores a time whose redo makes a dead letter of the erased phone.
func (s *shop) wantNoKeyInDeadLetters(to state.Time) {
	t := s.t
	t.Helper()
	restored, report := s.restore(to, replay.Continuation{})
	if rows := restored.findRows("-of-ann"); len(rows) > 0 || report.DeadLetters == 0 {
		t.Errorf("%+v leaves %q; want a dead letter, and no rows", report, rows)
	}
	for _, c := range restored.cores {
		for record := range c.VisitPendingRecords {
			if l, ok := record.Payload.Value.(*operators.DeadLetter); ok && strings.Contains(l.Key, phone.Value) {
				t.Errorf("dead letter %s has the key %q; want none", l.ID, l.Key)
			}
		}
	}
}

package replay_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

var (
	bobsCard = event.Identifier{Type: "loyalty", Value: "card-of-bob"}
	laptop   = event.Identifier{Type: "cookie", Value: "laptop"}
)

// newHousehold returns a shop at which Ann and Bob have bought, and the laptop is Ann's.
func newHousehold(t *testing.T, level uint64, isLoggedIn bool) *shop {
	s := newShop(t, core.ClockWall, level)
	s.sellTo(card)
	s.sellTo(bobsCard)
	s.submit("app", "identity.linked",
		&event.IdentityLinked{Identifiers: []event.Identifier{card, laptop}, Rule: "login", Authenticated: isLoggedIn})
	s.pass(state.Second)
	return s
}

func (s *shop) wantOnlyBobErased(when string) {
	s.t.Helper()
	if ann, bob := s.findRows(card.Value), s.findRows(bobsCard.Value); len(ann) == 0 || len(bob) > 0 {
		s.t.Errorf("%s: Ann has %d rows, and Bob has %q; want only Bob erased", when, len(ann), bob)
	}
}

func TestRestoreKeepsTheOtherUserOfALaptop(t *testing.T) {
	for name, c := range map[string]struct {
		staysAnns bool
		requests  [][]event.Identifier
	}{
		"left":                 {true, [][]event.Identifier{{bobsCard, laptop}}},
		"refused at first":     {true, [][]event.Identifier{{laptop}, {bobsCard}}},
		"taken over":           {false, [][]event.Identifier{{bobsCard}}},
		"taken over and named": {false, [][]event.Identifier{{bobsCard, laptop}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHousehold(t, core.Level, c.staysAnns)
			cuts := []state.Time{s.now}
			s.link(bobsCard, laptop)
			for _, ids := range c.requests {
				s.pass(state.Second)
				cuts = append(cuts, s.now)
				s.submit("app", "subject.erased", &event.SubjectErased{Identifiers: ids})
			}
			s.pass(state.Second)
			s.wantOnlyBobErased("before the restore")
			for i, to := range append(cuts, s.now) {
				for _, stateOnly := range []bool{false, true} {
					restored, report := s.restore(to, replay.Continuation{StateOnly: stateOnly})
					when := fmt.Sprintf("cut %d, state only %t", i, stateOnly)
					restored.wantOnlyBobErased(when)
					isAnns := c.staysAnns || i == len(cuts) // a second after Bob's erasure, his laptop passes to her
					if rows := restored.findRows(laptop.Value); len(rows) > 0 != isAnns || report.AlsoErased > 0 {
						t.Errorf("%s: %+v leaves %d rows of the laptop", when, report, len(rows))
					}
				}
			}
		})
	}
}

func TestRestoreBelowTheLevelOfAnErasure(t *testing.T) {
	s := newHousehold(t, feature.Subjects-1, true)
	to := s.now
	s.pass(state.Second)
	s.control(core.Control{Kind: core.ControlRaise, Level: core.Level})
	s.submit("app", "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{bobsCard, laptop}})
	s.pass(state.Second)
	for _, stateOnly := range []bool{false, true} {
		restored, _ := s.restore(to, replay.Continuation{StateOnly: stateOnly})
		restored.wantOnlyBobErased(fmt.Sprint("state only ", stateOnly))
	}
}

func TestRestoreFinishesAnUndecidedErasure(t *testing.T) {
	s := newHousehold(t, core.Level, true)
	to := s.now
	s.inGap = true
	s.submit("app", "subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{bobsCard, laptop}})
	s.erasures = s.erasures[:1] // the archive ends with the request
	restored, _ := s.restore(to, replay.Continuation{})
	restored.wantOnlyBobErased("after the restore")
}

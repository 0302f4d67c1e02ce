package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// paceTimeout ends a round in which a request or an answer was lost.
const paceTimeout = 10 * state.Millisecond

// startPacer runs the production [leader.Pacer] beside the leader of the first group, and begins
// anew with each of its leaderships.
func (w *world) startPacer() {
	if (w.cfg.Groups > 1 || w.cfg.Regroups) && w.cfg.Clock == core.ClockWall {
		w.askGroups(nil, nil)
	}
}

// askGroups runs one round and schedules the next.
func (w *world) askGroups(by *leadership, rounds *leader.Pacer) {
	if l := w.groups[0].leader; len(w.groups) == 1 || !l.isActive() || l.r.core.Level() < feature.BacklogPacing {
		w.runAfter(20*state.Millisecond, func() { w.askGroups(nil, nil) })
		return
	} else if l != by {
		by, rounds = l, leader.NewPacer(w.cfg.Groups, w.seq<<24)
	}
	answers, open := make([]*leader.PaceAnswer, len(w.groups)), len(w.groups)
	finish := func() {
		if open >= 0 {
			open = -1
			w.runAfter(rounds.FinishRound(answers), func() { w.askGroups(by, rounds) })
		}
	}
	for id, g := range w.groups {
		q := rounds.Request(id)
		delay := w.randomTime(20, state.Millisecond)
		if !w.isDisabled(Networks) && w.faultOneIn(50) {
			w.countPath("pace request late")
			delay += w.randomTime(0, 100*state.Millisecond)
		}
		w.runAfter(delay, func() {
			if l := g.leader; l.isActive() && !w.cuts.separates(by.r.id, l.r.id) {
				a := l.machines.AnswerPace(&q, l.now())
				answers[id] = &a
				l.driveMachines()
			}
			if open--; open == 0 {
				finish()
			}
		})
	}
	w.runAfter(paceTimeout, finish)
}

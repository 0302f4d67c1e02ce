package core

import "anabranch.dev/internal/lib/feature"

// A paused group finishes what it has begun, and then decides nothing more. So a snapshot of it holds every
// decision that it will ever make, however long it runs on. Its leaders propose no input and keep log time still;
// see package leader. The core refuses the controls that decide something, and fires timers only before a lane's
// messages, of which there are finitely many. Conflated records leave with their entry. A new incarnation is not paused.

// tabPaused has a row while the group is paused. It holds the log time of the pause.
var tabPaused = newTable[floorRow](groupStageName, "paused")

// Codes with which controls are refused.
const (
	CodePaused      = "paused"       // one that decides something, in a paused group
	CodeClockReplay = "clock_replay" // a pause or a move, under the replay clock
)

// IsPaused reports whether the group is paused.
func (c *Core) IsPaused() bool { return c.scheduler.paused }

func (c *Core) pauseGroup(paused bool) (code string) {
	switch {
	case c.txn.level < feature.Pauses:
		return "control_unknown"
	case c.txn.cfg.Clock == ClockReplay: // its log time stands still without input anyway
		return CodeClockReplay
	case paused && c.placement.hasMovingShard(): // it may have to wait for log time
		return CodeShardMoving
	}
	c.scheduler.setPaused(paused)
	return ""
}

func (s *scheduler) setPaused(paused bool) {
	if s.paused = paused; paused {
		s.groupCell.Set(tabPaused, "", &floorRow{s.logTime}, 0)
	} else {
		s.groupCell.Delete(tabPaused, "")
	}
}

// nextControl is [scheduler.nextMessage] for a control or a step of a move, which may come at any time.
func (s *scheduler) nextControl() (skip bool) {
	if s.paused {
		return s.beginMessage()
	}
	return s.nextMessage()
}

// hasMovingShard reports whether a shard is frozen or being imported here.
func (p *placement) hasMovingShard() bool {
	for _, m := range p.moves { // any will do: the order of the map does not matter
		if m.Phase != PhaseSweeping {
			return true
		}
	}
	return false
}

package core

import "anabranch.dev/internal/lib/feature"

// tabFounded has a row in each group of a cluster that was founded at feature.FoundingLevel or later. It holds that
// level. Being state, it goes with backups and recoveries, and neither an upgrade nor a restore creates it.
var tabFounded = newTable[levelRow](groupStageName, "founded")

// reasonFounding marks the raise with which a group begins. It is no kind of its own, because an older build must
// read the raise to learn that it is too old.
const reasonFounding = "founding"

// NewFoundingRaise returns the control that raises a group to the level at which its cluster was formed.
// It must precede the group's first event.
func NewFoundingRaise(level uint64) *Control {
	raise := &Control{Kind: ControlRaise, Level: level}
	if level >= feature.FoundingLevel {
		raise.Reason = reasonFounding
	}
	return raise
}

func (f *featureLevel) applyRaise(k *Control) (code string) {
	code = f.raiseTo(k.Level)
	if code == "" && k.Reason == reasonFounding {
		f.recordFounding(k.Level)
	}
	return code
}

func (f *featureLevel) recordFounding(level uint64) {
	if level >= feature.FoundingLevel && f.foundedAt == 0 {
		f.foundedAt = level
		f.groupCell.Set(tabFounded, "", &levelRow{level}, 0)
	}
}

func (t *txn) loadFounding() { t.foundedAt = rowOr(t.groupCell, tabFounded, "", levelRow{}).Level }

// FoundedAt is what [operators.IsFoundedSince] asks for.
func (t *txn) FoundedAt() uint64 { return t.foundedAt }

// FoundedAt returns the feature level at which the cluster was founded, or 0 if the group has no record of it.
func (c *Core) FoundedAt() uint64 { return c.level.foundedAt }

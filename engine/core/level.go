package core

import (
	"errors"
	"fmt"
	"math"

	"anabranch.dev/internal/lib/feature"
)

// featureLevel is the part that keeps the feature level in force. A level fixes the formats
// of rows, entries and messages; a build reads and writes all levels up to its own.
//
// Invariants: only a log entry raises the level and nothing lowers it, so replicas of any
// build switch at the same index. An entry writes at the level it was proposed at, even
// after a later raise, so its proposer and the replicas that decode it compute the same.
type featureLevel struct {
	*txn
	inForce uint64
}

// levelRow never gets new fields: an old build must read it to learn that it is too old.
type levelRow struct {
	Level uint64 `v:"level"`
}

var tabLevel = newTable[levelRow](groupStageName, "level")

const (
	// FirstLevel is in force in a group that was never raised.
	FirstLevel = feature.First

	// Level is the highest feature level that this build knows.
	Level = feature.Newest
)

// ErrLevelUnknown: the group is at a feature level that this build does not know.
var ErrLevelUnknown = errors.New("feature level is not known")

// UnknownLevel is an [ErrLevelUnknown] with details. [New] returns it for a state at such a
// level. [Core.Apply] raises it in a [state.Fault] at the entry that raises the group to
// one; neither that entry nor a later one may be applied. The files are not damaged.
type UnknownLevel struct{ Knows, Needs uint64 }

func (e *UnknownLevel) Error() string {
	return fmt.Sprintf("this build knows feature level %d, the group is at %d: upgrade this node", e.Knows, e.Needs)
}

func (e *UnknownLevel) Unwrap() error { return ErrLevelUnknown }

func loadFeatureLevel(t *txn) *featureLevel {
	level := rowOr(t.groupCell, tabLevel, "", levelRow{FirstLevel}).Level
	t.setWriteLevel(level)
	t.loadFounding()
	return &featureLevel{t, level}
}

// acceptEntry switches to the entry's level. If that is not in force it halts the group or,
// once the halt is skipped, returns false.
func (f *featureLevel) acceptEntry(e *Entry) bool {
	if e.Level < FirstLevel || e.Level > f.inForce {
		f.setWriteLevel(f.inForce) // a skipped entry still writes the group row
		f.haltUnlessSkipped("level_not_in_force")
		return false
	}
	f.setWriteLevel(e.Level)
	if f.inBlocks && e.Level < feature.Blocks { // a late entry must not lower the inline rows that it only copies
		f.setWriteLevel(feature.Blocks)
	}
	return true
}

// raiseTo puts a level in force from the next entry on.
func (f *featureLevel) raiseTo(level uint64) (code string) {
	switch {
	case level < f.inForce, level > math.MaxUint8:
		return "level_refused"
	case level > f.cfg.Knows:
		panic(&UnknownLevel{Knows: f.cfg.Knows, Needs: level})
	case level > f.inForce:
		f.inForce = level
		f.groupCell.Set(tabLevel, "", &levelRow{level}, 0)
	}
	return ""
}

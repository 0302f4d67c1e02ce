package core

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// erasures is the part that tracks erasures of personal data. Operators delete the rows, but
// the bytes remain in older table files, the log and snapshots. So the group records the
// last entry with an erasure, and each replica sweeps its files some time after it.
//
// Invariants: every group records every erasure, because the person's shards may once have
// been there. Recording one has [letterSearch] delete the dead letters that mention the person,
// and keeps the person out of later ones.
type erasures struct {
	*txn
	placement   *placement
	deadLetters *deadLetters
	search      *letterSearch

	last erasedRow
}

var (
	// tabErased holds the last erasure. An erasure is broadcast as an empty row of this table,
	// with the erased name as its key.
	tabErased = newTable[erasedRow](groupStageName, "erased")
	// tabErasing is the set of a shard's cells with an unfinished erasure.
	tabErasing   = newTable[numberRow]("!erasing", "keys")
	stageErasing = stageID(tabErasing.Stage)
)

// makeErasingKey returns a cell's row key in tabErasing: stage | 0 | key.
func makeErasingKey(stage, key string) string { return stage + "\x00" + key }

type erasedRow struct {
	Index uint64     `v:"index"`
	Time  state.Time `v:"time"` // log time
}

// erasureSpread is the time within which all groups learn of an erasure.
const erasureSpread = state.Minute

func loadErasures(t *txn, p *placement, d *deadLetters) *erasures {
	return &erasures{t, p, d, loadLetterSearch(t, p, d), rowOr(t.groupCell, tabErased, "", erasedRow{})}
}

// recordErasure records an erasure in the current entry. The name may be empty.
func (e *erasures) recordErasure(name string) {
	e.setLast(erasedRow{e.index, e.logTime})
	e.deadLetters.addErasedName(name)
	switch {
	case name == "" || e.deadLetters.count == 0:
	case e.level >= feature.SteppedLetters:
		e.search.addName(name)
	default:
		e.deadLetters.deleteMentioning(name)
	}
}

// searchLetters takes a step of the search, as a message of its own. Files are swept up to the end of a round.
func (e *erasures) searchLetters() {
	// A step calls no operator and can't halt the group, so no skip names it.
	e.beginMessage()
	e.meter.NameMessage(tabDeadLetter.Stage, "erasure")
	ended := e.search.takeStep()
	if ended {
		e.setLast(erasedRow{e.index, e.last.Time})
	}
}

func (e *erasures) setLast(row erasedRow) {
	e.last = row
	e.groupCell.Set(tabErased, "", &row, 0)
}

func (e *erasures) rewindTo(to state.Time) {
	e.search.rewindTo(to)
	if e.last.Time > to {
		e.setLast(erasedRow{e.last.Index, to})
	}
}

func (e *erasures) setUnfinished(shard state.Shard, stage, key string, unfinished bool) {
	cell, rowKey := e.openCell(shard, stageErasing, ""), makeErasingKey(stage, key)
	if unfinished {
		cell.Set(tabErasing, rowKey, &numberRow{}, 0)
	} else {
		cell.Delete(tabErasing, rowKey)
	}
}

func (e *erasures) hasUnfinished() bool {
	if e.search.isRunning() {
		return true
	}
	for shard := range e.placement.ownedShards {
		if e.openCell(shard, stageErasing, "").Count(tabErasing) > 0 {
			return true
		}
	}
	return false
}

// mayHaveMissed reports whether an imported shard has dead letters that its old group may
// have copied before it learned of the last erasure.
func (e *erasures) mayHaveMissed(shard state.Shard, copiedAt state.Time) bool {
	return e.last.Index != 0 && e.last.Time > copiedAt-erasureSpread && e.deadLetters.readHead(shard).Count > 0
}

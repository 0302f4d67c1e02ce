package inventory

import (
	"math"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// listLimits derives the limits of each feature level from the current ones.
func listLimits(current limits) (byLevel [math.MaxUint8 + 1]limits) {
	for level := range byLevel {
		l := current
		if level < feature.SteppedScans {
			l.reclaimed, l.sessionMovements = hold.MaxAnswers, math.MaxInt
		}
		if level < feature.FewShelves {
			l.fewShelves = -1 // not even an empty list is stored
		}
		if level < feature.ShelfMovements {
			l.shelfMovements = 0
		}
		if level < feature.FirstCounts {
			l.firstCounts = 0
		}
		byLevel[level] = l
	}
	return byLevel
}

// trimToLevel clears the fields that a level does not store. Without Content, every event with the number is a repeat.
func (d *Document) trimToLevel(level uint8) {
	if level < feature.Lists {
		d.Quantity = 0
	}
	if level < feature.DocumentContent {
		d.Content = 0
	}
}

// trimToLevel clears the fields that only lists need.
func (t *Transfer) trimToLevel(level uint8) {
	if level < feature.Lists {
		t.From, t.Began = "", 0
	}
}

// meterLegacySupply keeps a shelf's supply in a row of its own.
func meterLegacySupply(tx *txn, sh *shelf, units int64) {
	if tx.c.Level() >= feature.Proposals {
		s, _ := tx.o.legacySupplies.Get(tx.c, sh.at.Key())
		tx.o.legacySupplies.Set(tx.c, sh.at.Key(), Supply{Units: s.Units + units})
	}
}

// trustSession takes every tag that a session has not read for a missing unit, below feature.CountEvidence.
func (v *comparison) trustSession(e *event.ItemCounted) *event.ItemCompared {
	before, gaps := v.measureGaps(e)
	return v.applyGaps(e, before, gaps)
}

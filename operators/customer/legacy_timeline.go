package customer

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// Below [historyLevel] each fact of a timeline has a row, but the lines of a
// shipment share one, which stays until none of them is among the newest. Among facts of the same
// time and document, that row counts as the oldest.

func factRow(key string, f *event.Fact) string {
	return hold.Key(key, hold.Number(uint64(f.Time)), f.Source, f.BaseID(), f.Kind, f.SKU)
}

// addLegacyTimelineRow stores a fact and drops the oldest. Facts are counted in part, which unlike the
// member is rewritten by every fact anyway. part must not include f yet.
func (tx *txn) addLegacyTimelineRow(key string, m *Member, part *PartialProfile, f *event.Fact) {
	row, added := factRow(key, f), int64(0)
	if f.Time <= part.Newest {
		if before := tx.o.timeline.Stored(tx.c, row); before != nil && !f.IsJoined() {
			return
		} else if before != nil {
			f, added = f.WithLines(newestLines([]event.Fact{*before, *f})), -int64(before.CountLines())
		}
	}
	tx.o.timeline.Put(tx.c, row, f)
	added += int64(f.CountLines())
	added -= tx.dropOldestFacts(key, m.TimelineRows+part.TimelineRows+added-MaxTimeline)
	if m.TimelineRows == 0 || tx.c.Level() < journalLevel {
		m.TimelineRows += added
	} else {
		part.TimelineRows += added
	}
}

// dropOldestFacts deletes rows of up to excess facts, and returns how many facts those were.
func (tx *txn) dropOldestFacts(key string, excess int64) int64 {
	if excess <= 0 {
		return 0
	}
	rows, left := []string(nil), excess
	tx.o.timeline.Scan(tx.c, hold.Key(key), func(row string, f *event.Fact) bool {
		n := int64(f.CountLines())
		if n > left {
			return false
		}
		rows, left = append(rows, row), left-n
		return left > 0
	})
	for _, row := range rows {
		tx.o.timeline.Delete(tx.c, row)
	}
	return excess - left
}

func (v *view) readLegacyTimeline(key string) (rows []event.Fact) {
	v.o.timeline.Scan(v.r, hold.Key(key), func(_ string, f *event.Fact) bool {
		rows = append(rows, *f)
		return true
	})
	return rows
}

package importfile

import (
	"hash/maphash"
	"slices"
	"strconv"

	"anabranch.dev/state"
)

// reviewShelf returns the counts of one SKU, location and pool that are sent.
func (s *subjectReview) reviewShelf(rows []*Row) []*Row {
	if len(rows) > 1 {
		rows = s.dropRecounted(rows)
	}
	kept := rows[:1]
	for _, row := range rows[1:] {
		last := kept[len(kept)-1]
		isSameExport := row.from.file == last.from.file && row.from.section == last.from.section
		answer := row.from.file.assume.answer(askSameShelf)
		if !isSameExport { // a mapping knows only what the rows of one export are
			answer = s.config.Assume.answer(askSameShelf)
		}
		// Counts that differ in nothing but time and quantity follow each other. With another lot or bin they don't.
		isLater := row.Time != last.Time && (!isSameExport || row.from.unusedHash == last.from.unusedHash)
		switch {
		case answer == "add" && (isSameExport || !isLater):
			s.addCount(row, last)
			kept[len(kept)-1] = row
		case answer == "latest" && !isLater:
			s.notes.add(last.Position, 1, "skipped, because a later row counts the same SKU, location and pool")
			kept[len(kept)-1] = row
		case isLater, !row.from.file.isTable && string(row.Event) == string(last.Event):
			kept = append(kept, row)
		default:
			s.addDoubt(row.Position, askSameShelf, "another row, %s, counts %s at the same location", last.Position, row.Key)
			kept[len(kept)-1] = row
		}
	}
	for _, row := range kept {
		if row.from.file.assume.answer(askNegativeStock) == "zero" && readDecimal(s.parseEvent(row.Event), "quantity") < 0 {
			s.notes.add(row.Position, 1, "the count is negative, and is imported as 0")
			s.setQuantity(row, 0)
		}
	}
	return kept
}

// dropRecounted leaves each lot or bin only its latest count, if they are to be added up.
func (s *subjectReview) dropRecounted(rows []*Row) []*Row {
	latest := map[uint64]state.Time{}
	for _, row := range rows {
		if e := s.parseEvent(row.Event); !row.from.file.isTable {
			row.from.unusedHash = maphash.String(hashSeed, readMember(e, "lot")+"/"+readMember(e, "batch")+"/"+readMember(e, "bin"))
		}
		latest[row.from.unusedHash] = row.Time
	}
	return slices.DeleteFunc(rows, func(row *Row) bool {
		isRecounted := len(latest) > 1 && row.from.file.assume.answer(askSameShelf) == "add" && row.Time < latest[row.from.unusedHash]
		if isRecounted {
			s.notes.add(row.Position, 1, "skipped, because a later row counts the same lot or bin")
		}
		return isRecounted
	})
}

// addCount adds the quantity of another count to a row's. If one is no number the sum is none, and a node refuses it.
func (s *subjectReview) addCount(row, other *Row) {
	more, errMore := strconv.ParseInt(readMember(s.parseEvent(other.Event), "quantity"), 10, 48)
	own, errOwn := strconv.ParseInt(readMember(s.parseEvent(row.Event), "quantity"), 10, 48)
	if errMore != nil {
		*row = *other
	}
	if errMore != nil || errOwn != nil {
		return
	}
	s.notes.add(other.Position, 1, "added to another count of the same SKU, location and pool")
	s.setQuantity(row, own+more)
}

func (s *subjectReview) setQuantity(row *Row, quantity int64) {
	row.Event = replaceMembers(s.parseEvent(row.Event), map[string]any{"quantity": quantity})
}

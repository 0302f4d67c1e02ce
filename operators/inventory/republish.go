package inventory

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// levelTopic republishes the topic of stock levels.
type levelTopic struct{ stage *Operator }

// DescribeStateTopic implements [operators.StatePublisher]. A shelf is never deleted, so only the engine writes
// tombstones.
func (o *Operator) DescribeStateTopic() operators.StateTopic {
	t := &levelTopic{stage: o}
	return operators.StateTopic{
		Deleted:   o.LevelDeleted.OutPort,
		FindOwner: func(recordKey string) string { return event.SplitRecordKey(recordKey)[0] },
		HasRecord: t.hasLevel,
		Republish: t.republishLevels,
	}
}

func (t *levelTopic) hasLevel(r operators.Reader, recordKey string) bool {
	parts := event.SplitRecordKey(recordKey)
	if len(parts) != 3 || strings.ContainsRune(recordKey, 0) {
		return false
	}
	at := hold.Place{Location: parts[1], Pool: parts[2]}
	return RecordKey(r.Key(), at) == recordKey && t.stage.shelves.Find(r, at) != nil
}

// republishLevels publishes the shelves as they are stored, which is what their last records said.
func (t *levelTopic) republishLevels(c operators.Context, from string, limit int) (next string) {
	o := t.stage
	var shelves []*Shelf
	o.shelves.ScanFrom(c, "", from, func(row string, s *Shelf) bool {
		if len(shelves) == limit {
			next = row
			return false
		}
		shelves = append(shelves, s)
		return true
	})
	for _, stored := range shelves {
		key, level := RecordKey(c.Key(), stored.place()), new(event.StockLevel)
		stored.fillLevel(c.Key(), level)
		o.openRanking().anticipateShortfall(c, level)
		if stored.LevelNumber == 0 { // the engine numbers its records
			o.Level.Emit(c, key, level)
			continue
		}
		shelf := *stored
		shelf.LevelNumber = operators.EmitNumbered(c, o.Level, key, level, stored.LevelNumber)
		o.shelves.Put(c, &shelf, stored)
	}
	return next
}

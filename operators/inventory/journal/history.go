package journal

import (
	"fmt"
	"iter"

	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// MaxMovements bounds the pages that one query reads while orders wait.
//
// Limit (api): Stock movements per page of an inventory position's history.
// Beyond (refusal): The request is rejected with `bad_parameter`. Use the position's `next` cursor for older movements.
const MaxMovements = 100

// Movement is one line of a shelf's history.
type Movement struct {
	Sequence uint64     `v:"sequence"` // the movement's sequence number
	Time     state.Time `v:"time"`     // event time
	Booked   state.Time `v:"booked"`   // log time
	Cause    string     `v:"cause"`    // the kind of movement
	Document string     `v:"document"` // the receipt, shipment, delivery, transfer or count number, if any
	Detail   string     `v:"detail"`   // detail that depends on the cause, such as an adjustment's reason
	Quantity int64      `v:"quantity"` // as reported
	Change   int64      `v:"change"`   // the change of the units on hand
	Note     string     `v:"note"`     // why the change is not what the quantity suggests

	// The balance afterwards.
	OnHand   int64 `v:"on_hand"`
	Deficit  int64 `v:"deficit"`  // the units that were taken beyond those on hand, after the movement
	Withheld int64 `v:"withheld"` // the withheld units after the movement

	// The outside event that led to it.
	Source    string `v:"source"`
	EventID   string `v:"event_id"` // the id of the event that caused the movement
	Topic     string `v:"topic"`    // empty unless it came through Kafka
	Partition int64  `v:"partition"`
	Offset    int64  `v:"offset"` // the event's Kafka offset
}

// Notes of a [Movement].
const (
	NoteLateCount      = "late_count"      // the movements after the count's time were added to it
	NoteBeforeCount    = "before_count"    // it happened before the last count, which includes it
	NoteBeyondBook     = "beyond_book"     // more was taken than was on hand
	NoteSettlesDeficit = "settles_deficit" // some of the units had been taken already
)

func chooseNote(kind Kind, m *Movement, deficitChange int64) string {
	switch {
	case kind.isCount() && m.Quantity != m.OnHand-m.Deficit:
		return NoteLateCount
	case kind.isCount(), kind == Withheld, kind == Released, m.Change == m.Quantity:
		return ""
	case deficitChange > 0:
		return NoteBeyondBook
	case deficitChange < 0:
		return NoteSettlesDeficit
	}
	return NoteBeforeCount
}

// History is some consecutive movements of a shelf.
type History struct {
	Movements []Movement `v:"movements"` // the one booked last comes first
	Opening   int64      `v:"opening"`   // what was on hand before the oldest of them
	Older     string     `v:"older"`     // what has become of the movements before
	Next      string     `v:"next"`      // the cursor of the older movements, if `older` is `kept`
}

// What [History.Older] can be.
const (
	OlderNone       = "none"
	OlderKept       = "kept"
	OlderDropped    = "dropped"
	OlderUnrecorded = "unrecorded" // the shelf had stock before feature.ShelfHistory
)

// cursor says where the reading of a history goes on.
type cursor struct {
	Head
	OnHand int64 // after the head's movement, which may have been dropped by now
}

const cursorFormat = "%d-%d-%d"

// String is the cursor as a client sees it.
func (c cursor) String() string { return fmt.Sprintf(cursorFormat, c.Sequence, c.Page, c.OnHand) }

// parseCursor reads what [cursor.String] has written.
func parseCursor(text string) (c cursor, isValid bool) {
	_, err := fmt.Sscanf(text, cursorFormat, &c.Sequence, &c.Page, &c.OnHand)
	return c, err == nil && c.Sequence > 0 && c.String() == text
}

// WalkBack yields up to limit of a shelf's movements, from its head backwards.
func (j *Journal) WalkBack(r operators.Reader, open *Page, at hold.Place, head Head, limit int) iter.Seq[Movement] {
	return func(yield func(Movement) bool) {
		for left, from := limit, head; left > 0 && from.Sequence > 0; left-- {
			page := j.findPage(r, open, from.Page)
			if page == nil {
				return
			}
			e, isFound := page.findEntry(at, from.Sequence)
			if !isFound || !yield(e.Movement) {
				return
			}
			from = Head{Sequence: e.Sequence - 1, Page: e.previousPage}
		}
	}
}

// readMovements returns up to limit movements of a shelf, from a cursor backwards. It reports false if the cursor is another shelf's.
func (j *Journal) readMovements(r operators.Reader, open *Page, s *Statement, from cursor, limit int64) (h History, isOwn bool) {
	at := hold.Place{Location: s.Location, Pool: s.Pool}
	earliest := Balance{OnHand: s.OnHand, Deficit: s.Deficit, Withheld: s.Withheld}
	for from.Sequence > 0 {
		page := j.findPage(r, open, from.Page)
		if page == nil {
			h.Opening, h.Older = from.OnHand, OlderDropped
			return h, true
		}
		if int64(len(h.Movements)) >= min(limit, MaxMovements) {
			h.Opening, h.Older, h.Next = from.OnHand, OlderKept, from.String()
			return h, true
		}
		e, isFound := page.findEntry(at, from.Sequence)
		if !isFound {
			return History{}, false
		}
		h.Movements = append(h.Movements, e.Movement)
		from = cursor{Head{Sequence: e.Sequence - 1, Page: e.previousPage}, e.before.OnHand}
		earliest = e.before
	}
	h.Opening, h.Older = from.OnHand, OlderNone
	if earliest != (Balance{}) {
		h.Older = OlderUnrecorded
	}
	return h, true
}

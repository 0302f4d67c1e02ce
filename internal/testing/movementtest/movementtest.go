// Package movementtest compares the history of a shelf with its records on the topic of movements.
package movementtest

import (
	"fmt"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
)

// CheckShelf checks a shelf at rest against all its records on the topic of movements, which must have been on from
// the beginning. They must sum to its stock, and the history that ask gives, page by page, must be their tail.
func CheckShelf(at hold.Place, records []*event.StockMoved, ask func(*journal.Question) (*journal.Answer, error)) error {
	shelf, err := readStatement(at, ask)
	if err != nil {
		return err
	}
	sum, last := int64(0), &event.StockMoved{}
	for _, r := range records {
		sum += r.Change
		if r.Sequence != last.Sequence+1 || r.OnHand != sum {
			return fmt.Errorf("%+v follows %+v", r, last)
		}
		last = r
	}
	if sum != shelf.OnHand || last.Deficit != shelf.Deficit || last.Withheld != shelf.Withheld {
		return fmt.Errorf("%d on hand, %d deficit and %d withheld after %+v", shelf.OnHand, shelf.Deficit, shelf.Withheld, last)
	}
	kept := shelf.History.Movements
	if len(kept) > len(records) || (len(kept) < len(records)) != (shelf.History.Older == journal.OlderDropped) {
		return fmt.Errorf("the history has %d of %d movements, and says %q of older ones", len(kept), len(records), shelf.History.Older)
	}
	for i := range kept {
		sum -= kept[i].Change
		if r := records[len(records)-1-i]; !isRecordOf(r, &kept[i]) {
			return fmt.Errorf("the history has %+v, the topic %+v", kept[i], r)
		}
	}
	if sum != shelf.History.Opening {
		return fmt.Errorf("the history opens with %d, want %d", shelf.History.Opening, sum)
	}
	return nil
}

// readStatement joins the pages of a shelf's history. They are small, so that few movements need several.
func readStatement(at hold.Place, ask func(*journal.Question) (*journal.Answer, error)) (*journal.Statement, error) {
	var movements []journal.Movement
	for cursor := ""; ; {
		a, err := ask(&journal.Question{Prefix: at.Key(), Cursor: cursor, Limit: 7})
		if err != nil {
			return nil, fmt.Errorf("history of %v: %w", at, err)
		}
		if a == nil || a.Shelf == nil || a.IsBadCursor {
			return nil, fmt.Errorf("history of %v: nothing at the cursor %q", at, cursor)
		}
		movements, cursor = append(movements, a.Shelf.History.Movements...), a.Shelf.History.Next
		if cursor == "" {
			a.Shelf.History.Movements = movements
			return a.Shelf, nil
		}
	}
}

func isRecordOf(r *event.StockMoved, m *journal.Movement) bool {
	return *r == event.StockMoved{SKU: r.SKU, Location: r.Location, Pool: r.Pool, Sequence: m.Sequence, MovedAt: m.Time, Kind: m.Cause, Sender: m.Source,
		Document: m.Document, Detail: m.Detail, Quantity: m.Quantity, Change: m.Change, OnHand: m.OnHand, Deficit: m.Deficit, Withheld: m.Withheld}
}

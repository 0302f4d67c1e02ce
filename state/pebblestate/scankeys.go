package pebblestate

import (
	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// ScanKeys tells the stage and the table of every row that has been written. It decodes no
// row, and does not need [Store.Run].
func (s *Store) ScanKeys(fn func(state.StageID, state.TableID)) error {
	return damage(iterate(s.db, []byte{rowSpace}, []byte{rowSpace + 1}, func(it *pebble.Iterator) (bool, error) {
		cell, table, _, err := codec.DecodeKey(it.Key()[1:])
		if err == nil {
			fn(cell.Stage, table)
		}
		return true, err
	}))
}

package pebblestate

import (
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Put implements [state.Store]. The row is written in the feature level that it
// has: equal values of a level have equal bytes.
func (s *Store) Put(r state.StoredRow) {
	v := version{expires: r.Expires}
	if t := s.tables[r.Table]; t == nil {
		v.value = &codec.Raw{Stored: codec.AppendStored(nil, &r)}
	} else {
		v.value = t.New()
		var err error
		if v.level, err = codec.Level(r.Value); err == nil {
			err = s.o.Codec.Decode(r.Value, v.value)
		}
		if err != nil {
			state.Faultf("put row %q of %s at %q: %w", r.Row, t, r.Cell.Key, err)
		}
	}
	s.pinCell(r.Cell).openTable(r.Table).set(r.Row, v)
}

// Remove implements [state.Store].
func (s *Store) Remove(id state.CellID, table state.TableID, row string) {
	if tb := s.pinCell(id).findTable(table); tb != nil {
		tb.delete(row)
	}
}

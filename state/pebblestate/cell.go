package pebblestate

import (
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// cell is an open cell: one key of one stage that is in use. It implements [state.Cell] by
// checking the handle and delegating to its tables. Only the apply goroutine uses it.
type cell struct {
	hash    uint64
	next    *cell        // in its bucket
	id      state.CellID // never changes: the writer reads it
	tick    uint64       // the entry for which the handle is valid
	used    uint64       // tick of its last use
	lastUse uint64       // counters.uses at that time
	slots   int32        // of all tables
	changed bool         // the directory is out of date
	unread  bool         // its tables have yet to be read from Pebble
	queued  bool         // it is in Store.opened or in an eviction queue

	isFollowed bool     // the last two followers were the same
	follower   cellHint // the cell that was opened after this one; see [warmer.noteOpened]

	s         *Store
	pinned    uint64      // tick of the last entry that pinned it
	directory address     // the record it was opened from, or 0
	starts    [16]uint8   // by the highest bits of an id: no such table is before this position, from 1; 0 for none
	tables    []tableRef  // all that have rows, in any layer, in the order of their ids
	inline    [5]tableRef // initial storage of tables
}

type tableRef struct {
	id state.TableID
	*table
}

// Approximate sizes in memory.
const (
	cellBytes  = 240
	tableBytes = 224
	slotBytes  = 176
)

// Get implements [state.Cell].
func (c *cell) Get(t *state.Table, row string) state.Visitable {
	if !c.isChecked(t) { // as in accessTable, which is too large to be inlined
		c.checkAccess(t)
	}
	tb := c.findTable(t.ID)
	if tb == nil {
		return nil
	}
	sl := tb.slots.findAmongFew(row)
	if sl == nil {
		if len(tb.slots.list) <= fewSlots && tb.allInSlots() {
			return nil
		}
		if sl = tb.findSlot(tb.hashRow(row), row); sl == nil {
			return nil
		}
	}
	return sl.readValue()
}

// Set implements [state.Cell].
func (c *cell) Set(t *state.Table, row string, value state.Visitable, expires state.Time) {
	if value == nil {
		state.Faultf("set row %q of %s to nil", row, t)
	}
	tb := c.accessTable(t)
	if tb == nil {
		tb = c.addTable(t.ID)
	}
	tb.setRow(row, version{value, expires, c.s.level})
}

// Delete implements [state.Cell].
func (c *cell) Delete(t *state.Table, row string) {
	if tb := c.accessTable(t); tb != nil {
		tb.deleteRow(row)
	}
}

// Scan implements [state.Cell].
func (c *cell) Scan(t *state.Table, prefix, from string, fn func(row string, value state.Visitable) bool) {
	if tb := c.accessTable(t); tb != nil {
		tb.scanRows(prefix, max(prefix, from), fn)
	}
}

// ScanKeys is Scan without a prefix and without decoding.
func (c *cell) ScanKeys(t *state.Table, from string, fn func(row string) bool) {
	if tb := c.accessTable(t); tb != nil {
		tb.scanKeys(from, fn)
	}
}

// Has is Get(t, row) != nil without decoding.
func (c *cell) Has(t *state.Table, row string) bool {
	tb := c.accessTable(t)
	if tb == nil {
		return false
	}
	sl := tb.slots.findAmongFew(row)
	if sl == nil {
		if sl = tb.findSlot(tb.hashRow(row), row); sl != nil && sl.value != nil {
			c.s.admitSlot(sl)
		}
	}
	return sl != nil && sl.value != nil
}

// Count implements [state.Cell].
func (c *cell) Count(t *state.Table) int {
	if tb := c.accessTable(t); tb != nil {
		return tb.countRows()
	}
	return 0
}

// IsEmpty is Count(t) == 0, without reading all of a large table.
func (c *cell) IsEmpty(t *state.Table) bool {
	tb := c.accessTable(t)
	return tb == nil || !tb.hasRows()
}

// Expire implements [state.Cell].
func (c *cell) Expire(t *state.Table, now state.Time, limit int) state.Time {
	if tb := c.accessTable(t); tb != nil {
		return tb.expireRows(now, limit)
	}
	return 0
}

func (c *cell) isChecked(t *state.Table) bool {
	return c.tick == c.s.tick && c.s.checked[t.ID%checkedTables] == t
}

// checkAccess raises a fault for a stale handle or an undeclared table.
func (c *cell) checkAccess(t *state.Table) {
	if c.tick != c.s.tick {
		state.Faultf("cell %q used after the entry that it was opened for", c.id.Key)
	}
	if c.s.tables[t.ID] == nil {
		state.Faultf("table %s was not declared when the store was opened", t)
	}
	c.s.checked[t.ID%checkedTables] = t
}

// accessTable checks the access, and returns the table or nil.
func (c *cell) accessTable(t *state.Table) *table {
	if !c.isChecked(t) {
		c.checkAccess(t)
	}
	return c.findTable(t.ID)
}

func (c *cell) findTable(id state.TableID) *table {
	for at := int(c.starts[id>>startShift]) - 1; uint(at) < uint(len(c.tables)); at++ {
		if ref := &c.tables[at]; ref.id == id {
			return ref.table
		} else if ref.id > id {
			break
		}
	}
	return nil
}

const startShift = 28

// openTable finds a table, or adds it without rows.
func (c *cell) openTable(id state.TableID) *table {
	if tb := c.findTable(id); tb != nil {
		return tb
	}
	return c.addTable(id)
}

func (c *cell) addTable(id state.TableID) *table {
	tb := c.s.freeTables.get()
	tb.cell, tb.kind, tb.seed = c, c.s.kindOf(c.id.Stage, id), mixHash(c.hash, uint64(id))
	tb.counted, tb.oldest, tb.slots.list, tb.expiries = true, maxAddress, tb.inline[:0], noExpiries
	c.tables = append(c.tables, tableRef{id, tb})
	for i := len(c.tables) - 1; i > 0 && c.tables[i-1].id > id; i-- {
		c.tables[i-1], c.tables[i] = c.tables[i], c.tables[i-1]
	}
	for i := len(c.tables) - 1; i >= 0; i-- {
		c.starts[c.tables[i].id>>startShift] = uint8(min(i+1, 255))
	}
	c.s.decodedBytes += tableBytes
	return tb
}

// tableKind holds the statistics of one table across all cells of a stage.
type tableKind struct {
	*state.Table
	key      uint64 // in Store.kinds
	churn    int    // positive while most rows are replaced or deleted soon after they are set
	rowBytes int    // decaying maximum of the encoded row size

	isPiecemeal bool // its stage has a table that is [state.Table.Piecemeal], and it is not declared to be small
}

func (s *Store) kindOf(stage state.StageID, id state.TableID) *tableKind {
	key := uint64(stage)<<32 | uint64(id)
	recent := &s.recentKinds[(uint32(stage)^uint32(id))%uint32(len(s.recentKinds))]
	if *recent != nil && (*recent).key == key {
		return *recent
	}
	kind := s.kinds[key]
	if kind == nil {
		if kind = (&tableKind{Table: s.tables[id], key: key}); kind.Table == nil {
			kind.Table = codec.UnknownTable(id)
		}
		isSmall := kind.MaxRows > 0 && kind.MaxRows <= s.opts.limits.loadRows
		kind.isPiecemeal = !isSmall && slices.ContainsFunc(s.opts.Tables, func(t *state.Table) bool {
			return t.Piecemeal && state.StageID(state.IDOf(t.Stage)) == stage
		})
		s.kinds[key] = kind
	}
	*recent = kind
	return kind
}

package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Browser shows a group's stored rows as its operators see them. It shares nothing with a running [Core].
// Like the rows that it reads, it raises a [state.Fault].
type Browser struct {
	rows       state.Browser
	txn        *txn
	placement  *placement
	broadcasts *broadcasts
	scratches  map[state.StageID]*any
}

// browsedStore is as much of a store as reading takes.
type browsedStore struct {
	state.Store
	rows state.Browser
}

func (s browsedStore) Cell(id state.CellID) state.Cell { return s.rows.Cell(id) }

// NewBrowser reads the group's log time and which shards it has.
func NewBrowser(cfg Config, rows state.Browser) *Browser {
	t := newTxn(cfg, browsedStore{rows: rows})
	t.logTime, t.level = rowOr(t.groupCell, tabGroup, "", groupRow{}).LogTime, uint8(rowOr(t.groupCell, tabLevel, "", levelRow{FirstLevel}).Level)
	t.loadFounding()
	return &Browser{rows, t, loadPlacement(t), &broadcasts{txn: t}, map[state.StageID]*any{}}
}

// LogTime is that of the last entry.
func (b *Browser) LogTime() state.Time { return b.txn.logTime }

// PlacementOf says which group owns a shard, as far as this group knows.
func (b *Browser) PlacementOf(s state.Shard) Placement {
	return b.placement.describeShard(s)
}

// ReadCell returns the rows of one key.
func (b *Browser) ReadCell(id state.CellID) operators.Reader { return b.newReader(id, b.rows.Cell(id)) }

// ScanCells visits the keys of a shard and stage in order, from a key on, until fn returns false.
func (b *Browser) ScanCells(shard state.Shard, stage state.StageID, from string, fn func(r operators.Reader) bool) {
	reused := b.newReader(state.CellID{}, nil)
	b.rows.Cells(shard, stage, from, func(key string, cell state.Cell) bool {
		reused.id, reused.cell = state.CellID{Shard: shard, Stage: stage, Key: key}, cell
		reused.meta.SwitchTo(reused.id, cell)
		return fn(reused)
	})
}

func (b *Browser) newReader(id state.CellID, cell state.Cell) *queryReader {
	r := newQueryReader(b.txn, b.broadcasts, id, cell)
	r.scratches = b.scratches
	return r
}

package core

import (
	"fmt"
	"slices"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Query answers a stage's read-only query for one key, as of the last applied entry. A nil
// answer means that the key has nothing. A frozen shard gives [ErrElsewhere], because it may
// already have changed in its new group.
func (c *Core) Query(stage, query, key string, q state.Visitable) (answer state.Visitable, err error) {
	if shard := c.txn.cfg.ShardOf(stage, key); !c.placement.servesShard(shard) {
		return nil, fmt.Errorf("core: query %s/%s: shard %d: %w", stage, query, shard, ErrElsewhere)
	}
	return c.QueryStale(stage, query, key, q)
}

// QueryStale is like [Core.Query], but also answers from a frozen shard.
func (c *Core) QueryStale(stage, query, key string, q state.Visitable) (answer state.Visitable, err error) {
	cfg := &c.txn.cfg
	port, shard := cfg.Plan.Query(stage, query), cfg.ShardOf(stage, key)
	switch {
	case port == nil:
		return nil, fmt.Errorf("core: stage %s answers no query %q", stage, query)
	case !isValidKey(key, Level):
		return nil, fmt.Errorf("core: query %s/%s: %s", stage, query, operators.CodeKeyInvalid)
	case !c.placement.ownsShard(shard):
		return nil, fmt.Errorf("core: query %s/%s: shard %d: %w", stage, query, shard, ErrElsewhere)
	}
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *state.Fault:
			panic(p)
		default:
			err = fmt.Errorf("core: query %s/%s: %s", stage, query, operators.CodeOperatorPanic)
		}
	}()
	id := state.CellID{Shard: shard, Stage: cfg.Plan.Stage(stage).ID, Key: key}
	if c.queryScratches == nil {
		c.queryScratches = map[state.StageID]*any{}
	}
	c.txn.store.Look(id, func(cell state.Cell) {
		r := newQueryReader(c.txn, c.broadcasts, id, cell)
		r.scratches = c.queryScratches
		answer, err = port.Ask(r, q)
	})
	return answer, err
}

// queryReader is the reader of a query, a list or a report.
type queryReader struct {
	operators.NoCall
	cellReader
	scratches map[state.StageID]*any // nil if dry runs reuse no memory
}

var (
	_ operators.Engine       = (*queryReader)(nil)
	_ operators.RowShortcuts = (*queryReader)(nil)
)

func newQueryReader(t *txn, b *broadcasts, id state.CellID, cell state.Cell) *queryReader {
	meta := keymeta.Meta{ID: id, Cell: cell}
	return &queryReader{cellReader: cellReader{txn: t, broadcasts: b, id: id, cell: cell, meta: meta}}
}

func (r *queryReader) QueryScratch() *any {
	if r.scratches == nil {
		return new(any)
	}
	if r.scratches[r.id.Stage] == nil {
		r.scratches[r.id.Stage] = new(any)
	}
	return r.scratches[r.id.Stage]
}

// ReadKey calls fn with the rows of a stage's key as its operator sees them. It is for tests.
func (c *Core) ReadKey(stage *topology.Stage, key string, fn func(r operators.Reader)) {
	id := state.CellID{Shard: c.txn.cfg.shardOf(key, stage.Together), Stage: stage.ID, Key: key}
	c.txn.store.Look(id, func(cell state.Cell) { fn(newQueryReader(c.txn, c.broadcasts, id, cell)) })
}

// FindDecision returns the stage and key that made a decision within [topology.IndexLifetime].
func (c *Core) FindDecision(id string) (stage, key string, ok bool, err error) {
	shard, hour, ok := ParseDecisionID(id)
	if !ok || int(shard) >= c.txn.cfg.Shards {
		return "", "", false, nil
	}
	if !c.placement.servesShard(shard) {
		return "", "", false, ErrElsewhere
	}
	stage, key, ok = c.decisions.findDecision(id, shard, hour)
	return stage, key, ok, nil
}

// cellReader implements [operators.Reader] for queries and calls.
type cellReader struct {
	*txn
	broadcasts *broadcasts
	id         state.CellID
	cell       state.Cell
	meta       keymeta.Meta

	listed  []operators.ListedRow // reused by ListRows, as is listRow
	listRow func(string, state.Visitable) bool
}

func (r *cellReader) Level() uint8        { return r.level }
func (r *cellReader) Key() string         { return r.id.Key }
func (r *cellReader) LogTime() state.Time { return r.logTime }

func (r *cellReader) Row(t *state.Table, row string) state.Visitable {
	r.meter.CountRows(1)
	if t.Inline {
		return r.meta.ReadRow(r.codec, t, row)
	}
	return r.cell.Get(t, row)
}

func (r *cellReader) CountRows(t *state.Table) int {
	if t.Inline && r.meta.FindInline(t) != nil {
		return 1 + r.cell.Count(t)
	}
	return r.cell.Count(t)
}

// HasRows is what [operators.Table.HasRows] asks for.
func (r *cellReader) HasRows(t *state.Table) bool {
	return t.Inline && r.meta.FindInline(t) != nil || !keymeta.IsEmptyTable(r.cell, t)
}

func (r *cellReader) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	switch inline := r.meta.FindInline(t); {
	case inline == nil || !keymeta.IsInScan(inline.Key, prefix, from):
		r.meter.ScanRows(r.cell, t, prefix, from, fn)
	case keymeta.IsEmptyTable(r.cell, t):
		r.meter.CountRows(1)
		fn(inline.Key, r.meta.DecodeInline(r.codec, inline, t))
	default:
		keymeta.ScanWithInline(inline.Key, r.meta.DecodeInline(r.codec, inline, t), fn, func(fn func(string, state.Visitable) bool) {
			r.meter.ScanRows(r.cell, t, prefix, from, fn)
		})
	}
}

// ListRows is what [operators.Table.Each] asks for.
func (r *cellReader) ListRows(t *state.Table, prefix string) []operators.ListedRow {
	if r.listRow == nil {
		r.listRow = func(row string, value state.Visitable) bool {
			r.listed = append(r.listed, operators.ListedRow{Key: row, Value: value})
			return true
		}
	}
	if r.listed = r.listed[:0]; cap(r.listed) > maxReusedRows {
		r.listed = nil
	}
	r.cell.Scan(t, prefix, "", r.listRow)
	if inline := r.meta.FindInline(t); inline != nil && keymeta.IsInScan(inline.Key, prefix, "") {
		at := 0
		for at < len(r.listed) && r.listed[at].Key < inline.Key {
			at++
		}
		r.listed = slices.Insert(r.listed, at, operators.ListedRow{Key: inline.Key, Value: r.meta.DecodeInline(r.codec, inline, t)})
	}
	r.meter.CountRows(len(r.listed))
	return r.listed
}

const maxReusedRows = 256

func (r *cellReader) BroadcastRow(t *state.Table, row string) state.Visitable {
	r.meter.CountRows(1)
	return r.broadcasts.readRow(t, row)
}

func (r *cellReader) ScanBroadcast(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	r.meter.ScanRows(r.broadcasts.cellOf(t), t, prefix, from, fn)
}

// FirstBroadcast is what [operators.Broadcast.First] asks for.
func (r *cellReader) FirstBroadcast(t *state.Table, prefix string) (string, state.Visitable) {
	r.meter.CountRows(1)
	return r.broadcasts.findFirst(t, prefix)
}

// BroadcastChanges is what [operators.BroadcastVersion] asks for. It also changes with the feature level, on which
// built-in policies depend. Otherwise a replica that ran through a raise would disagree with one that started after it.
func (r *cellReader) BroadcastChanges() uint64 { return (r.broadcasts.changes+1)<<8 | uint64(r.level) }

// TableChanges is what [operators.TableVersion] asks for.
func (r *cellReader) TableChanges(t *state.Table) uint64 { return r.broadcasts.changed[t.ID] + 1 }

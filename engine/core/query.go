package core

import (
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Query answers a stage's read-only query for one key, as of the last applied entry. A nil
// answer means that the key has nothing. A frozen shard gives [ErrElsewhere], because it may
// already have changed in its new group.
func (c *Core) Query(stage, query, key string, q state.Visitable) (answer state.Visitable, err error) {
	if shard := c.txn.cfg.shardOf(key); !c.placement.servesShard(shard) {
		return nil, fmt.Errorf("core: query %s/%s: shard %d: %w", stage, query, shard, ErrElsewhere)
	}
	return c.QueryStale(stage, query, key, q)
}

// QueryStale is like [Core.Query], but also answers from a frozen shard.
func (c *Core) QueryStale(stage, query, key string, q state.Visitable) (answer state.Visitable, err error) {
	cfg := &c.txn.cfg
	port, shard := cfg.Plan.Query(stage, query), cfg.shardOf(key)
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
	c.txn.store.Look(id, func(cell state.Cell) {
		answer, err = port.Ask(c.newCellReader(id, cell), q)
	})
	return answer, err
}

// ReadKey calls fn with the rows of a stage's key as its operator sees them. It is for tests.
func (c *Core) ReadKey(stage *topology.Stage, key string, fn func(r operators.Reader)) {
	id := state.CellID{Shard: c.txn.cfg.shardOf(key), Stage: stage.ID, Key: key}
	c.txn.store.Look(id, func(cell state.Cell) { fn(c.newCellReader(id, cell)) })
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
	meta       keyMeta
}

func (c *Core) newCellReader(id state.CellID, cell state.Cell) *cellReader {
	return &cellReader{c.txn, c.broadcasts, id, cell, keyMeta{id: id, cell: cell}}
}

func (r *cellReader) Key() string         { return r.id.Key }
func (r *cellReader) LogTime() state.Time { return r.logTime }

func (r *cellReader) Row(t *state.Table, row string) state.Visitable {
	switch {
	case !r.meta.holdsMain(t):
		return r.cell.Get(t, row)
	case r.meta.main.key == row:
		return r.decodeMain(&r.meta, t)
	}
	return nil
}

func (r *cellReader) CountRows(t *state.Table) int {
	if r.meta.holdsMain(t) {
		return 1
	}
	return r.cell.Count(t)
}

func (r *cellReader) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	if !r.meta.holdsMain(t) {
		r.cell.Scan(t, prefix, from, fn)
	} else if row := r.meta.main.key; isInScan(row, prefix, from) {
		fn(row, r.decodeMain(&r.meta, t))
	}
}

func (r *cellReader) BroadcastRow(t *state.Table, row string) state.Visitable {
	return r.broadcasts.cellOf(t).Get(t, row)
}

func (r *cellReader) ScanBroadcast(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	r.broadcasts.cellOf(t).Scan(t, prefix, from, fn)
}

// FirstBroadcast is what [operators.Broadcast.First] asks for.
func (r *cellReader) FirstBroadcast(t *state.Table, prefix string) (string, state.Visitable) {
	return r.broadcasts.findFirst(t, prefix)
}

// BroadcastChanges is what [operators.BroadcastVersion] asks for.
func (r *cellReader) BroadcastChanges() uint64 { return r.broadcasts.changes }

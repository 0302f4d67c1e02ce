package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Below [BlockLevel] each indexed decision is a row, in the cell of its shard and hour. Row key:
// the id's hash.
var tabDecision = newTable[decisionRow]("!decision", "decision", operators.Lifetime(topology.IndexLifetime))

// decisionRow names the cell that made a decision.
type decisionRow struct {
	Stage string `v:"stage"`
	Key   string `v:"key"`
}

func (d *decisions) indexLegacyDecision(id string, from state.CellID, hour int64) {
	meta, expires := d.timers.openMeta(hourCellID(from.Shard, hour)), d.logTime+tabDecision.Lifetime
	meta.cell.Set(tabDecision, id[idHashOffset:], &decisionRow{d.stages[from.Stage].Name, from.Key}, expires)
	meta.scheduleExpiry(expires, tabDecision.Lifetime)
	d.timers.saveMeta(meta)
}

package sim

import (
	"cmp"
	"iter"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// openLogs returns what an archive without gaps would have of the present incarnation.
func openLogs(w *world) *backtest.Memory {
	source := &backtest.Memory{}
	for _, g := range w.groups {
		store := cmp.Or(g.base.store, memstate.New(w.tables, w.codec))
		source.Groups = append(source.Groups, replay.Group{Config: w.coreConfig(g.id, w.incarnation, feature.Newest), Store: store, Index: uint64(g.base.index)})
		source.Logs = append(source.Logs, g.readLog)
	}
	return source
}

// readLog is a [replay.Log].
func (g *group) readLog(after uint64) iter.Seq2[replay.Entry, error] {
	return func(yield func(replay.Entry, error) bool) {
		var moment state.Time
		for i := int(after); i < len(g.results); i++ {
			if g.log[i].bytes == nil {
				continue
			}
			e := g.w.decodeEntry(g.log[i])
			moment = cmp.Or(archive.MomentOf(e), moment)
			if !yield(replay.Entry{Index: uint64(i + 1), Moment: moment, Entry: e}, nil) {
				return
			}
		}
	}
}

package changelog

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// CarriedRun is a partition's current run on its way to the partition's mirror, which may be read by another group.
type CarriedRun struct {
	Run   run           `v:"run"`
	Marks []carriedMark `v:"marks"`
	// IsTooLong says that the run was left behind. A repeated change in its remainder would count as a duplicate.
	IsTooLong bool `v:"too_long"`
}

type carriedMark struct {
	Key  string `v:"key"`
	Mark mark   `v:"mark"`
}

// maxCarriedMarks keeps a run within one log entry. It is enough for 2,000 changes.
const maxCarriedMarks = 6000

// ExportRun returns nil if the partition has no run.
func ExportRun(partition state.Cell) *CarriedRun {
	stored, ok := partition.Get(TabRun, "").(*run)
	if !ok {
		return nil
	}
	carried := &CarriedRun{Run: *stored}
	partition.Scan(TabMark, operators.RowNumber(stored.Number), "", func(key string, m state.Visitable) bool {
		carried.Marks = append(carried.Marks, carriedMark{key, *m.(*mark)})
		return len(carried.Marks) <= maxCarriedMarks
	})
	if len(carried.Marks) > maxCarriedMarks {
		return &CarriedRun{IsTooLong: true}
	}
	return carried
}

// ImportRun has a partition continue a run, which may be nil.
func ImportRun(partition state.Cell, carried *CarriedRun) {
	if carried == nil || carried.IsTooLong {
		return
	}
	t := tracker{run: carried.Run, cell: partition}
	t.storeMarks(carried.Marks)
	t.storeRun()
}

func (t *tracker) storeMarks(marks []carriedMark) {
	for _, m := range marks {
		t.cell.Set(TabMark, m.Key, new(m.Mark), 0)
	}
}

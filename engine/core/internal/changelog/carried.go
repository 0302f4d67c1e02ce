package changelog

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// RunPage is a part of a partition's current run on its way to the partition's mirror, which may be read by another
// group.
type RunPage struct {
	Run   run           `v:"run"`
	Marks []carriedMark `v:"marks"`
	Next  string        `v:"next"` // where the next page begins, or empty on the last page
}

type carriedMark struct {
	Key  string `v:"key"`
	Mark mark   `v:"mark"`
}

// marksPerPage keeps the log entry of a page small.
const marksPerPage = 1000

// ExportRun returns the first page, or the one that begins at [RunPage.Next]. It returns nil if the partition has no
// run.
func ExportRun(partition state.Cell, from string) *RunPage {
	stored, ok := partition.Get(TabRun, "").(*run)
	if !ok {
		return nil
	}
	page := &RunPage{Run: *stored}
	partition.Scan(TabMark, operators.RowNumber(stored.Number), from, func(key string, m state.Visitable) bool {
		if len(page.Marks) == marksPerPage {
			page.Next = key
			return false
		}
		page.Marks = append(page.Marks, carriedMark{key, *m.(*mark)})
		return true
	})
	return page
}

// ImportRun stores a page. A partition that has all pages continues the run.
func ImportRun(partition state.Cell, page *RunPage) {
	t := tracker{run: page.Run, cell: partition}
	t.storeMarks(page.Marks)
	t.storeRun()
}

func (t *tracker) storeMarks(marks []carriedMark) {
	for _, m := range marks {
		t.cell.Set(TabMark, m.Key, new(m.Mark), 0)
	}
}

package replay

import (
	"iter"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

func TestMergeLogs(t *testing.T) {
	at := func(index uint64, seconds state.Time, items ...core.Item) Entry {
		return Entry{Index: index, Moment: seconds * state.Second, Entry: &core.Entry{Items: items}}
	}
	message := core.Item{Lane: &core.Lane{Reached: 5 * state.Second}}
	piece := core.Item{Import: &core.Import{From: 0, Move: 2}}
	rewind := core.Item{Control: &core.Control{Kind: core.ControlRewind}}
	// The indexes are the order that is wanted.
	cases := map[string][][]Entry{
		"by moments":                 {{at(1, 1), at(4, 4)}, {at(2, 2), at(3, 3)}},
		"a message to a slow clock":  {{at(1, 5), at(4, 6)}, {at(2, 3, message), at(3, 4)}},
		"a move to a slow clock":     {{at(1, 5), at(2, 6)}, {at(3, 3, piece), at(4, 4)}},
		"rewinds after a wrong time": {{at(1, 900, rewind), at(5, 2)}, {at(2, 901), at(3, 902, rewind), at(4, 1)}},
	}
	for name, entries := range cases {
		var logs []Log
		for _, log := range entries {
			logs = append(logs, func(uint64) iter.Seq2[Entry, error] {
				return func(yield func(Entry, error) bool) {
					slices.Values(log)(func(e Entry) bool { return yield(e, nil) })
				}
			})
		}
		var got []uint64
		err := mergeLogs(logs, []uint64{0, 0}, func(_ int, e Entry) (bool, error) {
			got = append(got, e.Index)
			return true, nil
		})
		if err != nil || !slices.IsSorted(got) || len(got) != len(slices.Concat(entries...)) {
			t.Errorf("%s: mergeLogs = %v, %v; want all in order", name, got, err)
		}
	}
}

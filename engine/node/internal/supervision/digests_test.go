package supervision

import (
	"slices"
	"testing"

	"anabranch.dev/state"
)

func TestJudge(t *testing.T) {
	type sums = map[string]map[uint64]state.Digest
	d := func(index, lo uint64) map[uint64]state.Digest { return map[uint64]state.Digest{index: {Lo: lo}} }
	for _, tt := range []struct {
		name   string
		sums   sums
		voters int
		want   verdict
	}{
		{"alone", sums{"a": d(5, 1)}, 3, verdict{kind: agreed}},
		{"equal", sums{"a": d(5, 1), "b": d(5, 1), "c": d(5, 1)}, 3, verdict{kind: agreed}},
		{"no common index", sums{"a": d(5, 1), "b": d(6, 2), "c": d(7, 3)}, 3, verdict{kind: agreed}},
		{"in the majority", sums{"a": d(5, 1), "b": d(5, 1), "c": d(5, 2)}, 3, verdict{kind: agreed}},
		{"in the minority", sums{"a": d(5, 1), "b": d(5, 2), "c": d(5, 2)}, 3, verdict{minority, 5, []string{"b", "c"}}},
		{"all different", sums{"a": d(5, 1), "b": d(5, 2), "c": d(5, 3)}, 3, verdict{noMajority, 5, []string{"b", "c"}}},
		{"two voters", sums{"a": d(5, 1), "b": d(5, 2)}, 2, verdict{noMajority, 5, []string{"b"}}},
		{"one is silent", sums{"a": d(5, 1), "b": d(5, 2), "c": {}}, 3, verdict{inconclusive, 5, []string{"b"}}},
		{"even number", sums{"a": d(5, 1), "b": d(5, 1), "c": d(5, 2), "d": d(5, 2)}, 4, verdict{noMajority, 5, []string{"c", "d"}}},
		{"an older index tells", sums{"a": {5: {Lo: 1}, 9: {Lo: 9}}, "b": d(5, 2), "c": d(5, 2)}, 3, verdict{minority, 5, []string{"b", "c"}}},
		{"the one that differs was wrong before", sums{"a": {5: {Lo: 1}, 9: {Lo: 3}}, "b": {5: {Lo: 2}, 9: {Lo: 4}}, "c": d(5, 1)}, 3, verdict{kind: agreed}},
		{"another one differs since", sums{"a": {5: {Lo: 1}, 9: {Lo: 3}}, "b": d(5, 2), "c": {5: {Lo: 1}, 9: {Lo: 4}}}, 3, verdict{inconclusive, 9, []string{"c"}}},
	} {
		got := judgeDigests("a", tt.sums, tt.voters)
		if got.kind != tt.want.kind || got.index != tt.want.index || !slices.Equal(got.others, tt.want.others) {
			t.Errorf("%s: judge = %+v; want %+v", tt.name, got, tt.want)
		}
	}
}

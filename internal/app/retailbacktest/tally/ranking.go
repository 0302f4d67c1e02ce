package tally

import (
	"slices"
	"sort"

	"anabranch.dev/connectors/comparison"
)

// ranking keeps the largest differences of one run. Of equal ones it keeps the first.
type ranking struct {
	most int
	list []ranked // the largest first
}

type ranked struct {
	size    float64
	explain func() comparison.Difference
}

func newRankings(runs, most int) []ranking { return slices.Repeat([]ranking{{most: most}}, runs) }

func (r *ranking) admits(size float64) bool {
	return len(r.list) < r.most || r.most > 0 && size > r.list[r.most-1].size
}

func (r *ranking) add(size float64, explain func() comparison.Difference) {
	at := sort.Search(len(r.list), func(i int) bool { return r.list[i].size < size })
	r.list = slices.Insert(r.list, at, ranked{size, explain})
	r.list = r.list[:min(len(r.list), r.most)]
}

func (r *ranking) appendTo(differences []comparison.Difference) []comparison.Difference {
	for _, d := range r.list {
		differences = append(differences, d.explain())
	}
	return differences
}

func measureGap[N ~int64](a, b N) float64 { return float64(max(a, b)) - float64(min(a, b)) }

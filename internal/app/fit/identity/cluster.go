package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/state"
)

// scoredPair is a pair with log₂ of the odds that it is one person.
type scoredPair struct {
	Pair
	odds state.Decimal
}

// scorePairs returns the pairs whose odds are at least threshold.
func scorePairs(m *matching.Model, persons []Person, pairs []Pair, threshold state.Decimal) (list []scoredPair) {
	for _, p := range pairs {
		if odds := m.Compare(persons[p.A].Fields, persons[p.B].Fields); odds >= threshold {
			list = append(list, scoredPair{p, odds})
		}
	}
	return list
}

// maxCompared bounds the records of a cluster that one record is compared with.
const maxCompared = 20

// estimateClusters stands in for the labels that the records lack. It clusters by average
// linkage: two clusters join only if their records agree on the whole, so one chance match
// does not chain strangers together as it does in [FindClusters].
func estimateClusters(m *matching.Model, persons []Person, pairs []Pair) []int {
	likely := scorePairs(m, persons, pairs, 0)
	slices.SortStableFunc(likely, func(a, b scoredPair) int { return cmp.Compare(b.odds, a.odds) })
	f, members := newForest(len(persons)), make([][]int, len(persons))
	for i := range members {
		members[i] = []int{i}
	}
	for _, p := range likely {
		a, b := f.findRoot(p.A), f.findRoot(p.B)
		if a != b && meanOdds(m, persons, members[a], members[b]) >= m.Prior/2 { // halfway from no evidence to even odds
			both := slices.Concat(members[a], members[b])
			members[f.joinPair(p.Pair)] = both[:min(len(both), maxCompared)]
		}
	}
	return f.listRoots()
}

func meanOdds(m *matching.Model, persons []Person, some, others []int) (sum state.Decimal) {
	for _, a := range some {
		for _, b := range others {
			sum += m.Compare(persons[a].Fields, persons[b].Fields)
		}
	}
	return sum / state.Decimal(len(some)*len(others))
}

// FindClusters links the pairs whose odds are at least threshold (log₂, in millionths), as the
// engine does, and names each person's cluster by its first member.
func FindClusters(m *matching.Model, persons []Person, pairs []Pair, threshold state.Decimal) []int {
	f := newForest(len(persons))
	for _, p := range scorePairs(m, persons, pairs, threshold) {
		f.joinPair(p.Pair)
	}
	return f.listRoots()
}

// forest is a union-find structure: the parent of each record.
type forest []int

func newForest(n int) forest {
	f := make(forest, n)
	for i := range f {
		f[i] = i
	}
	return f
}

func (f forest) findRoot(i int) int {
	for f[i] != i {
		f[i] = f[f[i]]
		i = f[i]
	}
	return i
}

func (f forest) joinPair(p Pair) (root int) {
	a, b := f.findRoot(p.A), f.findRoot(p.B)
	f[max(a, b)] = min(a, b)
	return min(a, b)
}

func (f forest) listRoots() []int {
	for i := range f {
		f[i] = f.findRoot(i)
	}
	return f
}

// Evaluation compares a model's matches with the truth, pair by pair after transitive closure.
type Evaluation struct {
	Found, True, Right int
}

// Precision is the share of the pairs found that are right.
func (j Evaluation) Precision() float64 { return ratioOf(j.Right, j.Found) }

// Recall is the share of the true pairs that were found.
func (j Evaluation) Recall() float64 { return ratioOf(j.Right, j.True) }

// F1 is the harmonic mean of precision and recall.
func (j Evaluation) F1() float64 { return 2 * float64(j.Right) / float64(max(j.Found+j.True, 1)) }

func ratioOf(part, whole int) float64 {
	if whole == 0 {
		return 1
	}
	return float64(part) / float64(whole)
}

// EvaluateClusters compares clusters with each record's true or estimated identity.
func EvaluateClusters[T comparable](found []int, truth []T) Evaluation {
	var j Evaluation
	foundSize, trueSize := map[int]int{}, map[T]int{}
	type both struct {
		found int
		truth T
	}
	together := map[both]int{}
	for i, f := range found {
		j.Found += foundSize[f]
		foundSize[f]++
		j.True += trueSize[truth[i]]
		trueSize[truth[i]]++
		j.Right += together[both{f, truth[i]}]
		together[both{f, truth[i]}]++
	}
	return j
}

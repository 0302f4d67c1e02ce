package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/state"
)

// Person is one record that describes a person.
type Person struct {
	Name   string // of the row
	Fields []matching.Value
}

// Pair is two persons by position, the lower one first.
type Pair struct{ A, B int }

// CandidatePairs returns the distinct pairs that share a blocking key, sorted.
func CandidatePairs(persons []Person, blocks []matching.Block) []Pair {
	var pairs []Pair
	for _, block := range blocks {
		same := map[string][]int{}
		for i := range persons {
			if key := block.Key(persons[i].Fields); key != "" {
				same[key] = append(same[key], i)
			}
		}
		for _, list := range same {
			if len(list) > matching.MaxInBlock {
				continue
			}
			for i, a := range list {
				for _, b := range list[i+1:] {
					pairs = append(pairs, Pair{a, b})
				}
			}
		}
	}
	slices.SortFunc(pairs, func(x, y Pair) int { return cmp.Or(cmp.Compare(x.A, y.A), cmp.Compare(x.B, y.B)) })
	return slices.Compact(pairs)
}

// ProposeBlocks returns the blocks to choose from: every field, and every two fields. In a
// pair, words count by their sound; dates and numbers have none.
func ProposeBlocks(names []string, persons []Person) []string {
	blocks, parts := slices.Clone(names), slices.Clone(names)
	for f := range names {
		words := 0 // less the other values
		for i := range persons {
			if v := &persons[i].Fields[f]; v.Sound != 0 {
				words++
			} else if v.Known() {
				words--
			}
		}
		if words > 0 {
			parts[f] = "~" + names[f]
		}
		for _, other := range parts[:f] {
			blocks = append(blocks, other+"+"+parts[f])
		}
	}
	return blocks
}

const (
	minPrecision = 0.995          // after transitive closure, against the estimated clusters
	maxRaise     = 12 * state.One // of the threshold
)

// ChooseBlocks returns the blocks and the threshold, least or higher, that unite the most
// records without merging strangers.
func ChooseBlocks(m *matching.Model, persons []Person, blocks []matching.Block, least state.Decimal) (chosen []int, threshold state.Decimal) {
	clusters := estimateClusters(m, persons, CandidatePairs(persons, blocks))
	finds := make([][]scoredPair, len(blocks))
	for i := range blocks {
		finds[i] = scorePairs(m, persons, CandidatePairs(persons, blocks[i:i+1]), least)
	}
	var best Evaluation
	for t := least; t <= least+maxRaise; t += state.One {
		if some, j := coverMatches(finds, t, clusters); j.F1() > best.F1() {
			chosen, threshold, best = some, t, j
		}
	}
	return chosen, threshold
}

// coverMatches greedily picks the block that finds the most new matches, and passes over those
// that merge strangers. Fewer are better: each block costs memory and time.
func coverMatches(all [][]scoredPair, threshold state.Decimal, clusters []int) (chosen []int, result Evaluation) {
	finds, linked := make([][]scoredPair, len(all)), newForest(len(clusters))
	for i := range all {
		finds[i] = slices.Clone(all[i])
	}
	for {
		best, most := 0, 0
		for i := range finds {
			finds[i] = slices.DeleteFunc(finds[i], func(p scoredPair) bool {
				return p.odds < threshold || linked.findRoot(p.A) == linked.findRoot(p.B)
			})
			if len(finds[i]) > most {
				best, most = i, len(finds[i])
			}
		}
		if most == 0 {
			return chosen, result
		}
		trial := slices.Clone(linked)
		for _, p := range finds[best] {
			trial.joinPair(p.Pair)
		}
		if j := EvaluateClusters(trial.listRoots(), clusters); j.Precision() >= minPrecision {
			chosen, linked, result = append(chosen, best), trial, j
		}
		finds[best] = nil
	}
}

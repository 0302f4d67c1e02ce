package identity

import (
	"cmp"
	"errors"
	"math"
	"math/rand/v2"
	"slices"

	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/state"
)

// Fit returns the model that best explains the pairs. names are the field names. It is
// deterministic.
func Fit(names []string, persons []Person, pairs []Pair) (*matching.Model, error) {
	if len(persons) < 10 || len(pairs) < 10 {
		return nil, ErrTooFew
	}
	patterns := countPatterns(persons, pairs)
	clusters := newForest(len(persons)).listRoots()
	random := sampleStrangers(persons, clusters)
	all := float64(len(persons)) * float64(len(persons)-1) / 2
	same := make(rates, len(names))
	for f := range same {
		same[f] = [matching.Levels]float64{0.8, 0.08, 0.05, 0.02, 0.05}
	}
	// The share of matches is among all pairs, as chance is. Among the candidates alone, agreeing
	// on the block would count twice and make namesakes look like one person.
	share := 0.1 * min(float64(len(pairs)), float64(len(persons))) / all
	var chance rates
	for range maxRounds {
		before := share
		chance = random.withoutMatches(same, share)
		same, share = patterns.stepEM(same, chance, share, all)
		if math.Abs(share-before) < tolerance*share {
			break
		}
	}
	m := buildModel(names, persons, clusters, same, chance, share)
	// Clusters also reveal the matches that agree on little, and which values only seem common
	// because one person has many records.
	clusters = estimateClusters(m, persons, pairs)
	matches := float64(EvaluateClusters(clusters, clusters).True)
	return buildModel(names, persons, clusters, sampleMatches(persons, clusters), sampleStrangers(persons, clusters), (matches+smoothing)/(all+1)), nil
}

func buildModel(names []string, persons []Person, clusters []int, same, chance rates, share float64) *matching.Model {
	m := &matching.Model{Prior: toMillionths(math.Log2(share / (1 - share)))}
	for f, name := range names {
		field := matching.Field{Name: name}
		for l := range field.Weights {
			field.Weights[l] = toMillionths(math.Log2(same[f][l] / chance[f][l]))
		}
		weighCommonValues(&field, f, same[f][matching.Equal], persons, clusters)
		m.Fields = append(m.Fields, field)
	}
	return m
}

// ErrTooFew: there are too few descriptions or pairs to learn from.
var ErrTooFew = errors.New("too few customer descriptions to fit a model")

const (
	randomPairs = 200_000
	maxRounds   = 200
	// smoothing is added to each level's count, so that no level is impossible.
	smoothing = 0.5
	// tolerance is the relative change below which expectation maximisation stops.
	tolerance = 1e-7
)

// rates holds, by field, the probability of each agreement level when both values are known.
type rates [][matching.Levels]float64

// commonFrom is the frequency from which a value gets its own weight.
const commonFrom = 0.01

// weighCommonValues weighs agreement on a common value by its frequency among other persons,
// which is the probability of agreeing by chance (Winkler 2000). The field's general weight
// then covers the rare values.
func weighCommonValues(field *matching.Field, f int, same float64, persons []Person, clusters []int) {
	type holder struct {
		exact   uint64
		cluster int
	}
	n, own, strangers, known := map[uint64]int{}, map[holder]int{}, map[uint64]int{}, 0.0
	for i := range persons {
		if v := &persons[i].Fields[f]; v.Known() {
			h := holder{v.Exact, clusters[i]}
			strangers[v.Exact] += 2 * (n[v.Exact] - own[h]) // ordered pairs
			n[v.Exact]++
			own[h]++
			known++
		}
	}
	rare := max(field.Weights[matching.Equal], toMillionths(math.Log2(same/commonFrom)))
	for exact, times := range n {
		if float64(times)/known >= commonFrom && strangers[exact] > 0 {
			share := float64(strangers[exact]) / float64(times) / known
			field.Common = append(field.Common, matching.Common{Exact: exact, Weight: min(rare, toMillionths(math.Log2(same/share)))})
		}
	}
	slices.SortFunc(field.Common, func(a, b matching.Common) int { return cmp.Compare(a.Exact, b.Exact) })
	field.Weights[matching.Equal] = rare
}

func toMillionths(x float64) state.Decimal {
	limit := float64(matching.MaxWeight)
	return state.Decimal(math.Round(max(-limit, min(limit, x*float64(state.One)))))
}

// pattern holds the agreement levels of one pair.
type pattern [matching.MaxFields]matching.Level

// patternCounts counts pairs by pattern, in order of first appearance.
type patternCounts struct {
	fields int
	list   []pattern
	n      []float64
}

func countPatterns(persons []Person, pairs []Pair) *patternCounts {
	t := &patternCounts{fields: len(persons[0].Fields)}
	at := map[pattern]int{}
	for _, pair := range pairs {
		p := patternOf(&persons[pair.A], &persons[pair.B])
		i, known := at[p]
		if !known {
			i = len(t.list)
			at[p] = i
			t.list, t.n = append(t.list, p), append(t.n, 0)
		}
		t.n[i]++
	}
	return t
}

func patternOf(a, b *Person) (p pattern) {
	for f := range a.Fields {
		p[f] = matching.Agreement(&a.Fields[f], &b.Fields[f])
	}
	return p
}

// sampleStrangers estimates how often records of different clusters agree.
func sampleStrangers(persons []Person, clusters []int) rates {
	rng := rand.New(rand.NewPCG(1969, uint64(len(persons))))
	sums := make(rates, len(persons[0].Fields))
	for range min(randomPairs, len(persons)*len(persons)) {
		if a, b := rng.IntN(len(persons)), rng.IntN(len(persons)); clusters[a] != clusters[b] {
			sums.countPair(&persons[a], &persons[b])
		}
	}
	return sums.normaliseCounts()
}

// sampleMatches estimates how often records of one cluster agree.
func sampleMatches(persons []Person, clusters []int) rates {
	sums, members := make(rates, len(persons[0].Fields)), make([][]int, len(persons))
	for a, c := range clusters {
		for _, b := range members[c][max(0, len(members[c])-maxCompared):] {
			sums.countPair(&persons[a], &persons[b])
		}
		members[c] = append(members[c], a)
	}
	return sums.normaliseCounts()
}

func (r rates) countPair(a, b *Person) {
	for f := range r {
		if l := matching.Agreement(&a.Fields[f], &b.Fields[f]); l != matching.Unknown {
			r[f][l]++
		}
	}
}

// minRate is the rate of a level that was never seen by chance.
const minRate = 1e-5

// withoutMatches removes the contribution of true matches, which are the given share of
// random pairs.
func (r rates) withoutMatches(same rates, share float64) rates {
	out := make(rates, len(r))
	for f := range r {
		sum := 0.0
		for l := range r[f] {
			out[f][l] = max(minRate, r[f][l]-share*same[f][l])
			sum += out[f][l]
		}
		for l := range r[f] {
			out[f][l] /= sum
		}
	}
	return out
}

// normaliseCounts turns counts into smoothed rates, in place.
func (r rates) normaliseCounts() rates {
	for f := range r {
		sum := 0.0
		for l := range r[f] {
			r[f][l] += smoothing
			sum += r[f][l]
		}
		for l := range r[f] {
			r[f][l] /= sum
		}
	}
	return r
}

// stepEM is one round of expectation maximisation: it weighs each pattern by its match
// probability and returns the new rates and share of matches.
func (t *patternCounts) stepEM(same, chance rates, share, all float64) (rates, float64) {
	sums := make(rates, t.fields)
	matched := 0.0
	for i := range t.list {
		p := &t.list[i]
		one, two := share, 1-share
		for f := range t.fields {
			if l := p[f]; l != matching.Unknown {
				one *= same[f][l]
				two *= chance[f][l]
			}
		}
		weight := t.n[i] * one / (one + two)
		matched += weight
		for f := range t.fields {
			if l := p[f]; l != matching.Unknown {
				sums[f][l] += weight
			}
		}
	}
	return sums.normaliseCounts(), matched / all
}

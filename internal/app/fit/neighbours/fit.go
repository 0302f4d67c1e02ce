// Package neighbours computes from a shop's baskets how each SKU sells and what is bought with it.
// It runs outside the cluster, so it may use floating point. Start at [Fit].
package neighbours

import (
	"cmp"
	"math"
	"slices"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Basket is a receipt or an order.
type Basket struct {
	Customer string // empty if anonymous
	Time     time.Time
	Lines    []Line // each SKU once
}

// Line is an SKU of a basket.
type Line struct {
	SKU   string
	Units int64
}

// AddUnits adds to the line of an SKU, or begins it.
func (b *Basket) AddUnits(sku string, units int64) {
	i := slices.IndexFunc(b.Lines, func(l Line) bool { return l.SKU == sku })
	if i < 0 {
		i, b.Lines = len(b.Lines), append(b.Lines, Line{SKU: sku})
	}
	b.Lines[i].Units = min(b.Lines[i].Units+units, event.MaxQuantity)
}

// SortBaskets sorts baskets by time.
func SortBaskets(baskets []Basket) {
	slices.SortStableFunc(baskets, func(a, b Basket) int { return a.Time.Compare(b.Time) })
}

const (
	// Half-lives of a basket's weight, in days.
	popularityDays = 7
	seasonDays     = 60
	repeatDays     = 30
	togetherDays   = 90

	// So many imagined baskets keep the shares of a rare SKU low.
	repeatPrior   = 10
	togetherPrior = 5

	trendFloor      = 0.001 // of baskets; below it a trend is noise
	anonymousWeight = 0.1   // recommendations are for known customers
	maxBasket       = 100   // SKUs; a larger basket says little about any two of them
	minTogether     = 2     // baskets
	keptNeighbours  = 20
)

// tally is what is summed up for one SKU.
type tally struct {
	sku          string
	units        []int64
	popularity   float64
	season       float64   // its popularity over a longer time
	later, again float64   // baskets of those who had bought it, and those of them that hold it
	baskets      []*paired // that hold it
	weight       float64   // their sum
}

// paired is a basket that counts for neighbours.
type paired struct {
	skus   []*tally
	weight float64
}

// Fit returns a record for each SKU, sorted. The baskets must be sorted by time, and none may be empty.
func Fit(baskets []Basket) (records []event.Neighbours) {
	tallies, all := map[string]*tally{}, []*tally(nil)
	visits := map[string]float64{}
	for _, b := range baskets {
		visits[b.Customer]++
	}
	decay := func(b Basket, days float64) float64 {
		return math.Exp2(b.Time.Sub(baskets[len(baskets)-1].Time).Hours() / 24 / days)
	}
	// Frequent customers and large baskets are damped, or a few resellers would decide what is popular.
	weigh := func(b Basket, days float64) float64 {
		if b.Customer == "" {
			return decay(b, days) * anonymousWeight
		}
		return decay(b, days) / math.Sqrt(visits[b.Customer])
	}
	var total, seasonTotal float64
	for _, b := range baskets {
		p, size := &paired{weight: decay(b, togetherDays)}, math.Sqrt(float64(len(b.Lines)))
		weight, season := weigh(b, popularityDays)/size, weigh(b, seasonDays)/size
		total, seasonTotal = total+weight, seasonTotal+season
		for _, l := range b.Lines {
			t := tallies[l.SKU]
			if t == nil {
				t = &tally{sku: l.SKU}
				tallies[l.SKU], all = t, append(all, t)
			}
			t.popularity, t.season = t.popularity+weight, t.season+season
			if b.Customer != "" {
				t.units = append(t.units, l.Units)
			}
			if len(b.Lines) <= maxBasket {
				p.skus, t.baskets, t.weight = append(p.skus, t), append(t.baskets, p), t.weight+p.weight
			}
		}
	}
	usual := countRepeats(baskets, tallies, func(b Basket) float64 { return weigh(b, repeatDays) })
	slices.SortFunc(all, func(a, b *tally) int { return cmp.Compare(a.sku, b.sku) })
	for _, t := range all {
		// What is going out of season will be bought again less often than it was.
		trend := math.Sqrt((t.popularity/total + trendFloor) / (t.season/seasonTotal + trendFloor))
		repeat := trend * (t.again + repeatPrior*usual/2) / (t.later + repeatPrior)
		records = append(records, event.Neighbours{SKU: t.sku, Items: t.findNeighbours(), Popularity: roundShare(t.popularity / total),
			Repeat: roundShare(min(1, repeat)), UsualUnits: findMedian(t.units)})
	}
	return records
}

// countRepeats sums up how often each SKU is bought again, and returns that share over all SKUs.
func countRepeats(baskets []Basket, tallies map[string]*tally, weigh func(Basket) float64) (usual float64) {
	left, had := map[string]float64{}, map[[2]string]bool{}
	for _, b := range baskets {
		left[b.Customer] += weigh(b)
	}
	var again, later float64
	for _, b := range baskets {
		if b.Customer == "" {
			continue
		}
		weight := weigh(b)
		left[b.Customer] -= weight
		for _, l := range b.Lines {
			if t, key := tallies[l.SKU], [2]string{b.Customer, l.SKU}; had[key] {
				t.again, again = t.again+weight, again+weight
			} else {
				had[key], t.later, later = true, t.later+left[b.Customer], later+left[b.Customer]
			}
		}
	}
	return again / max(later, 1)
}

// findNeighbours chooses by cosine similarity, so that bestsellers are not everybody's neighbours.
func (t *tally) findNeighbours() (list []event.Neighbour) {
	type pair struct {
		other   *tally
		baskets int
		weight  float64
	}
	var pairs []pair
	positions := map[*tally]int{}
	for _, b := range t.baskets {
		for _, other := range b.skus {
			i, known := positions[other]
			if !known {
				i, pairs = len(pairs), append(pairs, pair{other: other})
				positions[other] = i
			}
			pairs[i].baskets++
			pairs[i].weight += b.weight
		}
	}
	pairs = slices.DeleteFunc(pairs, func(p pair) bool { return p.other == t || p.baskets < minTogether })
	similarity := func(p pair) float64 { return p.weight / math.Sqrt(p.other.weight+togetherPrior) }
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(similarity(b), similarity(a)), cmp.Compare(a.other.sku, b.other.sku))
	})
	for _, p := range pairs[:min(len(pairs), keptNeighbours)] {
		list = append(list, event.Neighbour{SKU: p.other.sku, Share: max(1, roundShare(p.weight/(t.weight+togetherPrior)))})
	}
	return list
}

func roundShare(x float64) state.Decimal { return state.Decimal(math.Round(x * float64(state.One))) }

func findMedian(units []int64) int64 {
	if len(units) == 0 {
		return 1
	}
	slices.Sort(units)
	return units[len(units)/2]
}

// Command proposals compares stock proposals with doing nothing and with a fixed reorder point, on
// the UCI Online Retail data set. Both rules are fitted on the two months before the one that they
// are tested on, which by default is each from April on. The assumptions are in month.go.
// With --rise, the number of orders is made to rise by half within six weeks; see rise.go.
//
//	go run ./bench/proposals [--month 2011-10] [--rise thin|repeat] [--seed N] DIR
package main

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	testedSKUs = 1000 // those with most order lines before the month
	fitEvery   = 10   // of them is used for fitting
)

// parameter is one dimension of a search, which starts at values[at].
type parameter struct {
	name   string
	values []float64
	at     int
}

func (p parameter) currentValue() float64 { return p.values[p.at] }
func (p parameter) String() string        { return fmt.Sprint(p.name, " ", p.currentValue()) }

var (
	coverDays = []float64{3.5, 7, 14, 21, 28, 42}

	reorderParameters = []parameter{
		{"reorder days", []float64{3.5, 7, 14, 21, 28, 42, 56}, 3},
		{"cover days", coverDays, 2},
		{"window days", []float64{14, 28, historyDays}, 2},
	}
	proposalParameters = []parameter{
		{"service_level", []float64{0.7, 0.8, 0.9, 0.95}, 2},
		{"cover days", coverDays, 3},
		{"min_evidence", []float64{2, 4, 8}, 1},
	}
)

func buildReorderPoint(p []parameter) rule {
	return rule{reorderDays: p[0].currentValue(), coverDays: p[1].currentValue(), meanDays: p[2].currentValue()}
}

func buildProposals(p []parameter) rule {
	return makeProposals(p[0].currentValue(), p[1].currentValue(), p[2].currentValue())
}

func makeProposals(serviceLevel, coverDays, minEvidence float64) rule {
	r := &event.DefaultStockPolicy().Proposals
	r.ServiceLevel, r.MinEvidence = state.Decimal(serviceLevel*float64(state.One)), int64(minEvidence)
	r.LeadTime, r.Cover = leadDays*state.Day, state.Time(coverDays*float64(state.Day))
	r.MaxPause = state.Day       // as often as the reorder point is checked
	r.DonorKeeps = 4 * state.One // here a transfer costs more than a purchase
	return rule{proposals: r}
}

func main() {
	var months []time.Time
	flag.Func("month", "a month to test on, as YYYY-MM; by default all from April 2011 on", func(name string) error {
		start, err := time.Parse("2006-01", name)
		months = append(months, start)
		return err
	})
	var r rise
	flag.Func("rise", "make the orders rise by half: thin drops earlier orders, repeat copies later ones", r.setMethod)
	flag.Uint64Var(&r.seed, "seed", 1, "chooses the orders that --rise drops or copies")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: proposals [--month YYYY-MM] [--rise thin|repeat] [--seed N] DIR, "+
			"the folder of online_retail.csv")
		os.Exit(2)
	}
	if err := compareRules(flag.Arg(0), months, r); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func compareRules(dir string, months []time.Time, r rise) error {
	demand, err := replay.ReadUCIDemand(dir)
	if err != nil {
		return err
	}
	if len(months) == 0 {
		months = listMonths(demand)
	}
	if len(months) == 0 {
		return fmt.Errorf("%s lacks April 2011: name a month with --month", dir)
	}
	return judgeMonths(demand, months, r)
}

// rankSKUs returns each SKU's rank by order lines, from 0, and its mean price.
func rankSKUs(demand []replay.Demand) (ranks map[string]int, prices map[string]float64) {
	ranks, prices = map[string]int{}, map[string]float64{}
	lines, units := map[string]int{}, map[string]int64{}
	for _, d := range demand {
		lines[d.SKU]++
		units[d.SKU] += d.Quantity
		prices[d.SKU] += float64(d.Quantity) * float64(d.Price) / 1e6
	}
	for i, sku := range slices.SortedFunc(maps.Keys(lines), func(a, b string) int { return cmp.Or(lines[b]-lines[a], cmp.Compare(a, b)) }) {
		ranks[sku] = i
		prices[sku] /= float64(units[sku])
	}
	return ranks, prices
}

func selectSKUs(demand []replay.Demand, ranks map[string]int, every int) []replay.Demand {
	return slices.DeleteFunc(slices.Clone(demand), func(d replay.Demand) bool {
		rank, known := ranks[d.SKU]
		return !known || rank >= testedSKUs || rank%every != every/2
	})
}

// fitRule minimises the cost of the two months before the tested one.
func fitRule(name string, demand []replay.Demand, prices map[string]float64, tested time.Time, start []parameter, build func([]parameter) rule) (rule, error) {
	best, cost, err := searchParameters(start, func(p []parameter) (float64, error) {
		first, err := simulateMonth(demand, prices, tested.AddDate(0, -2, 0), build(p))
		if err != nil {
			return 0, err
		}
		second, err := simulateMonth(demand, prices, tested.AddDate(0, -1, 0), build(p))
		return first.cost + second.cost, err
	})
	if err != nil {
		return rule{}, fmt.Errorf("fit %s: %w", name, err)
	}
	fmt.Printf("%s: %q, cost in fitting £%.0f\n", name, best, cost)
	return build(best), nil
}

// searchParameters steps along one parameter at a time until no step lowers the cost.
func searchParameters(start []parameter, measureCost func([]parameter) (float64, error)) (best []parameter, least float64, err error) {
	best, tried := start, map[string]bool{fmt.Sprint(start): true}
	if least, err = measureCost(best); err != nil {
		return nil, 0, err
	}
	for improved := true; improved; {
		improved = false
		for i := range best {
			for _, step := range []int{1, -1} {
				p := slices.Clone(best)
				if p[i].at += step; p[i].at < 0 || p[i].at == len(p[i].values) || tried[fmt.Sprint(p)] {
					continue
				}
				tried[fmt.Sprint(p)] = true
				cost, err := measureCost(p)
				if err != nil {
					return nil, 0, err
				}
				if cost < least {
					best, least, improved = p, cost, true
				}
			}
		}
	}
	return best, least, nil
}

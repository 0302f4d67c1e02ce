// Command quality sends the events of a simulated population or store through the decoder and the shipped operators,
// and scores the result against the ground truth. docs/reference/results.md describes the method.
//
//	go run ./bench/quality [-people 20000] [-seed 1] [-crowd 10] [-examples 0]
//	go run ./bench/quality -store [-part exits|counts|visits] [-seed 1] [-examples 0]
//	go run ./bench/quality -offers [-part usual|groups|swap|low|estimate] [-level current|previous] [-seed 1]
//	go run ./bench/quality -headlines [-people 20000] [-seed 1] [-crowd 10]
//
// population.go generates the people, and shopping.go their events. evidence.go decides whom those events keep
// apart, and score.go computes the figures.
//
// The files of the store begin with "store". store_scenario.go lists the stores, store_stock.go starts their
// generator, and the store_score files compute the figures.
//
// The files of offers begin with "offer". offer_scenario.go lists the runs, offer_population.go generates the customers
// and their triggers, and offer_score.go computes the figures. vowpal_wabbit.py runs another learner on the same input.
//
// Only the files whose names end in "product.go" import the product, so that neither the truth nor the scores can
// depend on its logic.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
)

const usage = `usage: quality [-people N] [-seed N] [-crowd N] [-examples N]
       quality -store [-part exits|counts|visits] [-seed N] [-examples N]
       quality -offers [-part usual|groups|swap|low|estimate] [-level current|previous] [-seed N] [-seeds N]
       quality -offers -export -part usual|groups|swap|low [-seed N]
       quality -headlines [-people N] [-seed N] [-crowd N]
A population needs at least 1 person and a crowd of at least 2.
The estimate needs at least 1 seed, and the current level.`

// report is the result of the benchmark of identities or of the store.
type report interface {
	formatReport() string
	formatExamples(most int) string
}

// options are the command's flags.
type options struct {
	people, crowd, examples, seeds int
	seed                           uint64
	part, level                    string
	isStore, isOffers, isExport    bool
	isHeadlines                    bool
}

// offerLevels are the feature levels for each value of -level.
var offerLevels = map[string][]uint64{
	"":         {currentLevel, baselineLevel},
	"current":  {currentLevel},
	"previous": {baselineLevel},
}

func main() {
	var o options
	flag.IntVar(&o.people, "people", 20_000, "the size of the population")
	flag.Uint64Var(&o.seed, "seed", 1, "the seed of the population or store, and of its events")
	flag.IntVar(&o.crowd, "crowd", defaultCrowd, "score an identifier with this many users as public")
	flag.IntVar(&o.examples, "examples", 0, "print the events behind this many mistakes of each kind")
	flag.BoolVar(&o.isStore, "store", false, "score RFID and beacons in a store, instead of identity resolution")
	flag.BoolVar(&o.isOffers, "offers", false, "score the choice of offers, instead of identity resolution")
	flag.StringVar(&o.part, "part", "", "with -store or -offers, run only this part")
	flag.StringVar(&o.level, "level", "", "with -offers, run only the current or the previous feature level")
	flag.IntVar(&o.seeds, "seeds", estimateSeeds, "with -offers, the number of seeds for the estimate, from -seed on")
	flag.BoolVar(&o.isExport, "export", false, "with -offers, only print the customers and triggers of -part as JSON")
	flag.BoolVar(&o.isHeadlines, "headlines", false, "print the main figures of all three benchmarks as JSON")
	flag.Parse()
	if flag.NArg() > 0 || !o.isValid() {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	if err := o.runBenchmark(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func (o *options) isValid() bool {
	switch {
	case o.people < 1 || o.crowd < 2 || o.examples < 0 || o.seeds < 1:
		return false
	case o.isHeadlines:
		return !o.isStore && !o.isOffers && !o.isExport && o.part == "" && o.level == "" && o.examples == 0
	case o.isOffers:
		isScenario := findOfferScenario(o.part) != nil
		isPartValid := isScenario || !o.isExport && (o.part == "" || o.part == partEstimate && o.level != "previous")
		return isPartValid && !o.isStore && offerLevels[o.level] != nil
	case o.isExport || o.level != "":
		return false
	}
	return o.part == "" || o.isStore && slices.Contains([]string{partExits, partCounts, partVisits}, o.part)
}

func (o *options) runBenchmark() error {
	var r report
	var err error
	switch {
	case o.isHeadlines:
		return reportHeadlines(os.Stdout, o.seed, o.people, o.crowd)
	case o.isExport:
		return findOfferScenario(o.part).exportAudience(os.Stdout, o.seed)
	case o.isOffers:
		return reportOffers(os.Stdout, offerSelection{o.seed, o.part, offerLevels[o.level], o.seeds})
	case o.isStore:
		r, err = compareStores(o.seed, o.part)
	default:
		r, err = compareIdentity(o.seed, o.people, o.crowd)
	}
	if err != nil {
		return err
	}
	fmt.Print(r.formatReport(), r.formatExamples(o.examples))
	return nil
}

// comparison holds the scores of three ways to resolve the same events.
type comparison struct {
	evidence                   *evidence
	current, baseline, linkAll *score
}

func compareIdentity(seed uint64, people, crowd int) (*comparison, error) {
	events := generateShopping(seed, generatePopulation(seed, people))
	current, err := resolveWithProduct(currentLevel, events)
	if err != nil {
		return nil, fmt.Errorf("level %d: %w", currentLevel, err)
	}
	baseline, err := resolveWithProduct(baselineLevel, events)
	if err != nil {
		return nil, fmt.Errorf("level %d: %w", baselineLevel, err)
	}
	e := gatherEvidence(events, crowd)
	return &comparison{
		evidence: e,
		current:  scoreResolution(e, current),
		baseline: scoreResolution(e, baseline),
		linkAll:  scoreResolution(e, mergeEverything(events)),
	}, nil
}

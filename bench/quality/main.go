// Command quality sends the events of a simulated population or store through the decoder and the shipped operators,
// and scores the result against the ground truth. docs/reference/results.md describes the method.
//
//	go run ./bench/quality [-people 20000] [-seed 1] [-crowd 10] [-examples 0]
//	go run ./bench/quality -store [-part exits|counts|visits] [-seed 1] [-examples 0]
//
// population.go generates the people, and shopping.go their events. evidence.go decides whom those events keep
// apart, and score.go computes the figures.
//
// The files of the store begin with "store". store_scenario.go lists the stores, store_stock.go starts their
// generator, and the store_score files compute the figures.
//
// Only product.go and store_product.go import the product, so that neither the truth nor the scores can depend on its
// logic.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
)

const usage = `usage: quality [-people N] [-seed N] [-crowd N] [-examples N]
       quality -store [-part exits|counts|visits] [-seed N] [-examples N]
A population needs at least 1 person and a crowd of at least 2.`

// report is the result of either benchmark.
type report interface {
	formatReport() string
	formatExamples(most int) string
}

func main() {
	people := flag.Int("people", 20_000, "the size of the population")
	seed := flag.Uint64("seed", 1, "the seed of the population or store, and of its events")
	crowd := flag.Int("crowd", defaultCrowd, "score an identifier with this many users as public")
	examples := flag.Int("examples", 0, "print the events behind this many mistakes of each kind")
	isStore := flag.Bool("store", false, "score RFID and beacons in a store, instead of identity resolution")
	part := flag.String("part", "", "with -store, run only exits, counts or visits")
	flag.Parse()
	isPartValid := *part == "" || *isStore && slices.Contains([]string{partExits, partCounts, partVisits}, *part)
	if flag.NArg() > 0 || *people < 1 || *crowd < 2 || *examples < 0 || !isPartValid {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	var r report
	var err error
	if *isStore {
		r, err = compareStores(*seed, *part)
	} else {
		r, err = compareIdentity(*seed, *people, *crowd)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Print(r.formatReport(), r.formatExamples(*examples))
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

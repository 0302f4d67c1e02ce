// Command quality sends the events of a simulated population through the decoder and the shipped operators, and
// scores the result against the ground truth. docs/reference/results.md describes the method.
//
//	go run ./bench/quality [-people 20000] [-seed 1] [-crowd 10] [-examples 0]
//
// population.go generates the people, and shopping.go their events. evidence.go decides whom those events keep
// apart, and score.go computes the figures. Only product.go imports the product, so that neither the truth nor the
// scores can depend on its logic.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	people := flag.Int("people", 20_000, "the size of the population")
	seed := flag.Uint64("seed", 1, "the seed of the population and its events")
	crowd := flag.Int("crowd", defaultCrowd, "score an identifier with this many users as public")
	examples := flag.Int("examples", 0, "print the events behind this many mistakes of each kind")
	flag.Parse()
	if flag.NArg() > 0 || *people < 1 || *crowd < 2 || *examples < 0 {
		fmt.Fprintln(os.Stderr, "usage: quality [-people N] [-seed N] [-crowd N] [-examples N], "+
			"with at least 1 person and a crowd of at least 2")
		os.Exit(2)
	}
	c, err := compareIdentity(*seed, *people, *crowd)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Print(c.formatReport(), c.formatExamples(*examples))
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

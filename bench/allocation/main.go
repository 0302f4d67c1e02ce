// Command allocation serves a month of orders through the shipped operators, with and without bid
// prices, and compares what that costs with the best that hindsight allows.
//
//	go run ./bench/allocation [--orders units|lines|baskets] FOLDER
//
// The folder has demand.csv.gz, and positions-N.csv and stock-N.csv for each instance. The last month of
// the demand is served, and what comes before it is history. docs/reference/results.md has the method.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The policies that are compared with the nearest place. The second knows that the stock was
// bought to be sold within the month.
var (
	byPace  = &event.BidPricePolicy{Enabled: true}
	byStock = &event.BidPricePolicy{Enabled: true, SellThrough: state.One * 95 / 100}
)

func main() {
	grouping := flag.String("orders", "units", "what makes one order: units, lines, or baskets of the same time and region")
	flag.Parse()
	if err := run(flag.Args(), *grouping); err != nil {
		fmt.Fprintln(os.Stderr, "allocation:", err)
		os.Exit(1)
	}
}

func run(args []string, grouping string) error {
	if len(args) != 1 || !slices.Contains([]string{"units", "lines", "baskets"}, grouping) {
		return errors.New("usage: allocation [--orders units|lines|baskets] FOLDER")
	}
	instances, err := readInstances(args[0])
	if err != nil {
		return err
	}
	fmt.Println("| instance | nearest place | hindsight | bid prices | saved | with `sell_through` | saved |\n|---|---|---|---|---|---|---|")
	var mean [2]float64
	for _, in := range instances {
		nearest, err := in.serveMonth(nil, grouping)
		if err != nil {
			return err
		}
		gap, hindsight := nearest, "not solved" // where units share parcels, it is no transportation problem
		if grouping == "units" {
			gap -= in.solveHindsight()
			hindsight = fmt.Sprintf("%.0f", nearest-gap)
		}
		fmt.Printf("| %s | %.0f | %s |", in.name, nearest, hindsight)
		for i, prices := range []*event.BidPricePolicy{byPace, byStock} {
			cost, err := in.serveMonth(prices, grouping)
			if err != nil {
				return err
			}
			saved := 100 * (nearest - cost) / gap
			mean[i] += saved / float64(len(instances))
			fmt.Printf(" %.0f | %.1f %% |", cost, saved)
		}
		fmt.Println()
	}
	fmt.Printf("| mean | | | | %.1f %% | | %.1f %% |\n", mean[0], mean[1])
	fmt.Println("\nWhat is saved is a share of the gap to hindsight, or of the whole cost where that is not solved.")
	return nil
}

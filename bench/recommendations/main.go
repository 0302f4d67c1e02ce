// Command recommendations compares the shipped recommendations with bestsellers and with buying again, on
// each customer's first basket of a month. Every rule knows only the sales before that month. It also
// checks the chance of a purchase against who bought. With -chances it does only that, for every month from the given one on.
//
//	go run ./bench/recommendations [-month 2011-10] [-chances] [-products products.csv] SALES.csv
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"anabranch.dev/internal/app/fit/neighbours"
)

func main() {
	month := flag.String("month", "2011-10", "the month to judge")
	chances := flag.Bool("chances", false, "judge only the chance of a purchase, in that month and all later ones")
	products := flag.String("products", "", "a CSV file with product_id and product_category")
	if flag.Parse(); flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: recommendations [-month YYYY-MM] [-chances] [-products FILE] SALES, a CSV file as for 'anabranch fit neighbours'; only SKUs that begin with a digit count")
		os.Exit(2)
	}
	var err error
	if *chances {
		err = judgeChances(flag.Arg(0), *month)
	} else {
		err = judgeMonth(flag.Arg(0), *products, *month)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func judgeMonth(path, products, month string) error {
	data, err := readSales(path, month)
	if err != nil {
		return err
	}
	s, err := openShop(data, neighbours.Fit(data.past), products)
	if err != nil {
		return err
	}
	results, err := compareRules(s, data)
	if err != nil {
		return err
	}
	printResults(results)
	return printCalibration(s, data)
}

// sales are the baskets before a month's start, and those after it.
type sales struct {
	start       time.Time
	past, later []neighbours.Basket
}

// readSales leaves out postage and fees, which would be easy hits: the codes of goods begin with a digit.
func readSales(path, month string) (*sales, error) {
	start, err := time.Parse("2006-01", month)
	if err != nil {
		return nil, fmt.Errorf("month %q: want YYYY-MM", month)
	}
	baskets, _, err := neighbours.ReadTable(path, nil)
	if err != nil {
		return nil, err
	}
	data := &sales{start: start}
	for _, b := range baskets {
		switch b.Lines = slices.DeleteFunc(b.Lines, func(l neighbours.Line) bool { return l.SKU[0] > '9' }); {
		case len(b.Lines) == 0:
		case b.Time.Before(start):
			data.past = append(data.past, b)
		default:
			data.later = append(data.later, b)
		}
	}
	if len(data.past) == 0 || len(data.later) == 0 {
		return nil, fmt.Errorf("%s: want sales both before and in %s", path, month)
	}
	return data, nil
}

// findFirstBaskets returns each customer's first basket before end.
func findFirstBaskets(baskets []neighbours.Basket, end time.Time) map[string]neighbours.Basket {
	first := map[string]neighbours.Basket{}
	for _, b := range slices.Backward(baskets) {
		if b.Customer != "" && b.Time.Before(end) {
			first[b.Customer] = b
		}
	}
	return first
}

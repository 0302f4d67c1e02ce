// Command lint checks the house rules that a compiler does not: who may import
// whom, where third-party libraries live, what deterministic code must not do, how large
// files and types may grow, what programs and tests may link, that commands print only
// through their own streams, and that every test is in a tier.
// It runs as a test too, in the tier ci.
//
//	go run ./cmd/lint
//	go run ./cmd/lint -sizes
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	sizes := flag.Bool("sizes", false, "list the packages by size instead of checking them")
	flag.Parse()
	var faults []string
	var err error
	if *sizes {
		err = reportSizes(os.Stdout, ".")
	} else {
		faults, err = Check(".")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "lint:", err)
		os.Exit(1)
	}
	for _, f := range faults {
		fmt.Println(f)
	}
	if len(faults) > 0 {
		os.Exit(3)
	}
}

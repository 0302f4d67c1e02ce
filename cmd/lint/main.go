// Command lint checks the house rules that a compiler does not: who may import
// whom, where third-party libraries live, what deterministic code must not do, how large
// types and packages may grow, what programs and tests may link, that commands print only
// through their own streams, and that every test is in a tier.
// It runs as a test too, in the tier ci.
//
//	go run ./cmd/lint
package main

import (
	"fmt"
	"os"
)

func main() {
	faults, err := Check(".")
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

// Command cost counts what an event costs in the core and the store, and fails if that is more
// than is recorded in bench/cost/recorded.json. Run it in the repository's root:
//
//	go run ./bench/cost [--top N] [--record] [LOAD…]
//
// It counts machine instructions under valgrind, allocations and their bytes, and stored rows and bytes.
// Unlike times, these don't depend on what else the machine does. docs/internals/testing.md has the method.
// It needs linux/amd64. The exit code is 1 if a figure has risen, or if a load exceeds its twin by more than is allowed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
)

const recordedPath = "bench/cost/recorded.json"

func main() {
	top := flag.Int("top", 0, "list the dearest packages, and so many functions")
	record := flag.Bool("record", false, "write the figures to "+recordedPath+" instead of failing")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, flag.Args(), *top, *record)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "cost:", err)
		os.Exit(1)
	}
}

// run measures the named loads, or all.
func run(ctx context.Context, names []string, top int, record bool) error {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return errors.New("instructions are counted on linux/amd64 only")
	}
	recorded, err := readRecorded(recordedPath)
	if err != nil {
		return fmt.Errorf("%w: run this in the repository's root", err)
	}
	for _, name := range names {
		if !slices.ContainsFunc(recorded.Loads, func(f figures) bool { return f.Load == name }) {
			return fmt.Errorf("%s has no load %q", recordedPath, name)
		}
	}
	dir, err := os.MkdirTemp("", "anabranch-cost")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := buildTest(ctx, dir); err != nil {
		return err
	}
	risen, instructions := false, map[string]float64{}
	for i, m := range measureLoads(ctx, dir, recorded.Loads, names) {
		if m.err != nil {
			return fmt.Errorf("%s: %w", recorded.Loads[i].Load, m.err)
		}
		if m.functions == nil {
			continue
		}
		if m.functions.printTop(os.Stdout, top); record {
			recorded.Loads[i] = m.figures
		}
		risen = compareFigures(os.Stdout, m.figures, recorded.Loads[i]) || risen
		instructions[m.figures.Load] = m.figures.Instructions
	}
	if err := compareTwins(os.Stdout, instructions); err != nil {
		return err
	}
	if record {
		recorded.Go = runtime.Version()
		return recorded.write(recordedPath)
	}
	if risen {
		return fmt.Errorf("an event costs more than was recorded with %s (this is %s): see where with --top 40, and accept it with --record",
			recorded.Go, runtime.Version())
	}
	return nil
}

// Command figures measures the build's main figures, and writes them into README.md and docs/reference/results.md.
//
//	go run ./bench/figures [--smoke] [measure [NAME…] | render]
//
// The stage "measure" stores one file per measurement in bench/results/figures, and skips what it has already
// measured with these sources on this machine. The stage "render" reads only those files. Without a stage, both run.
//
// plan.go lists the measurements, and sections.tmpl has the text that they fill.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
)

// Paths in the repository.
const resultsDir = "bench/results/figures"

var pages = []string{"README.md", "docs/reference/results.md"}

func main() {
	isSmoke := flag.Bool("smoke", false, "run tiny loads once, and print the sections instead of changing the pages")
	flag.Usage = printUsage
	flag.Parse()
	stage := flag.Arg(0)
	if flag.NArg() > 0 && stage != "measure" && (stage != "render" || flag.NArg() > 1) {
		printUsage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := runStages(ctx, stage, flag.Args()[min(1, flag.NArg()):], *isSmoke); err != nil {
		fmt.Fprintln(os.Stderr, "figures:", err)
		os.Exit(1)
	}
}

func printUsage() {
	fmt.Fprintln(os.Stderr, "usage: figures [--smoke] [measure [NAME…] | render]")
	flag.PrintDefaults()
	fmt.Fprintln(os.Stderr, "measurements:")
	for _, m := range plan {
		fmt.Fprintln(os.Stderr, " ", m.name)
	}
}

// runStages runs one stage, or both if stage is empty.
func runStages(ctx context.Context, stage string, names []string, isSmoke bool) error {
	selected, err := selectMeasurements(names)
	if err != nil {
		return err
	}
	top, err := runTool(ctx, "", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return err
	}
	root := strings.TrimSpace(top)
	results := store{dir: filepath.Join(root, resultsDir), isSmoke: isSmoke}
	if isSmoke {
		cache, err := os.UserCacheDir()
		if err != nil {
			return err
		}
		results.dir = filepath.Join(cache, "anabranch", "figures-smoke")
	}
	if stage != "render" {
		if err := runMeasureStage(ctx, root, results, selected); err != nil {
			return err
		}
	}
	if stage == "measure" {
		return nil
	}
	return renderPages(os.Stdout, root, results)
}

func runMeasureStage(ctx context.Context, root string, results store, selected []measurement) (err error) {
	from, err := findOrigin(ctx, root)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "anabranch-figures-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	programs := &processRunner{root: root, dir: dir, builds: map[string]error{}}
	m := measurer{results: results, origin: from, runner: programs, progress: os.Stdout}
	return m.measureMissing(ctx, selected)
}

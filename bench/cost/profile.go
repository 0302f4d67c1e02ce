package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

// profile is the instructions of each function itself, without those that it calls.
type profile map[string]float64

// readProfile returns the counts of a callgrind file, times weight. An empty count is an error, so that
// a counter which does not work can't pass for a gain.
func readProfile(path string, weight float64) (profile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := profile{}
	function, previous, total := "", "", 0.0
	for line := range strings.SplitSeq(string(text), "\n") {
		if name, ok := strings.CutPrefix(line, "fn="); ok {
			function = trimTypeArguments(name)
		} else if line != "" && strings.ContainsAny(line[:1], "0123456789+-*") && !strings.HasPrefix(previous, "calls=") {
			_, count, _ := strings.Cut(line, " ") // after the position
			n, _ := strconv.ParseFloat(count, 64) // 0 is left out
			p[function] += n * weight
			total += n
		}
		previous = line
	}
	if total == 0 {
		return nil, fmt.Errorf("%s: no instruction was counted", path)
	}
	return p, nil
}

func trimTypeArguments(function string) string {
	if from, to := strings.IndexByte(function, '['), strings.LastIndexByte(function, ']'); 0 <= from && from < to {
		return function[:from] + function[to+1:]
	}
	return function
}

func (p profile) sum() (total float64) {
	for _, n := range p {
		total += n
	}
	return total
}

const topPackages = 15

// printTop lists the dearest packages and n functions, or nothing if n is 0.
func (p profile) printTop(w io.Writer, n int) {
	if n <= 0 {
		return
	}
	packages := profile{}
	for function, count := range p {
		last := strings.LastIndexByte(function, '/') + 1
		name, _, _ := strings.Cut(function[last:], ".")
		packages[function[:last]+name] += count
	}
	packages.printDearest(w, topPackages)
	p.printDearest(w, n)
}

func (p profile) printDearest(w io.Writer, n int) {
	names := slices.SortedFunc(maps.Keys(p), func(a, b string) int { return cmp.Or(cmp.Compare(p[b], p[a]), cmp.Compare(a, b)) })
	for _, name := range names[:min(n, len(names))] {
		fmt.Fprintf(w, "%9.0f %s\n", p[name], name)
	}
	fmt.Fprintln(w)
}

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// recording is the file of recorded figures. It also says which loads are run, and how long.
type recording struct {
	Go    string    `json:"go"`
	Loads []figures `json:"loads"`
}

// figures are the cost of one event of a load.
type figures struct {
	Load           string  `json:"load"`
	Events         int     `json:"events"`
	Warmup         int     `json:"warmup,omitempty"` // events before them, if the load has no warm-up of its own
	Instructions   float64 `json:"instructions"`
	Allocations    float64 `json:"allocations"`
	AllocatedBytes float64 `json:"allocated_bytes"`
	StoredRows     float64 `json:"stored_rows"`
	StoredBytes    float64 `json:"stored_bytes"`
}

// By what share a figure may exceed the recorded one: a few times the spread between runs.
const (
	instructionsNoise = 0.02
	allocationsNoise  = 0.01
	allocatedNoise    = 0.02 // maps grow by large steps, at moments that their random seeds decide
	storedNoise       = 0.01
)

func readRecorded(path string) (r recording, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return r, err
	}
	return r, json.Unmarshal(text, &r)
}

func (r recording) write(path string) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o644)
}

// compareFigures prints a line for each figure and reports whether one has risen beyond its noise.
func compareFigures(w io.Writer, got, want figures) (risen bool) {
	for _, f := range []struct {
		unit             string
		got, want, noise float64
	}{
		{"instructions", got.Instructions, want.Instructions, instructionsNoise},
		{"allocations", got.Allocations, want.Allocations, allocationsNoise},
		{"allocated bytes", got.AllocatedBytes, want.AllocatedBytes, allocatedNoise},
		{"stored rows", got.StoredRows, want.StoredRows, storedNoise},
		{"stored bytes", got.StoredBytes, want.StoredBytes, storedNoise},
	} {
		if f.got == 0 && f.want == 0 { // a lookup stores nothing
			continue
		}
		line := fmt.Sprintf("%-26s %10.2f %-15s recorded %10.2f %+6.1f%%", got.Load, f.got, f.unit, f.want, 100*(f.got/f.want-1))
		switch {
		case f.got > f.want*(1+f.noise):
			line, risen = fmt.Sprintf("--- FAIL: %s, above the noise of %g%%", line, 100*f.noise), true
		case f.got < f.want*(1-f.noise):
			line += ", keep the gain with --record"
		}
		fmt.Fprintln(w, line)
	}
	return risen
}

// maxCountingShare is the share of instructions that reports may add to an order. --record can't raise it.
const maxCountingShare = 0.05

// compareTwins prints a line for each load "NAME,counted" whose twin "NAME,uncounted" has instructions too.
// It fails if counting adds too many.
func compareTwins(w io.Writer, instructions map[string]float64) error {
	var faults []error
	for _, load := range slices.Sorted(maps.Keys(instructions)) {
		name, isCounted := strings.CutSuffix(load, ",counted")
		twin := name + ",uncounted"
		on, off := instructions[load], instructions[twin]
		if !isCounted || off == 0 {
			continue
		}
		line := fmt.Sprintf("%s takes %.1f%% more instructions than %s, and may take %g%%", load, 100*(on/off-1), twin, 100*maxCountingShare)
		fmt.Fprintln(w, line)
		if on > off*(1+maxCountingShare) {
			faults = append(faults, errors.New(line))
		}
	}
	return errors.Join(faults...)
}

package main

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCompareFigures(t *testing.T) {
	recorded := figures{Load: "plain", Instructions: 80_000, Allocations: 20, AllocatedBytes: 3000, StoredRows: 2, StoredBytes: 600}
	for _, c := range []struct {
		change func(*figures)
		failed string // the unit of the line that must fail
	}{
		{func(*figures) {}, ""},
		{func(f *figures) { f.Instructions, f.Allocations, f.StoredBytes = 80_500, 20.1, 601 }, ""},
		{func(f *figures) { f.Instructions, f.Allocations = 40_000, 10 }, ""},
		{func(f *figures) { f.Instructions = 82_000 }, "instructions"},
		{func(f *figures) { f.Instructions, f.Allocations = 40_000, 21 }, "allocations"},
		{func(f *figures) { f.AllocatedBytes = 3100 }, "allocated bytes"},
		{func(f *figures) { f.StoredRows = 2.1 }, "stored rows"},
		{func(f *figures) { f.StoredBytes = 609 }, "stored bytes"},
	} {
		got, out := recorded, new(strings.Builder)
		c.change(&got)
		risen := compareFigures(out, got, recorded)
		_, failure, _ := strings.Cut(out.String(), "--- FAIL: plain")
		failure, _, _ = strings.Cut(failure, "\n")
		if risen != (c.failed != "") || risen != (failure != "") || !strings.Contains(failure, c.failed) {
			t.Errorf("compareFigures(%+v) = %t and\n%swant a failure of %q", got, risen, out, c.failed)
		}
	}
}

func TestProfileLeavesOutCalls(t *testing.T) {
	path := filepath.Join(t.TempDir(), "counts")
	for text, want := range map[string]profile{
		"events: Ir\nfn=a/b.F[go.shape.[]int].g\n12 100\ncfn=c.G\ncalls=1 7\n* 40\n+2 20\n\nfn=c.G\n7 40\n-1\n\ntotals: 160\n": {"a/b.F.g": 60, "c.G": 20},
		"events: Ir\nsummary: 0\n\ntotals: 0\n": {},
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := readProfile(path, 0.5); !maps.Equal(got, want) || (err != nil) != (len(want) == 0) {
			t.Errorf("readProfile(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestBidPricesCostAtMostATenthMore(t *testing.T) {
	recorded, err := readRecorded(filepath.Base(recordedPath))
	instructions := map[string]float64{}
	for _, l := range recorded.Loads {
		instructions[l.Load] = l.Instructions
	}
	if on, off := instructions["plain,bids"], instructions["plain,nobids"]; err != nil || on == 0 || 1.02*on > 1.1*off {
		t.Errorf("an order is recorded with %.0f instructions with bid prices and %.0f without, %v", on, off, err)
	}
}

func TestCountingCostsAtMostATwentiethMore(t *testing.T) {
	recorded, err := readRecorded(filepath.Base(recordedPath))
	if err != nil {
		t.Fatal(err)
	}
	instructions, twins := map[string]float64{}, 0
	for _, l := range recorded.Loads {
		instructions[l.Load] = l.Instructions
		if strings.HasSuffix(l.Load, ",counted") {
			twins++
		}
	}
	var out strings.Builder
	if err := compareTwins(&out, instructions); err != nil || strings.Count(out.String(), "\n") != twins {
		t.Errorf("compareTwins of the recorded loads = %v and\n%swant a line for each of %d twins", err, &out, twins)
	}
	instructions["decided,counted"] = 1.051 * instructions["decided,uncounted"]
	if compareTwins(io.Discard, instructions) == nil {
		t.Error("compareTwins takes 5.1 % more; want an error")
	}
}

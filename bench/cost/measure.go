package main

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"sync"
)

// testName is the file name of the built tests of bench/replay.
const testName = "replay.test"

func buildTest(ctx context.Context, dir string) error {
	const linking = "-ldflags=-w -X anabranch.dev/state/pebblestate.fixedHashes=true"
	build := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", linking, "-o", filepath.Join(dir, testName), "./bench/replay")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build bench/replay: %w\n%s", err, out)
	}
	return nil
}

// measurement is empty for a load that was not asked for.
type measurement struct {
	figures   figures
	functions profile
	err       error
}

// measureLoads measures the named loads, or all, one on each processor.
func measureLoads(ctx context.Context, dir string, loads []figures, names []string) []measurement {
	all, slots := make([]measurement, len(loads)), make(chan struct{}, runtime.NumCPU())
	var running sync.WaitGroup
	for i, load := range loads {
		if len(names) == 0 || slices.Contains(names, load.Load) {
			slots <- struct{}{}
			running.Go(func() {
				all[i].figures, all[i].functions, all[i].err = measureLoad(ctx, dir, load)
				<-slots
			})
		}
	}
	running.Wait()
	return all
}

// measureLoad runs TestCost of bench/replay under valgrind. It returns the figures and the
// functions' instructions, both per event.
func measureLoad(ctx context.Context, dir string, l figures) (figures, profile, error) {
	load := l.Load
	counts := filepath.Join(dir, load)
	test := exec.CommandContext(ctx, "valgrind", "--quiet", "--tool=callgrind", "--instr-atstart=no", "--fair-sched=yes",
		"--separate-recs=1", "--compress-strings=no", "--callgrind-out-file="+counts,
		filepath.Join(dir, testName), "-test.run=^TestCost$/^"+regexp.QuoteMeta(load)+"$",
		fmt.Sprint("-cost.events=", l.Events), fmt.Sprint("-cost.warmup=", l.Warmup), "-cost.flush=24h")
	// With one processor no thread spins for work, and callgrind can't follow the signals of preemption.
	// The memory profiler would walk the stack at random allocations.
	test.Env = append(os.Environ(), "GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1,memprofilerate=0", "GOGC=100", "GOMEMLIMIT=off", "TMPDIR="+dir)
	// The C library clears Pebble's larger blocks with an instruction that valgrind counts once for each byte. Whether
	// a block needs clearing depends on the thread that asks for it, so that would vary a load by 3 %.
	test.Env = append(test.Env, "GLIBC_TUNABLES=glibc.cpu.x86_rep_stosb_threshold=0x40000000")
	out, err := test.CombinedOutput()
	if err != nil {
		return figures{}, nil, fmt.Errorf("valgrind: %w\n%s", err, out)
	}
	var allocations, allocated, rows, stored float64
	_, report, _ := bytes.Cut(out, []byte("cost: "))
	if _, err := fmt.Sscanf(string(report), "%g allocations of %g bytes, %g rows of %g bytes", &allocations, &allocated, &rows, &stored); err != nil {
		return figures{}, nil, fmt.Errorf("TestCost reported no figures: %w\n%s", err, out)
	}
	n := float64(l.Events)
	functions, err := readProfile(counts+".1", 1/n)
	if err != nil {
		return figures{}, nil, err
	}
	perEvent := func(total float64) float64 { return math.Round(1000*total/n) / 1000 }
	return figures{Load: load, Events: l.Events, Warmup: l.Warmup, Instructions: math.Round(functions.sum()),
		Allocations: perEvent(allocations), AllocatedBytes: perEvent(allocated), StoredRows: perEvent(rows), StoredBytes: perEvent(stored)}, functions, nil
}

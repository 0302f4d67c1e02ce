package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

// fakeRunner answers each command with its position in the measurement. It fails to build "./unbuildable", and to
// run "./broken".
type fakeRunner struct{ ran []string }

func (f *fakeRunner) buildPrograms(_ context.Context, commands []command) error {
	if strings.HasPrefix(commands[0].Line, "./unbuildable") {
		return errors.New("no compiler")
	}
	return nil
}

func (f *fakeRunner) runCommands(_ context.Context, commands []command) (outputs [][]byte, err error) {
	for i, c := range commands {
		f.ran = append(f.ran, c.Line)
		switch {
		case strings.HasPrefix(c.Line, "./broken"):
			return nil, errors.New("lost a decision")
		case c.Side == "":
			outputs = append(outputs, []byte(`{"./anabranch":[{"n":7},{"n":8}],"flink":[{"n":9},{"n":10}]}`))
		default:
			outputs = append(outputs, fmt.Appendf(nil, "{\n  \"n\": %d\n}\n", i))
		}
	}
	return outputs, nil
}

var someOrigin = origin{Commit: "c1", Sources: "s1", Go: "go1", Machine: machine{CPU: "Z80", Cores: 2, IsVirtual: true}}

func runOnce(name, line string) measurement {
	return measurement{name: name, rounds: 1, commands: []command{{current, line}}, smokeFlags: "--tiny"}
}

// measureWithFake returns the command lines that were run.
func measureWithFake(t *testing.T, results store, from origin, selected ...measurement) ([]string, error) {
	fake := new(fakeRunner)
	m := measurer{results: results, origin: from, runner: fake, progress: io.Discard}
	err := m.measureMissing(t.Context(), selected)
	return fake.ran, err
}

func TestRunsAreStoredBySideAndRound(t *testing.T) {
	results := store{dir: t.TempDir()}
	selected := []measurement{pairBench("pairs", 2, "decide", ""), comparePeers("peers", "latency", "")}
	if _, err := measureWithFake(t, results, someOrigin, selected...); err != nil {
		t.Fatal(err)
	}
	all, err := results.loadAll(selected)
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[[2]string]series{
		{"pairs", baseline}: {0, 2},
		{"pairs", current}:  {1, 3},
		{"peers", current}:  {7, 8},
		{"peers", "flink"}:  {9, 10},
	} {
		if got, err := all.readSeries(key[0], key[1], "n"); err != nil || !slices.Equal(got, want) {
			t.Errorf("readSeries(%v) = %v, %v; want %v", key, got, err, want)
		}
	}
}

func TestOnlyAChangeRepeatsAMeasurement(t *testing.T) {
	for change, c := range map[string]struct {
		apply    func(*origin, *measurement)
		wantRuns int
	}{
		"nothing":     {func(*origin, *measurement) {}, 0},
		"docs commit": {func(o *origin, _ *measurement) { o.Commit = "c2" }, 0},
		"sources":     {func(o *origin, _ *measurement) { o.Sources = "s2" }, 1},
		"machine":     {func(o *origin, _ *measurement) { o.Machine.Cores = 4 }, 1},
		"command":     {func(_ *origin, m *measurement) { *m = runOnce("a", "./a --faster") }, 1},
		"rounds":      {func(_ *origin, m *measurement) { m.rounds = 2 }, 2},
	} {
		results, from, m := store{dir: t.TempDir()}, someOrigin, runOnce("a", "./a")
		if _, err := measureWithFake(t, results, from, m); err != nil {
			t.Fatal(err)
		}
		c.apply(&from, &m)
		if ran, err := measureWithFake(t, results, from, m); err != nil || len(ran) != c.wantRuns {
			t.Errorf("after a change of %s, ran %q, %v; want %d runs", change, ran, err, c.wantRuns)
		}
	}
}

func TestFailuresAreAllReportedAndRetried(t *testing.T) {
	results := store{dir: t.TempDir()}
	selected := []measurement{runOnce("a", "./broken"), runOnce("b", "./unbuildable"), runOnce("c", "./good")}
	for _, want := range [][]string{{"./broken", "./good"}, {"./broken"}} {
		ran, err := measureWithFake(t, results, someOrigin, selected...)
		if !slices.Equal(ran, want) || fmt.Sprint(err) != "b: no compiler\na: lost a decision" {
			t.Errorf("ran %q, %v; want %q and both failures", ran, err, want)
		}
	}
}

func TestSmokeResultsAreNoResults(t *testing.T) {
	dir := t.TempDir()
	if _, err := measureWithFake(t, store{dir: dir, isSmoke: true}, someOrigin, plan...); err != nil {
		t.Fatal(err)
	}
	for _, m := range plan {
		if _, err := (store{dir: dir}).load(m); !errors.Is(err, errNotMeasured) {
			t.Errorf("load(%s) of a smoke run = %v; want %v", m.name, err, errNotMeasured)
		}
	}
}

package toolcmd

import (
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
)

// newSim runs the deterministic simulator of internal/testing/sim. It touches no real
// cluster.
func newSim() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sim",
		Short: "Run whole simulated clusters, one per seed, and check every invariant",
		Long: `Each seed simulates a shop on a cluster with three replicas per group, in one
goroutine. The seed determines all that happens: crashes, deposed leaders, lost and
duplicated messages, fenced sinks, unknown commit outcomes, lost input, recreated
topics, new policies, shard moves and recoveries from one node.

The exit code is 3 if a seed violates an invariant; the command to replay the seed is
printed. The exit code is also 3 if a run of 500 or more seeds never exercises a
required fault or rare code path.

--seed replays one run and prints its trace. --shrink reduces a failing run to fewer
groups, events and kinds of fault; the last command printed replays the smallest.`,
		Example: `  anabranch sim --seeds 200
  anabranch sim --seed 17 --groups 2
  anabranch sim --seed 17 --groups 2 --shrink`,
		Args: cobra.NoArgs,
	}
	var f simFlags
	cmd.Flags().Uint64Var(&f.seeds, "seeds", 100, "how many seeds per number of groups")
	cmd.Flags().Uint64Var(&f.first, "first", 1, "first seed")
	cmd.Flags().Uint64Var(&f.seed, "seed", 0, "replay this seed and print its trace")
	cmd.Flags().IntSliceVar(&f.groups, "groups", []int{1, 2}, "numbers of groups to simulate")
	cmd.Flags().IntVar(&f.things, "things", simload.DefaultActions, "amount of shop activity per seed")
	cmd.Flags().StringVar(&f.clock, "clock", string(core.ClockWall), "wall or replay; replay uses one group")
	cmd.Flags().StringSliceVar(&f.without, "without", nil, "kinds of fault to switch off: "+strings.Join(sim.FaultKinds(), ", "))
	cmd.Flags().BoolVar(&f.shrink, "shrink", false, "minimise the failing run of --seed")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if f.clock != string(core.ClockWall) && f.clock != string(core.ClockReplay) {
			return ui.Usagef("--clock %q is neither wall nor replay", f.clock)
		}
		if f.clock == string(core.ClockReplay) && !cmd.Flags().Changed("groups") {
			f.groups = []int{1}
		}
		if f.seeds == 0 || f.things < 1 {
			return ui.Usagef("--seeds and --things must be above 0")
		}
		for _, kind := range f.without {
			if !slices.Contains(sim.FaultKinds(), kind) {
				return ui.Usagef("--without is %q; it must be one of %s", kind, strings.Join(sim.FaultKinds(), ", "))
			}
		}
		switch {
		case f.shrink && f.seed == 0:
			return ui.Usagef("--shrink needs --seed")
		case f.shrink:
			return f.shrinkSeed(cmd)
		case f.seed != 0:
			return f.replaySeed(cmd.OutOrStdout())
		}
		return f.runSeeds(cmd, out)
	}
	return cmd
}

type simFlags struct {
	seeds, seed uint64
	first       uint64
	groups      []int
	things      int
	clock       string
	without     []string
	shrink      bool
}

func (f *simFlags) simConfig(seed uint64, groups int, trace io.Writer) sim.Config {
	return sim.Config{Seed: seed, Groups: groups, Clock: core.Clock(f.clock), Without: f.without, Trace: trace}
}

// shrinkSeed minimises a failing seed and reports what the smallest run breaks.
func (f *simFlags) shrinkSeed(cmd *cobra.Command) error {
	for _, groups := range f.groups {
		failure, err := simload.Shrink(cmd.Context(), f.simConfig(f.seed, groups, nil), f.things, func(smallest string) {
			ui.Printf(cmd.ErrOrStderr(), "breaks: %s\n", smallest)
		})
		if err != nil {
			return err
		}
		if failure != nil {
			return ui.Findingsf("%w", failure)
		}
	}
	ui.Printf(cmd.OutOrStdout(), "seed %d breaks nothing\n", f.seed)
	return nil
}

// replaySeed prints the traces of one seed.
func (f *simFlags) replaySeed(w io.Writer) error {
	for _, groups := range f.groups {
		report, err := simload.Run(f.simConfig(f.seed, groups, w), f.things)
		if report != nil {
			ui.Printf(w, "seed %d, groups %d: trace %016x, tables %s\n%s", f.seed, groups, report.Trace, report.Tables, ui.Lines(report.String()))
		}
		if err != nil {
			return explainFailure(err)
		}
	}
	return nil
}

// explainFailure turns a broken invariant into a finding, and passes other errors on.
func explainFailure(err error) error {
	if failure, ok := errors.AsType[*sim.Failure](err); ok {
		return ui.Findingsf("%w\nadd --shrink to minimise the failing run", failure)
	}
	return err
}

// simResult sums up all seeds for one number of groups.
type simResult struct {
	Groups  int              `json:"groups"`
	Seeds   uint64           `json:"seeds"`
	Entries int64            `json:"entries"`
	Events  int64            `json:"events"`
	Records int64            `json:"records"`
	Virtual float64          `json:"virtual_seconds"`
	Counts  map[string]int64 `json:"counts"`
	Missing []string         `json:"missing"`
}

// simGCPercent makes garbage collection rare. A seed is short and retains little; at a
// server's setting, collection would take a third of the time.
const simGCPercent = 800

func (f *simFlags) runSeeds(cmd *cobra.Command, out *ui.Output) error {
	defer debug.SetGCPercent(debug.SetGCPercent(simGCPercent))
	var results []simResult
	var done int64
	bar := ui.NewProgress(cmd.ErrOrStderr(), "seeds", int64(f.seeds)*int64(len(f.groups)))
	for _, groups := range f.groups {
		total, err := sim.RunSeeds(cmd.Context(), f.first, f.seeds, func(seed uint64) (*sim.Report, error) {
			return simload.Run(f.simConfig(seed, groups, nil), f.things)
		}, func() { done++; bar.SetDone(done) })
		if err != nil {
			bar.Finish()
			return explainFailure(err)
		}
		results = append(results, simResult{Groups: groups, Seeds: f.seeds, Entries: total.Entries, Events: total.Events, Records: total.Records,
			Virtual: float64(total.Virtual) / 1e6, Counts: total.Counts, Missing: append([]string{}, total.MissingFaults(groups, simload.RequiredPaths(core.Clock(f.clock), groups)...)...)})
	}
	bar.Finish()
	if err := out.PrintValue(results, func(w *ui.Page) { renderSimResults(w, results) }); err != nil {
		return err
	}
	return checkCoverage(results)
}

// coverageSeeds is the number of seeds from which every rare path must have been taken.
const coverageSeeds = 500

// checkCoverage reports faults that never occurred: the seeds prove nothing about them.
func checkCoverage(results []simResult) error {
	for _, r := range results {
		if r.Seeds >= coverageSeeds && len(r.Missing) > 0 {
			return ui.Findingsf("%d seeds with %s never exercised these faults or code paths: %v",
				r.Seeds, ui.Plural(r.Groups, "group"), r.Missing)
		}
	}
	return nil
}

func renderSimResults(w *ui.Page, results []simResult) {
	t := ui.NewTable(">GROUPS", ">SEEDS", ">ENTRIES", ">EVENTS", ">RECORDS", ">VIRTUAL TIME", "BROKEN INVARIANTS")
	for _, r := range results {
		t.AddRow(r.Groups, r.Seeds, r.Entries, r.Events, r.Records, fmt.Sprintf("%.0f s", r.Virtual), "none")
	}
	w.PrintTable(t)
}

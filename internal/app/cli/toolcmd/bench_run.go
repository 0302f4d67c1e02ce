package toolcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/pprof"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/ui"
)

// bindBenchmark makes cmd, which takes no arguments, run a benchmark as cfg configures it.
func bindBenchmark[C any, P benchConfig[C]](cmd *cobra.Command, f *benchFlags, cfg P, measure func(context.Context, C, io.Writer) (*bench.Report, error)) *cobra.Command {
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return runBenchmark(cmd, f, cfg, measure) }
	return cmd
}

// runBenchmark runs a benchmark under the requested profiles and prints its report.
// A failed check is an error.
func runBenchmark[C any, P benchConfig[C]](cmd *cobra.Command, f *benchFlags, cfg P, measure func(context.Context, C, io.Writer) (*bench.Report, error)) error {
	if err := cfg.Validate(); err != nil {
		return ui.Usagef("%w", err)
	}
	stop, err := f.startProfiles()
	if err != nil {
		return err
	}
	report, err := measure(cmd.Context(), *cfg, cmd.ErrOrStderr())
	if err = errors.Join(err, stop()); err != nil {
		return err
	}
	if err := f.out.PrintValue(report, func(w *ui.Page) { renderReport(w, report) }); err != nil {
		return err
	}
	if report.Checks.Failed() {
		return errors.New("a correctness check failed: see 'checks' in the report")
	}
	if m := report.Move; m != nil && m.CalledOff > 0 {
		return fmt.Errorf("%d of the shard moves were cancelled", m.CalledOff)
	}
	if report.Sizing != nil {
		return report.Sizing.CheckGoals()
	}
	return nil
}

// benchConfig is a pointer to one of package bench's configurations.
type benchConfig[C any] interface {
	*C
	Validate() error
}

// benchFlags are the flags that all benchmarks share.
type benchFlags struct {
	*bench.Config
	cpuProfile, memProfile string
	out                    *ui.Output
}

// addBenchFlags binds the shared flags to cfg. nodes is the default of --nodes; 0 omits that flag.
func addBenchFlags(cmd *cobra.Command, cfg *bench.Config, nodes int) *benchFlags {
	f := &benchFlags{Config: cfg}
	if nodes > 0 {
		cmd.Flags().IntVar(&f.Nodes, "nodes", nodes, "nodes of the cluster: 1 or 3")
	}
	cmd.Flags().StringVar(&f.Durability, "durability", node.DurabilityDisk,
		"disk: fsync the log before acknowledging; memory: fsync within 10 ms")
	cmd.Flags().StringVar(&f.Dir, "data", "", "empty directory for the nodes' data, on the disk to measure; by default a temporary one")
	cmd.Flags().StringVar(&f.SharedWith, "shared-with", "", "what else runs on the machine, for the report")
	cmd.Flags().StringVar(&f.cpuProfile, "cpu-profile", "", "write this process's CPU profile to a file, for 'go tool pprof'")
	cmd.Flags().StringVar(&f.memProfile, "mem-profile", "", "write this process's allocation profile to a file")
	f.out = ui.AddOutputFlag(cmd)
	return f
}

// addLoadFlags adds the flags of an open-loop load.
func (f *benchFlags) addLoadFlags(cmd *cobra.Command, rate float64, what string) {
	cmd.Flags().Float64Var(&f.Rate, "rate", rate, what+" per second")
	cmd.Flags().DurationVar(&f.Duration, "duration", 30*time.Second, "length of the load after the warm-up")
	cmd.Flags().DurationVar(&f.Warmup, "warmup", 2*time.Second, "length of the load before measuring starts")
}

func addBrokerFlags(cmd *cobra.Command, broker, delivery *string) {
	cmd.Flags().StringVar(broker, "kafka", "", "HOST:PORT of a Kafka; by default an embedded broker")
	cmd.Flags().StringVar(delivery, "delivery", node.ExactlyOnce, "exactly_once (Kafka transactions) or at_least_once")
}

// startProfiles starts the requested profiles; stop writes them.
func (f *benchFlags) startProfiles() (stop func() error, err error) {
	var cpu *os.File
	if f.cpuProfile != "" {
		if cpu, err = os.Create(f.cpuProfile); err != nil {
			return nil, err
		}
		if err := pprof.StartCPUProfile(cpu); err != nil {
			return nil, errors.Join(err, cpu.Close())
		}
	}
	return func() error {
		var faults []error
		if cpu != nil {
			pprof.StopCPUProfile()
			faults = append(faults, cpu.Close())
		}
		if f.memProfile != "" {
			faults = append(faults, writeMemProfile(f.memProfile))
		}
		return errors.Join(faults...)
	}, nil
}

func writeMemProfile(path string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	runtime.GC() // the profile is as of the last collection
	return errors.Join(pprof.Lookup("allocs").WriteTo(file, 0), file.Close())
}

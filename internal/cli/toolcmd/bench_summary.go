package toolcmd

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/internal/cli/ui"
)

// newBenchSummary compares saved JSON reports. It runs no benchmark.
func newBenchSummary() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "summary FILE…",
		Short:   "Show the reports of several runs, and their medians",
		Example: "  anabranch bench summary bench/results/decide-1node-memory-2k.1.json bench/results/decide-1node-memory-2k.2.json",
		Args:    cobra.MinimumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, paths []string) error {
		t := ui.NewTable("RUN", "P50", "P90", "P99", "P99.9", "MAX", "ACHIEVED/S", "CPU S", "FDATASYNC P50", "CHECKS")
		columns := make([][]float64, 8)
		for _, path := range paths {
			r, err := readReport(path)
			if err != nil {
				return err
			}
			l := r.Latency
			if l == nil {
				return fmt.Errorf("%s: a report of %s has no latency", path, r.What)
			}
			values := []float64{l.P50, l.P90, l.P99, l.P999, l.Max, r.AchievedPerSecond, r.CPUSeconds, r.Fdatasync.P50}
			for i, v := range values {
				columns[i] = append(columns[i], v)
			}
			checks := "good"
			if r.Checks.Failed() {
				checks = "FAILED"
			}
			t.AddRow(append(summaryCells(path, values), checks)...)
		}
		medians := make([]float64, len(columns))
		for i, c := range columns {
			medians[i] = median(c)
		}
		t.AddRow(summaryCells("median", medians)...)
		var page ui.Page
		page.PrintTable(t)
		return page.FlushTo(cmd.OutOrStdout())
	}
	return cmd
}

// summaryCells formats a run's numbers in the order of the columns.
func summaryCells(name string, v []float64) []any {
	return []any{name, formatMicros(v[0]), formatMicros(v[1]), formatMicros(v[2]), formatMicros(v[3]), formatMicros(v[4]),
		fmt.Sprintf("%.0f", v[5]), fmt.Sprintf("%.1f", v[6]), formatMicros(v[7])}
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[len(sorted)/2]
}

func readReport(path string) (*bench.Report, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var r bench.Report
	if err := json.Unmarshal(text, &r); err != nil {
		return nil, fmt.Errorf("%s: not a report: %w", path, err)
	}
	return &r, nil
}

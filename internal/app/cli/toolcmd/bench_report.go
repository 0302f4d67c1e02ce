package toolcmd

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/internal/app/cli/ui"
)

// renderReport prints the sections that a benchmark's report has. It only formats.
func renderReport(w *ui.Page, r *bench.Report) {
	t := ui.NewTable("", "")
	t.AddRow("what", r.What)
	t.AddRow("commit", r.Commit)
	t.AddRow("machine", fmt.Sprintf("%s, %d cores, Linux %s", r.Machine.CPU, r.Machine.Cores, r.Machine.Kernel))
	t.AddRow("shared with", r.SharedWith)
	t.AddRow("nodes", fmt.Sprintf("%d, durability %s", r.Nodes, r.Durability))
	t.AddRow("fdatasync", fmt.Sprintf("p50 %s, p99 %s", formatMicros(r.Fdatasync.P50), formatMicros(r.Fdatasync.P99)))
	t.AddRow("command", r.Command)
	if r.Kafka != "" {
		t.AddRow("Kafka", r.Kafka+", "+r.Delivery)
	}
	addLoadRows(t, r)
	if f := r.Failover; f != nil {
		addFailoverRows(t, f)
	}
	if s := r.Restart; s != nil {
		t.AddRow("state", fmt.Sprintf("%.2f GiB, %d orders", s.StateGiB, s.Orders))
		t.AddRow("ready", fmt.Sprintf("after an orderly stop %s, after kill -9 %s", formatMicros(s.Orderly), formatMicros(s.Killed)))
	}
	if m := r.Move; m != nil {
		addMoveRows(t, m)
	}
	if m := r.Mix; m != nil {
		addMixRows(t, m)
	}
	if r.Chain != nil {
		addChainRows(t, r.Chain)
	}
	if c := r.Customers; c != nil {
		addCustomerRows(t, c)
	}
	if c := r.Claims; c != nil {
		t.AddRow("claims", fmt.Sprintf("%d granted, %d refused; %s of CPU per claim and replica", c.Granted, c.Refused, formatMicros(c.CPU)))
	}
	if c := r.Contacts; c != nil {
		t.AddRow("contacts", fmt.Sprintf("%d to agents, %d to the robot, %d queued, %d ended at once; %s of CPU per contact and replica",
			c.Assigned, c.Robot, c.Queued, c.Ended, formatMicros(c.CPU)))
	}
	if x := r.Reports; x != nil {
		t.AddRow("reports", fmt.Sprintf("%s over %d customers: %d ended, the longest in %.2f s; the next was at %d %%",
			x.Measure, x.Customers, len(x.Seconds), slices.Max(append(x.Seconds, 0)), x.LastPercent))
		t.AddRow("p99", formatMicros(x.During.P99)+" during reports, "+formatMicros(x.Between.P99)+" between them")
	}
	if r.Sizing != nil {
		addSizingRows(t, r.Sizing)
	}
	if r.RFID != nil {
		addRFIDRows(t, r.RFID)
	}
	t.AddRow("CPU", fmt.Sprintf("%.1f s, of them the load at most %.1f s", r.CPUSeconds, r.GeneratorCPUSeconds))
	t.AddRow("RSS", fmt.Sprintf("%.0f MiB", r.RSSMiB))
	t.AddRow("checks", fmt.Sprintf("oversold %d, lost %d, doubled %d, misplaced %d", r.Checks.Oversold, r.Checks.Lost, r.Checks.Doubled, r.Checks.Misplaced))
	w.PrintTable(t)
}

// formatMicros formats microseconds in a suitable unit.
func formatMicros(v float64) string {
	switch {
	case v >= 1e6:
		return fmt.Sprintf("%.2f s", v/1e6)
	case v >= 1e3:
		return fmt.Sprintf("%.2f ms", v/1e3)
	}
	return fmt.Sprintf("%.1f µs", v)
}

func formatLatency(l bench.Latency) string {
	return fmt.Sprintf("p50 %s, p99 %s, max %s", formatMicros(l.P50), formatMicros(l.P99), formatMicros(l.Max))
}

func addLoadRows(t *ui.Table, r *bench.Report) {
	if r.AchievedPerSecond > 0 {
		t.AddRow("load", fmt.Sprintf("offered %.0f/s, achieved %.0f/s, %d events, %d commit in the path", r.OfferedPerSecond, r.AchievedPerSecond, r.Events, r.CommitsInPath))
	}
	if l := r.Latency; l != nil {
		t.AddRow("latency", fmt.Sprintf("p50 %s, p90 %s, p99 %s, p99.9 %s, max %s", formatMicros(l.P50), formatMicros(l.P90), formatMicros(l.P99), formatMicros(l.P999), formatMicros(l.Max)))
	}
	if s := r.Stalls; s != nil {
		t.AddRow("stalls", fmt.Sprintf("%d over 10 ms, %d over 100 ms, longest %s; %d leader changes", s.Over10ms, s.Over100ms, formatMicros(s.Longest), r.LeaderChanges))
	}
	if b := r.Batch; b != nil {
		t.AddRow("entries", fmt.Sprintf("%d, of %.1f events and %.0f bytes", b.Entries, b.EventsPerEntry, b.BytesPerEntry))
	}
	if g := r.GC; g != nil {
		t.AddRow("GC", fmt.Sprintf("GOGC %s, %d cycles, %.2f s, pauses p50 %s, max %s", r.GOGC, g.Cycles, g.CPUSeconds, formatMicros(g.PauseP50), formatMicros(g.PauseMax)))
	}
	if o := r.Outcomes; o != nil {
		t.AddRow("outcomes", fmt.Sprintf("%d allocated (%.0f/s), %d backordered, %d failed", o.Allocated, o.HoldsPerSecond, o.Backordered, o.Failed))
	}
}

func addFailoverRows(t *ui.Table, f *bench.FailoverTimes) {
	list := func(gaps []float64) string {
		parts := make([]string, len(gaps))
		for i, g := range gaps {
			parts[i] = formatMicros(g)
		}
		return strings.Join(parts, ", ")
	}
	t.AddRow(f.How, fmt.Sprintf("%d times, %d elections", len(f.Visible.Gaps), f.Elections))
	t.AddRow("visible", fmt.Sprintf("median %s, max %s: %s", formatMicros(f.Visible.Median), formatMicros(f.Visible.Max), list(f.Visible.Gaps)))
	if r := f.Replicated; r != nil {
		t.AddRow("replicated", fmt.Sprintf("median %s, max %s: %s", formatMicros(r.Median), formatMicros(r.Max), list(r.Gaps)))
	}
}

func addMoveRows(t *ui.Table, m *bench.MoveTimes) {
	t.AddRow("moves", fmt.Sprintf("%d between %d groups, %d called off; median %s, max %s", m.Moves, m.Groups, m.CalledOff, formatMicros(m.Took.Median), formatMicros(m.Took.Max)))
	t.AddRow("visible before", formatLatency(m.Visible.Before))
	t.AddRow("visible during", formatLatency(m.Visible.During))
	t.AddRow("longest pause", fmt.Sprintf("%s; of %d orders whose own shard was on the move %s", formatMicros(m.Longest.All), m.Longest.MovingOrders, formatMicros(m.Longest.Moving)))
}

func addMixRows(t *ui.Table, m *bench.MixTimes) {
	var streams []string
	for name, n := range m.Events {
		streams = append(streams, fmt.Sprintf("%s %d", name, n))
	}
	slices.Sort(streams)
	t.AddRow("streams", strings.Join(streams, ", "))
	t.AddRow("click → alert", formatLatency(m.ClickToAlert))
	t.AddRow("ping → alert", formatLatency(m.PingToAlert))
	t.AddRow("alerts", fmt.Sprintf("%d, %d calls unanswered; %d dead letters", m.Alerts, m.Unanswered, m.DeadLetters))
	t.AddRow("CPU per event", formatMicros(m.CPUPerEvent)+" on each replica, without the load")
}

func addCustomerRows(t *ui.Table, c *bench.CustomerTimes) {
	pace := func(p bench.Pace) string {
		return fmt.Sprintf("%.0f/s, CPU %s an event, %.2f keys of it loaded from disk; %d events", p.PerSecond, formatMicros(p.CPU), p.Loads, p.Events)
	}
	t.AddRow("customers", fmt.Sprintf("%d with %d identifiers; %.0f MiB of rows in memory, %.2f GiB on disk", c.Customers, c.Identifiers, c.HotMiB, c.DiskGiB))
	t.AddRow("become known", pace(c.Linked))
	t.AddRow("regulars click", pace(c.Regulars))
	t.AddRow("anybody clicks", pace(c.Anybody))
	t.AddRow("found", fmt.Sprintf("%s; %d asked for", formatLatency(c.Found), c.Asked))
}

func addRFIDRows(t *ui.Table, r *bench.RFIDTimes) {
	addPace := func(name string, p bench.ReadPace) {
		text := fmt.Sprintf("%d at %.0f/s; CPU per read: node %.2f µs", p.Reads, p.PerSecond, p.NodeCPU)
		if p.BrokerCPU > 0 {
			text += fmt.Sprintf(", broker %.2f µs", p.BrokerCPU)
		}
		t.AddRow(name, fmt.Sprintf("%s; %.3f look-ups on disk", text, p.DiskReads))
	}
	addPace("reads", r.All)
	addPace("first epoch", r.First)
	addPace("later epochs", r.Later)
	t.AddRow("tags", fmt.Sprintf("%d of %d on their shelves", r.OnShelves, r.Tags))
	t.AddRow("memory", fmt.Sprintf("peak RSS %.0f MiB, %.0f MiB of rows, %d keys evicted", r.PeakRSSMiB, r.HotMiB, r.Evicted))
}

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
				return fmt.Errorf("%s: a report of %s has no latency figures to compare; omit this file", path, r.What)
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

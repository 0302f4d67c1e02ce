package toolcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/internal/app/cli/ui"
)

func newBenchSizing() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sizing",
		Short: "Measure state per node with three and six nodes, and the cost per event",
		Long: `Three clusters of 'anabranch serve' processes run one after the other, each on an embedded
broker: one node, three nodes with one group, and six nodes with four groups of three
replicas. Each gets customers, clicks, orders and tags as fast as it applies them. Clicks
at --rate are timed until a read_committed consumer sees their alert. The single node gets
only --events customers, and is stopped after each phase to count the bytes of its rows.

The exit code is 1 in any of these cases:
- A node in the six-node cluster stores over 70 % as many row bytes as a node in the
  three-node cluster.
- An order takes more than one commit.
- A customer, decision or alert is lost or duplicated.`,
		Example: "  anabranch bench sizing --customers 1000000 --hot-memory-mib 768 -o json",
	}
	var cfg bench.SizingConfig
	f := addBenchFlags(cmd, &cfg.Config, 0)
	f.addLoadFlags(cmd, 100, "timed clicks")
	cmd.Flags().IntVar(&cfg.Customers, "customers", 100_000, "number of customers, with ten identifiers per three customers")
	cmd.Flags().IntVar(&cfg.Events, "events", 20_000, "number of clicks, of orders and of tags")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	return bindBenchmark(cmd, f, &cfg, bench.Sizing)
}

func addSizingRows(t *ui.Table, s *bench.SizingResult) {
	for _, c := range []*bench.ClusterSize{&s.One, &s.Three, &s.Six} {
		t.AddRow(fmt.Sprintf("cluster of %d", len(c.Nodes)), fmt.Sprintf("%d customers, %d groups, %g commits per order, %d elections", c.Customers, c.Groups, c.CommitsPerOrder, c.Elections))
		for _, n := range c.Nodes {
			t.AddRow("  "+n.ID, fmt.Sprintf("groups %v: rows %.1f MiB, on disk %.1f MiB, resident %.0f MiB", n.Groups, float64(n.RowBytes)/(1<<20), float64(n.DiskBytes)/(1<<20), n.RSSMiB))
		}
		for _, p := range c.Phases {
			text := fmt.Sprintf("%.0f/s at load %.1f; µs of CPU each, by node: %.0f", p.PerSecond, p.Load, p.CPU)
			if b := p.Bytes; b != nil {
				text += fmt.Sprintf("; %d bytes of rows each, %d lasting", b.Rows, b.Lasting)
			}
			t.AddRow("  "+p.What, text)
		}
		t.AddRow("  click → alert", formatLatency(c.ClickToAlert))
	}
	t.AddRow("row bytes", fmt.Sprintf("the fullest of six holds %.3f of what one of three holds", s.Ratio))
}

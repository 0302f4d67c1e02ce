package toolcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/internal/app/cli/ui"
)

func newBenchChain() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "chain",
		Short: "Compare order and lookup latency for eight stores and for thousands",
		Long: `Stores have capacity limits and are distributed by population. Each store has an
inventory position for every SKU. A tenth of the SKUs are in stock everywhere, the rest
in progressively fewer stores. Order sizes follow the UCI data set: 25 lines on average.
There is one POS sale or stock count per order. For half of the run, a storefront
queries the HTTP API for nearest stores, availability, quotes and full stock lists.

The load runs twice, first with eight stores. Latency runs from an order's scheduled time
until its decision is replicated. CPU per order covers the whole process, including the
warm-up, the other events and the lookups, until all rows are written and indexed. There
is no broker. The exit code is 1 if stock is oversold or a decision is lost or duplicated.`,
		Example: `  anabranch bench chain -o json
  anabranch bench chain --stores 500 --skus 100 --max-lines 3 --durability memory`,
	}
	var cfg bench.ChainConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 1000, "orders")
	cmd.Flags().IntVar(&cfg.Stores, "stores", 2000, "stores of the large chain")
	cmd.Flags().IntVar(&cfg.SKUs, "skus", 1000, "products")
	cmd.Flags().IntVar(&cfg.MaxLines, "max-lines", 250, "larger orders are cut to this many lines")
	cmd.Flags().Float64Var(&cfg.Lookups, "lookups", 200, "lookups per second, while they run")
	cmd.Flags().Int64Var(&cfg.SplitSearchBudget, "split-search-budget", 0,
		"the allocation policy's split_search_budget; 1 is the lowest, and 0 keeps the default")
	addHotMemoryFlag(cmd, &cfg.Config, 2048)
	return bindBenchmark(cmd, f, &cfg, bench.Chain)
}

func addChainRows(t *ui.Table, c *bench.ChainTimes) {
	t.AddRow("orders", fmt.Sprintf("%.1f lines on average, of %d SKUs", c.LinesPerOrder, c.SKUs))
	for _, r := range []bench.ChainResult{c.Small, c.Large} {
		t.AddRow(fmt.Sprint(r.Stores, " stores"), fmt.Sprintf("%.0f counts/s at the opening; %.0f MiB of rows in memory; CPU %.1f s", r.CountsPerSecond, r.HotMiB, r.CPUSeconds))
		t.AddRow("  decided", fmt.Sprintf("%d lines, of them %d unfilled; %.2f parcels an order", r.Lines, r.UnfilledLines, r.ParcelsPerOrder))
		t.AddRow("  CPU per order", fmt.Sprintf("%.0f µs of the whole process, until all rows are written and indexed", r.CPUPerOrder))
		t.AddRow("  with lookups", formatLatency(r.WithLookups))
		t.AddRow("  without", formatLatency(r.WithoutLookups))
		t.AddRow("  a lookup", formatLatency(r.Lookups))
	}
	t.AddRow("ratios", fmt.Sprintf("p50 is %.2f times that of %d stores; p99 with lookups is %.2f times that without",
		c.Large.WithLookups.P50/c.Small.WithLookups.P50, c.Small.Stores, c.Large.WithLookups.P99/c.Large.WithoutLookups.P99))
}

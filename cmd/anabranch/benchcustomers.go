package main

import (
	"context"
	"fmt"
	"io"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/engine/node"
)

func newBenchCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "customers",
		Short: "Measure with more customers than memory is given for",
		Long: `Customers log in, each with three or four identifiers that nobody knew before. Then a
few of them click, again and again, and then any of them, whose rows have to be read from
disk. What is offered waits for what was before it, so that the rate is what the machine
can do. There is no broker. At the end a thousand of them are asked for: exit code 1 if one
lacks an identifier or a click.`,
		Example: "  anabranch bench customers --customers 3000000 --hot-memory-mib 512 --durability memory -o json",
		Args:    cobra.NoArgs,
	}
	f := addBench(cmd, 1, node.DurabilityDisk)
	var cfg bench.CustomersConfig
	var memory int64
	cmd.Flags().IntVar(&cfg.Customers, "customers", 300_000, "how many, with ten identifiers for three of them")
	cmd.Flags().IntVar(&cfg.Regulars, "regulars", 0, "how many of them come again and again; without it every hundredth")
	cmd.Flags().IntVar(&cfg.Clicks, "clicks", 200_000, "of regulars, and as many of anybody")
	cmd.Flags().Int64Var(&memory, "hot-memory-mib", 512, "rows that a node keeps in memory, in MiB")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg.Config = f.Config
		cfg.HotMemory = memory << 20
		if err := checked(cfg.Validate()); err != nil {
			return err
		}
		return f.run(cmd, func(ctx context.Context, progress io.Writer) (*bench.Report, error) {
			return bench.Customers(ctx, cfg, progress)
		})
	}
	return cmd
}

func customerRows(t table.Writer, c *bench.CustomerTimes) {
	pace := func(p bench.Pace) string {
		return fmt.Sprintf("%.0f/s, CPU %s an event, %.2f keys of it loaded from disk; %d events", p.PerSecond, us(p.CPU), p.Loads, p.Events)
	}
	t.AppendRows([]table.Row{
		{"customers", fmt.Sprintf("%d with %d identifiers; %.0f MiB of rows in memory, %.2f GiB on disk", c.Customers, c.Identifiers, c.HotMiB, c.DiskGiB)},
		{"become known", pace(c.Linked)}, {"regulars click", pace(c.Regulars)}, {"anybody clicks", pace(c.Anybody)},
		{"found", fmt.Sprintf("p50 %s, p99 %s, max %s; %d asked for", us(c.Found.P50), us(c.Found.P99), us(c.Found.Max), c.Asked)},
	})
}

package toolcmd

import (
	"github.com/spf13/cobra"

	"anabranch.dev/bench"
)

func newBenchClaims() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "claims",
		Short: "Measure the granting of coupons",
		Long: `Coupon claims arrive as encoded records on a fixed schedule. Half are granted, a quarter
exceed the per-customer limit, and a quarter are for campaigns without budget. Latency
runs until a quorum has the grant or rejection. There is no broker. The exit code is 1
if too many coupons are granted, or a result is lost or duplicated.`,
		Example: "  anabranch bench claims --nodes 1 --durability memory --rate 5000 --duration 60s -o json",
	}
	var cfg bench.ClaimsConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 5000, "claims")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	cmd.Flags().IntVar(&cfg.Persons, "persons", 100_000, "number of customers who claim coupons")
	cmd.Flags().IntVar(&cfg.Campaigns, "campaigns", 40, "number of campaigns; one in ten has no budget")
	return bindBenchmark(cmd, f, &cfg, bench.Claims)
}

func newBenchContacts() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "contacts",
		Short: "Measure the routing of service contacts",
		Long: `Contacts arrive as encoded records on a fixed schedule. The bot handles three in ten.
The rest go to agents, or are queued once all agents are at capacity. Latency runs until
a quorum has a contact's first record. There is no broker. The exit code is 1 if an
agent exceeds their capacity (reported as oversold), or a result is lost or duplicated.`,
		Example: `  anabranch bench contacts --nodes 1 --durability memory --rate 2315 --duration 60s -o json
  anabranch bench contacts --durability memory --agents 200 --resolve-after 10s`,
	}
	var cfg bench.ContactsConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 2315, "contacts")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	cmd.Flags().IntVar(&cfg.Persons, "persons", 100_000, "number of customers who request service")
	cmd.Flags().IntVar(&cfg.Agents, "agents", 2000, "number of agents")
	cmd.Flags().IntVar(&cfg.Capacity, "capacity", 40, "concurrent contacts per agent")
	cmd.Flags().DurationVar(&cfg.ResolveAfter, "resolve-after", 0, "resolve each contact after this time; by default none is resolved")
	return bindBenchmark(cmd, f, &cfg, bench.Contacts)
}

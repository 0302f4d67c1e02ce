package toolcmd

import (
	"github.com/spf13/cobra"

	"anabranch.dev/bench"
)

func newBenchClaims() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "claims",
		Short: "Measure the granting of coupons",
		Long: `Claims arrive as encoded records on a fixed schedule. Half are granted, a quarter are
above the person's limit, and a quarter are for campaigns without a budget. Latency runs
until a majority has the record that grants or refuses the claim. There is no broker. The
exit code is 1 if too many are granted, or an answer is lost or duplicated.`,
		Example: "  anabranch bench claims --nodes 1 --durability memory --rate 5000 --duration 60s -o json",
	}
	var cfg bench.ClaimsConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 5000, "claims")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	cmd.Flags().IntVar(&cfg.Persons, "persons", 100_000, "number of persons who claim")
	cmd.Flags().IntVar(&cfg.Campaigns, "campaigns", 40, "number of campaigns; one in ten has no budget")
	return bindBenchmark(cmd, f, &cfg, bench.Claims)
}

func newBenchContacts() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "contacts",
		Short: "Measure the routing of service contacts",
		Long: `Contacts arrive as encoded records on a fixed schedule. The robot takes three in ten, and
the others go to agents or, once all are full, into the queue. Latency runs until a majority
has a contact's first record. There is no broker. The exit code is 1 if an agent ends up
above their capacity, which counts as oversold, or an answer is lost or duplicated.`,
		Example: `  anabranch bench contacts --nodes 1 --durability memory --rate 2315 --duration 60s -o json
  anabranch bench contacts --durability memory --agents 200 --resolve-after 10s`,
	}
	var cfg bench.ContactsConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 2315, "contacts")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	cmd.Flags().IntVar(&cfg.Persons, "persons", 100_000, "number of persons who ask for service")
	cmd.Flags().IntVar(&cfg.Agents, "agents", 2000, "number of agents")
	cmd.Flags().IntVar(&cfg.Capacity, "capacity", 40, "contacts that an agent takes at a time")
	cmd.Flags().DurationVar(&cfg.ResolveAfter, "resolve-after", 0, "resolve each contact after this time; by default none is resolved")
	return bindBenchmark(cmd, f, &cfg, bench.Contacts)
}

// Package retailcmd is the command line of the retail topology. It adds get, order, coupon,
// action, erase, policy and import to the commands of package cli, the sample shop to dev, and
// the stock and order invariants to verify.
//
// Its commands reach a cluster only through the HTTP API and decide nothing themselves.
// Start at [NewProgram]; files are named after their commands.
package retailcmd

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/cli/backtestcmd"
	"anabranch.dev/internal/app/cli/secretcmd"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/check"
)

// NewProgram returns the anabranch program without the tools of package toolcmd.
func NewProgram(version string) *cli.Program {
	p := &cli.Program{
		Name:    "anabranch",
		Version: version,
		Short:   "Live stock and order allocation between Kafka topics, replicated and exactly once",
		Long: `Anabranch consumes retail events from Kafka, keeps live stock in replicated memory,
and writes order allocations to Kafka, exactly once and with their reasons.`,
		Example: `  anabranch dev                 # a whole system in one process, with a sample shop
  anabranch get stock glasses-7 # query stock, in another terminal`,
		Plan:            retail.Plan,
		Formats:         retailwire.Formats(),
		Features:        retailapi.FeaturesWith(backtestcmd.PrepareOnNode),
		CheckInvariants: checkInvariants,
		FindOrder:       findOrder,
		ToldWarnings:    toldWarnings,
		Sample:          newSample(),
		TokenHelp: secretcmd.TokenHelp{
			Roles:   "stock, orders, customers, act, operate, guide, marketer, agent, supervisor",
			Example: "--name till-7 --roles stock,orders --locations riverside",
		},
		LookupViews: lookupViews,
		Commands:    []*cobra.Command{newGet(), newReport(), newOrder(), newCoupon(), newAction(), newErase(), newPolicy(), newImport()},
	}
	readTested := func(stdin io.Reader, file string) ([]byte, []string, error) {
		return checkPolicyFile(stdin, file, false)
	}
	p.Commands = append(p.Commands, backtestcmd.NewBacktest(p.Blueprint(), readTested))
	return p
}

// checkInvariants ignores work in flight, because the groups of a stopped node are not
// all at the same moment.
func checkInvariants(plan *topology.Plan, r state.Reader, shards []state.Shard, report func(key, text string)) error {
	violations, err := check.State(plan, []check.View{{Reader: r, Shards: shards}}, false)
	for _, v := range violations {
		report(v.Key, v.Code+": "+v.Text)
	}
	return err
}

// toldWarnings covers the answers that customers have acted on, and that may now turn out otherwise.
var toldWarnings = map[string]string{
	"allocation.failed": "these failed orders may now be allocated stock, so cancel any that the customer has abandoned",
	"coupon.granted": "most of these codes stop working, and their claims get new codes, " +
		"even if the old code was redeemed",
}

// findOrder passes over the reservations, which share the topic of orders.
func findOrder(topic, recordType, key string) string {
	if topic != retail.TopicAllocations || strings.HasPrefix(recordType, "reservation.") {
		return ""
	}
	return key
}

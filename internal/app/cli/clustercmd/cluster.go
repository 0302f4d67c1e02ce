package clustercmd

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
)

// NewCluster groups the commands that administer a cluster. All but recover and
// certificates work through the HTTP API of any running node.
func NewCluster(b nodeconfig.Blueprint) *cobra.Command {
	return ui.NewGroup("cluster", "Create, inspect, change and repair a cluster",
		`  anabranch cluster init --addr 10.0.0.1:8470
  anabranch cluster status --addr 10.0.0.1:8470,10.0.0.2:8470,10.0.0.3:8470`,
		newClusterInit(), newClusterStatus(), newClusterTransfer(), newClusterMove(), newClusterSkip(),
		newClusterAdd(), newClusterDrain(), newClusterRemove(), newClusterScale(), newClusterUpgrade(), newClusterRecover(b), newClusterCertificates(),
		newClusterRepairProgress(), newClusterAcceptClock(), newClusterPause(), newClusterSwitchKafka(), newClusterAcceptGap(),
		newClusterRepublish())
}

func newClusterInit() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a cluster and wait until its nodes are ready",
		Long: `Creates a cluster from the nodes in cluster.join. All nodes must be new and running,
with the same cluster settings and pseudonym key. Run the command once, against any
node. It is idempotent: a retry completes an interrupted attempt.`,
		Example: "  anabranch cluster init --addr 10.0.0.1:8470",
		Args:    cobra.NoArgs,
	}
	wait := cmd.Flags().Duration("wait", time.Minute, "how long to wait for the nodes to be ready")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		ctx, cancel := context.WithTimeout(cmd.Context(), *wait)
		defer cancel()
		if _, err := c.Send(ctx, api.Post(nil, "cluster", "init")); err != nil {
			return err
		}
		s, doc, err := awaitStatus(ctx, c, (*clusterStatus).explainNotReady)
		if err != nil {
			return fmt.Errorf("the cluster was created, but was not ready before the --wait timeout: %w", err)
		}
		return printNodes(out, doc, s, fmt.Sprintf("cluster %s is formed of %s", s.Cluster, ui.Plural(len(s.Nodes), "node")))
	})
}

func newClusterTransfer() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "transfer GROUP",
		Short: "Transfer a Raft group's leadership to another node",
		Long: `The leader stops accepting events, waits for the target node to catch up, and transfers
leadership. Events are delayed, but not lost. Without --to, any up-to-date node takes
over.`,
		Example: "  anabranch cluster transfer 0 --to n2",
		Args:    cobra.ExactArgs(1),
	}
	var body struct {
		Group int    `json:"group"`
		To    string `json:"to,omitempty"`
	}
	cmd.Flags().StringVar(&body.To, "to", "", "id of the new leader")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		var err error
		if body.Group, err = strconv.Atoi(args[0]); err != nil || body.Group < 0 {
			return ui.Usagef("GROUP is %q, not the number of a group", args[0])
		}
		request := api.Post(body, "cluster", "transfer")
		return api.CallAndPrint(cmd.Context(), c, out, request, func(done *clusterapi.TransferAnswerBody, w *ui.Page) {
			if done.Leader == done.From {
				w.Printf("group %d: %s leads already\n", body.Group, done.Leader)
				return
			}
			w.Printf("group %d: %s leads, before it was %s; handed over in %.1f ms\n", body.Group, done.Leader, done.From, float64(done.TookUS)/1000)
		})
	})
}

func newClusterMove() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "move SHARD GROUP",
		Short: "Move a shard to another group",
		Long: `Events for the shard are delayed while its rows are copied, but are not lost, duplicated
or reordered. A move that times out is cancelled, and the shard stays in its group. GET
/v1/shards lists the shards and their groups.`,
		Example: "  anabranch cluster move 40 1",
		Args:    cobra.ExactArgs(2),
	}
	var body struct {
		Shard int `json:"shard"`
		Group int `json:"group"`
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		var err error
		if body.Shard, err = strconv.Atoi(args[0]); err != nil || body.Shard < 0 {
			return ui.Usagef("SHARD is %q, not the number of a shard", args[0])
		}
		if body.Group, err = strconv.Atoi(args[1]); err != nil || body.Group < 0 {
			return ui.Usagef("GROUP is %q, not the number of a group", args[1])
		}
		request := api.Post(body, "cluster", "move")
		return api.CallAndPrint(cmd.Context(), c, out, request, func(done *clusterapi.MoveAnswerBody, w *ui.Page) {
			w.Printf("shard %d belongs to group %d; moved in %.1f ms\n", body.Shard, body.Group, float64(done.TookUS)/1000)
		})
	})
}

func newClusterUpgrade() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "upgrade",
		Short: "Raise the feature level to the highest that all nodes support",
		Long: `Run this command once every node runs the new build. Until then, you can roll nodes
back. Afterwards, state is written in the new formats, and older builds cannot start.

The upgrade is rejected if a node is unreachable or does not support the level. The
command is idempotent: a retry completes an interrupted attempt.`,
		Example: "  anabranch cluster upgrade --addr 10.0.0.1:8470",
		Args:    cobra.NoArgs,
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		type response struct{ Before, Level int }
		return api.CallAndPrint(cmd.Context(), c, out, api.Post(nil, "cluster", "upgrade"), func(done *response, w *ui.Page) {
			summary := fmt.Sprintf("feature level %d is in force, before it was %d", done.Level, done.Before)
			if done.Before == done.Level {
				summary = fmt.Sprintf("feature level %d is in force, the highest that the nodes know", done.Level)
			}
			w.Println(summary)
		})
	})
}

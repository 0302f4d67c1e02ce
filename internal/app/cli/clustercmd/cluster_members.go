package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// changeMembers requests a change of membership and waits until pending reports nothing
// left to do. The cluster carries the change out even if the wait times out.
func changeMembers(ctx context.Context, c *api.Client, maxWait time.Duration, route string, body map[string]any, pending func(*clusterStatus) string) ([]byte, clusterStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	member, doc, err := api.Call[struct{ Node, State string }](ctx, c, api.Post(body, "cluster", route))
	for isOutcomeUnknown(err) && wait.Sleep(ctx, 100*time.Millisecond) { // as when a move changes the leader; repeating is safe
		member, doc, err = api.Call[struct{ Node, State string }](ctx, c, api.Post(body, "cluster", route))
	}
	if err != nil {
		return nil, clusterStatus{}, err
	}
	s, _, err := awaitStatus(ctx, c, pending)
	if err != nil {
		return nil, s, fmt.Errorf("the change is committed (node %s is %s), "+
			"but did not complete before the --wait timeout: %w", member.Node, member.State, err)
	}
	return doc, s, nil
}

func isOutcomeUnknown(err error) bool {
	return api.HasStatus(err, http.StatusGatewayTimeout)
}

func newClusterAdd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add ID PEER",
		Short: "Add a node to the running cluster",
		Long: `Start the new node first, with an empty data directory and the cluster's settings and
pseudonym key. Its cluster.join must list existing members and the node itself. PEER is
the node's node.advertise address or, if unset, node.peer.

The node copies the state from the leaders and becomes a voter in each group once it has
caught up. Run the command again to keep waiting, or 'cluster remove' to cancel.

If cluster.replication_factor is set, the node becomes a member immediately, then
receives its replicas one at a time. 'cluster status' shows the progress.`,
		Example: "  anabranch cluster add n4 10.0.0.4:8471",
		Args:    cobra.ExactArgs(2),
	}
	wait := cmd.Flags().Duration("wait", 10*time.Minute, "timeout for the node to become a full member")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		m, s, err := changeMembers(cmd.Context(), c, *wait, "add", map[string]any{"node": args[0], "peer": args[1]}, func(s *clusterStatus) string {
			n := s.findNode(args[0])
			switch {
			case n == nil:
				return "the node at --addr does not list the new node yet"
			case n.State != "member":
				return fmt.Sprintf("the node is %s; %s%s", n.State, n.NotReady, n.Unreachable)
			}
			// The new node may be there to replace one that is dead.
			living := *s
			living.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(other clusterapi.NodeBody) bool { return other.Unreachable != "" && other.Node != n.Node })
			return living.explainNotReady()
		})
		if err != nil {
			return err
		}
		summary := fmt.Sprintf("node %s is a member; the cluster has %s", args[0], ui.Plural(len(s.Nodes), "node"))
		if moves := s.describeMoves(); moves != "" {
			summary += "; " + moves
		}
		return printNodes(out, m, s, summary)
	})
}

func newClusterDrain() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "drain ID",
		Short: "Stop a node from leading any Raft group",
		Long: `Drain a node before maintenance or removal. Its replicas keep replicating and voting, so
fault tolerance is unchanged. The node stays drained across restarts, until you use
--undo. A drained node's replicas are not rebuilt on other nodes, however long the node
is down.`,
		Example: `  anabranch cluster drain n1
  anabranch cluster drain n1 --undo`,
		Args: cobra.ExactArgs(1),
	}
	undo := cmd.Flags().Bool("undo", false, "let the node lead groups again")
	wait := cmd.Flags().Duration("wait", time.Minute, "timeout for transferring leadership")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		id, summary := args[0], ""
		m, s, err := changeMembers(cmd.Context(), c, *wait, "drain", map[string]any{"node": id, "undo": *undo}, func(s *clusterStatus) string {
			if *undo {
				summary = fmt.Sprintf("node %s is a member as before: it may lead again", id)
				return ""
			}
			summary = fmt.Sprintf("node %s is drained: it leads nothing", id)
			for _, n := range s.Nodes {
				for _, g := range n.Groups {
					switch {
					case g.Leader != id:
					case s.IsDrainedGroup(g.Group):
						summary = fmt.Sprintf("node %s is drained: it leads only groups whose replicas are all "+
							"on drained nodes", id)
					default:
						return fmt.Sprintf("the node still leads group %d", g.Group)
					}
				}
			}
			return ""
		})
		if err != nil {
			return err
		}
		return printNodes(out, m, s, summary)
	})
}

func newClusterRemove() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove ID",
		Short: "Remove a node from the cluster",
		Long: `The node must be drained or still joining. Use --force for a permanently lost node. The
removed node's process exits and cannot restart with the same data.

If cluster.replication_factor is set, each replica is first copied to another node. To
remove several nodes, drain them all first, so that no replica is copied to them.

The removal is rejected if the remaining nodes would not form a quorum. --addr must
point to a remaining node. Run the command again to keep waiting.`,
		Example: `  anabranch cluster remove n1
  anabranch cluster remove n3 --force`,
		Args: cobra.ExactArgs(1),
	}
	force := cmd.Flags().Bool("force", false, "remove an unreachable node, even if it was not drained")
	wait := cmd.Flags().Duration("wait", 10*time.Minute, "timeout for the removal")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		if s, _, err := fetchStatus(cmd.Context(), c); err != nil {
			return err
		} else if s.Node == args[0] {
			return ui.Usagef("%s is node %s itself, which is to be removed: set --addr to another node", c.LastAddr, s.Node)
		}
		m, s, err := changeMembers(cmd.Context(), c, *wait, "remove", map[string]any{"node": args[0], "force": *force}, func(s *clusterStatus) string {
			if s.findNode(args[0]) != nil {
				return cmp.Or(s.describeMoves(), "the node's replicas are still being removed")
			}
			return ""
		})
		if err != nil {
			return err
		}
		summary := fmt.Sprintf("node %s is removed; the cluster has %s", args[0], ui.Plural(len(s.Nodes), "node"))
		if len(s.Nodes) == 2 {
			summary += ". A two-node cluster stops if either node fails: add a third soon"
		}
		return printNodes(out, m, s, summary)
	})
}

func printNodes(out *ui.Output, answer []byte, s clusterStatus, summary string) error {
	return out.PrintDocument(answer, func(w *ui.Page) {
		w.Printf("%s\n\n", summary)
		w.PrintTable(nodeTable(s))
	})
}

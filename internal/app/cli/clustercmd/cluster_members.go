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
		return nil, s, fmt.Errorf("it is decided that node %s is %s, but not carried out in time: %w", member.Node, member.State, err)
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
		Long: `Start the node first, with an empty data directory, the cluster's settings and key,
and a cluster.join that lists members and itself. PEER is where the others reach it:
its node.advertise, or else its node.peer.

It copies the state from the leaders and becomes a voter in each group once it has
caught up. Run the command again to keep waiting, or 'cluster remove' to cancel.

With a cluster.replication_factor it is a member at once, and then gets its share of
the replicas, one at a time. 'cluster status' shows how far they are.`,
		Example: "  anabranch cluster add n4 10.0.0.4:8471",
		Args:    cobra.ExactArgs(2),
	}
	wait := cmd.Flags().Duration("wait", 10*time.Minute, "how long to wait until it is a full member")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		m, s, err := changeMembers(cmd.Context(), c, *wait, "add", map[string]any{"node": args[0], "peer": args[1]}, func(s *clusterStatus) string {
			n := s.findNode(args[0])
			switch {
			case n == nil:
				return "the asked node does not know it yet"
			case n.State != "member":
				return fmt.Sprintf("it is %s; %s%s", n.State, n.NotReady, n.Unreachable)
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
		Short: "Move all leaderships off a node and keep them off",
		Long: `The node's replicas keep following and voting, so fault tolerance is unchanged. Drain
a node before you remove it or work on its machine. It stays drained across restarts,
until --undo. That declares a maintenance: however long a drained node is away, its
replicas are not made anew elsewhere.`,
		Example: `  anabranch cluster drain n1
  anabranch cluster drain n1 --undo`,
		Args: cobra.ExactArgs(1),
	}
	undo := cmd.Flags().Bool("undo", false, "let it lead again")
	wait := cmd.Flags().Duration("wait", time.Minute, "how long to wait until it leads nothing")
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
						summary = fmt.Sprintf("node %s is drained: it leads only groups that live on drained nodes alone", id)
					default:
						return fmt.Sprintf("it leads group %d", g.Group)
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
		Long: `The node must be drained or still joining; use --force for one that is gone for good.
Its replicas leave all groups, then the node leaves the list of members. Its process
exits and refuses to start again with the same data. With a cluster.replication_factor
each replica is first copied to another node. Drain all nodes that are to go before you
remove one, so that nothing is copied to them.

It is refused if the remaining nodes would not be a quorum. --addr must name a node
that stays. Run the command again to keep waiting.`,
		Example: `  anabranch cluster remove n1
  anabranch cluster remove n3 --force`,
		Args: cobra.ExactArgs(1),
	}
	force := cmd.Flags().Bool("force", false, "remove a node that does not answer, even if it was not drained")
	wait := cmd.Flags().Duration("wait", 10*time.Minute, "how long to wait until it is removed")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		if s, _, err := fetchStatus(cmd.Context(), c); err != nil {
			return err
		} else if s.Node == args[0] {
			return ui.Usagef("%s is node %s itself: ask another one, with --addr", c.LastAddr, s.Node)
		}
		m, s, err := changeMembers(cmd.Context(), c, *wait, "remove", map[string]any{"node": args[0], "force": *force}, func(s *clusterStatus) string {
			if s.findNode(args[0]) != nil {
				return cmp.Or(s.describeMoves(), "its replicas are being taken out")
			}
			return ""
		})
		if err != nil {
			return err
		}
		summary := fmt.Sprintf("node %s is removed; the cluster has %s", args[0], ui.Plural(len(s.Nodes), "node"))
		if len(s.Nodes) == 2 {
			summary += ". Two stop when either is lost: add a third soon"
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

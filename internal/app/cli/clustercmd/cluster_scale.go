package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

func newClusterScale() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "scale NAME COUNT",
		Short: "Add or remove numbered nodes until COUNT of them are members",
		Long: `The Helm chart runs this command for StatefulSet pods named NAME-0, NAME-1 and so on.
The command ignores members with other names, and never creates a cluster.

--add adds the nodes numbered below COUNT, with the peer address ID.DOMAIN:PORT.
--remove drains and removes the nodes numbered COUNT or higher, and returns when they
can be stopped. --addr must point to remaining nodes.

The command waits while replicas are copied. If interrupted, run it again.`,
		Example: `  anabranch cluster scale shop 5 --add shop-nodes.east.svc:8471
  anabranch cluster scale shop 3 --remove`,
		Args: cobra.ExactArgs(2),
	}
	var sc scaling
	cmd.Flags().StringVar(&sc.domain, "add", "", "add the missing nodes, whose peer addresses end in this `DOMAIN:PORT`")
	remove := cmd.Flags().Bool("remove", false, "remove the surplus nodes")
	ifRunning := cmd.Flags().String("if-running", "",
		"with --remove, do nothing unless ID.`DOMAIN` resolves in DNS for a surplus node")
	wait := cmd.Flags().Duration("wait", 2*time.Minute,
		"how long to retry while a node is unreachable or a change is rejected")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) (err error) {
		if sc.count, err = strconv.Atoi(args[1]); err != nil || sc.count < 1 {
			return ui.Usagef("COUNT is %q; it must be a positive integer", args[1])
		}
		if *remove == (sc.domain != "") {
			return ui.Usagef("give either --add or --remove")
		}
		sc.name, sc.client = args[0], c
		if *remove && *ifRunning != "" && !sc.maySurplusRun(cmd.Context(), net.DefaultResolver.LookupHost, *ifRunning) {
			ui.Printf(cmd.ErrOrStderr(),
				"%s-%d and the following node names do not resolve in DNS, so no node is removed\n", sc.name, sc.count)
			return nil
		}
		step := sc.addNext
		if *remove {
			step = sc.removeNext
		}
		s, doc, err := sc.repeatStep(cmd.Context(), step, *wait, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		summary := "the cluster has " + ui.Plural(len(s.Nodes), "node")
		if moves := s.describeMoves(); moves != "" {
			summary += "; " + moves
		}
		return printNodes(out, doc, s, summary)
	})
}

// scaling derives each step from the cluster's status, so an interrupted run can be repeated.
type scaling struct {
	client       *api.Client
	name, domain string
	count        int
}

// scaleStep requests the next change and says what is under way, or returns "" if all is done.
type scaleStep func(context.Context, *clusterStatus) (string, error)

// errCannotScale marks an obstacle that waiting does not remove.
var errCannotScale = errors.New("the cluster can't be scaled")

// repeatStep takes steps until all is done or they have failed for as long as maxWait.
func (sc *scaling) repeatStep(ctx context.Context, step scaleStep, maxWait time.Duration, log io.Writer) (clusterStatus, []byte, error) {
	for succeeded, logged := time.Now(), ""; ; {
		doing := ""
		s, doc, err := fetchStatus(ctx, sc.client)
		if own := s.findNode(s.Node); err == nil && (own == nil || own.State == "") {
			err = fmt.Errorf("node %s lists no members: %s", s.Node, cmp.Or(s.NodesUnknown, s.NotReady))
		}
		if err == nil {
			doing, err = step(ctx, &s)
		}
		switch {
		case err == nil && doing == "":
			return s, doc, nil
		case err == nil:
			succeeded = time.Now()
		case errors.Is(err, errCannotScale) || time.Since(succeeded) > maxWait:
			return s, nil, err
		default:
			doing = "waiting: " + err.Error()
		}
		if doing != logged {
			ui.Printf(log, "%s\n", ui.Lines(doing))
			logged = doing
		}
		if !wait.Sleep(ctx, 250*time.Millisecond) {
			return s, nil, ctx.Err()
		}
	}
}

// addNext adds the first missing node, once those before it are full members.
func (sc *scaling) addNext(ctx context.Context, s *clusterStatus) (string, error) {
	for i := range sc.count {
		id := fmt.Sprintf("%s-%d", sc.name, i)
		switch n := s.findNode(id); {
		case n == nil:
			if err := sc.requestChange(ctx, "add", map[string]any{"node": id, "peer": id + "." + sc.domain}); err != nil {
				return "", fmt.Errorf("%w\nIf %[2]s was removed earlier, it needs an empty directory. On Kubernetes: kubectl delete pvc/data-%[2]s pod/%[2]s", err, id)
			}
			return "adding " + id, nil
		case n.State == "leaving":
			return "", fmt.Errorf("node %s is being removed; add it again after the removal has finished", id)
		case n.State == "joining" && n.Unreachable != "":
			return "", fmt.Errorf("node %s is joining but is unreachable: %s", id, n.Unreachable)
		case n.State == "joining":
			return "adding " + id, nil
		}
	}
	if i := slices.IndexFunc(s.Nodes, sc.isSurplus); i >= 0 {
		return "", fmt.Errorf("%w: node %s is still a member: run 'anabranch cluster scale %s %d --remove'", errCannotScale, s.Nodes[i].Node, sc.name, sc.count)
	}
	return "", nil
}

// removeNext drains all surplus nodes, so that no replica is copied to one, and then removes them in turn.
func (sc *scaling) removeNext(ctx context.Context, s *clusterStatus) (string, error) {
	next := slices.IndexFunc(s.Nodes, sc.isSurplus)
	if next < 0 {
		return "", nil
	}
	if err := sc.checkRemaining(s); err != nil {
		return "", err
	}
	for _, n := range s.Nodes {
		if sc.isSurplus(n) && n.State == "member" {
			return "draining " + n.Node, sc.requestChange(ctx, "drain", map[string]any{"node": n.Node})
		}
	}
	if l := s.Layout; l != nil && l.Move != nil && l.Move.Waiting != "" && !sc.isSurplus(clusterapi.NodeBody{Node: l.Move.To}) {
		return "", errors.New(l.Move.Waiting)
	}
	for _, n := range s.Nodes {
		if n.State == "leaving" && s.Layout == nil { // then only one may leave at a time
			return "removing " + n.Node, nil
		}
	}
	for _, n := range s.Nodes {
		if sc.isSurplus(n) && n.State != "leaving" {
			return "removing " + n.Node, sc.requestChange(ctx, "remove", map[string]any{"node": n.Node})
		}
	}
	if l := s.Layout; l != nil && l.MovesLeft == 0 && l.Blocked != "" {
		return "", errors.New(l.Blocked)
	}
	return cmp.Or(s.describeMoves(), "removing "+s.Nodes[next].Node), nil
}

// checkRemaining returns why the nodes that stay can't take over.
func (sc *scaling) checkRemaining(s *clusterStatus) error {
	if sc.isSurplus(clusterapi.NodeBody{Node: s.Node}) {
		return fmt.Errorf("%w through node %s, which is to be removed: set --addr to a remaining node",
			errCannotScale, s.Node)
	}
	staying := slices.DeleteFunc(slices.Clone(s.Nodes), sc.isSurplus)
	if l := s.Layout; l != nil && l.Factor > len(staying) {
		return fmt.Errorf("%w to %s: lower cluster.replication_factor first, which is %d", errCannotScale, ui.Plural(len(staying), "node"), l.Factor)
	}
	for _, n := range staying {
		if n.Unreachable != "" {
			return fmt.Errorf("node %s must remain in the cluster but is unreachable: %s", n.Node, n.Unreachable)
		}
	}
	return nil
}

// surplusLookups is how many surplus names are looked up. The first is not enough: its pod may just be replaced.
const surplusLookups = 8

// maySurplusRun is false only if DNS denies that there is a surplus node. It needs no answer from
// the cluster, so a hook that runs before every change holds up neither an installation nor a repair.
func (sc *scaling) maySurplusRun(ctx context.Context, lookUp func(context.Context, string) ([]string, error), domain string) bool {
	for i := range surplusLookups {
		_, err := lookUp(ctx, fmt.Sprintf("%s-%d.%s", sc.name, sc.count+i, domain))
		if answer, ok := errors.AsType[*net.DNSError](err); !ok || !answer.IsNotFound {
			return true
		}
	}
	return false
}

func (sc *scaling) isSurplus(n clusterapi.NodeBody) bool {
	suffix, named := strings.CutPrefix(n.Node, sc.name+"-")
	i, err := strconv.Atoi(suffix)
	return named && err == nil && i >= sc.count
}

func (sc *scaling) requestChange(ctx context.Context, route string, body map[string]any) error {
	_, err := sc.client.Send(ctx, api.Post(body, "cluster", route))
	return err
}

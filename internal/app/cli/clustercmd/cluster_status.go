package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/feature"
)

// newClusterStatus prints the diagnosis of cluster_diagnosis.go, followed by the status as
// tables. It changes nothing.
func newClusterStatus() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show nodes, replicas, inputs and their problems",
		Long: `The output lists problems first, by severity, each with advice. Each node reports on
itself, its replicas and the inputs that it reads. JSON and YAML output contain only the
response of the node at --addr.

BEHIND is the number of log entries that a replica has yet to apply. CLOCK is how far a
node's clock is ahead of the queried node's. LEVEL is the highest feature level that a
node supports. The last table lists disabled features.

The exit code is 3 if a member reports that it is not ready, as on /readyz, unless it is
only catching up. The exit code is also 3 until a lost node's replicas are rebuilt.`,
		Example: "  anabranch cluster status --addr localhost:8470",
		Args:    cobra.NoArgs,
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		s, answer, err := fetchStatus(cmd.Context(), c)
		if err != nil {
			return err
		}
		err = out.PrintDocument(answer, func(w *ui.Page) {
			s.fetchInputsFromLeaders(cmd.Context(), c)
			renderStatus(w, s, ui.InsertName(cmd, s.formatDiagnosis(time.Now())))
		})
		if err != nil {
			return err
		}
		return s.sumUpFindings()
	})
}

// sumUpFindings returns why the command exits with 3, or nil.
func (s *clusterStatus) sumUpFindings() error {
	for _, n := range s.Nodes {
		switch {
		case isFailing(n):
			return ui.Findingsf("node %s is not ready", n.Node)
		case s.Layout.FindAbsence(n.Node).LacksReplicas():
			return ui.Findingsf("the replicas of node %s have not yet been rebuilt on other nodes", n.Node)
		}
	}
	return nil
}

// isFailing reports whether the member makes the command exit with 3. Scripts ask for the
// status before init and while a node is down or catching up, so those do not. Every new leader
// catches up with reference data.
func isFailing(n clusterapi.NodeBody) bool {
	catchingUp := strings.Contains(n.NotReady, " is catching up") || strings.HasSuffix(n.NotReady, "refer to are being read")
	return !n.Ready && n.Unreachable == "" && !strings.HasPrefix(n.NotReady, "waiting for cluster init") && !catchingUp
}

func renderStatus(w *ui.Page, s clusterStatus, diagnosis string) {
	w.Printf("%s\n", ui.Lines(diagnosis))
	w.Printf("%s, asked %s  durability %s  clock %s  pseudonym key %s  feature level %d in force\n",
		s.Cluster, s.Node, s.Durability, s.Clock, s.Fingerprint, s.LevelInForce)
	if s.Reserved > 0 {
		w.Printf("shards 0 to %d of %d are reserved for the stages that decide together, in group 0\n", s.Reserved-1, s.Shards)
	}
	if l := s.Layout; l != nil && l.Factor > 0 {
		w.Printf("replication factor %d\n", l.Factor)
	}
	if moves := s.describeMoves(); moves != "" {
		w.Printf("%s\n", moves)
	}
	if s.Archive != nil {
		w.Printf("%s\n", s.describeArchive())
	}
	w.Println()
	w.PrintTable(nodeTable(s))
	w.PrintFilledTables(replicaTable(s), inputTable(s)) // empty before the cluster is formed
	w.PrintFilledTables(offTable(s))
}

func (s *clusterStatus) describeArchive() string {
	a := s.Archive
	snapshot := "no snapshot known"
	if a.Snapshot != nil {
		snapshot = "snapshot of " + a.Snapshot.UTC().Format(time.RFC3339)
		if !a.Restorable {
			snapshot += ", before a gap"
		}
	}
	encryption := "not encrypted"
	if a.Encrypted {
		encryption = "encrypted"
	}
	lag := time.Duration(a.LagSeconds * float64(time.Second)).Round(time.Second)
	return fmt.Sprintf("archive %s  %s behind  %s  kept %s  %s", a.URL, lag, snapshot, ui.Plural(a.RetentionDays, "day"), encryption)
}

func offTable(s clusterStatus) *ui.Table {
	t := ui.NewTable("SWITCHED OFF", "EFFECT", "TO SWITCH IT ON")
	for _, off := range s.Off {
		t.AddRow(off.Feature, off.Effect, off.Command)
	}
	return t
}

// describeMoves says how far the replicas are in following the nodes, or returns "" if none has to move.
func (s *clusterStatus) describeMoves() string {
	l := s.Layout
	switch {
	case l == nil:
		return ""
	case l.MovesLeft == 0:
		return l.Blocked
	}
	text := ui.Plural(l.MovesLeft, "replica") + " to move"
	m := l.Move
	switch {
	case m == nil:
		return text
	case m.Waiting != "":
		return text + "; " + m.Waiting
	case m.Stage == connectors.MoveRetiring:
		return fmt.Sprintf("%s; group %d is leaving %s", text, m.Group, m.From)
	case m.TotalBytes > m.CopiedBytes:
		return fmt.Sprintf("%s; group %d is being copied to %s: %d of %d MiB", text, m.Group, m.To, m.CopiedBytes>>20, m.TotalBytes>>20)
	}
	return fmt.Sprintf("%s; group %d is catching up on %s", text, m.Group, m.To)
}

func nodeTable(s clusterStatus) *ui.Table {
	columns := []string{"NODE", "READY", ">CLOCK", "VERSION", ">LEVEL", "API", "PEERS"}
	if slices.ContainsFunc(s.Nodes, func(n clusterapi.NodeBody) bool { return n.Zone != "" }) {
		columns = append(columns, "ZONE")
	}
	t := ui.NewTable(columns...)
	for _, n := range s.Nodes {
		ready, clock := "yes", (time.Duration(n.ClockAheadUS) * time.Microsecond).String()
		switch {
		case n.Unreachable != "":
			ready, clock = "no answer", ""
		case !n.Ready:
			ready = "no"
		}
		if n.State != "" && n.State != "member" {
			ready += ", " + n.State
		}
		var level any = ""
		if n.FeatureLevel > 0 {
			level = n.FeatureLevel
		}
		t.AddRow([]any{n.Node, ready, clock, n.Version, level, n.HTTP, n.Peer, n.Zone}[:len(columns)]...)
	}
	return t
}

func replicaTable(s clusterStatus) *ui.Table {
	t := ui.NewTable(">GROUP", "NODE", "REPLICA", "ROLE", ">TERM", ">COMMIT", ">APPLIED", ">BEHIND", ">WRITTEN", ">OUTBOX", ">DEAD LETTERS", "DELIVERY")
	commit := s.CommitIndexes()
	type replica struct {
		node string
		clusterapi.GroupBody
	}
	var list []replica
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			list = append(list, replica{n.Node, g})
		}
	}
	slices.SortStableFunc(list, func(a, b replica) int { return cmp.Compare(a.Group, b.Group) })
	for _, r := range list {
		role, delivery := r.Role, ""
		if r.Halted != "" {
			role += ", halted"
		}
		if r.Leader == r.node {
			delivery = r.Delivery
			if strings.HasPrefix(delivery, "stopped: ") {
				delivery = "stopped" // the diagnosis gives the reason
			}
		}
		t.AddRow(r.Group, r.node, r.Replica, role, r.Term, r.Commit, r.Applied, commit[r.Group]-min(r.Applied, commit[r.Group]),
			r.Written, r.OutboxRecords, r.DeadLettered, delivery)
	}
	return t
}

func inputTable(s clusterStatus) *ui.Table {
	t := ui.NewTable("TOPIC", ">PARTITION", ">NEXT", ">END", ">EVENTS", ">APPLIED", ">DUPLICATES", ">DEAD LETTERS", ">IGNORED", "STATE")
	for _, i := range s.Inputs {
		var end any = i.End
		if i.End < 0 {
			end = "" // not seen by this node
		}
		t.AddRow(i.Name, i.Partition, i.Next, end, i.Events, i.Applied, i.Duplicates, i.Bad, i.Ignored, i.State)
	}
	return t
}

// fetchInputsFromLeaders completes s.Inputs. Only a group's leader knows the state of its
// inputs: the queried node may be healthy while the leader cannot reach Kafka. Below feature level 6, nodes do not pass that on.
func (s *clusterStatus) fetchInputsFromLeaders(ctx context.Context, c *api.Client) {
	if s.LevelInForce >= feature.PeerInputs {
		return
	}
	for _, n := range s.Nodes {
		leads := slices.ContainsFunc(n.Groups, func(g clusterapi.GroupBody) bool { return g.Role == "leader" })
		if n.Node == s.Node || !leads {
			continue
		}
		theirs, err := fetchInputs(ctx, c, n.HTTP)
		if err != nil {
			s.readerProblems = append(s.readerProblems, clusterapi.Finding{
				Message: fmt.Sprintf("the status of the inputs that node %s reads is unknown: %v", n.Node, err),
				Action:  "query that node directly, with --addr"})
			continue
		}
		for i := range s.Inputs {
			in := &s.Inputs[i]
			j := slices.IndexFunc(theirs, func(t clusterapi.InputBody) bool { return t.Name == in.Name && t.Partition == in.Partition })
			if j >= 0 && in.End < 0 && theirs[j].State != "waiting" && !strings.HasPrefix(theirs[j].State, "read by ") {
				*in = theirs[j]
			}
		}
	}
}

const inputsTimeout = 3 * time.Second

func fetchInputs(ctx context.Context, c *api.Client, addr string) ([]clusterapi.InputBody, error) {
	ctx, cancel := context.WithTimeout(ctx, inputsTimeout)
	defer cancel()
	s, _, err := fetchStatus(ctx, c.ForNode(addr))
	return s.Inputs, err
}

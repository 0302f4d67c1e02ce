package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/engine/verify"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// verifyCluster checks a running cluster with read-only requests to every node. While all
// findings could be transient, such as a change of leader, it checks again a few times.
func verifyCluster(cmd *cobra.Command, c *api.Client, out *ui.Output) error {
	r, err := inspectCluster(cmd.Context(), c)
	for n := 1; err == nil && r.isTransient() && n < maxInspections; n++ {
		if !wait.Sleep(cmd.Context(), inspectInterval) {
			return cmd.Context().Err()
		}
		r, err = inspectCluster(cmd.Context(), c)
	}
	if err != nil {
		return err
	}
	if err := out.PrintValue(r, r.renderTables); err != nil {
		return err
	}
	return findingsError(len(r.Findings))
}

// Parts of a running cluster.
const (
	partCluster  verify.Part = "cluster"
	partNode     verify.Part = "node"
	partSettings verify.Part = "settings"
	partReplica  verify.Part = "replica"
	partLag      verify.Part = "lag"
	partLeader   verify.Part = "leader"
	partClock    verify.Part = "clock"
)

var clusterMeanings = map[verify.Part]string{
	partNode: "The node is unavailable. The cluster keeps running as long as each group has a quorum. " +
		"Check the node's log.",
	partSettings: "Nodes with different settings may decide differently. Make the configuration files match, " +
		"then restart the node.",
	partReplica: "The node replaces the replica automatically, as long as a quorum of replicas is healthy.",
	partLag: "Until the replica has caught up, it can't lead or help to form a quorum. " +
		"Check the node's disk and network.",
	partLeader: "A group needs a quorum to elect a leader. A halted group resumes when you skip the failed message. " +
		"For a delivery problem, 'anabranch cluster status' shows the cause and the remedy.",
	partClock: "A node with clock skew gives up leadership. Check the node's time synchronisation (NTP).",
	verify.Replicas: "Replicas must be identical at the same log index. " +
		"The nodes identify the divergent replica by majority and replace it. " +
		"Keep its quarantined files and report the problem.",
}

const (
	lagLimit   = 10_000 // entries
	clockLimit = time.Second
	// digestTries bounds the attempts to catch all nodes at the same index.
	digestTries     = 40
	maxInspections  = 4
	inspectInterval = 700 * time.Millisecond
	digestInterval  = 50 * time.Millisecond
)

// clusterReport is the output of verify for a running cluster.
type clusterReport struct {
	Cluster  string           `json:"cluster"`
	Asked    string           `json:"asked"`
	Nodes    []string         `json:"nodes"`
	Compared []comparedGroup  `json:"compared"`
	Findings []verify.Finding `json:"findings"`
	// Notes say what could not be checked from here. They are no fault of the cluster.
	Notes []string `json:"notes,omitempty"`
}

// comparedGroup names the nodes whose digests of a group were compared.
type comparedGroup struct {
	Group int      `json:"group"`
	Index uint64   `json:"index"` // 0: they were never at the same index
	Nodes []string `json:"nodes"`
}

func (r *clusterReport) addFinding(node string, group int, part verify.Part, place, format string, args ...any) {
	r.Findings = append(r.Findings, verify.Finding{Node: node, Group: group, Part: part, Place: place,
		Text: fmt.Sprintf(format, args...), Meaning: clusterMeanings[part]})
}

// isTransient reports whether there are findings and all of them may clear by themselves.
func (r *clusterReport) isTransient() bool {
	lasting := func(f verify.Finding) bool {
		return f.Part == partSettings || f.Part == partReplica || f.Part == verify.Replicas
	}
	return len(r.Findings) > 0 && !slices.ContainsFunc(r.Findings, lasting)
}

func inspectCluster(ctx context.Context, c *api.Client) (*clusterReport, error) {
	asked, _, err := fetchStatus(ctx, c)
	if err != nil {
		return nil, err
	}
	r := &clusterReport{Cluster: asked.Cluster, Asked: asked.Node, Nodes: []string{}, Compared: []comparedGroup{}, Findings: []verify.Finding{}}
	if asked.NodesUnknown != "" {
		r.addFinding(asked.Node, -1, partNode, "members", "%s", asked.NodesUnknown)
	}
	r.checkReadiness(&asked)
	nodes := r.checkNodes(ctx, c, &asked)
	r.checkGroups(&asked)
	if err := r.checkDigests(ctx, asked.CountGroups(), nodes); err != nil {
		return nil, err
	}
	slices.SortStableFunc(r.Findings, func(a, b verify.Finding) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Node, b.Node))
	})
	return r, nil
}

// reachableNode is a node that answers at its own address, or through the queried node.
type reachableNode struct {
	name   string
	client *api.Client            // nil if it answers only through the queried node
	groups []clusterapi.GroupBody // its own replicas
}

// votesIn reports whether the node has a replica of a group that has caught up once.
func (n reachableNode) votesIn(group int) bool {
	return slices.ContainsFunc(n.groups, func(g clusterapi.GroupBody) bool {
		return g.Group == group && g.Role != "joining" && g.Role != "damaged"
	})
}

// checkReadiness blames a node only for what is wrong with it. A cause that lies elsewhere is reported once.
func (r *clusterReport) checkReadiness(s *clusterStatus) {
	problems := s.FindProblems(time.Now())
	for _, n := range s.Nodes {
		switch cause := n.FindSharedCause(problems); {
		case n.Unreachable != "":
			r.addFinding(n.Node, -1, partNode, n.Peer, "is unreachable from node %s: %s", s.Node, n.Unreachable)
		case n.Ready:
		case cause == nil:
			r.addFinding(n.Node, -1, partNode, n.Peer, "is not ready: %s", n.NotReady)
		default:
			f := verify.Finding{Group: -1, Part: partCluster, Text: cause.Message, Meaning: cause.Action}
			if !slices.Contains(r.Findings, f) {
				r.Findings = append(r.Findings, f)
			}
		}
	}
}

// checkNodes compares each member's clock and settings with those of the first node, and returns the members whose
// digests are known. A member's own address may be out of reach behind a load balancer or a forwarded port, and
// gets the token only if the user has named it. It is then judged by what it has told the first node.
func (r *clusterReport) checkNodes(ctx context.Context, c *api.Client, first *clusterStatus) (nodes []reachableNode) {
	for _, n := range first.Nodes {
		r.Nodes = append(r.Nodes, n.Node)
		if n.Unreachable != "" {
			continue
		}
		if ahead := time.Duration(n.ClockAheadUS) * time.Microsecond; ahead.Abs() > clockLimit {
			r.addFinding(n.Node, -1, partClock, n.Node, "is %s ahead of node %s", ahead, first.Node)
		}
		if n.Node == first.Node {
			nodes = append(nodes, reachableNode{n.Node, c.ForNode(c.LastAddr), first.Groups})
			continue
		}
		before := len(r.Findings)
		own := c.ForNode(n.HTTP)
		switch s, err := fetchMemberStatus(ctx, own, n.Node); {
		case err == nil:
			r.checkSettings(first, &s)
			nodes = append(nodes, reachableNode{n.Node, own, s.Groups})
		case first.LevelInForce >= feature.RelayedDigests:
			nodes = append(nodes, reachableNode{n.Node, nil, n.Groups})
		default:
			r.Notes = append(r.Notes, fmt.Sprintf("node %s is reachable by its peers, "+
				"but its digests are not compared: %v", n.Node, err))
		}
		if n.Differs != "" && len(r.Findings) == before { // nodes compare more settings than their API shows
			r.addFinding(n.Node, -1, partSettings, "configuration", "differs from node %s: %s", first.Node, n.Differs)
		}
		if n.Version != "" && n.Version != first.Version {
			r.Findings = append(r.Findings, verify.Finding{Node: n.Node, Group: -1, Part: partSettings, Place: "version",
				Text:    fmt.Sprintf("is %s, but node %s has %s", n.Version, first.Node, first.Version),
				Meaning: "Builds may be mixed during an upgrade. To finish the upgrade, run the same build on every node."})
		}
	}
	return nodes
}

// memberTimeout is longer than a member waits for the status of a silent peer.
const memberTimeout = 5 * time.Second

func fetchMemberStatus(ctx context.Context, c *api.Client, node string) (clusterStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	s, _, err := fetchStatus(ctx, c)
	if err == nil && s.Node != node {
		err = fmt.Errorf("%s: this address belongs to node %s of cluster %s, "+
			"not to the member that is being verified", c.Addr, s.Node, s.Cluster)
	}
	return s, err
}

func (r *clusterReport) checkSettings(first, s *clusterStatus) {
	check := func(what string, has, want any) {
		if has != want {
			r.addFinding(s.Node, -1, partSettings, what, "is %v, but node %s has %v", has, first.Node, want)
		}
	}
	check("cluster", s.Cluster, first.Cluster)
	check("feature level in force", s.LevelInForce, first.LevelInForce)
	check("durability", s.Durability, first.Durability)
	check("clock", s.Clock, first.Clock)
	check("pseudonym key", s.Fingerprint, first.Fingerprint)
	check("groups", s.CountGroups(), first.CountGroups())
}

// checkGroups checks each replica's health, and that each group has one leader.
func (r *clusterReport) checkGroups(s *clusterStatus) {
	commits, leaders := s.CommitIndexes(), map[int][]string{}
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			if g.Role == "leader" {
				leaders[g.Group] = append(leaders[g.Group], n.Node)
			}
			if s.IsDamaged(&n, &g) {
				r.addFinding(n.Node, g.Group, partReplica, g.Replica, "is corrupt: %s", g.Damaged)
			}
			if g.Halted != "" && g.Role == "leader" {
				r.addFinding(n.Node, g.Group, partLeader, g.Replica, "the group is halted: %s", g.Halted)
			}
			if g.Role == "leader" && (strings.HasPrefix(g.Delivery, "stopped") || strings.HasPrefix(g.Delivery, "refused")) {
				r.addFinding(n.Node, g.Group, partLeader, g.Replica, "delivery is %s", g.Delivery)
			}
			if behind := commits[g.Group] - min(g.Applied, commits[g.Group]); behind > lagLimit {
				r.addFinding(n.Node, g.Group, partLag, g.Replica, "is %d entries behind", behind)
			}
		}
	}
	for g := range s.CountGroups() {
		switch list := leaders[g]; {
		case len(list) == 0:
			r.addFinding("", g, partLeader, "", "the group has no leader")
		case len(list) > 1: // one of them may just have been deposed
			r.addFinding("", g, partLeader, "", "%s each claim to be the leader", strings.Join(list, " and "))
		}
	}
}

func (r *clusterReport) renderTables(w *ui.Page) {
	t := ui.NewTable(">GROUP", ">COMPARED AT", "NODES")
	for _, g := range r.Compared {
		var index any = g.Index
		if g.Index == 0 {
			index = "never at one index"
		}
		t.AddRow(g.Group, index, strings.Join(g.Nodes, ", "))
	}
	w.Printf("%s, asked %s: %s\n", r.Cluster, r.Asked, ui.Plural(len(r.Nodes), "node"))
	w.PrintFilledTables(t)
	for _, note := range r.Notes {
		w.Printf("note: %s\n", note)
	}
	renderFindings(w, r.Findings, 0)
}

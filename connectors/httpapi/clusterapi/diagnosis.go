package clusterapi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Finding is something that is wrong with a cluster, with the first thing to do about it.
type Finding struct {
	// The problem's stable name, such as `node_unreachable`, `no_leader` or `backlog`, or the code of an alarm.
	Code string `json:"code" doc:"such as node_unreachable, no_leader or backlog, or the code of an alarm"`
	// Whether work has stopped, work is delayed, the cluster is at risk, or the problem is only informational.
	Severity string `json:"severity" enum:"stopped,late,unsafe,notice"`
	// What is wrong.
	Message string `json:"message"`
	Action  string `json:"action" doc:"the recommended action"`
}

const (
	severityStopped = "stopped"
	severityLate    = "late"
	severityUnsafe  = "unsafe"
	severityNotice  = "notice"
)

var worstFirst = []string{severityStopped, severityLate, severityUnsafe, severityNotice}

// Thresholds above which a problem is reported.
const (
	maxOutboxAge   = 30 * time.Second
	maxClockOffset = 500 * time.Millisecond
)

// FindProblems lists what is wrong, worst first. A cause is listed once, however many nodes, groups and topics
// show it, and what only follows from it is left out. It does no I/O, so the command line can also use it on the
// answer of an older node.
func (s *ClusterBody) FindProblems(now time.Time) []Finding {
	if unformed := s.diagnoseFormation(); unformed != nil {
		return unformed
	}
	list, missed := s.diagnoseLeaders()
	list = slices.Concat(list, s.diagnoseHalts(), s.diagnosePause(), s.diagnoseKafka(now))
	for i := range s.Nodes {
		if !slices.Contains(missed, s.Nodes[i].Node) {
			list = append(list, s.diagnoseNode(&s.Nodes[i])...)
		}
	}
	list = slices.Concat(list, s.diagnoseSettings(), s.diagnoseAlarms())
	list = append(list, s.diagnoseReadiness(list)...)
	if !slices.ContainsFunc(list, isCauseOfBacklog) {
		list = append(list, s.diagnoseCatchUp(now)...)
	}
	if len(missed) == 0 { // without a majority, no upgrade or move can go on
		list = slices.Concat(list, s.diagnoseUpgrade(), s.diagnoseLayout())
	}
	if s.NodesUnknown != "" {
		list = append(list, Finding{codeNodesUnknown, severityNotice,
			"the status of the other nodes is unknown: " + s.NodesUnknown, "query another node with --addr"})
	}
	slices.SortStableFunc(list, func(a, b Finding) int { return compareSeverity(a.Severity, b.Severity) })
	return s.dropDiskSymptoms(list)
}

// isCauseOfBacklog reports whether input piles up because of a problem, so that waiting would not end a backlog.
// Some partitions that are not read are no such cause: the others go on without them.
func isCauseOfBacklog(f Finding) bool {
	return strings.HasPrefix(f.Message, kafkaSilent) ||
		slices.Contains([]string{codeNoLeader, codeHalted, alarmPaused, codeProgressLost, codeDeliveryStopped, alarmDeliveryRefused, alarmDeliveryStalled}, f.Code)
}

func compareSeverity(a, b string) int {
	return slices.Index(worstFirst, a) - slices.Index(worstFirst, b)
}

// diagnoseNode checks a node's reachability, replicas and clock.
func (s *ClusterBody) diagnoseNode(n *NodeBody) (list []Finding) {
	name := cmp.Or(n.Node, n.Peer)
	if n.Unreachable != "" && s.Layout.FindAbsence(n.Node).Stage != "" {
		return []Finding{s.diagnoseAbsence(n)} // its state as a member is part of that
	}
	list = diagnoseMembership(n)
	if n.Unreachable != "" {
		return append(list, s.diagnoseAbsence(n))
	}
	list = append(list, s.diagnoseReplicas(n)...)
	if off := s.measureClockOffset(n); off.Abs() > maxClockOffset {
		list = append(list, Finding{codeClockOffset, severityUnsafe,
			fmt.Sprintf("node %s: its clock is %s off the clock of %s", name, off, s.referenceClock().Node),
			"fix time synchronisation on that node; a leader steps down if its clock is more than a second off"})
	}
	return list
}

const adviceCertificates = "renew or correct the certificates of the peer ports: see docs/operate/security.md"

func isCertificateFault(why string) bool { return containsAny(why, "x509: ", "tls: ") }

// diagnoseSettings reports nodes whose settings differ. Differences are measured against the queried node, so if
// all others differ alike, it is the odd one.
func (s *ClusterBody) diagnoseSettings() (list []Finding) {
	others := slices.DeleteFunc(slices.Clone(s.Nodes), func(n NodeBody) bool { return n.Node == s.Node || n.Unreachable != "" })
	for _, alike := range groupBy(others, func(n NodeBody) string { return n.Differs }) {
		differs := alike[0].Differs
		if differs == "" {
			continue
		}
		message := fmt.Sprintf("%s settings that differ from %s: %s",
			formatSubject("node", listNames(alike), "has", "have"), s.Node, differs)
		if len(alike) > 1 && len(alike) == len(others) {
			message = fmt.Sprintf("node %s has settings that differ from the other nodes, where %s", s.Node, differs)
		}
		list = append(list, Finding{codeSettingsDiffer, severityUnsafe, message,
			"make the configurations match and restart the misconfigured node; until then each leader uses its own settings"})
	}
	return list
}

func (s *ClusterBody) measureClockOffset(n *NodeBody) time.Duration {
	return time.Duration(n.ClockAheadUS-s.referenceClock().ClockAheadUS) * time.Microsecond
}

// referenceClock returns the node that clocks are compared with: the queried one, unless
// the majority shows that its own clock is wrong.
func (s *ClusterBody) referenceClock() NodeBody {
	nodes := slices.DeleteFunc(slices.Clone(s.Nodes), func(n NodeBody) bool { return n.Unreachable != "" })
	slices.SortFunc(nodes, func(a, b NodeBody) int { return cmp.Compare(a.ClockAheadUS, b.ClockAheadUS) })
	if len(nodes) >= 3 {
		if median := nodes[len(nodes)/2]; (time.Duration(median.ClockAheadUS) * time.Microsecond).Abs() > maxClockOffset {
			return median
		}
	}
	return NodeBody{Node: s.Node}
}

// diagnoseMembership reports a node that is joining, drained or leaving.
func diagnoseMembership(n *NodeBody) []Finding {
	switch n.State {
	case "joining":
		return []Finding{{codeNodeJoining, severityNotice,
			fmt.Sprintf("node %s is joining: it is being added to one group at a time", n.Node),
			fmt.Sprintf("wait; if the node is not wanted or stays unreachable, run: anabranch cluster remove %s", n.Node)}}
	case "draining":
		role := "it still replicates, but leads no group"
		if slices.ContainsFunc(n.Groups, func(g GroupBody) bool { return g.Role == "leader" }) {
			role = "it leads only until another node can take over"
		}
		return []Finding{{codeNodeDrained, severityNotice, fmt.Sprintf("node %s is drained: %s", n.Node, role),
			fmt.Sprintf("anabranch cluster remove %s, or return the node to service: anabranch cluster drain %s --undo",
				n.Node, n.Node)}}
	case "leaving":
		return []Finding{{codeNodeLeaving, severityNotice, fmt.Sprintf("node %s is being removed", n.Node),
			"wait; if the removal stalls, the leaders' logs say why the node's replicas have not moved"}}
	}
	return nil
}

// IsDamaged reports whether a replica is out of service, other than by a start, a move or a join.
func (s *ClusterBody) IsDamaged(n *NodeBody, g *GroupBody) bool {
	isExpected := g.Role == "joining" && (n.State == "joining" || s.Layout.IsMoving(n.Node, g.Group))
	return g.Damaged != "" && !isExpected && !g.isStarting()
}

// diagnoseReplicas reports a node's damaged replicas, which share one disk, together if they need the same.
func (s *ClusterBody) diagnoseReplicas(n *NodeBody) (list []Finding) {
	damaged := slices.DeleteFunc(slices.Clone(n.Groups), func(g GroupBody) bool { return !s.IsDamaged(n, &g) })
	for _, alike := range groupBy(damaged, func(g GroupBody) string { return s.diagnoseDamage(n.Node, &g).Action }) {
		t := s.diagnoseDamage(n.Node, &alike[0])
		if len(alike) > 1 {
			t.Message += "; likewise " + formatNames("group", listDistinct(alike[1:], func(g GroupBody) int { return g.Group }))
		}
		list = append(list, t)
	}
	return list
}

// diagnoseDamage says whether a damaged replica is being replaced, or what prevents that.
func (s *ClusterBody) diagnoseDamage(node string, g *GroupBody) Finding {
	t := Finding{Code: codeReplicaDamaged, Severity: severityUnsafe,
		Message: fmt.Sprintf("the replica of group %d on node %s is corrupt: %s", g.Group, node, g.Damaged)}
	switch {
	case g.Role == "joining":
		t.Message = fmt.Sprintf("group %d on node %s has a new replica that does not vote yet: %s", g.Group, node, g.Damaged)
		t.Action = fmt.Sprintf("wait: the replica is copied from the leader automatically; %s. "+
			"Then check that node's disk and its quarantine directory", s.describeMargin())
	case strings.Contains(g.Damaged, "stay as they are"):
		t.Action = "start any nodes that are down, and delete nothing: these files may be the only copy of acknowledged writes"
	default:
		t.Action = fmt.Sprintf("wait: the replica is rebuilt from the leader automatically; %s. "+
			"Then check that node's disk", s.describeMargin())
	}
	return t
}

// describeMargin says how many more nodes may be lost.
func (s *ClusterBody) describeMargin() string {
	switch spare := s.countSpareNodes(); {
	case spare < 0:
		return "too few nodes are healthy for a quorum: do not stop any node"
	case spare == 0:
		return "until then do not stop another node: the cluster would lose its quorum"
	default:
		return fmt.Sprintf("the cluster keeps running, and can tolerate losing %d more of its nodes", spare)
	}
}

// diagnoseUpgrade reports an unfinished upgrade: builds that support a higher feature
// level than is in force, or groups at different levels.
func (s *ClusterBody) diagnoseUpgrade() (list []Finding) {
	inForce, highest := s.LevelInForce, s.LevelInForce
	for _, n := range s.Nodes {
		highest = max(highest, n.FeatureLevel)
	}
	var older []string
	for _, n := range s.Nodes {
		if n.FeatureLevel < highest {
			older = append(older, n.Node)
		}
	}
	for _, g := range s.Groups {
		if int(g.Level) > inForce && inForce > 0 {
			return []Finding{{codeUpgradeUnfinished, severityNotice,
				fmt.Sprintf("group %d is at feature level %d, but some groups are at a lower level", g.Group, g.Level),
				"anabranch cluster upgrade"}}
		}
	}
	switch {
	case highest == inForce || inForce == 0:
		return nil
	case len(older) > 0:
		return []Finding{{codeUpgradeUnfinished, severityNotice,
			fmt.Sprintf("some nodes support feature level %d; level %d is active, "+
				"because %s may not support the higher level", highest, inForce, strings.Join(older, ", ")),
			"run the same build on every node, then: anabranch cluster upgrade"}}
	}
	return []Finding{{codeUpgradeUnfinished, severityNotice,
		fmt.Sprintf("all nodes support feature level %d; level %d is active", highest, inForce),
		"once you no longer need to roll back to the previous build, run: anabranch cluster upgrade"}}
}

// diagnoseCatchUp sums up what the leaders say of a backlog.
func (s *ClusterBody) diagnoseCatchUp(now time.Time) []Finding {
	var all *CatchUpBody
	estimated := true
	for i := range s.Nodes {
		for _, g := range s.Nodes[i].Groups {
			c := g.CatchingUp
			if c == nil {
				continue
			}
			if all == nil {
				all = &CatchUpBody{Reached: c.Reached}
			}
			if c.Reached.Before(all.Reached) {
				all.Reached = c.Reached
			}
			all.Records += c.Records
			all.EstimateSeconds = max(all.EstimateSeconds, c.EstimateSeconds)
			all.WaitsForGroups = all.WaitsForGroups || c.WaitsForGroups
			estimated = estimated && (c.EstimateSeconds > 0 || c.Records == 0)
		}
	}
	if all == nil {
		return nil
	}
	t := Finding{codeBacklog, severityLate, "the cluster is catching up",
		"wait: the backlog is processed in arrival order, and orders sent by HTTP get 503 meanwhile; " +
			"if the backlog does not shrink, see docs/operate/on-call.md, Catching up"}
	if !all.Reached.IsZero() {
		t.Message += fmt.Sprintf(": it has reached %s, %s ago", all.Reached.UTC().Format(time.RFC3339), max(0, now.Sub(all.Reached)).Round(time.Second))
	}
	t.Message += fmt.Sprintf("; %d records are left", all.Records)
	switch {
	case all.WaitsForGroups:
		t.Message += ", and reading is suspended until every group has a reachable leader"
	case estimated && all.EstimateSeconds > 0:
		t.Message += fmt.Sprintf(", which will take about %s", time.Duration(all.EstimateSeconds)*time.Second)
	default:
		t.Message += ", no estimate yet"
	}
	return []Finding{t}
}

// CommitIndexes returns, by group, the highest commit index that any node knows.
func (s *ClusterBody) CommitIndexes() map[int]uint64 {
	highest := map[int]uint64{}
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			highest[g.Group] = max(highest[g.Group], g.Commit)
		}
	}
	return highest
}

// ListNodes returns the members, or the node itself if it knows none.
func (s *ClusterBody) ListNodes() []NodeBody {
	if len(s.Nodes) > 0 {
		return s.Nodes
	}
	return []NodeBody{{Node: s.Node, Version: s.Version, Ready: s.Ready, NotReady: s.NotReady, Groups: s.Groups, Alarms: s.Alarms}}
}

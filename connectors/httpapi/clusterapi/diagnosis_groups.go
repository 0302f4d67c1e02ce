package clusterapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// groupCensus sorts the nodes that hold a group by what they can do for it.
type groupCensus struct {
	group    int
	isLed    bool
	majority int
	voting   int
	starting []NodeBody
	silent   []NodeBody
}

// vacancy is why a group has no leader.
type vacancy int

const (
	vacancyElection vacancy = iota // enough replicas vote
	vacancyStart                   // enough will, once they are open
	vacancySilence                 // nodes are needed that do not answer
	vacancyDamage                  // all answer, but too few replicas are sound
)

func (c groupCensus) classifyVacancy() vacancy {
	switch {
	case c.voting >= c.majority:
		return vacancyElection
	case c.voting+len(c.starting) >= c.majority:
		return vacancyStart
	case len(c.silent) > 0:
		return vacancySilence
	}
	return vacancyDamage
}

// isStarting reports whether a replica is being opened, or is open and has not started Raft yet.
func (g *GroupBody) isStarting() bool {
	return g.Damaged == "being opened" || g.Role == "stopped" && g.Damaged == ""
}

// mayStillRun reports whether a node is unreachable, but might be running behind a broken link. A refused connection
// shows that the node's process has ended.
func (n NodeBody) mayStillRun() bool {
	return containsAny(n.Unreachable, "deadline exceeded", "i/o timeout", "no route to host", "network is unreachable")
}

// isCutOff reports whether the queried node can't reach a node that might be running. A follower forgets a silent
// leader within a second, so a follower that still names such a node as its leader hears from it.
func (s *ClusterBody) isCutOff(node string) bool {
	return slices.ContainsFunc(s.Nodes, func(n NodeBody) bool { return n.Node == node && n.mayStillRun() })
}

// mayBeLedElsewhere reports whether the nodes that are cut off from the queried node could have their own leader.
func (c groupCensus) mayBeLedElsewhere() bool {
	return len(slices.DeleteFunc(slices.Clone(c.silent), func(n NodeBody) bool { return !n.mayStillRun() })) >= c.majority
}

func (s *ClusterBody) takeCensus(group int) groupCensus {
	c := groupCensus{group: group}
	holders := listNames(s.Nodes)
	if s.Layout != nil && group < len(s.Layout.Holders) {
		holders = s.Layout.Holders[group]
	}
	voters := 0
	for _, n := range s.Nodes {
		if n.Unreachable != "" && slices.Contains(holders, n.Node) {
			c.silent = append(c.silent, n)
		}
		for _, g := range n.Groups {
			if g.Group != group {
				continue
			}
			voters = max(voters, g.Voters)
			c.isLed = c.isLed || g.Role == "leader" || g.Role == "follower" && s.isCutOff(g.Leader)
			if g.isStarting() && !n.hasFullDisk() {
				c.starting = append(c.starting, n)
			} else if slices.Contains([]string{"leader", "follower", "candidate"}, g.Role) {
				c.voting++
			}
		}
	}
	if voters == 0 { // only a running replica knows them
		voters = len(holders)
	}
	c.majority = voters/2 + 1
	return c
}

// diagnoseLeaders reports the groups without a leader, by cause. It also returns the silent nodes that it blames.
func (s *ClusterBody) diagnoseLeaders() (list []Finding, missed []string) {
	reported := s.CommitIndexes()
	groups := s.CountGroups()
	for g := range reported {
		groups = max(groups, g+1)
	}
	var vacant []groupCensus
	for g := range groups {
		_, isReported := reported[g]
		if c := s.takeCensus(g); !c.isLed && (isReported || len(c.silent) >= c.majority) {
			vacant = append(vacant, c)
		}
	}
	for _, alike := range groupBy(vacant, groupCensus.classifyVacancy) {
		var starting, silent []NodeBody
		for _, c := range alike {
			starting = append(starting, c.starting...)
			silent = append(silent, c.silent...)
		}
		numbers := listDistinct(alike, func(c groupCensus) int { return c.group })
		t := Finding{Code: codeNoLeader, Severity: severityStopped, Message: formatSubject("group", numbers, "has", "have") + " no leader: nothing is decided"}
		switch alike[0].classifyVacancy() {
		case vacancyElection:
			t.Action = "wait a few seconds and check again; if there is still no leader, " +
				"check the nodes' logs for elections and the network between the peer ports"
		case vacancyStart:
			t.Message = formatSubject("node", listNames(starting), "is", "are") + " starting, so " + t.Message
			t.Action = "wait, and do not restart any node: a node must read its log before it can vote"
		case vacancySilence:
			missed = listNames(silent)
			if !slices.ContainsFunc(alike, func(c groupCensus) bool { return !c.mayBeLedElsewhere() }) {
				t.Message = fmt.Sprintf("%s finds no leader for %s: decisions continue only if those nodes are running "+
					"and reach each other", s.Node, formatNames("group", numbers))
			}
			t.Message = fmt.Sprintf("%s unreachable, so %s (%s)", formatSubject("node", missed, "is", "are"), t.Message,
				silent[0].Unreachable)
			t.Action = fmt.Sprintf("start %s, and no data is lost; if already running, "+
				"check the network path from %s to %s; if permanently lost, see docs/operate/backup.md, Recover",
				strings.Join(missed, ", "), s.Node, strings.Join(listDistinct(silent, func(n NodeBody) string { return n.Peer }), ", "))
			if isCertificateFault(silent[0].Unreachable) {
				t.Action = adviceCertificates
			}
		case vacancyDamage:
			t.Message = "too few replicas are healthy, so " + t.Message
			t.Action = "delete nothing: the corrupt files may be the only copy of acknowledged writes; " +
				"see docs/operate/failures.md, Data is corrupt"
		}
		list = append(list, t)
	}
	return list, missed
}

// diagnoseHalts reports each halted group by itself, since each has its own message to skip.
func (s *ClusterBody) diagnoseHalts() (list []Finding) {
	halts := map[int]string{}
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			if g.Halted != "" {
				halts[g.Group] = g.Halted
			}
		}
	}
	for _, g := range slices.Sorted(maps.Keys(halts)) {
		list = append(list, diagnoseHalt(g, halts[g]))
	}
	return list
}

// diagnoseHalt builds the skip command from a status such as "CODE at message M of entry
// E".
func diagnoseHalt(group int, halted string) Finding {
	t := Finding{Code: codeHalted, Severity: severityStopped, Message: fmt.Sprintf("group %d is halted on all its replicas: %s", group, halted)}
	var code string
	var message, entry uint64
	if n, err := fmt.Sscanf(halted, "%s at message %d of entry %d", &code, &message, &entry); err != nil || n != 3 {
		t.Action = "skip the message with 'anabranch cluster skip'"
		return t
	}
	t.Action = fmt.Sprintf("copy one node's data directory for a bug report, then skip only that message: "+
		"anabranch cluster skip --group %d --entry %d --message %d",
		group, entry, message)
	return t
}

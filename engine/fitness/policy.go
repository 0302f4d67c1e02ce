package fitness

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

const (
	// maxReportAge is the age from which a candidate's report is no evidence.
	maxReportAge = 2 * state.Second
	// minLead is how much more recent a candidate's last response must be than the leader's. If a peer or broker
	// fails for everybody, the last responses are at most about one [ProbeEvery] apart.
	minLead = 1500 * state.Millisecond
	// minUptime is how long a candidate's link must have been up again. If a peer or broker returns for everybody, the
	// leader notices within this time.
	minUptime = 3 * state.Second
	// trustAfter is how long a link must have been up again before its node gets a group that the leader could keep.
	trustAfter = 10 * state.Second
	// reportAfter is the silence after which a broken link is worth an operator's attention.
	reportAfter = 5 * state.Second
)

// Candidate is a node that could take over a group.
type Candidate struct {
	Report
	Age state.Time // time since the report was requested
}

// Advantage counts the links that a candidate has and the leader lacks, minus the links that only the leader has.
type Advantage struct{ Brokers, Peers int }

// compare puts brokers first, because a leader without Kafka can do no work at all.
func (a Advantage) compare(b Advantage) int {
	return cmp.Or(cmp.Compare(a.Brokers, b.Brokers), cmp.Compare(a.Peers, b.Peers))
}

// ChooseSuccessor returns the fittest candidate, or "" if no candidate is strictly fitter than the leader. Among
// equally fit candidates it returns the first.
func ChooseSuccessor(leader *Report, candidates []Candidate) (node string, best Advantage) {
	for i := range candidates {
		c := &candidates[i]
		if c.Age >= maxReportAge {
			continue
		}
		a := Advantage{
			Brokers: countAdvantage(leader, leader.Brokers, c, c.Brokers),
			// The link between the leader and the candidate says nothing about which of the two is fitter.
			Peers: countAdvantage(leader, leader.listPeersExcept(c.Node), c, c.listPeersExcept(leader.Node)),
		}
		if planted.Is("fitness: links between nodes are ignored") {
			a.Peers = 0
		}
		if a.compare(best) > 0 {
			node, best = c.Node, a
		}
	}
	return node, best
}

// countAdvantage compares the links of one kind. Doubt counts for the leader: a candidate's gain must be proven, but
// a link that the candidate lacks counts as soon as the leader's own link is up.
func countAdvantage(leader *Report, own []Link, c *Candidate, theirs []Link) (n int) {
	for _, their := range theirs {
		if isProvenGain(leader.findLink(own, their.To), their, c.Age) {
			n++
		}
	}
	for _, link := range own {
		if link.isUp() && !c.findLink(theirs, link.To).isUp() {
			n--
		}
	}
	return n
}

// isProvenGain reports whether the fault is in the leader's link, and not in the peer or broker at its other end.
func isProvenGain(own, their Link, reportAge state.Time) bool {
	if own.Silence < brokenAfter || !their.isUp() {
		return false
	}
	if planted.Is("fitness: a shared outage counts against the leader") {
		return true
	}
	return own.Silence-(their.Silence+reportAge) >= minLead && their.Uptime >= minUptime
}

// ListMissedBrokers returns the brokers that have long been silent to a node, although another node reaches them.
func ListMissedBrokers(own *Report, others []Candidate) (brokers []string) {
	for _, c := range others {
		for _, their := range c.Brokers {
			link := own.findLink(own.Brokers, their.To)
			if c.Age < maxReportAge && link.Silence >= reportAfter && isProvenGain(link, their, c.Age) {
				brokers = append(brokers, their.To)
			}
		}
	}
	slices.Sort(brokers)
	return slices.Compact(brokers)
}

// IsAsFit reports whether a candidate reliably reaches everything that the leader reaches. A leader that gave a group
// to any other node might get the group back at once, after a pause in decisions.
func IsAsFit(leader *Report, c *Candidate) bool {
	if planted.Is("fitness: the balancer ignores broken links") {
		return true
	}
	// The candidate must also reach the leader, which reaches itself.
	peers := append(leader.listPeersExcept(c.Node), Link{To: leader.Node, Uptime: always})
	return c.Age < maxReportAge && matchesLinks(leader.Brokers, c, c.Brokers) && matchesLinks(peers, c, c.Peers)
}

func matchesLinks(own []Link, c *Candidate, theirs []Link) bool {
	for _, link := range own {
		if !link.isUp() {
			continue
		}
		// After a shared outage, the leader's link is as new as the candidate's, so there is no reason to wait.
		their := c.findLink(theirs, link.To)
		if !their.isUp() || their.Uptime < min(trustAfter, link.Uptime-brokenAfter) {
			return false
		}
	}
	return true
}

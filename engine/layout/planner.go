package layout

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/planted"
)

// planner chooses the next move. Every move brings a group nearer to its number of replicas, or
// spreads it over more zones, or evens out the nodes without undoing either. So the moves end.
type planner struct {
	*Layout
	nodes   []Node                            // sorted by id
	mayHold func(node string, group int) bool // nil: any node may
}

// chooseMove returns the most urgent move that can be made, or nil.
func (p planner) chooseMove() *Move {
	for _, choose := range []func(group int) *Move{p.replaceLost, p.replaceLeaving, p.addMissing, p.retireSurplus, p.spreadOverZones, p.evenOut} {
		for g := range p.Groups {
			if m := choose(g); m != nil && p.hasMajority(g, p.Groups[g].Holders) && (m.To != "" || p.keepsMajority(g, m.From)) {
				m.Group = int64(g)
				return m
			}
		}
	}
	return nil
}

// replaceLost never leaves a group with fewer holders than it wants, since the lost node may still come back.
func (p planner) replaceLost(group int) *Move {
	holders := p.Groups[group].Holders
	i := slices.IndexFunc(holders, func(id string) bool { return p.findNode(id).Lost })
	if i < 0 || p.Factor == 0 {
		return nil
	}
	staying := slices.DeleteFunc(slices.Clone(holders), func(id string) bool { return p.findNode(id).Lost || p.findNode(id).Leaving })
	return p.replaceHolder(group, holders[i], staying)
}

func (p planner) replaceLeaving(group int) *Move {
	holders := p.Groups[group].Holders
	staying := slices.DeleteFunc(slices.Clone(holders), func(id string) bool { return p.findNode(id).Leaving })
	i := slices.IndexFunc(holders, func(id string) bool { return p.findNode(id).Leaving && p.findNode(id).Down })
	if i < 0 { // one that answers leaves last, since the majority may need it
		i = slices.IndexFunc(holders, func(id string) bool { return p.findNode(id).Leaving })
	}
	if i < 0 {
		return nil
	}
	return p.replaceHolder(group, holders[i], staying)
}

// replaceHolder takes a replica from a node. It gives one to another first, unless enough holders stay.
func (p planner) replaceHolder(group int, from string, staying []string) *Move {
	if len(staying) >= p.wantedReplicas() || planted.Is("layout: leaving replica not replaced first") {
		return &Move{From: from}
	}
	if to := p.chooseTarget(group, staying, anyNode); to != "" {
		return &Move{From: from, To: to}
	}
	return nil
}

func (p planner) addMissing(group int) *Move {
	holders := p.Groups[group].Holders
	if len(holders) >= p.wantedReplicas() {
		return nil
	}
	if to := p.chooseTarget(group, holders, anyNode); to != "" {
		return &Move{To: to}
	}
	return nil
}

func (p planner) retireSurplus(group int) *Move {
	holders := p.Groups[group].Holders
	if len(holders) <= p.wantedReplicas() || !p.isSettled(group) {
		return nil
	}
	return &Move{From: slices.MinFunc(holders, func(a, b string) int {
		return cmp.Or(
			cmp.Compare(p.crowding(without(holders, a)), p.crowding(without(holders, b))),
			cmp.Compare(p.CountReplicas(b), p.CountReplicas(a)))
	})}
}

func (p planner) spreadOverZones(group int) *Move {
	return p.chooseSwap(group, func(_, _ string, crowdingChange int) bool { return crowdingChange < 0 })
}

func (p planner) evenOut(group int) *Move {
	return p.chooseSwap(group, func(from, to string, crowdingChange int) bool {
		return crowdingChange <= 0 && p.CountReplicas(from) >= p.CountReplicas(to)+2
	})
}

// chooseSwap returns a move that is worth making, from the fullest holder that has one.
func (p planner) chooseSwap(group int, isWorth func(from, to string, crowdingChange int) bool) *Move {
	if !p.isSettled(group) {
		return nil
	}
	holders := slices.Clone(p.Groups[group].Holders)
	slices.SortStableFunc(holders, func(a, b string) int { return cmp.Compare(p.CountReplicas(b), p.CountReplicas(a)) })
	for _, from := range holders {
		others := without(holders, from)
		to := p.chooseTarget(group, others, func(n Node) bool {
			return !n.Draining && isWorth(from, n.ID, p.crowding(append(slices.Clip(others), n.ID))-p.crowding(holders))
		})
		if to != "" {
			return &Move{From: from, To: to}
		}
	}
	return nil
}

// chooseTarget returns the best node to hold a group beside the others, or "".
func (p planner) chooseTarget(group int, others []string, accepts func(Node) bool) string {
	var best string
	var bestRank []int
	for _, n := range p.nodes {
		if !n.canTake(group) || p.Holds(n.ID, group) || p.mayHold != nil && !p.mayHold(n.ID, group) || !accepts(n) {
			continue
		}
		rank := []int{0, p.crowding(append(slices.Clip(others), n.ID)), p.CountReplicas(n.ID), -p.countEmptierZonePeers(n)}
		if n.Draining {
			rank[0] = 1
		}
		if best == "" || slices.Compare(rank, bestRank) < 0 {
			best, bestRank = n.ID, rank
		}
	}
	return best
}

// countEmptierZonePeers counts the other nodes of a node's zone that hold no more than it. A zone that is left for
// last can't be filled, because each group wants only one replica in it.
func (p planner) countEmptierZonePeers(n Node) (count int) {
	for _, other := range p.nodes {
		if n.Zone != "" && other.Zone == n.Zone && other.ID != n.ID && !other.Leaving && p.CountReplicas(other.ID) <= p.CountReplicas(n.ID) {
			count++
		}
	}
	return count
}

func anyNode(Node) bool { return true }

// crowding counts the pairs of holders that share a zone.
func (p planner) crowding(holders []string) (pairs int) {
	for i, a := range holders {
		for _, b := range holders[:i] {
			if zone := p.findNode(a).Zone; zone != "" && zone == p.findNode(b).Zone && !planted.Is("layout: zones ignored") {
				pairs++
			}
		}
	}
	return pairs
}

// wantedReplicas is the factor, or the number of nodes that stay if that is less.
func (p planner) wantedReplicas() (count int) {
	for _, n := range p.nodes {
		if !n.Leaving {
			count++
		}
	}
	if p.Factor > 0 {
		count = min(count, int(p.Factor))
	}
	return max(count, 1)
}

// hasMajority reports whether a group can change its configuration. A move of one that can't would hold up all others.
func (p planner) hasMajority(group int, holders []string) bool {
	up := 0
	for _, id := range holders {
		if p.findNode(id).votesIn(group) {
			up++
		}
	}
	return up > len(holders)/2
}

// keepsMajority reports whether a group goes on deciding without one of its holders.
func (p planner) keepsMajority(group int, from string) bool {
	return p.hasMajority(group, without(p.Groups[group].Holders, from))
}

// isSettled reports whether all holders of a group vote and stay. Only then is it moved without need.
func (p planner) isSettled(group int) bool {
	return !slices.ContainsFunc(p.Groups[group].Holders, func(id string) bool {
		n := p.findNode(id)
		return !n.votesIn(group) || n.Leaving
	})
}

func (n Node) canTake(group int) bool {
	return !n.Down && !n.Leaving && !n.Unfit && !slices.Contains(n.Barred, group)
}

func (n Node) votesIn(group int) bool { return !n.Down && !slices.Contains(n.Unsound, group) }

// findNode returns a member. A node that is none counts as down and leaving.
func (p planner) findNode(id string) Node {
	if i, ok := slices.BinarySearchFunc(p.nodes, id, func(n Node, id string) int { return cmp.Compare(n.ID, id) }); ok {
		return p.nodes[i]
	}
	return Node{ID: id, Down: true, Leaving: true}
}

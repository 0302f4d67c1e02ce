package clustercmd

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/engine/verify"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/lib/wait"
)

// checkDigests compares the replicas of each group at a common index. It uses a recent
// checkpoint if all its holders have one, and otherwise polls their current shard digests until
// the indexes agree.
func (r *clusterReport) checkDigests(ctx context.Context, groups int, nodes []reachableNode) error {
	if len(nodes) < 2 {
		return nil
	}
	var open []int // groups that are still to be compared
	for g := range groups {
		holders := slices.DeleteFunc(slices.Clone(nodes), func(n reachableNode) bool { return !n.votesIn(g) })
		if len(holders) > 1 && !r.compareCheckpoints(g, holders) {
			open = append(open, g)
		}
	}
	for range digestTries {
		if len(open) == 0 {
			break
		}
		seen := groupDigests(fetchDigests(ctx, nodes))
		open = slices.DeleteFunc(open, func(g int) bool { return r.compareShards(g, seen[g]) })
		if !wait.Sleep(ctx, digestInterval) {
			return ctx.Err()
		}
	}
	for _, g := range open {
		r.Compared = append(r.Compared, comparedGroup{Group: g, Nodes: []string{}})
	}
	slices.SortFunc(r.Compared, func(a, b comparedGroup) int { return cmp.Compare(a.Group, b.Group) })
	r.noteUncompared(nodes)
	return nil
}

// noteUncompared names the nodes that could not be asked themselves, and whose relayed digests were of no use.
func (r *clusterReport) noteUncompared(nodes []reachableNode) {
	for _, n := range nodes {
		isLeftOut := func(g comparedGroup) bool { return n.votesIn(g.Group) && !slices.Contains(g.Nodes, n.name) }
		if n.client == nil && slices.ContainsFunc(r.Compared, isLeftOut) {
			r.Notes = append(r.Notes, "not all digests of node "+n.name+" are compared: try again, "+
				"or add the node's address to --addr")
		}
	}
}

// nodeDigests are the digests of one replica.
type nodeDigests struct {
	node  string
	index uint64
	sum   string                 // of all shards
	list  []clusterapi.ShardBody // per shard
}

// compareCheckpoints compares the newest checkpoint that all nodes have, and reports
// whether there is one.
func (r *clusterReport) compareCheckpoints(group int, nodes []reachableNode) bool {
	at := map[uint64][]nodeDigests{}
	last := uint64(0)
	for _, n := range nodes {
		for _, g := range n.groups {
			if g.Group != group {
				continue
			}
			for _, d := range g.Digests {
				at[d.Index] = append(at[d.Index], nodeDigests{node: n.name, index: d.Index, sum: d.Digest})
				if len(at[d.Index]) == len(nodes) {
					last = max(last, d.Index)
				}
			}
		}
	}
	if last == 0 {
		return false
	}
	seen := at[last]
	for _, n := range seen[1:] {
		if n.sum != seen[0].sum {
			r.addFinding(n.node, group, verify.Replicas, "state", "its digest at entry %d differs from that of node %s", last, seen[0].node)
		}
	}
	r.Compared = append(r.Compared, comparedGroup{Group: group, Index: last, Nodes: nodeNames(seen)})
	return true
}

// fetchDigests queries all nodes at once, and returns their digests by node name.
func fetchDigests(ctx context.Context, nodes []reachableNode) map[string][]clusterapi.ShardBody {
	var mu sync.Mutex // guards answers
	answers := map[string][]clusterapi.ShardBody{}
	var wg sync.WaitGroup
	for _, n := range nodes {
		if n.client == nil {
			continue
		}
		wg.Go(func() {
			a, _, err := api.Call[struct{ Shards []clusterapi.ShardBody }](ctx, n.client, api.Get(nil, "shards"))
			if err != nil {
				return // checkNodes reports nodes that do not answer
			}
			mu.Lock()
			defer mu.Unlock()
			// For the other groups it has asked their leaders.
			answers[n.name] = slices.DeleteFunc(a.Shards, func(s clusterapi.ShardBody) bool { return !n.votesIn(s.Group) })
		})
	}
	wg.Wait()
	return answers
}

// groupDigests arranges the answers by group, each sorted by node name.
func groupDigests(answers map[string][]clusterapi.ShardBody) map[int][]nodeDigests {
	groups := map[int][]nodeDigests{}
	for node, list := range answers {
		slices.SortFunc(list, func(a, b clusterapi.ShardBody) int {
			return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Shard, b.Shard))
		})
		for len(list) > 0 {
			group := list[0].Group
			end := slices.IndexFunc(list, func(d clusterapi.ShardBody) bool { return d.Group != group })
			if end < 0 {
				end = len(list)
			}
			groups[group] = append(groups[group], nodeDigests{node: node, index: list[0].Index, list: list[:end]})
			list = list[end:]
		}
	}
	for _, seen := range groups {
		slices.SortFunc(seen, func(a, b nodeDigests) int { return cmp.Compare(a.node, b.node) })
	}
	return groups
}

func nodeNames(seen []nodeDigests) (names []string) {
	for _, n := range seen {
		names = append(names, n.node)
	}
	return names
}

// compareShards compares the replicas if all are at the same index, and reports whether
// they are.
func (r *clusterReport) compareShards(group int, seen []nodeDigests) bool {
	if len(seen) < 2 {
		return false
	}
	for _, n := range seen {
		if n.index != seen[0].index {
			return false
		}
	}
	r.Compared = append(r.Compared, comparedGroup{Group: group, Index: seen[0].index, Nodes: nodeNames(seen)})
	for _, n := range seen[1:] {
		for i, d := range n.list {
			if i < len(seen[0].list) && d == seen[0].list[i] {
				continue
			}
			r.addFinding(n.node, group, verify.Replicas, "state", "its digest of shard %d at entry %d differs from that of node %s", d.Shard, n.index, seen[0].node)
			break
		}
	}
	return true
}

package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
)

// proposeLayout asks the founders for their zones and factors, and adds their layout to the proposed cluster.
func (fm *Formation) proposeLayout(ctx context.Context, q *formRequest, all []discovery) error {
	var founders []*roster.Hello
	for _, f := range all {
		h, err := fm.prober.fetchFullHello(ctx, f)
		if err != nil {
			return fmt.Errorf("%w: %s does not respond: %v", connectors.ErrUnavailable, f.address, err)
		}
		if h.Stage == string(datadir.StageFormed) { // it no longer tells which groups it was restored with
			return rpc.ErrForming
		}
		founders = append(founders, h)
	}
	slices.SortFunc(founders, func(a, b *roster.Hello) int { return cmp.Compare(a.Node, b.Node) })
	return fm.addLayout(q, founders)
}

// addLayout deals the groups to the founders, unless every node is to hold all. A layout needs
// its feature level, so a cluster that is restored from an older one is raised as it starts.
func (fm *Formation) addLayout(q *formRequest, founders []*roster.Hello) error {
	factor := fm.cfg.ReplicationFactor
	var nodes []layout.Node
	unseeded := map[string]uint64{}
	for _, h := range founders {
		theirs := cmp.Or(h.Holding, &roster.Holding{})
		switch {
		case factor > 0 && h.Knows < feature.ReplicaLayout:
			return fmt.Errorf("node %s runs a build that does not support a replication factor: upgrade that node", h.Node)
		case int(theirs.Factor) != factor:
			return fmt.Errorf("node %s: replication factor is %s, not %s; "+
				"set the same cluster.replication_factor on all nodes",
				h.Node, formatFactor(int(theirs.Factor)), formatFactor(factor))
		case factor == 0 && theirs.Unseeded != 0:
			return fmt.Errorf("node %s was restored with only some groups; "+
				"set cluster.replication_factor on all nodes to the number that the restore used", h.Node)
		}
		nodes, unseeded[h.Node] = append(nodes, layout.Node{ID: h.Node, Zone: theirs.Zone}), theirs.Unseeded
	}
	if factor == 0 {
		return nil
	}
	q.Layout = layout.New(factor, fm.cfg.Groups, nodes, func(node string, g int) bool { return unseeded[node]&(1<<g) == 0 })
	for id, g := range q.Layout.Groups {
		if len(g.Holders) == 0 {
			return fmt.Errorf("no node was restored with group %d: restore all nodes with the same cluster.join", id)
		}
	}
	q.Level, q.InForce = max(q.Level, feature.ReplicaLayout), max(q.InForce, feature.ReplicaLayout)
	return nil
}

func formatFactor(factor int) string {
	if factor == 0 {
		return "all"
	}
	return strconv.Itoa(factor)
}

package node

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/view"
	"anabranch.dev/state"
	"anabranch.dev/state/pebblestate"
)

// views opens the state of groups for lists and reports. It has no state. A follower's view
// is linearizable too: it asks the leader for a read index, and waits until it has applied that entry.
type views struct {
	cfg       *Config
	changes   *notifier
	replicas  *replicas
	router    *router
	suppliers *suppliers
}

// openView opens all groups, and borrows the rows of those that are not read on this node (lentrows.go).
func (vs *views) openView(ctx context.Context, c connectors.Consistency) (*view.View, error) {
	all := make([]int, vs.cfg.Groups)
	for id := range all {
		all[id] = id
	}
	cache := new(pebblestate.RangeCache)
	return vs.openWith(ctx, c, all, func(id int, c connectors.Consistency, fresh bool) (rows state.Browser, err error) {
		err = vs.suppliers.tryEach(ctx, id, func(node string) (err error) {
			if node == vs.cfg.ID {
				rows, err = vs.browseReplica(ctx, id, c, fresh)
			} else {
				rows, err = borrowRows(ctx, vs.suppliers, node, &borrowRequest{uint64(id), string(c), fresh}, cache)
			}
			return err
		})
		return rows, err
	})
}

// openGroups opens some of this node's replicas.
func (vs *views) openGroups(ctx context.Context, c connectors.Consistency, groups []int) (*view.View, error) {
	return vs.openWith(ctx, c, groups, func(id int, c connectors.Consistency, fresh bool) (state.Browser, error) {
		return vs.browseReplica(ctx, id, c, fresh)
	})
}

// browseFunc opens a group's rows. With fresh they have all that its replica has applied.
type browseFunc func(id int, c connectors.Consistency, fresh bool) (state.Browser, error)

// openWith waits while a shard is in none of the groups.
func (vs *views) openWith(ctx context.Context, c connectors.Consistency, ids []int, browse browseFunc) (*view.View, error) {
	bounded, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for fresh := c != connectors.Stale; ; fresh = true {
		var groups []view.Group
		for _, id := range ids {
			rows, err := browse(id, c, fresh)
			if err != nil {
				return nil, errors.Join(err, view.CloseGroups(groups))
			}
			groups = append(groups, view.Group{Config: vs.cfg.coreConfig(id, 0, vs.router.placements.sharding()), Rows: rows})
		}
		v, err := view.Open(vs.cfg.coreConfig(0, 0, vs.router.placements.sharding()), groups, vs.sumApplied)
		if !errors.Is(err, view.ErrShardMissing) || !vs.changes.waitBriefly(bounded) {
			return v, err
		}
	}
}

func (vs *views) browseReplica(ctx context.Context, id int, c connectors.Consistency, fresh bool) (state.Browser, error) {
	if c != connectors.Stale {
		if err := vs.awaitReadIndex(ctx, id); err != nil {
			return nil, err
		}
	}
	g, err := vs.replicas.requireGroup(uint64(id), connectors.ErrUnavailable)
	if err != nil {
		return nil, err
	}
	return g.BrowseRows(ctx, fresh)
}

// listRunning returns the groups whose replicas run here.
func (vs *views) listRunning() (ids []int) {
	for id, g := range vs.replicas.all() {
		if g.Err() == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

func (vs *views) sumApplied() (sum uint64) {
	for _, g := range vs.replicas.all() {
		sum += g.LastApplied()
	}
	return sum
}

func (vs *views) awaitReadIndex(ctx context.Context, id int) error {
	a, err := routeToGroup(ctx, vs.router, id, callReadIndex, idempotent, &groupRequest{Group: uint64(id)}, vs.serveReadIndex)
	if err != nil {
		return fmt.Errorf("ask the leader of group %d how far its log is: %w", id, err)
	}
	g, err := vs.replicas.requireGroup(uint64(id), connectors.ErrUnavailable)
	if err != nil {
		return err
	}
	return g.AwaitApplied(ctx, a.Index)
}

func (vs *views) serveReadIndex(ctx context.Context, q *groupRequest) (*replyAnswer, error) {
	a := &replyAnswer{}
	return a, vs.replicas.withLeader(int(q.Group), func(g *group.Group) error {
		err := g.AwaitConsistency(ctx, connectors.Linearizable)
		a.Index = g.LastApplied()
		return err
	})
}

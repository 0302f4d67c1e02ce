package bulkread

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/index"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
	"anabranch.dev/state/pebblestate"
)

// Views opens the state of groups for lists and reports. It has no state. A follower's view
// is linearizable too: it asks the leader for a read index, and waits until it has applied that entry.
type Views struct {
	cfg        *config.Config
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set
	transport  *rpc.Transport
	router     *rpc.Router
	suppliers  *rpc.Suppliers
}

// NewViews returns the views of a node.
func NewViews(
	cfg *config.Config, changes *wait.Notifier, placements *replica.Placements, replicas *replica.Set,
	transport *rpc.Transport, router *rpc.Router, suppliers *rpc.Suppliers,
) *Views {
	return &Views{cfg: cfg, changes: changes, placements: placements, replicas: replicas, transport: transport,
		router: router, suppliers: suppliers}
}

// OpenView opens all groups, and borrows the rows of those that are not read on this node (lentrows.go).
func (vs *Views) OpenView(ctx context.Context, c connectors.Consistency) (*view.View, error) {
	all := make([]int, vs.cfg.Groups)
	for id := range all {
		all[id] = id
	}
	cache := new(pebblestate.RangeCache)
	return vs.openWith(ctx, c, all, func(id int, c connectors.Consistency, fresh bool) (rows state.Browser, err error) {
		err = vs.suppliers.TryEach(ctx, id, func(node string) (err error) {
			if node == vs.cfg.ID {
				rows, err = vs.browseReplica(ctx, id, c, fresh)
			} else {
				rows, err = vs.borrowRows(ctx, node, &borrowRequest{uint64(id), string(c), fresh}, cache)
			}
			return err
		})
		return rows, err
	})
}

// openGroups opens some of this node's replicas.
func (vs *Views) openGroups(ctx context.Context, c connectors.Consistency, groups []int) (*view.View, error) {
	return vs.openWith(ctx, c, groups, func(id int, c connectors.Consistency, fresh bool) (state.Browser, error) {
		return vs.browseReplica(ctx, id, c, fresh)
	})
}

// browseFunc opens a group's rows. With fresh they have all that its replica has applied.
type browseFunc func(id int, c connectors.Consistency, fresh bool) (state.Browser, error)

// openWith waits while a shard is in none of the groups.
func (vs *Views) openWith(ctx context.Context, c connectors.Consistency, ids []int, browse browseFunc) (*view.View, error) {
	bounded, cancel := context.WithTimeout(ctx, rpc.LeaderTimeout)
	defer cancel()
	for fresh := c != connectors.Stale; ; fresh = true {
		var groups []view.Group
		for _, id := range ids {
			rows, err := browse(id, c, fresh)
			if err != nil {
				return nil, errors.Join(err, view.CloseGroups(groups))
			}
			groups = append(groups, view.Group{Config: vs.cfg.CoreConfig(id, 0, vs.placements.Sharding()), Rows: rows})
		}
		v, err := view.Open(vs.cfg.CoreConfig(0, 0, vs.placements.Sharding()), groups, vs.sumApplied)
		if !errors.Is(err, view.ErrShardMissing) || !vs.changes.WaitBriefly(bounded) {
			return v, err
		}
	}
}

func (vs *Views) browseReplica(ctx context.Context, id int, c connectors.Consistency, fresh bool) (state.Browser, error) {
	if c != connectors.Stale {
		if err := vs.awaitReadIndex(ctx, id); err != nil {
			return nil, err
		}
	}
	g, err := vs.replicas.RequireGroup(uint64(id), connectors.ErrUnavailable)
	if err != nil {
		return nil, err
	}
	return g.BrowseRows(ctx, fresh)
}

// listRunning returns the groups whose replicas run here.
func (vs *Views) listRunning() (ids []int) {
	for id, g := range vs.replicas.All() {
		if g.Err() == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

func (vs *Views) sumApplied() (sum uint64) {
	for _, g := range vs.replicas.All() {
		sum += g.LastApplied()
	}
	return sum
}

func (vs *Views) awaitReadIndex(ctx context.Context, id int) error {
	a, err := rpc.RouteToGroup(ctx, vs.router, id, callReadIndex, rpc.Idempotent, &rpc.GroupRequest{Group: uint64(id)}, vs.serveReadIndex)
	if err != nil {
		return fmt.Errorf("query the leader of group %d for its log position: %w", id, err)
	}
	g, err := vs.replicas.RequireGroup(uint64(id), connectors.ErrUnavailable)
	if err != nil {
		return err
	}
	return g.AwaitApplied(ctx, a.Index)
}

func (vs *Views) serveReadIndex(ctx context.Context, q *rpc.GroupRequest) (*rpc.ReplyAnswer, error) {
	a := &rpc.ReplyAnswer{}
	return a, vs.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		err := g.AwaitConsistency(ctx, connectors.Linearizable)
		if err == nil {
			a.Index, err = g.ReadStateIndex()
		}
		return err
	})
}

// NewIndex returns the index of lists over this node's replicas, which it reads through these views.
func (vs *Views) NewIndex() *index.Index {
	cfg := vs.cfg
	return index.New(index.Config{Plan: cfg.Plan, Codec: cfg.Codec, Shards: cfg.Shards, MaxBytes: cfg.IndexMemory, OpenView: vs.openGroups,
		Groups: vs.listRunning, NextChange: vs.changes.NextChange, Applied: vs.sumApplied, Log: cfg.Log})
}

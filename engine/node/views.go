package node

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/view"
)

// views opens the state of this node's replicas for lists and reports. It has no state. A follower's view
// is linearizable too: it asks the leader for a read index, and waits until it has applied that entry.
type views struct {
	cfg      *Config
	changes  *notifier
	replicas *replicas
	router   *router
}

func (vs *views) openView(ctx context.Context, c connectors.Consistency) (*view.View, error) {
	fresh := c != connectors.Stale
	for id := 0; fresh && id < vs.cfg.Groups; id++ {
		if err := vs.awaitReadIndex(ctx, id); err != nil {
			return nil, err
		}
	}
	bounded, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for {
		v, err := vs.browseGroups(ctx, fresh)
		if !errors.Is(err, view.ErrShardMissing) || !vs.changes.waitBriefly(bounded) {
			return v, err
		}
		fresh = true
	}
}

func (vs *views) browseGroups(ctx context.Context, fresh bool) (*view.View, error) {
	var groups []view.Group
	for id := range vs.cfg.Groups {
		part := view.Group{Config: vs.cfg.coreConfig(id, 0)}
		g, err := vs.replicas.requireGroup(uint64(id), connectors.ErrUnavailable)
		if err == nil {
			part.Rows, err = g.BrowseRows(ctx, fresh)
		}
		if err != nil {
			return nil, errors.Join(err, view.CloseGroups(groups))
		}
		groups = append(groups, part)
	}
	return view.Open(groups, vs.sumApplied)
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

package bulkread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/index"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Lists reads a page from the indexes of nodes that have all groups between them. Each sends at most a page. It has no state.
type Lists struct {
	cfg       *config.Config
	changes   *wait.Notifier
	suppliers *rpc.Suppliers
	index     *index.Index
}

// NewLists returns lists that read this node's groups from index.
func NewLists(cfg *config.Config, changes *wait.Notifier, suppliers *rpc.Suppliers, index *index.Index) *Lists {
	return &Lists{cfg: cfg, changes: changes, suppliers: suppliers, index: index}
}

// ReadPage returns one page of a list. It waits while a shard is in none of the groups.
func (ls *Lists) ReadPage(ctx context.Context, q connectors.PageQuestion) (connectors.Page, error) {
	if err := ls.index.CheckQuestion(&q); err != nil {
		return connectors.Page{}, err
	}
	bounded, cancel := context.WithTimeout(ctx, rpc.LeaderTimeout)
	defer cancel()
	for {
		parts, err := ls.collectParts(ctx, newPageRequest(&q))
		if err != nil {
			return connectors.Page{}, err
		}
		page, err := ls.index.MergeParts(&q, parts)
		if !errors.Is(err, view.ErrShardMissing) || !ls.changes.WaitBriefly(bounded) {
			return page, err
		}
		q.Consistency = connectors.Linearizable // one of the two groups has not heard of the move
	}
}

// collectParts asks each node once for all the groups that it is the first choice for. If it fails, they are asked for singly.
func (ls *Lists) collectParts(ctx context.Context, q pageRequest) ([]*index.Part, error) {
	groups := map[string][]rpc.GroupRequest{} // by node; "" if none is known
	for id := range ls.cfg.Groups {
		node := ls.suppliers.ChooseNode(id)
		groups[node] = append(groups[node], rpc.GroupRequest{Group: uint64(id)})
	}
	nodes := slices.Sorted(maps.Keys(groups))
	parts, faults := make([][]*index.Part, len(nodes)), make([]error, len(nodes))
	var calls sync.WaitGroup
	for i, node := range nodes {
		calls.Go(func() { parts[i], faults[i] = ls.fetchParts(ctx, q, node, groups[node]) })
	}
	calls.Wait()
	return slices.Concat(parts...), cmp.Or(faults...)
}

func (ls *Lists) fetchParts(ctx context.Context, q pageRequest, first string, groups []rpc.GroupRequest) (parts []*index.Part, err error) {
	ask := func(node string) error {
		part, err := rpc.CallSupplier(ctx, ls.suppliers, node, callPage, &q, ls.readPart)
		if err == nil {
			parts = append(parts, part)
		}
		return err
	}
	q.Groups = groups
	if first != "" {
		if err := ask(first); !ls.suppliers.MayTryAnother(err) || ctx.Err() != nil {
			return parts, err
		}
	}
	for i, one := range groups {
		q.Groups = groups[i : i+1]
		if err := ls.suppliers.TryEach(ctx, int(one.Group), ask); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

func (ls *Lists) readPart(ctx context.Context, q *pageRequest) (*index.Part, error) {
	var groups []int
	for _, one := range q.Groups {
		if _, err := ls.suppliers.RequireLocal(one.Group); err != nil {
			return nil, err
		}
		groups = append(groups, int(one.Group))
	}
	return ls.index.ReadPart(ctx, q.toQuestion(), groups)
}

// maxPartBytes bounds the items in one answer to another node.
const maxPartBytes = peer.MaxMessage / 2

func (ls *Lists) servePage(ctx context.Context, q *pageRequest) (*index.Part, error) {
	part, err := ls.readPart(ctx, q)
	if errors.Is(err, connectors.ErrNoIndex) {
		return nil, fmt.Errorf("%w: node %s has group %d, but its limits.index_memory is 0B, which disables lists; "+
			"raise that limit", connectors.ErrUnavailable, ls.cfg.ID, q.Groups[0].Group)
	}
	if err != nil {
		return nil, err
	}
	size := 0
	for i := range part.Items {
		size += ls.cfg.Codec.Size(core.Level, &part.Items[i])
		if size > maxPartBytes && i > 0 {
			part.Items, part.More = part.Items[:i], true
			break
		}
	}
	return part, nil
}

// pageRequest is a [connectors.PageQuestion] about some groups.
type pageRequest struct {
	Groups      []rpc.GroupRequest `v:"groups"`
	List        string             `v:"list"`
	Filters     []pageFilter       `v:"filters"`
	Prefix      string             `v:"prefix"`
	From        state.Time         `v:"from"`
	Until       state.Time         `v:"until"`
	After       string             `v:"after"`
	Limit       int64              `v:"limit"`
	Consistency string             `v:"consistency"`

	ByRank bool `v:"by_rank" since:"feature.RankedLists" rare:"true"`
}

type pageFilter struct {
	Name   string   `v:"name"`
	Values []string `v:"values"`
}

func newPageRequest(q *connectors.PageQuestion) pageRequest {
	r := pageRequest{List: q.List, Prefix: q.Prefix, From: q.From, Until: q.Until, After: q.After,
		Limit: int64(q.Limit), Consistency: string(q.Consistency), ByRank: q.ByRank}
	for name, values := range q.Filters {
		r.Filters = append(r.Filters, pageFilter{name, values})
	}
	return r
}

func (r *pageRequest) toQuestion() *connectors.PageQuestion {
	q := &connectors.PageQuestion{List: r.List, Filters: map[string][]string{}, Prefix: r.Prefix, From: r.From, Until: r.Until, After: r.After,
		Limit: int(r.Limit), Consistency: connectors.Consistency(r.Consistency), ByRank: r.ByRank}
	for _, f := range r.Filters {
		q.Filters[f.Name] = f.Values
	}
	return q
}

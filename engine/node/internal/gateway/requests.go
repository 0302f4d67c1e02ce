package gateway

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// Requests serves the queries and events that applications send through the API.
// Each request is a pair of methods: one routes it, the other serves it on the leader.
type Requests struct {
	cfg        *config.Config
	dir        *datadir.Directory
	placements *replica.Placements
	replicas   *replica.Set
	router     *rpc.Router
	suppliers  *rpc.Suppliers

	staleMarks []atomic.Uint64 // by group: the highest index that a stale read has named under a layout
}

// NewRequests returns the server of queries and events.
func NewRequests(
	cfg *config.Config, dir *datadir.Directory, placements *replica.Placements, replicas *replica.Set,
	router *rpc.Router, suppliers *rpc.Suppliers,
) *Requests {
	return &Requests{cfg: cfg, dir: dir, placements: placements, replicas: replicas, router: router,
		suppliers: suppliers, staleMarks: make([]atomic.Uint64, cfg.Groups)}
}

// staleLeaderTimeout is how long a stale read that would go back waits for a leader: longer than an election.
const staleLeaderTimeout = 2 * time.Second

// AskQuery answers a query. Under a layout, stale reads may come from one replica after another. If one is
// behind an earlier answer, the leader is asked, so that a node's answers go back only if there is none.
func (rq *Requests) AskQuery(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	if c != connectors.Stale || rq.dir.Layout() == nil {
		return rq.askReplica(ctx, stage, query, key, question, c)
	}
	mark := &rq.staleMarks[rq.placements.GroupOf(rq.shardOfKey(stage, key))]
	seen := mark.Load()
	answer, index, err := rq.askReplica(ctx, stage, query, key, question, c)
	if err == nil && index < seen {
		bounded, cancel := context.WithTimeout(ctx, staleLeaderTimeout)
		defer cancel()
		if newer, at, err := rq.askReplica(bounded, stage, query, key, question, connectors.Linearizable); err == nil {
			answer, index = newer, at
		} else if ctx.Err() != nil {
			return nil, 0, err
		}
		if index < seen { // the group has no leader, or the mark was set while a shard moved
			mark.CompareAndSwap(seen, index)
		}
	}
	for err == nil && seen < index && !mark.CompareAndSwap(seen, index) {
		seen = mark.Load()
	}
	return answer, index, err
}

// askReplica answers a stale read from a voting replica, this node's if it has one, and any other on the
// leader.
func (rq *Requests) askReplica(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	port := rq.cfg.Plan.Query(stage, query)
	if port == nil {
		return nil, 0, fmt.Errorf("stage %s answers no query %q", stage, query)
	}
	shard := rq.shardOfKey(stage, key)
	if planted.Is("node: follower answers as the leader") {
		c = connectors.Stale
	}
	if g := rq.replicas.Group(rq.placements.GroupOf(shard)); c == connectors.Stale && g != nil {
		// If the leader stood in for a replica that is starting, the replica's first answers would be older than those before.
		if err := g.AwaitStart(ctx); err != nil {
			return nil, 0, err
		}
		if g.IsVoter() {
			answer, index, err := g.QueryKey(ctx, stage, query, key, question, c)
			if !errors.Is(err, core.ErrElsewhere) {
				return answer, index, err
			}
		}
	}
	q := &askRequest{Stage: stage, Query: query, Key: key, Consistency: string(c), Question: state.Nested{Value: question}}
	a, err := rq.routeQuery(ctx, shard, q)
	if err != nil {
		return nil, 0, err
	}
	answer := a.Answer.Value
	if answer == nil {
		answer = port.NewAnswer()
		if err := rq.cfg.Codec.Decode(a.Answer.Raw, answer); err != nil {
			return nil, 0, fmt.Errorf("response to query %s/%s: %w", stage, query, err)
		}
	}
	return answer, a.Index, nil
}

func (rq *Requests) routeQuery(ctx context.Context, shard state.Shard, q *askRequest) (a *askAnswer, err error) {
	if id := rq.placements.GroupOf(shard); q.Consistency == string(connectors.Stale) && !rq.suppliers.IsLocal(id) {
		err = rq.suppliers.TryEach(ctx, id, func(node string) (err error) {
			a, err = rpc.CallSupplier(ctx, rq.suppliers, node, callAskStale, q, rq.serveAskStale)
			return err
		})
		if !errors.Is(err, core.ErrElsewhere) {
			return a, err
		}
	}
	return rpc.RouteToShard(ctx, rq.router, shard, callAsk, rpc.Idempotent, q, rq.serveAsk)
}

func (rq *Requests) serveAsk(ctx context.Context, q *askRequest) (*askAnswer, error) {
	return rq.queryReplica(ctx, q, rq.replicas.WithLeader)
}

func (rq *Requests) serveAskStale(ctx context.Context, q *askRequest) (*askAnswer, error) {
	return rq.queryReplica(ctx, q, func(id int, fn func(*group.Group) error) error {
		g, err := rq.suppliers.RequireLocal(uint64(id))
		if err != nil {
			return err
		}
		return fn(g)
	})
}

func (rq *Requests) queryReplica(ctx context.Context, q *askRequest, withReplica func(id int, fn func(*group.Group) error) error) (*askAnswer, error) {
	question := q.Question.Value
	if question == nil {
		port := rq.cfg.Plan.Query(q.Stage, q.Query)
		if port == nil {
			return nil, fmt.Errorf("stage %s answers no query %q", q.Stage, q.Query)
		}
		question = port.NewQuestion()
		if err := rq.cfg.Codec.Decode(q.Question.Raw, question); err != nil {
			return nil, fmt.Errorf("arguments of query %s/%s: %w", q.Stage, q.Query, err)
		}
	}
	a := &askAnswer{}
	return a, withReplica(rq.placements.GroupOf(rq.shardOfKey(q.Stage, q.Key)), func(g *group.Group) (err error) {
		a.Answer.Value, a.Index, err = g.QueryKey(ctx, q.Stage, q.Query, q.Key, question, connectors.Consistency(q.Consistency))
		return err
	})
}

func (rq *Requests) shardOfKey(stage, key string) state.Shard {
	return rq.placements.Sharding().ShardOf(key, rq.cfg.Plan.IsTogether(stage))
}

// ListGroupKeys returns one key of each group that has shards, for a stage that is not among those that decide together.
func (rq *Requests) ListGroupKeys() (keys []string) {
	shards, groups := map[state.Shard]bool{}, map[int]bool{}
	sharding := rq.placements.Sharding()
	for i := 0; len(shards) < sharding.Shards-sharding.Reserved && len(groups) < rq.cfg.Groups; i++ {
		key := strconv.Itoa(i)
		shard := sharding.ShardOf(key, false)
		if g := rq.placements.GroupOf(shard); !groups[g] {
			groups[g], keys = true, append(keys, key)
		}
		shards[shard] = true
	}
	return keys
}

// FindDecision returns the stage and the key that have made a decision.
func (rq *Requests) FindDecision(ctx context.Context, id string) (stage, key string, err error) {
	shard, _, ok := core.ParseDecisionID(id)
	if !ok || int(shard) >= rq.cfg.Shards {
		return "", "", connectors.ErrNotFound
	}
	q := &rpc.IDRequest{ID: id}
	a, err := rpc.RouteToShard(ctx, rq.router, shard, callFindDecision, rpc.Idempotent, q, rq.serveFindDecision)
	if err != nil {
		return "", "", err
	}
	return a.Stage, a.Key, nil
}

func (rq *Requests) serveFindDecision(ctx context.Context, q *rpc.IDRequest) (*decisionAnswer, error) {
	shard, _, ok := core.ParseDecisionID(q.ID)
	if !ok || int(shard) >= rq.cfg.Shards {
		return nil, connectors.ErrNotFound
	}
	a := &decisionAnswer{}
	return a, rq.replicas.WithLeader(rq.placements.GroupOf(shard), func(g *group.Group) (err error) {
		a.Stage, a.Key, err = g.FindDecision(ctx, q.ID)
		return err
	})
}

type askRequest struct {
	Stage       string       `v:"stage"`
	Query       string       `v:"query"`
	Key         string       `v:"key"`
	Consistency string       `v:"consistency"`
	Question    state.Nested `v:"question"`
}

type askAnswer struct {
	Index  uint64       `v:"index"`
	Answer state.Nested `v:"answer"`
}

type decisionAnswer struct {
	Stage string `v:"stage"`
	Key   string `v:"key"`
}

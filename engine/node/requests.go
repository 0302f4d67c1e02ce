package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// requests serves the queries and events that applications send through the API.
// Each request is a pair of methods: one routes it, the other serves it on the leader.
type requests struct {
	cfg        *Config
	dir        *directory
	placements *placements
	replicas   *replicas
	router     *router
	suppliers  *suppliers

	staleMarks []atomic.Uint64 // by group: the highest index that a stale read has named under a layout
}

// staleLeaderTimeout is how long a stale read that would go back waits for a leader: longer than an election.
const staleLeaderTimeout = 2 * time.Second

// askQuery answers a query. Under a layout, stale reads may come from one replica after another. If one is
// behind an earlier answer, the leader is asked, so that a node's answers go back only if there is none.
func (rq *requests) askQuery(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	if c != connectors.Stale || rq.dir.layout() == nil {
		return rq.askReplica(ctx, stage, query, key, question, c)
	}
	mark := &rq.staleMarks[rq.placements.groupOf(rq.shardOfKey(stage, key))]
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
func (rq *requests) askReplica(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	port := rq.cfg.Plan.Query(stage, query)
	if port == nil {
		return nil, 0, fmt.Errorf("stage %s answers no query %q", stage, query)
	}
	shard := rq.shardOfKey(stage, key)
	if planted.Is("node: follower answers as the leader") {
		c = connectors.Stale
	}
	if g := rq.replicas.group(rq.placements.groupOf(shard)); c == connectors.Stale && g != nil {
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
			return nil, 0, fmt.Errorf("answer of %s/%s: %w", stage, query, err)
		}
	}
	return answer, a.Index, nil
}

func (rq *requests) routeQuery(ctx context.Context, shard state.Shard, q *askRequest) (a *askAnswer, err error) {
	if id := rq.placements.groupOf(shard); q.Consistency == string(connectors.Stale) && !rq.suppliers.isLocal(id) {
		err = rq.suppliers.tryEach(ctx, id, func(node string) (err error) {
			a, err = callSupplier(ctx, rq.suppliers, node, callAskStale, q, rq.serveAskStale)
			return err
		})
		if !errors.Is(err, core.ErrElsewhere) {
			return a, err
		}
	}
	return routeToShard(ctx, rq.router, shard, callAsk, idempotent, q, rq.serveAsk)
}

func (rq *requests) serveAsk(ctx context.Context, q *askRequest) (*askAnswer, error) {
	return rq.queryReplica(ctx, q, rq.replicas.withLeader)
}

func (rq *requests) serveAskStale(ctx context.Context, q *askRequest) (*askAnswer, error) {
	return rq.queryReplica(ctx, q, func(id int, fn func(*group.Group) error) error {
		g, err := rq.suppliers.requireLocal(uint64(id))
		if err != nil {
			return err
		}
		return fn(g)
	})
}

func (rq *requests) queryReplica(ctx context.Context, q *askRequest, withReplica func(id int, fn func(*group.Group) error) error) (*askAnswer, error) {
	question := q.Question.Value
	if question == nil {
		port := rq.cfg.Plan.Query(q.Stage, q.Query)
		if port == nil {
			return nil, fmt.Errorf("stage %s answers no query %q", q.Stage, q.Query)
		}
		question = port.NewQuestion()
		if err := rq.cfg.Codec.Decode(q.Question.Raw, question); err != nil {
			return nil, fmt.Errorf("question to %s/%s: %w", q.Stage, q.Query, err)
		}
	}
	a := &askAnswer{}
	return a, withReplica(rq.placements.groupOf(rq.shardOfKey(q.Stage, q.Key)), func(g *group.Group) (err error) {
		a.Answer.Value, a.Index, err = g.QueryKey(ctx, q.Stage, q.Query, q.Key, question, connectors.Consistency(q.Consistency))
		return err
	})
}

func (rq *requests) submitEvent(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	if rq.replicas.highestLevel() < core.Level {
		if err := rq.fitToLevel(ctx, &e); err != nil {
			return connectors.Reply{}, err
		}
	}
	q := &submitRequest{Event: e, Answer: answer}
	shard, err := rq.shardOfEvent(&q.Event)
	if err != nil {
		return connectors.Reply{}, err
	}
	a, err := routeToShard(ctx, rq.router, shard, callSubmit, atMostOnce, q, rq.serveSubmit)
	return a.toReply(), err
}

// fitToLevel rejects or trims an event that needs a higher feature level than this node has applied, because a
// call to the leader is encoded at that one. New replicas begin at the first level, so such an event first waits
// for the level that the cluster was formed at.
func (rq *requests) fitToLevel(ctx context.Context, e *operators.Event) error {
	level, input, check := rq.replicas.highestLevel(), rq.cfg.Plan.Input(e.Type), new(state.LevelCheck)
	if e.Payload.Value != nil && (input != nil && input.Since > level || check.FindLostField(e.Payload.Value, uint8(level)) != "") {
		if err := rq.awaitFoundingLevel(ctx); err != nil {
			return err
		}
	}
	leader.RejectAboveLevel(e, rq.replicas.highestLevel(), rq.cfg.Plan, check)
	return nil
}

func (rq *requests) awaitFoundingLevel(ctx context.Context) error {
	if !rq.router.gate.isOpen() {
		return errNotFormed
	}
	defer rq.router.waiting.Add(-1)
	if rq.router.waiting.Add(1) > int64(rq.cfg.MaxRequests) {
		return connectors.ErrOverloaded
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for founding := rq.dir.identity().Level; rq.replicas.highestLevel() < founding; {
		if !rq.router.changes.waitBriefly(ctx) {
			return fmt.Errorf("%w: this node has not applied feature level %d yet", connectors.ErrUnavailable, founding)
		}
	}
	return nil
}

func (rq *requests) serveSubmit(ctx context.Context, q *submitRequest) (*replyAnswer, error) {
	shard, err := rq.shardOfEvent(&q.Event)
	if err != nil {
		return nil, err
	}
	var a replyAnswer
	return &a, rq.router.withShardLeader(shard, func(g *group.Group) error {
		r, err := g.SubmitEvent(ctx, q.Event, q.Answer)
		if err == nil {
			err = misroutedError(r)
		}
		a = replyAnswer(r)
		return err
	})
}

// shardOfEvent returns the shard of an event's primary key. An event without one goes to the
// first group, which dead-letters it.
func (rq *requests) shardOfEvent(e *operators.Event) (state.Shard, error) {
	input := rq.cfg.Plan.Input(e.Type)
	if input == nil || e.Reject != nil {
		return core.GroupShard(rq.cfg.Shards, 0), nil
	}
	if e.Payload.Value == nil {
		v := input.Port.New()
		if err := rq.cfg.Codec.Decode(e.Payload.Raw, v); err != nil {
			return 0, fmt.Errorf("event %s of %s: %w", e.ID, e.Source, err)
		}
		e.Payload.Value = v
	}
	return rq.placements.sharding().ShardOf(input.Key(e.Payload.Value), input.Together), nil
}

func (rq *requests) shardOfKey(stage, key string) state.Shard {
	return rq.placements.sharding().ShardOf(key, rq.cfg.Plan.IsTogether(stage))
}

func (rq *requests) findDecision(ctx context.Context, id string) (stage, key string, err error) {
	shard, _, ok := core.ParseDecisionID(id)
	if !ok || int(shard) >= rq.cfg.Shards {
		return "", "", connectors.ErrNotFound
	}
	q := &idRequest{ID: id}
	a, err := routeToShard(ctx, rq.router, shard, callFindDecision, idempotent, q, rq.serveFindDecision)
	if err != nil {
		return "", "", err
	}
	return a.Stage, a.Key, nil
}

func (rq *requests) serveFindDecision(ctx context.Context, q *idRequest) (*decisionAnswer, error) {
	shard, _, ok := core.ParseDecisionID(q.ID)
	if !ok || int(shard) >= rq.cfg.Shards {
		return nil, connectors.ErrNotFound
	}
	a := &decisionAnswer{}
	return a, rq.replicas.withLeader(rq.placements.groupOf(shard), func(g *group.Group) (err error) {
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

type submitRequest struct {
	Event  operators.Event `v:"event"`
	Answer bool            `v:"answer"`
}

type decisionAnswer struct {
	Stage string `v:"stage"`
	Key   string `v:"key"`
}

package intergroup

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Pacer drives the [leader.Pacer], which keeps the groups in step under the wall clock. It acts on
// the node that leads the first group.
type Pacer struct {
	cfg       *config.Config
	changes   *wait.Notifier
	replicas  *replica.Set
	transport *rpc.Transport
	router    *rpc.Router
}

// NewPacer returns the pacer of a node. Nothing runs before [Pacer.Run].
func NewPacer(cfg *config.Config, changes *wait.Notifier, replicas *replica.Set, transport *rpc.Transport, router *rpc.Router) *Pacer {
	return &Pacer{cfg: cfg, changes: changes, replicas: replicas, transport: transport, router: router}
}

// paceTimeout bounds a round. It is shorter than a step.
const paceTimeout = 700 * time.Millisecond

// Run asks the groups in rounds until ctx ends. It returns at once if no groups have to be paced.
func (pc *Pacer) Run(ctx context.Context) {
	if pc.cfg.Clock != config.ClockWall || pc.cfg.Groups == 1 || !pc.cfg.HasInputs() {
		return
	}
	var rounds *leader.Pacer
	for ctx.Err() == nil {
		change := pc.changes.NextChange() // a new leader reads nothing until it is asked
		if pc.router.LeaderOf(0) != pc.cfg.ID || pc.replicas.HighestLevel() < feature.BacklogPacing {
			rounds = nil
			wait.SleepOrWake(ctx, roster.ProbeEvery, change)
			continue
		}
		if rounds == nil {
			rounds = leader.NewPacer(pc.cfg.Groups, 1+rand.Uint64N(1<<62))
		}
		if pause := rounds.FinishRound(pc.askGroups(ctx, rounds)); pause > 0 {
			wait.SleepOrWake(ctx, time.Duration(pause)*time.Microsecond, change)
		}
	}
}

// askGroups calls the leaders of all groups in parallel. One that fails has no answer, which the
// groups' status shows; the next round asks again.
func (pc *Pacer) askGroups(ctx context.Context, rounds *leader.Pacer) []*leader.PaceAnswer {
	ctx, cancel := context.WithTimeout(ctx, paceTimeout)
	defer cancel()
	answers := make([]*leader.PaceAnswer, pc.cfg.Groups)
	var wg sync.WaitGroup
	for id := range answers {
		wg.Go(func() {
			q := &paceRequest{Group: uint64(id), Pace: paceLimit(rounds.Request(id))}
			var a *paceAnswer
			err := replica.ErrNotLeader
			if node := pc.router.LeaderOf(id); node == pc.cfg.ID {
				a, err = pc.servePace(ctx, q)
			} else if node != "" {
				a, err = rpc.CallNode[paceAnswer](ctx, pc.transport, node, callPace, q)
			}
			if err == nil {
				answers[id] = (*leader.PaceAnswer)(a)
			}
		})
	}
	wg.Wait()
	return answers
}

func (pc *Pacer) servePace(ctx context.Context, q *paceRequest) (a *paceAnswer, err error) {
	err = pc.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		answer, err := g.AnswerPace(ctx, leader.PaceRequest(q.Pace))
		a = (*paceAnswer)(answer)
		if a == nil && err == nil {
			return replica.ErrNotLeader
		}
		return err
	})
	return a, err
}

type paceRequest struct {
	Group uint64    `v:"group"`
	Pace  paceLimit `v:"pace"`
}

// paceLimit is a [leader.PaceRequest] on the wire.
type paceLimit struct {
	Round    uint64     `v:"round"`
	Previous uint64     `v:"previous"`
	Limit    state.Time `v:"limit"`
	Backlog  bool       `v:"backlog"`
	Full     bool       `v:"full"`
	Returned bool       `v:"returned"`
}

// paceAnswer is a [leader.PaceAnswer] on the wire.
type paceAnswer struct {
	Follows  bool       `v:"follows"`
	Now      state.Time `v:"now"`
	Oldest   state.Time `v:"oldest"`
	Timer    state.Time `v:"timer"`
	Held     bool       `v:"held"`
	Backlog  bool       `v:"backlog"`
	Full     bool       `v:"full"`
	Returned bool       `v:"returned"`
}

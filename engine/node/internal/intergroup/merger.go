package intergroup

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Merger keeps the groups in step under the replay clock: no group passes a log time until all
// have reached it and no message is in flight between them.
//
// It acts on the node that leads the first group. If two nodes believe that they do, no harm is
// done: a limit that either computes is safe.
type Merger struct {
	cfg      *config.Config
	replicas *replica.Set
	router   *rpc.Router
}

// NewMerger returns the merger of a node. Nothing runs before [Merger.Run].
func NewMerger(cfg *config.Config, replicas *replica.Set, router *rpc.Router) *Merger {
	return &Merger{cfg: cfg, replicas: replicas, router: router}
}

const (
	mergePause = time.Millisecond      // after a busy group's answer, which nodes of earlier releases give at once
	mergeIdle  = 20 * time.Millisecond // while a leader or a partition's next record is missing
)

// Run raises the groups' limit until ctx ends. It returns at once if no groups have to be merged.
func (mg *Merger) Run(ctx context.Context) {
	if mg.cfg.Clock != config.ClockReplay || mg.cfg.Groups == 1 {
		return
	}
	var rounds mergeRounds
	limit, pause := state.Time(0), mergeIdle
	for wait.Sleep(ctx, pause) {
		if mg.router.LeaderOf(0) != mg.cfg.ID {
			limit, pause = 0, mergeIdle
			continue
		}
		limit, pause = rounds.findNextLimit(limit, func() []advanceAnswer { return mg.advanceGroups(ctx, limit) })
	}
}

// mergeRounds remembers the last round in which all groups were quiet.
type mergeRounds struct{ quiet []advanceAnswer }

// findNextLimit asks all groups in rounds, each of which lets them advance to limit. It returns a new limit once
// all groups are quiet, and none has had an exchange since the last such round. All messages were then applied
// before this round began, so no head is out of date. A step within one group, such as most timers, takes one round.
func (r *mergeRounds) findNextLimit(
	limit state.Time, askGroups func() []advanceAnswer,
) (next state.Time, pause time.Duration) {
	for {
		answers := askGroups()
		switch {
		case answers == nil || slices.ContainsFunc(answers, func(a advanceAnswer) bool { return !a.Known }):
			return limit, mergeIdle
		case slices.ContainsFunc(answers, func(a advanceAnswer) bool { return !a.Quiet }):
			return limit, mergePause
		case slices.EqualFunc(r.quiet, answers, hasSameExchanges):
			return slices.MinFunc(answers, func(a, b advanceAnswer) int { return cmp.Compare(a.Head, b.Head) }).Head, 0
		}
		r.quiet = answers
	}
}

func hasSameExchanges(a, b advanceAnswer) bool {
	return a.Leadership == b.Leadership && a.Exchanges == b.Exchanges
}

// advanceGroups calls all groups in parallel. It returns nil unless all answer.
func (mg *Merger) advanceGroups(ctx context.Context, limit state.Time) []advanceAnswer {
	answers := make([]*advanceAnswer, mg.cfg.Groups)
	var wg sync.WaitGroup
	for id := range answers {
		wg.Go(func() {
			q := &advanceRequest{Group: uint64(id), Limit: limit}
			// An error means that there is no leader. The next round asks again.
			answers[id], _ = rpc.RouteToGroup(ctx, mg.router, id, callAdvance, rpc.Idempotent, q, mg.serveAdvance)
		})
	}
	wg.Wait()
	list := make([]advanceAnswer, 0, len(answers))
	for _, a := range answers {
		if a == nil {
			return nil
		}
		list = append(list, *a)
	}
	return list
}

func (mg *Merger) serveAdvance(ctx context.Context, q *advanceRequest) (*advanceAnswer, error) {
	var a advanceAnswer
	return &a, mg.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		s, leads, err := g.AdvanceMerge(ctx, q.Limit)
		if err == nil && !leads {
			err = replica.ErrNotLeader
		}
		a = advanceAnswer{Leadership: s.Tenure, Exchanges: s.Exchanges, Head: s.Head, Known: s.Known, Quiet: s.Quiet}
		return err
	})
}

// advanceRequest lets a group's merge pass everything up to a log time.
type advanceRequest struct {
	Group uint64     `v:"group"`
	Limit state.Time `v:"limit"`
}

// advanceAnswer is a [group.MergeState] on the wire.
type advanceAnswer struct {
	Leadership uint64     `v:"tenure"`
	Exchanges  uint64     `v:"index"` // earlier releases send the last applied index, which rises with every exchange
	Head       state.Time `v:"head"`
	Known      bool       `v:"known"`
	Quiet      bool       `v:"quiet"`
}

package admin

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// Repairer takes an administrator's repair commands to the groups' leaders: skip a message that
// halts a group, rebuild lost delivery progress, accept a clock that has leapt. It has no state,
// and never repeats a command that may have taken effect.
type Repairer struct {
	cfg      *config.Config
	replicas *replica.Set
	router   *rpc.Router
}

// NewRepairer returns the repairer of a node.
func NewRepairer(cfg *config.Config, replicas *replica.Set, router *rpc.Router) *Repairer {
	return &Repairer{cfg: cfg, replicas: replicas, router: router}
}

// SkipMessage has a halted group go on without one message of the entry at index.
func (rp *Repairer) SkipMessage(ctx context.Context, group int, index, message uint64) error {
	if err := rp.replicas.CheckGroup(group); err != nil {
		return err
	}
	q := &skipRequest{Group: uint64(group), Index: index, Message: message}
	_, err := rpc.RouteToGroup(ctx, rp.router, group, callSkip, rpc.AtMostOnce, q, rpc.WithEmptyAnswer(rp.serveSkip))
	return err
}

// serveSkip leaves the leadership check to the group, because WithLeader refuses a halted one.
func (rp *Repairer) serveSkip(ctx context.Context, q *skipRequest) error {
	if err := rp.replicas.CheckGroup(int(q.Group)); err != nil {
		return err
	}
	g := rp.replicas.Group(int(q.Group))
	if g == nil {
		return replica.ErrNotLeader
	}
	return g.SkipMessage(ctx, q.Index, q.Message)
}

// RepairProgress rebuilds the delivery progress that Kafka has lost, and returns the groups that needed it.
func (rp *Repairer) RepairProgress(ctx context.Context) (repaired []int, err error) {
	answers, err := repairAllGroups(ctx, rp, callRepair, rp.serveRepairProgress)
	for id, a := range answers {
		if a.Repaired {
			repaired = append(repaired, id)
		}
	}
	return repaired, err
}

func (rp *Repairer) serveRepairProgress(ctx context.Context, q *repairRequest) (*repairAnswer, error) {
	a := &repairAnswer{}
	return a, rp.replicas.WithLeader(int(q.Group), func(g *group.Group) (err error) {
		a.Repaired, err = g.RepairProgress(ctx)
		return err
	})
}

// AcceptClock has all groups take their leaders' wall clocks for log time, also if that sets it back.
func (rp *Repairer) AcceptClock(ctx context.Context) (changes []connectors.ClockChange, err error) {
	answers, err := repairAllGroups(ctx, rp, callAcceptClock, rp.serveAcceptClock)
	for id, a := range answers {
		changes = append(changes, connectors.ClockChange{Group: id, From: a.From, To: a.To})
	}
	return changes, err
}

func (rp *Repairer) serveAcceptClock(ctx context.Context, q *repairRequest) (*clockAnswer, error) {
	if off := rp.cfg.WallClock().Sub(q.Wall.Wall()); off.Abs() > time.Minute {
		return nil, fmt.Errorf("the clock of the leader, %s, differs by %s from the clock of the queried node: "+
			"correct the wrong clock first", rp.cfg.ID, off.Round(time.Second))
	}
	a := &clockAnswer{}
	return a, rp.replicas.WithLeader(int(q.Group), func(g *group.Group) (err error) {
		if a.From, a.To, err = g.AcceptClock(ctx); err == nil {
			rp.cfg.Log.Info("wall clock accepted by command", "group", q.Group, "from", a.From.String(), "to", a.To.String())
		}
		return err
	})
}

// repairAllGroups sends a command to the leaders of all groups in parallel. It returns their
// answers by group, or none if any failed.
func repairAllGroups[A any, P rpc.Visitable[A]](ctx context.Context, rp *Repairer, method string, serve rpc.ServeFunc[*repairRequest, A]) ([]*A, error) {
	answers, faults := make([]*A, rp.cfg.Groups), make([]error, rp.cfg.Groups)
	var wg sync.WaitGroup
	for id := range answers {
		wg.Go(func() {
			q := &repairRequest{Group: uint64(id), Wall: state.TimeOf(rp.cfg.WallClock())}
			var err error
			if answers[id], err = rpc.RouteToGroup[*repairRequest, A, P](ctx, rp.router, id, method, rpc.AtMostOnce, q, serve); err != nil {
				faults[id] = fmt.Errorf("group %d: %w", id, err)
			}
		})
	}
	wg.Wait()
	if err := errors.Join(faults...); err != nil {
		return nil, err
	}
	return answers, nil
}

type skipRequest struct {
	Group   uint64 `v:"group"`
	Index   uint64 `v:"index"`
	Message uint64 `v:"message"`
}

type repairRequest struct {
	Group uint64     `v:"group"`
	Wall  state.Time `v:"wall"` // of the node that was asked
}

type repairAnswer struct {
	Repaired bool `v:"repaired"`
}

type clockAnswer struct {
	From state.Time `v:"from"`
	To   state.Time `v:"to"`
}

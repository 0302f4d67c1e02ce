package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/state"
)

var _ connectors.Repairer = (*Node)(nil)

type repairAnswer struct {
	Repaired bool `v:"repaired"`
}

type repairRequest struct {
	Group uint64     `v:"group"`
	Wall  state.Time `v:"wall"` // of the node that was asked
}

type clockAnswer struct {
	From state.Time `v:"from"`
	To   state.Time `v:"to"`
}

// RepairProgress implements [connectors.Repairer].
func (n *Node) RepairProgress(ctx context.Context) (repaired []int, err error) {
	answers, err := forwardToAll(ctx, n, callRepair, n.repairProgressHere)
	for id, a := range answers {
		if a.Repaired {
			repaired = append(repaired, id)
		}
	}
	return repaired, err
}

func (n *Node) repairProgressHere(ctx context.Context, q *repairRequest) (*repairAnswer, error) {
	if err := n.checkGroup(int(q.Group)); err != nil {
		return nil, err
	}
	a := &repairAnswer{}
	return a, n.atLeader(int(q.Group), func(g *group.Group) (err error) {
		a.Repaired, err = g.RepairProgress(ctx)
		return err
	})
}

// AcceptClock implements [connectors.Repairer].
func (n *Node) AcceptClock(ctx context.Context) (changes []connectors.ClockChange, err error) {
	answers, err := forwardToAll(ctx, n, callAcceptClock, n.acceptClockHere)
	for id, a := range answers {
		changes = append(changes, connectors.ClockChange{Group: id, From: a.From, To: a.To})
	}
	return changes, err
}

func (n *Node) acceptClockHere(ctx context.Context, q *repairRequest) (*clockAnswer, error) {
	if err := n.checkGroup(int(q.Group)); err != nil {
		return nil, err
	}
	if off := n.cfg.wall().Sub(q.Wall.Wall()); off.Abs() > time.Minute {
		return nil, fmt.Errorf("the clock of its leader %s is %s off that of the asked node: put the wrong one right first", n.cfg.ID, off.Round(time.Second))
	}
	a := &clockAnswer{}
	return a, n.atLeader(int(q.Group), func(g *group.Group) (err error) {
		if a.From, a.To, err = g.AcceptClock(ctx); err == nil {
			n.cfg.Log.Info("wall clock accepted by command", "group", q.Group, "from", a.From.String(), "to", a.To.String())
		}
		return err
	})
}

// forwardToAll has the leaders of all groups carry out a request, side by side. It returns
// their answers by group, or none if one has failed.
func forwardToAll[A any, P visitable[A]](ctx context.Context, n *Node, method string, here func(context.Context, *repairRequest) (*A, error)) ([]*A, error) {
	answers, faults := make([]*A, n.cfg.Groups), make([]error, n.cfg.Groups)
	var asked sync.WaitGroup
	for id := range answers {
		asked.Go(func() {
			q := &repairRequest{Group: uint64(id), Wall: state.TimeOf(n.cfg.wall())}
			var err error
			if answers[id], err = forward[A, P](ctx, n, id, method, writes, q, func() (*A, error) { return here(ctx, q) }); err != nil {
				faults[id] = fmt.Errorf("group %d: %w", id, err)
			}
		})
	}
	asked.Wait()
	if err := errors.Join(faults...); err != nil {
		return nil, err
	}
	return answers, nil
}

package intergroup

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Mover moves shards between groups. For each group that is led here it copies frozen shards to
// their new groups (shardcopy.go) and deletes the rows of shards that have left. The command
// that starts a move is in move.go.
//
// A move's progress is in the groups' rows, so a new leader continues where the last one stopped.
// A shard thaws in its old group only after the new group has agreed never to take it. At most
// one goroutine drives each moveKey.
type Mover struct {
	cfg        *config.Config
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set
	router     *rpc.Router

	mu   sync.Mutex // guards busy
	busy map[moveKey]bool
}

// NewMover returns a mover that drives no move before [Mover.Run].
func NewMover(
	cfg *config.Config, changes *wait.Notifier, placements *replica.Placements, replicas *replica.Set,
	router *rpc.Router,
) *Mover {
	return &Mover{cfg: cfg, changes: changes, placements: placements, replicas: replicas, router: router,
		busy: map[moveKey]bool{}}
}

// moveKey is one group's side of a shard's move. The two sides are driven concurrently because
// one may wait for the other: a shard that comes straight back waits until its old rows are
// deleted.
type moveKey struct {
	group int
	shard state.Shard
}

const (
	// moveStallTimeout is how long a move may make no progress before it is cancelled. Nothing is
	// decided for the shard's keys meanwhile.
	moveStallTimeout = 10 * time.Second
	movePollEvery    = 5 * time.Millisecond
	moveRetryEvery   = 100 * time.Millisecond // after a failed step
	arrivalTimeout   = 2 * time.Second        // for the old group to hear of the arrival by lane
)

var errMoving = errors.New("cannot copy the shard")

// Run drives the moves of the groups that are led here until ctx ends.
func (m *Mover) Run(ctx context.Context) {
	var steps sync.WaitGroup
	defer steps.Wait()
	for {
		change := m.changes.NextChange()
		for id, g := range m.replicas.All() {
			if !g.Leading() {
				continue
			}
			for _, mv := range g.Moves() {
				key := moveKey{id, mv.Shard}
				if mv.Phase == core.PhaseImporting || !m.claimMove(key) {
					continue
				}
				steps.Go(func() {
					defer m.releaseMove(key)
					m.driveMove(ctx, g, mv)
				})
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-change:
		}
	}
}

// claimMove returns false if the move is already being driven.
func (m *Mover) claimMove(key moveKey) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.busy[key] {
		return false
	}
	m.busy[key] = true
	return true
}

func (m *Mover) releaseMove(key moveKey) {
	m.mu.Lock()
	delete(m.busy, key)
	m.mu.Unlock()
	m.changes.NotifyAll() // the move's next phase may be due
}

// driveMove retries the current phase of a move until it is done or g is no longer led here.
func (m *Mover) driveMove(ctx context.Context, g *group.Group, mv core.Move) {
	deadline := newMoveDeadline()
	for ctx.Err() == nil && g.Leading() {
		var err error
		if mv.Phase == core.PhaseSweeping {
			err = m.sweepShard(ctx, g, mv)
		} else {
			err = m.copyOrCancel(ctx, g, mv, deadline)
		}
		if err == nil {
			return
		}
		if !wait.Sleep(ctx, moveRetryEvery) {
			return
		}
		m.cfg.Log.Warn("shard move has stalled",
			"shard", mv.Shard, "phase", mv.Phase, "from", mv.From, "to", mv.To, "err", err)
	}
}

// copyOrCancel hands a frozen shard to its new group or, if that fails, cancels the move.
func (m *Mover) copyOrCancel(ctx context.Context, g *group.Group, mv core.Move, deadline *moveDeadline) error {
	err := m.copyShard(ctx, g, mv, deadline)
	switch {
	case err == nil:
		m.cfg.Log.Info("shard moved", "shard", mv.Shard, "from", mv.From, "to", mv.To)
		return nil
	case ctx.Err() != nil, !g.Leading():
		return err
	}
	m.cfg.Log.Warn("shard move hit an error; trying to cancel it, but it may still complete",
		"shard", mv.Shard, "from", mv.From, "to", mv.To, "err", err)
	code, cancelErr := m.sendImport(ctx, mv, &core.Import{Shard: uint64(mv.Shard), From: uint64(mv.From), Move: mv.Move, Version: mv.Version, Cancel: true})
	switch {
	case cancelErr != nil:
		return errors.Join(err, cancelErr)
	case code == core.CodeImportOver:
		return m.awaitGone(ctx, g, mv) // the new group has it after all
	case code != "" && code != core.CodeImportBarred:
		return fmt.Errorf("%w; the request to cancel the move was rejected with %s", err, code)
	}
	_, err = g.SubmitControl(ctx, core.Control{Kind: core.ControlThaw, Shard: uint64(mv.Shard), Move: mv.Move})
	return err
}

func (m *Mover) copyShard(ctx context.Context, g *group.Group, mv core.Move, deadline *moveDeadline) error {
	s := shardCopy{to: mv.To, sendImport: func(ctx context.Context, im *core.Import) (string, error) { return m.sendImport(ctx, mv, im) }}
	var err error
	if s.pieces, err = m.readPieces(ctx, g, mv, deadline); err != nil {
		return err
	}
	deadline.extend()
	if err = s.sendAll(ctx, deadline); err != nil {
		return err
	}
	bounded, cancel := deadline.boundContext(ctx)
	defer cancel()
	return m.awaitGone(bounded, g, mv)
}

// readPieces reads a frozen shard once its rows have stopped changing.
func (m *Mover) readPieces(ctx context.Context, g *group.Group, mv core.Move, deadline *moveDeadline) ([]*core.Import, error) {
	bounded, cancel := deadline.boundContext(ctx)
	defer cancel()
	if err := m.awaitDrained(bounded, g, mv); err != nil {
		return nil, err
	}
	rows, err := g.ReadShardRows(bounded, mv.Shard)
	if err != nil {
		return nil, err
	}
	d, err := g.Departure(mv.Shard)
	if err != nil {
		return nil, err
	}
	return leader.SplitImports(mv, d, rows), nil
}

// awaitDrained waits until the rows of a frozen shard no longer change.
func (m *Mover) awaitDrained(ctx context.Context, g *group.Group, mv core.Move) error {
	for {
		now, ok := currentMove(g, mv)
		switch {
		case !ok || now.Phase != core.PhaseFrozen:
			return fmt.Errorf("%w: the move has already finished or been cancelled", errMoving)
		case now.Drained:
			return nil
		case now.Records+now.Messages == 0:
			// Waiting would pause the shard's keys for nothing: the new group refuses its letters so soon after an erasure.
			return errors.New("an erasure is searching the shard's dead letters for personal data, " +
				"so the shard can't move now; retry after the erasure has finished")
		case wait.Sleep(ctx, movePollEvery):
		default:
			return fmt.Errorf("the shard can't move while %d output records and %d messages to other shards "+
				"are not acknowledged: %w", now.Records, now.Messages, ctx.Err())
		}
	}
}

// awaitGone waits until the old group learns, by lane, that the shard has arrived. After
// arrivalTimeout it tells the group directly.
func (m *Mover) awaitGone(ctx context.Context, g *group.Group, mv core.Move) error {
	soon, cancel := context.WithTimeout(ctx, arrivalTimeout)
	defer cancel()
	for {
		if now, ok := currentMove(g, mv); !ok || now.Phase != core.PhaseFrozen {
			return nil
		}
		if !wait.Sleep(soon, movePollEvery) {
			break
		}
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("group %d now owns the shard, but group %d has not recorded the move: %w", mv.To, mv.From, err)
	}
	_, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlPlaced, Shard: uint64(mv.Shard), Move: mv.Move})
	return err
}

// currentMove returns the present state of mv, if it is still under way.
func currentMove(g *group.Group, mv core.Move) (core.Move, bool) {
	now, ok := g.MoveOf(mv.Shard)
	return now, ok && now.Move == mv.Move && now.Version == mv.Version
}

// sendImport sends one import step to the new group. Steps are idempotent.
func (m *Mover) sendImport(ctx context.Context, mv core.Move, im *core.Import) (code string, err error) {
	q := &importRequest{Group: uint64(mv.To), Import: *im}
	at := core.GroupShard(m.cfg.Shards, mv.To)
	a, err := rpc.RouteUnlimited(ctx, m.router, at, callImport, rpc.Idempotent, q, m.serveImport)
	if err != nil {
		return "", err
	}
	return a.Code, nil
}

func (m *Mover) serveImport(ctx context.Context, q *importRequest) (*rpc.ReplyAnswer, error) {
	var a rpc.ReplyAnswer
	return &a, m.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		r, err := g.SubmitImport(ctx, &q.Import)
		a = rpc.ReplyAnswer(r)
		return err
	})
}

// sweepShard deletes the rows that a shard has left behind.
func (m *Mover) sweepShard(ctx context.Context, g *group.Group, mv core.Move) error {
	rows, err := g.ReadShardRows(ctx, mv.Shard)
	if err != nil {
		return err
	}
	for _, w := range leader.SplitSweeps(mv, rows) {
		if _, err := g.SubmitSweep(ctx, w); err != nil {
			return err
		}
	}
	return nil
}

type importRequest struct {
	Group  uint64      `v:"group"`
	Import core.Import `v:"import"`
}

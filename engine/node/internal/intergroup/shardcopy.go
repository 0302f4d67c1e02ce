package intergroup

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/wait"
)

// shardCopy sends the pieces of a frozen shard to its new group, in order, for the [Mover].
type shardCopy struct {
	to         int // the new group
	pieces     []*core.Import
	sendImport func(ctx context.Context, im *core.Import) (code string, err error)
}

func (s *shardCopy) sendAll(ctx context.Context, deadline *moveDeadline) error {
	for at := 0; at < len(s.pieces); at++ {
		switch code, err := s.sendPiece(ctx, deadline, s.pieces[at]); {
		case err != nil:
			return err
		case code == core.CodeImportOver:
			return nil
		case code == core.CodeImportNumber: // accepted before, from this or an earlier leader
			if at == len(s.pieces)-1 {
				return fmt.Errorf("group %d is not accepting the shard's data", s.to)
			}
		case code != "":
			return fmt.Errorf("group %d rejected the shard: %s", s.to, code)
		default:
			deadline.extend()
		}
		s.pieces[at] = nil // free its memory
	}
	return nil
}

// sendPiece retries a piece until it is answered. At the deadline it returns the last
// obstacle.
func (s *shardCopy) sendPiece(ctx context.Context, deadline *moveDeadline, im *core.Import) (string, error) {
	bounded, cancel := deadline.boundContext(ctx)
	defer cancel()
	var why error
	for {
		code, err := s.sendImport(bounded, im)
		pause := moveRetryEvery
		switch {
		case err == nil && code != core.CodeNotYet:
			return code, nil
		case err == nil:
			why = fmt.Errorf("group %d is not catching up, so it can't take over the shard yet", s.to)
			pause = movePollEvery
		case why == nil || bounded.Err() == nil:
			why = err
		}
		if !wait.Sleep(bounded, pause) {
			return "", why
		}
	}
}

// moveDeadline is when a move that makes no progress is cancelled. Each accepted piece extends
// it, so a large shard has time; a piece is accepted only once, so the move ends.
type moveDeadline struct{ until time.Time }

func newMoveDeadline() *moveDeadline {
	d := &moveDeadline{}
	d.extend()
	return d
}

func (d *moveDeadline) extend() { d.until = time.Now().Add(moveStallTimeout) }

// boundContext returns a context that ends at the current deadline.
func (d *moveDeadline) boundContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithDeadline(ctx, d.until)
}

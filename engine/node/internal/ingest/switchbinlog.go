package ingest

import (
	"context"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/rpc"
)

// copyBinlogRun gives a partition's successor what the partition knows about the last MySQL transaction that it read.
// The successor could otherwise take a repeated change in the rest of that transaction for a duplicate. It must run
// before the successor is opened.
func (im *InputMover) copyBinlogRun(ctx context.Context, old, successor core.Partition) error {
	q := &binlogRequest{Group: uint64(im.findGroup(old)), Partition: old}
	for {
		a, err := rpc.RouteToGroup(ctx, im.router, int(q.Group), callReadBinlog, rpc.Idempotent, q, im.serveBinlog)
		if err != nil {
			return fmt.Errorf("read the state of partition %s: %w", &old, err)
		}
		if a.Page == nil {
			return nil
		}
		control := core.Control{Kind: core.ControlBinlog, Partition: &successor, Binlog: a.Page}
		err = im.sendControls(ctx, im.findGroup(successor), []core.Control{control})
		if err != nil || a.Page.Next == "" {
			return err
		}
		q.From = a.Page.Next
	}
}

func (im *InputMover) serveBinlog(ctx context.Context, q *binlogRequest) (*binlogAnswer, error) {
	a := &binlogAnswer{}
	return a, im.replicas.WithLeader(int(q.Group), func(g *group.Group) (err error) {
		a.Page, err = g.ReadBinlogPage(ctx, q.Partition, q.From)
		return err
	})
}

type binlogRequest struct {
	Group     uint64         `v:"group"`
	Partition core.Partition `v:"partition"`
	From      string         `v:"from"`
}

type binlogAnswer struct {
	Page *core.BinlogPage `v:"page"`
}

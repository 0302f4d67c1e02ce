package node

import (
	"context"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/admin"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/engine/node/internal/bulkread"
	"anabranch.dev/engine/node/internal/cluster"
	"anabranch.dev/engine/node/internal/feed"
	"anabranch.dev/engine/node/internal/gateway"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/intergroup"
	"anabranch.dev/engine/node/internal/monitor"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/node/internal/supervision"
)

// newHandlers collects the calls between nodes, except hello and goodbye, from the parts that answer them.
// Their names and messages are the peer protocol, which released builds must go on understanding.
func (n *Node) newHandlers() rpc.Handlers {
	return rpc.MergeHandlers(
		feed.Handlers(n.relay),
		bulkread.Handlers(n.views, n.lentRows, n.lists),
		ingest.Handlers(n.topics, n.summaries, n.open, n.topicEditor, n.switcher),
		cluster.Handlers(n.linkProber, n.formation, n.balancer, n.membership, n.layoutController, n.upgrader),
		intergroup.Handlers(n.lanes, n.mover, n.merger, n.pacer),
		archiver.Handlers(n.archiver),
		supervision.Handlers(n.supervisor, n.digests),
		gateway.Handlers(n.requests),
		admin.Handlers(n.deadLetters, n.snapshots, n.repairer, n.erasures, n.stateTopics),
		monitor.Handlers(n.reporter),
	)
}

// errStopping answers hellos after the goodbye, which a node that starts just now has missed.
var errStopping = fmt.Errorf("%w: the node is stopping", connectors.ErrUnavailable)

// handleCall is the node's [peer.Handler]. Calls wait until [Open] has finished.
func (n *Node) handleCall(ctx context.Context, from, method string, request []byte) ([]byte, error) {
	select {
	case <-n.opened:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	b, err := n.dispatchCall(ctx, from, method, request)
	return b, rpc.EncodeError(err)
}

// dispatchCall runs a call's handler. A removed node may only say hello, which tells it of its
// removal. A node without a cluster answers only hello, goodbye and the calls that form one.
func (n *Node) dispatchCall(ctx context.Context, from, method string, request []byte) ([]byte, error) {
	handle := n.handlers[method]
	switch {
	case method == rpc.CallHello && n.absences.IsStopping():
		return nil, errStopping
	case method == rpc.CallHello:
		handle = rpc.NewHandler(func(_ context.Context, q *roster.Hello) (*roster.Hello, error) {
			return n.prober.ServeHello(from, q), nil
		})
	case !n.dir.AdmitsPeer(from):
		return nil, fmt.Errorf("%w: node %s was removed from the cluster", connectors.ErrUnavailable, from)
	case method == rpc.CallGoodbye:
		handle = rpc.NewHandler(func(_ context.Context, q *rpc.IDRequest) (*rpc.Empty, error) {
			n.absences.RecordGoodbye(from, q.ID)
			return &rpc.Empty{}, nil
		})
	case method != rpc.CallForm && method != rpc.CallFormed && !n.gate.IsOpen():
		return nil, fmt.Errorf("%w: node %s is %s", connectors.ErrUnavailable, n.cfg.ID, roster.WaitingForInit)
	case handle == nil:
		return nil, fmt.Errorf("no call is named %s in this version", method)
	}
	return handle(ctx, n.cfg.Codec, method, request)
}

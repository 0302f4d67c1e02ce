package node

import (
	"context"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// The calls between nodes. Their names and messages are the peer protocol, which released
// builds must go on understanding. Each message is declared beside the part that serves it.
const (
	callHello        = "hello"
	callGoodbye      = "goodbye"
	callForm         = "form"
	callFormed       = "formed"
	callAdmit        = "admit"
	callRemove       = "remove"
	callReplicaSet   = "replica_set"
	callDigests      = "digests"
	callStatus       = "status"
	callShards       = "shards"
	callAsk          = "ask"
	callReadIndex    = "read_index"
	callSubmit       = "submit"
	callFindDecision = "find_decision"
	callDeadLetters  = "dead_letters"
	callDeadLetter   = "dead_letter"
	callRedrive      = "redrive"
	callSkip         = "skip"
	callTransfer     = "transfer"
	callMove         = "move"
	callMoving       = "moving"
	callImport       = "import"
	callLanes        = "lanes"
	callAdvance      = "advance"
	callPace         = "pace"
	callMembers      = "members"
	callOpened       = "opened"
	callTopics       = "topics"
	callSetTopics    = "set_topics"
	callUseTopics    = "use_topics"
	callRaise        = "raise"
	callErasures     = "erasures"
	callRepair       = "repair_progress"
	callAcceptClock  = "accept_clock"
	callPause        = "pause"
	callResume       = "resume"
	callHoldLanes    = "hold_lanes"
	callBeginCopy    = "begin_copy"
	callReleaseLanes = "release_lanes"
	callCopied       = "copied"
	callReadCopy     = "read_copy"
	callDropCopy     = "drop_copy"

	// Only a cluster in which some node lacks some group makes these.
	callAskStale    = "ask_stale"
	callPage        = "page"
	callOpenRows    = "open_rows"
	callReadRows    = "read_rows"
	callCloseRows   = "close_rows"
	callKeepRecords = "keep_records"
	callRecords     = "records"
	callSummary     = "summary"
)

// newHandlers assigns each call but hello and goodbye to the part that serves it.
func (n *Node) newHandlers() map[string]handler {
	return map[string]handler{
		callForm:         newHandler(withEmptyAnswer(n.formation.servePromise)),
		callFormed:       newHandler(withEmptyAnswer(n.formation.serveFormed)),
		callMembers:      newHandler(n.membership.serveChange),
		callAdmit:        newHandler(n.supervisor.serveAdmit),
		callRemove:       newHandler(withEmptyAnswer(n.supervisor.serveRemove)),
		callReplicaSet:   newHandler(n.layoutController.serveReplicaSet),
		callDigests:      newHandler(n.digests.serveDigests),
		callStatus:       newHandler(n.reporter.serveStatus),
		callShards:       newHandler(n.reporter.serveShards),
		callErasures:     newHandler(n.erasures.serveProgress),
		callAsk:          newHandler(n.requests.serveAsk),
		callReadIndex:    newHandler(n.views.serveReadIndex),
		callAskStale:     newHandler(n.requests.serveAskStale),
		callPage:         newHandler(n.lists.servePage),
		callOpenRows:     newHandler(n.lentRows.serveOpen),
		callReadRows:     newHandler(n.lentRows.serveRead),
		callCloseRows:    newHandler(withEmptyAnswer(n.lentRows.serveClose)),
		callKeepRecords:  newHandler(n.relay.serveKeep),
		callRecords:      newHandler(n.relay.serveRecords),
		callSummary:      newHandler(n.summaries.serveSummary),
		callSubmit:       newHandler(n.requests.serveSubmit),
		callFindDecision: newHandler(n.requests.serveFindDecision),
		callDeadLetters:  newHandler(n.deadLetters.serveList),
		callDeadLetter:   newHandler(n.deadLetters.serveFind),
		callRedrive:      newHandler(n.deadLetters.serveRedrive),
		callTransfer:     newHandler(withEmptyAnswer(n.balancer.serveTransfer)),
		callMove:         newHandler(n.mover.serveMove),
		callMoving:       newHandler(n.mover.serveMoveState),
		callImport:       newHandler(n.mover.serveImport),
		callLanes:        newHandler(withEmptyAnswer(n.lanes.serveBatch)),
		callAdvance:      newHandler(n.merger.serveAdvance),
		callPace:         newHandler(n.pacer.servePace),
		callOpened:       newHandler(n.inputs.serveOpenTopics),
		callTopics:       newHandler(n.topics.serveList),
		callSetTopics:    newHandler(n.topicEditor.serveSetList),
		callUseTopics:    newHandler(withEmptyAnswer(n.topicEditor.serveUseList)),
		callRaise:        newHandler(withEmptyAnswer(n.upgrader.serveRaise)),
		callSkip:         newHandler(withEmptyAnswer(n.repairer.serveSkip)),
		callRepair:       newHandler(n.repairer.serveRepairProgress),
		callAcceptClock:  newHandler(n.repairer.serveAcceptClock),
		callPause:        newHandler(n.repairer.servePause(true)),
		callResume:       newHandler(n.repairer.servePause(false)),
		callHoldLanes:    newHandler(n.snapshots.serveHoldLanes),
		callBeginCopy:    newHandler(n.snapshots.serveBeginCopy),
		callReleaseLanes: newHandler(n.snapshots.serveReleaseLanes),
		callCopied:       newHandler(n.snapshots.serveDescribeCopy),
		callReadCopy:     newHandler(n.snapshots.serveReadCopy),
		callDropCopy:     newHandler(withEmptyAnswer(n.snapshots.serveDropCopies)),
	}
}

// handleCall is the node's [peer.Handler]. Calls wait until [Open] has finished.
func (n *Node) handleCall(ctx context.Context, from, method string, request []byte) ([]byte, error) {
	select {
	case <-n.opened:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	b, err := n.dispatchCall(ctx, from, method, request)
	return b, encodeError(err)
}

// dispatchCall runs a call's handler. A removed node may only say hello, which tells it of its
// removal. A node without a cluster answers only hello, goodbye and the calls that form one.
func (n *Node) dispatchCall(ctx context.Context, from, method string, request []byte) ([]byte, error) {
	handle := n.handlers[method]
	switch {
	case method == callHello && n.absences.stopping.Load():
		return nil, errStopping
	case method == callHello:
		handle = newHandler(func(_ context.Context, q *hello) (*hello, error) { return n.prober.serveHello(from, q), nil })
	case !n.dir.admitsPeer(from):
		return nil, fmt.Errorf("%w: node %s was removed from the cluster", connectors.ErrUnavailable, from)
	case method == callGoodbye:
		handle = newHandler(func(_ context.Context, q *idRequest) (*empty, error) {
			n.absences.recordGoodbye(from, q.ID)
			return &empty{}, nil
		})
	case method != callForm && method != callFormed && !n.gate.isOpen():
		return nil, fmt.Errorf("%w: node %s is %s", connectors.ErrUnavailable, n.cfg.ID, waitingForInit)
	case handle == nil:
		return nil, fmt.Errorf("no call is named %s in this version", method)
	}
	return handle(ctx, n.cfg.Codec, method, request)
}

// serveFunc answers a request on this node, whether it came from the API or from a peer.
type serveFunc[Q, A any] = func(context.Context, Q) (*A, error)

// handler is a serveFunc on encoded messages.
type handler func(ctx context.Context, c state.Codec, method string, request []byte) ([]byte, error)

// newHandler adds decoding and encoding to serve. The answer has the request's feature level.
func newHandler[Q, A any, PQ visitable[Q], PA visitable[A]](serve serveFunc[*Q, A]) handler {
	return func(ctx context.Context, c state.Codec, method string, request []byte) ([]byte, error) {
		q, err := decodeMessage[Q, PQ](c, method, request)
		if err != nil {
			return nil, err
		}
		a, err := serve(ctx, q)
		if err != nil {
			return nil, err
		}
		level, err := codec.DecodeLevel(request)
		if err != nil {
			return nil, err
		}
		return c.Append(nil, level, PA(a))
	}
}

// withEmptyAnswer adapts a function that returns only an error.
func withEmptyAnswer[Q any](serve func(context.Context, Q) error) serveFunc[Q, empty] {
	return func(ctx context.Context, q Q) (*empty, error) { return &empty{}, serve(ctx, q) }
}

// empty is a request or an answer without content.
type empty struct{}

// Visit lists no fields.
func (*empty) Visit(state.Visitor) {}

type groupRequest struct {
	Group uint64 `v:"group"`
}

// idRequest names a decision, a dead letter or a process.
type idRequest struct {
	ID string `v:"id"`
}

// replyAnswer is a [connectors.Reply] on the wire.
type replyAnswer struct {
	Outcome    string `v:"outcome"`
	Code       string `v:"code"`
	DeadLetter string `v:"dead_letter"`
	Decision   string `v:"decision"`
	Index      uint64 `v:"index"`
	Detail     string `v:"detail" since:"feature.DeadLetterTriage"`
}

func (a *replyAnswer) toReply() connectors.Reply {
	if a == nil {
		return connectors.Reply{}
	}
	return connectors.Reply(*a)
}

package gateway

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callAsk          = "ask"
	callSubmit       = "submit"
	callFindDecision = "find_decision"

	// Only a cluster in which some node lacks some group makes this one.
	callAskStale = "ask_stale"
)

// Handlers returns the calls that this package answers.
func Handlers(rq *Requests) rpc.Handlers {
	return rpc.Handlers{
		callAsk:          rpc.NewHandler(rq.serveAsk),
		callAskStale:     rpc.NewHandler(rq.serveAskStale),
		callSubmit:       rpc.NewHandler(rq.serveSubmit),
		callFindDecision: rpc.NewHandler(rq.serveFindDecision),
	}
}

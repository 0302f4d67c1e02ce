package monitor

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callStatus = "status"
	callShards = "shards"
)

// Handlers returns the calls that this package answers.
func Handlers(rp *Reporter) rpc.Handlers {
	return rpc.Handlers{
		callStatus: rpc.NewHandler(rp.serveStatus),
		callShards: rpc.NewHandler(rp.serveShards),
	}
}

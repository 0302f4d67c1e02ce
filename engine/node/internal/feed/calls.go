package feed

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
// Only a cluster in which some node lacks some group makes them.
const (
	callKeepRecords = "keep_records"
	callRecords     = "records"
)

// Handlers returns the calls that this package answers.
func Handlers(rl *Relay) rpc.Handlers {
	return rpc.Handlers{
		callKeepRecords: rpc.NewHandler(rl.serveKeep),
		callRecords:     rpc.NewHandler(rl.serveRecords),
	}
}

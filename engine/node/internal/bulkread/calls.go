package bulkread

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callReadIndex = "read_index"

	// Only a cluster in which some node lacks some group makes these.
	callOpenRows  = "open_rows"
	callReadRows  = "read_rows"
	callCloseRows = "close_rows"
	callPage      = "page"
)

// Handlers returns the calls that this package answers.
func Handlers(vs *Views, lr *LentRows, ls *Lists) rpc.Handlers {
	return rpc.Handlers{
		callReadIndex: rpc.NewHandler(vs.serveReadIndex),
		callOpenRows:  rpc.NewHandler(lr.serveOpen),
		callReadRows:  rpc.NewHandler(lr.serveRead),
		callCloseRows: rpc.NewHandler(rpc.WithEmptyAnswer(lr.serveClose)),
		callPage:      rpc.NewHandler(ls.servePage),
	}
}

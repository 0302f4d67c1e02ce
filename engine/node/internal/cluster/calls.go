package cluster

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callTransfer   = "transfer"
	callMembers    = "members"
	callReplicaSet = "replica_set"
	callRaise      = "raise"
	callLinks      = "links"
)

// Handlers returns the calls that this package answers.
func Handlers(
	lp *LinkProber, fm *Formation, b *Balancer, ms *Membership, lc *LayoutController, up *Upgrader,
) rpc.Handlers {
	return rpc.Handlers{
		rpc.CallForm:   rpc.NewHandler(rpc.WithEmptyAnswer(fm.servePromise)),
		rpc.CallFormed: rpc.NewHandler(rpc.WithEmptyAnswer(fm.serveFormed)),
		callTransfer:   rpc.NewHandler(rpc.WithEmptyAnswer(b.serveTransfer)),
		callMembers:    rpc.NewHandler(ms.serveChange),
		callReplicaSet: rpc.NewHandler(lc.serveReplicaSet),
		callRaise:      rpc.NewHandler(rpc.WithEmptyAnswer(up.serveRaise)),
		callLinks:      rpc.NewHandler(lp.serveLinks),
	}
}

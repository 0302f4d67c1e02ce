package cluster

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callTransfer   = "transfer"
	callMembers    = "members"
	callReplicaSet = "replica_set"
	callRaise      = "raise"
)

// Handlers returns the calls that [Formation] answers.
func (fm *Formation) Handlers() rpc.Handlers {
	return rpc.Handlers{
		rpc.CallForm:   rpc.NewHandler(rpc.WithEmptyAnswer(fm.servePromise)),
		rpc.CallFormed: rpc.NewHandler(rpc.WithEmptyAnswer(fm.serveFormed)),
	}
}

// Handlers returns the calls that [Balancer] answers.
func (b *Balancer) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callTransfer: rpc.NewHandler(rpc.WithEmptyAnswer(b.serveTransfer)),
	}
}

// Handlers returns the calls that [Membership] answers.
func (ms *Membership) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callMembers: rpc.NewHandler(ms.serveChange),
	}
}

// Handlers returns the calls that [LayoutController] answers.
func (lc *LayoutController) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callReplicaSet: rpc.NewHandler(lc.serveReplicaSet),
	}
}

// Handlers returns the calls that [Upgrader] answers.
func (up *Upgrader) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callRaise: rpc.NewHandler(rpc.WithEmptyAnswer(up.serveRaise)),
	}
}

package supervision

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callAdmit   = "admit"
	callRemove  = "remove"
	callDigests = "digests"
)

// Handlers returns the calls that [Supervisor] answers.
func (sv *Supervisor) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callAdmit:  rpc.NewHandler(sv.serveAdmit),
		callRemove: rpc.NewHandler(rpc.WithEmptyAnswer(sv.serveRemove)),
	}
}

// Handlers returns the calls that [DigestChecker] answers.
func (dc *DigestChecker) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callDigests: rpc.NewHandler(dc.serveDigests),
	}
}

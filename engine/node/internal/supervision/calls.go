package supervision

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callAdmit   = "admit"
	callRemove  = "remove"
	callDigests = "digests"
)

// Handlers returns the calls that this package answers.
func Handlers(sv *Supervisor, dc *DigestChecker) rpc.Handlers {
	return rpc.Handlers{
		callAdmit:   rpc.NewHandler(sv.serveAdmit),
		callRemove:  rpc.NewHandler(rpc.WithEmptyAnswer(sv.serveRemove)),
		callDigests: rpc.NewHandler(dc.serveDigests),
	}
}

package intergroup

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callLanes   = "lanes"
	callMove    = "move"
	callMoving  = "moving"
	callImport  = "import"
	callAdvance = "advance"
	callPace    = "pace"
)

// Handlers returns the calls that this package answers.
func Handlers(l *Lanes, m *Mover, mg *Merger, pc *Pacer) rpc.Handlers {
	return rpc.Handlers{
		callLanes:   rpc.NewHandler(rpc.WithEmptyAnswer(l.serveBatch)),
		callMove:    rpc.NewHandler(m.serveMove),
		callMoving:  rpc.NewHandler(m.serveMoveState),
		callImport:  rpc.NewHandler(m.serveImport),
		callAdvance: rpc.NewHandler(mg.serveAdvance),
		callPace:    rpc.NewHandler(pc.servePace),
	}
}

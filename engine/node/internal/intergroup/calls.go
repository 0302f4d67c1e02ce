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

// Handlers returns the calls that [Lanes] answers.
func (l *Lanes) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callLanes: rpc.NewHandler(rpc.WithEmptyAnswer(l.serveBatch)),
	}
}

// Handlers returns the calls that [Mover] answers.
func (m *Mover) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callMove:   rpc.NewHandler(m.serveMove),
		callMoving: rpc.NewHandler(m.serveMoveState),
		callImport: rpc.NewHandler(m.serveImport),
	}
}

// Handlers returns the calls that [Merger] answers.
func (mg *Merger) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callAdvance: rpc.NewHandler(mg.serveAdvance),
	}
}

// Handlers returns the calls that [Pacer] answers.
func (pc *Pacer) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callPace: rpc.NewHandler(pc.servePace),
	}
}

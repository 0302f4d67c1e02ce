package roster

import (
	"fmt"
	"sync/atomic"

	"anabranch.dev/connectors"
)

// Gate tells the other parts whether this node is a member of a formed cluster. Only formation
// opens it, after node.json says so, and it never closes again.
type Gate struct {
	opened chan struct{}
	reason atomic.Pointer[string] // why it is still closed
}

// NewGate returns a closed gate.
func NewGate() *Gate {
	return &Gate{opened: make(chan struct{})}
}

// WaitingForInit describes a node that knows no cluster.
const WaitingForInit = "waiting for cluster init"

// ErrNotFormed refuses a request while the gate is closed.
var ErrNotFormed = fmt.Errorf("%w: %s", connectors.ErrUnavailable, WaitingForInit)

// Open opens the gate. It must be called at most once.
func (g *Gate) Open() { close(g.opened) }

// Opened returns a channel that is closed when the gate opens.
func (g *Gate) Opened() <-chan struct{} { return g.opened }

// IsOpen reports whether this node is a member of a formed cluster.
func (g *Gate) IsOpen() bool {
	select {
	case <-g.opened:
		return true
	default:
		return false
	}
}

// SetReason records what this node waits for.
func (g *Gate) SetReason(why string) { g.reason.Store(&why) }

// WhyClosed returns what this node waits for.
func (g *Gate) WhyClosed() string {
	if why := g.reason.Load(); why != nil {
		return *why
	}
	return WaitingForInit
}

package rpc

import (
	"errors"
	"sync"

	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/peer"
)

// callCounter counts forwarded requests by call name and outcome.
type callCounter struct {
	mu    sync.Mutex // guards calls
	calls map[[2]string]int
}

func (c *callCounter) countCall(method string, err error) {
	outcome := "ok"
	switch {
	case errors.Is(err, replica.ErrNotLeader):
		outcome = "not_leader"
	case errors.Is(err, peer.ErrUnreachable):
		outcome = "unreachable"
	case errors.Is(err, peer.ErrBroken):
		outcome = "broken"
	case err != nil:
		outcome = "error"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil {
		c.calls = map[[2]string]int{}
	}
	c.calls[[2]string{method, outcome}]++
}

func (c *callCounter) forEach(fn func(method, outcome string, calls int)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for k, calls := range c.calls {
		fn(k[0], k[1], calls)
	}
}

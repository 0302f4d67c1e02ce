package peer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// pools holds this node's outgoing connections for calls. A connection is reused only after a
// call that ended cleanly.
type pools struct {
	mu       sync.Mutex // guards what follows, and the pools in it
	byTarget map[target]*pool
	closed   bool
}

// pool holds the connections to one target. Targets are few, so pools are never deleted.
type pool struct {
	calls chan struct{} // one token for each call under way
	dials chan struct{} // one for each connection being opened
	idle  []*clientConn // the most recently used last
	open  []*clientConn // all, to be closed
}

// Limits of the connections for calls to one node.
const (
	maxCalls = 1024 // calls at a time; more wait
	maxDials = 16   // concurrent dials; more wait, to stay below maxPendingPerHost
	maxIdle  = 256  // kept for the next call: those of one commit end together, and would all be dialled again
)

// target is what a pool's connections lead to.
type target struct {
	node    string // empty: whoever listens there
	address string
}

func (p *Port) poolFor(t target) *pool {
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	pl := p.pools.byTarget[t]
	if pl == nil {
		pl = &pool{calls: make(chan struct{}, maxCalls), dials: make(chan struct{}, maxDials)}
		p.pools.byTarget[t] = pl
	}
	return pl
}

func acquireToken(ctx context.Context, tokens chan struct{}) error {
	select {
	case tokens <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// takeIdleConn returns the most recently used live connection, or nil.
func (p *Port) takeIdleConn(pl *pool) *clientConn {
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	for len(pl.idle) > 0 {
		c := pl.idle[len(pl.idle)-1]
		pl.idle = pl.idle[:len(pl.idle)-1]
		c.expire.Stop() // if it has fired, expireIdleConn won't find c in the list
		if !c.isClosed() {
			return c
		}
	}
	return nil
}

func (p *Port) openConn(ctx context.Context, pl *pool, t target) (*clientConn, error) {
	if err := acquireToken(ctx, pl.dials); err != nil {
		return nil, err
	}
	defer func() { <-pl.dials }()
	raw, err := p.dial(ctx, t.node, t.address, &header{kind: kindCalls, target: t.node})
	if err != nil {
		return nil, err
	}
	c := newClientConn(raw, p.opts.timeouts.frame)
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	if p.pools.closed {
		abortConn(raw)
		return nil, errClosed
	}
	pl.open = append(pl.open, c)
	p.wg.Go(func() {
		c.readResponses()
		p.forgetConn(pl, c)
	})
	return c, nil
}

func (p *Port) putIdleConn(pl *pool, c *clientConn) {
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	if len(pl.idle) >= maxIdle || p.pools.closed {
		abortConn(c.conn) // its reader ends
		return
	}
	pl.idle = append(pl.idle, c)
	c.expire = time.AfterFunc(p.opts.timeouts.idle, func() { p.expireIdleConn(pl, c) })
}

func (p *Port) expireIdleConn(pl *pool, c *clientConn) {
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	if i := slices.Index(pl.idle, c); i >= 0 {
		pl.idle = slices.Delete(pl.idle, i, i+1)
		abortConn(c.conn) // its reader ends
	}
}

// forgetConn takes a connection that has ended out of its pool.
func (p *Port) forgetConn(pl *pool, c *clientConn) {
	p.pools.mu.Lock()
	defer p.pools.mu.Unlock()
	if i := slices.Index(pl.idle, c); i >= 0 {
		pl.idle = slices.Delete(pl.idle, i, i+1)
		c.expire.Stop()
	}
	if i := slices.Index(pl.open, c); i >= 0 {
		pl.open = slices.Delete(pl.open, i, i+1)
	}
}

// close ends all connections; their readers are waited for by the port.
func (p *pools) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for _, pl := range p.byTarget {
		for _, c := range pl.open {
			abortConn(c.conn) // calls on it see it as broken
		}
	}
}

// roundTrip makes one call. A connection that turns out dead before the request
// was on it is replaced once.
func (p *Port) roundTrip(ctx context.Context, t target, q *request) (*response, error) {
	pl := p.poolFor(t)
	if err := acquireToken(ctx, pl.calls); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotConnected, err)
	}
	defer func() { <-pl.calls }()
	if c := p.takeIdleConn(pl); c != nil {
		a, err := p.roundTripOn(ctx, pl, c, q)
		if !errors.Is(err, errNotSent) {
			return a, err
		}
	}
	c, err := p.openConn(ctx, pl, t)
	if err != nil {
		if ended := contextError(ctx); ended != nil {
			return nil, fmt.Errorf("%w: %w", ErrNotConnected, ended)
		}
		// Not wrapped: a timeout of ours must not be taken for one of ctx.
		return nil, fmt.Errorf("%w: %v", ErrUnreachable, err)
	}
	a, err := p.roundTripOn(ctx, pl, c, q)
	if errors.Is(err, errNotSent) {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	return a, err
}

// roundTripOn makes a call on a connection and keeps it if it can carry another one.
func (p *Port) roundTripOn(ctx context.Context, pl *pool, c *clientConn, q *request) (*response, error) {
	stop := context.AfterFunc(ctx, func() { abortConn(c.conn) }) // that also ends a write that nobody reads
	a, err := c.roundTrip(ctx, q)
	if !stop() || err != nil {
		abortConn(c.conn) // its reader ends
		return a, err
	}
	p.putIdleConn(pl, c)
	return a, nil
}

package peer

import (
	"errors"
	"net"
	"slices"
	"sync"
	"time"
)

// pendingConns holds the accepted connections that have not completed the handshake. It bounds their
// number by evicting the oldest, so that strangers can't exhaust the port.
type pendingConns struct {
	mu     sync.Mutex     // guards what follows
	list   []*pendingConn // oldest first
	closed bool
}

// Limits for connections whose header is not accepted yet.
const (
	maxPending        = 256
	maxPendingPerHost = 64 // several nodes may share a host, and dial all at once when it starts
)

type pendingConn struct {
	conn    net.Conn // as accepted, below TLS
	host    string
	evicted bool // guarded by pendingConns.mu
}

// addConn adds a connection. At a limit it evicts the oldest of the same host, or of all. It
// returns nil if the port is closed.
func (ps *pendingConns) addConn(c net.Conn) *pendingConn {
	pc := &pendingConn{conn: c, host: hostOf(c.RemoteAddr())}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.closed {
		return nil
	}
	same, first := 0, -1
	for i, o := range ps.list {
		if o.host == pc.host {
			if same++; first < 0 {
				first = i
			}
		}
	}
	switch {
	case same >= maxPendingPerHost:
		ps.evictLocked(first)
	case len(ps.list) >= maxPending:
		ps.evictLocked(0)
	}
	ps.list = append(ps.list, pc)
	return pc
}

func (ps *pendingConns) evictLocked(i int) {
	ps.list[i].evicted = true
	ps.list[i].conn.Close() // its reader sees it and reports
	ps.list = slices.Delete(ps.list, i, i+1)
}

// removeConn removes a connection and reports whether it had been evicted.
func (ps *pendingConns) removeConn(pc *pendingConn) (evicted bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if i := slices.Index(ps.list, pc); i >= 0 {
		ps.list = slices.Delete(ps.list, i, i+1)
	}
	return pc.evicted
}

func (ps *pendingConns) wasEvicted(pc *pendingConn) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return pc.evicted
}

func (ps *pendingConns) close() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.closed = true
	for _, pc := range ps.list {
		pc.conn.Close() // its reader ends
	}
}

// Bounds of the exponential backoff after a failed accept.
const (
	minAcceptBackoff = 5 * time.Millisecond
	maxAcceptBackoff = time.Second
)

// acceptConns accepts until the port closes. It retries after errors, since "too many open files"
// is temporary.
func (p *Port) acceptConns() {
	wait := minAcceptBackoff
	for {
		c, err := p.listener.Accept()
		if err == nil {
			wait = minAcceptBackoff
			if pc := p.pending.addConn(c); pc != nil {
				p.wg.Go(func() { p.serveHandshake(pc) })
			} else {
				c.Close() // the port is closing
			}
			continue
		}
		if p.ctx.Err() != nil {
			return
		}
		if errors.Is(err, net.ErrClosed) {
			p.opts.Log.Error("peer port stopped accepting connections: its listener was closed unexpectedly", "err", err)
			return
		}
		if wait == minAcceptBackoff {
			p.opts.Log.Error("peer port can't accept a connection; retrying", "err", err)
		}
		select {
		case <-time.After(wait):
		case <-p.ctx.Done():
		}
		wait = min(2*wait, maxAcceptBackoff)
	}
}

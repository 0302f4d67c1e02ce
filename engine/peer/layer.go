package peer

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"
)

// Layer is the network of one Raft group on the shared [Port]: it accepts and dials the
// group's streams. Its addresses are replica ids. Open streams belong to the group.
type Layer struct {
	port    *Port
	group   uint64
	replica string // ours
	streams map[kind]chan pendingStream
	ctx     context.Context // ends with Close, and with the port
	cancel  context.CancelFunc
}

// pendingStream is a stream that waits for its group.
type pendingStream struct {
	pending *pendingConn
	conn    net.Conn
}

// Layer registers a group's replica at the port.
func (p *Port) Layer(group uint64, replica string) (*Layer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return nil, net.ErrClosed
	}
	if p.layers[group] != nil {
		return nil, fmt.Errorf("group %d is at this port already", group)
	}
	l := &Layer{port: p, group: group, replica: replica, streams: map[kind]chan pendingStream{kindStream: make(chan pendingStream), kindAppends: make(chan pendingStream)}}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	p.layers[group] = l
	return l, nil
}

// offerStream waits for a stream's group to accept it.
func (p *Port) offerStream(pc *pendingConn, c net.Conn, h *header) error {
	p.mu.Lock()
	l := p.layers[h.group]
	p.mu.Unlock()
	switch {
	case l == nil:
		return newRefusal(ReasonTarget, "group %d is not on this node", h.group)
	case h.target != l.replica:
		return newRefusal(ReasonTarget, "group %d: replica is %s, not %s", h.group, l.replica, h.target)
	}
	timeout := time.NewTimer(p.opts.timeouts.header)
	defer timeout.Stop()
	select {
	case l.streams[h.kind] <- pendingStream{pc, c}:
		return nil
	case <-l.ctx.Done():
		return newRefusal(ReasonTarget, "group %d is leaving this node", h.group)
	case <-timeout.C:
		return newRefusal(ReasonBusy, "group %d is not accepting streams now", h.group)
	}
}

// Accept implements net.Listener.
func (l *Layer) Accept() (net.Conn, error) { return l.acceptStream(kindStream) }

// AcceptAppends waits for a stream of [Layer.DialAppends].
func (l *Layer) AcceptAppends() (net.Conn, error) { return l.acceptStream(kindAppends) }

// acceptStream takes a pending stream and completes its handshake. Until then it can be refused.
func (l *Layer) acceptStream(k kind) (net.Conn, error) {
	for {
		select {
		case a := <-l.streams[k]:
			if l.port.pending.removeConn(a.pending) {
				continue // evicted
			}
			err := writeAnswer(a.conn, "")
			if err == nil {
				err = a.conn.SetDeadline(time.Time{})
			}
			if err == nil {
				return l.port.trackStream(a.conn), nil
			}
			a.pending.conn.Close() // the handshake failed
			l.port.refusals.recordRefusal(ReasonSlow, a.pending.conn.RemoteAddr(), err)
		case <-l.ctx.Done():
			return nil, net.ErrClosed
		}
	}
}

// Close implements net.Listener. Streams live on.
func (l *Layer) Close() error {
	l.cancel()
	l.port.mu.Lock()
	defer l.port.mu.Unlock()
	if l.port.layers[l.group] == l {
		delete(l.port.layers, l.group)
	}
	return nil
}

// Addr implements net.Listener: our replica, by which Raft names us.
func (l *Layer) Addr() net.Addr { return replicaAddr(l.replica) }

// Dial opens a stream to another replica of the group.
func (l *Layer) Dial(replica string, timeout time.Duration) (net.Conn, error) {
	return l.dialStream(kindStream, replica, timeout)
}

// DialAppends opens a stream for entries. A build below feature.AppendStreams refuses it.
func (l *Layer) DialAppends(replica string, timeout time.Duration) (net.Conn, error) {
	return l.dialStream(kindAppends, replica, timeout)
}

func (l *Layer) dialStream(k kind, replica string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(l.ctx, timeout)
	defer cancel()
	node := NodeOf(replica)
	address, err := l.port.opts.Resolve(node)
	if err != nil {
		return nil, fmt.Errorf("group %d: dial replica %s: %w", l.group, replica, err)
	}
	c, err := l.port.dial(ctx, node, address, &header{kind: k, group: l.group, target: replica})
	if err != nil {
		return nil, fmt.Errorf("group %d: dial replica %s: %w", l.group, replica, err)
	}
	return l.port.trackStream(c), nil
}

// stream wraps a group's connection only to count it while it is open.
type stream struct {
	net.Conn
	port *Port
	once sync.Once
}

func (p *Port) trackStream(c net.Conn) net.Conn {
	p.streams.Add(1)
	return &stream{Conn: c, port: p}
}

// Close implements net.Conn.
func (s *stream) Close() error {
	s.once.Do(func() { s.port.streams.Add(-1) })
	return s.Conn.Close()
}

// ReadFrom preserves the connection's sendfile optimisation.
func (s *stream) ReadFrom(r io.Reader) (int64, error) { return io.Copy(s.Conn, r) }

// replicaAddr is a replica's id as an address.
type replicaAddr string

func (a replicaAddr) Network() string { return "replica" }
func (a replicaAddr) String() string  { return string(a) }

// NodeOf returns the node in a replica id, which has the form node.generation.
func NodeOf(replica string) string {
	if i := strings.LastIndexByte(replica, '.'); i > 0 {
		return replica[:i]
	}
	return replica
}

package peer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Port is the one address on which a node talks to the others. It carries the groups' streams
// and calls between nodes, and owns their handshakes. It is safe for concurrent use.
type Port struct {
	opts     Options
	listener net.Listener
	tls      *credentialFiles // nil: plain TCP
	pending  pendingConns
	refusals refusals
	pools    pools

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	wg     sync.WaitGroup // all goroutines; added to under mu, or by one that is counted

	mu      sync.Mutex // guards what follows
	layers  map[uint64]*Layer
	callers map[string]int // open connections for calls, by the node that opened them

	streams atomic.Int64
	calls   atomic.Uint64
	answers atomic.Uint64
}

// Options of a port. All fields are required unless said otherwise.
type Options struct {
	Address  string       // to listen on, host:port
	Listener net.Listener // in place of Address, open already; may be nil
	Cluster  string       // name of the cluster: streams of another one are refused
	Node     string       // id of this node
	// Resolve says where a node can be reached, as host:port.
	Resolve func(node string) (address string, err error)
	// Incarnation returns that of this node's data, or 0 if it has none. Nodes of another
	// incarnation are refused. Nil: always 0.
	Incarnation func() uint64
	// Admits says whether a node may call or stream: the members of a formed
	// cluster, anybody with the cluster's name before. It is asked for every
	// connection and every call.
	Admits func(node string) bool
	// WasMember reports whether a node that is not admitted may still make calls, to learn of its
	// removal. Handle decides which calls. Nil: none may.
	WasMember func(node string) bool
	// Handle answers calls. Nil: calls are refused.
	Handle Handler
	// TLS enables mutual TLS. Nil: plain TCP.
	TLS *TLS
	// Dial replaces TCP in tests, together with Listener. May be nil.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	Log  *slog.Logger

	timeouts *timeouts // shorter in tests
}

// timeouts bound how long a port waits for the other side.
type timeouts struct {
	header time.Duration // for handshake, header and answer, from the first to the last byte
	frame  time.Duration // the same for a frame
	idle   time.Duration // until an unused connection is closed
}

// defaultTimeouts apply outside tests. The serving side waits twice the idle timeout, so that it never
// closes a connection under a new request.
var defaultTimeouts = timeouts{header: 5 * time.Second, frame: 30 * time.Second, idle: 30 * time.Second}

func (o *Options) validate() (err error) {
	for _, name := range []string{o.Cluster, o.Node} {
		if name == "" || len(name) > maxName || !isPrintable(name) {
			err = errors.Join(err, fmt.Errorf("name %q: want 1 to %d printable characters without spaces", name, maxName))
		}
	}
	if o.Resolve == nil || o.Admits == nil || o.Log == nil {
		err = errors.Join(err, errors.New("options Resolve, Admits and Log are required"))
	}
	return err
}

// Listen opens a port. It accepts calls at once, and a group's streams after [Port.Layer].
func Listen(o Options) (*Port, error) {
	if o.timeouts == nil {
		o.timeouts = &defaultTimeouts
	}
	if o.Dial == nil {
		o.Dial = dialTCP
	}
	p := &Port{opts: o, listener: o.Listener, layers: map[uint64]*Layer{}, callers: map[string]int{}}
	p.refusals = refusals{log: o.Log, counts: map[Reason]uint64{}, lines: map[logKey]*logLimit{}}
	p.pools.byTarget = map[target]*pool{}
	err := o.validate()
	if err == nil && o.TLS != nil {
		p.tls, err = openCredentialFiles(*o.TLS, o.Cluster, o.Node, o.Log)
	}
	if err == nil && p.listener == nil {
		p.listener, err = net.Listen("tcp", o.Address)
	}
	if err != nil {
		return nil, fmt.Errorf("peer port %s: %w", o.Address, err)
	}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.wg.Go(p.acceptConns)
	return p, nil
}

// Addr is the address listened on.
func (p *Port) Addr() net.Addr { return p.listener.Addr() }

// Close aborts pending connections and calls in both directions, cancels the handlers and
// waits for them. Groups close their own streams.
func (p *Port) Close() error {
	p.mu.Lock()
	closed := p.ctx.Err() != nil
	p.cancel()
	p.mu.Unlock()
	var err error
	if !closed {
		err = p.listener.Close()
	}
	p.pending.close()
	p.pools.close()
	p.wg.Wait()
	return err
}

// Stats are a port's counters since it was opened.
type Stats struct {
	Streams int               // open streams of all groups, now
	Calls   uint64            // made by this node, whatever became of them
	Answers uint64            // to calls of other nodes
	Refused map[Reason]uint64 // refused connections
}

// Stats returns the counters.
func (p *Port) Stats() Stats {
	p.refusals.mu.Lock()
	defer p.refusals.mu.Unlock()
	return Stats{Streams: int(p.streams.Load()), Calls: p.calls.Load(), Answers: p.answers.Load(),
		Refused: maps.Clone(p.refusals.counts)}
}

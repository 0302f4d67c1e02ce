package faultproxy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// greetTimeout is how long a caller may take to say who it is.
const greetTimeout = 10 * time.Second

// Gate is one address for several callers of one target, each with a network of
// its own: a node can be cut off from one peer and not from the other, though both
// were told the same address. Who calls is read from what they say first, so that
// nothing need be known of their ports and processes; it goes on to the target
// like all else.
type Gate struct {
	listener net.Listener
	caller   func(greeting io.Reader) (string, error)
	ways     map[string]*Proxy
	done     sync.WaitGroup

	mu        sync.Mutex            // guards strangers
	strangers map[net.Conn]struct{} // have not said who they are; nil: closed
}

// ListenGate opens a gate to a target for callers with names. caller reads one's
// name from the beginning of a connection.
func ListenGate(target string, seed uint64, callers []string, caller func(greeting io.Reader) (string, error)) (*Gate, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	g := &Gate{listener: l, caller: caller, ways: map[string]*Proxy{}, strangers: map[net.Conn]struct{}{}}
	for i, name := range callers {
		g.ways[name] = newProxy(target, seed+uint64(i)<<32)
	}
	g.done.Go(g.accept)
	return g, nil
}

// Addr is where to dial in place of the target.
func (g *Gate) Addr() string { return g.listener.Addr().String() }

// From is the way of one caller to the target, nil if there is no such caller.
func (g *Gate) From(caller string) *Proxy { return g.ways[caller] }

// Close ends everything and waits.
func (g *Gate) Close() error {
	err := g.listener.Close()
	g.mu.Lock()
	for c := range g.strangers {
		c.Close()
	}
	g.strangers = nil
	g.mu.Unlock()
	g.done.Wait()
	for _, p := range g.ways {
		err = errors.Join(err, p.Close())
	}
	return err
}

func (g *Gate) accept() {
	for {
		c, err := g.listener.Accept()
		if err != nil {
			return // closed
		}
		g.mu.Lock()
		closed := g.strangers == nil
		if !closed {
			g.strangers[c] = struct{}{}
		}
		g.mu.Unlock()
		if closed {
			c.Close()
			return
		}
		g.done.Go(func() { g.sort(c.(*net.TCPConn)) })
	}
}

// sort sends a connection on its caller's way; who says no name is hung up on.
func (g *Gate) sort(c *net.TCPConn) {
	near, way, err := g.greeted(c)
	g.mu.Lock()
	delete(g.strangers, c)
	g.mu.Unlock()
	if err != nil {
		c.Close()
		return
	}
	way.take(near)
}

func (g *Gate) greeted(c *net.TCPConn) (net.Conn, *Proxy, error) {
	if err := c.SetReadDeadline(time.Now().Add(greetTimeout)); err != nil {
		return nil, nil, err
	}
	var said bytes.Buffer
	name, err := g.caller(io.TeeReader(c, &said))
	if err != nil {
		return nil, nil, err
	}
	way := g.ways[name]
	if way == nil {
		return nil, nil, fmt.Errorf("caller %q has no way", name)
	}
	return &greeted{c, io.MultiReader(&said, c)}, way, c.SetReadDeadline(time.Time{})
}

// greeted is a connection whose beginning was read already.
type greeted struct {
	*net.TCPConn
	all io.Reader
}

// Read implements net.Conn.
func (g *greeted) Read(b []byte) (int, error) { return g.all.Read(b) }

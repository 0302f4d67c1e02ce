// Package heldport keeps ports of this machine for processes that tests start,
// kill and start again, and that others must find at the same address.
//
// A port that was free a moment ago may be given to anyone who asks for any port:
// another test's listener, or a client's end of a connection. A held one is bound
// by a socket that does not listen. On Linux whoever names the port can listen
// there all the same, the system gives it to nobody else, and as long as nobody
// listens connections to it are refused.
//
// It owns no goroutine. Start at [Take], or [Hold] outside tests.
package heldport

import (
	"net"
	"strconv"
	"testing"
)

// Port is a port of 127.0.0.1, held until Release.
type Port struct {
	Number int
	socket int
}

// Addr is the port's address, host:port.
func (p *Port) Addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(p.Number)) }

// Take holds a port until the test has ended, and what it started after this.
func Take(t testing.TB) *Port {
	t.Helper()
	p, err := Hold()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Release(); err != nil {
			t.Error(err)
		}
	})
	return p
}

//go:build !linux

package heldport

import "net"

// Hold finds a port that is free now: only Linux lets one socket hold what
// another listens on.
func Hold() (*Port, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	return &Port{Number: l.Addr().(*net.TCPAddr).Port}, l.Close()
}

// Release does nothing.
func (p *Port) Release() error { return nil }

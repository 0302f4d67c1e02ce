package apachekafka

import (
	"net"
	"strconv"

	"anabranch.dev/internal/testing/heldport"
)

// host is the only interface that is listened on.
const host = "127.0.0.1"

func address(port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// assignPorts gives every broker a port for each listener, which is kept for it
// while it is down.
func (c *Cluster) assignPorts() error {
	listeners := append(c.cfg.listeners(), controller)
	for i, b := range c.brokers {
		b.ports = map[Listener]int{}
		for _, l := range listeners {
			if l == Plain && c.cfg.Port != 0 {
				continue
			}
			p, err := heldport.Hold()
			if err != nil {
				return err
			}
			c.held = append(c.held, p)
			b.ports[l] = p.Number
		}
		if c.cfg.Port == 0 {
			continue
		}
		b.ports[Plain] = c.cfg.Port + i
		l, err := net.Listen("tcp", address(b.ports[Plain]))
		if err != nil {
			return err // it names the address
		}
		if err := l.Close(); err != nil {
			return err
		}
	}
	return nil
}

package node

import (
	"context"
	"fmt"
	"net"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/faultproxy"
)

// TestAdvertise has nodes listen where nobody reaches them: the others come by a
// proxy, whose address a node can't dial itself, as behind many a NAT. One is told
// another address at its restart, and is found there.
func TestAdvertise(t *testing.T) {
	var join []string
	var proxies []*faultproxy.Proxy
	front := func(peer string) string {
		p, err := faultproxy.Listen(peer, 1)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := p.Close(); err != nil {
				t.Error(err)
			}
		})
		proxies = append(proxies, p)
		return p.Addr()
	}
	r := newRig(t, 3, func(_ int, cfg *Config) {
		cfg.Advertise = front(cfg.Peer)
		join = append(join, cfg.Advertise)
	})
	for i := range r.cfgs {
		cfg := &r.cfgs[i]
		cfg.Join = slices.Clone(join)
		cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			if address == cfg.Advertise || !slices.ContainsFunc(proxies, func(p *faultproxy.Proxy) bool { return p.Addr() == address }) {
				t.Errorf("node %d dials %s", i+1, address)
			}
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	}
	other := front(r.cfgs[2].Peer)
	r.startAll()
	if err := r.nodes[0].Init(patient(t)); err != nil {
		t.Fatal(err)
	}
	r.ready()
	produce(t, r.broker.Addr(), lines(0, 30)...)
	r.expect("a", 30)

	r.stop(2)
	r.cfgs[2].Advertise, r.cfgs[2].Join[2] = other, other
	r.start(2)
	r.ready()
	for i := range 2 {
		eventually(t, fmt.Sprintf("n%d knows the new address of n3", i+1), func() bool {
			id := r.nodes[i].dir.Identity()
			return id.FindMember("n3").Peer == r.cfgs[2].Advertise
		})
	}
	produce(t, r.broker.Addr(), lines(30, 60)...)
	r.expect("a", 60)
}

// Nodes that come back under other addresses find each other.
func TestAddressesChange(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 30)...)
	r.expect("a", 30)
	fresh := newRig(t, 3, nil) // for its free ports
	for i := range r.nodes {
		r.stop(i)
		r.cfgs[i].Peer, r.cfgs[i].Join, r.cfgs[i].HTTP = fresh.cfgs[i].Peer, fresh.cfgs[i].Join, fmt.Sprint("moved-", i+1)
	}
	r.startAll()
	r.ready()
	produce(t, r.broker.Addr(), lines(30, 60)...)
	r.expect("a", 60)
	// One that moves alone is known by what it says.
	fresh = newRig(t, 1, nil)
	r.stop(0)
	r.cfgs[0].Peer, r.cfgs[0].Join = fresh.cfgs[0].Peer, nil
	r.start(0)
	r.ready()
	eventually(t, "the new address of n1 is known", func() bool {
		id := r.nodes[1].dir.Identity()
		return id.FindMember("n1").Peer == r.cfgs[0].Peer && id.FindMember("n1").HTTP == "moved-1"
	})
	produce(t, r.broker.Addr(), lines(60, 90)...)
	r.expect("a", 90)
}

package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
)

// discovery is the result of calling one join address.
type discovery struct {
	address string
	hello   *roster.Hello
	err     error
}

// discoverNodes says hello to all join addresses in parallel.
func (pr *Prober) discoverNodes(ctx context.Context) []discovery {
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	all := make([]discovery, len(pr.cfg.Join))
	var wg sync.WaitGroup
	for i, address := range pr.cfg.Join {
		all[i].address = address
		if address == pr.cfg.Advertise {
			all[i].hello = pr.buildHello() // the advertised address may be unreachable from inside
			continue
		}
		wg.Go(func() {
			all[i].hello, all[i].err = rpc.CallAddress[roster.Hello](ctx, pr.transport, address, rpc.CallHello, pr.buildHello())
			if all[i].err == nil && all[i].hello.Instance == pr.instance {
				pr.ownAddress.Store(&address)
			}
		})
	}
	wg.Wait()
	pr.discovered.Store(true)
	return all
}

// fetchFullHello repeats the hello to a discovered node, with the fields that the first feature level lacks.
// If either build knows none of them, it returns the first answer.
func (pr *Prober) fetchFullHello(ctx context.Context, f discovery) (*roster.Hello, error) {
	switch {
	case f.hello.Instance == pr.instance:
		return pr.buildHello(), nil
	case min(f.hello.Knows, pr.cfg.MaxLevel) < feature.ReplicaLayout:
		return f.hello, nil
	}
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	h, err := rpc.CallAddressAt[roster.Hello](ctx, pr.transport, f.address, feature.ReplicaLayout, rpc.CallHello, pr.buildHello())
	if err == nil && h.Instance != f.hello.Instance {
		err = fmt.Errorf("node %s has restarted", f.hello.Node)
	}
	return h, err
}

// RefreshAddresses looks for silent members at the join addresses: all nodes may have moved at
// once.
func (pr *Prober) RefreshAddresses(ctx context.Context) error {
	if !pr.discovered.Load() {
		pr.discoverNodes(ctx) // to learn this node's own address
	}
	id := pr.dir.Identity()
	lost := false
	for _, m := range id.Members {
		v := pr.peers.ViewOf(m.ID)
		lost = lost || m.ID != pr.cfg.ID && v != nil && !v.IsFresh() // nil: not asked yet
	}
	if !lost {
		return nil
	}
	for _, f := range pr.discoverNodes(ctx) {
		if f.hello == nil || f.hello.ClusterID != id.ClusterID || f.hello.Instance == pr.instance {
			continue
		}
		if f.hello.Peer == "" {
			f.hello.Peer = f.address
		}
		if err := pr.peers.UpdateAddresses(f.hello); err != nil {
			return err
		}
	}
	return nil
}

// DescribeCandidates lists the nodes at the join addresses, before a cluster is formed.
func (pr *Prober) DescribeCandidates(ctx context.Context) (list []connectors.NodeStatus) {
	for _, f := range pr.discoverNodes(ctx) {
		if f.err != nil {
			list = append(list, connectors.NodeStatus{Peer: f.address, Unreachable: f.err.Error()})
			continue
		}
		list = append(list, connectors.NodeStatus{Node: f.hello.Node, Peer: f.address, HTTP: f.hello.HTTP, Version: f.hello.Version, NotReady: roster.WaitingForInit})
	}
	slices.SortFunc(list, func(a, b connectors.NodeStatus) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Peer, b.Peer))
	})
	return list
}

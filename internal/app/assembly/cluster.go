package assembly

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/peer"
	"anabranch.dev/topology"
)

// Cluster is several nodes in one process, with Raft over loopback ports, for dev,
// benchmarks and tests.
type Cluster struct {
	Nodes []*Node // n1, n2, …
}

// OpenCluster opens n nodes, each with a plan of its own from buildPlan. configure completes
// each node's configuration, and must set Dir and Key.
func OpenCluster(n int, buildPlan func() (*topology.Plan, error), configure func(i int, cfg *Config)) (*Cluster, error) {
	c := &Cluster{}
	if err := c.openNodes(n, buildPlan, configure); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) openNodes(n int, buildPlan func() (*topology.Plan, error), configure func(i int, cfg *Config)) error {
	plans := make([]*topology.Plan, n)
	for i := range plans {
		var err error
		if plans[i], err = buildPlan(); err != nil {
			return err
		}
	}
	var listeners []net.Listener
	var join []string
	if n > 1 { // a single node needs no address in advance
		var err error
		if listeners, join, err = listenPeers(n); err != nil {
			return err
		}
	}
	for i := range n {
		cfg := Config{ID: fmt.Sprintf("n%d", i+1), Plan: plans[i], Join: join}
		if n > 1 {
			cfg.Listener, cfg.Peer = listeners[i], join[i]
		}
		configure(i, &cfg)
		opened, err := Open(cfg)
		if err != nil {
			return errors.Join(err, closeListeners(listeners[min(i, len(listeners)):]))
		}
		c.Nodes = append(c.Nodes, opened)
	}
	return nil
}

// closeListeners ignores listeners that a node has already closed.
func closeListeners(list []net.Listener) error {
	var faults []error
	for _, l := range list {
		if err := l.Close(); !errors.Is(err, net.ErrClosed) {
			faults = append(faults, err)
		}
	}
	return errors.Join(faults...)
}

// listenPeers listens on n free ports.
func listenPeers(n int) (listeners []net.Listener, addresses []string, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, nil, errors.Join(fmt.Errorf("peer port: %w", err), closeListeners(listeners))
		}
		listeners, addresses = append(listeners, l), append(addresses, l.Addr().String())
	}
	return listeners, addresses, nil
}

// Run serves until ctx ends, and forms the cluster if it is new. If one node fails, all
// stop and its error is returned.
func (c *Cluster) Run(ctx context.Context) error {
	nodes, ctx := errgroup.WithContext(ctx)
	for _, n := range c.Nodes {
		nodes.Go(func() error { return n.Run(ctx) })
	}
	if len(c.Nodes) > 1 { // a single node forms its cluster itself
		nodes.Go(func() error { return c.initCluster(ctx) })
	}
	return nodes.Wait()
}

const initRetryInterval = 50 * time.Millisecond

// initCluster retries until the nodes can reach each other.
func (c *Cluster) initCluster(ctx context.Context) error {
	retry := time.NewTicker(initRetryInterval)
	defer retry.Stop()
	for {
		err := c.Nodes[0].Init(ctx)
		switch {
		case err == nil || ctx.Err() != nil:
			return nil
		case !errors.Is(err, connectors.ErrUnavailable) && !errors.Is(err, peer.ErrUnreachable):
			return fmt.Errorf("create cluster: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-retry.C:
		}
	}
}

// Ready waits until every node is ready, or ctx ends.
func (c *Cluster) Ready(ctx context.Context) error {
	for _, n := range c.Nodes {
		if err := n.Ready(ctx); err != nil {
			return fmt.Errorf("node %s: %w", n.ID, err)
		}
	}
	return nil
}

// Leader returns the node that leads a group, or nil.
func (c *Cluster) Leader(group int) *Node {
	for _, n := range c.Nodes {
		if n.leadsGroup(group) {
			return n
		}
	}
	return nil
}

// statusTimeout bounds the wait for a node that is busy or stopping.
const statusTimeout = 5 * time.Second

func (n *Node) leadsGroup(group int) bool {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	s, err := n.Status(ctx)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(s.Groups, func(g connectors.GroupStatus) bool {
		return g.Group == group && g.Role == roleLeader
	})
}

// roleLeader is the role of a replica that leads, as Status names it.
const roleLeader = "leader"

// Close releases a cluster that was never run.
func (c *Cluster) Close() error {
	var faults []error
	for _, n := range c.Nodes {
		faults = append(faults, n.Close())
	}
	return errors.Join(faults...)
}

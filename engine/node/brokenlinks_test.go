package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

// network drops what the nodes of a rig write to each other, without an error or a reset.
type network struct {
	mu    sync.Mutex
	drops func(from int, to string, bytes int) bool // nil: nothing is dropped
}

func (n *network) setDrops(drops func(from int, to string, bytes int) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.drops = drops
}

func (n *network) connect(node int, cfg *Config) {
	cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return nil, err
		}
		return &lossyConn{Conn: conn, drops: func(bytes int) bool {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.drops != nil && n.drops(node, address, bytes)
		}}, nil
	}
}

// lossyConn delivers nothing after a dropped write, as TCP would.
type lossyConn struct {
	net.Conn
	drops   func(bytes int) bool
	isStuck atomic.Bool
}

func (c *lossyConn) Write(b []byte) (int, error) {
	if c.drops(len(b)) {
		c.isStuck.Store(true)
	}
	if c.isStuck.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// switchedProbe is a node's link to one broker.
type switchedProbe struct {
	isCut atomic.Bool
	pings atomic.Int64
}

func (*switchedProbe) ListBrokers(context.Context) ([]int32, error) { return []int32{1}, nil }
func (*switchedProbe) Close()                                       {}

func (p *switchedProbe) PingBroker(ctx context.Context, _ int32) error {
	p.pings.Add(1)
	if p.isCut.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

// trapLog returns a logger that calls a function for each line that matches a regular expression.
func trapLog(pattern string, spring func()) *slog.Logger {
	return slog.New(slog.NewTextHandler(logTrap{regexp.MustCompile(pattern), spring}, nil))
}

type logTrap struct {
	pattern *regexp.Regexp
	spring  func()
}

func (l logTrap) Write(line []byte) (int, error) {
	if l.pattern.Match(line) {
		l.spring()
	}
	return len(line), nil
}

func (r *rig) countLedGroups(node int) (led int) {
	for _, g := range r.nodes[node].replicas.All() {
		if g.Leading() {
			led++
		}
	}
	return led
}

func TestLeaderWithoutKafkaHandsOverAndGetsNothingBack(t *testing.T) {
	t.Parallel()
	var probes [3]switchedProbe
	var givenBack atomic.Int64 // Raft may elect the node after a stall, so its role would prove nothing
	r := startRig(t, func(i int, cfg *Config) {
		cfg.Groups, cfg.BalanceEvery = 3, 100*time.Millisecond
		cfg.NewBrokerProbe = func() (BrokerProbe, error) { return &probes[i], nil }
		cfg.Log = trapLog(`to balance the groups.* to=n1\b`, func() { givenBack.Add(1) })
	})
	r.spread(3)
	probes[0].isCut.Store(true)
	r.nodes[0].awaitAlarm("kafka_link_broken", true)
	eventually(t, "other leaders", func() bool { return r.countLedGroups(1)+r.countLedGroups(2) == 3 })
	// The balancers of the other nodes run about once for every two pings.
	pings, before := probes[1].pings.Load(), givenBack.Load()
	eventually(t, "several rounds of the balancers", func() bool { return probes[1].pings.Load() > pings+6 })
	if givenBack.Load() > before {
		t.Error("node 1 was given a group, although it does not reach Kafka")
	}
	r.nodes[1].awaitAlarm("", true)
	probes[0].isCut.Store(false)
	r.nodes[0].awaitAlarm("", true)
}

func TestLeadersThatAreCutApartHandOverToTheThirdNode(t *testing.T) {
	t.Parallel()
	var links network
	r := startRig(t, func(i int, cfg *Config) {
		cfg.Groups, cfg.BalanceEvery = 3, 100*time.Millisecond
		links.connect(i, cfg)
	})
	r.spread(3)
	links.setDrops(func(from int, to string, _ int) bool {
		return from == 0 && to == r.cfgs[1].Peer || from == 1 && to == r.cfgs[0].Peer
	})
	const events = 30
	var lines [][]byte
	for i := range events {
		lines = append(lines, countertest.Line(fmt.Sprint("k", i), "a", 1))
	}
	eventually(t, "node 3 leads all groups", func() bool { return r.countLedGroups(2) == 3 })
	produce(t, r.broker.Addr(), lines...)
	r.expect("a", events)
}

// A leader whose large writes are lost still has a majority for its heartbeats.
func TestLeaderWithWrongMTUIsReplaced(t *testing.T) {
	t.Parallel()
	var links network
	r := startRig(t, links.connect)
	leader := r.leader()
	// The limit lets the link probes pass, so only the blocked entry can reveal the fault.
	links.setDrops(func(from int, _ string, bytes int) bool { return from == leader && bytes > 3000 })
	longID, events := strings.Repeat("x", 200), 0
	// The leader may happen to read a burst in small pieces.
	eventually(t, "another leader", func() bool {
		var lines [][]byte
		for range 100 {
			lines, events = append(lines, countertest.Line(fmt.Sprint(longID, events), "a", 1)), events+1
		}
		produce(t, r.broker.Addr(), lines...)
		expectOnce(t, r.broker.Addr(), "a", events)
		return r.leader() != leader
	})
}

func TestForwardedRequestsLeaveADeadLeader(t *testing.T) {
	t.Parallel()
	var links network
	r := startRig(t, links.connect)
	leader, follower := r.leader(), r.follower()
	r.submit(follower, "before", "a")
	links.setDrops(func(from int, to string, _ int) bool { return from == leader || to == r.cfgs[leader].Peer })
	submitted := make(chan error)
	go func() {
		_, err := r.nodes[follower].Submit(patient(t), countertest.Event("during", "b", 1), false)
		submitted <- err
	}()
	if sum := r.sum(follower, "a", connectors.Linearizable); sum != 1 {
		t.Errorf("sum = %d; want 1", sum)
	}
	// An event that was sent on an open connection may have arrived. One that was not sent goes to the new leader.
	if err := <-submitted; err != nil && (!errors.Is(err, connectors.ErrUnknown) || errors.Is(err, context.DeadlineExceeded)) {
		t.Errorf("Submit = %v; want success, or an unknown outcome before the deadline", err)
	}
}

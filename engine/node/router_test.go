package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

// The connection to the leader breaks after a question: it is asked again, as nothing was
// done.
func TestQuestionIsAskedAgain(t *testing.T) {
	t.Parallel()
	var cut atomic.Bool
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			return &breaking{conn, &cut}, err
		}
	})
	n := r.nodes[r.follower()]
	reply, err := n.Submit(patient(t), countertest.Event("x", "a", 1), true)
	if err != nil {
		t.Fatal(err)
	}
	cut.Store(true)
	if _, key, err := n.FindDecision(patient(t), reply.Decision); err != nil || key != "a" {
		t.Errorf("FindDecision = %s, %v; want a", key, err)
	}
	if cut.Load() {
		t.Error("no connection broke")
	}
}

// breaking is a connection that breaks behind the next question for a decision.
type breaking struct {
	net.Conn
	cut *atomic.Bool
}

func (c *breaking) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if bytes.Contains(b, []byte("find_decision")) && c.cut.CompareAndSwap(true, false) {
		err = errors.Join(err, c.Close())
	}
	return n, err
}

// A request that comes during an election waits for its end.
func TestRequestsWaitForALeader(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	leader := r.leader()
	follower := r.follower()
	n := r.nodes[leader]
	r.nodes[leader] = nil
	n.stop()
	for i := range 50 {
		r.submit(follower, fmt.Sprint(i), "a")
	}
	// What was acknowledged by the new leader is seen by the next question,
	// whomever it asks.
	for i := range r.nodes {
		if r.nodes[i] != nil {
			if sum := r.sum(i, "a", connectors.Linearizable); sum != 50 {
				t.Errorf("node %d: sum right after the takeover = %d; want 50", i+1, sum)
			}
		}
	}
	n.mustEnd()
	expectOnce(t, r.broker.Addr(), "a", 50)
	// With two of three away there is nobody to wait for.
	r.stop(r.follower())
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	last := r.nodes[follower]
	if last == nil {
		last = r.nodes[3-leader-follower]
	}
	eventually(t, "no leader", func() bool { return last.router.LeaderOf(0) == "" })
	if _, err := last.Submit(ctx, countertest.Event("late", "a", 1), false); !errors.Is(err, connectors.ErrUnavailable) && !errors.Is(err, connectors.ErrUnknown) {
		t.Errorf("Submit without a quorum = %v; want %v", err, connectors.ErrUnavailable)
	}
}

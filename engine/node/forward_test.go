package node

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"anabranch.dev/internal/testing/tally"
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
	reply, err := n.Submit(patient(t), tally.Event("x", "a", 1), true)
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
	if bytes.Contains(b, []byte(callFindDecision)) && c.cut.CompareAndSwap(true, false) {
		err = errors.Join(err, c.Close())
	}
	return n, err
}

package group

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// rpcTimeout is how long another replica may take to answer.
const rpcTimeout = 5 * time.Second

// transport is Raft's own for votes, heartbeats, snapshots and for finding where two logs
// match. From there on entries go through a [pipeline].
type transport struct {
	*raft.NetworkTransport
	g         *Group
	rpcs      chan raft.RPC // of both kinds of streams
	refused   chan struct{} // a follower could not use a snapshot
	confirmed confirmations
	serving   sync.WaitGroup

	mu        sync.Mutex    // guards what follows
	pipelines []*pipeline   // ordered by follower; replaced, never written to
	lagging   chan struct{} // closed and replaced when a replica with a shorter log stands for election
}

// startTransport serves the group's streams until Close.
func (g *Group) startTransport(logger hclog.Logger) *transport {
	t := &transport{g: g, rpcs: make(chan raft.RPC), refused: make(chan struct{}, 1), lagging: make(chan struct{}),
		NetworkTransport: raft.NewNetworkTransportWithLogger(g.streams, 3, rpcTimeout, logger)}
	t.serving.Go(t.forwardRPCs)
	t.serving.Go(t.acceptAppends)
	return t
}

// Close implements raft.WithClose. It cuts the streams.
func (t *transport) Close() error {
	defer t.serving.Wait()
	return t.NetworkTransport.Close()
}

// Consumer implements raft.Transport.
func (t *transport) Consumer() <-chan raft.RPC { return t.rpcs }

// dispatchRPC hands a request to Raft, unless the streams are cut.
func (t *transport) dispatchRPC(rpc raft.RPC) {
	select {
	case t.rpcs <- rpc:
	case <-t.g.streams.cut:
		rpc.Respond(nil, errStreamsClosed)
	}
}

func (t *transport) forwardRPCs() {
	for {
		select {
		case <-t.g.streams.cut:
			return
		case rpc := <-t.NetworkTransport.Consumer():
			if q, ok := rpc.Command.(*raft.RequestPreVoteRequest); ok && q.LastLogIndex < t.g.records.last.Load() {
				t.mu.Lock()
				close(t.lagging)
				t.lagging = make(chan struct{})
				t.mu.Unlock()
			}
			t.dispatchRPC(rpc)
		}
	}
}

func (t *transport) acceptAppends() {
	for {
		c, err := t.g.streams.layer.AcceptAppends()
		if err == nil {
			c, err = t.g.streams.add(c, "")
		}
		if err != nil { // both fail only once they are closed
			return
		}
		t.serving.Go(func() {
			defer c.Close()
			if err := t.serveAppends(newAppendConn(c)); !errors.Is(err, io.EOF) && !closedByUs(err) {
				t.g.cfg.Log.Warn("stream from the leader broke", "group", t.g.cfg.Core.Group, "err", err)
			}
		})
	}
}

// serveAppends is the follower's end of a pipeline.
func (t *transport) serveAppends(c *appendConn) error {
	responses := make(chan raft.RPCResponse, 1)
	for {
		q, err := c.readRequest()
		if err != nil {
			return err
		}
		t.dispatchRPC(raft.RPC{Command: q, RespChan: responses})
		a := <-responses
		if a.Error != nil {
			return a.Error
		}
		if err := c.writeResponse(a.Response.(*raft.AppendEntriesResponse)); err != nil {
			return err
		}
	}
}

func (t *transport) listPipelines() []*pipeline {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.pipelines
}

// sortByLog puts the followers first that were sent the most: only they can be elected.
func (t *transport) sortByLog(servers []raft.Server) []raft.Server {
	sent := map[raft.ServerID]uint64{}
	for _, p := range t.listPipelines() {
		sent[p.follower] = max(sent[p.follower], p.sent.Load())
	}
	slices.SortStableFunc(servers, func(a, b raft.Server) int { return cmp.Compare(sent[b.ID], sent[a.ID]) })
	return servers
}

// RequestPreVote implements raft.WithPreVote. The first to miss a silent leader is refused
// by those who don't miss it yet. If the next one has a shorter log, as a spare follower
// has, it is refused too, and both would wait for another election timeout. So a refusal
// is held back, and the question repeated as soon as such a replica stands.
func (t *transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	electionOver := time.After(2 * t.g.cfg.Timeout)
	for {
		t.mu.Lock()
		lagging := t.lagging
		t.mu.Unlock()
		if err := t.NetworkTransport.RequestPreVote(id, to, q, a); err != nil || a.Granted || a.Term > q.Term {
			return err
		}
		select {
		case <-lagging:
			time.Sleep(time.Duration(t.g.rankAmongVoters("")) * probeEvery) // or two that repeat it split the vote
			if t.g.records.last.Load() > q.LastLogIndex {
				return nil // a leader has been found since
			}
		case <-electionOver:
			return nil
		case <-t.g.streams.cut:
			return nil
		}
	}
}

package group

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// transport is Raft's network. It uses Raft's own transport for votes, heartbeats,
// snapshots and for finding where two logs match; from there on entries go through a
// [pipeline]. It owns two goroutines and one per incoming pipeline; Close waits for them.
type transport struct {
	*raft.NetworkTransport
	cfg       *Config
	streams   *streams
	members   *configuration
	overlap   followerLog
	lastIndex func() uint64           // of this replica's log
	level     func() uint64           // feature level in force
	rank      func(except string) int // see [consensus.electionRank]

	standsAgainstLeader func() bool // see [consensus.standsAgainstLeader]

	rpcs          chan raft.RPC // of both kinds of streams
	installFailed chan struct{} // signalled when a follower could not install a snapshot
	confirmations confirmations
	copying       atomic.Pointer[snapshotCopy]   // the latest that was slowed down
	incoming      atomic.Pointer[incomingAppend] // the latest that Raft was handed, until it has responded
	followerReads atomic.Uint64                  // see [Group.ReadStateIndex]
	serving       sync.WaitGroup

	mu        sync.Mutex    // guards what follows
	pipelines []*pipeline   // ordered by follower; replaced, never written to
	lagging   chan struct{} // closed and replaced when a replica with a shorter log stands for election
}

// followerLog is an [overlap].
type followerLog interface {
	trimRequest(q *raft.AppendEntriesRequest)
	hasEntry(index, term uint64) bool
}

// rpcTimeout is how long another replica may take to answer.
const rpcTimeout = 5 * time.Second

// startServing serves the streams until Close.
func (t *transport) startServing(logger hclog.Logger) {
	t.rpcs, t.installFailed, t.lagging = make(chan raft.RPC), make(chan struct{}, 1), make(chan struct{})
	t.NetworkTransport = raft.NewNetworkTransportWithLogger(t.streams, 3, rpcTimeout, logger)
	t.serving.Go(t.forwardRPCs)
	t.serving.Go(t.acceptAppends)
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
	case <-t.streams.cut:
		rpc.Respond(nil, errStreamsClosed)
	}
}

func (t *transport) forwardRPCs() {
	for {
		select {
		case <-t.streams.cut:
			return
		case rpc := <-t.NetworkTransport.Consumer():
			switch q := rpc.Command.(type) {
			case *raft.RequestPreVoteRequest:
				t.noteLaggingCandidate(q)
				t.forgetFormerLeader()
			case *raft.AppendEntriesRequest:
				t.overlap.trimRequest(q)
			case *raft.InstallSnapshotRequest:
				if t.overlap.hasEntry(q.LastLogIndex, q.LastLogTerm) {
					t.serving.Go(func() { t.skipSnapshot(rpc, q) })
					continue
				}
			}
			t.dispatchRPC(rpc)
		}
	}
}

// noteLaggingCandidate wakes the requests that [transport.RequestPreVote] holds back, if q's sender has a shorter log.
func (t *transport) noteLaggingCandidate(q *raft.RequestPreVoteRequest) {
	if q.LastLogIndex >= t.lastIndex() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.lagging)
	t.lagging = make(chan struct{})
}

// forgetFormerLeader lets a candidate vote again. A replica that was asked to stand remembers the leader
// if a heartbeat still arrives, which is likely while a slow disk stores the new term. For as long as it
// stays a candidate, it then refuses all others because it "has a leader". If that leader has stopped and the
// candidate cannot win, the group would never get another. Being asked to stand once more clears that memory.
func (t *transport) forgetFormerLeader() {
	if !t.standsAgainstLeader() {
		return
	}
	select {
	case t.rpcs <- raft.RPC{Command: newElectionRequest(t.cfg.Replica), RespChan: make(chan raft.RPCResponse, 1)}:
	default: // Raft is busy. Later the request might depose a new leader, so it is left to the next pre-vote.
	}
}

func (t *transport) acceptAppends() {
	for {
		c, err := t.streams.layer.AcceptAppends()
		if err == nil {
			c, err = t.streams.trackConn(c, "")
		}
		if err != nil { // both fail only once they are closed
			return
		}
		t.serving.Go(func() {
			defer c.Close()
			if err := t.serveAppends(newAppendConn(c)); !errors.Is(err, io.EOF) && !isClosedError(err) {
				t.cfg.Log.Warn("stream from the leader broke", "err", err)
			}
		})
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

// RequestPreVote implements raft.WithPreVote. The first replica to time out on a silent
// leader is refused by those that have not timed out yet. If the next has a shorter log,
// as a spare follower does, it is refused too, and both would wait for another election
// timeout. So a refusal is held back, and the request is repeated as soon as such a
// replica stands.
func (t *transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	electionOver := time.After(2 * t.cfg.Timeout)
	for {
		t.mu.Lock()
		lagging := t.lagging
		t.mu.Unlock()
		if err := t.NetworkTransport.RequestPreVote(id, to, q, a); err != nil || a.Granted || a.Term > q.Term {
			return err
		}
		select {
		case <-lagging:
			time.Sleep(time.Duration(t.rank("")) * probeEvery) // or two that repeat it split the vote
			if t.lastIndex() > q.LastLogIndex {
				return nil // a leader has been found since
			}
		case <-electionOver:
			return nil
		case <-t.streams.cut:
			return nil
		}
	}
}

// AppendEntries implements raft.Transport: heartbeats come this way.
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	round := t.confirmations.currentRound()
	err := t.NetworkTransport.AppendEntries(id, to, q, a)
	if err == nil && a.Term == q.Term {
		t.confirmations.recordResponse(id, q.Term, round)
	}
	return err
}

// InstallSnapshot implements raft.Transport.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.NetworkTransport.InstallSnapshot(id, to, req, resp, t.limitCopy(string(id), req.Size, data))
	if err != nil {
		notify(t.installFailed)
	}
	return err
}

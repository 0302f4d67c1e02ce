package group

import (
	"log/slog"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"anabranch.dev/internal/lib/feature"
)

// startTransports connects three transports. The test plays Raft's part.
func startTransports(t *testing.T, lastIndexes [3]uint64) (all [3]*transport) {
	c := &trio{t: t, addrs: map[string]string{}}
	for i := range all {
		port := c.listen(i)
		layer, err := port.Layer(0, firstVoters[i])
		if err != nil {
			t.Fatal(err)
		}
		all[i] = &transport{
			cfg: &Config{Replica: firstVoters[i], Timeout: longest, Log: slog.New(slog.DiscardHandler)}, streams: newStreams(layer), members: &configuration{},
			lastIndex: func() uint64 { return lastIndexes[i] }, level: func() uint64 { return feature.AppendStreams }, rank: func(string) int { return 0 },
			standsAgainstLeader: func() bool { return false }, overlap: noOverlap{},
		}
		all[i].members.setIfNewer(1, initialConfiguration(firstVoters))
		all[i].startServing(hclog.NewNullLogger())
		t.Cleanup(func() { all[i].Close(); port.Close() })
	}
	return all
}

// noOverlap is a follower that has none of the entries that it is sent.
type noOverlap struct{}

func (noOverlap) trimRequest(*raft.AppendEntriesRequest) {}
func (noOverlap) hasEntry(_, _ uint64) bool              { return false }

// answerRPC responds to the next request and returns it.
func answerRPC(t *testing.T, at *transport, response any) any {
	t.Helper()
	select {
	case rpc := <-at.Consumer():
		rpc.Respond(response, nil)
		return rpc.Command
	case <-time.After(longest):
		t.Fatal("no request came")
		return nil
	}
}

// appendRequest has the entries from one index through another.
func appendRequest(term, from, through uint64) *raft.AppendEntriesRequest {
	id := []byte(firstVoters[0])
	q := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: id, Addr: id},
		Term: term, PrevLogEntry: from - 1, PrevLogTerm: term, LeaderCommitIndex: 3}
	for i := from; i <= through; i++ {
		q.Entries = append(q.Entries, &raft.Log{Index: i, Term: term, Type: raft.LogBarrier, Data: []byte("data"), Extensions: []byte{byte(i)}})
	}
	return q
}

func TestPreVoteIsRepeatedWhenAShorterLogStands(t *testing.T) {
	all := startTransports(t, [3]uint64{1: 9})
	long, short := all[1], all[2]
	granted := make(chan bool, 2)
	stand := func(from, to *transport, last uint64) {
		var a raft.RequestPreVoteResponse
		err := from.RequestPreVote("", to.LocalAddr(), &raft.RequestPreVoteRequest{Term: 2, LastLogIndex: last}, &a)
		granted <- err == nil && a.Granted
	}
	go stand(long, short, 9)
	answerRPC(t, short, &raft.RequestPreVoteResponse{Term: 1})
	go stand(short, long, 8)
	answerRPC(t, long, &raft.RequestPreVoteResponse{Term: 2})
	answerRPC(t, short, &raft.RequestPreVoteResponse{Term: 2, Granted: true})
	if !<-granted {
		t.Error("the longer log is refused")
	}
}

// The candidate has the shorter log, so only its vote for the other survivor can give the group a leader.
func TestCandidateVotesAfterLateHeartbeatOfStoppedLeader(t *testing.T) {
	c := newTrio(t, nil)
	candidate := c.follower()
	if err := c.close(candidate.node); err != nil {
		t.Fatal(err)
	}
	c.add("missed by the candidate", "a")
	stopped := c.leader()
	survivor := c.members[3-candidate.node-stopped.node]
	c.stopAll()

	c.open(candidate.node)
	if err := candidate.AwaitStart(t.Context()); err != nil {
		t.Fatal(err)
	}
	deliver := func(command any) {
		response := make(chan raft.RPCResponse, 1)
		candidate.transport.dispatchRPC(raft.RPC{Command: command, RespChan: response})
		<-response
	}
	eventually(t, "a candidate that remembers the leader", func() bool {
		request := newElectionRequest(stopped.replica())
		deliver(request)
		deliver(&raft.AppendEntriesRequest{RPCHeader: request.RPCHeader, Term: candidate.raft.CurrentTerm()})
		return candidate.standsAgainstLeader()
	})

	c.open(survivor.node)
	if leader := c.leader(); leader != survivor {
		t.Errorf("%s leads; want %s, which has the longer log", leader.replica(), survivor.replica())
	}
	c.expectSame("a", 1)
}

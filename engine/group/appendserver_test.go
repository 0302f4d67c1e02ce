package group

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestOnlyStoredEntriesAreAcknowledgedEarly(t *testing.T) {
	all := startTransports(t, [3]uint64{})
	p, follower := openPipeline(t, all[0], all[1]), all[1]
	success := make(chan bool, 1)
	send := func(from, through uint64) (raft.RPC, []*raft.Log) {
		go func() {
			_, err := p.AppendEntries(appendRequest(2, from, through), new(raft.AppendEntriesResponse))
			success <- err == nil && (<-p.Consumer()).Response().Success
		}()
		rpc := <-follower.Consumer()
		return rpc, rpc.Command.(*raft.AppendEntriesRequest).Entries
	}

	rpc, entries := send(5, 6)
	follower.acknowledgeEarly(entries[1:]) // it had the first already
	if !<-success {
		t.Error("stored entries are not acknowledged before Raft responds")
	}
	rpc.Respond(&raft.AppendEntriesResponse{Term: 2, Success: true}, nil)

	// A second response to the first request would pass for this one's.
	rpc, entries = send(7, 8)
	follower.acknowledgeEarly(appendRequest(2, 7, 8).Entries) // another request's
	follower.acknowledgeEarly(entries[:1])
	rpc.Respond(&raft.AppendEntriesResponse{Term: 2}, nil)
	if <-success {
		t.Error("refused entries are acknowledged")
	}
}

package group

import (
	"io"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
)

// overlap handles a leader's requests for entries that this follower has already.
//
// A leader repeats entries when a response is late or lost. If the follower has compacted its log meanwhile,
// as it does after an erasure, Raft can't check the previous entry and refuses the request. The leader then
// steps back until it sends a snapshot, and Raft would replace a newer state and acknowledged entries with it.
type overlap struct {
	log       *logStore
	snapshots *raftlog.Snapshots
	applied   func() uint64 // the last entry that Raft has handed to the FSM
}

// lastShared returns the last applied entry, if a leader that has the given entry must have the same one.
// Otherwise it returns 0.
//
// Applied entries are committed, except for a seed: the survivors of a recovery may have different seeds, and
// all must take the leader's. A seed is a snapshot with its own configuration entry.
func (o *overlap) lastShared(index, term uint64) uint64 {
	applied := o.applied()
	snapshotIndex, snapshotTerm := o.snapshots.Newest()
	if applied > snapshotIndex || index == snapshotIndex && term == snapshotTerm {
		return applied
	}
	if configuredAt, _ := o.snapshots.Configuration(); configuredAt == snapshotIndex {
		return 0
	}
	return applied
}

// trimRequest removes from a request what Raft can't compare with the compacted log.
func (o *overlap) trimRequest(q *raft.AppendEntriesRequest) {
	if first := o.log.log.FirstKept(); first > 0 && first <= q.PrevLogEntry {
		return
	}
	if shared := o.lastShared(q.PrevLogEntry, q.PrevLogTerm); shared > 0 && q.PrevLogEntry <= shared {
		trimAppliedEntries(q, shared)
	}
}

// trimAppliedEntries also removes the check of the previous entry. The applied entries are committed,
// so every leader whose term Raft accepts has the same ones.
func trimAppliedEntries(q *raft.AppendEntriesRequest, applied uint64) {
	last, _ := lastEntry(q)
	q.LeaderCommitIndex = min(q.LeaderCommitIndex, last) // later entries of the follower are not checked
	for len(q.Entries) > 0 && q.Entries[0].Index <= applied {
		q.Entries = q.Entries[1:]
	}
	q.PrevLogEntry, q.PrevLogTerm = 0, 0
}

// hasEntry reports whether this replica has a committed entry, and so all entries before it.
func (o *overlap) hasEntry(index, term uint64) bool {
	var entry raft.Log
	return index <= o.lastShared(index, term) || o.log.GetLog(index, &entry) == nil && entry.Term == term
}

// skipSnapshot responds to a snapshot that the follower doesn't need. Raft sees only a heartbeat,
// and so still refuses a former leader.
func (t *transport) skipSnapshot(rpc raft.RPC, q *raft.InstallSnapshotRequest) {
	if _, err := io.Copy(io.Discard, rpc.Reader); err != nil {
		rpc.Respond(nil, err)
		return
	}
	responses := make(chan raft.RPCResponse, 1)
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: q.RPCHeader, Term: q.Term}
	t.dispatchRPC(raft.RPC{Command: heartbeat, RespChan: responses})
	result := <-responses
	if result.Error != nil {
		rpc.Respond(nil, result.Error)
		return
	}
	a := result.Response.(*raft.AppendEntriesResponse)
	rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: a.RPCHeader, Term: a.Term, Success: a.Success}, nil)
}

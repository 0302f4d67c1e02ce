package group

import (
	"cmp"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/internal/lib/feature"
)

// pipeline replicates to one follower, within one term, for as long as their logs match.
// One request is under way at a time; the next one has all that came meanwhile.
type pipeline struct {
	transport *transport
	follower  raft.ServerID
	done      chan raft.AppendFuture

	sent, matched atomic.Uint64 // last index written to the follower; acknowledged by it

	mu    sync.Mutex // guards what follows
	conn  *appendConn
	err   error                     // ends the pipeline
	next  raft.AppendEntriesRequest // header of the next request
	early bool                      // the response to sendEarly is still to be read
}

const (
	// earlyBytes fit into the buffer of an idle socket: sending them never blocks.
	earlyBytes = 8 << 10
	// batchInterval is how long work is batched if no decision waits for it.
	batchInterval = 2 * time.Millisecond
	// maxGatherIntervals is how many of them a spare follower's entries wait at most.
	maxGatherIntervals = 5
)

// AppendEntriesPipeline implements raft.Transport. Without a pipeline, and after one has
// failed, Raft calls AppendEntries and then asks again.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.level() < feature.AppendStreams {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	c, err := t.streams.layer.DialAppends(string(to), rpcTimeout)
	if err == nil {
		c, err = t.streams.trackConn(c, string(to))
	}
	if err != nil {
		return nil, err
	}
	p := &pipeline{transport: t, follower: id, conn: newAppendConn(c), done: make(chan raft.AppendFuture, 1)}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pipelines = append(slices.Clone(t.pipelines), p)
	slices.SortFunc(t.pipelines, func(a, b *pipeline) int { return cmp.Compare(a.follower, b.follower) })
	return p, nil
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	t := p.transport
	t.mu.Lock()
	t.pipelines = slices.DeleteFunc(slices.Clone(t.pipelines), func(o *pipeline) bool { return o == p })
	t.mu.Unlock()
	return p.conn.Close()
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	result := &appendResult{time.Now(), q, a}
	if p.err == nil {
		p.err = p.roundTrip(q, a)
	}
	if p.err != nil {
		return nil, p.err
	}
	p.done <- result
	if !a.Success || a.Term > q.Term {
		p.err = net.ErrClosed // Raft reads no more results
		return result, nil
	}
	p.next.RPCHeader, p.next.Term = q.RPCHeader, q.Term
	p.next.PrevLogEntry, p.next.PrevLogTerm = lastEntry(q)
	p.matched.Store(p.next.PrevLogEntry)
	if n := len(q.Entries); n > 0 && n < maxAppendEntries && p.isSpareFor(p.matched.Load()) {
		p.gatherEntries()
	}
	return result, nil
}

// gatherEntries keeps entries from a spare follower, which can then sync many at once. It looks
// every batchInterval whether the follower is needed, or whether waiting has become useless.
func (p *pipeline) gatherEntries() {
	t, matched := p.transport, p.matched.Load()
	reads, before := t.followerReads.Load(), matched
	for range maxGatherIntervals {
		time.Sleep(batchInterval)
		last := t.lastIndex()
		switch {
		case last == before: // the group is idle, or the leader is handing over
			return
		case !p.isSpareFor(before): // a follower that the majority needs is slow
			return
		case last >= matched+maxAppendEntries/2: // more might not fit into one request
			return
		case t.followerReads.Load() != reads: // this follower may be waiting to serve a read
			return
		}
		before = last
	}
}

// roundTrip gets the response to a request, which may have been sent early.
func (p *pipeline) roundTrip(q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	if p.early {
		p.early = false
		last, _ := lastEntry(q)
		if err := p.conn.readResponse(a); err != nil || last == p.sent.Load() {
			return err
		}
	}
	if err := p.sendRequest(q); err != nil {
		return err
	}
	return p.conn.readResponse(a)
}

func (p *pipeline) sendRequest(q *raft.AppendEntriesRequest) error {
	if err := p.conn.SetDeadline(time.Now().Add(rpcTimeout)); err != nil {
		return err
	}
	last, _ := lastEntry(q)
	p.sent.Store(max(p.sent.Load(), last))
	return p.conn.writeRequest(q)
}

// sendEarly sends new entries to idle followers before the leader writes them, so that
// their disks work at the same time. Raft hears the responses when it asks for the same
// entries to be sent, after its own write. Entries of a pipeline's term are the leader's own.
func (t *transport) sendEarly(logs []*raft.Log, commit uint64) {
	if len(logs) != 1 || len(logs[0].Data) > earlyBytes {
		return
	}
	for _, p := range t.listPipelines() {
		if !p.mu.TryLock() {
			continue
		}
		if q := p.next; p.err == nil && q.Term == logs[0].Term && q.PrevLogEntry+1 == logs[0].Index {
			q.Entries, q.LeaderCommitIndex = logs, commit
			p.early, p.err = true, p.sendRequest(&q)
		}
		p.mu.Unlock()
	}
}

// isSpareFor reports whether a majority has an entry without this follower, which can
// then take its entries in batches. It counts only voters that stand for election before
// this one (see [failover]): the first candidate needs the longest log.
func (p *pipeline) isSpareFor(index uint64) bool {
	members := p.transport.members.latest.Load()
	if members == nil {
		return false
	}
	pipelines := p.transport.listPipelines()
	voters, have := 0, 1
	for _, s := range members.servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		hasEntry := func(o *pipeline) bool { return o.follower == s.ID && o.matched.Load() >= index }
		if s.ID < p.follower && slices.ContainsFunc(pipelines, hasEntry) {
			have++
		}
	}
	return have > voters/2
}

// lastEntry returns the entry up to which the logs match once a request has succeeded.
func lastEntry(q *raft.AppendEntriesRequest) (index, term uint64) {
	if n := len(q.Entries); n > 0 {
		return q.Entries[n-1].Index, q.Entries[n-1].Term
	}
	return q.PrevLogEntry, q.PrevLogTerm
}

// appendResult is a raft.AppendFuture that has its response.
type appendResult struct {
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
}

func (r *appendResult) Error() error                          { return nil }
func (r *appendResult) Start() time.Time                      { return r.start }
func (r *appendResult) Request() *raft.AppendEntriesRequest   { return r.request }
func (r *appendResult) Response() *raft.AppendEntriesResponse { return r.response }

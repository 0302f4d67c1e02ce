package group

import (
	"errors"

	"github.com/hashicorp/raft"
)

// incomingAppend is a request that a follower's Raft is handling. Raft's goroutine owns it until Raft has responded.
type incomingAppend struct {
	request *raft.AppendEntriesRequest
	conn    *appendConn

	acknowledged bool  // by [transport.acknowledgeEarly]
	err          error // of writing that response
}

var errRefusedAfterStoring = errors.New("raft refused entries that it had stored")

// serveAppends is the follower's end of a pipeline.
func (t *transport) serveAppends(c *appendConn) error {
	responses := make(chan raft.RPCResponse, 1)
	for {
		q, err := c.readRequest()
		if err != nil {
			return err
		}
		t.overlap.trimRequest(q) // before Raft's goroutine can see the request
		in := &incomingAppend{request: q, conn: c}
		t.incoming.Store(in) // a former leader's stream may replace it, which only makes the response later
		t.dispatchRPC(raft.RPC{Command: q, RespChan: responses})
		a := <-responses
		t.incoming.CompareAndSwap(in, nil)
		if a.Error != nil {
			return a.Error
		}
		if err := in.finishResponse(a.Response.(*raft.AppendEntriesResponse)); err != nil {
			return err
		}
	}
}

// acknowledgeEarly responds to a request as soon as Raft has stored its entries. Raft would first hand
// committed entries to the apply goroutine and then wake [transport.serveAppends], while a decision waits.
//
// Raft stores entries only after it has checked the request's term and previous entry, so its response is
// certain by then. It handles no vote before it has noted the new end of the log. The write never
// blocks, since the leader has read the previous response.
func (t *transport) acknowledgeEarly(stored []*raft.Log) {
	in := t.incoming.Load()
	if in == nil {
		return
	}
	entries := in.request.Entries
	// Pointers are compared, because another request may have entries with the same indexes.
	if len(entries) == 0 || entries[len(entries)-1] != stored[len(stored)-1] {
		return
	}
	in.acknowledged = true
	in.err = in.conn.writeResponse(&raft.AppendEntriesResponse{Term: in.request.Term, Success: true})
}

// finishResponse writes Raft's response, unless the request is acknowledged already.
func (in *incomingAppend) finishResponse(a *raft.AppendEntriesResponse) error {
	switch {
	case !in.acknowledged:
		return in.conn.writeResponse(a)
	case !a.Success:
		return errRefusedAfterStoring
	}
	return in.err
}

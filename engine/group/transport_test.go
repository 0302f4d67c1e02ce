package group

import (
	"bufio"
	"bytes"
	"log/slog"
	"reflect"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// startTransports connects three transports. The test plays Raft's part.
func startTransports(t *testing.T) (all [3]*transport) {
	c := &trio{t: t, addrs: map[string]string{}}
	for i := range all {
		port := c.listen(i)
		layer, err := port.Layer(0, firstVoters[i])
		if err != nil {
			t.Fatal(err)
		}
		g := &Group{cfg: Config{Replica: firstVoters[i], Timeout: longest, Log: slog.New(slog.DiscardHandler)}, streams: newStreams(layer), records: &records{}}
		g.level.Store(pipelineLevel)
		g.members.Store(&configuration{servers: founders(firstVoters).Servers})
		all[i] = g.startTransport(hclog.NewNullLogger())
		t.Cleanup(func() { all[i].Close(); port.Close() })
	}
	return all
}

func openPipeline(t *testing.T, from, to *transport) *pipeline {
	p, err := from.AppendEntriesPipeline(raft.ServerID(to.LocalAddr()), to.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	return p.(*pipeline)
}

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

func TestEarlyResponseCountsOnlyForItsEntries(t *testing.T) {
	all := startTransports(t)
	p := openPipeline(t, all[0], all[1])
	expectRequest := func(from, through uint64, success bool) {
		t.Helper()
		got := answerRPC(t, all[1], &raft.AppendEntriesResponse{Term: 2, Success: success})
		if want := appendRequest(2, from, through); !reflect.DeepEqual(got, want) {
			t.Fatalf("follower got %+v; want %+v", got, want)
		}
	}
	replicate := func(from, through uint64) <-chan bool {
		success := make(chan bool, 1)
		go func() {
			_, err := p.AppendEntries(appendRequest(2, from, through), new(raft.AppendEntriesResponse))
			success <- err == nil && (<-p.Consumer()).Response().Success
		}()
		return success
	}
	done := replicate(5, 6)
	expectRequest(5, 6, true)
	<-done

	all[0].sendEarly(appendRequest(3, 7, 7).Entries, 3) // another leader's
	all[0].sendEarly(appendRequest(2, 8, 8).Entries, 3) // behind a gap
	all[0].sendEarly(appendRequest(2, 7, 7).Entries, 3)
	expectRequest(7, 7, true)
	if !<-replicate(7, 7) {
		t.Fatal("entry 7 is not acknowledged by the early response")
	}

	all[0].sendEarly(appendRequest(2, 8, 8).Entries, 3)
	expectRequest(8, 8, true)
	done = replicate(8, 9)
	expectRequest(8, 9, false)
	if <-done || <-replicate(10, 10) {
		t.Error("entries count as replicated after a refusal")
	}
}

func TestFirstCandidateIsNeverSpare(t *testing.T) {
	all := startTransports(t)
	first, second := openPipeline(t, all[0], all[1]), openPipeline(t, all[0], all[2])
	second.matched.Store(5)
	for matched, want := range map[uint64]bool{4: false, 5: true, 6: true} {
		first.matched.Store(matched)
		if first.isSpare() || second.isSpare() != want {
			t.Errorf("at %d and 5: spare %v and %v; want false and %v", matched, first.isSpare(), second.isSpare(), want)
		}
	}
}

func TestPreVoteIsRepeatedWhenAShorterLogStands(t *testing.T) {
	all := startTransports(t)
	long, short := all[1], all[2]
	long.g.records.last.Store(9)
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

func TestBrokenAppendRequestIsRefused(t *testing.T) {
	var sent bytes.Buffer
	q := appendRequest(2, 5, 6)
	if err := (&appendConn{w: bufio.NewWriter(&sent)}).writeRequest(q); err != nil {
		t.Fatal(err)
	}
	var broken [][]byte
	for n := range sent.Len() {
		broken = append(broken, sent.Bytes()[:n])
	}
	for _, at := range []int{8, 12, 16} { // an entry's type and lengths
		b := bytes.Clone(sent.Bytes())
		b[requestHeader+len(q.ID)+at] = 0xff
		broken = append(broken, b)
	}
	for _, b := range broken {
		if _, err := (&appendConn{r: bufio.NewReader(bytes.NewReader(b))}).readRequest(); err == nil {
			t.Errorf("% x is read as a request", b)
		}
	}
}

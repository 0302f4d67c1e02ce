package group

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"github.com/hashicorp/raft"
)

// An append stream carries requests one way and responses the other, in little endian:
//
//	request   term 8 | previous index 8 | previous term 8 | commit index 8 | entries 1 | length of leader 1 | leader | entry …
//	entry     term 8 | type 1 | length of extensions 4 | length of data 4 | extensions | data
//	response  term 8 | success 1
//
// An entry's index follows from the previous index. Every entry passes here once for each follower, so the fields
// have fixed sizes and its bytes are written as they are, where Raft's own transport would encode by reflection.
const (
	requestHeader = 4*8 + 1 + 1
	entryHeader   = 8 + 1 + 4 + 4
	responseSize  = 8 + 1

	maxAppendEntries = 64       // in one request
	maxEntryBytes    = 64 << 20 // the log takes no more
)

// appendConn is either end of an append stream.
type appendConn struct {
	net.Conn
	r       *bufio.Reader
	w       *bufio.Writer // keeps its first error for Flush
	scratch [requestHeader]byte
}

func newAppendConn(c net.Conn) *appendConn {
	return &appendConn{Conn: c, r: bufio.NewReaderSize(c, 64<<10), w: bufio.NewWriterSize(c, 64<<10)}
}

func (c *appendConn) writeRequest(q *raft.AppendEntriesRequest) error {
	b := c.scratch[:0]
	for _, n := range [...]uint64{q.Term, q.PrevLogEntry, q.PrevLogTerm, q.LeaderCommitIndex} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	c.w.Write(append(b, byte(len(q.Entries)), byte(len(q.ID))))
	c.w.Write(q.ID)
	for _, l := range q.Entries {
		b = append(binary.LittleEndian.AppendUint64(b[:0], l.Term), byte(l.Type))
		b = binary.LittleEndian.AppendUint32(b, uint32(len(l.Extensions)))
		c.w.Write(binary.LittleEndian.AppendUint32(b, uint32(len(l.Data))))
		c.w.Write(l.Extensions)
		c.w.Write(l.Data)
	}
	return c.w.Flush()
}

func (c *appendConn) readRequest() (*raft.AppendEntriesRequest, error) {
	b := c.scratch[:]
	if _, err := io.ReadFull(c.r, b); err != nil {
		return nil, err
	}
	leader := make([]byte, b[33])
	q := &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: leader, Addr: leader},
		Term:      binary.LittleEndian.Uint64(b), PrevLogEntry: binary.LittleEndian.Uint64(b[8:]), PrevLogTerm: binary.LittleEndian.Uint64(b[16:]),
		LeaderCommitIndex: binary.LittleEndian.Uint64(b[24:]), Entries: make([]*raft.Log, b[32]),
	}
	_, err := io.ReadFull(c.r, leader)
	for i := 0; err == nil && i < len(q.Entries); i++ {
		q.Entries[i], err = c.readEntry(q.PrevLogEntry + 1 + uint64(i))
	}
	return q, err
}

func (c *appendConn) readEntry(index uint64) (*raft.Log, error) {
	b := c.scratch[:entryHeader]
	if _, err := io.ReadFull(c.r, b); err != nil {
		return nil, err
	}
	kind, extensions := raft.LogType(b[8]), int64(binary.LittleEndian.Uint32(b[9:]))
	size := extensions + int64(binary.LittleEndian.Uint32(b[13:]))
	if kind > raft.LogConfiguration || size > maxEntryBytes {
		return nil, fmt.Errorf("entry %d has type %d and %d bytes", index, kind, size)
	}
	body := make([]byte, size)
	_, err := io.ReadFull(c.r, body)
	return &raft.Log{Index: index, Term: binary.LittleEndian.Uint64(b), Type: kind, Extensions: body[:extensions:extensions], Data: body[extensions:]}, err
}

func (c *appendConn) writeResponse(a *raft.AppendEntriesResponse) error {
	b := append(binary.LittleEndian.AppendUint64(c.scratch[:0], a.Term), 0)
	if a.Success {
		b[8] = 1
	}
	_, err := c.Write(b)
	return err
}

func (c *appendConn) readResponse(a *raft.AppendEntriesResponse) error {
	b := c.scratch[:responseSize]
	if _, err := io.ReadFull(c.r, b); err != nil {
		return err
	}
	a.Term, a.Success = binary.LittleEndian.Uint64(b), b[8] == 1
	return nil
}

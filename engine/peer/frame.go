package peer

import (
	"encoding/binary"
	"io"
	"math"
	"net"
	"time"

	"github.com/zeebo/xxh3"
)

// A frame is one request or one response on a connection for calls. Numbers are big endian:
//
//	frame      length of the payload 4 | XXH3-64 of the payload 8 | payload: a request or a response
//	request    number 8 | budget in microseconds 8 | length 1 | method | body
//	response   number 8 | status 1 | length 1 | code | length 2 | text | body
//
// The body is the caller's bytes and comes last, so a large one is sent and handed on without being encoded.
// The number counts a connection's requests; a response repeats it, so that none
// is taken for the answer to another one. A budget of 0 is none.
const (
	frameHead = 4 + 8
	maxMethod = 64
	maxText   = math.MaxUint16
	maxFrame  = MaxMessage + 8 + 1 + 1 + math.MaxUint8 + 2 + maxText

	// maxCopiedFrame is the largest frame whose body is copied so that one write sends it.
	maxCopiedFrame = 16 << 10
	// initialFrameBuffer is the most that is allocated for a claimed length. The buffer grows only as
	// bytes arrive.
	initialFrameBuffer = 64 << 10
)

type request struct {
	number uint64
	budget time.Duration
	method string
	body   []byte
}

type response struct {
	number uint64
	status status
	code   string
	text   string
	body   []byte
}

// status is what became of a request.
type status uint8

const (
	statusDone    status = 1 // body is the answer
	statusRefused status = 2 // the handler returned an error: see code and text
	statusNotRun  status = 3 // the handler was not run, and text says why
)

var (
	errChecksum = newRefusal(ReasonFrame, "frame checksum does not match")
	errFrame    = newRefusal(ReasonFrame, "frame is truncated")
	errTooLong  = newRefusal(ReasonFrame, "frame is above the limit")
)

func (q *request) encodeHead() []byte {
	b := make([]byte, frameHead, frameHead+8+8+1+len(q.method)+min(len(q.body), maxCopiedFrame))
	b = binary.BigEndian.AppendUint64(b, q.number)
	b = binary.BigEndian.AppendUint64(b, uint64(q.budget.Microseconds()))
	return appendName(b, q.method)
}

func (a *response) encodeHead() []byte {
	a.text = a.text[:min(len(a.text), maxText)]
	b := make([]byte, frameHead, frameHead+8+1+1+len(a.code)+2+len(a.text)+min(len(a.body), maxCopiedFrame))
	b = binary.BigEndian.AppendUint64(b, a.number)
	b = append(b, byte(a.status))
	b = appendName(b, a.code)
	b = binary.BigEndian.AppendUint16(b, uint16(len(a.text)))
	return append(b, a.text...)
}

// writeFrame writes head and body as one frame. head begins with room for length and checksum.
// all is false if the frame is incomplete, so that the receiver can't act on it.
func writeFrame(c net.Conn, head, body []byte) (all bool, err error) {
	size := len(head) + len(body)
	binary.BigEndian.PutUint32(head, uint32(size-frameHead))
	if size <= maxCopiedFrame {
		whole := append(head, body...)
		binary.BigEndian.PutUint64(whole[4:], xxh3.Hash(whole[frameHead:]))
		n, err := c.Write(whole)
		return n == size, err
	}
	h := xxh3.New()
	h.Write(head[frameHead:]) // never fails
	h.Write(body)
	binary.BigEndian.PutUint64(head[4:], h.Sum64())
	n, err := (&net.Buffers{head, body}).WriteTo(c)
	return n == int64(size), err
}

// readFrame reads a frame, verifies its checksum and returns its payload.
func readFrame(r io.Reader) ([]byte, error) {
	var head [frameHead]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := int64(binary.BigEndian.Uint32(head[:]))
	if n > maxFrame {
		return nil, errTooLong
	}
	b := make([]byte, 0, min(n, initialFrameBuffer))
	for {
		have := len(b)
		b = b[:cap(b)]
		if _, err := io.ReadFull(r, b[have:]); err != nil {
			return nil, unexpectedEOF(err)
		}
		if int64(len(b)) == n {
			break
		}
		b = append(make([]byte, 0, min(n, 2*int64(len(b)))), b...)
	}
	if xxh3.Hash(b) != binary.BigEndian.Uint64(head[4:]) {
		return nil, errChecksum
	}
	return b, nil
}

// parseRequest decodes a frame's payload. The body aliases b.
func parseRequest(b []byte) (*request, error) {
	if len(b) < 8+8 {
		return nil, errFrame
	}
	q := &request{number: binary.BigEndian.Uint64(b)}
	budget := min(binary.BigEndian.Uint64(b[8:]), math.MaxInt64/uint64(time.Microsecond))
	q.budget = time.Duration(budget) * time.Microsecond
	var ok bool
	q.method, q.body, ok = cutName(b[16:])
	switch {
	case !ok:
		return nil, errFrame
	case len(q.method) == 0 || len(q.method) > maxMethod:
		return nil, newRefusal(ReasonFrame, "method name of %d bytes", len(q.method))
	case len(q.body) > MaxMessage:
		return nil, errTooLong
	}
	return q, nil
}

// parseResponse decodes a frame's payload. The body aliases b.
func parseResponse(b []byte) (*response, error) {
	if len(b) < 8+1 {
		return nil, errFrame
	}
	a := &response{number: binary.BigEndian.Uint64(b), status: status(b[8])}
	code, b, ok := cutName(b[9:])
	if !ok || len(b) < 2 || len(b) < 2+int(binary.BigEndian.Uint16(b)) {
		return nil, errFrame
	}
	n := 2 + int(binary.BigEndian.Uint16(b))
	a.code, a.text, a.body = code, string(b[2:n]), b[n:]
	switch {
	case a.status < statusDone || a.status > statusNotRun:
		return nil, newRefusal(ReasonFrame, "status %d of a response is not known", a.status)
	case len(a.body) > MaxMessage:
		return nil, errTooLong
	}
	return a, nil
}

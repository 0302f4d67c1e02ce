package peer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"
)

// clientConn is the calling side of a connection for calls. It carries one call at a time. Its
// reader never pauses, so that the end of an idle connection is noticed at once.
type clientConn struct {
	conn         net.Conn
	frameTimeout time.Duration  // from a response's first byte to its last
	expire       *time.Timer    // while it is idle; guarded by pools.mu
	number       uint64         // of the last request
	waiting      atomic.Bool    // a response is due
	answers      chan *response // never blocks the reader: one response per request
	closed       chan struct{}  // closed when the reader has ended
	err          error          // why; may be read once closed is
}

// errNotSent means that the request was not written completely, so no handler has seen it.
var errNotSent = errors.New("request was not sent")

func newClientConn(c net.Conn, frame time.Duration) *clientConn {
	return &clientConn{conn: c, frameTimeout: frame, answers: make(chan *response, 1), closed: make(chan struct{})}
}

func (c *clientConn) isClosed() bool {
	select {
	case <-c.closed:
		return true
	default:
		return false
	}
}

func (c *clientConn) readResponses() {
	r := bufio.NewReader(c.conn)
	for c.err == nil {
		c.err = c.readResponse(r)
	}
	abortConn(c.conn)
	close(c.closed)
}

func (c *clientConn) readResponse(r *bufio.Reader) error {
	if _, err := r.Peek(1); err != nil {
		return err
	}
	if err := c.conn.SetReadDeadline(time.Now().Add(c.frameTimeout)); err != nil {
		return err
	}
	b, err := readFrame(r)
	if err != nil {
		return err
	}
	if err := c.conn.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	a, err := parseResponse(b)
	if err != nil {
		return err
	}
	if !c.waiting.CompareAndSwap(true, false) {
		return errors.New("received a response without a request")
	}
	c.answers <- a
	return nil
}

// roundTrip sends a request and waits for its response. After an error the connection
// must be closed; its owner closes it when ctx ends.
func (c *clientConn) roundTrip(ctx context.Context, q *request) (*response, error) {
	c.number++
	q.number, q.budget = c.number, 0
	if d, ok := ctx.Deadline(); ok {
		// A budget of 0 would mean no deadline.
		q.budget = max(time.Until(d), time.Microsecond)
	}
	if err := contextError(ctx); err != nil {
		return nil, err
	}
	c.waiting.Store(true)
	if whole, err := writeFrame(c.conn, q.encodeHead(), q.body); err != nil && !whole {
		if ended := contextError(ctx); ended != nil {
			return nil, ended
		}
		return nil, fmt.Errorf("%w: %w", errNotSent, err)
	}
	// A completely written frame may be answered even though the write failed.
	select {
	case a := <-c.answers:
		return c.matchResponse(a, q)
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-c.closed:
	}
	select {
	case a := <-c.answers: // it arrived before the connection ended
		return c.matchResponse(a, q)
	default:
	}
	if ended := contextError(ctx); ended != nil {
		return nil, ended
	}
	return nil, fmt.Errorf("%w: %w", ErrBroken, c.err)
}

// contextError is ctx.Err, but also reports a deadline whose timer has not fired yet: the other side's
// timer may have fired first and closed the connection.
func contextError(ctx context.Context) error {
	if d, ok := ctx.Deadline(); ok && ctx.Err() == nil && !time.Now().Before(d) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

func (c *clientConn) matchResponse(a *response, q *request) (*response, error) {
	if a.number != q.number {
		return nil, fmt.Errorf("%w: response to request %d for request %d", ErrBroken, a.number, q.number)
	}
	return a, nil
}

package peer

import (
	"context"
	"errors"
	"fmt"
)

// Call sends a request to a node over a pooled connection and waits for the response. An error
// is a [*Refusal], or wraps [ErrUnreachable], [ErrBroken] or ctx's error; after the last two
// the call may have been carried out.
//
// ctx should have a deadline. It is passed to the handler, and without one a vanished host is
// noticed late.
func (p *Port) Call(ctx context.Context, node, method string, request []byte) ([]byte, error) {
	address, err := p.opts.Resolve(node)
	if err != nil {
		return nil, fmt.Errorf("call %s of node %s: %w: %w", method, node, ErrUnreachable, err)
	}
	answer, err := p.callTarget(ctx, target{node, address}, method, request)
	if err != nil {
		return nil, fmt.Errorf("call %s of node %s: %w", method, node, err)
	}
	return answer, nil
}

// CallAddress is [Port.Call] for whichever node of this cluster listens at an address.
func (p *Port) CallAddress(ctx context.Context, address, method string, request []byte) ([]byte, error) {
	answer, err := p.callTarget(ctx, target{"", address}, method, request)
	if err != nil {
		return nil, fmt.Errorf("call %s at %s: %w", method, address, err)
	}
	return answer, nil
}

func (p *Port) callTarget(ctx context.Context, t target, method string, body []byte) ([]byte, error) {
	p.calls.Add(1)
	switch {
	case method == "" || len(method) > maxMethod:
		return nil, &Refusal{CodeTooLarge, fmt.Sprintf("method name of %d bytes, want 1 to %d", len(method), maxMethod)}
	case len(body) > MaxMessage:
		return nil, &Refusal{CodeTooLarge, fmt.Sprintf("request of %d bytes is above the limit of %d", len(body), MaxMessage)}
	case p.ctx.Err() != nil:
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, errClosed)
	}
	a, err := p.roundTrip(ctx, t, &request{method: method, body: body})
	switch {
	case err != nil:
		return nil, err
	case a.status == statusRefused:
		return nil, &Refusal{Code: a.code, Text: a.text}
	case a.status == statusNotRun:
		return nil, fmt.Errorf("%w: %s", ErrUnreachable, a.text)
	}
	return a.body, nil
}

// Handler answers a call. from names the caller, and is authenticated only if the port has
// TLS. An error that wraps a [*Refusal] reaches the caller as that; any other as a Refusal
// without a code. request and response may be retained but not modified.
//
// ctx ends at the caller's deadline, when the caller gives up and when the port closes.
// Handlers run concurrently, also for one caller.
type Handler func(ctx context.Context, from, method string, request []byte) (response []byte, err error)

// Refusal is an error response, with a stable code that the caller can act on.
type Refusal struct {
	Code string
	Text string
}

// Error implements error.
func (r *Refusal) Error() string { return r.Text }

// CodeTooLarge is the code of a [Refusal] for an oversized request, which was not sent, or an
// oversized response, whose call was carried out.
const CodeTooLarge = "too_large"

var (
	// ErrUnreachable means that the call was certainly not carried out.
	ErrUnreachable = errors.New("node is not reachable")
	// ErrBroken means that the response was lost. The call may have been carried out.
	ErrBroken = errors.New("connection broke before the response")
	// ErrNotConnected comes together with ctx's error if ctx ended before the call had a connection. The call was
	// certainly not carried out.
	ErrNotConnected = errors.New("no connection yet")

	errClosed = errors.New("peer port is closed")
)

// MaxMessage bounds a request and a response, in bytes. What is larger is
// refused on the side that sends it.
const MaxMessage = 16 << 20

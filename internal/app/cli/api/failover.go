package api

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// The port of a frozen process still accepts connections, and a request may rightly take long. So a node counts as
// hanging only if it leaves /healthz unanswered too.
const (
	probeEvery   = time.Second
	probeTimeout = 2 * time.Second
)

var errHanging = errors.New("the node is not responding")

// sendFunc sends one request to an address.
type sendFunc func(ctx context.Context, addr string) ([]byte, error)

// tryAddresses returns the first response that any address gives. The last address is simply waited for. The first
// that seems to hang becomes the last, since a slow node is better than none.
func (c *Client) tryAddresses(ctx context.Context, isRead bool, send sendFunc) ([]byte, error) {
	var errs []error
	addrs := c.orderAddresses()
	named := len(addrs)
	for i := 0; i < len(addrs); i++ {
		isLast := i == len(addrs)-1
		answer, isSent, err := c.tryAddress(ctx, addrs[i], isRead, isLast, send)
		failure, isUnanswered := errors.AsType[*transportError](err)
		if !isUnanswered {
			c.LastAddr = addrs[i]
			return answer, err
		}
		c.transport.CloseIdleConnections() // this also ends the dialling that was given up
		hangs := isHanging(err)
		switch {
		case isSent && !isRead:
			if hangs {
				failure.advice = "the request may still take effect, so it was not retried on another node"
			}
			return nil, failure
		case ctx.Err() != nil:
			return nil, failure
		case hangs && !isLast && len(addrs) == named:
			addrs = append(addrs, addrs[i])
		default:
			errs = append(errs, err)
		}
	}
	return nil, joinFailures(errs)
}

// tryAddress also reports whether the request may have arrived. A write then goes to no other node, so while there
// are others, a node must answer a probe before it gets one.
func (c *Client) tryAddress(ctx context.Context, addr string, isRead, isLast bool, send sendFunc) (answer []byte, isSent bool, err error) {
	if isLast {
		answer, err = send(ctx, addr)
		return answer, !isDialError(err), err
	}
	if !isRead {
		if err := c.probeNode(ctx, addr); err != nil {
			return nil, false, err
		}
	}
	answer, err = c.sendWhileAlive(ctx, addr, send)
	return answer, !isDialError(err), err
}

func isHanging(err error) bool {
	return errors.Is(err, errHanging) || errors.Is(err, context.DeadlineExceeded)
}

func isDialError(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// sendWhileAlive gives a request up once its node hangs. A node that refuses the probe does not hang: it is
// shutting down, and finishes the requests that it has.
func (c *Client) sendWhileAlive(ctx context.Context, addr string, send sendFunc) ([]byte, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watchdog sync.WaitGroup
	defer watchdog.Wait()
	defer cancel(nil)
	watchdog.Go(func() {
		for wait.Sleep(ctx, probeEvery) {
			if isHanging(c.probeNode(ctx, addr)) {
				cancel(errHanging)
			}
		}
	})
	answer, err := send(ctx, addr)
	if errors.Is(err, context.Canceled) { // HTTP/2 does not pass the cause on
		return nil, explainTransportError(addr, context.Cause(ctx))
	}
	return answer, err
}

// probeNode returns nil if the node responds at all, with whatever status. One that still reads its files
// keeps requests waiting, and so counts as hanging.
func (c *Client) probeNode(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, baseURL(addr)+"/healthz", nil)
	if err != nil {
		return ui.Usagef("--addr %s: %w", addr, err)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return explainTransportError(addr, err)
	}
	_, err = io.Copy(io.Discard, resp.Body) // so that the connection is used again
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return explainTransportError(addr, err)
	}
	if resp.Header.Get("Anabranch-Starting") != "" {
		return &transportError{text: addr + ": the node is starting", cause: errHanging}
	}
	return nil
}

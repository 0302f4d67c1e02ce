package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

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
type sendFunc func(ctx context.Context, addr string) (Response, error)

// orderAddresses lists the addresses to try, starting with the preferred one.
func (t *Transport) orderAddresses() []string {
	first := t.preferred.Load()
	return slices.Concat(t.addresses[first:], t.addresses[:first])
}

// preferAddress makes later requests start at addr.
func (t *Transport) preferAddress(addr string) {
	t.preferred.Store(int64(slices.Index(t.addresses, addr)))
}

// avoidAddress makes later requests start at the address after addr.
func (t *Transport) avoidAddress(addr string) {
	t.preferred.Store(int64((slices.Index(t.addresses, addr) + 1) % len(t.addresses)))
}

// tryAddresses returns the first response that any address gives. The last address is simply waited for. The first
// that seems to hang becomes the last, since a slow node is better than none.
func (t *Transport) tryAddresses(ctx context.Context, r Request, send sendFunc) (Response, error) {
	mayRepeat := r.Idempotent || r.method == http.MethodGet
	var errs []error
	addrs := t.orderAddresses()
	named := len(addrs)
	for i := 0; i < len(addrs); i++ {
		isLast, hadTime := i == len(addrs)-1, ctx.Err() == nil
		answer, isSent, err := t.tryAddress(ctx, addrs[i], mayRepeat, isLast, send)
		failure, isUnanswered := errors.AsType[*transportError](err)
		if !isUnanswered {
			if r.Idempotent && IsWorthRetrying(err) { // the node may be cut off from the others
				t.avoidAddress(addrs[i])
			} else {
				t.preferAddress(addrs[i])
			}
			answer.Addr = addrs[i]
			return answer, err
		}
		if !errors.Is(ctx.Err(), context.Canceled) { // that says nothing about the node, and others share the connections
			t.CloseIdleConnections() // this also ends the dialling that was given up
		}
		hangs := isHanging(err) || errors.Is(ctx.Err(), context.DeadlineExceeded)
		// The caller's deadline may be too short for a probe, so the next request must start elsewhere. Only the first
		// node that hangs is avoided, because it has used up the time of those after it.
		if hangs && hadTime && len(addrs) == named {
			t.avoidAddress(addrs[i])
		}
		switch {
		case isSent && !mayRepeat:
			if hangs {
				failure.advice = "the request may still take effect, so it was not retried on another node"
			}
			return Response{}, failure
		case ctx.Err() != nil:
			return Response{}, failure
		case hangs && !isLast && len(addrs) == named:
			addrs = append(addrs, addrs[i])
		default:
			errs = append(errs, err)
		}
	}
	return Response{}, joinFailures(errs)
}

// tryAddress also reports whether the request may have arrived. A request that must not be repeated then goes to no
// other node, so while there are others, a node must answer a probe before it gets such a request.
func (t *Transport) tryAddress(
	ctx context.Context, addr string, mayRepeat, isLast bool, send sendFunc,
) (answer Response, isSent bool, err error) {
	if isLast {
		answer, err = send(ctx, addr)
		return answer, !isDialError(err), err
	}
	if !mayRepeat {
		if err := t.probeNode(ctx, addr); err != nil {
			return Response{}, false, err
		}
	}
	answer, err = t.sendWhileAlive(ctx, addr, send)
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
func (t *Transport) sendWhileAlive(ctx context.Context, addr string, send sendFunc) (Response, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watchdog sync.WaitGroup
	defer watchdog.Wait()
	defer cancel(nil)
	watchdog.Go(func() {
		for wait.Sleep(ctx, probeEvery) {
			if isHanging(t.probeNode(ctx, addr)) {
				cancel(errHanging)
			}
		}
	})
	answer, err := send(ctx, addr)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) { // HTTP/2 does not pass the cause on
		return Response{}, t.explainTransportError(addr, context.Cause(ctx))
	}
	return answer, err
}

// probeNode returns nil if the node responds at all, with whatever status. One that still reads its files
// keeps requests waiting, and so counts as hanging.
func (t *Transport) probeNode(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	req, err := t.newRequest(ctx, http.MethodGet, addr, "healthz", nil)
	if err != nil {
		return err
	}
	resp, err := t.http.Do(req)
	if err != nil {
		return t.explainTransportError(addr, err)
	}
	_, err = io.Copy(io.Discard, resp.Body) // so that the connection is used again
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return t.explainTransportError(addr, err)
	}
	if resp.Header.Get("Anabranch-Starting") != "" {
		return &transportError{text: addr + ": the node is starting", cause: errHanging}
	}
	return nil
}

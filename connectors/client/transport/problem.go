package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Problem is a node's error response.
type Problem struct {
	Status     int    `json:"status"`      // the HTTP status
	Code       string `json:"code"`        // stable; see docs/reference/codes.md
	Detail     string `json:"detail"`      // for people
	Field      string `json:"field"`       // the invalid field of the body, such as lines[2].quantity
	DeadLetter string `json:"dead_letter"` // the dead letter's id, if the event became one

	RetryAfter time.Duration `json:"-"` // how long the node asks the caller to wait; 0 if it does not say

	addr string
}

func (p *Problem) Error() string {
	text := fmt.Sprintf("%s: %s (%d %s)", p.addr, p.Detail, p.Status, p.Code)
	if p.Status == http.StatusServiceUnavailable || p.Status == http.StatusTooManyRequests {
		text += "; try again, or run 'anabranch cluster status' to find the cause"
	}
	return text
}

// AddressError means that an address is not a valid URL.
type AddressError struct{ error }

func (e *AddressError) Unwrap() error { return e.error }

// foreignError is an error response that no node has written. It may come from a proxy.
type foreignError struct {
	error
	status int
}

func (t *Transport) decodeProblem(addr string, resp *http.Response, answer []byte) error {
	status := resp.StatusCode
	p := &Problem{Status: status, addr: addr}
	if strings.Contains(string(answer), "HTTP request to an HTTPS server") { // the wording of net/http
		return fmt.Errorf("%s: the node requires TLS; use the address https://%s",
			addr, strings.TrimPrefix(addr, "http://"))
	}
	if err := json.Unmarshal(answer, p); err != nil || p.Detail == "" {
		return &foreignError{status: status, error: fmt.Errorf(
			"%s: returned status %d, but the response is not from an Anabranch node; check %s", addr, status, t.setting)}
	}
	p.Status = status
	if seconds, err := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16); err == nil { // nodes send no dates
		p.RetryAfter = time.Duration(seconds) * time.Second
	}
	return p
}

// explainTransportError adds advice to the error of a request that got no response.
func (t *Transport) explainTransportError(addr string, err error) error {
	var op *net.OpError
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return &transportError{addr + ": no node listens there",
			"start the node (the end of its log says why it stopped), or specify another node with " + t.setting, err}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, errHanging):
		return &transportError{addr + ": the request timed out",
			"check the node and the network, or list more nodes in " + t.setting, err}
	case errors.As(err, &op):
		return &transportError{addr + ": " + op.Error(), "check " + t.setting, op}
	}
	if u := (*url.Error)(nil); errors.As(err, &u) {
		err = u.Err // drop the URL, which may hold a customer's identifier
	}
	return &transportError{text: addr + ": " + err.Error(), cause: err}
}

// transportError means that no whole response came. It replaces the text of its cause and keeps the cause for errors.As.
type transportError struct {
	text, advice string
	cause        error
}

func (e *transportError) Error() string { return strings.TrimSuffix(e.text+"; "+e.advice, "; ") }

func (e *transportError) Unwrap() error { return e.cause }

// joinFailures puts the errors of all addresses on one line, and gives advice once.
func joinFailures(errs []error) error {
	all := &transportError{cause: errors.Join(errs...)}
	var texts []string
	for _, err := range errs {
		one, ok := errors.AsType[*transportError](err)
		if !ok {
			return all.cause
		}
		texts = append(texts, one.text)
		all.advice = cmp.Or(all.advice, one.advice)
	}
	all.text = strings.Join(texts, "; ")
	return all
}

// IsTemporary reports whether a node that is starting, stopping, hanging, busy or without a leader
// explains an error. The request may have taken effect.
func IsTemporary(err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable || p.Status == http.StatusGatewayTimeout
	}
	if _, ok := errors.AsType[*net.AddrError](err); ok {
		return false
	}
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, errHanging) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// IsWorthRetrying is [IsTemporary] for a caller that nobody watches. It also covers a proxy's report that its node is
// away, and every lost response, except if the TLS settings are wrong.
func IsWorthRetrying(err error) bool {
	if IsTemporary(err) {
		return true
	}
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status == http.StatusRequestTimeout
	}
	if foreign, ok := errors.AsType[*foreignError](err); ok {
		return foreign.status == http.StatusTooManyRequests ||
			foreign.status >= http.StatusBadGateway && foreign.status <= http.StatusGatewayTimeout
	}
	_, isUnanswered := errors.AsType[*transportError](err)
	_, isBadAddress := errors.AsType[*net.AddrError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return isUnanswered && !isBadAddress && !isUntrusted && !errors.Is(err, http.ErrSchemeMismatch)
}

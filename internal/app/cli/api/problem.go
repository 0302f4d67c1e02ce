package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"anabranch.dev/internal/app/cli/ui"
)

// Problem is a node's error response.
type Problem struct {
	Status int    `json:"status"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
	addr   string
}

func (p *Problem) Error() string {
	text := fmt.Sprintf("%s: %s (%d %s)", p.addr, p.Detail, p.Status, p.Code)
	if p.Status == http.StatusServiceUnavailable || p.Status == http.StatusTooManyRequests {
		text += "; try again, or run 'anabranch cluster status' to find the cause"
	}
	return text
}

// HasStatus reports whether err is a [Problem] with one of the HTTP statuses.
func HasStatus(err error, statuses ...int) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && slices.Contains(statuses, p.Status)
}

// ProblemCode returns the code of a [Problem], or "" for any other error.
func ProblemCode(err error) string {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Code
	}
	return ""
}

func decodeProblem(addr string, status int, answer []byte) error {
	p := &Problem{Status: status, addr: addr}
	if strings.Contains(string(answer), "HTTP request to an HTTPS server") { // the wording of net/http
		return fmt.Errorf("%s: the node requires TLS; use the address https://%s",
			addr, strings.TrimPrefix(addr, "http://"))
	}
	if err := json.Unmarshal(answer, p); err != nil || p.Detail == "" {
		return fmt.Errorf("%s: returned status %d, but the response is not from an Anabranch node; check --addr",
			addr, status)
	}
	p.Status = status
	if p.Code == "bad_parameter" { // the parameter came from a flag or an argument
		return ui.Usagef("%w", p)
	}
	return p
}

// explainTransportError adds advice to the error of a request that got no response.
func explainTransportError(addr string, err error) error {
	var op *net.OpError
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return &transportError{addr + ": no node listens there",
			"start the node (the end of its log says why it stopped), or specify another node with --addr", err}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, errHanging):
		return &transportError{addr + ": the request timed out",
			"check the node and the network, or list more nodes in --addr", err}
	case errors.As(err, &op):
		return &transportError{addr + ": " + op.Error(), "check --addr", op}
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

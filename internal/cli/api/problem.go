package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"syscall"

	"anabranch.dev/internal/cli/ui"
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
		text += "; try again, 'anabranch cluster status' shows what is the matter"
	}
	return text
}

func decodeProblem(addr string, status int, answer []byte) error {
	p := &Problem{Status: status, addr: addr}
	if strings.Contains(string(answer), "HTTP request to an HTTPS server") { // the wording of net/http
		return fmt.Errorf("%s: the node wants TLS: name it as https://%s", addr, strings.TrimPrefix(addr, "http://"))
	}
	if err := json.Unmarshal(answer, p); err != nil || p.Detail == "" {
		return fmt.Errorf("%s: answered %d, not as an Anabranch node does; check --addr", addr, status)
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
		return &rewordedError{addr + ": no node listens there; start one with 'anabranch dev' or name another with --addr", err}
	case errors.Is(err, context.DeadlineExceeded):
		return &rewordedError{addr + ": no answer in time; 'anabranch cluster status' shows what is the matter", err}
	case errors.As(err, &op):
		return fmt.Errorf("%s: %w; check --addr", addr, op)
	}
	if u := (*url.Error)(nil); errors.As(err, &u) {
		err = u.Err // drop the URL, which may hold a customer's identifier
	}
	return fmt.Errorf("%s: %w", addr, err)
}

// rewordedError replaces the text of its cause and keeps the cause for errors.As.
type rewordedError struct {
	text  string
	cause error
}

func (s *rewordedError) Error() string { return s.text }

func (s *rewordedError) Unwrap() error { return s.cause }

// IsTemporary reports whether a node that is starting, stopping, busy or without a leader
// explains an error. The request may have taken effect.
func IsTemporary(err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable || p.Status == http.StatusGatewayTimeout
	}
	if _, ok := errors.AsType[*net.AddrError](err); ok {
		return false
	}
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// Package problem is the one form of the HTTP API's errors: an RFC 9457 problem document with a stable code.
//
// It decides which status an error of the cluster gets. A write whose outcome is not known is never
// reported as a failure: see [OfCommand].
//
// Start at [Problem] and [Of].
package problem

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
)

// Problem is an RFC 9457 problem document. Code is stable; Detail is for
// people.
type Problem struct {
	Type       string `json:"type,omitempty" doc:"below /v1/epcis: the exception of that standard"`
	Title      string `json:"title"`
	Status     int    `json:"status"`
	Detail     string `json:"detail"`
	Code       string `json:"code" doc:"stable reason"`
	Field      string `json:"field,omitempty" doc:"of the body that is at fault, such as lines[2].quantity"`
	DeadLetter string `json:"dead_letter,omitempty" doc:"id of the dead letter, if the event became one"`
}

// The codes that any plan's API may answer with. A feature has further ones, and all others are those of dead letters.
const (
	CodeUnavailable   = "unavailable"
	CodeUnknown       = "outcome_unknown"
	CodeNotFound      = "not_found"
	CodeOverloaded    = "overloaded"
	CodeTimeout       = "timeout"
	CodeInternal      = "internal"
	CodeBadParameter  = "bad_parameter"
	CodeManyEvents    = "not_one_event"
	CodeWrongType     = "wrong_type"
	CodeBadRequest    = "bad_request"
	CodeTooLarge      = "too_large"
	CodeTokenMissing  = "token_missing"
	CodeOriginForeign = "origin_foreign"
	CodeRefused       = "refused"
	CodeMediaType     = "media_type_unsupported"
	CodeUnknownPath   = "unknown_path"
	CodeMethod        = "method_not_allowed"
	CodeIndexOff      = "index_off"

	CodeRoleMissing       = "role_missing"
	CodeLocationForbidden = "location_forbidden"
	CodeAuditFailed       = "audit_failed"
)

// Error implements error.
func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

// GetStatus implements huma.StatusError.
func (p *Problem) GetStatus() int { return p.Status }

// ContentType implements huma.ContentTypeFilter.
func (p *Problem) ContentType(string) string { return "application/problem+json" }

// GetHeaders implements huma.HeadersError.
func (p *Problem) GetHeaders() http.Header {
	h := http.Header{}
	switch p.Status {
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		h.Set("Retry-After", "1")
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", "Bearer")
	}
	return h
}

// New returns a problem whose title is that of its status.
func New(status int, code, detail string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

// Of maps an error of the cluster to a problem. what names the request.
func Of(what string, err error) *Problem {
	detail := what + ": " + err.Error()
	var p *Problem
	switch {
	case errors.As(err, &p):
		return p
	case errors.Is(err, connectors.ErrNotFound):
		return New(http.StatusNotFound, CodeNotFound, detail)
	case errors.Is(err, connectors.ErrUnavailable):
		return New(http.StatusServiceUnavailable, CodeUnavailable, detail)
	case errors.Is(err, connectors.ErrOverloaded):
		return New(http.StatusTooManyRequests, CodeOverloaded, detail)
	case errors.Is(err, connectors.ErrUnknown):
		return New(http.StatusGatewayTimeout, CodeUnknown, detail)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return New(http.StatusGatewayTimeout, CodeTimeout, detail)
	}
	return New(http.StatusInternalServerError, CodeInternal, detail)
}

// OfCommand is [Of] for a write, whose outcome is unknown after a timeout.
func OfCommand(what string, err error) *Problem {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: %w", connectors.ErrUnknown, err)
	}
	return Of(what, err)
}

// OfReply is the problem for an event that was not applied.
func OfReply(r connectors.Reply) *Problem {
	p := New(http.StatusUnprocessableEntity, cmp.Or(r.Code, r.Outcome), "the event could not be applied: "+r.Outcome+" "+r.Code)
	if r.Detail != "" {
		p.Detail += "; " + r.Detail
	}
	p.DeadLetter = r.DeadLetter
	return p
}

// OfReject describes a body that the decoder rejected.
func OfReject(r *operators.Reject) *Problem {
	field, why := wire.ExplainReject(r)
	p := New(http.StatusUnprocessableEntity, r.Code, why)
	p.Field = field
	return p
}

// Write answers outside of huma.
func Write(w http.ResponseWriter, p *Problem) {
	maps.Copy(w.Header(), p.GetHeaders())
	w.Header().Set("Content-Type", p.ContentType(""))
	w.WriteHeader(p.Status)
	// The status is already sent; a failed write means that the client has gone.
	_ = json.NewEncoder(w).Encode(p)
}

var _ huma.StatusError = (*Problem)(nil)

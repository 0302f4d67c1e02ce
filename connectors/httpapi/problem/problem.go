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
	Type       string `json:"type,omitempty" doc:"for /v1/epcis endpoints: the EPCIS exception type"`
	Title      string `json:"title"`  // the text of the HTTP status
	Status     int    `json:"status"` // the HTTP status code
	Detail     string `json:"detail"` // what happened, and what to do
	Code       string `json:"code" doc:"stable error code"`
	Field      string `json:"field,omitempty" doc:"the invalid field of the request body, such as lines[2].quantity"`
	DeadLetter string `json:"dead_letter,omitempty" doc:"id of the dead letter, if the event became one"`
}

// The codes that any plan's API may answer with. A feature has further ones, and all others are those of dead letters.
const (
	// API error (503): The cluster cannot serve the request at the moment, for example because a group has no leader,
	// the cluster is paused or catching up, or the customer is being merged. Try again after `Retry-After`.
	CodeUnavailable = "unavailable"
	// API error (504): A write, or part of a batch, was not confirmed, so it may or may not have been applied. Retry
	// with the same id or `Idempotency-Key`.
	CodeUnknown = "outcome_unknown"
	// API error (404): The endpoint exists, but the requested resource does not.
	CodeNotFound = "not_found"
	// API error (429): The node has too many requests, pending writes or live feed clients. Retry after `Retry-After`.
	CodeOverloaded = "overloaded"
	// API error (504, 408): A read timed out (504), or the request body did not arrive in time (408).
	CodeTimeout = "timeout"
	// API error (500): An unexpected error occurred. The field `detail` describes it.
	CodeInternal = "internal"
	// API error (422, 400): A parameter, cursor or request field is invalid. The field `detail` says which.
	CodeBadParameter = "bad_parameter"
	// API error (422, 400): The request or import row must contain exactly one event, but has several or none.
	CodeManyEvents = "not_one_event"
	// API error (422): The endpoint does not accept the body's event type or structure, or the event uses the `source`
	// reserved for imports.
	CodeWrongType = "wrong_type"
	// API error (400): The body cannot be read.
	CodeBadRequest = "bad_request"
	// API error (413): The body has too many bytes, or a batch has too many events.
	CodeTooLarge = "too_large"
	// API error (401): The header `Authorization: Bearer` is missing or has an invalid token. For a rejected SSO token
	// or sign-in, `detail` says why.
	CodeTokenMissing = "token_missing"
	// API error (403): A web page sent a cross-origin write, or a node without tokens received an unknown `Host`
	// header. If the host name is yours, add it to `http.hosts`.
	CodeOriginForeign = "origin_foreign"
	// API error (409, 422): The cluster's current state or configuration does not allow the requested change.
	// The field `detail` says why.
	CodeRefused = "refused"
	// API error (415): The endpoint does not support this `Content-Type`, or the `Content-Encoding` is not gzip.
	CodeMediaType = "media_type_unsupported"
	// API error (404): No endpoint has this path. `/openapi.json` lists the endpoints.
	CodeUnknownPath = "unknown_path"
	// API error (405): The endpoint does not support this HTTP method.
	CodeMethod = "method_not_allowed"
	// API error (404): List endpoints are disabled, because the node's `limits.index_memory` is `0B`.
	CodeIndexOff = "index_off"

	// API error (403): The token is missing a required role, which `detail` specifies.
	CodeRoleMissing = "role_missing"
	// API error (403): The token is limited to certain locations, and the request goes beyond those locations.
	CodeLocationForbidden = "location_forbidden"
	// API error (403): The token is limited to certain brands, and the request goes beyond those brands.
	CodeBrandForbidden = "brand_forbidden"
	// API error (503): The audit record of this read could not be written, so no customer data is returned.
	CodeAuditFailed = "audit_failed"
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
	_ = json.NewEncoder(w).Encode(TruncateTexts(p))
}

var _ huma.StatusError = (*Problem)(nil)

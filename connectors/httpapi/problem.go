package httpapi

import (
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
	"anabranch.dev/operators/trace"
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

// The API's own problem codes. All others are dead letter codes.
const (
	codeUnavailable   = "unavailable"
	codeUnknown       = "outcome_unknown"
	codeNotFound      = "not_found"
	codeOverloaded    = "overloaded"
	codeTimeout       = "timeout"
	codeInternal      = "internal"
	codeBadParameter  = "bad_parameter"
	codeKeyMissing    = "idempotency_key_missing"
	codeKeyReused     = "idempotency_key_reused"
	codeOrderExists   = "order_exists"
	codeManyEvents    = "not_one_event"
	codeWrongType     = "wrong_type"
	codeBadRequest    = "bad_request"
	codeTooLarge      = "too_large"
	codeTokenMissing  = "token_missing"
	codeOriginForeign = "origin_foreign"
	codeRefused       = "refused"
	codeMediaType     = "media_type_unsupported"
	codeNotAcceptable = "not_acceptable"
	codeUnknownPath   = "unknown_path"
	codeMethod        = "method_not_allowed"
	codeShared        = "identifier_shared"
	codeStaff         = "identifier_of_staff"
	codeErased        = "person_erased"

	codeRoleMissing       = "role_missing"
	codeLocationForbidden = "location_forbidden"
	codeAuditFailed       = "audit_failed"
)

// codesByStatus lists the API's own codes by status, for the OpenAPI document.
var codesByStatus = map[int][]string{
	http.StatusBadRequest:            {codeBadRequest, codeBadParameter, codeKeyMissing, operators.CodeKeyInvalid, wire.CodeDryRun},
	http.StatusUnauthorized:          {codeTokenMissing},
	http.StatusForbidden:             {codeOriginForeign, codeRoleMissing, codeLocationForbidden},
	http.StatusNotFound:              {codeNotFound, codeUnknownPath, codeShared, codeStaff, codeErased, codeIndexOff},
	http.StatusNotAcceptable:         {codeNotAcceptable},
	http.StatusRequestTimeout:        {codeTimeout},
	http.StatusConflict:              append([]string{codeOrderExists, codeRefused, trace.CodeIDTaken}, orderConflicts...),
	http.StatusRequestEntityTooLarge: {codeTooLarge},
	http.StatusUnsupportedMediaType:  {codeMediaType},
	http.StatusUnprocessableEntity:   {codeBadParameter, codeKeyReused, codeManyEvents, codeWrongType, "and those of dead letters"},
	http.StatusTooManyRequests:       {codeOverloaded},
	http.StatusServiceUnavailable:    {codeUnavailable, codeAuditFailed},
	http.StatusGatewayTimeout:        {codeUnknown, codeTimeout},
}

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

func newProblem(status int, code, detail string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

// problemOf maps an error of the cluster to a problem. what names the request.
func problemOf(what string, err error) *Problem {
	detail := what + ": " + err.Error()
	var p *Problem
	switch {
	case errors.As(err, &p):
		return p
	case errors.Is(err, connectors.ErrNotFound):
		return newProblem(http.StatusNotFound, codeNotFound, detail)
	case errors.Is(err, connectors.ErrUnavailable):
		return newProblem(http.StatusServiceUnavailable, codeUnavailable, detail)
	case errors.Is(err, connectors.ErrOverloaded):
		return newProblem(http.StatusTooManyRequests, codeOverloaded, detail)
	case errors.Is(err, connectors.ErrUnknown):
		return newProblem(http.StatusGatewayTimeout, codeUnknown, detail)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return newProblem(http.StatusGatewayTimeout, codeTimeout, detail)
	}
	return newProblem(http.StatusInternalServerError, codeInternal, detail)
}

// problemOfCommand is problemOf for a write, whose outcome is unknown after a timeout.
func problemOfCommand(what string, err error) *Problem {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: %w", connectors.ErrUnknown, err)
	}
	return problemOf(what, err)
}

// problemOfAdmin is problemOfCommand for a change to the cluster itself, where an unclassified
// error means that the cluster's current state does not allow it.
func problemOfAdmin(what string, err error) *Problem {
	p := problemOfCommand(what, err)
	if p.Code == codeInternal {
		return newProblem(http.StatusConflict, codeRefused, p.Detail)
	}
	return p
}

// convertHumaError turns huma's errors about parameters and bodies into a Problem, so that every
// error has a code.
func convertHumaError(ctx huma.Context, _ string, v any) (any, error) {
	m, ok := v.(*huma.ErrorModel)
	if !ok {
		return v, nil
	}
	status := m.Status
	if r, ok := ctx.(*requestContext); ok {
		status = r.correctStatus(status)
	}
	p := newProblem(status, codeBadParameter, m.Detail)
	switch status {
	case http.StatusBadRequest:
		p.Code = codeBadRequest
	case http.StatusRequestEntityTooLarge:
		p.Code = codeTooLarge
	case http.StatusUnsupportedMediaType:
		p.Code = codeMediaType
	case http.StatusRequestTimeout:
		p.Code = codeTimeout
	case http.StatusInternalServerError:
		p.Code = codeInternal
	}
	for _, e := range m.Errors {
		p.Detail += "; " + e.Error()
	}
	return p, nil
}

// writeProblem answers outside of huma.
func writeProblem(w http.ResponseWriter, p *Problem) {
	maps.Copy(w.Header(), p.GetHeaders())
	w.Header().Set("Content-Type", p.ContentType(""))
	w.WriteHeader(p.Status)
	// The status is already sent; a failed write means that the client has gone.
	_ = json.NewEncoder(w).Encode(p)
}

var _ huma.StatusError = (*Problem)(nil)

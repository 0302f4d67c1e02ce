package httpapi

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/state"
)

// addRoute registers an operation with huma and returns its completed OpenAPI description. in and out are
// the schemas of raw bodies, or nil where huma derives them from the handler's types.
func addRoute[I, O any](a *api, op huma.Operation, in, out *huma.Schema, fn func(context.Context, *I) (*O, error)) *huma.Operation {
	a.attachRule(&op)
	huma.Register(a.huma, op, fn)
	item := a.huma.OpenAPI().Paths[op.Path]
	registered := item.Get
	switch op.Method {
	case http.MethodPost:
		registered = item.Post
	case http.MethodPut:
		registered = item.Put
	case http.MethodDelete:
		registered = item.Delete
	}
	a.schemas.documentOperation(registered, in, out)
	a.schemas.allowUnknownNames(registered)
	return registered
}

// addTypedRoute adds an operation with typed bodies.
func addTypedRoute[I, O any](a *api, method, path, id, summary string, fn func(context.Context, *I) (*O, error)) {
	addRoute(a, huma.Operation{Method: method, Path: path, OperationID: id, Summary: summary}, nil, nil, fn)
}

// addQueryRoute adds a GET operation with a raw response.
func addQueryRoute[I any](a *api, path, id, summary string, out *huma.Schema, fn func(context.Context, *I) (*rawResponse, error)) {
	addRoute(a, huma.Operation{Method: http.MethodGet, Path: path, OperationID: id, Summary: summary}, nil, out, fn)
}

// addCommandRoute adds an operation with a raw request body. Its method is POST, unless the path begins with another.
func addCommandRoute[I, O any](a *api, path, id, summary string, in, out *huma.Schema, fn func(context.Context, *I) (*O, error)) {
	maxBytes, method := a.cfg.MaxBodyBytes, http.MethodPost
	if other, rest, named := strings.Cut(path, " "); named {
		method, path = other, rest
	}
	if path == eventsPath { // where decodeEvents refuses all but tag reads of such a size
		maxBytes *= wire.ReportFactor
	}
	addRoute(a, huma.Operation{Method: method, Path: path, OperationID: id, Summary: summary,
		MaxBodyBytes: maxBytes + 1, BodyReadTimeout: a.cfg.Timeout, SkipValidateBody: true}, in, out, fn)
}

// response is a JSON body and the log index that it reflects.
type response[B any] struct {
	Index uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	Body  B
}

// respondWithIndex returns body with this node's applied index. If that can't be read, the problem
// begins with what, which should say if a command has taken effect.
func respondWithIndex[B any](ctx context.Context, a *api, what string, body B) (*response[B], error) {
	index, err := a.appliedIndex(ctx)
	if err != nil {
		return nil, problemOf(what, err)
	}
	return &response[B]{Index: index, Body: body}, nil
}

// rawResponse is a response whose body is already encoded.
type rawResponse struct {
	Index       uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func rawJSON(index uint64, body []byte) *rawResponse {
	return &rawResponse{Index: index, ContentType: "application/json", Body: body}
}

// encodeAnswer turns the result of a read into its response or problem. what names it in a problem.
func encodeAnswer(what string, answer state.Visitable, index uint64, err error) (*rawResponse, error) {
	if err != nil {
		return nil, problemOf(what, err)
	}
	body, err := wire.MarshalJSON(answer)
	if err != nil {
		return nil, problemOf(what, err)
	}
	return rawJSON(index, body), nil
}

// appliedIndex returns an index that all later reads include.
func (a *api) appliedIndex(ctx context.Context) (uint64, error) {
	s, err := a.cfg.Cluster.Status(ctx)
	if err != nil {
		return 0, err
	}
	return appliedOf(s), nil
}

// writeJSON returns only encoding errors, because huma panics on any error. A write fails only
// when the client has gone, and the server then closes the connection.
func writeJSON(w io.Writer, v any) error {
	var b bytes.Buffer
	if err := huma.DefaultJSONFormat.Marshal(&b, v); err != nil {
		return err
	}
	_, _ = b.WriteTo(w)
	return nil
}

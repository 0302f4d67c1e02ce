package route

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
)

// gate is what every request of an operation passes before its handler.
type gate struct{ Config }

// prepareRequest checks every request, and bounds all but streams.
func (g *gate) prepareRequest(route *Route, ctx huma.Context, next func(huma.Context)) {
	request, w := humago.Unwrap(ctx)
	admitted, err := g.admitCaller(route, request)
	if err != nil {
		problem.Write(w, problem.Of(route.ID, err))
		return
	}
	if g.Audited {
		admitted = access.WithRoute(admitted, route.Pattern)
	}
	r := &requestContext{verbatim: route.Verbatim}
	if p := g.checkRequest(route, ctx, &r.unknown); p != nil {
		problem.Write(w, p)
		return
	}
	if route.Streams {
		r.unknown.setHeaders(ctx)
		next(huma.WithContext(ctx, admitted))
		return
	}
	bounded, cancel := context.WithTimeout(admitted, g.Timeout)
	defer cancel()
	r.humaContext = huma.WithContext(ctx, bounded)
	next(r)
}

// admitCaller checks a route's rule, and returns the request's context with its caller.
func (g *gate) admitCaller(route *Route, request *http.Request) (context.Context, error) {
	if route.Rule.Open {
		return request.Context(), nil
	}
	c, err := g.Callers.FindCaller(request)
	if err != nil {
		return nil, err
	}
	return access.WithCaller(request.Context(), c), c.CheckRule(route.ID, route.Rule)
}

// checkRequest notes what no handler will read, and refuses a write that asks for a dry run.
func (g *gate) checkRequest(route *Route, ctx huma.Context, unknown *UnknownNames) *problem.Problem {
	r, _ := humago.Unwrap(ctx)
	op := ctx.Operation()
	writes := op.Method != http.MethodGet && !route.ReadsOnly
	for name, value := range splitQuery(r.URL.RawQuery) {
		if writes && wire.IsDryRun(name, value) {
			return problemOfDryRun("parameter", name)
		}
		if !takesParameter(route, op, name) {
			unknown.Parameters = wire.AddUnknownName(unknown.Parameters, wire.ShownName(name))
		}
	}
	if g.CountUnknownParameter != nil {
		for _, name := range unknown.Parameters {
			g.CountUnknownParameter(op.OperationID, name)
		}
	}
	if !writes {
		return nil
	}
	if name := findDryRunHeader(r.Header); name != "" {
		return problemOfDryRun("header", name)
	}
	if op.RequestBody == nil {
		return g.checkUnreadBody(r.Body, unknown)
	}
	return nil
}

func problemOfDryRun(where, name string) *problem.Problem {
	return problem.New(http.StatusBadRequest, wire.CodeDryRun, where+" "+name+": "+wire.DescribeCode(wire.CodeDryRun))
}

// splitQuery yields names and values in order. url.ParseQuery would drop those with a flaw.
func splitQuery(query string) func(yield func(name, value string) bool) {
	unescape := func(text string) string {
		if plain, err := url.QueryUnescape(text); err == nil {
			return plain
		}
		return text
	}
	return func(yield func(name, value string) bool) {
		for pair := range strings.SplitSeq(query, "&") {
			if name, value, _ := strings.Cut(pair, "="); name != "" && !yield(unescape(name), unescape(value)) {
				return
			}
		}
	}
}

func takesParameter(route *Route, op *huma.Operation, name string) bool {
	switch {
	case name == "key" && strings.Contains(op.Path, "{"), // see requestContext.Param
		route.TakesParameter != nil && route.TakesParameter(name):
		return true
	}
	return slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.In == "query" && p.Name == name })
}

// findDryRunHeader returns the name of a header that asks for a dry run, or "". Prefer (RFC 7240) does
// so in its value.
func findDryRunHeader(headers http.Header) string {
	for name, values := range headers {
		if slices.ContainsFunc(values, func(value string) bool { return wire.IsDryRun(name, value) }) {
			return name
		}
	}
	for _, preferences := range headers["Prefer"] {
		for preference := range strings.SplitSeq(preferences, ",") {
			if name, value, _ := strings.Cut(preference, "="); wire.IsDryRun(strings.TrimSpace(name), value) {
				return "Prefer"
			}
		}
	}
	return ""
}

// checkUnreadBody is checkRequest for the body of a command that takes none: a JSON object or a form.
func (g *gate) checkUnreadBody(body io.Reader, unknown *UnknownNames) *problem.Problem {
	text, err := io.ReadAll(io.LimitReader(body, g.MaxBodyBytes))
	if err != nil {
		return problem.New(http.StatusBadRequest, problem.CodeBadRequest, "read the body: "+err.Error())
	}
	fields := map[string]json.RawMessage{}
	if json.Unmarshal(text, &fields) != nil && !json.Valid(text) {
		for name, value := range splitQuery(string(bytes.TrimSpace(text))) {
			fields[name] = json.RawMessage(value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if wire.IsDryRun(name, string(fields[name])) {
			return problemOfDryRun("field", name)
		}
		unknown.Fields = wire.AddUnknownName(unknown.Fields, wire.ShownName(name))
	}
	return nil
}

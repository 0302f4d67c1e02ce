package route

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/httpapi/access"
)

// Route describes an operation. Pattern, Rule, ID and Summary are required.
type Route struct {
	Pattern string      // the method and the path, such as "GET /v1/things/{id}"
	Rule    access.Rule // who may use it

	ID, Summary, Description string
	Parameters               []*huma.Param // besides those that the handler's input declares
	Status                   int           // of a success; 0: 200

	// Request is the schema of a raw body, which the handler must check itself. It is nil if huma
	// reads the body into the handler's input, or if there is none.
	Request *huma.Schema
	// BodyFactor multiplies the size that a raw body may have; 0: 1.
	BodyFactor int64
	// Response is the schema of a raw answer. It is nil if huma derives it from the handler's output.
	Response *huma.Schema

	// ReadsOnly marks a POST that changes nothing, so that asking it for a dry run is harmless.
	ReadsOnly bool
	// TakesParameter, if set, reports whether the handler reads a query parameter that is not described.
	TakesParameter func(name string) bool
	// Verbatim marks an answer that is a file or a standard's document, with no room for the names that were ignored.
	Verbatim bool
	// Streams marks an answer of server-sent events. Its request has no deadline.
	Streams bool
}

// RuleExtension is the member of an OpenAPI operation that shows its rule.
const RuleExtension = "x-access"

// Add registers a route and returns its OpenAPI description, which the caller may complete.
// A route without a rule is refused to everybody, and makes [Router.Err] fail.
func Add[I, O any](r *Router, route Route, handle func(context.Context, *I) (*O, error)) *huma.Operation {
	if r.acceptRule(route.Pattern, route.Rule) {
		route.Rule = access.FitRule(r.plan, route.Rule)
	} else {
		route.Rule = access.Rule{} // it admits nobody, and the caller still gets a description to complete
	}
	op := r.newOperation(route)
	r.tagOperation(&op)
	op.Middlewares = huma.Middlewares{func(ctx huma.Context, next func(huma.Context)) { r.gate.prepareRequest(&route, ctx, next) }}
	op.Middlewares = append(op.Middlewares, r.screenBody)
	isSwitched := op.Method == http.MethodGet && r.Switches.isSwitched(op.Path)
	if isSwitched {
		op.Middlewares = append(op.Middlewares, r.Switches.noteOff)
	}
	var names nameKinds // known once the answer's schema is
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		if names != (nameKinds{}) {
			r.Names.addToAnswer(ctx, names)
		}
		next(ctx)
	})
	huma.Register(r.huma, op, handle)
	registered := findOperation(r.Document(), op.Method, op.Path)
	r.Schemas.documentOperation(registered, &route)
	r.Schemas.AllowUnknownNames(registered)
	names = r.Names.admitRoute(r.Schemas, registered, &route)
	if isSwitched {
		r.Schemas.allowOff(registered)
	}
	return registered
}

func (r *Router) newOperation(route Route) huma.Operation {
	method, path, _ := strings.Cut(route.Pattern, " ")
	op := huma.Operation{Method: method, Path: path, OperationID: route.ID, Summary: route.Summary,
		Description: strings.TrimSpace(route.Description + " " + route.Rule.Describe()),
		Parameters:  route.Parameters, DefaultStatus: route.Status,
		Extensions: map[string]any{RuleExtension: route.Rule}}
	if route.Request != nil {
		op.MaxBodyBytes = r.gate.MaxBodyBytes * cmp.Or(route.BodyFactor, 1)
		op.BodyReadTimeout, op.SkipValidateBody = r.gate.Timeout, true
	}
	if route.Streams {
		op.Responses = map[string]*huma.Response{"200": {Description: "OK", Content: map[string]*huma.MediaType{
			"text/event-stream": {Schema: &huma.Schema{Type: huma.TypeString}}}}}
	}
	return op
}

func findOperation(document *huma.OpenAPI, method, path string) *huma.Operation {
	item := document.Paths[path]
	switch method {
	case http.MethodPost:
		return item.Post
	case http.MethodPut:
		return item.Put
	case http.MethodDelete:
		return item.Delete
	}
	return item.Get
}

// IsRateLimited reports whether the rate limit applies to a path. Administration is exempt, so that
// an overloaded node can still be managed.
func IsRateLimited(path string) bool {
	for _, free := range []string{"/v1/cluster", "/v1/groups/", "/v1/shards", "/v1/activity", "/v1/live", "/debug/pprof/"} {
		if path == free || strings.HasPrefix(path, strings.TrimSuffix(free, "/")+"/") {
			return false
		}
	}
	return true
}

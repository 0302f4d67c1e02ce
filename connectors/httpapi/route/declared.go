package route

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/state"
)

// Lookup is what a feature says about a route that one of its operators declares with a query.
// The route itself is derived from that declaration, if the plan has the operator.
type Lookup struct {
	Path string // as the query declares it, such as "/v1/things/{id}"
	Rule access.Rule
	// Schema names the answer in the OpenAPI document; empty: the query's name.
	Schema string
	// ResolveKey, if set, returns the key that a name stands for to the request's caller.
	ResolveKey func(ctx context.Context, name string) (string, error)
	// Complete, if set, adjusts the question after the parameters were read into it.
	Complete func(ctx context.Context, question state.Visitable)
	// Ask, if set, takes the place of the one query, for an answer that is put together from several.
	Ask func(ctx context.Context, key string, consistency connectors.Consistency) (answer state.Visitable, index uint64, err error)
}

// AllowLookup states who may use a lookup. One that nobody speaks for needs all rights.
func (r *Router) AllowLookup(l Lookup) {
	if r.acceptRule("GET "+l.Path, l.Rule) {
		r.lookups[l.Path] = l
	}
}

// FindLookup returns what [Router.AllowLookup] was told about a path.
func (r *Router) FindLookup(path string) (l Lookup, found bool) {
	l, found = r.lookups[path]
	return l, found
}

// AllowList states who may read a list that an operator declares. One that nobody speaks for needs all rights.
func (r *Router) AllowList(name string, rule access.Rule) {
	if r.acceptRule("GET /v1/"+name, rule) {
		r.lists[name] = rule
	}
}

// FindListRule returns what [Router.AllowList] was told about a list.
func (r *Router) FindListRule(name string) (rule access.Rule, found bool) {
	rule, found = r.lists[name]
	return rule, found
}

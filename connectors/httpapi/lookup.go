package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Lookup is a query that declares a route of its own. Its operation and its get command are derived from it.
type Lookup struct {
	*operators.QueryPort
	Key        string        // name of the route's path parameter, if it has one
	Parameters []*huma.Param // the question's fields
}

// The characters of a lookup's names need no escaping in a URL or a shell. A route is below /v1,
// where tokens apply.
var (
	lookupName  = regexp.MustCompile(`^[a-z][a-z0-9_.-]*$`)
	lookupRoute = regexp.MustCompile(`^/v1(?:/\w[\w.-]*)+/\{([a-zA-Z]\w*)\}(?:/\w[\w.-]*)*$`)
	plainRoute  = regexp.MustCompile(`^/v1(?:/\w[\w.-]*)+()$`) // of a stage with one key
)

// epcisPath is reserved on every server, so that a plan stays valid when its program links the feature that serves it.
const epcisPath = "/v1/epcis/"

// ListLookups returns the lookups of a plan, on a server with these features. The faults of the others are a [*topology.Invalid].
// Whether one collides with a built-in route is left to [New] and [OpenAPI].
func ListLookups(plan *topology.Plan, features ...Feature) ([]Lookup, error) {
	return listLookups(plan, findDomain(features), nil)
}

func listLookups(plan *topology.Plan, domain *Domain, builtIn map[string]*huma.PathItem) (list []Lookup, err error) {
	var faults []string
	for _, s := range plan.Stages {
		for _, q := range s.Decl.Queries {
			// A plan may hold an operator of the domain twice. Only the first gets its route.
			if q.Lookup == nil || findCollision(q, list, nil) != nil && domain.Declares(q.NewAnswer()) {
				continue
			}
			l, err := describeLookup(q)
			if err = cmp.Or(err, findCollision(q, list, builtIn)); err != nil {
				faults = append(faults, fmt.Sprintf("stage %s: lookup %s: %v", q.Stage, q.Name, err))
				continue
			}
			list = append(list, l)
		}
	}
	if faults != nil {
		return list, &topology.Invalid{Name: plan.Name, Faults: faults}
	}
	return list, nil
}

func describeLookup(q *operators.QueryPort) (Lookup, error) {
	path := q.Lookup.Route
	match := lookupRoute.FindStringSubmatch(path)
	if match == nil && q.Lookup.Key != "" {
		match = plainRoute.FindStringSubmatch(path)
	}
	switch {
	case !lookupName.MatchString(q.Name):
		return Lookup{}, errors.New("the lookup's name is not valid as a command name: begin it with a letter " +
			"and write it in lower case, using only a-z, 0-9 and _.- (for example, late-parcels)")
	case match == nil:
		return Lookup{}, fmt.Errorf("route %q is malformed: want /v1/, one or more words and one parameter for the key, such as /v1/depots/{depot}", path)
	case !route.IsRateLimited(path) || strings.HasPrefix(path, epcisPath):
		return Lookup{}, fmt.Errorf("route %s is reserved for the built-in administration or EPCIS endpoints: "+
			"begin it with another word", path)
	case q.Lookup.Help == "":
		return Lookup{}, errors.New("help is missing: describe what the lookup returns")
	}
	parameters, err := describeParameters(q.NewQuestion())
	if err == nil && q.Lookup.Key != "" && match[1] != "" {
		i := slices.IndexFunc(parameters, func(p *huma.Param) bool { return p.Name == match[1] && p.Schema.Type == huma.TypeString })
		if i < 0 {
			return Lookup{}, fmt.Errorf("the lookup's Go request struct needs a string field with the tag v:%q "+
				"for the route's path parameter", match[1])
		}
		parameters = slices.Delete(parameters, i, i+1)
	}
	return Lookup{q, match[1], parameters}, err
}

// findCollision says which other lookup or built-in route has the same name or serves the same paths.
func findCollision(q *operators.QueryPort, others []Lookup, builtIn map[string]*huma.PathItem) error {
	route := q.Lookup.Route
	for _, other := range others {
		if other.Name == q.Name {
			return fmt.Errorf("stage %s already declares a lookup with this name; "+
				"rename one of the two, because lookup names must be unique across all stages", other.Stage)
		}
		if routesOverlap(other.Lookup.Route, route) {
			return fmt.Errorf("route %s collides with %s of lookup %s", route, other.Lookup.Route, other.Name)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(builtIn)) {
		if routesOverlap(path, route) && builtIn[path].Put == nil { // a PUT changes what its lookup shows
			return fmt.Errorf("route %s collides with the built-in endpoint %s", route, path)
		}
		if get := builtIn[path].Get; get != nil && get.OperationID == "get-"+q.Name {
			return fmt.Errorf("the built-in endpoint %s has the same name; rename the lookup", path)
		}
	}
	return nil
}

// routesOverlap reports whether some path matches both routes.
func routesOverlap(a, b string) bool {
	return slices.EqualFunc(strings.Split(a, "/"), strings.Split(b, "/"), func(x, y string) bool {
		return x == y || strings.HasPrefix(x, "{") || strings.HasPrefix(y, "{")
	})
}

// lookupAPI answers the lookups that a plan's operators declare.
type lookupAPI struct{ backend.Parts }

// addRoutes adds a route for each lookup. It must follow the built-in routes and those of features.
func (a *lookupAPI) addRoutes(r *route.Router, plan *topology.Plan, domain *Domain) error {
	lookups, err := listLookups(plan, domain, r.Document().Paths)
	for _, l := range lookups {
		stated, found := r.FindLookup(l.Lookup.Route)
		if !found || !domain.Declares(l.NewAnswer()) { // a user's lookup may have the route of a feature's
			stated = route.Lookup{Rule: access.AllRightsOnly}
		}
		var key []*huma.Param
		if l.Key != "" {
			key = append(key, &huma.Param{Name: l.Key, In: "path", Required: true, Schema: &huma.Schema{Type: huma.TypeString}})
		}
		schema := cmp.Or(stated.Schema, strings.ToUpper(l.Name[:1])+l.Name[1:])
		route.Add(r, route.Route{Pattern: "GET " + l.Lookup.Route, Rule: stated.Rule,
			ID: "get-" + l.Name, Summary: l.Lookup.Help, Parameters: append(key, l.Parameters...), Response: r.Schemas.DescribeAnswer(l.QueryPort, schema)},
			func(ctx context.Context, in *lookupInput) (*route.RawResponse, error) {
				return a.answerLookup(ctx, l, stated, in)
			})
	}
	return err
}

// lookupInput keeps the request, because huma reads only the parameters that a Go type names.
type lookupInput struct {
	route.ReadInput
	request huma.Context
}

// Resolve implements huma.Resolver.
func (in *lookupInput) Resolve(ctx huma.Context) []error {
	in.request = ctx
	return nil
}

func (a *lookupAPI) answerLookup(ctx context.Context, l Lookup, stated route.Lookup, in *lookupInput) (*route.RawResponse, error) {
	question := l.NewQuestion()
	name, fields := in.request.Param(l.Key), map[string]any{}
	if stated.ResolveKey != nil {
		resolved, err := stated.ResolveKey(ctx, name)
		if err != nil {
			return nil, problem.Of(l.Name+" "+name, err)
		}
		name = resolved
	}
	if l.Lookup.Key != "" && l.Key != "" {
		fields[l.Key] = name
	}
	if err := readParameters(in.request, l.Parameters, fields, question); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	}
	if field := a.Stages.FindLostField(question); field != "" { // it would be dropped on the way to another node
		return nil, problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, field+" needs a newer feature level: run cluster upgrade first")
	}
	if stated.Complete != nil {
		stated.Complete(ctx, question)
	}
	if err := backend.CheckKey(l.Name, l.Lookup.Prefix+name); err != nil && l.Key != "" {
		return nil, err
	}
	if l.Key == "location" { // before asking, since 404 would tell something of that location
		if err := access.CallerOf(ctx).RequireLocation(l.Name, name); err != nil {
			return nil, err
		}
	}
	ask := stated.Ask
	if ask == nil {
		ask = func(ctx context.Context, key string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
			return a.Stages.Ask(ctx, l.Stage, l.Name, key, question, consistency)
		}
	}
	answer, index, err := ask(ctx, cmp.Or(l.Lookup.Key, l.Lookup.Prefix+name), in.Consistency)
	return a.Answers.Reveal(ctx, strings.TrimSpace(l.Name+" "+name), answer, index, err)
}

package route

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/topology"
)

// Config of a [Router]. All fields but Codes, Tags, Callers, Audited and CountUnknownParameter are required.
type Config struct {
	Plan *topology.Plan
	// Title, Description and Version introduce the OpenAPI document.
	Title, Description, Version string
	// Codes are the problem codes that features add, by status.
	Codes map[int][]string
	// Tags group the operations.
	Tags []Tag
	// Callers says who has sent a request. With the zero value, everybody has all rights.
	Callers access.Authenticator
	// Audited is set if handlers record reads of customers, for which they need their route.
	Audited      bool
	MaxBodyBytes int64
	Timeout      time.Duration
	// CountUnknownParameter is called with each query parameter that an operation ignores.
	CountUnknownParameter func(operation, parameter string)
}

// Router collects the routes of one server. It is filled by one goroutine, before the first request.
type Router struct {
	// Schemas describes the bodies that huma can't derive from Go types.
	Schemas *Schemas
	// Switches are the features that can be off. They must be set before their routes are added.
	Switches Switches
	// Names must likewise be set before the routes whose answers have SKUs, locations or employees.
	Names Names

	plan     *topology.Plan
	tags     []Tag
	huma     huma.API
	gate     *gate
	lookups  map[string]Lookup      // by path
	lists    map[string]access.Rule // by name
	wrappers []func(http.Handler) http.Handler
	faults   []error
}

// NewRouter returns a router that adds its routes and /openapi.json to mux.
func NewRouter(mux *http.ServeMux, cfg Config) *Router {
	api := humago.New(mux, newHumaConfig(&cfg))
	return &Router{
		Schemas: &Schemas{registry: api.OpenAPI().Components.Schemas, plan: cfg.Plan, featureCodes: cfg.Codes,
			answers: map[string]reflect.Type{}, outputs: map[reflect.Type]bool{}},
		tags:    cfg.Tags,
		plan:    cfg.Plan,
		huma:    api,
		gate:    &gate{cfg},
		lookups: map[string]Lookup{},
		lists:   map[string]access.Rule{},
	}
}

func newHumaConfig(cfg *Config) huma.Config {
	hc := huma.DefaultConfig(cfg.Title, cfg.Version)
	hc.Info.Description = cfg.Description + " Fields and parameters that were ignored are listed in the headers " +
		"Anabranch-Unknown-Fields and " +
		"Anabranch-Unknown-Parameters and, except for EPCIS, in the response's unknown_fields and unknown_parameters."
	hc.Components.SecuritySchemes = map[string]*huma.SecurityScheme{"token": {Type: "http", Scheme: "bearer",
		Description: "required if the node has tokens; each operation's x-access lists the permissions that it needs"}}
	hc.Security = []map[string][]string{{}, {"token": {}}}
	hc.DocsPath = ""     // huma's own page loads third-party scripts
	hc.CreateHooks = nil // no $schema fields in bodies
	hc.SchemasPath = ""
	hc.Transformers = []huma.Transformer{convertHumaError}
	format := huma.Format{Marshal: writeJSON, Unmarshal: json.Unmarshal}
	hc.Formats = map[string]huma.Format{"application/json": format, "json": format}
	return hc
}

// Document returns the OpenAPI document of the routes that were added so far.
func (r *Router) Document() *huma.OpenAPI { return r.huma.OpenAPI() }

// Err names every route that lacks an access rule. A server must not start with such a router.
func (r *Router) Err() error { return errors.Join(r.faults...) }

// acceptRule reports whether a route's rule is complete, and notes the fault if it is not.
func (r *Router) acceptRule(pattern string, rule access.Rule) bool {
	err := rule.Validate()
	if err != nil {
		r.faults = append(r.faults, fmt.Errorf("httpapi: route %s: %w", pattern, err))
	}
	return err == nil
}

// AddWrapper puts a handler around the whole server, outside its guards, so that it also sees their refusals.
// It must pass each request on or refuse it, because nobody has checked the caller yet.
func (r *Router) AddWrapper(wrap func(next http.Handler) http.Handler) {
	r.wrappers = append(r.wrappers, wrap)
}

// Wrap returns h inside all handlers of [Router.AddWrapper], the last one outermost.
func (r *Router) Wrap(h http.Handler) http.Handler {
	for _, wrap := range r.wrappers {
		h = wrap(h)
	}
	return h
}

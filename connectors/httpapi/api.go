package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/http/pprof"
	"reflect"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/topology"
)

// Config of the API. Cluster, Plan, Decoder and Encoder are required.
type Config struct {
	Cluster connectors.Cluster
	// Plan names the event types, queries and their fields, for routing of
	// bodies and for the OpenAPI document.
	Plan *topology.Plan
	// Decoder turns bodies into events, and pseudonymises them.
	Decoder connectors.Decoder
	// Encoder turns records of the live feed into JSON.
	Encoder connectors.Encoder
	// Metrics serves /metrics; without it there is no such path.
	Metrics http.Handler
	// Version of the program, for the OpenAPI document.
	Version string
	// MaxBodyBytes limits a request body; 0: 1 MiB.
	MaxBodyBytes int64
	// Timeout is how long a request may take; 0: 10 s. The live feed has none.
	Timeout time.Duration
	// Tokens are the bearer tokens accepted below /v1 and /debug. They have all rights.
	// Without these and NamedTokens there is no authentication.
	Tokens []string
	// NamedTokens are further tokens, each with its roles and locations.
	NamedTokens []Token
	// Audit, if set, records reads of customers.
	Audit AuditFunc
	// MetricsTokens grant access to /metrics only. If there are any, /metrics requires one of them
	// or a token that may operate; otherwise it is open.
	MetricsTokens []string
	// Hosts are the Host headers that a node without Tokens accepts, besides localhost and IP
	// addresses. "*.example.org" matches every name below example.org.
	Hosts []string
	// LiveFeeds bounds the readers of the live feed; 0: 12,288, and 1,024 per host.
	LiveFeeds Limit
	// RequestRate limits queries and commands per second; 0: unlimited. Status and feeds are not counted.
	RequestRate int
	// Brokers are the node's Kafka addresses, which the status shows to producers.
	Brokers []string
	// CountUnknownParameter, if set, is called with each query parameter that an operation ignores.
	CountUnknownParameter func(operation, parameter string)
}

// Validate reports every fault of the configuration.
func (c *Config) Validate() error {
	var faults []error
	require := func(ok bool, fault string) {
		if !ok {
			faults = append(faults, errors.New("httpapi: "+fault))
		}
	}
	require(c.Cluster != nil, "Cluster is missing")
	require(c.Plan != nil, "Plan is missing")
	require(c.Decoder != nil, "Decoder is missing")
	require(c.Encoder != nil, "Encoder is missing")
	require(c.MaxBodyBytes >= 0, "MaxBodyBytes is negative")
	require(c.Timeout >= 0, "Timeout is negative")
	require(c.RequestRate >= 0, "RequestRate is negative")
	require(c.LiveFeeds.Total >= 0 && c.LiveFeeds.PerHost >= 0, "LiveFeeds is negative")
	return errors.Join(append(faults, c.checkTokens()...)...)
}

// api holds what handlers share. It is not changed after New.
type api struct {
	cfg     Config
	huma    huma.API
	schemas *schemas
	feeds   *feedHub
	tokens  tokenSet
	rules   map[string]rule // by method and path

	recordRules map[string]rule // of the live feed, by type
}

// New builds the handler of the whole API.
func New(cfg Config) (http.Handler, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	a, mux, err := newAPI(cfg)
	if err != nil {
		return nil, err
	}
	if cfg.Metrics != nil {
		mux.Handle("GET "+metricsPath, cfg.Metrics)
	}
	registerConsole(mux)
	registerProfiles(mux)
	mux.HandleFunc("/", unknownPathHandler(mux))
	return followEPCISBinding(a.cfg.MaxBodyBytes, guardAccess(&cfg, a.tokens, limitLiveFeeds(cfg.LiveFeeds, mux))), nil
}

// OpenAPI is the OpenAPI document of the operations for a plan.
func OpenAPI(plan *topology.Plan, version string) ([]byte, error) {
	a, _, err := newAPI(Config{Plan: plan, Version: version})
	if err != nil {
		return nil, err
	}
	return contract.MarshalDocument(a.huma.OpenAPI())
}

// newAPI registers all operations. It fails only on a faulty list or lookup.
func newAPI(cfg Config) (*api, *http.ServeMux, error) {
	cfg.MaxBodyBytes = cmp.Or(cfg.MaxBodyBytes, 1<<20)
	cfg.Timeout = cmp.Or(cfg.Timeout, 10*time.Second)
	mux := http.NewServeMux()
	hc := huma.DefaultConfig("Anabranch", cfg.Version)
	hc.Info.Description = "Live stock, orders, customers and decisions of an Anabranch cluster. " +
		"A key that can't stand in a path ('.', '..', '/') is given as '-' there and as key in the query: /v1/stock/-?key=.."
	if !HasConsole(cfg.Plan) {
		hc.Info.Title = cfg.Plan.Name
		hc.Info.Description = "Events, queries and administration of an Anabranch cluster. " +
			"A key that can't stand in a path ('.', '..', '/') is given as '-' there and as key in the query."
	}
	hc.Info.Description += " Fields and parameters that were ignored are named in the headers Anabranch-Unknown-Fields and " +
		"Anabranch-Unknown-Parameters and, except for EPCIS, in the answer's unknown_fields and unknown_parameters."
	hc.Components.SecuritySchemes = map[string]*huma.SecurityScheme{"token": {Type: "http", Scheme: "bearer", Description: "where the node has tokens; x-access of each operation says which rights it needs"}}
	hc.Security = []map[string][]string{{}, {"token": {}}}
	hc.DocsPath = ""     // huma's own page loads third-party scripts
	hc.CreateHooks = nil // no $schema fields in bodies
	hc.SchemasPath = ""
	hc.Transformers = []huma.Transformer{convertHumaError}
	format := huma.Format{Marshal: writeJSON, Unmarshal: json.Unmarshal}
	hc.Formats = map[string]huma.Format{"application/json": format, "json": format}
	a := &api{cfg: cfg, huma: humago.New(mux, hc), feeds: &feedHub{cfg: &cfg},
		tokens: newTokenSet(cfg.Tokens, cfg.NamedTokens), rules: maps.Clone(routeRules), recordRules: listRecordRules(cfg.Plan)}
	a.schemas = &schemas{registry: a.huma.OpenAPI().Components.Schemas, plan: cfg.Plan, answers: map[string]reflect.Type{}}
	a.huma.UseMiddleware(a.prepareRequest)

	a.registerQueries()
	for _, q := range ListQueries(cfg.Plan) {
		a.registerPlanQuery(q)
	}
	a.registerTags()
	a.registerCustomers()
	a.registerCommands()
	a.registerImports()
	a.registerEPCIS()
	a.registerReports()
	a.registerDeadLetters()
	a.registerStatus()
	a.registerToken()
	a.registerCluster()
	a.registerMembers()
	a.registerRepairs()
	a.registerTopics()
	a.registerSnapshots()
	a.registerLive()
	a.documentTypeRules()
	return a, mux, errors.Join(a.registerLists(), a.registerLookups())
}

// prepareRequest checks every request, and bounds all but the live feed.
func (a *api) prepareRequest(ctx huma.Context, next func(huma.Context)) {
	request, w := humago.Unwrap(ctx)
	op := ctx.Operation()
	admitted, err := a.admitCaller(op, request)
	if err != nil {
		writeProblem(w, problemOf(op.OperationID, err))
		return
	}
	if a.cfg.Audit != nil {
		admitted = context.WithValue(admitted, routeKey{}, op.Method+" "+op.Path)
	}
	r := &requestContext{}
	if p := a.checkRequest(ctx, &r.unknown); p != nil {
		writeProblem(w, p)
		return
	}
	if op.Path == livePath {
		r.unknown.setHeaders(ctx)
		next(huma.WithContext(ctx, admitted))
		return
	}
	bounded, cancel := context.WithTimeout(admitted, a.cfg.Timeout)
	defer cancel()
	r.humaContext = huma.WithContext(ctx, bounded)
	next(r)
}

// unknownPathHandler answers unrouted requests: 405 if the path has another method, else 404.
func unknownPathHandler(mux *http.ServeMux) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var allowed []string
		path := r.URL.Path
		if strings.HasPrefix(path, customersPath) {
			path = customersPath + "…"
		}
		for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete} {
			other := r.Clone(r.Context())
			other.Method = method
			if _, pattern := mux.Handler(other); pattern != "/" {
				allowed = append(allowed, method)
			}
		}
		if len(allowed) > 0 {
			w.Header()["Allow"] = allowed
			writeProblem(w, newProblem(http.StatusMethodNotAllowed, codeMethod, r.Method+" is not served at "+path))
			return
		}
		writeProblem(w, newProblem(http.StatusNotFound, codeUnknownPath, "nothing is served at "+path+"; see /openapi.json"))
	}
}

const metricsPath = "/metrics"

// profilesPath is where Go's profiler answers, as in every Go program.
const profilesPath = "/debug/pprof/"

// registerProfiles serves the endpoints of go tool pprof and go tool trace.
func registerProfiles(mux *http.ServeMux) {
	mux.HandleFunc("GET "+profilesPath, pprof.Index)
	mux.HandleFunc("GET "+profilesPath+"profile", pprof.Profile)
	mux.HandleFunc("GET "+profilesPath+"trace", pprof.Trace)
}

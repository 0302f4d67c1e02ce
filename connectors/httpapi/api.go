package httpapi

import (
	"cmp"
	"errors"
	"net/http"
	"net/http/pprof"
	"reflect"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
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
	Encoder RecordEncoder
	// OpenRecipient, if set, decrypts a customer's recipient for a customer card.
	OpenRecipient func(typ, sealed string) (value string, ok bool)
	// Features add their routes to those that any plan has. Without the features that know its operators,
	// a plan's events, records, lookups and lists need a token with all rights.
	Features []Feature
	// Metrics serves /metrics; without it there is no such path.
	Metrics http.Handler
	// Version of the program, for the OpenAPI document.
	Version string
	// MaxBodyBytes limits a request body; 0: 1 MiB.
	MaxBodyBytes int64
	// Timeout is how long a request may take; 0: 10 s. The live feed has none.
	Timeout time.Duration
	// Tokens are the bearer tokens accepted below /v1 and /debug. They have all rights.
	// Without these, NamedTokens and Credentials there is no authentication.
	Tokens []string
	// NamedTokens are further tokens, each with its roles and locations.
	NamedTokens []access.Token
	// Credentials are those that change while the server runs.
	Credentials Credentials
	// Audit, if set, records reads of customers.
	Audit access.AuditFunc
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
	faults = append(faults, checkFeatures(c.Features))
	return errors.Join(append(faults, c.checkTokens()...)...)
}

// New builds the handler of the whole API. It fails if a route has no access rule.
func New(cfg Config) (http.Handler, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	mux, callers := http.NewServeMux(), cfg.newAuthenticator()
	router, err := buildRouter(mux, callers, cfg)
	if err != nil {
		return nil, err
	}
	if cfg.Metrics != nil {
		mux.Handle("GET "+metricsPath, cfg.Metrics)
	}
	registerConsole(mux)
	registerProfiles(mux)
	mux.HandleFunc("/", unknownPathHandler(mux))
	return router.Wrap(guardAccess(&cfg, callers, limitLiveFeeds(cfg.LiveFeeds, carryTrace(mux)))), nil
}

// OpenAPI is the OpenAPI document of the operations for a plan, on a server with these features.
func OpenAPI(plan *topology.Plan, version string, features ...Feature) ([]byte, error) {
	router, err := buildIdleRouter(Config{Plan: plan, Version: version, Features: features})
	if err != nil {
		return nil, err
	}
	return contract.MarshalDocument(router.Document())
}

// ListBodyTypes returns the Go types that [OpenAPI] describes, except those of events.
func ListBodyTypes(plan *topology.Plan, features ...Feature) ([]reflect.Type, error) {
	router, err := buildIdleRouter(Config{Plan: plan, Features: features})
	if err != nil {
		return nil, err
	}
	return router.Schemas.ListTypes(), nil
}

// buildIdleRouter returns a router that has no cluster, and so can only describe its operations.
func buildIdleRouter(cfg Config) (*route.Router, error) {
	if err := checkFeatures(cfg.Features); err != nil {
		return nil, err
	}
	return buildRouter(http.NewServeMux(), access.Authenticator{}, cfg)
}

// buildRouter adds all operations to mux. It fails on a route without a rule, and on a faulty list or lookup.
func buildRouter(mux *http.ServeMux, callers access.Authenticator, cfg Config) (*route.Router, error) {
	cfg.MaxBodyBytes = cmp.Or(cfg.MaxBodyBytes, 1<<20)
	cfg.Timeout = cmp.Or(cfg.Timeout, 10*time.Second)
	plan, cluster, domain := cfg.Plan, cfg.Cluster, findDomain(cfg.Features)
	title, description, liveExample := introducePlan(plan, domain)
	r := route.NewRouter(mux, route.Config{Plan: plan, Title: title, Description: description, Version: cfg.Version, Codes: domain.Codes,
		Tags:    slices.Concat(commonTags, domain.Tags),
		Callers: callers, Audited: cfg.Audit != nil, MaxBodyBytes: cfg.MaxBodyBytes, Timeout: cfg.Timeout, CountUnknownParameter: cfg.CountUnknownParameter})

	stages := backend.NewStages(plan, cluster)
	policy := domain.NewPolicy(plan, stages)
	answers := backend.NewAnswers(stages, policy, cfg.Audit)
	intake := backend.NewIntake(plan, cfg.Decoder, policy, cfg.MaxBodyBytes)
	parts := backend.Parts{Plan: plan, Cluster: cluster, Decoder: cfg.Decoder, Stages: stages, Answers: answers,
		Intake: intake, Audit: cfg.Audit, MaxBodyBytes: cfg.MaxBodyBytes, Timeout: cfg.Timeout,
		OpenRecipient: cfg.OpenRecipient}

	clusterapi.AddRoutes(r, cluster, cfg.Audit, cfg.Brokers)
	addRightsRoute(r, cluster)
	if callers.Provider != nil {
		addSignInRoutes(r, callers.Provider)
	}
	(&eventAPI{Parts: parts, switches: &r.Switches, domain: domain}).addRoute(r, plan, policy)
	(&deadLetterAPI{parts}).addRoutes(r)
	feeds := &feedHub{cluster: cluster, encoder: cfg.Encoder, policy: policy}
	(&liveAPI{feeds: feeds, recordRules: listRecordRules(plan, policy), audit: cfg.Audit}).addRoute(r, plan, liveExample)
	for _, q := range ListQueries(plan, cfg.Features...) {
		addQueryRoute(r, answers, q)
	}
	for _, f := range cfg.Features {
		if f.AddRoutes != nil {
			f.AddRoutes(r, parts)
		}
	}
	addTokenRoute(r, cluster, cfg.Audit != nil) // after the features, which provide the names of its locations
	// Lists and lookups come last: they take their rules from the features, and must not collide with any other route.
	listErr := (&listAPI{Parts: parts, policy: policy}).addRoutes(r, plan, domain)
	lookupErr := (&lookupAPI{parts}).addRoutes(r, plan, domain)
	r.CompleteDocument()
	return r, errors.Join(listErr, lookupErr, r.Err())
}

// introducePlan returns the texts with which the OpenAPI document presents a plan.
func introducePlan(plan *topology.Plan, domain *Domain) (title, description, liveExample string) {
	if domain.Matches(plan) {
		return domain.Title, domain.Description, domain.LiveExample
	}
	return plan.Name, "Events, queries and administration of an Anabranch cluster. " +
		"If a key can't appear in a path ('.', '..', '/'), put '-' in the path and pass the key in the query parameter key.", ""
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
			problem.Write(w, problem.New(http.StatusMethodNotAllowed, problem.CodeMethod, r.Method+" is not allowed for "+path))
			return
		}
		problem.Write(w, problem.New(http.StatusNotFound, problem.CodeUnknownPath,
			"no endpoint has the path "+path+"; see /openapi.json"))
	}
}

// customersPath is followed by a raw identifier, so no response may quote such a path. That holds
// without the feature that serves it too, because a client may ask the wrong program.
const customersPath = "/v1/customers/"

const metricsPath = "/metrics"

// profilesPath is where Go's profiler answers, as in every Go program.
const profilesPath = "/debug/pprof/"

// registerProfiles serves the endpoints of go tool pprof and go tool trace.
func registerProfiles(mux *http.ServeMux) {
	mux.HandleFunc("GET "+profilesPath, pprof.Index)
	mux.HandleFunc("GET "+profilesPath+"profile", pprof.Profile)
	mux.HandleFunc("GET "+profilesPath+"trace", pprof.Trace)
}

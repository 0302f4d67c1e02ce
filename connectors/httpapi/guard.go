package httpapi

import (
	"cmp"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/time/rate"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// guardAccess wraps the API in origin checks, token authentication and the rate limit. Health checks,
// the OpenAPI document and the console's files stay open, as do metrics unless they have their
// own tokens.
func guardAccess(cfg *Config, callers access.Authenticator, next http.Handler) http.Handler {
	metricsTokens := cmp.Or(cfg.Credentials.MetricsTokens, access.NewTokenSet(cfg.MetricsTokens, nil))
	limiter, tenants := newRateLimiter(cfg.RequestRate), newTenantGuard(cfg)
	return requireSameOrigin(cfg, callers.IsOpen(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := r.URL.Path
		c, err := findCaller(r, callers, metricsTokens)
		switch {
		case err != nil:
			problem.Write(w, problem.Of("check the token", err))
		case path == metricsPath || strings.HasPrefix(path, profilesPath): // no operations, so they have no rules of their own
			if err := c.CheckRule(path, access.OperatorsOnly); err != nil {
				problem.Write(w, problem.Of(path, err))
				return
			}
			next.ServeHTTP(w, r)
		case c.IsTenant():
			tenants.serve(c, w, r, next)
		case isProtected(path) && route.IsRateLimited(path) && !limiter.Allow():
			problem.Write(w, problem.New(http.StatusTooManyRequests, problem.CodeOverloaded,
				"this node's request rate limit is exceeded; retry later"))
		default:
			next.ServeHTTP(w, r)
		}
	}))
}

// newRateLimiter admits so many requests a second, or with 0 all. The burst is a tenth of a second's worth.
func newRateLimiter(perSecond int) *rate.Limiter {
	if perSecond == 0 {
		return rate.NewLimiter(rate.Inf, 0)
	}
	return rate.NewLimiter(rate.Limit(perSecond), max(perSecond/10, 1))
}

// findCaller asks for the token that a request's path needs, if any.
func findCaller(r *http.Request, callers access.Authenticator, metricsTokens *access.TokenSet) (*access.Caller, error) {
	if isProtected(r.URL.Path) {
		return callers.FindCaller(r)
	}
	if r.URL.Path != metricsPath || metricsTokens == nil {
		return access.Anonymous, nil
	}
	if scraper := metricsTokens.FindCaller(access.ReadBearer(r)); scraper != nil {
		return scraper, nil
	}
	if callers.IsOpen() {
		return nil, access.RefuseMissingToken()
	}
	return callers.FindCaller(r)
}

// isProtected reports whether the API's tokens apply to a path.
func isProtected(path string) bool {
	return strings.HasPrefix(path, "/v1/") || strings.HasPrefix(path, profilesPath)
}

// requireSameOrigin refuses cross-origin writes from browsers. Without tokens it also checks the Host
// header, so that DNS rebinding gives a foreign page no access.
func requireSameOrigin(cfg *Config, isOpen bool, next http.Handler) http.Handler {
	foreign := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := foreign.Check(r); err != nil {
			problem.Write(w, problem.New(http.StatusForbidden, problem.CodeOriginForeign,
				"request from a web page of another origin denied: "+err.Error()))
			return
		}
		if isOpen && needsHostCheck(r) && !cfg.answersTo(r.Host) {
			problem.Write(w, problem.New(http.StatusForbidden, problem.CodeOriginForeign,
				"a node without tokens accepts only localhost, its IP address or a configured name as the Host header, not "+
					strconv.Quote(r.Host)+"; if that name is yours, add it to http.hosts"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// needsHostCheck exempts non-TCP connections, which no browser makes, and unprotected paths on
// network addresses, which probes and scrapers request under any name.
func needsHostCheck(r *http.Request) bool {
	a, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return ok && (a.IP.IsLoopback() || isProtected(r.URL.Path))
}

// answersTo reports whether a node without tokens accepts a Host header.
func (c *Config) answersTo(header string) bool {
	listCertified := c.Credentials.ListCertifiedHosts
	return isOwnHost(header, c.Hosts) || listCertified != nil && isOwnHost(header, listCertified())
}

// isOwnHost reports whether a Host header is one that a third party's DNS can't point here.
func isOwnHost(header string, names []string) bool {
	canonical := func(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }
	host := canonical(hostOf(header))
	if host == "" || host == "localhost" || strings.HasSuffix(host, ".localhost") || net.ParseIP(strings.Trim(host, "[]")) != nil {
		return true
	}
	return slices.ContainsFunc(names, func(name string) bool {
		if domain, wildcard := strings.CutPrefix(canonical(name), "*."); wildcard {
			return strings.HasSuffix(host, "."+domain)
		}
		return host == canonical(name)
	})
}

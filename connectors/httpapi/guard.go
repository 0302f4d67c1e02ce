package httpapi

import (
	"crypto/sha256"
	"crypto/subtle"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/time/rate"
)

const metricsPath = "/metrics"

// guard lets requests through to the API that may come, and as many as may.
// Health, the OpenAPI document and the files of the console page stay open, and so do
// metrics unless they have tokens of their own.
func guard(cfg *Config, next http.Handler) http.Handler {
	tokens, metricsTokens := hashTokens(cfg.Tokens), hashTokens(slices.Concat(cfg.MetricsTokens, cfg.Tokens))
	limiter := rate.NewLimiter(rate.Inf, 0)
	if cfg.RequestRate > 0 {
		// A tenth of a second's worth may come at once.
		limiter = rate.NewLimiter(rate.Limit(cfg.RequestRate), max(cfg.RequestRate/10, 1))
	}
	return sameOrigin(cfg, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == metricsPath && len(cfg.MetricsTokens) > 0 && !shows(r, metricsTokens) {
			demandToken(w)
			return
		}
		if !isProtected(r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		if len(tokens) > 0 && !shows(r, tokens) {
			demandToken(w)
			return
		}
		if counted(r.URL.Path) && !limiter.Allow() {
			p := problem(http.StatusTooManyRequests, codeOverloaded, "this node takes no more requests in this second")
			p.retryAfter = "1"
			writeProblem(w, p)
			return
		}
		next.ServeHTTP(w, r)
	}))
}

// isProtected says whether a path is one that the API's tokens are for.
func isProtected(path string) bool {
	return strings.HasPrefix(path, "/v1/") || strings.HasPrefix(path, profilesPath)
}

func hashTokens(tokens []string) (sums [][sha256.Size]byte) {
	for _, t := range tokens {
		sums = append(sums, sha256.Sum256([]byte(t)))
	}
	return sums
}

func demandToken(w http.ResponseWriter) {
	p := problem(http.StatusUnauthorized, codeTokenMissing, "this node wants the header Authorization: Bearer with one of its tokens")
	p.authenticate = "Bearer"
	writeProblem(w, p)
}

// sameOrigin keeps web pages of others from using a browser that can reach this node: to
// write, and without tokens also to read, under a name of theirs that leads here.
func sameOrigin(cfg *Config, next http.Handler) http.Handler {
	foreign := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := foreign.Check(r); err != nil {
			writeProblem(w, problem(http.StatusForbidden, codeOriginForeign, "a web page of another origin has sent this: "+err.Error()))
			return
		}
		if len(cfg.Tokens) == 0 && needsHostCheck(r) && !isOwnHost(r.Host, cfg.Hosts) {
			writeProblem(w, problem(http.StatusForbidden, codeOriginForeign,
				"a node without tokens is asked as localhost, by its IP address or by a name in its configuration, not as "+
					strconv.Quote(r.Host)+"; if that name is yours, add it to http.hosts"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// needsHostCheck exempts the probes and scrapers in a network, which ask by any name for
// what is open with tokens too, and what has not come by TCP, as browsers do.
func needsHostCheck(r *http.Request) bool {
	a, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return ok && (a.IP.IsLoopback() || isProtected(r.URL.Path))
}

// isOwnHost says whether a Host header is one that no stranger's DNS can lead here.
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

// shows says whether a request carries one of the tokens. How long it takes
// tells nothing about them.
func shows(r *http.Request, tokens [][sha256.Size]byte) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	sum := sha256.Sum256([]byte(strings.TrimSpace(token)))
	found := 0
	for i := range tokens {
		found |= subtle.ConstantTimeCompare(sum[:], tokens[i][:])
	}
	return found == 1 && strings.EqualFold(scheme, "Bearer")
}

// counted says whether the rate limit is about a path. Who looks after a node
// that has too much to do is let in.
func counted(path string) bool {
	for _, free := range []string{"/v1/cluster", "/v1/groups/", "/v1/shards", livePath, profilesPath} {
		if path == free || strings.HasPrefix(path, strings.TrimSuffix(free, "/")+"/") {
			return false
		}
	}
	return true
}

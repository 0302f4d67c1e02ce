package httpapi

import (
	"fmt"
	"net/http"
	"sync"

	"golang.org/x/time/rate"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

// Limits of one tenant on one node.
const (
	// Limit (api): Concurrent requests per node from one brand's tokens.
	// Beyond (refusal): The request gets 429 `overloaded`.
	maxTenantRequests = 64
	// Limit (api): Open live feeds per node for one brand's tokens.
	// Beyond (refusal): The request gets 429 `overloaded`.
	maxTenantFeeds = 8
)

// tenantGuard gives each tenant limits of its own, so that it uses up neither another's nor the retailer's.
// A token counts for its first brand, so more tokens give a brand no more room.
type tenantGuard struct {
	cluster     connectors.Cluster
	requestRate int

	mu      sync.Mutex             // guards byBrand
	byBrand map[string]*tenantRoom // only brands that some valid token has named
}

// tenantRoom is what one tenant may use. Each open request or feed has an element in its channel.
type tenantRoom struct {
	limiter         *rate.Limiter
	requests, feeds chan struct{}
}

func newTenantGuard(cfg *Config) *tenantGuard {
	return &tenantGuard{cluster: cfg.Cluster, requestRate: cfg.RequestRate, byBrand: map[string]*tenantRoom{}}
}

func (g *tenantGuard) findRoom(brand string) *tenantRoom {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.byBrand[brand] == nil {
		g.byBrand[brand] = &tenantRoom{newRateLimiter(g.requestRate), make(chan struct{}, maxTenantRequests), make(chan struct{}, maxTenantFeeds)}
	}
	return g.byBrand[brand]
}

func (g *tenantGuard) serve(c *access.Caller, w http.ResponseWriter, r *http.Request, next http.Handler) {
	// A node of an older release would answer a tenant's list with more than its part.
	if levels, ok := g.cluster.(connectors.LevelReader); ok && levels.ReadLevel() < feature.Tenants {
		problem.Write(w, problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded,
			"a token that is limited to brands needs a newer feature level: run cluster upgrade first"))
		return
	}
	brand := c.Brands[0]
	room := g.findRoom(brand)
	if !room.limiter.Allow() {
		problem.Write(w, problem.New(http.StatusTooManyRequests, problem.CodeOverloaded,
			"the brand "+brand+" has exceeded its request rate limit on this node; retry later"))
		return
	}
	open, what := room.requests, "requests"
	if r.URL.Path == livePath {
		open, what = room.feeds, "live feeds"
	}
	select {
	case open <- struct{}{}:
		defer func() { <-open }()
		next.ServeHTTP(w, r)
	default:
		problem.Write(w, problem.New(http.StatusTooManyRequests, problem.CodeOverloaded,
			fmt.Sprintf("the brand %s has %d %s open, which is its limit on this node", brand, cap(open), what)))
	}
}

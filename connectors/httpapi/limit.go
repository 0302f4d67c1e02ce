package httpapi

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"

	"golang.org/x/time/rate"

	"anabranch.dev/connectors/httpapi/problem"
)

// Limit bounds the number of open connections or live feeds. A zero field means its default.
type Limit struct {
	Total   int
	PerHost int // from one IP address
}

// Feeds stay well below connections, so that their readers leave room for orders.
var (
	defaultConnections = Limit{Total: 16384, PerHost: 2048}
	defaultLiveFeeds   = Limit{Total: 12288, PerHost: 1024}
)

// quota counts what is open against a Limit.
type quota struct {
	limit Limit

	mu     sync.Mutex // guards what follows
	total  int
	byHost map[string]int
}

func newQuota(limit, defaults Limit) *quota {
	return &quota{limit: Limit{cmp.Or(limit.Total, defaults.Total), cmp.Or(limit.PerHost, defaults.PerHost)}, byHost: map[string]int{}}
}

// acquire counts one more for a remote address, or returns the limit that prevents it.
func (q *quota) acquire(address string) error {
	host := hostOf(address)
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.byHost[host] >= q.limit.PerHost:
		return fmt.Errorf("%s already has %d open connections, which is the limit per host", host, q.limit.PerHost)
	case q.total >= q.limit.Total:
		return fmt.Errorf("%d connections are already open, which is the limit of this node", q.limit.Total)
	}
	q.total++
	q.byHost[host]++
	return nil
}

func (q *quota) release(address string) {
	host := hostOf(address)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.total--
	if q.byHost[host]--; q.byHost[host] == 0 {
		delete(q.byHost, host)
	}
}

// limitedListener closes connections beyond its quota at once. Left in the backlog, they would
// delay those of other hosts.
type limitedListener struct {
	net.Listener
	quota   *quota
	log     *slog.Logger
	logRate rate.Sometimes
	refused int // since the start
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if err = l.quota.acquire(c.RemoteAddr().String()); err == nil {
			return c, nil
		}
		_ = c.Close() // nothing was written that could be lost
		l.refused++
		l.logRate.Do(func() { l.log.Warn("http: connections rejected", "cause", err, "since_start", l.refused) })
	}
}

// trackState is the server's ConnState hook. Wrapping connections to see them close would hide
// their type, by which the server recognises TLS.
func (l *limitedListener) trackState(c net.Conn, state http.ConnState) {
	if state == http.StateClosed || state == http.StateHijacked {
		l.quota.release(c.RemoteAddr().String())
	}
}

// limitLiveFeeds refuses readers of the live feed beyond a limit. One connection may
// carry many.
func limitLiveFeeds(limit Limit, next http.Handler) http.Handler {
	feeds := newQuota(limit, defaultLiveFeeds)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == livePath {
			if err := feeds.acquire(r.RemoteAddr); err != nil {
				problem.Write(w, problem.New(http.StatusTooManyRequests, problem.CodeOverloaded,
					"too many live feeds: "+err.Error()))
				return
			}
			defer feeds.release(r.RemoteAddr)
		}
		next.ServeHTTP(w, r)
	})
}

// hostOf is an address without its port, if it has one.
func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

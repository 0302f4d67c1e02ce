package signin

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/internal/lib/reload"
	"anabranch.dev/internal/lib/wait"
)

const (
	// fetchEvery bounds how long a key is trusted after the provider has withdrawn it.
	fetchEvery = time.Minute
	// fetchPause lies between any two fetches, so that made-up tokens can't make a node flood the provider.
	fetchPause = 2 * time.Second
	// providerTimeout bounds a fetch, and the redemption of a code.
	providerTimeout = 5 * time.Second
	// maxRedemptions bounds the requests that callers without a token have under way at the provider. More get 429.
	// It exceeds what one peer address can start, so that others still get a turn.
	maxRedemptions = peerBurst + clientBurst
)

// Provider implements access.Provider. It is safe for concurrent use.
type Provider struct {
	cfg         Config
	mapping     *mapping
	client      *http.Client
	authorities *reload.Value[*x509.CertPool] // nil: the system's
	secret      *reload.Value[string]         // nil for a public client
	log         *slog.Logger
	verified    callerCache
	redemptions chan struct{} // holds a value for each one under way
	fetchWanted chan struct{} // wakes Run

	// Codes and renewals have separate limiters, so that a client with a stale refresh token can sign in again.
	failedCodes, failedRenewals failureLimiter
	issued                      issuedTokens

	mu        sync.Mutex    // guards what follows; never held while the provider is asked
	metadata  *metadata     // of the last good fetch; nil before it
	outage    error         // of the last fetch
	fetchDone chan struct{} // closed when the fetch that is under way, or else the next one, has ended
}

// Open reads the configured files. It does not ask the provider: [Provider.Run] does.
func Open(cfg Config, log *slog.Logger) (p *Provider, err error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	p = &Provider{cfg: cfg, log: log, redemptions: make(chan struct{}, maxRedemptions),
		fetchWanted: make(chan struct{}, 1), fetchDone: make(chan struct{})}
	p.mapping, err = parseMapping(cfg)
	if err == nil && cfg.CAFile != "" {
		p.authorities, err = reload.OpenAuthorities("http.oidc.ca_file", cfg.CAFile, log)
	}
	if err == nil && cfg.ClientSecretFile != "" {
		p.secret, err = reload.Open("http.oidc.client_secret_file", []string{cfg.ClientSecretFile}, parseSecret, log)
	}
	if err != nil {
		return nil, err
	}
	p.client = newClient(p.authorities)
	return p, nil
}

// CheckFiles reads the configured files again, and says why one is not in use, if so.
func (p *Provider) CheckFiles() error { return cmp.Or(p.authorities.Check(), p.secret.Check()) }

func parseSecret(texts [][]byte) (string, error) {
	secret := strings.TrimSpace(string(texts[0]))
	if secret == "" {
		return "", errors.New("the file is empty")
	}
	return secret, nil
}

// Issuer implements access.Provider.
func (p *Provider) Issuer() string { return p.cfg.Issuer }

// Run keeps the provider's keys and addresses current until ctx ends. It outlasts any outage.
func (p *Provider) Run(ctx context.Context) {
	for {
		fetched, err := p.fetchMetadata(ctx)
		if ctx.Err() != nil {
			return
		}
		p.recordFetch(fetched, err)
		wait.Sleep(ctx, fetchPause)
		if err == nil {
			wait.SleepOrWake(ctx, fetchEvery-fetchPause, p.fetchWanted)
		}
	}
}

func (p *Provider) recordFetch(fetched *metadata, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case err != nil && p.outage == nil:
		p.log.Warn("the identity provider can't be used: nobody can sign in, but static tokens work", "issuer", p.cfg.Issuer, "err", err)
	case err == nil && (p.outage != nil || p.metadata == nil):
		p.log.Info("the identity provider is reachable", "issuer", p.cfg.Issuer, "keys", len(fetched.keys))
	}
	if err == nil {
		fetched.takeOverKeys(p.metadata)
		p.metadata = fetched
	}
	p.outage = err
	close(p.fetchDone)
	p.fetchDone = make(chan struct{})
}

func (p *Provider) readState() (m *metadata, fetchDone <-chan struct{}, outage error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.metadata, p.fetchDone, p.outage
}

// awaitMetadata returns the metadata at hand if it suffices, and else that of the next fetch. During an
// outage nobody waits, so that requests don't use up the connections which static tokens need.
func (p *Provider) awaitMetadata(ctx context.Context, suffices func(*metadata) bool) (*metadata, error) {
	m, fetchDone, outage := p.readState()
	if m != nil && suffices(m) {
		return m, nil
	}
	if outage != nil {
		return nil, reportOutage(outage)
	}
	select {
	case p.fetchWanted <- struct{}{}:
	default: // another request has asked already
	}
	select {
	case <-ctx.Done():
		return nil, reportOutage(ctx.Err())
	case <-fetchDone:
	}
	m, _, outage = p.readState()
	if outage != nil {
		return nil, reportOutage(outage)
	}
	return m, nil
}

func reportOutage(cause error) error {
	return problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable, "the identity provider can't be used, but static tokens work: "+cause.Error())
}

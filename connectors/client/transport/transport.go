// Package transport sends requests to the nodes of a cluster, for package client and for the command line.
// Applications use package client.
//
// It tries the next address if a node is away or hangs. A write goes to one node only, so that nothing is done twice,
// unless the request is marked as idempotent. The token goes only to the configured addresses.
//
// Start at [New] and [Transport.Send].
package transport

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// Config says how to reach a cluster.
type Config struct {
	Addresses []string // at least one, each HOST:PORT or a URL
	// AddressSetting is where the user specifies the addresses, such as "--addr". Errors refer to it.
	AddressSetting string

	Token string                                    // may be empty
	TLS   *tls.Config                               // may be nil
	Wrap  func(http.RoundTripper) http.RoundTripper // may be nil
}

// Transport sends requests to the first reachable of several nodes. It is safe for concurrent use.
type Transport struct {
	addresses []string
	preferred atomic.Int64 // the index of the address to try first
	setting   string

	http   *http.Client
	pool   *http.Transport  // below http
	bearer *bearerTransport // nil without a token
}

// Response is what a node has responded.
type Response struct {
	Addr   string // empty if no node has responded
	Header http.Header
	Body   []byte
}

// A machine that is switched off does not refuse connections, so dialling must time out
// early enough to try the next address.
const (
	requestTimeout = 30 * time.Second
	dialTimeout    = 5 * time.Second
)

// maxIdlePerNode lets concurrent callers reuse their connections. The default of net/http is 2.
const maxIdlePerNode = 100

// New returns a transport. It opens no connection.
func New(cfg Config) *Transport { return newWithDial(cfg, new(net.Dialer).DialContext) }

func newWithDial(cfg Config, dial func(ctx context.Context, network, address string) (net.Conn, error)) *Transport {
	// This is no clone of http.DefaultTransport, which an application may have replaced.
	pool := &http.Transport{
		Proxy: http.ProxyFromEnvironment,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			return dial(ctx, network, address)
		},
		TLSClientConfig:     cfg.TLS.Clone(),
		TLSHandshakeTimeout: 10 * time.Second,
		ForceAttemptHTTP2:   true,
		MaxIdleConnsPerHost: maxIdlePerNode,
		IdleConnTimeout:     90 * time.Second,
	}
	t := &Transport{addresses: slices.Clone(cfg.Addresses), setting: cfg.AddressSetting, pool: pool}
	t.http = &http.Client{Timeout: requestTimeout, Transport: pool}
	if cfg.Token != "" {
		t.bearer = &bearerTransport{token: cfg.Token, named: t.addresses, next: pool}
		t.http.Transport = t.bearer
	}
	if cfg.Wrap != nil {
		t.http.Transport = cfg.Wrap(t.http.Transport)
	}
	return t
}

// WithAddresses returns a transport to other nodes that shares t's connections. The token still goes only to the
// addresses of t's configuration.
func (t *Transport) WithAddresses(addresses []string) *Transport {
	return &Transport{addresses: slices.Clone(addresses), setting: t.setting, http: t.http, pool: t.pool, bearer: t.bearer}
}

// CloseIdleConnections closes the connections that no request is using.
func (t *Transport) CloseIdleConnections() { t.pool.CloseIdleConnections() }

// Send returns the first response that a node gives. An error response is also returned as a [*Problem].
func (t *Transport) Send(ctx context.Context, r Request) (Response, error) {
	path, err := r.encodePath()
	if err != nil {
		return Response{}, err
	}
	body, err := r.encodeBody()
	if err != nil {
		return Response{}, err
	}
	return t.tryAddresses(ctx, r, func(ctx context.Context, addr string) (Response, error) {
		req, err := t.newRequest(ctx, r.method, addr, path, bytes.NewReader(body))
		if err != nil {
			return Response{}, err
		}
		req.Header.Set("Content-Type", "application/json")
		maps.Copy(req.Header, r.Header)
		resp, err := t.http.Do(req)
		if err != nil {
			return Response{}, t.explainTransportError(addr, err)
		}
		answer, err := t.readAnswer(addr, resp)
		return Response{Header: resp.Header, Body: answer}, err
	})
}

func (t *Transport) newRequest(ctx context.Context, method, addr, path string, body io.Reader) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, method, baseURL(addr)+"/"+path, body)
	if err != nil {
		return nil, &AddressError{fmt.Errorf("%s %s: %w", t.setting, addr, err)}
	}
	return req, nil
}

func (t *Transport) readAnswer(addr string, resp *http.Response) ([]byte, error) {
	answer, err := io.ReadAll(resp.Body)
	err = errors.Join(err, resp.Body.Close())
	if err != nil {
		return nil, t.explainTransportError(addr, fmt.Errorf("read response: %w", err))
	}
	if resp.StatusCode == http.StatusUnauthorized && t.bearer != nil && !t.bearer.isNamed(resp.Request.URL) {
		return answer, fmt.Errorf("%s: requires a token, but the token is sent only to addresses in %s; "+
			"if this is your node, add it to %[2]s", originOf(resp.Request.URL), t.setting)
	}
	if resp.StatusCode >= 300 {
		return answer, t.decodeProblem(addr, resp, answer)
	}
	return answer, nil
}

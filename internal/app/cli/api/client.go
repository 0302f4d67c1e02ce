// Package api is the commands' client for the HTTP API of a node.
//
// It tries the next address if a node is away or hangs, but sends a write to one node only, so
// nothing is done twice. It sends the token only to addresses that the user named. A command
// decodes a response into the server's type or a part of it; JSON and YAML output pass on all fields.
//
// Start at [NewCommand], [Client] and [Call].
package api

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
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/reload"
)

// Client sends requests to the first reachable of several nodes. It is not safe for
// concurrent use.
type Client struct {
	Addr     string // one or more, separated by commas
	LastAddr string // the address that answered last

	tokenFile, caFile string
	dial              func(ctx context.Context, network, address string) (net.Conn, error)
	http              *http.Client     // created by the first request
	transport         *http.Transport  // below http
	bearer            *bearerTransport // nil without a token

	notes func() io.Writer // where to say that a feature is off; may be nil
	noted []string
}

// AddClientFlags gives a command the flags that say how to reach a node.
func AddClientFlags(cmd *cobra.Command) *Client {
	c := &Client{dial: new(net.Dialer).DialContext, notes: cmd.ErrOrStderr}
	cmd.Flags().StringVar(&c.Addr, "addr", "localhost:8470",
		"HTTP address of a node, or comma-separated addresses to try in turn")
	cmd.Flags().StringVar(&c.tokenFile, "token-file", "", "file with the API token")
	cmd.Flags().StringVar(&c.caFile, "ca-file", "", "PEM certificates to trust for https addresses, instead of the system's")
	return c
}

// ForNode returns a client for another node of the cluster, using the scheme of the
// last request. c must have sent a request: that fixes which addresses get the token.
func (c *Client) ForNode(addr string) *Client {
	if scheme, _, ok := strings.Cut(c.LastAddr, "://"); ok && !strings.Contains(addr, "://") {
		addr = scheme + "://" + addr
	}
	other := *c
	other.Addr, other.LastAddr = addr, ""
	return &other
}

// Send returns the body of the response. An error response is returned as a [*Problem].
func (c *Client) Send(ctx context.Context, r Request) ([]byte, error) {
	if err := c.initTransport(); err != nil {
		return nil, err
	}
	path, err := r.encodePath()
	if err != nil {
		return nil, err
	}
	body, err := r.encodeBody()
	if err != nil {
		return nil, err
	}
	return c.tryAddresses(ctx, r.method == http.MethodGet, func(ctx context.Context, addr string) ([]byte, error) {
		return c.sendTo(ctx, r.method, addr, path, body, r.Header)
	})
}

func (c *Client) sendTo(ctx context.Context, method, addr, path string, body []byte, header http.Header) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, baseURL(addr)+"/"+path, bytes.NewReader(body))
	if err != nil {
		return nil, ui.Usagef("--addr %s: %w", addr, err)
	}
	req.Header.Set("Content-Type", "application/json")
	maps.Copy(req.Header, header)
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, explainTransportError(addr, err)
	}
	c.printNotes(resp.Header.Values("Anabranch-Off"))
	return c.readAnswer(addr, resp)
}

// printNotes prints each note once, however many requests a command makes.
func (c *Client) printNotes(notes []string) {
	for _, note := range notes {
		if c.notes != nil && !slices.Contains(c.noted, note) {
			c.noted = append(c.noted, note)
			ui.Printf(c.notes(), "note: %s\n", note)
		}
	}
}

func (c *Client) readAnswer(addr string, resp *http.Response) ([]byte, error) {
	answer, err := io.ReadAll(resp.Body)
	err = errors.Join(err, resp.Body.Close())
	if err != nil {
		return nil, explainTransportError(addr, fmt.Errorf("read response: %w", err))
	}
	if resp.StatusCode == http.StatusUnauthorized && c.bearer != nil && !c.bearer.isNamed(resp.Request.URL) {
		return answer, fmt.Errorf("%s: requires a token, but the token is sent only to addresses in --addr; "+
			"if this is your node, add it to --addr", originOf(resp.Request.URL))
	}
	if resp.StatusCode >= 300 {
		return answer, decodeProblem(addr, resp.StatusCode, answer)
	}
	return answer, nil
}

// orderAddresses lists the addresses to try, starting with the one that answered last.
func (c *Client) orderAddresses() []string {
	list := strings.Split(c.Addr, ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	if i := slices.Index(list, c.LastAddr); i > 0 {
		list = append(slices.Clone(list[i:]), list[:i]...)
	}
	return list
}

// A machine that is switched off does not refuse connections, so dialling must time out
// early enough to try the next address.
const (
	requestTimeout = 30 * time.Second
	dialTimeout    = 5 * time.Second
)

// initTransport reads the CA and token files, once.
func (c *Client) initTransport() error {
	if c.http != nil {
		return nil
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		return c.dial(ctx, network, address)
	}
	if c.caFile != "" {
		pool, err := reload.ReadAuthorities(c.caFile)
		if err != nil {
			return fmt.Errorf("--ca-file: %w", err)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: pool}
	}
	c.transport = transport
	c.http = &http.Client{Timeout: requestTimeout, Transport: transport}
	if c.tokenFile != "" {
		text, err := os.ReadFile(c.tokenFile)
		if err != nil {
			return fmt.Errorf("--token-file: %w", err)
		}
		if token := firstToken(string(text)); token != "" {
			c.bearer = &bearerTransport{token: token, named: c.orderAddresses(), next: transport}
			c.http.Transport = c.bearer
		}
	}
	return nil
}

// firstToken returns the token on the first line that is not a comment, so that a node's tokens file
// works as a client's too.
func firstToken(text string) string {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			return strings.Fields(line)[0]
		}
	}
	return ""
}

// bearerTransport sends the token to the addresses that the user named, and never to one
// that a response names or redirects to.
type bearerTransport struct {
	token string
	named []string
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (b *bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.isNamed(r.URL) {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	return b.next.RoundTrip(r)
}

func (b *bearerTransport) isNamed(u *url.URL) bool {
	return slices.ContainsFunc(b.named, func(addr string) bool {
		named, err := url.Parse(baseURL(addr))
		return err == nil && originOf(named) == originOf(u)
	})
}

func baseURL(addr string) string {
	if !strings.Contains(addr, "://") {
		addr = "http://" + addr
	}
	return strings.TrimRight(addr, "/")
}

// originOf returns scheme, host and port in canonical form.
func originOf(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), port)
}

// Package api is the commands' client for the HTTP API of a node.
//
// It gives package transport its flags, notes and exit codes. No request is marked as idempotent, so a write
// goes to one node only. A command decodes a response into the server's type or a part of it; JSON and YAML
// output pass on all fields.
//
// Start at [NewCommand], [Client] and [Call].
package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/reload"
)

// Client is a command's connection to a cluster. It is not safe for concurrent use.
type Client struct {
	Addr     string // one or more, separated by commas
	LastAddr string // the address that answered last

	tokenFile, caFile string
	transport         *transport.Transport // created by the first request

	notes func() io.Writer // where to say that a feature is off; may be nil
	noted []string
}

// AddClientFlags gives a command the flags that say how to reach a node.
func AddClientFlags(cmd *cobra.Command) *Client {
	c := &Client{notes: cmd.ErrOrStderr}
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
	if c.transport != nil {
		other.transport = c.transport.WithAddresses(other.listAddresses())
	}
	return &other
}

// Send returns the body of the response. An error response is returned as a [*Problem].
func (c *Client) Send(ctx context.Context, r Request) ([]byte, error) {
	if err := c.initTransport(); err != nil {
		return nil, err
	}
	response, err := c.transport.Send(ctx, r)
	c.LastAddr = cmp.Or(response.Addr, c.LastAddr)
	c.printNotes(response.Header.Values("Anabranch-Off"))
	return response.Body, markUsageError(err)
}

// Feed is an open stream of server-sent events.
type Feed = transport.Feed

// FeedEvent is one event of a [Feed].
type FeedEvent = transport.FeedEvent

// OpenFeed connects to the first node that serves the stream.
func (c *Client) OpenFeed(ctx context.Context, r Request) (*Feed, error) {
	if err := c.initTransport(); err != nil {
		return nil, err
	}
	feed, err := c.transport.OpenFeed(ctx, r)
	if err != nil {
		return nil, markUsageError(err)
	}
	c.LastAddr = feed.Addr
	return feed, nil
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

func (c *Client) listAddresses() []string {
	list := strings.Split(c.Addr, ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	return list
}

// initTransport reads the CA and token files, once.
func (c *Client) initTransport() error {
	if c.transport != nil {
		return nil
	}
	cfg := transport.Config{Addresses: c.listAddresses(), AddressSetting: "--addr"}
	if c.caFile != "" {
		pool, err := reload.ReadAuthorities(c.caFile)
		if err != nil {
			return fmt.Errorf("--ca-file: %w", err)
		}
		cfg.TLS = &tls.Config{RootCAs: pool}
	}
	if c.tokenFile != "" {
		text, err := os.ReadFile(c.tokenFile)
		if err != nil {
			return fmt.Errorf("--token-file: %w", err)
		}
		cfg.Token = firstToken(string(text))
	}
	c.transport = transport.New(cfg)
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

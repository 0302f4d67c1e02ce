// Package client is the Go client of an Anabranch cluster. It sends events, places orders, reads lookups and lists,
// and decodes output records. Events and records are the structs of package event.
//
// Every request is safe to repeat: an event has an id, and an order has an idempotency key. So a [Client] retries
// after any temporary failure, on another node if there is one, and the cluster applies the request once.
//
// The package links no part of the server, and no Kafka client. Read topics with a Kafka client of your choice, and pass
// each record to [DecodeRecord].
//
// Start at [New]. docs/guides/go-client.md is the guide.
package client

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"anabranch.dev/connectors/client/transport"
)

// Config says how to reach a cluster.
type Config struct {
	// Addresses are the nodes' HTTP addresses, each HOST:PORT or a URL. HOST:PORT means https if TLS is set.
	Addresses []string
	// Token is the API token. It is sent only to Addresses, also after a redirect.
	Token string
	// TLS has the certificates to trust and to present. Without it, https URLs use the system's authorities.
	TLS *tls.Config
	// RetryFor is how long after a call's start a retry may begin. 0 means 30 seconds, and a negative value disables
	// retries. To limit the whole call, give its context a deadline.
	RetryFor time.Duration
	// WrapTransport, if set, adds middleware such as tracing to every HTTP request.
	WrapTransport func(http.RoundTripper) http.RoundTripper
}

// Client calls the HTTP API of a cluster. It is safe for concurrent use, so a program needs only one.
type Client struct {
	transport *transport.Transport
	retryFor  time.Duration
}

// Problem is a node's error response. Find it with [errors.AsType], and compare its Code.
type Problem = transport.Problem

// New returns a client, or says what is wrong with the configuration. It opens no connection.
func New(cfg Config) (*Client, error) {
	if len(cfg.Addresses) == 0 {
		return nil, errors.New("Config.Addresses is empty; list at least one node, such as localhost:8470")
	}
	if strings.ContainsFunc(cfg.Token, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }) {
		return nil, errors.New("Config.Token contains white space or a control character; trim the token")
	}
	addresses := make([]string, len(cfg.Addresses))
	for i, addr := range cfg.Addresses {
		var err error
		if addresses[i], err = completeAddress(addr, cfg.TLS != nil); err != nil {
			return nil, fmt.Errorf("Config.Addresses: %q: %w", addr, err)
		}
	}
	t := transport.New(transport.Config{Addresses: addresses, AddressSetting: "Config.Addresses",
		Token: cfg.Token, TLS: cfg.TLS, Wrap: cfg.WrapTransport})
	return &Client{transport: t, retryFor: cmp.Or(cfg.RetryFor, defaultRetryFor)}, nil
}

// completeAddress checks an address, and adds https if the address needs it.
func completeAddress(addr string, hasTLS bool) (string, error) {
	full := addr
	if !strings.Contains(addr, "://") {
		full = "http://" + addr
		if hasTLS {
			addr = "https://" + addr
			full = addr
		}
	}
	u, err := url.Parse(full)
	if err != nil || u.Hostname() == "" || strings.ContainsAny(addr, ",?#") || u.Scheme != "http" && u.Scheme != "https" {
		return "", errors.New("want one HOST:PORT, or one http or https URL")
	}
	if _, err := strconv.ParseUint(cmp.Or(u.Port(), "0"), 10, 16); err != nil {
		return "", errors.New("the port is above 65535")
	}
	if hasTLS && u.Scheme == "http" {
		return "", errors.New("Config.TLS is set, but the address is not encrypted; use https")
	}
	return addr, nil
}

// CloseIdleConnections closes the connections that no call is using. The client remains usable.
func (c *Client) CloseIdleConnections() { c.transport.CloseIdleConnections() }

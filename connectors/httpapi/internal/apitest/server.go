// Package apitest is what the tests of httpapi and its children share: a cluster whose answers a test sets,
// a small plan, and a client. It links no retail operator, so that an edit of one does not rebuild those tests.
//
// Start at [NewHandler] and [Cluster].
package apitest

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/topology"
)

// NewHandler serves the API for a plan over a fake. change, if set, adjusts the configuration first.
func NewHandler(t *testing.T, plan *topology.Plan, f *Cluster, change func(*httpapi.Config)) http.Handler {
	t.Helper()
	cfg := NewConfig(t, plan, f)
	if change != nil {
		change(&cfg)
	}
	h, err := httpapi.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// NewConfig returns the configuration of a server without features and without tokens.
func NewConfig(t *testing.T, plan *topology.Plan, f *Cluster) httpapi.Config {
	t.Helper()
	topics := map[string]string{}
	for _, topic := range plan.Topics {
		topics[topic.Alias] = "retail." + topic.Alias
	}
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "test", Topics: topics})
	if err != nil {
		t.Fatal(err)
	}
	return httpapi.Config{Cluster: f, Plan: plan, Decoder: newDecoder(t), Encoder: encoder, Version: "test"}
}

// newDecoder builds the decoder of every test of the API.
func newDecoder(t *testing.T) *wire.Decoder {
	t.Helper()
	key, err := wire.ParseKey(strings.Repeat("ab", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	return wire.NewDecoder(pseudonyms, retailwire.Formats()...)
}

// AddTokens adds a token for each role and "all", and each again as "ROLE@here", limited to that location.
func AddTokens(c *httpapi.Config) {
	add := func(name string, roles ...access.Role) {
		c.NamedTokens = append(c.NamedTokens, access.Token{Secret: "secret-" + name, Name: name, Roles: roles},
			access.Token{Secret: "secret-" + name + "@here", Name: name + "@here", Roles: roles, Locations: []string{"here"}})
	}
	for _, role := range access.ListKnownRoles() {
		add(string(role), role)
	}
	add("all", access.ListRoles()...)
}

// Serve runs the API on a free port until the test ends.
func Serve(t *testing.T, h http.Handler) (address string, stop func() error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- httpapi.Serve(ctx, l, h, httpapi.Limit{}, slog.New(slog.DiscardHandler)) }()
	stopped := false
	stop = func() error {
		if stopped {
			return nil
		}
		stopped = true
		cancel()
		return <-done
	}
	t.Cleanup(func() { _ = stop() })
	return "http://" + l.Addr().String(), stop
}

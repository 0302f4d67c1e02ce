package client

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// startNode serves a handler until the test ends, and returns its address.
func startNode(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body) // the client's test notices a failure
	}
}

func newClient(t *testing.T, cfg Config) *Client {
	t.Helper()
	c, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.CloseIdleConnections)
	return c
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v; want one with %q", err, want)
	}
}

func TestInvalidConfiguration(t *testing.T) {
	for _, tt := range []struct {
		cfg  Config
		want string
	}{
		{Config{}, "Config.Addresses is empty"},
		{Config{Addresses: []string{""}}, "want one HOST:PORT"},
		{Config{Addresses: []string{"a:1,b:2"}}, "want one HOST:PORT"},
		{Config{Addresses: []string{"kafka://a:1"}}, "want one HOST:PORT"},
		{Config{Addresses: []string{"a:70000"}}, "above 65535"},
		{Config{Addresses: []string{"http://a:1"}, TLS: new(tls.Config)}, "not encrypted"},
		{Config{Addresses: []string{"a:1"}, Token: "secret\n"}, "Config.Token contains white space"},
	} {
		_, err := New(tt.cfg)
		expectError(t, err, tt.want)
	}
}

// The modules are those that package event needs. So Pebble, Raft, CEL and the Kafka client are not linked.
func TestLinksNoPartOfTheServer(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	modules := slices.Compact(slices.Sorted(strings.FieldsSeq(string(out))))
	want := []string{"anabranch.dev", "github.com/cespare/xxhash/v2", "github.com/zeebo/xxh3", "golang.org/x/sys"}
	if !slices.Equal(modules, want) {
		t.Errorf("the client links the modules %v; want only %v", modules, want)
	}
}

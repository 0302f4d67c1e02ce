package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/config"
	"anabranch.dev/internal/testing/process"
)

func TestExposureWarnings(t *testing.T) {
	open, tls := config.Node{HTTP: ":8470", Peer: "192.0.2.1:8471"}, &config.Files{}
	for _, tt := range []struct {
		cfg  config.Config
		want []string
	}{
		{config.Config{Node: config.Node{HTTP: "localhost:8470", Peer: "[::1]:8471"}}, nil},
		{config.Config{Node: open}, []string{"set http.auth.tokens_file", "set peer.tls"}},
		{config.Config{Node: open, HTTP: config.HTTP{TLS: tls}, Peer: config.Peer{TLS: tls}}, []string{"set http.auth.tokens_file"}},
		{config.Config{Node: open, HTTP: config.HTTP{TokensFile: "t"}}, []string{"set http.tls", "set peer.tls"}},
		{config.Config{Node: open, HTTP: config.HTTP{TokensFile: "t", TLS: tls}, Peer: config.Peer{TLS: tls}}, nil},
		{config.Config{Node: config.Node{HTTP: "127.0.0.1:8470", Peer: ":8471", Advertise: "127.0.0.1:8471"}}, []string{"set peer.tls"}},
	} {
		got := exposureWarnings(&tt.cfg)
		ok := len(got) == len(tt.want)
		for i := 0; ok && i < len(got); i++ {
			ok = strings.HasSuffix(got[i], tt.want[i])
		}
		if !ok {
			t.Errorf("exposureWarnings(%+v, %+v) = %q; want %q", tt.cfg.Node, tt.cfg.HTTP, got, tt.want)
		}
	}
	var log strings.Builder
	if logExposure(newServeLog(&log, config.Log{Level: "error"}), []string{"a port"}); !strings.Contains(log.String(), "a port") {
		t.Errorf("log.level error hides the warning: %q", log.String())
	}
}

func TestAPILimitsLeaveFiles(t *testing.T) {
	l := config.Limits{Connections: 1000, ConnectionsPerHost: 100, LiveFeeds: 500, LiveFeedsPerHost: 1}
	for files, want := range map[uint64][2]httpapi.Limit{
		1<<64 - 1: {{Total: 1000, PerHost: 100}, {Total: 500, PerHost: 1}},
		1000:      {{Total: 500, PerHost: 50}, {Total: 250, PerHost: 1}},
	} {
		if connections, feeds := apiLimits(l, files); connections != want[0] || feeds != want[1] {
			t.Errorf("apiLimits(%d files) = %v, %v; want %v", files, connections, feeds, want)
		}
	}
}

// A node without tokens or certificates says so, and keeps the guards that it is given.
func TestServeWithoutTokens(t *testing.T) {
	dir := t.TempDir()
	// It listens on loopback, and advertises a name as it would behind a proxy.
	n := process.StartServe(t, writeTemp(t, dir, "n1.yaml", fmt.Sprintf(`
node: {id: n1, data: %s/n1, peer: "127.0.0.1:%d", advertise: "n1.localhost:%[2]d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, durability: memory}
kafka: {brokers: [%s]}
http: {hosts: [shop.example], metrics: {tokens_file: %s}}
limits: {live_feeds_per_host: 1}
`, dir, process.FreePort(t), startKafka(t), writeTemp(t, dir, "scraper", "a-token-of-the-scraper\n"))))
	n.Wait(`OPEN TO THE NETWORK: the peer port`)
	n.Wait(`"msg":"ready"`)
	if _, out := n.Client("cluster", "status"); !strings.Contains(out, "can pose as a node") || strings.Contains(out, "All is well") {
		t.Errorf("cluster status does not warn:\n%s", out)
	}
	for _, tt := range []struct {
		host, path string
		want       int
	}{
		{"other.example", "/v1/cluster", 403}, {"shop.example", "/v1/cluster", 200}, {"localhost", "/metrics", 401},
		{"localhost", "/v1/live", 200}, {"localhost", "/v1/live", 429},
	} {
		r, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+n.HTTP+tt.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = tt.host
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode != tt.want {
			t.Errorf("GET %s as %s = %d; want %d", tt.path, tt.host, resp.StatusCode, tt.want)
		}
	}
}

func TestGetKeysThatLookLikePaths(t *testing.T) {
	n := process.StartServe(t, serveConfig(t, t.TempDir(), "n1", startKafka(t), ""))
	for i, sku := range []string{".", "..", "/", "-"} {
		stock(n, sku, 7654+i)
		if code, out := n.Client("get", "stock", sku, "-o", "json"); code != exitDone || !strings.Contains(out, fmt.Sprint(7654+i)) {
			t.Errorf("get stock %s = %d: %s", sku, code, out)
		}
	}
}

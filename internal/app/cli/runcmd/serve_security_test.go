package runcmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/config"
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

func TestGuideClusterIsClosed(t *testing.T) {
	guide, err := os.ReadFile("../../../../docs/operate/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	block := regexp.MustCompile("(?s)# Run a cluster\n.*?```yaml[a-z ]*\n(.*?) *```").FindSubmatch(guide)
	if block == nil {
		t.Fatal("the guide shows no configuration")
	}
	cfg, err := config.Parse("the guide", block[1], config.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if open := exposureWarnings(cfg); len(open) > 0 {
		t.Errorf("the guide's cluster is open: %q", open)
	}
}

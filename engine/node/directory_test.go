package node

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestDataDirectoryIsGuarded(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	r := start(t, cfg)
	r.ready()
	if _, err := Open(cfg); !errors.Is(err, ErrInUse) || strings.Contains(err.Error(), "\n") {
		t.Errorf("Open of a directory in use = %v; want one line, %v", err, ErrInUse)
	}
	r.mustEnd()

	for _, tt := range []struct {
		change func(c *Config)
		want   string
	}{
		{func(c *Config) { c.Cluster = "other" }, "cluster is test, not other"},
		{func(c *Config) { c.ID = "n2" }, "node is n1, not n2"},
		{func(c *Config) { c.Shards = 32 }, "shards is 16, not 32"},
		{func(c *Config) { c.Clock = ClockReplay }, "clock is wall, not replay"},
		{func(c *Config) { c.Fingerprint = "f2" }, "fingerprint is f1, not f2"},
	} {
		other := cfg
		tt.change(&other)
		if _, err := Open(other); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("Open = %v; want one line with %q", err, tt.want)
		}
	}

	foreign := cfg
	foreign.Dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(foreign.Dir, "thesis.txt"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(foreign); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "thesis.txt") {
		t.Errorf("Open of a foreign directory = %v; want %v", err, ErrForeign)
	}

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	cfg.Peer = taken.Addr().String()
	if _, err := Open(cfg); !errors.Is(err, syscall.EADDRINUSE) || strings.Contains(err.Error(), "\n") {
		t.Errorf("Open with a port in use = %v; want one line that says so", err)
	}
	cfg.Peer = "127.0.0.1:0"
	r = start(t, cfg) // what was refused has left nothing locked
	r.ready()
	r.mustEnd()
}

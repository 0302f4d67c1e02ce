package config_test

import (
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/nodetest"
)

func TestValidateJoin(t *testing.T) {
	t.Parallel()
	cfg := func(change func(c *config.Config)) error {
		c := nodetest.NewConfig(t)
		change(c)
		return c.WithDefaults().Validate()
	}
	for _, tt := range []struct {
		change func(c *config.Config)
		want   string
	}{
		{func(c *config.Config) { c.Join = []string{"10.0.0.1"} }, "want host:port"},
		{func(c *config.Config) { c.Join = []string{"a:1", "a:1", "b:1"} }, "cluster.join lists a:1 twice"},
		{func(c *config.Config) { c.Peer, c.Join = "10.0.0.2:1", []string{"10.0.0.1:1"} }, "not this node's"},
		{func(c *config.Config) { c.Groups, c.Join = 2, []string{"a:1", "b:1"} }, ""},
		{func(c *config.Config) { c.Advertise, c.Join = "10.0.0.2:1", []string{"10.0.0.1:1"} }, "which is not this node's address, 10.0.0.2:1"},
		{func(c *config.Config) {
			c.Peer, c.Advertise, c.Join = "10.0.0.2:1", "10.0.0.1:9", []string{"10.0.0.1:9"}
		}, ""},
		{func(c *config.Config) { c.Advertise = "10.0.0.1" }, `advertise is "10.0.0.1"; want host:port`},
		{func(c *config.Config) { c.Peer, c.Join = "0.0.0.0:1", []string{"10.0.0.1:1"} }, ""},
		{func(c *config.Config) { c.Join = []string{"a:1", "b:1", "c:1"} }, ""},
	} {
		err := cfg(tt.change)
		if (tt.want == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("Validate = %v; want %q", err, tt.want)
		}
	}
}

func TestValidateReportsAllFaults(t *testing.T) {
	err := config.Config{ID: "a b", Shards: -1, Durability: "often", Clock: "sun", MaxLevel: core.Level + 1}.WithDefaults().Validate()
	for _, want := range []string{"node id", "cluster name", "data directory", "shards", "durability", "clock", "codec", "store", "sink", "topology", "feature level"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate = %v; want it to name the %s", err, want)
		}
	}
}

package app_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/docs/example"
	"anabranch.dev/engine/app"
	"anabranch.dev/engine/program"
	"anabranch.dev/internal/app/cli/clitest"
	released "anabranch.dev/internal/testing/compat/testdata/example-0.2.0"
	"anabranch.dev/topology/retail"
)

func config(t *testing.T) app.Config {
	t.Helper()
	plan, err := example.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return app.Config{Plan: plan, Dir: filepath.Join(t.TempDir(), "data"), Kafka: kafka.Config{Brokers: []string{"127.0.0.1:1"}}}
}

// A node that is opened and not run, or run and stopped, lets its directory go;
// Kafka may be away meanwhile.
func TestDirectory(t *testing.T) {
	cfg := config(t)
	n, err := app.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := app.Open(cfg); err == nil || !strings.Contains(err.Error(), "in use by another process") {
		t.Errorf("second Open = %v; want it in use", err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if n, err = app.Open(cfg); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := n.Run(ctx); err != nil {
		t.Errorf("Run = %v; want nil after an orderly stop", err)
	}
	if _, err := os.Stat(filepath.Join(cfg.Dir, "pseudonym.key")); err != nil {
		t.Error(err)
	}
	if n, err = app.Open(cfg); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}

// A string field that Codes does not name is always empty, and that is said.
func TestDroppedFields(t *testing.T) {
	var log strings.Builder
	cfg := config(t)
	var err error
	if cfg.Plan, err = released.Plan(); err != nil { // its events have no privacy classes
		t.Fatal(err)
	}
	cfg.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	for codes, want := range map[string]string{"parcel": "[parcel.arrived.depot parcel.left.depot]", "parcel depot": ""} {
		cfg.Codes = strings.Fields(codes)
		log.Reset()
		n, err := app.Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if got := log.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != len(strings.Fields(want))/2 {
			t.Errorf("log with Codes %q = %q; want a warning of %q", codes, got, want)
		}
	}
}

// What can't be opened says why and holds nothing.
func TestRefused(t *testing.T) {
	for name, change := range map[string]func(c *app.Config){
		"no topology":         func(c *app.Config) { c.Plan = nil },
		"durability is":       func(c *app.Config) { c.Durability = "paper" },
		"is not in the topol": func(c *app.Config) { c.Topics = map[string]string{"letters": "x"} },
	} {
		cfg := config(t)
		bad := cfg
		change(&bad)
		if _, err := app.Open(bad); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("Open = %v; want %q", err, name)
		}
		n, err := app.Open(cfg)
		if err != nil {
			t.Errorf("after %q: %v", name, err)
			continue
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
}

// The retail plan takes tag reads and EPCIS, which only the formats of retail can read.
func TestRetailFormatsAreLinked(t *testing.T) {
	cfg := config(t)
	var err error
	if cfg.Plan, err = retail.Plan(); err != nil {
		t.Fatal(err)
	}
	n, err := app.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	without := program.Config{Name: "shop", Plan: retail.Plan}
	code, _, errs := clitest.Run(t, without, "dev", "--http", "127.0.0.1:0", "--kafka-port", "0")
	if code != 1 || !strings.Contains(errs, "no format decodes this type") {
		t.Errorf("dev of package program = %d: %s; want the plan refused", code, errs)
	}
}

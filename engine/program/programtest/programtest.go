// Package programtest runs a node of a program in a test: log, state and raft on disk, a broker
// in the process, records through Kafka both ways. The node decodes events as the program's nodes do.
//
// What it starts ends with the test; a failure of the node fails the test. It serves no HTTP API.
//
// Start at [Start].
package programtest

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/program"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/userplan"
	"anabranch.dev/internal/testing/nodetest"
)

// System is a running node and its broker.
type System struct {
	t       *testing.T
	running *nodetest.System
}

// Start runs a node until the test ends and waits until it is ready. Of cfg, only Plan is required.
func Start(t *testing.T, cfg program.Config) *System {
	t.Helper()
	p := userplan.Program{Plan: cfg.Plan, Codes: cfg.Codes}
	plan, err := p.BuildPlan()
	if err != nil {
		t.Fatal(err)
	}
	key, err := wire.CreateKey(filepath.Join(t.TempDir(), "pseudonym.key"))
	if err != nil {
		t.Fatal(err)
	}
	openNode := func(dir string, brokers []string, log *slog.Logger) (nodetest.Node, error) {
		nodeConfig := assembly.Config{Plan: plan, Cluster: plan.Name, Dir: dir, Key: key, Kafka: kafka.Config{Brokers: brokers}, Log: log}
		p.ConfigureNode(&nodeConfig)
		return assembly.Open(nodeConfig)
	}
	return &System{t: t, running: nodetest.Start(t, nodetest.Config{Plan: plan, Strict: p.KeepsAllFields(), OpenNode: openNode})}
}

// Ago formats the time d before now, for an event's time field.
func Ago(d time.Duration) string { return nodetest.Ago(d) }

// Send writes events to an input topic in order, one per record.
func (s *System) Send(alias string, events ...string) {
	s.t.Helper()
	s.running.Send(alias, events...)
}

// Next waits for the next committed record of an output topic. Unless the program has Codes, it fails
// early if none comes and there is a dead letter: read those that you expect first, from "dead-letters".
func (s *System) Next(alias string) string {
	s.t.Helper()
	return s.running.Next(alias)
}

// Package apptest runs a topology on a real node in a test: log, state and raft
// on disk, a broker in the process, records through Kafka both ways.
//
// What it starts ends with the test; a failure of the node fails the test. Start
// at [Start].
package apptest

import (
	"log/slog"
	"testing"
	"time"

	"anabranch.dev/engine/app"
	"anabranch.dev/internal/testing/nodetest"
)

// Patience is how long a test waits for an expected result.
const Patience = nodetest.Patience

// System is a running node and its broker.
type System struct {
	Node    *app.Node
	t       *testing.T
	running *nodetest.System
}

// Start runs a node until the test ends and waits until it is ready. Dir, Kafka
// and Log are filled in.
func Start(t *testing.T, cfg app.Config) *System {
	t.Helper()
	s := &System{t: t}
	openNode := func(dir string, brokers []string, log *slog.Logger) (_ nodetest.Node, err error) {
		cfg.Dir, cfg.Kafka.Brokers, cfg.Log = dir, brokers, log
		s.Node, err = app.Open(cfg)
		return s.Node, err
	}
	s.running = nodetest.Start(t, nodetest.Config{Plan: cfg.Plan, Strict: cfg.Verbatim, OpenNode: openNode})
	return s
}

// Ago formats the time d before now, for an event's time field.
func Ago(d time.Duration) string { return nodetest.Ago(d) }

// Send writes events to an input topic in order, one per record.
func (s *System) Send(alias string, events ...string) {
	s.t.Helper()
	s.running.Send(alias, events...)
}

// Next waits for the next committed record of an output topic. With Config.Verbatim it fails
// early if none comes and there is a dead letter: read those that you expect first, from "dead-letters".
func (s *System) Next(alias string) string {
	s.t.Helper()
	return s.running.Next(alias)
}

// Package nodetest runs one node and a broker in a test's process, and passes records through Kafka both
// ways. It is what programtest and apptest share, which differ in how they open the node.
//
// What it starts ends with the test; a failure of the node fails the test. It knows no topology.
//
// Start at [Start].
package nodetest

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// Patience is how long a test waits for an expected result.
const Patience = 2 * time.Minute

// Node is what a [System] needs of its node.
type Node interface {
	Run(ctx context.Context) error
	Ready(ctx context.Context) error
	DeadLetters(ctx context.Context, f connectors.DeadLetterFilter) ([]operators.DeadLetter, error)
}

// Config configures a [System]. Plan and OpenNode are required.
type Config struct {
	Plan *topology.Plan
	// Strict has [System.Next] fail as soon as there is a dead letter that the test has not read.
	Strict bool
	// OpenNode opens the plan's node in an empty directory.
	OpenNode func(dir string, brokers []string, log *slog.Logger) (Node, error)
}

// System is a running node and its broker.
type System struct {
	node     Node
	t        *testing.T
	plan     *topology.Plan
	producer *kafka.Producer
	readers  map[string]*reader
	brokers  []string

	strict      bool // unread dead letters end a wait
	lettersRead int
}

// Start runs a node until the test ends and waits until it is ready.
func Start(t *testing.T, cfg Config) *System {
	t.Helper()
	broker, err := embedded.Start(embedded.Config{Topics: assembly.BrokerTopics(cfg.Plan)})
	if err != nil {
		t.Fatal(err)
	}
	s := &System{t: t, plan: cfg.Plan, strict: cfg.Strict, readers: map[string]*reader{}, brokers: []string{broker.Addr()}}
	t.Cleanup(func() { s.reportError(broker.Close()) })
	if s.producer, err = kafka.NewProducer(kafka.Config{Brokers: s.brokers}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.producer.Close)
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	if s.node, err = cfg.OpenNode(t.TempDir(), s.brokers, log); err != nil {
		t.Fatal(err)
	}
	s.runNode()
	return s
}

// runNode serves until the test ends.
func (s *System) runNode() {
	s.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.node.Run(ctx) }()
	s.t.Cleanup(func() {
		stop()
		s.reportError(<-done)
	})
	wait, cancel := s.newTimeout()
	defer cancel()
	if err := s.node.Ready(wait); err != nil {
		s.t.Fatal(err)
	}
}

func (s *System) newTimeout() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), Patience)
}

func (s *System) reportError(err error) {
	if err != nil {
		s.t.Error(err)
	}
}

// Ago formats the time d before now, for an event's time field.
func Ago(d time.Duration) string { return time.Now().Add(-d).UTC().Format(time.RFC3339) }

// Send writes events to an input topic in order, one per record.
func (s *System) Send(alias string, events ...string) {
	s.t.Helper()
	ctx, cancel := s.newTimeout()
	defer cancel()
	for _, e := range events {
		if err := s.producer.Produce(ctx, connectors.OutRecord{Topic: s.resolveTopic(alias), Value: []byte(e)}, 0); err != nil {
			s.t.Fatal(err)
		}
	}
	if err := s.producer.Flush(ctx); err != nil {
		s.t.Fatal(err)
	}
}

// Next waits for the next committed record of an output topic. With Config.Strict it fails
// early if none comes and there is a dead letter: read those that you expect first, from "dead-letters".
func (s *System) Next(alias string) string {
	s.t.Helper()
	ctx, cancel := s.newTimeout()
	defer cancel()
	r := s.readers[alias]
	if r == nil {
		var err error
		if r, err = openReader(ctx, s.brokers, s.resolveTopic(alias)); err != nil {
			s.t.Fatal(err)
		}
		s.t.Cleanup(r.close)
		s.readers[alias] = r
	}
	ctx, abort := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer abort(nil)
	if alias == topology.DeadLetterTopic {
		s.lettersRead++
	} else if s.strict {
		watcher.Go(func() { abort(s.watchDeadLetters(ctx)) })
	}
	value, err := r.nextValue(ctx)
	if err != nil {
		s.t.Fatalf("read %s: %v", alias, cmp.Or(context.Cause(ctx), err))
	}
	return value
}

// watchDeadLetters returns an error once there is a dead letter that the test has not read, or ctx ends.
func (s *System) watchDeadLetters(ctx context.Context) error {
	for {
		if !wait.Sleep(ctx, 2*time.Second) {
			return ctx.Err()
		}
		letters, err := s.node.DeadLetters(ctx, connectors.DeadLetterFilter{Limit: s.lettersRead + 1})
		if err != nil {
			s.t.Logf("list dead letters: %v", err)
		} else if len(letters) > s.lettersRead {
			d := letters[s.lettersRead]
			return fmt.Errorf("nothing came, and %q is a dead letter: %s at %s %v", d.Type, d.Code, d.Stage, d.Fields)
		}
	}
}

// resolveTopic returns Kafka's name for an alias.
func (s *System) resolveTopic(alias string) string {
	s.t.Helper()
	var aliases []string
	for _, t := range s.plan.Topics {
		aliases = append(aliases, t.Alias)
	}
	if !slices.Contains(aliases, alias) {
		s.t.Fatalf("the plan has no topic %q; name one of %q", alias, aliases)
	}
	return s.plan.Name + "." + alias
}

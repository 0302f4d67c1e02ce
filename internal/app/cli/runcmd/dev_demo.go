package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// Sample is a source of input that a program brings along, so that dev has something to show.
type Sample struct {
	Name string // for dev's help, such as "sample shop"
	// AddFlags gives dev the sample's own flags. It may be nil.
	AddFlags func(dev *cobra.Command)
	// NewDemo creates what dev runs beside the nodes. It is also called with --no-sample, to show the output.
	NewDemo func(env DemoEnv) (*Demo, error)
}

// Demo is the part of dev that depends on the topology: it shows output records and
// may produce sample input.
type Demo struct {
	Banner   string   // lines added to dev's banner
	Commands []string // that the banner suggests, without program and --addr
	Topics   []string // aliases of the output topics to read
	// HandleRecord gets the value of each new committed record, on one goroutine. It
	// returns [ErrSeenEnough] to get no more.
	HandleRecord func(value []byte) error
	// Prepare sets the cluster up before its API answers. It may be nil.
	Prepare func(ctx context.Context) error
	// Run produces input until ctx ends. It may be nil.
	Run func(ctx context.Context) error
}

// ErrSeenEnough ends dev's reading of the output topics.
var ErrSeenEnough = errors.New("no more records are wanted")

// DemoEnv is what dev provides to a [Demo].
type DemoEnv struct {
	Out             io.Writer
	Quiet, NoSample bool // the flags
	Clock           string
	Fresh           bool // the cluster is new, and so has the latest feature level
	Dir             *assembly.DataDir
	Node            *assembly.Node // the first node; it does not run yet
	Producer        *kafka.Producer
}

// newDefaultDemo prints the records of all output topics as they are.
func newDefaultDemo(env DemoEnv) (*Demo, error) {
	demo := &Demo{HandleRecord: func(value []byte) error {
		ui.Printf(env.Out, "%s\n", value)
		if env.Quiet {
			return ErrSeenEnough
		}
		return nil
	}}
	for _, t := range env.Node.Plan.Topics {
		if !t.Input {
			demo.Topics = append(demo.Topics, t.Alias)
		}
	}
	return demo, nil
}

// openDemo connects the demo to Kafka. It must be called before the nodes run, or the
// demo would miss their first records.
func (d *devSystem) openDemo(ctx context.Context) (tasks []task, demo *Demo, err error) {
	producer, err := kafka.NewProducer(kafka.Config{Brokers: d.brokers, Compression: d.flags.compression})
	if err != nil {
		return nil, nil, err
	}
	d.deferClose(func() error { producer.Close(); return nil })
	newDemo, first := newDefaultDemo, d.cluster.Nodes[0]
	if d.sample != nil {
		newDemo = d.sample.NewDemo
	}
	demo, err = newDemo(DemoEnv{Out: d.out, Quiet: d.flags.quiet, NoSample: d.flags.noSample, Clock: d.flags.clock,
		Fresh: d.fresh, Dir: d.dir, Node: first, Producer: producer})
	if err != nil {
		return nil, nil, err
	}
	reader := &outputReader{handle: demo.HandleRecord}
	for _, alias := range demo.Topics {
		reader.topics = append(reader.topics, first.Topics[alias])
	}
	if reader.fetcher, err = kafka.NewFetcher(kafka.Config{Brokers: d.brokers}); err != nil {
		return nil, nil, err
	}
	d.deferClose(func() error { reader.fetcher.Close(); return nil })
	if demo.Run != nil {
		tasks = append(tasks, demo.Run)
	}
	return append(tasks, reader.run), demo, reader.seekEnd(ctx)
}

// outputReader follows output topics as a read_committed consumer.
type outputReader struct {
	fetcher *kafka.Fetcher
	topics  []string
	handle  func(value []byte) error
}

// seekEnd skips the records that are already in the topics.
func (r *outputReader) seekEnd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	infos, err := r.fetcher.Describe(ctx, r.topics)
	if err == nil && len(infos) < len(r.topics) {
		err = connectors.ErrTopicMissing
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", strings.Join(r.topics, ", "), err)
	}
	waiting := map[connectors.PartitionID]bool{}
	for i := range infos {
		for p, start := range infos[i].Starts {
			id := connectors.PartitionID{Topic: infos[i].Name, TopicID: infos[i].TopicID, Partition: int32(p)}
			r.fetcher.Assign(id, start)
			waiting[id] = true
		}
	}
	for len(waiting) > 0 {
		fetches, err := r.fetcher.Poll(ctx)
		if err != nil {
			return fmt.Errorf("read decisions: %w", err)
		}
		for _, f := range fetches {
			if f.Err != nil {
				return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, f.Err)
			}
			if waiting[f.Partition] {
				delete(waiting, f.Partition)
				r.fetcher.Assign(f.Partition, f.Stable)
			}
		}
	}
	return nil
}

const pollRetryInterval = 500 * time.Millisecond

// run handles records until ctx ends or no more are wanted, and waits while Kafka is down.
func (r *outputReader) run(ctx context.Context) error {
	var gone []connectors.PartitionID
	for ctx.Err() == nil {
		gone = slices.DeleteFunc(gone, func(p connectors.PartitionID) bool { return r.reassignPartition(ctx, p) })
		fetches, err := r.fetcher.Poll(ctx)
		if err != nil {
			// The node logs the outage.
			if !wait.Sleep(ctx, pollRetryInterval) {
				break
			}
			continue
		}
		for _, f := range fetches {
			if f.Final() {
				gone = append(gone, f.Partition)
			}
			if err := r.handleRecords(f.Records); errors.Is(err, ErrSeenEnough) {
				return nil
			} else if err != nil {
				return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, err)
			}
		}
	}
	return nil
}

// reassignPartition restarts a partition whose topic was deleted, and reports whether the
// topic is back.
func (r *outputReader) reassignPartition(ctx context.Context, p connectors.PartitionID) bool {
	infos, err := r.fetcher.Describe(ctx, []string{p.Topic})
	if err != nil || len(infos) == 0 {
		return false
	}
	if p.TopicID = infos[0].TopicID; p.Partition < infos[0].Partitions {
		r.fetcher.Assign(p, max(0, infos[0].Starts[p.Partition]))
	}
	return true
}

func (r *outputReader) handleRecords(records []connectors.RawRecord) error {
	var faults []error
	for i := range records {
		if records[i].Control || records[i].Value == nil {
			continue
		}
		if err := r.handle(records[i].Value); errors.Is(err, ErrSeenEnough) {
			return cmp.Or(errors.Join(faults...), err)
		} else if err != nil {
			faults = append(faults, fmt.Errorf("offset %d: %w", records[i].Offset, err))
		}
	}
	return errors.Join(faults...)
}

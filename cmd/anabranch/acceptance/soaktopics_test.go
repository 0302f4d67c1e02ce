package acceptance

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology/retail"
)

// withAdmin asks the broker by a new client, which remembers no topic.
func (s *soak) withAdmin(ask func(context.Context, *kadm.Client) error) {
	s.t.Helper()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(s.broker.address()))
	if err != nil {
		s.t.Fatal(err)
	}
	defer admin.Close()
	admin.SetTimeoutMillis(int32(process.Timeout.Milliseconds()))
	ctx, cancel := context.WithTimeout(s.t.Context(), process.Timeout)
	defer cancel()
	if err := ask(ctx, admin); err != nil {
		s.t.Fatal(err)
	}
}

func (s *soak) listTopics() (topics kadm.TopicDetails) {
	s.t.Helper()
	s.withAdmin(func(ctx context.Context, admin *kadm.Client) (err error) {
		topics, err = admin.ListTopics(ctx)
		return err
	})
	return topics
}

func (s *soak) partitionDir(topic string, partition int) string {
	return filepath.Join(s.broker.Dir(), "broker-1", fmt.Sprint(topic, "-", partition))
}

// deleteTopic returns when the broker has put the partitions away: it takes records for a
// moment after its answer.
func (s *soak) deleteTopic(topic string) {
	s.t.Helper()
	dirs := make([]os.FileInfo, len(s.listTopics()[topic].Partitions))
	for p := range dirs {
		var err error
		if dirs[p], err = os.Stat(s.partitionDir(topic, p)); err != nil {
			s.t.Fatal(err)
		}
	}
	s.withAdmin(func(ctx context.Context, admin *kadm.Client) error {
		_, err := admin.DeleteTopic(ctx, topic)
		return err
	})
	for p, before := range dirs {
		s.await(topic+" is gone", func() bool {
			now, err := os.Stat(s.partitionDir(topic, p))
			return os.IsNotExist(err) || err == nil && !os.SameFile(before, now)
		})
	}
}

// deleteOutput deletes an output topic that has been read to its end: what went with it
// could not be told from what the cluster has lost.
func (s *soak) deleteOutput() string {
	alias := []string{retail.TopicAllocations, retail.TopicAllocations, retail.TopicStockLevels, retail.TopicDeadLetters}[s.vary(4)]
	topic, decisions := retail.DefaultTopics()[alias], s.topic
	s.whileDrained(func() {
		if alias == retail.TopicAllocations {
			s.topic = nil
		}
		s.deleteTopic(topic)
	})
	if alias == retail.TopicDeadLetters {
		s.sendRefused()
	}
	hit := topic + s.maybeRestartNode()
	s.await(topic+" is made again", func() bool { return s.listTopics().Has(topic) })
	s.topic = decisions
	s.topic.connect(s.broker.address())
	s.outputs.connect(s.broker.address())
	s.awaitDeadLetters()
	return hit
}

// progressTopic is looked up, because its name depends on the program that formed the cluster.
func (s *soak) progressTopic() string {
	s.t.Helper()
	names := s.listTopics().Names()
	i := slices.IndexFunc(names, func(name string) bool { return strings.HasPrefix(name, kafka.ProgressTopic("dev")) })
	if i < 0 {
		s.t.Fatalf("no progress topic among %v", names)
	}
	return names[i]
}

func (s *soak) deleteProgress() string {
	topic := s.progressTopic()
	s.deleteTopic(topic)
	return topic + s.repairProgress()
}

// shortenProgress has the broker come back without the tail of a group's progress, as a
// replica that was behind does in an unclean election.
func (s *soak) shortenProgress() string {
	topic, group := s.progressTopic(), s.random.IntN(soakGroups)
	s.broker.kill(s.t)
	midTransaction := s.round%2 == 0
	lost, err := truncatePartition(s.partitionDir(topic, group), midTransaction)
	if err != nil {
		s.t.Fatal(err)
	}
	s.restartBroker()
	return fmt.Sprintf("partition %d lost %d bytes (within a transaction: %v)", group, lost, midTransaction) + s.repairProgress()
}

// restartBroker goes on watching the cluster while the broker starts.
func (s *soak) restartBroker() {
	s.t.Helper()
	var starting sync.WaitGroup
	defer starting.Wait()
	result := make(chan error, 1)
	starting.Go(func() { result <- s.broker.Restart(s.t.Context(), 1) })
	s.await("the broker is back", func() bool { return len(result) > 0 })
	if err := <-result; err != nil {
		s.t.Fatal(err)
	}
}

// truncatePartition cuts about half off the last segment of a partition, between two
// transactions or before the marker that ends one, and returns how many bytes that is.
func truncatePartition(dir string, midTransaction bool) (lost int, err error) {
	// The header of a record batch, by "Message Format" in Kafka's documentation.
	const lengthAt, lengthEnd, attributesAt, producerAt, controlBit = 8, 12, 21, 43, 1 << 5
	segments, err := filepath.Glob(filepath.Join(dir, "*.log"))
	if err != nil {
		return 0, err
	}
	if len(segments) == 0 {
		return 0, fmt.Errorf("%s has no segment", dir)
	}
	path := slices.Max(segments)
	data, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	keep, open := 0, map[uint64]bool{}
	for at := 0; at < len(data)/2; at += lengthEnd + int(binary.BigEndian.Uint32(data[at+lengthAt:])) {
		if (len(open) > 0) == midTransaction {
			keep = at
		}
		producer := binary.BigEndian.Uint64(data[at+producerAt:])
		if binary.BigEndian.Uint16(data[at+attributesAt:])&controlBit != 0 {
			delete(open, producer)
		} else {
			open[producer] = true
		}
	}
	return len(data) - keep, os.Truncate(path, int64(keep))
}

// repairProgress waits for the alarm, which must outlast a leader, and runs the command that
// it names. A group may raise its own after another has been repaired.
func (s *soak) repairProgress() string {
	s.t.Helper()
	const command = "repair-progress"
	s.awaitStatus("the status names "+command, func(r statusReport) bool { return r.advises(command) })
	hit, repairs := s.maybeRestartNode(), 0
	placed, _, _ := s.load.progress(s.sent)
	s.awaitStatus("all is well after "+command, func(r statusReport) bool {
		if r.advises(command) {
			code, out := runClusterCommand(s.t, s.faulty, s.nextNode(), command)
			if code != 0 {
				s.t.Logf("cluster %s = %d: %s", command, code, out)
			}
			repairs++
			placed, _, _ = s.load.progress(s.sent)
		}
		_, decided, _ := s.load.progress(s.sent)
		return r.allWell() && decided >= placed+20 // of every group
	})
	if repairs == 0 {
		s.t.Fatalf("the alarm has ended without %s%s", command, hit)
	}
	return fmt.Sprintf("%s, repairs: %d", hit, repairs)
}

package runcmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/wait"
)

const (
	topicsTimeout       = 10 * time.Second
	topicsRetryInterval = time.Second
	preflightTimeout    = 3 * time.Second
)

// refuseUnfitKafka keeps a new node from forming a cluster on brokers that can't serve it.
// Brokers that don't answer now are checked by prepareTopics when they do.
func (s *server) refuseUnfitKafka(ctx context.Context) error {
	if _, err := os.Stat(s.dir.NodeDir(0)); err == nil {
		return nil // a restart must not wait for Kafka
	}
	ctx, cancel := context.WithTimeout(ctx, preflightTimeout)
	defer cancel()
	err := s.admin.Ping(ctx) // fails without retries
	if err == nil {
		err = s.admin.CheckBrokers(ctx, assembly.NamedTopics(s.file.Plan, s.cfg.Topics))
	}
	if errors.Is(err, connectors.ErrPermanent) {
		return fmt.Errorf("kafka: %w", err)
	}
	s.isNewOnKafka = err == nil
	return nil
}

// createTopicsBeforeReady lets consumers that wait for a new node's readiness find the output topics.
func (s *server) createTopicsBeforeReady(ctx context.Context) {
	if !s.isNewOnKafka {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, preflightTimeout)
	defer cancel()
	if err := s.createOutputTopics(ctx); err != nil {
		s.log.Debug("the output topics cannot be created yet", "err", err) // prepareTopics retries, and reports the cause
	}
}

func (s *server) listOutputTopics() []kafka.Topic {
	return append(assembly.OutputTopics(s.node.Plan, s.node.Topics), listAuditTopics(s.cfg.HTTP.AuditTopic)...)
}

func (s *server) createOutputTopics(ctx context.Context) error {
	required := slices.DeleteFunc(s.listOutputTopics(), func(t kafka.Topic) bool { return t.Optional })
	made, err := s.admin.CreateMissing(ctx, required)
	if len(made) > 0 {
		s.log.Info("output topics made", "topics", made, "partitions", assembly.Partitions)
	}
	return err
}

// prepareTopics checks the brokers, creates missing output topics and checks all topics, as
// soon as Kafka is reachable.
func (s *server) prepareTopics(ctx context.Context) error {
	for {
		err := s.prepareTopicsOnce(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			<-ctx.Done()
			return nil
		case errors.Is(err, connectors.ErrPermanent):
			return fmt.Errorf("kafka: %w", err)
		}
		s.log.Debug("the output topics cannot be prepared yet; retrying", "err", err) // the node warns of an outage
		if !wait.Sleep(ctx, topicsRetryInterval) {
			return nil
		}
	}
}

func (s *server) prepareTopicsOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, topicsTimeout)
	defer cancel()
	topics := append(assembly.NamedTopics(s.node.Plan, s.node.Topics), listAuditTopics(s.cfg.HTTP.AuditTopic)...)
	if err := s.admin.CheckBrokers(ctx, topics); err != nil {
		return err
	}
	if err := s.createOutputTopics(ctx); err != nil {
		return err
	}
	if err := s.checkCompaction(ctx, topics); err != nil {
		return err
	}
	return s.logWeaknesses(ctx, topics, s.listOutputTopics())
}

// checkCompaction only warns of an optional topic, which may not be in use. Enabling such a topic checks it again.
func (s *server) checkCompaction(ctx context.Context, topics []kafka.Topic) error {
	isOptional := func(t kafka.Topic) bool { return t.Optional }
	unchecked, err := s.admin.CheckCleanup(ctx, slices.DeleteFunc(slices.Clone(topics), isOptional))
	if len(unchecked) > 0 {
		s.log.Warn("cleanup.policy must be compact, but can't be checked without the DescribeConfigs ACL",
			"topics", unchecked)
	}
	if err != nil {
		return err
	}
	_, err = s.admin.CheckCleanup(ctx, slices.DeleteFunc(slices.Clone(topics), func(t kafka.Topic) bool { return !t.Optional }))
	if errors.Is(err, connectors.ErrPermanent) {
		s.log.Warn("an optional state topic is not compacted, so Kafka may delete current records", "err", err)
		return nil
	}
	return err
}

// logWeaknesses names what weakens a promise, in one line per cause. The node runs regardless.
func (s *server) logWeaknesses(ctx context.Context, topics, outputs []kafka.Topic) error {
	if s.cfg.Kafka.Delivery == string(kafka.ExactlyOnce) { // a cluster uses one of the two
		name := s.cfg.Cluster.Name
		topics = append(topics, kafka.Topic{Name: kafka.ProgressTopic(name), Compacted: true}, kafka.Topic{Name: kafka.SharedProgressTopic(name), Compacted: true})
	}
	found, unchecked, err := s.admin.FindWeaknesses(ctx, topics, outputs)
	for _, what := range slices.Sorted(maps.Keys(found)) {
		s.log.Warn("a Kafka setting weakens a guarantee", "what", what, "topics", found[what])
	}
	if len(unchecked) > 0 {
		s.log.Info("topic settings not checked: the DescribeConfigs ACL is missing", "topics", unchecked)
	}
	return err
}

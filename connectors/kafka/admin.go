package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// Admin creates, checks and describes topics. It is safe for concurrent use.
type Admin struct {
	client   *kgo.Client
	adm      *kadm.Client
	delivery Delivery
}

// Topic is the required configuration of a topic.
type Topic struct {
	Name       string
	Partitions int32 // of a new topic; the minimum for an existing one
	Compacted  bool
	// Replication of a new topic; 0 means the brokers' default, raised to 3 if there are as many.
	Replication int16
	// Optional outputs are made only once something is to be written to them.
	Optional bool
}

// NewAdmin connects lazily: an unreachable broker fails the first call.
func NewAdmin(cfg Config) (*Admin, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	client, err := cfg.newClient()
	if err != nil {
		return nil, err
	}
	return &Admin{client: client, adm: kadm.NewClient(client), delivery: cfg.Delivery}, nil
}

// Close ends its connections.
func (a *Admin) Close() { a.client.Close() }

// Ping checks that some broker answers.
func (a *Admin) Ping(ctx context.Context) error { return a.client.Ping(ctx) }

// EnsureTopics creates the topics that are missing and checks the others: too few
// partitions or a missing compaction are errors, all reported at once.
func (a *Admin) EnsureTopics(ctx context.Context, topics []Topic) error {
	var faults []error
	for i := range topics {
		if err := ensureTopic(ctx, a.adm, &topics[i]); err != nil {
			faults = append(faults, fmt.Errorf("topic %s: %w", topics[i].Name, err))
		}
	}
	return errors.Join(faults...)
}

// DescribeTopics looks topics up; a missing one is left out.
func (a *Admin) DescribeTopics(ctx context.Context, topics []string) ([]connectors.TopicInfo, error) {
	return describeTopics(ctx, a.adm, topics)
}

// DeleteTopicsAndGroup removes topics and a consumer group, ignoring those that do not exist.
func (a *Admin) DeleteTopicsAndGroup(ctx context.Context, topics []string, group string) error {
	var faults []error
	deleted, err := a.adm.DeleteTopics(ctx, topics...)
	faults = append(faults, err)
	for _, d := range deleted.Sorted() {
		if d.Err != nil && !errors.Is(d.Err, kerr.UnknownTopicOrPartition) {
			faults = append(faults, fmt.Errorf("delete topic %s: %w", d.Topic, d.Err))
		}
	}
	if _, err := a.adm.DeleteGroup(ctx, group); err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		faults = append(faults, fmt.Errorf("delete group %s: %w", group, err))
	}
	return errors.Join(faults...)
}

// settleTimeout is how long a new topic may take to reach all brokers.
const settleTimeout = 30 * time.Second

func ensureTopic(ctx context.Context, adm *kadm.Client, t *Topic) error {
	if err := createTopic(ctx, adm, t); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return nameTopicRight(err, "Create", t.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	for tries := 1; ; tries++ {
		err := checkTopic(ctx, adm, t)
		if err == nil || !errors.Is(err, connectors.ErrTopicMissing) && !kerr.IsRetriable(err) {
			return err
		}
		if !awaitRetry(ctx, tries) {
			return err
		}
	}
}

// partitionCountError reports a topic that needs more partitions.
type partitionCountError struct{ has, want int32 }

func (f *partitionCountError) Error() string {
	return fmt.Sprintf("has %d partitions, want at least %d", f.has, f.want)
}

// growTopic adds the partitions that a topic lacks, and waits until they show.
//
// The leaders of all groups try this at once, and Kafka answers all but the first that the number is invalid. So
// that answer is a refusal only if the partitions do not appear.
func growTopic(ctx context.Context, adm *kadm.Client, t *Topic) error {
	grown, err := adm.UpdatePartitions(ctx, int(t.Partitions), t.Name)
	refusal := cmp.Or(err, grown.Error())
	if refusal != nil && !errors.Is(refusal, kerr.InvalidPartitions) {
		return nameTopicRight(refusal, "Alter", t.Name)
	}
	for began, tries := time.Now(), 1; ; tries++ {
		err := checkTopic(ctx, adm, t)
		if !errors.As(err, new(*partitionCountError)) {
			return err
		}
		if time.Since(began) > settleTimeout || !awaitRetry(ctx, tries) {
			return cmp.Or(refusal, err)
		}
	}
}

// checkTopic compares an existing topic with what we want.
func checkTopic(ctx context.Context, adm *kadm.Client, t *Topic) error {
	details, err := adm.ListTopics(ctx, t.Name)
	if err != nil {
		return nameTopicRight(err, "Describe", t.Name)
	}
	detail, ok := details[t.Name]
	if !ok {
		return connectors.ErrTopicMissing
	}
	if detail.Err != nil {
		return detail.Err
	}
	if n := int32(len(detail.Partitions)); n < t.Partitions {
		return &partitionCountError{n, t.Partitions}
	}
	for _, p := range detail.Partitions {
		if p.Leader < 0 {
			return fmt.Errorf("partition %d: %w", p.Partition, kerr.LeaderNotAvailable)
		}
	}
	if !t.Compacted {
		return nil
	}
	policy, err := cleanupPolicy(ctx, adm, t.Name)
	if err != nil {
		return err
	}
	if policy != "compact" {
		return fmt.Errorf("cleanup.policy is %q, want compact", policy)
	}
	return nil
}

func cleanupPolicy(ctx context.Context, adm *kadm.Client, topic string) (string, error) {
	settings, err := readSettings(ctx, adm, topic)
	return settings[settingCleanup], err
}

func readSettings(ctx context.Context, adm *kadm.Client, topic string) (map[string]string, error) {
	resources, err := adm.DescribeTopicConfigs(ctx, topic)
	resource, absent := resources.On(topic, nil)
	if err := cmp.Or(err, absent, resource.Err); err != nil {
		return nil, nameTopicRight(err, "DescribeConfigs", topic)
	}
	settings := map[string]string{}
	for _, c := range resource.Configs {
		settings[c.Key] = strings.TrimSpace(c.MaybeValue())
	}
	return settings, nil
}

func topicNames(topics []Topic) []string {
	names := make([]string, len(topics))
	for i, t := range topics {
		names[i] = t.Name
	}
	return names
}

// CreateMissing creates the topics that don't exist and returns their names. It needs no
// permission to create topics when all exist, and skips those that it may not see. Errors that
// a retry can't fix wrap [connectors.ErrPermanent].
func (a *Admin) CreateMissing(ctx context.Context, topics []Topic) (made []string, err error) {
	made, err = a.createMissing(ctx, topics)
	return made, markPermanent(permanentAdminErrors, err)
}

func (a *Admin) createMissing(ctx context.Context, topics []Topic) (made []string, err error) {
	present, err := a.DescribeTopics(ctx, topicNames(topics))
	denied, err := connectors.SplitDenied(err)
	if err != nil {
		return nil, err
	}
	var faults []error
	for i, t := range topics {
		if slices.Contains(denied, t.Name) || slices.ContainsFunc(present, func(info connectors.TopicInfo) bool { return info.Name == t.Name }) {
			continue
		}
		if err := ensureTopic(ctx, a.adm, &topics[i]); err != nil {
			faults = append(faults, fmt.Errorf("topic %s is missing and cannot be created: %w", t.Name, err))
			continue
		}
		made = append(made, t.Name)
	}
	return made, errors.Join(faults...)
}

// CheckCleanup returns [connectors.ErrPermanent] if a topic must be compacted and is not. It
// skips missing topics, and returns those whose settings it may not read.
func (a *Admin) CheckCleanup(ctx context.Context, topics []Topic) (unchecked []string, err error) {
	var faults []error
	for _, t := range topics {
		if !t.Compacted {
			continue
		}
		switch policy, err := cleanupPolicy(ctx, a.adm, t.Name); {
		case isTopicMissing(err):
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			unchecked = append(unchecked, t.Name)
		case err != nil:
			return nil, fmt.Errorf("topic %s: %w", t.Name, err)
		case policy != "compact":
			faults = append(faults, fmt.Errorf("%w: topic %s: cleanup.policy is %q, want compact", connectors.ErrPermanent, t.Name, policy))
		}
	}
	return unchecked, errors.Join(faults...)
}

// ListEnds returns the offset after the last record of each partition of the topics.
func (a *Admin) ListEnds(ctx context.Context, topics []connectors.TopicInfo) (map[connectors.PartitionID]int64, error) {
	var names []string
	ids := map[string]string{}
	for _, t := range topics {
		names, ids[t.Name] = append(names, t.Name), t.TopicID
	}
	listed, err := a.adm.ListEndOffsets(ctx, names...)
	if err := cmp.Or(err, listed.Error()); err != nil {
		return nil, fmt.Errorf("list end offsets: %w", err)
	}
	ends := map[connectors.PartitionID]int64{}
	listed.Each(func(o kadm.ListedOffset) {
		ends[connectors.PartitionID{Topic: o.Topic, TopicID: ids[o.Topic], Partition: o.Partition}] = o.Offset
	})
	return ends, nil
}

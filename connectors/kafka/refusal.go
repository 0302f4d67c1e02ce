package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// deniedErrors are the replies to a client that lacks a right.
var deniedErrors = []error{kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed}

// markRefused turns a reply that only a change in Kafka can end into a [connectors.RefusedError].
// Other errors pass unchanged.
func (c *Config) markRefused(err error) error {
	switch {
	case !isAny(err, permanentAdminErrors), errors.As(err, new(*connectors.RefusedError)):
		return err
	case isAny(err, deniedErrors):
		return &connectors.RefusedError{Cause: c.nameTransactionRight(err), Remedy: "grant the ACL (docs/operate/kafka.md, Rights)"}
	case errors.Is(err, kerr.InvalidTransactionTimeout):
		return &connectors.RefusedError{Cause: err, Remedy: fmt.Sprintf("raise the brokers' transaction.max.timeout.ms to %d", c.TransactionTimeout.Milliseconds())}
	}
	return &connectors.RefusedError{Cause: err, Remedy: "change the Kafka setting or policy that rejects the write"}
}

// classifySendError classifies an error of a sink from before the commit. Nothing is committed, so
// unclassified errors may be retried.
func (c *Config) classifySendError(err error) error {
	if isAny(err, fencedErrors) {
		return fmt.Errorf("%w: %w", connectors.ErrFenced, err)
	}
	return c.markRefused(err)
}

// explainWorst returns the worst of the errors of some topics, and names the topic if it is a
// refusal. The same errors give the same text, whichever came first.
func explainWorst(ctx context.Context, client *kgo.Client, records []*kgo.Record, errs map[string]error) error {
	topics := slices.Sorted(maps.Keys(errs))
	worst := slices.MaxFunc(topics, func(a, b string) int { return errorSeverity(errs[a]) - errorSeverity(errs[b]) })
	switch err := errs[worst]; {
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		denied := slices.DeleteFunc(topics, func(topic string) bool { return !errors.Is(errs[topic], kerr.TopicAuthorizationFailed) })
		return nameWriteRight(ctx, client, denied, err)
	case isAny(err, permanentErrors):
		return nameFailedTopic(records, worst, err)
	default:
		return err
	}
}

// batchFraming is more than Kafka's batch format adds to one of our records.
const batchFraming = 1 << 10

// nameFailedTopic adds the topic to the error of one of the records, and to a refusal by size also
// the size and the setting that limits it.
func nameFailedTopic(records []*kgo.Record, topic string, err error) error {
	reply, setting := kerr.MessageTooLarge, settingMaxBytes
	if errors.Is(err, kerr.RecordListTooLarge) {
		reply, setting = kerr.RecordListTooLarge, "segment.bytes"
	}
	if !errors.Is(err, reply) {
		return fmt.Errorf("topic %s: %w", topic, err)
	}
	count, bytes := measureRecords(records, topic)
	what := "a record"
	if count > 1 {
		what = fmt.Sprintf("%d records", count)
	}
	return &connectors.RefusedError{
		Cause:    fmt.Errorf("topic %s rejects %s of %d bytes: %w", topic, what, bytes, reply), // the client's own sizes would confuse
		Remedy:   fmt.Sprintf("raise %s of topic %s to %d", setting, topic, max(maxBatchBytes, bytes+batchFraming)),
		TooLarge: true,
	}
}

// measureRecords counts the records for a topic, and their bytes before compression.
func measureRecords(records []*kgo.Record, topic string) (count, bytes int) {
	for _, r := range records {
		if r.Topic == topic {
			count, bytes = count+1, bytes+measureRecord(r)
		}
	}
	return count, bytes
}

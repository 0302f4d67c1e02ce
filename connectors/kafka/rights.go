package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// nameTopicRight adds the missing right to a broker's denial, which names neither operation nor
// topic. Other errors pass unchanged.
func nameTopicRight(err error, operation, topic string) error {
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("no right to %s topic %s: %w", operation, topic, err)
	}
	return err
}

// nameWriteRight asks the broker which of the topics it has denied: before Kafka 4, one
// denial fails the records of all topics alike. Without an answer it names all candidates.
func nameWriteRight(ctx context.Context, client *kgo.Client, topics []string, err error) error {
	details, lookupErr := listTopics(kadm.WithAuthorizedOps(ctx), kadm.NewClient(client), topics)
	denied := slices.DeleteFunc(slices.Clone(topics), func(name string) bool {
		return slices.Contains(details[name].AuthorizedOperations, kadm.OpWrite)
	})
	if lookupErr == nil && len(denied) > 0 {
		topics = denied
	}
	return nameTopicRight(err, "Write", strings.Join(topics, " or "))
}

// PrepareOutput creates an output topic if it is missing, and checks its compaction and the right to write to it.
// Errors that a retry can't fix wrap [connectors.ErrPermanent].
func (a *Admin) PrepareOutput(ctx context.Context, t Topic) error {
	if _, err := a.CreateMissing(ctx, []Topic{t}); err != nil {
		return err
	}
	if _, err := a.CheckCleanup(ctx, []Topic{t}); err != nil { // its settings may be unreadable, which is no fault
		return err
	}
	details, err := listTopics(kadm.WithAuthorizedOps(ctx), a.adm, []string{t.Name})
	d := details[t.Name]
	// Some managed services list no rights at all.
	if err = cmp.Or(err, d.Err); err == nil && len(d.AuthorizedOperations) > 0 && !slices.Contains(d.AuthorizedOperations, kadm.OpWrite) {
		err = kerr.TopicAuthorizationFailed
	}
	return markPermanent(permanentAdminErrors, nameTopicRight(err, "Write", t.Name))
}

// nameTransactionRight is nameTopicRight for the cluster's transactional ids.
func (c *Config) nameTransactionRight(err error) error {
	if denial := kerr.TransactionalIDAuthorizationFailed; errors.Is(err, denial) {
		return fmt.Errorf("no right to Write transactional ids with the prefix %s-: %w", c.Cluster, denial) // once for all slots
	}
	return err
}

// listTopics reports a denial as the error of its topic. kadm fails the whole listing instead,
// without saying which topic was denied.
func listTopics(ctx context.Context, adm *kadm.Client, topics []string) (kadm.TopicDetails, error) {
	details, err := adm.ListTopics(ctx, topics...)
	if !errors.Is(err, kerr.TopicAuthorizationFailed) {
		return details, err
	}
	details = kadm.TopicDetails{}
	for _, name := range topics {
		switch one, err := adm.ListTopics(ctx, name); {
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			details[name] = kadm.TopicDetail{Topic: name, Err: err}
		case err != nil:
			return nil, err
		default:
			details[name] = one[name]
		}
	}
	return details, nil
}

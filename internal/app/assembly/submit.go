package assembly

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// CodeTopicUnwritable refuses an event that would switch on output which Kafka does not take.
//
// API error (422): A policy would enable output to a topic that the node cannot create or write to. The
// field `detail` gives the cause.
const CodeTopicUnwritable = "topic_unwritable"

// prepareTimeout leaves a request the time to say that Kafka does not answer.
const prepareTimeout = 8 * time.Second

// Submit implements [connectors.Cluster]. It first prepares the topics of an [operators.TopicUser].
func (n *Node) Submit(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	if user, ok := e.Payload.Value.(operators.TopicUser); ok && n.broker != nil {
		switch err := n.prepareOutputs(ctx, user.NeededTopics()); {
		case errors.Is(err, connectors.ErrPermanent):
			return connectors.Reply{Outcome: core.OutcomeRefused, Code: CodeTopicUnwritable, Detail: err.Error()}, nil
		case err != nil: // not wrapped: a timeout here leaves no doubt that nothing was applied
			return connectors.Reply{}, fmt.Errorf("%w: the output topic that this event needs can't be checked: %v",
				connectors.ErrUnavailable, err)
		}
	}
	return n.Node.Submit(ctx, e, answer)
}

func (n *Node) prepareOutputs(ctx context.Context, aliases []string) error {
	if len(aliases) == 0 {
		return nil
	}
	admin, err := kafka.NewAdmin(*n.broker)
	if err != nil {
		return err
	}
	defer admin.Close()
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	for _, t := range n.Plan.Topics {
		if slices.Contains(aliases, t.Alias) {
			if err := admin.PrepareOutput(ctx, kafkaTopic(t, n.Topics[t.Alias])); err != nil {
				return err
			}
		}
	}
	return nil
}

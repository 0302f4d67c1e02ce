package node

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/admin"
)

// republishing is the part of a node's API that repairs state topics.
type republishing struct{ stateTopics *admin.StateTopics }

var _ connectors.Republisher = (*Node)(nil)

// RepublishTopics implements [connectors.Republisher].
func (r *republishing) RepublishTopics(ctx context.Context, topics []string) error {
	return r.stateTopics.RepublishTopics(ctx, topics)
}

// DescribeStateTopics implements [connectors.Republisher].
func (r *republishing) DescribeStateTopics(ctx context.Context) ([]connectors.StateTopicProgress, error) {
	return r.stateTopics.DescribeStateTopics(ctx)
}

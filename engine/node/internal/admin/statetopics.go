package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
)

// StateTopics takes an administrator's requests about state topics to the groups' leaders. It has no state, and
// implements [connectors.Republisher].
type StateTopics struct {
	cfg      *config.Config
	replicas *replica.Set
	router   *rpc.Router
}

// NewStateTopics returns the state topics of a node.
func NewStateTopics(cfg *config.Config, replicas *replica.Set, router *rpc.Router) *StateTopics {
	return &StateTopics{cfg: cfg, replicas: replicas, router: router}
}

// RepublishTopics implements [connectors.Republisher].
func (st *StateTopics) RepublishTopics(ctx context.Context, topics []string) error {
	known, err := st.DescribeStateTopics(ctx)
	if err != nil {
		return err
	}
	if err := checkRepublished(topics, known); err != nil {
		return err
	}
	q := stateTopicsRequest{Token: rand.Text()}
	for i, t := range known {
		if t.IsOn && (len(topics) == 0 || slices.Contains(topics, t.Topic)) {
			q.Republish = append(q.Republish, st.cfg.Plan.StateTopics[i].Topic)
		}
	}
	_, err = st.callGroups(ctx, q)
	return err
}

func checkRepublished(topics []string, known []connectors.StateTopicProgress) error {
	var names []string
	for _, t := range known {
		names = append(names, t.Topic)
	}
	if len(names) == 0 {
		return fmt.Errorf("%w: this program has no state topics", connectors.ErrNotFound)
	}
	for _, topic := range topics {
		switch i := slices.Index(names, topic); {
		case i < 0:
			return fmt.Errorf("%w: %s is not a state topic; use one of %s", connectors.ErrNotFound, topic, strings.Join(names, ", "))
		case !known[i].IsOn:
			return fmt.Errorf("%s is switched off; enable it in the outputs policy, which also fills the topic", topic)
		}
	}
	return nil
}

// DescribeStateTopics implements [connectors.Republisher].
func (st *StateTopics) DescribeStateTopics(ctx context.Context) ([]connectors.StateTopicProgress, error) {
	return st.callGroups(ctx, stateTopicsRequest{})
}

// callGroups sums the groups' progress, in the order of the plan's state topics.
func (st *StateTopics) callGroups(ctx context.Context, q stateTopicsRequest) ([]connectors.StateTopicProgress, error) {
	if st.replicas.HighestLevel() < feature.StateTopics {
		return nil, fmt.Errorf("republishing needs feature level %d; finish the upgrade first", feature.StateTopics)
	}
	sums := make([]connectors.StateTopicProgress, len(st.cfg.Plan.StateTopics))
	for id := range st.cfg.Groups {
		q.Group = uint64(id)
		a, err := rpc.RouteToGroup(ctx, st.router, id, callStateTopics, rpc.Idempotent, new(q), st.serveStateTopics)
		if err != nil {
			return nil, fmt.Errorf("group %d: %w", id, err)
		}
		for i, t := range a.Topics[:min(len(a.Topics), len(sums))] {
			sum := &sums[i]
			sum.Topic, sum.IsOn, sum.Problem = t.Topic, sum.IsOn || t.IsOn, cmp.Or(sum.Problem, t.Problem)
			sum.Shards += int(t.Shards)
			sum.Walked += int(t.Walked)
			sum.Finished += int(t.Finished)
		}
	}
	return sums, nil
}

func (st *StateTopics) serveStateTopics(ctx context.Context, q *stateTopicsRequest) (*stateTopicsAnswer, error) {
	a := &stateTopicsAnswer{}
	return a, st.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		for _, alias := range q.Republish {
			if err := g.RequestRepublish(ctx, alias, q.Token); err != nil {
				return err
			}
			st.cfg.Log.Info("republish started by command", "group", q.Group, "topic", st.cfg.Topics[alias])
		}
		list, err := g.DescribeStateTopics(ctx)
		for _, t := range list {
			a.Topics = append(a.Topics,
				stateTopicProgress{t.Topic, t.IsOn, int64(t.Shards), int64(t.Walked), int64(t.Finished), t.Problem})
		}
		return err
	})
}

type stateTopicsRequest struct {
	Group     uint64   `v:"group"`
	Republish []string `v:"republish"` // aliases
	Token     string   `v:"token"`     // makes a repeated request harmless
}

type stateTopicsAnswer struct {
	Topics []stateTopicProgress `v:"topics"`
}

// stateTopicProgress is a [connectors.StateTopicProgress].
type stateTopicProgress struct {
	Topic    string `v:"topic"`
	IsOn     bool   `v:"on"`
	Shards   int64  `v:"shards"`
	Walked   int64  `v:"walked"`
	Finished int64  `v:"finished"`
	Problem  string `v:"problem"`
}

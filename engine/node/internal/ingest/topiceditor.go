package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// TopicEditor checks and makes an administrator's changes to the list of [Topics]. It has no state, and
// each change may be repeated.
type TopicEditor struct {
	cfg         *config.Config
	replicas    *replica.Set
	router      *rpc.Router
	topics      *Topics
	sideFetcher *SideFetcher
	inputs      *Inputs
}

// NewTopicEditor returns the editor of the list of topics.
func NewTopicEditor(
	cfg *config.Config, replicas *replica.Set, router *rpc.Router, topics *Topics, sideFetcher *SideFetcher,
	inputs *Inputs,
) *TopicEditor {
	return &TopicEditor{cfg: cfg, replicas: replicas, router: router, topics: topics, sideFetcher: sideFetcher,
		inputs: inputs}
}

// maxTopicListBytes keeps the list within one entry.
const maxTopicListBytes = 256 << 10

var topicNamePattern = regexp.MustCompile(`^[.]*[A-Za-z0-9_-][A-Za-z0-9._-]*$`)

func refuseTopic(format string, args ...any) error {
	return fmt.Errorf("%w: %w", connectors.ErrTopicInvalid, fmt.Errorf(format, args...))
}

// ListTopics returns the newest list, which has only the topics that were put by command.
func (te *TopicEditor) ListTopics(ctx context.Context) (shown []connectors.Topic, err error) {
	list, err := te.topics.fetchList(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range list.List {
		shown = append(shown, showTopic(t))
	}
	return shown, nil
}

// PutTopic adds a topic or changes its mapping. It returns when the leaders of all groups have the change.
func (te *TopicEditor) PutTopic(ctx context.Context, asked connectors.Topic) (connectors.Topic, error) {
	t := core.Topic{Name: asked.Name, Input: asked.Input, Start: asked.Start, Mapping: asked.Mapping}
	if err := te.checkTopic(t); err != nil { // without a version, the limits for new mappings apply
		return asked, err
	}
	t.Version = 1
	err := te.editList(ctx, t.Name, func(old *core.Topic) (*core.Topic, error) {
		if err := te.checkNewMapping(ctx, t, old); err != nil {
			return nil, err
		}
		switch {
		case old == nil, old.Start == "" && te.cfg.Topics[old.Input] != t.Name: // or it has left the configuration
			if err := te.awaitClosed(ctx, core.JoinAlias(t.Input, t.Name)); err != nil { // an open partition would ignore the start
				return nil, err
			}
			return &t, te.fixStart(ctx, &t)
		case old.Input != t.Input:
			return nil, refuseTopic("the topic already feeds the input %s: to change its input, remove the topic first",
				old.Input)
		case t.Start != "" && t.Start != old.Start:
			return nil, refuseTopic("the topic already has the start %q: "+
				"to skip ahead, remove the topic and add it again; a topic cannot be rewound", old.Start)
		}
		t = *old
		if t.Mapping != asked.Mapping {
			t.Mapping, t.Version = asked.Mapping, old.Version+1
		}
		return &t, nil
	})
	return showTopic(t), err
}

func (te *TopicEditor) checkTopic(t core.Topic) error {
	if !topicNamePattern.MatchString(t.Name) || len(t.Name) > 249 {
		return refuseTopic("%q is not a name of 1 to 249 letters, digits, dots, dashes or underscores", t.Name)
	}
	var inputs []string
	for _, own := range te.cfg.Plan.Topics {
		if own.Input {
			inputs = append(inputs, own.Alias)
		}
		switch {
		case te.cfg.Topics[own.Alias] != t.Name:
		case own.Alias != t.Input:
			return refuseTopic("the topic is already configured on the nodes as topics.%s", own.Alias)
		case t.Start != "":
			return refuseTopic("omit start: the topic is in the nodes' configuration, so the key start.%s sets its start",
				own.Alias)
		}
	}
	if !slices.Contains(inputs, t.Input) {
		return refuseTopic("input: %q is not one of %s", t.Input, strings.Join(inputs, ", "))
	}
	if len(t.Mapping) > maxTopicListBytes { // it could never be stored, so it is not compiled
		return refuseTopic("all topics and mappings together must not exceed %d KiB", maxTopicListBytes>>10)
	}
	if _, err := newDecoder(te.cfg, t); err != nil {
		return refuseTopic("%w", err)
	}
	return nil
}

// checkNewMapping refuses what only a mapping may do that is stored already.
func (te *TopicEditor) checkNewMapping(ctx context.Context, t core.Topic, old *core.Topic) error {
	decoder, err := newDecoder(te.cfg, t)
	checker, hasChecks := decoder.(connectors.NewChecker)
	if err != nil || !hasChecks || old != nil && old.Mapping == t.Mapping {
		return err
	}
	others, err := te.ListTopics(ctx)
	if err != nil {
		return err
	}
	if err := checker.CheckNew(te.replicas.HighestLevel(), others); err != nil {
		return refuseTopic("%w", err)
	}
	return nil
}

// fixStart completes a new topic with a start that means the same whenever it is looked up.
func (te *TopicEditor) fixStart(ctx context.Context, t *core.Topic) error {
	start, err := connectors.ParseStart(t.Start)
	switch {
	case te.cfg.Topics[t.Input] == t.Name:
		return nil
	case err != nil:
		return refuseTopic("start: %w", err)
	case t.Start == "" && !te.cfg.IsReadFirst(t.Input):
		return refuseTopic("start is missing: specify latest, a time, offsets, or earliest to process all existing records")
	}
	t.Start = cmp.Or(t.Start, "earliest")
	t.From = t.Start
	if !start.Latest && start.Offset == 0 && start.Offsets == nil {
		return nil
	}
	return te.sideFetcher.withFetcher(func(f connectors.Fetcher) error {
		infos, err := f.Describe(ctx, []string{t.Name})
		if err != nil {
			return err
		}
		if len(infos) == 0 {
			return refuseTopic("the topic does not exist in Kafka: create it first, or set start to earliest or a time")
		}
		offsets, err := fixOffsets(ctx, f, infos[0], start)
		t.From, t.TopicID = connectors.FormatOffsets(offsets), infos[0].TopicID
		return err
	})
}

// RemoveTopic returns when no group reads the topic any more.
func (te *TopicEditor) RemoveTopic(ctx context.Context, name string) error {
	var alias string
	err := te.editList(ctx, name, func(old *core.Topic) (*core.Topic, error) {
		if old == nil {
			return nil, connectors.ErrNotFound
		}
		alias = core.JoinAlias(old.Input, name)
		return nil, nil
	})
	if err != nil {
		return err
	}
	if err := te.awaitClosed(ctx, alias); err != nil {
		return fmt.Errorf("the topic was removed, but %w", err)
	}
	return nil
}

func (te *TopicEditor) awaitClosed(ctx context.Context, alias string) error {
	for {
		if open, err := te.inputs.open.fetchAll(ctx); err == nil && len(open.topics[alias]) == 0 {
			return nil
		}
		if !wait.Sleep(ctx, kafkaRetryEvery) {
			return fmt.Errorf("not all groups have confirmed that they stopped reading the topic: %w", ctx.Err())
		}
	}
}

// editList replaces one topic, where nil stands for none, and gives the list to all leaders.
func (te *TopicEditor) editList(ctx context.Context, name string, edit func(old *core.Topic) (*core.Topic, error)) error {
	if err := te.router.AwaitFoundingLevel(ctx); err != nil {
		return err
	}
	if te.replicas.HighestLevel() < feature.GoingLive {
		return errUpgradeFirst
	}
	for {
		list, err := te.topics.fetchList(ctx)
		if err != nil {
			return err
		}
		next, err := editTopics(list, name, edit)
		if err != nil {
			return err
		}
		if slices.Equal(next.List, list.List) {
			return te.tellLeaders(ctx, list)
		}
		if te.cfg.Codec.Size(core.Level, next) > maxTopicListBytes {
			return refuseTopic("all topics and mappings together must not exceed %d KiB", maxTopicListBytes>>10)
		}
		switch reply, err := rpc.RouteToGroup(ctx, te.router, 0, callSetTopics, rpc.AtMostOnce, next, te.serveSetList); {
		case err != nil:
			return err
		case reply.Code == "":
			te.cfg.Log.Info("topic changed by command", "topic", name)
			return te.tellLeaders(ctx, next)
		case reply.Code != core.CodeTopicsChanged:
			return errUpgradeFirst
		}
	}
}

var errUpgradeFirst = errors.New("the cluster's feature level is too low to change topics; " +
	"run 'anabranch cluster upgrade' first")

func editTopics(list *core.Topics, name string, edit func(old *core.Topic) (*core.Topic, error)) (*core.Topics, error) {
	next := &core.Topics{Version: list.Version + 1, List: slices.Clone(list.List)}
	var old *core.Topic
	at, found := slices.BinarySearchFunc(list.List, name, func(t core.Topic, name string) int { return strings.Compare(t.Name, name) })
	if found {
		old, next.List = &list.List[at], slices.Delete(next.List, at, at+1)
	}
	t, err := edit(old)
	if t != nil {
		next.List = slices.Insert(next.List, at, *t)
	}
	return next, err
}

func (te *TopicEditor) serveSetList(ctx context.Context, list *core.Topics) (*rpc.ReplyAnswer, error) {
	a := &rpc.ReplyAnswer{}
	return a, te.replicas.WithLeader(0, func(g *group.Group) error {
		reply, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlTopics, Topics: list})
		*a = rpc.ReplyAnswer(reply)
		return err
	})
}

func (te *TopicEditor) tellLeaders(ctx context.Context, list *core.Topics) error {
	te.topics.adoptList(list)
	for id := range te.cfg.Groups {
		q := &rpc.GroupRequest{Group: uint64(id)}
		if _, err := rpc.RouteToGroup(ctx, te.router, id, callUseTopics, rpc.Idempotent, q, rpc.WithEmptyAnswer(te.serveUseList)); err != nil {
			// %.0w wraps the sentinel without its text: a topic change has no id to retry with.
			return fmt.Errorf("the change is stored, but group %d has not confirmed it: %v%.0w",
				id, err, connectors.ErrUnknown)
		}
	}
	return nil
}

func (te *TopicEditor) serveUseList(ctx context.Context, q *rpc.GroupRequest) error {
	return te.replicas.WithLeader(int(q.Group), func(*group.Group) error { return te.topics.adoptNewestList(ctx) })
}

package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// Topics knows which Kafka topics are read, and how: those of the configuration, and those in the first
// group's list, which the [TopicEditor] changes.
//
// Invariant: a leader reads by the newest list. It asks for that before it assigns partitions, and is
// given each change before the change is confirmed.
type Topics struct {
	cfg      *config.Config
	changes  *wait.Notifier
	replicas *replica.Set
	router   *rpc.Router

	mu    sync.Mutex // held while table is replaced
	table atomic.Pointer[topicTable]
}

// topicTable is the input topics under one version of the list. It never changes.
type topicTable struct {
	version uint64
	list    []*inputTopic // those of the configuration first
}

type inputTopic struct {
	core.Topic
	alias   string // its name in the log
	decoder connectors.Decoder
}

// NewTopics returns topics that know only those of the configuration.
func NewTopics(cfg *config.Config, changes *wait.Notifier, replicas *replica.Set, router *rpc.Router) *Topics {
	tp := &Topics{cfg: cfg, changes: changes, replicas: replicas, router: router}
	tp.table.Store(tp.buildTable(&core.Topics{}))
	return tp
}

// findTopic returns nil for a topic that is not read, as does findAlias.
func (t *topicTable) findTopic(name string) *inputTopic {
	return t.findFirst(func(in *inputTopic) bool { return in.Name == name })
}

func (t *topicTable) findAlias(alias string) *inputTopic {
	return t.findFirst(func(in *inputTopic) bool { return in.alias == alias })
}

func (t *topicTable) findFirst(matches func(*inputTopic) bool) *inputTopic {
	if i := slices.IndexFunc(t.list, matches); i >= 0 {
		return t.list[i]
	}
	return nil
}

func (tp *Topics) buildTable(put *core.Topics) *topicTable {
	cfg, table := tp.cfg, &topicTable{version: put.Version}
	for _, t := range cfg.Plan.Topics {
		if t.Input {
			table.list = append(table.list, &inputTopic{core.Topic{Name: cfg.Topics[t.Alias], Input: t.Alias, From: cfg.Starts[t.Alias]}, t.Alias, cfg.Decoder})
		}
	}
	for _, t := range put.List {
		decoder, err := newDecoder(cfg, t)
		if err != nil {
			decoder = unusableMapping{cfg.Decoder, fmt.Errorf("node %s can't use the mapping: %w", cfg.ID, err)}
		}
		if configured := table.findTopic(t.Name); configured != nil {
			configured.Mapping, configured.decoder = t.Mapping, decoder
		} else if t.Start != "" { // else it has left the configuration
			table.list = append(table.list, &inputTopic{t, core.JoinAlias(t.Input, t.Name), decoder})
		}
	}
	return table
}

// adoptList puts a list in force on this node, unless it has a later one.
func (tp *Topics) adoptList(list *core.Topics) {
	tp.mu.Lock()
	defer tp.mu.Unlock()
	if list.Version > tp.table.Load().version {
		tp.table.Store(tp.buildTable(list))
		tp.changes.NotifyAll()
	}
}

// adoptLocalList follows this node's replica of the first group, which may lag or be away.
func (tp *Topics) adoptLocalList() error {
	g := tp.replicas.Group(0)
	if g == nil {
		return connectors.ErrUnavailable
	}
	list, err := g.Topics()
	tp.adoptList(&list)
	return err
}

// adoptNewestList is for a node that leads some group.
func (tp *Topics) adoptNewestList(ctx context.Context) error {
	if tp.cfg.Groups == 1 {
		return tp.adoptLocalList()
	}
	ctx, cancel := context.WithTimeout(ctx, openedTimeout)
	defer cancel()
	list, err := tp.fetchList(ctx)
	if err != nil {
		return fmt.Errorf("cannot fetch the cluster's topic settings: %w", err)
	}
	tp.adoptList(list)
	return nil
}

// fetchList is linearizable.
func (tp *Topics) fetchList(ctx context.Context) (*core.Topics, error) {
	if tp.replicas.HighestLevel() < feature.GoingLive { // the leader may not know the call
		return &core.Topics{}, nil
	}
	return rpc.RouteToGroup(ctx, tp.router, 0, callTopics, rpc.Idempotent, &rpc.Empty{}, tp.serveList)
}

func (tp *Topics) serveList(ctx context.Context, _ *rpc.Empty) (*core.Topics, error) {
	list := &core.Topics{}
	return list, tp.replicas.WithLeader(0, func(g *group.Group) (err error) {
		if err = g.AwaitConsistency(ctx, connectors.Linearizable); err == nil {
			*list, err = g.Topics()
		}
		return err
	})
}

// unusableMapping keeps a topic's records waiting on a node that lacks something for their mapping.
type unusableMapping struct {
	connectors.Decoder
	err error
}

// IsPrepared implements [connectors.Preparer].
func (unusableMapping) IsPrepared(*connectors.RawRecord) bool { return false }

// Prepare implements [connectors.Preparer].
func (u unusableMapping) Prepare(context.Context, *connectors.RawRecord) error { return u.err }

func newDecoder(c *config.Config, t core.Topic) (connectors.Decoder, error) {
	switch {
	case t.Mapping == "":
		return c.Decoder, nil
	case c.NewDecoder == nil:
		return nil, errors.New("this program does not support mappings")
	}
	return c.NewDecoder(showTopic(t))
}

func showTopic(t core.Topic) connectors.Topic {
	return connectors.Topic{Name: t.Name, Input: t.Input, Start: t.Start, Mapping: t.Mapping, Version: t.Version}
}

// kafkaName translates the log's name of a topic to Kafka's.
func kafkaName(c *config.Config, alias string) string {
	_, name := core.SplitAlias(alias)
	return cmp.Or(c.Topics[alias], name)
}

func kafkaPartition(c *config.Config, p core.Partition) connectors.PartitionID {
	return connectors.PartitionID{Topic: kafkaName(c, p.Topic), TopicID: p.TopicID, Partition: int32(p.Partition)}
}

package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/userplan"
	"anabranch.dev/topology"
)

// Config configures a node. Plan, Dir and Kafka.Brokers are required.
type Config struct {
	Plan *topology.Plan
	Dir  string // data directory, for one process at a time; created if missing
	// Kafka says how to reach the brokers. Cluster, Incarnation and Delivery are filled in.
	Kafka kafka.Config
	// Codes are the string fields of incoming events that are kept as given; see
	// wire.Type. Open warns of those that are dropped. Neither Codes nor Verbatim applies to
	// a struct that is marked with operators.Input: its tags decide.
	Codes []string
	// Verbatim keeps every field of your event types as sent, as a [Program] without Codes does.
	// It excludes Codes.
	Verbatim bool
	// Topics maps aliases to Kafka's names. The default is PLAN.ALIAS.
	Topics map[string]string

	ID      string   // of this node. Default n1
	Cluster string   // one name per Kafka. Default: the plan's
	Peer    string   // host:port for other nodes. Default: a free port on loopback
	Join    []string // Peer of all nodes; empty: a cluster of one
	KeyFile string   // of the pseudonym key. Default: created in Dir. All nodes need the same key

	Shards, Groups int          // as in node.Config
	Durability     string       // as in node.Config
	Log            *slog.Logger // default: slog.Default()
}

// Node is one node of a topology. Queries and administration are methods of node.Node.
type Node struct {
	*node.Node
	Metrics http.Handler // GET /metrics
	dir     *assembly.DataDir
}

// Open assembles a node. The caller must call either Run or Close.
func Open(cfg Config) (*Node, error) {
	if cfg.Plan == nil {
		return nil, userplan.ErrNoPlan
	}
	if cfg.Verbatim && len(cfg.Codes) > 0 {
		return nil, errors.New("app: Verbatim and Codes are both set; set Verbatim to keep all fields, " +
			"or Codes to keep the listed string fields")
	}
	dir, err := assembly.DataDirConfig{Path: cfg.Dir, KeyFile: cfg.KeyFile, PathSetting: "Dir"}.Open()
	if err != nil {
		return nil, err
	}
	taken := userplan.ListInputTypes(cfg.Plan, cfg.Codes, cfg.Verbatim)
	n, err := assembly.Open(assembly.Config{
		Plan: cfg.Plan, Types: taken, Formats: retailwire.Formats(),
		Topics: cfg.Topics, Kafka: cfg.Kafka, Dir: dir.NodeDir(0), Key: dir.Key,
		ID: cfg.ID, Cluster: cmp.Or(cfg.Cluster, cfg.Plan.Name), Peer: cfg.Peer, Join: cfg.Join,
		Shards: cfg.Shards, Groups: cfg.Groups, Durability: cfg.Durability, Log: cfg.Log,
	})
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	log := cmp.Or(cfg.Log, slog.Default())
	userplan.WarnOfDroppedFields(log, taken)
	if err := cfg.Plan.CheckGenerated(); err != nil {
		log.Warn("generated code is out of date", "error", err)
	}
	return &Node{Node: n.Node, Metrics: n.Metrics.Handler(), dir: dir}, nil
}

// Run serves until ctx ends, then releases the data directory.
func (n *Node) Run(ctx context.Context) error { return errors.Join(n.Node.Run(ctx), n.dir.Close()) }

// Close releases a node that was never run.
func (n *Node) Close() error { return errors.Join(n.Node.Close(), n.dir.Close()) }

// BrokerTopics are a plan's topics for an embedded broker, under their default
// names.
func BrokerTopics(p *topology.Plan) []embedded.Topic { return assembly.BrokerTopics(p) }

// KafkaTopics are a plan's topics for a kafka.Admin to create. It is for programs outside
// this module.
func KafkaTopics(p *topology.Plan) []kafka.Topic { return assembly.KafkaTopics(p) }

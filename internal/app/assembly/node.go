package assembly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
	"anabranch.dev/topology"
)

// Config configures a node. Plan, Dir, Kafka.Brokers and Key are required. Other zero values get
// the default stated here, or that of node.Config.
type Config struct {
	ID, Cluster string   // default n1, dev
	Dir         string   // the node's own directory
	Key         wire.Key // of pseudonyms
	PhoneRegion string   // of numbers without a country code; "": they are kept as typed
	Version     string
	Warnings    []string // about unprotected ports, for the status

	// RecipientTypes are the identifier types whose values appear in the records that go to Kafka.
	RecipientTypes []string

	// What the node warns of; see node.Config.
	TLSFiles    []node.TLSFiles
	FileChecks  []func() error
	MemoryLimit func() int64

	Plan  *topology.Plan // of this node alone: nodes share no operators
	Types []wire.Type    // are decoded in addition to the plan's events
	// Formats are the records of other products that the node reads. A plan whose input needs one is refused without it.
	Formats []wire.Format

	// Kafka says how to reach the brokers. Cluster, Origin, Incarnation and Delivery are filled
	// in by Open.
	Kafka    kafka.Config
	Topics   map[string]string // alias → Kafka's name, default PLAN.ALIAS
	Starts   map[string]string // see node.Config
	Delivery string
	OnGap    string
	// ResendWindow is as in node.Config.
	ResendWindow time.Duration
	// Registry says how to reach the schema registry. Without one, only records without a schema id can be read.
	Registry *registry.Config
	// Archive is nil if there is none.
	Archive *ArchiveConfig
	// Tracing is nil if no spans are exported.
	Tracing *spans.Config

	Peer      string       // host:port, default a free port on loopback
	Listener  net.Listener // used instead of listening on Peer
	Advertise string       // where other nodes reach it, if not at Peer
	Join      []string     // peer addresses of all nodes; empty: a cluster of one
	PeerTLS   *peer.TLS    // nil: plain TCP
	HTTP      string       // where the API can be reached, told to the other nodes
	Shards    int
	Groups    int
	Lateness  time.Duration

	// As in node.Config.
	ReplicationFactor int
	Zone              string
	CopyRate          int64
	HealAfter         time.Duration

	DedicatesOrderGroup bool // as in node.Config

	Durability string
	Clock      string
	HotMemory  int64 // default 64 MiB
	// IndexMemory bounds the index of lists; see node.Config.
	IndexMemory int64
	// SnapshotBytes of log trigger a snapshot.
	SnapshotBytes int64
	MaxRecord     int // bytes of an incoming record. Default wire.MaxRecordBytes
	MaxRequests   int // that wait for a reply

	// NewFetcher and NewSink replace Kafka at both ends, for a measurement
	// without a broker. Kafka is then not needed.
	NewFetcher func() (connectors.Fetcher, error)
	NewSink    func(o node.SinkOptions) (connectors.Sink, error)
	Log        *slog.Logger
	Metrics    *metrics.Registry
	Progress   func(reason string) // see node.Config

	newBrokerProbe func() (node.BrokerProbe, error) // nil if NewFetcher replaces Kafka
}

// Node is a node.Node with the parts that its HTTP API needs.
type Node struct {
	*node.Node
	ID      string
	Plan    *topology.Plan
	Topics  map[string]string // alias → Kafka's name
	Decoder connectors.Decoder
	Encoder *wire.Encoder // for the API, which shows no recipients
	Metrics *metrics.Registry
	Archive *archive.Config // nil if there is none

	// OpenRecipient decrypts a recipient of one of the configured types, for customer cards.
	OpenRecipient func(typ, sealed string) (value string, ok bool)

	parts  node.Config
	key    wire.Key
	broker *kafka.Config // nil if the output does not go to Kafka
}

// Open assembles a node without starting it.
func Open(cfg Config) (*Node, error) {
	n, parts, err := assembleParts(cfg)
	if err != nil {
		return nil, err
	}
	// Only a node that runs has an archive, so the commands that edit a stopped one need no credentials.
	if parts.Archive, err = cfg.Archive.openForNode(parts.Cluster, cfg.Key); err != nil {
		return nil, err
	}
	if cfg.Tracing != nil {
		origin := spans.Origin{Cluster: parts.Cluster, Node: parts.ID, Version: parts.Version}
		if parts.Spans, err = spans.New(*cfg.Tracing, origin, parts.Log); err != nil {
			return nil, err
		}
	}
	if n.Node, err = node.Open(parts); err != nil {
		return nil, fmt.Errorf("node %s: %w", n.ID, err)
	}
	n.parts = parts
	if parts.Archive != nil {
		n.Archive = &parts.Archive.Config
	}
	if err := os.RemoveAll(n.ScratchDir()); err != nil {
		parts.Log.Warn("the working directory of an unfinished backtest could not be removed; delete it manually",
			"error", err)
	}
	return n, nil
}

// NodeConfig returns the engine's configuration without opening the node, for restore and
// recovery.
func NodeConfig(cfg Config) (node.Config, error) {
	_, parts, err := assembleParts(cfg)
	return parts, err
}

func assembleParts(cfg Config) (n *Node, parts node.Config, err error) {
	if cfg.Plan == nil {
		return nil, parts, errors.New("node: no topology")
	}
	usesKafka := cfg.NewSink == nil
	cfg = cfg.withDefaults()
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: cfg.Key, Region: cfg.PhoneRegion})
	if err != nil {
		return nil, parts, err
	}
	apiEncoder, kafkaEncoder, err := cfg.newEncoders(pseudonyms)
	if err != nil {
		return nil, parts, err
	}
	decoder := wire.NewDecoder(pseudonyms, cfg.Formats...)
	if err := cfg.configureDecoder(decoder); err != nil {
		return nil, parts, err
	}
	decoder.CountUnknownFields(cfg.reportUnknown)
	decoder.KeepKeysIf(func() bool { return n.Node != nil && n.IsFromFirstRelease() })
	decoder.FollowLevel(func() int {
		if n.Node == nil {
			return 0
		}
		return node.LevelsOf(n.Node).ReadHighest()
	})
	decoder.FollowFoundingLevel(func() int { return node.LevelsOf(n.Node).ReadFounding() })
	decoder.SealRecipients(cfg.RecipientTypes, (&recipientGate{node: func() *node.Node { return n.Node }}).isOpen)
	schemas, err := cfg.newRegistry()
	if err != nil {
		return nil, parts, err
	}
	n = &Node{ID: cfg.ID, Plan: cfg.Plan, Topics: cfg.Topics, Decoder: decoder, Encoder: apiEncoder, Metrics: cfg.Metrics, key: cfg.Key}
	n.OpenRecipient = kafkaEncoder.OpenRecipient
	if usesKafka {
		n.broker = &cfg.Kafka
	}
	return n, node.Config{
		ID: cfg.ID, Dir: cfg.Dir, Cluster: cfg.Cluster, Version: cfg.Version, Warnings: cfg.Warnings,
		TLSFiles: cfg.TLSFiles, FileChecks: cfg.FileChecks, MemoryLimit: cfg.MemoryLimit,
		Peer: cfg.Peer, Listener: cfg.Listener, Advertise: cfg.Advertise, Join: cfg.Join, PeerTLS: cfg.PeerTLS, HTTP: cfg.HTTP,
		Shards: cfg.Shards, Groups: cfg.Groups, DedicatesOrderGroup: cfg.DedicatesOrderGroup,
		Lateness: cfg.Lateness, MaxRequests: cfg.MaxRequests, ResendWindow: cfg.ResendWindow,
		ReplicationFactor: cfg.ReplicationFactor, Zone: cfg.Zone, CopyRate: cfg.CopyRate, HealAfter: cfg.HealAfter,
		Durability: cfg.Durability, Clock: cfg.Clock, Delivery: cfg.Delivery, OnGap: cfg.OnGap, HotMemory: cfg.HotMemory, SnapshotBytes: cfg.SnapshotBytes,
		IndexMemory: cfg.IndexMemory, Fingerprint: pseudonyms.Fingerprint(), PhoneRegion: cfg.PhoneRegion, Plan: cfg.Plan, Topics: cfg.Topics, Starts: cfg.Starts, Codec: codec.New(), Fields: wire.ShownFields,
		OpenStore: func(o node.StoreOptions) (group.Store, error) {
			s, err := pebblestate.Open(cfg.storeOptions(o))
			if err != nil {
				return nil, err
			}
			if o.Copy {
				return s, nil
			}
			return meterStore(cfg.Metrics, o.Group, s), nil
		},
		NewFetcher: cfg.NewFetcher, NewSink: cfg.NewSink, NewBrokerProbe: cfg.newBrokerProbe, Progress: cfg.Progress,
		NewDecoder: func(t connectors.Topic) (connectors.Decoder, error) { return mapping.New(t, decoder, schemas) },
		Decoder:    n.Decoder, Encoder: kafkaEncoder, Log: cfg.Log, Metrics: cfg.Metrics,
	}, nil
}

func (c Config) withDefaults() Config {
	c.ID, c.Cluster = cmp.Or(c.ID, "n1"), cmp.Or(c.Cluster, "dev")
	c.Peer, c.Delivery = cmp.Or(c.Peer, "127.0.0.1:0"), cmp.Or(c.Delivery, node.ExactlyOnce)
	c.HotMemory, c.MaxRecord = cmp.Or(c.HotMemory, 64<<20), cmp.Or(c.MaxRecord, wire.MaxRecordBytes)
	c.Topics = ResolveTopicNames(c.Plan, c.Topics)
	c.Kafka.Cluster, c.Kafka.Delivery = c.Cluster, kafka.Delivery(c.Delivery)
	base := c.Kafka
	if c.NewFetcher == nil {
		c.NewFetcher = func() (connectors.Fetcher, error) { return kafka.NewFetcher(base) }
		if len(base.Brokers) > 0 { // a caller may still remove the fetcher
			c.newBrokerProbe = func() (node.BrokerProbe, error) { return kafka.NewProbe(base) }
		}
	}
	if c.NewSink == nil {
		c.NewSink = func(o node.SinkOptions) (connectors.Sink, error) {
			own := base
			own.Origin, own.Incarnation = o.Origin, o.Incarnation
			own.Outputs, own.Log = OutputTopics(c.Plan, c.Topics), c.Log
			return kafka.NewSink(own, o.Group, o.Groups)
		}
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = metrics.New()
	}
	return c
}

// storeOptions gives a replay with much memory larger runs: more of its rows are then replaced or
// deleted before they are written. After a crash it applies more of its log again.
func (c *Config) storeOptions(o node.StoreOptions) pebblestate.Options {
	opts := pebblestate.Options{Dir: o.Dir, Tables: o.Tables, Codec: codec.New(), Log: c.Log, HotBytes: o.HotMemory, CacheBytes: blockCacheBytes(c.Groups)}
	if c.Clock == node.ClockReplay && o.HotMemory > 512<<20 {
		opts.FlushBytes, opts.FlushEvery = min(o.HotMemory/8, 256<<20), 15*time.Second
	}
	if o.Copy {
		opts.FlushEvery = copyFlushEvery
	}
	return opts
}

// copyFlushEvery is long, since nothing restarts from a copy. It need not write its busiest rows again every few seconds.
const copyFlushEvery = time.Minute

// blockCacheBytes is a group's share of Pebble's cache: many groups must fit in the same
// memory as few.
func blockCacheBytes(groups int) int64 { return 128 << 20 / int64(max(groups, 4)) }

// TakeSnapshot adds the key for the manifest's MAC. The engine does not have the pseudonym
// key, and the client that saves backups should not need it.
func (n *Node) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	s, err := n.Node.TakeSnapshot(ctx)
	if err == nil {
		s.ManifestKey = n.key.BackupKey(s.ID)
	}
	return s, err
}

// reportUnknown counts an unknown field or word. It also logs each word once, since a producer on Kafka gets no answer.
func (c Config) reportUnknown(eventType, told string) {
	if isFirst := c.Metrics.CountUnknownField(eventType, told); !isFirst {
		return
	}
	if sentence, isWord := wire.ExplainUnknown(eventType, told); isWord {
		// The word stands in the message, because the log holds back messages that repeat.
		c.Log.Warn("unknown word in " + eventType + ": " + sentence)
	}
}

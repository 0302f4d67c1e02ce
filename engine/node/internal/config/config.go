package config

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Config is everything a node needs. The zero values of fields marked with a
// default get it from [Config.WithDefaults], which opening a node calls.
type Config struct {
	ID      string // name of this node in the cluster
	Dir     string // data directory; created if missing
	Cluster string // name of the cluster; part of transactional ids
	Version string // of this build, shown in Status
	// Warnings describe insecure settings. Status shows them as alarms.
	Warnings []string
	// TLSFiles are watched for certificates that will expire.
	TLSFiles []TLSFiles
	// FileChecks are called every few seconds. Each says why a replaced file of tokens or certificates is not in use, if so.
	FileChecks []func() error
	// MemoryLimit returns the bytes that the process may take, or 0 if there is no limit. May be nil.
	MemoryLimit func() int64

	// Peer is the address that the nodes' Raft traffic listens on, host:port.
	// Default 127.0.0.1:8471; port 0 takes a free one.
	Peer string
	// Advertise is the address by which the other nodes reach this one, host:port,
	// where that is not Peer: behind a proxy, a NAT or a published port. Join names
	// it in place of Peer.
	Advertise string
	// Listener is used instead of listening on Peer, for several nodes in one process.
	Listener net.Listener
	// PeerTLS enables mutual TLS between nodes. Default: plain TCP.
	PeerTLS *peer.TLS
	// HTTP is where this node's API can be reached, told to the other nodes. It
	// is shown in Nodes and used for nothing else.
	HTTP string
	// Join lists the peer addresses of all nodes of the cluster, this one's
	// included. Empty, or only this node's: a cluster of one, formed at once. A
	// new cluster of several is formed by Init on any of them, once; a node that
	// starts without data finds a formed cluster by them and rejoins it.
	Join []string

	Shards int // slots of the key space, fixed when the cluster is made. Default 256
	Groups int // Raft groups. Default 1
	// DedicatesOrderGroup leaves the first group to the stages that decide together, in a cluster of several groups
	// that this node founds.
	DedicatesOrderGroup bool
	// ReplicationFactor is on how many nodes each group lives. Default 0: on all. A running
	// cluster changes over once all its members have the same value.
	ReplicationFactor int
	// HealAfter is how long a node may stay away before its replicas are made anew elsewhere. Default 5 minutes
	HealAfter time.Duration
	// Zone names what may fail together with this node. A group's replicas go to different zones.
	Zone string
	// CopyRate bounds the bytes a second at which a moving replica is copied. Default 32 MiB
	CopyRate int64

	Durability string // disk (default) or memory
	Clock      string // wall (default) or replay, fixed when the cluster is made
	Delivery   string // exactly_once (default) or at_least_once
	OnGap      string // stop (default) or skip

	// ResendWindow is for how long delivered records are kept for a switch to a mirror of Kafka. Default: not at all.
	ResendWindow time.Duration

	Lateness  time.Duration // how far behind the newest event a watermark stays. Default 10 s
	HotMemory int64         // bytes of rows kept in memory, shared by the groups. Default 1 GiB
	// IndexMemory bounds the index of lists, in bytes. Default 256 MiB; negative: there is none.
	IndexMemory int64

	MaxOutboxBytes int64 // outbox above which a group pauses its inputs. Default 64 MiB
	// SnapshotBytes is how much log a group writes between snapshots. Default 64 MiB
	SnapshotBytes int64
	MaxRequests   int // commands waiting for a reply at the same time. Default 5,000

	Archive *Archive // nil: there is none

	// Fingerprint identifies the pseudonym key without revealing it. Once the directory exists
	// the key may only gain versions, whose fingerprints follow after a "+".
	Fingerprint string
	// PhoneRegion is the Decoder's, to be compared with that of the other nodes.
	PhoneRegion string

	// Fields selects the fields of an event that a dead letter may show. Default: none.
	Fields func(e state.Visitable) []operators.Field

	Plan   *topology.Plan
	Topics map[string]string // alias → Kafka's name, for every topic of the plan
	Starts map[string]string // alias → where an input begins; see [connectors.ParseStart]
	Codec  state.Codec

	// OpenStore opens (or makes) a group's state in a directory.
	OpenStore func(o StoreOptions) (group.Store, error)
	// NewFetcher makes a connection for reading. It is nil on a node without
	// inputs; then only Submit brings events in.
	NewFetcher func() (connectors.Fetcher, error)
	// NewBrokerProbe makes the connections that test this node's links to Kafka. If it is nil, only the links between
	// nodes decide where leadership goes.
	NewBrokerProbe func() (BrokerProbe, error)
	// NewSink makes the connection that delivers a group's records.
	NewSink func(o SinkOptions) (connectors.Sink, error)
	Decoder connectors.Decoder
	Encoder connectors.Encoder
	// NewDecoder makes the decoder of a topic that has a mapping. It does no I/O.
	NewDecoder func(t connectors.Topic) (connectors.Decoder, error)

	Log     *slog.Logger      // default: slog.Default()
	Metrics *metrics.Registry // default: a new one
	Spans   *spans.Exporter   // is run by the node. Default: no spans are exported

	// Progress is told how far the opening of a replica has come, since the node can't be asked before it is open. May be nil.
	Progress func(reason string)

	// Disk and Dial let tests replace the logs' disk and the network between nodes.
	Disk func(o *raftlog.Options)
	Dial func(ctx context.Context, address string) (net.Conn, error)

	// A program leaves what follows at its default. Tests change it.
	MaxLevel     uint64           // the highest feature level that this build knows. Default core.Level
	WallClock    func() time.Time // default: the machine's clock
	DigestEvery  time.Duration    // how often digests are compared. Default 5 s
	BalanceEvery time.Duration    // how often leaderships are spread. Default 5 s
}

// Values of the named settings.
const (
	DurabilityDisk   = "disk"   // every log append is on disk before it counts
	DurabilityMemory = "memory" // the disk follows within 10 ms

	ClockWall   = "wall"   // log time is the leader's clock
	ClockReplay = "replay" // log time is the merge of all inputs by event time

	ExactlyOnce = "exactly_once"  // outgoing records in transactions
	AtLeastOnce = "at_least_once" // lowest latency, consumers deduplicate by id

	GapStop = "stop" // lost input records stop their partition
	GapSkip = "skip" // lost input records are noted and skipped
)

// TLSFiles are the PEM files of one kind of connection. Any may be "".
type TLSFiles struct {
	Section       string // of the configuration file, such as peer.tls
	CA, Cert, Key string
}

// StoreOptions say which state to open.
type StoreOptions struct {
	Group     int
	Dir       string
	Copy      bool // a copy of the group's state, opened only to be scanned
	Tables    []*state.Table
	HotMemory int64
}

// SinkOptions say for whom a sink delivers.
type SinkOptions struct {
	Cluster     string
	Origin      string // tells clusters with the same name apart
	Incarnation uint64
	Group       int
	Groups      int
}

// BrokerProbe checks which Kafka brokers respond to this node. It must be safe for concurrent use.
type BrokerProbe interface {
	// ListBrokers returns the ids of the brokers that Kafka considers alive.
	ListBrokers(ctx context.Context) ([]int32, error)
	// PingBroker waits for one response of a broker.
	PingBroker(ctx context.Context, id int32) error
	Close()
}

// WithDefaults fills in the documented defaults.
func (c Config) WithDefaults() Config {
	setDefault(&c.Peer, "127.0.0.1:8471")
	setDefault(&c.Shards, 256)
	setDefault(&c.Groups, 1)
	setDefault(&c.HealAfter, 5*time.Minute)
	setDefault(&c.CopyRate, 32<<20)
	setDefault(&c.Durability, DurabilityDisk)
	setDefault(&c.Clock, ClockWall)
	setDefault(&c.Delivery, ExactlyOnce)
	setDefault(&c.OnGap, GapStop)
	setDefault(&c.Lateness, 10*time.Second)
	setDefault(&c.HotMemory, 1<<30)
	setDefault(&c.IndexMemory, 256<<20)
	setDefault(&c.MaxOutboxBytes, defaultOutboxBytes)
	setDefault(&c.SnapshotBytes, 64<<20)
	setDefault(&c.MaxRequests, defaultRequests)
	setDefault(&c.MaxLevel, core.Level)
	if c.WallClock == nil {
		c.WallClock = func() time.Time { return time.Now().Add(faultdisk.ClockStep()) }
	}
	setDefault(&c.DigestEvery, 5*time.Second)
	setDefault(&c.BalanceEvery, 5*time.Second)
	if c.Archive != nil {
		c.Archive = c.Archive.withDefaults()
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = metrics.New()
	}
	return c
}

func setDefault[T comparable](p *T, value T) { *p = cmp.Or(*p, value) }

// Defaults of a [Config] that users can run into.
const (
	// Limit (queues): A group's outbox and, separately, its unacknowledged messages to other groups.
	// Beyond (steps): Events and commands wait.
	defaultOutboxBytes = 64 << 20
	// Limit (queues): Pending commands per group and, separately, requests being forwarded per node.
	// Beyond (refusal): Requests get 429 `overloaded`.
	defaultRequests = 5_000
)

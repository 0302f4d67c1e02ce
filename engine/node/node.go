package node

import (
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/index"
	"anabranch.dev/state"
)

// Node is one process of a cluster. It wires its parts together, owns their goroutines
// (run.go) and passes requests on to them (api.go, protocol.go).
type Node struct {
	cfg Config

	// A part uses only parts that are listed before it.

	// What the node knows.
	dir        *directory
	changes    *notifier
	gate       *gate
	placements *placements
	tails      *tails
	watchers   *watchers
	replicas   *replicas
	peers      *peers

	// Reaching other nodes.
	transport *transport
	router    *router
	lanes     *lanes

	// Reading in bulk.
	suppliers *suppliers
	relay     *relay
	views     *views
	lentRows  *lentRows
	index     *index.Index
	lists     *lists

	// Reading Kafka.
	kafka       *kafkaHealth
	topics      *topics
	summaries   *summaries
	poller      *poller
	sideFetcher *sideFetcher
	inputs      *inputs

	// Keeping the cluster together.
	readiness        *readiness
	absences         *absences
	prober           *prober
	formation        *formation
	balancer         *balancer
	membership       *membership
	layoutController *layoutController
	reconciler       *reconciler
	upgrader         *upgrader

	// Running replicas and shards.
	opener     *opener
	supervisor *supervisor
	digests    *digestChecker
	mover      *mover
	merger     *merger
	pacer      *pacer

	// Serving the API.
	requests    *requests
	deadLetters *deadLetters
	snapshots   *snapshots
	repairer    *repairer
	topicEditor *topicEditor
	erasures    *erasures
	alarms      *alarms
	reporter    *reporter
	activity    *activity

	handlers     map[string]handler // by call name
	opened       chan struct{}      // closed once calls can be answered
	stalled      chan error         // receives the first report of a hanging disk
	replicasOpen bool               // used by Open, then by Run
}

// ErrStalled is wrapped by the error of [Node.Run] when a disk hangs. Some goroutines may then
// never return, so the process must exit.
var ErrStalled = errors.New("disk hangs")

// Open validates the configuration, locks the data directory and opens the replicas in it.
// Nothing runs before [Node.Run], but calls from other nodes are answered. A node that is
// never run must be closed.
func Open(cfg Config) (*Node, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	dir, err := openDirectory(&cfg)
	if err != nil {
		return nil, err
	}
	n := newNode(cfg, dir)
	if err := n.openPortAndReplicas(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	close(n.opened)
	cfg.Metrics.Watch("node", n.reporter.emitMetrics)
	return n, nil
}

// newNode wires the parts together. It does no I/O.
func newNode(config Config, dir *directory) *Node {
	n := &Node{cfg: config, dir: dir, opened: make(chan struct{}), stalled: make(chan error, 1)}
	cfg := &n.cfg

	n.changes = &notifier{next: make(chan struct{})}
	n.gate = &gate{opened: make(chan struct{})}
	n.placements = newPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups) // until the cluster is formed
	n.tails = &tails{groups: make([]tail, cfg.Groups)}
	n.watchers = &watchers{tails: n.tails, next: make([]uint64, cfg.Groups)}
	n.replicas = newReplicas(cfg, dir)
	n.peers = &peers{cfg: cfg, dir: dir, changes: n.changes, placements: n.placements, replicas: n.replicas,
		views: map[string]*peerView{}, announced: map[string]*peerView{}}

	n.transport = &transport{cfg: cfg, dir: dir, replicas: n.replicas}
	n.router = &router{cfg: cfg, dir: dir, changes: n.changes, gate: n.gate, placements: n.placements, replicas: n.replicas,
		peers: n.peers, transport: n.transport}
	n.lanes = &lanes{cfg: cfg, dir: dir, changes: n.changes, placements: n.placements, replicas: n.replicas,
		transport: n.transport, router: n.router}

	n.suppliers = &suppliers{cfg: cfg, dir: dir, changes: n.changes, replicas: n.replicas, peers: n.peers, router: n.router}
	n.relay = &relay{cfg: cfg, changes: n.changes, tails: n.tails, watchers: n.watchers, replicas: n.replicas, peers: n.peers,
		transport: n.transport, suppliers: n.suppliers}
	n.views = &views{cfg: cfg, changes: n.changes, replicas: n.replicas, router: n.router, suppliers: n.suppliers}
	n.lentRows = &lentRows{cfg: cfg, suppliers: n.suppliers, views: n.views, loans: map[string]*loan{}}
	n.index = index.New(index.Config{Plan: cfg.Plan, Codec: cfg.Codec, Shards: cfg.Shards, MaxBytes: cfg.IndexMemory, OpenView: n.views.openGroups,
		Groups: n.views.listRunning, NextChange: n.changes.nextChange, Applied: n.views.sumApplied, Log: cfg.Log})
	n.lists = &lists{cfg: cfg, changes: n.changes, suppliers: n.suppliers, index: n.index}

	n.kafka = &kafkaHealth{cfg: cfg, changes: n.changes}
	n.topics = newTopics(cfg, n.changes, n.replicas, n.router)
	n.summaries = &summaries{cfg: cfg, suppliers: n.suppliers, topics: n.topics,
		latest: make([]atomic.Pointer[summary], cfg.Groups)}
	n.poller = &poller{cfg: cfg, placements: n.placements, replicas: n.replicas, kafka: n.kafka,
		topics: n.topics, readers: map[connectors.PartitionID]uint64{},
		paused: map[connectors.PartitionID]bool{}, preparing: map[connectors.PartitionID]*preparation{},
		failing: map[connectors.PartitionID]bool{}, routes: map[connectors.PartitionID]route{}}
	n.sideFetcher = &sideFetcher{cfg: cfg, replicas: n.replicas, kafka: n.kafka}
	n.inputs = &inputs{cfg: cfg, changes: n.changes, replicas: n.replicas, peers: n.peers, router: n.router,
		kafka: n.kafka, topics: n.topics, summaries: n.summaries, poller: n.poller, sideFetcher: n.sideFetcher, recreated: map[string]bool{},
		assigned: make([]uint64, cfg.Groups), firstRead: make([]uint64, cfg.Groups), opened: make([]uint64, cfg.Groups)}

	n.readiness = &readiness{dir: dir, changes: n.changes, gate: n.gate, replicas: n.replicas, peers: n.peers,
		router: n.router, inputs: n.inputs}
	n.absences = &absences{log: cfg.Log, now: time.Now, members: map[string]*presence{}}
	n.prober = &prober{cfg: cfg, dir: dir, changes: n.changes, placements: n.placements, replicas: n.replicas, peers: n.peers,
		transport: n.transport, inputs: n.inputs, readiness: n.readiness, absences: n.absences, instance: rand.Text()}
	n.formation = &formation{cfg: cfg, dir: dir, replicas: n.replicas, changes: n.changes, gate: n.gate, placements: n.placements, transport: n.transport,
		prober: n.prober}
	n.balancer = &balancer{cfg: cfg, dir: dir, changes: n.changes, replicas: n.replicas, peers: n.peers,
		router: n.router, readiness: n.readiness}
	n.membership = &membership{cfg: cfg, dir: dir, replicas: n.replicas, peers: n.peers, transport: n.transport,
		router: n.router, prober: n.prober}
	n.layoutController = &layoutController{cfg: cfg, dir: dir, replicas: n.replicas, peers: n.peers, router: n.router, membership: n.membership}
	n.reconciler = &reconciler{cfg: cfg, layoutController: n.layoutController, dir: dir, changes: n.changes, replicas: n.replicas, peers: n.peers,
		transport: n.transport, balancer: n.balancer, membership: n.membership}
	n.upgrader = &upgrader{cfg: cfg, dir: dir, gate: n.gate, replicas: n.replicas, peers: n.peers, router: n.router,
		prober: n.prober, membership: n.membership}

	n.opener = &opener{cfg: cfg, dir: dir, changes: n.changes, placements: n.placements, watchers: n.watchers,
		transport: n.transport, lanes: n.lanes, poller: n.poller, balancer: n.balancer, absences: n.absences, index: n.index, stalled: n.stalled}
	n.supervisor = &supervisor{cfg: cfg, dir: dir, changes: n.changes, replicas: n.replicas, peers: n.peers,
		transport: n.transport, prober: n.prober, membership: n.membership, opener: n.opener}
	n.digests = &digestChecker{replicas: n.replicas, transport: n.transport,
		differSince: make([]time.Time, cfg.Groups)}
	n.mover = &mover{cfg: cfg, changes: n.changes, placements: n.placements, replicas: n.replicas, router: n.router,
		busy: map[moveKey]bool{}}
	n.merger = &merger{cfg: cfg, replicas: n.replicas, router: n.router}
	n.pacer = &pacer{cfg: cfg, changes: n.changes, replicas: n.replicas, transport: n.transport, router: n.router}

	n.requests = &requests{staleMarks: make([]atomic.Uint64, cfg.Groups), cfg: cfg, dir: dir, placements: n.placements, replicas: n.replicas, router: n.router, suppliers: n.suppliers}
	n.deadLetters = &deadLetters{cfg: cfg, placements: n.placements, replicas: n.replicas, router: n.router,
		requests: n.requests, topics: n.topics, sideFetcher: n.sideFetcher}
	n.snapshots = &snapshots{cfg: cfg, dir: dir, replicas: n.replicas, peers: n.peers, transport: n.transport,
		router: n.router}
	n.repairer = &repairer{cfg: cfg, replicas: n.replicas, router: n.router}
	n.topicEditor = &topicEditor{cfg: cfg, replicas: n.replicas, router: n.router, requests: n.requests, topics: n.topics,
		sideFetcher: n.sideFetcher, inputs: n.inputs}
	n.erasures = &erasures{cfg: cfg, dir: dir, gate: n.gate, replicas: n.replicas, transport: n.transport}
	n.alarms = &alarms{cfg: cfg, replicas: n.replicas, kafka: n.kafka, inputs: n.inputs}
	n.activity = &activity{cfg: cfg, suppliers: n.suppliers, summaries: n.summaries, readiness: n.readiness}
	n.reporter = &reporter{cfg: cfg, layoutController: n.layoutController, dir: dir, gate: n.gate, replicas: n.replicas, peers: n.peers,
		transport: n.transport, router: n.router, inputs: n.inputs, readiness: n.readiness, prober: n.prober,
		alarms: n.alarms, index: n.index, started: time.Now()}

	n.handlers = n.newHandlers()
	return n
}

func (n *Node) openPortAndReplicas() error {
	if err := n.transport.openPort(n.handleCall); err != nil {
		return err
	}
	if err := n.formation.resumeOrFormAlone(); err != nil || !n.gate.isOpen() {
		return err
	}
	return n.openReplicas()
}

// openReplicas opens the replicas that live here. The node must be a member.
func (n *Node) openReplicas() error {
	n.replicasOpen = true
	for s := range n.replicas.listHeldSlots() {
		if err := n.supervisor.openReplica(s); err != nil {
			return err
		}
	}
	return nil
}

// Close releases a node that was never run.
func (n *Node) Close() error {
	var errs []error
	for _, g := range n.replicas.all() {
		errs = append(errs, g.Close())
	}
	return errors.Join(append(errs, n.transport.close(), n.dir.close())...)
}

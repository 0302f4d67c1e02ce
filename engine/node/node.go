package node

import (
	"errors"

	"anabranch.dev/engine/index"
	"anabranch.dev/engine/node/internal/admin"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/engine/node/internal/bulkread"
	"anabranch.dev/engine/node/internal/cluster"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/feed"
	"anabranch.dev/engine/node/internal/gateway"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/intergroup"
	"anabranch.dev/engine/node/internal/monitor"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/node/internal/supervision"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Node is one process of a cluster. It wires its parts together, owns their goroutines
// (run.go) and passes requests on to them (api.go, protocol.go).
type Node struct {
	cfg Config

	// A part uses only parts that are listed before it.

	// What the node knows.
	dir        *datadir.Directory
	disk       *diskspace.Gauge
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set
	gate       *roster.Gate
	peers      *roster.Peers
	links      *roster.Links

	// Reaching other nodes.
	transport *rpc.Transport
	router    *rpc.Router
	suppliers *rpc.Suppliers

	// The live feed.
	watchers *feed.Watchers
	relay    *feed.Relay

	// Reading in bulk.
	views    *bulkread.Views
	lentRows *bulkread.LentRows
	index    *index.Index
	lists    *bulkread.Lists

	// Reading Kafka.
	kafka       *ingest.KafkaHealth
	topics      *ingest.Topics
	summaries   *ingest.Summaries
	open        *ingest.OpenPartitions
	poller      *ingest.Poller
	sideFetcher *ingest.SideFetcher
	inputs      *ingest.Inputs
	topicEditor *ingest.TopicEditor
	kafkaFailover

	// Keeping the cluster together.
	readiness        *cluster.Readiness
	absences         *cluster.Absences
	prober           *cluster.Prober
	linkProber       *cluster.LinkProber
	formation        *cluster.Formation
	balancer         *cluster.Balancer
	membership       *cluster.Membership
	layoutController *cluster.LayoutController
	reconciler       *cluster.Reconciler
	upgrader         *cluster.Upgrader

	// What passes between groups.
	lanes  *intergroup.Lanes
	mover  *intergroup.Mover
	merger *intergroup.Merger
	pacer  *intergroup.Pacer

	// Running replicas.
	archiver   *archiver.Archiver
	opener     *supervision.Opener
	supervisor *supervision.Supervisor
	digests    *supervision.DigestChecker

	// Serving applications and administrators.
	requests  *gateway.Requests
	snapshots *admin.Snapshots
	repairer  *admin.Repairer
	erasures  *admin.Erasures
	deadLetterAPI
	republishing

	// Saying how the node is.
	environment *monitor.Environment
	activity    *monitor.Activity
	resources   *monitor.Resources
	alarms      *monitor.Alarms
	reporter    *monitor.Reporter

	handlers     rpc.Handlers  // by call name
	opened       chan struct{} // closed once calls can be answered
	stalled      chan error    // receives the first report of a hanging disk
	replicasOpen bool          // used by Open, then by Run
}

// The errors of [Open] and [Node.Run] that a program may act on.
var (
	// ErrInUse means that another process has the data directory open.
	ErrInUse = datadir.ErrInUse
	// ErrForeign means that the data directory holds other files, or another node's.
	ErrForeign = datadir.ErrForeign
	// ErrRemoved means that the node is no longer a member of the cluster.
	ErrRemoved = datadir.ErrRemoved
	// ErrStalled is wrapped by the error of [Node.Run] when a disk hangs. Some goroutines may then
	// never return, so the process must exit.
	ErrStalled = errors.New("disk hangs")
)

// Open validates the configuration, locks the data directory and opens the replicas in it.
// Nothing runs before [Node.Run], but calls from other nodes are answered. A node that is
// never run must be closed.
func Open(cfg Config) (*Node, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	dir, err := datadir.Open(&cfg)
	if err != nil {
		return nil, err
	}
	n := newNode(cfg, dir)
	n.disk.MeasureDisk()
	if err := n.openPortAndReplicas(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	n.environment.Refresh() // it needs the port, and must log nothing before the reason of a failed start
	close(n.opened)
	cfg.Metrics.Watch("node", n.reporter.EmitMetrics)
	cfg.Metrics.Watch("spans", cfg.Spans.EmitMetrics)
	return n, nil
}

// newNode wires the parts together. It does no I/O.
func newNode(settings Config, dir *datadir.Directory) *Node {
	n := &Node{cfg: settings, dir: dir, opened: make(chan struct{}), stalled: make(chan error, 1)}
	cfg := &n.cfg

	n.disk = diskspace.NewGauge(cfg)
	n.changes = wait.NewNotifier()
	n.placements = replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups) // until the cluster is formed
	n.replicas = replica.NewSet(cfg, dir)
	n.gate = roster.NewGate()
	n.peers = roster.NewPeers(cfg, dir, n.changes, n.placements, n.replicas)
	n.links = roster.NewLinks(cfg.ID)

	n.transport = rpc.NewTransport(cfg, dir, n.replicas)
	n.router = rpc.NewRouter(cfg, dir, n.changes, n.gate, n.placements, n.replicas, n.peers, n.transport)
	n.suppliers = rpc.NewSuppliers(cfg, dir, n.changes, n.replicas, n.peers, n.transport, n.router)

	n.watchers = feed.NewWatchers(cfg.Groups)
	n.relay = feed.NewRelay(cfg, n.changes, n.watchers, n.replicas, n.peers, n.transport, n.suppliers)

	n.views = bulkread.NewViews(cfg, n.changes, n.placements, n.replicas, n.transport, n.router, n.suppliers)
	n.lentRows = bulkread.NewLentRows(cfg, n.suppliers, n.views)
	n.index = n.views.NewIndex()
	n.lists = bulkread.NewLists(cfg, n.changes, n.suppliers, n.index)

	n.kafka = ingest.NewKafkaHealth(cfg, n.changes)
	n.topics = ingest.NewTopics(cfg, n.changes, n.replicas, n.router)
	n.summaries = ingest.NewSummaries(cfg, n.replicas, n.router, n.suppliers, n.topics)
	n.open = ingest.NewOpenPartitions(cfg, n.placements, n.replicas, n.router)
	n.poller = ingest.NewPoller(cfg, n.placements, n.replicas, n.kafka, n.topics)
	n.sideFetcher = ingest.NewSideFetcher(cfg, n.replicas, n.kafka, n.topics, n.open)
	n.inputs = ingest.NewInputs(cfg, n.changes, n.placements, n.replicas, n.peers, n.open, n.kafka, n.topics,
		n.summaries, n.poller, n.sideFetcher)
	n.topicEditor = ingest.NewTopicEditor(cfg, n.replicas, n.router, n.topics, n.sideFetcher, n.inputs)
	n.inputMover = ingest.NewInputMover(cfg, n.placements, n.replicas, n.router, n.topics, n.open, n.inputs)
	n.switcher = ingest.NewSwitcher(cfg, dir, n.transport, n.inputMover, ingest.NewOutputMover(cfg, n.replicas, n.router))

	n.readiness = cluster.NewReadiness(cfg, dir, n.changes, n.gate, n.replicas, n.peers, n.router, n.inputs)
	n.absences = cluster.NewAbsences(cfg.Log)
	n.prober = cluster.NewProber(cfg, dir, n.changes, n.placements, n.replicas, n.peers, n.absences, n.transport, n.inputs,
		n.readiness, n.disk)
	n.linkProber = cluster.NewLinkProber(cfg, dir, n.changes, n.replicas, n.links, n.transport)
	n.formation = cluster.NewFormation(cfg, dir, n.changes, n.gate, n.placements, n.replicas, n.transport, n.prober)
	n.balancer = cluster.NewBalancer(cfg, dir, n.changes, n.replicas, n.peers, n.links, n.router, n.readiness)
	n.membership = cluster.NewMembership(cfg, dir, n.replicas, n.peers, n.transport, n.router, n.prober)
	n.layoutController = cluster.NewLayoutController(cfg, dir, n.replicas, n.peers, n.router, n.membership)
	n.reconciler = cluster.NewReconciler(cfg, dir, n.changes, n.replicas, n.peers, n.transport, n.balancer, n.membership,
		n.layoutController)
	n.upgrader = cluster.NewUpgrader(cfg, dir, n.gate, n.replicas, n.peers, n.router, n.prober, n.membership)

	n.lanes = intergroup.NewLanes(cfg, dir, n.changes, n.placements, n.replicas, n.transport, n.router)
	n.mover = intergroup.NewMover(cfg, n.changes, n.placements, n.replicas, n.router)
	n.merger = intergroup.NewMerger(cfg, n.replicas, n.router)
	n.pacer = intergroup.NewPacer(cfg, n.changes, n.replicas, n.transport, n.router)

	n.archiver = archiver.New(cfg, dir, n.disk, n.replicas, n.peers, n.transport)
	n.opener = supervision.NewOpener(cfg, dir, n.changes, n.placements, n.watchers, n.transport, n.lanes, n.poller, n.balancer,
		n.absences, n.index, n.archiver, n.stalled)
	n.supervisor = supervision.NewSupervisor(cfg, dir, n.changes, n.replicas, n.peers, n.transport, n.prober, n.membership,
		n.opener, n.balancer, n.disk)
	n.digests = supervision.NewDigestChecker(n.replicas, n.transport)

	n.requests = gateway.NewRequests(cfg, dir, n.placements, n.replicas, n.router, n.suppliers)
	n.deadLetters = admin.NewDeadLetters(cfg, n.placements, n.replicas, n.router, n.requests, n.sideFetcher)
	n.snapshots = admin.NewSnapshots(cfg, dir, n.replicas, n.peers, n.transport, n.router)
	n.stateTopics = admin.NewStateTopics(cfg, n.replicas, n.router)
	n.repairer = admin.NewRepairer(cfg, n.replicas, n.router)
	n.erasures = admin.NewErasures(cfg, dir, n.gate, n.replicas, n.transport)

	n.environment = monitor.NewEnvironment(cfg, func() error { return n.transport.Port().CheckFiles() })
	n.activity = monitor.NewActivity(cfg, n.suppliers, n.summaries, n.readiness)
	n.resources = monitor.NewResources(cfg, n.disk, n.environment, n.archiver)
	n.alarms = monitor.NewAlarms(cfg, n.replicas, n.kafka, n.inputs, n.links, n.peers, n.disk, n.environment,
		n.activity, n.archiver)
	n.reporter = monitor.NewReporter(cfg, dir, n.gate, n.replicas, n.peers, n.transport, n.router, n.inputs, n.readiness,
		n.prober, n.layoutController, n.alarms, n.index)

	n.handlers = n.newHandlers()
	return n
}

func (n *Node) openPortAndReplicas() error {
	if err := n.transport.OpenPort(n.handleCall); err != nil {
		return err
	}
	if err := n.formation.ResumeOrFormAlone(); err != nil || !n.gate.IsOpen() {
		return err
	}
	return n.openReplicas()
}

// openReplicas opens the replicas that live here. The node must be a member.
func (n *Node) openReplicas() error {
	n.replicasOpen = true
	for s := range n.replicas.ListHeldSlots() {
		if err := n.supervisor.OpenReplica(s); err != nil {
			return err
		}
	}
	return nil
}

// Close releases a node that was never run.
func (n *Node) Close() error {
	var errs []error
	for _, g := range n.replicas.All() {
		errs = append(errs, g.Close())
	}
	return errors.Join(append(errs, n.transport.Close(), n.dir.Close())...)
}

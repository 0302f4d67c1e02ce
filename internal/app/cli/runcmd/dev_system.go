package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
)

// devSystem is what dev runs in one process: a broker, one or more nodes with their
// HTTP APIs, and a [Demo]. It owns them all and the data directory.
type devSystem struct {
	closers
	blueprint  nodeconfig.Blueprint
	sample     *Sample // nil if the program has none
	invocation string  // what starts this program in a shell
	flags      *devFlags
	out        io.Writer
	lines      *lineLog
	log        *slog.Logger // writes to lines
	dir        *assembly.DataDir
	fresh      bool             // the cluster is formed by this run
	listeners  []net.Listener   // for HTTP, one per node
	ports      []*apiPort       // of the listeners
	busyAddr   string           // the requested HTTP address, if it was in use
	broker     *embedded.Broker // nil with --kafka
	brokers    []string
	auditTopic string // "" without --audit
	cluster    *assembly.Cluster
}

const devAuditTopic = "anabranch.audit"

// openAndRun releases all that it has acquired before it returns.
func (d *devSystem) openAndRun(ctx context.Context) (err error) {
	d.limitMemory()
	defer func() {
		err = errors.Join(err, d.close())
		if d.dir != nil {
			err = summariseDiskFull(d.dir.Path, err)
		}
	}()
	if err := d.open(ctx); err != nil {
		return err
	}
	return d.run(ctx)
}

// open acquires everything that can fail, before anything but the health checks runs.
func (d *devSystem) open(ctx context.Context) (err error) {
	plan, err := d.blueprint.Plan()
	if err != nil {
		return err
	}
	if err := d.openDir(); err != nil {
		return err
	}
	if err := d.listenHTTP(); err != nil {
		return err
	}
	if err := d.openKafka(ctx, plan); err != nil {
		return err
	}
	if d.flags.audit {
		d.auditTopic = devAuditTopic
		if err := ensureTopics(ctx, d.brokers, kafka.Delivery(d.flags.delivery), listAuditTopics(d.auditTopic)); err != nil {
			return err
		}
	}
	d.cluster, err = assembly.OpenCluster(d.flags.nodes, d.blueprint.Plan, func(i int, cfg *assembly.Config) {
		cfg.Dir, cfg.Key, cfg.Kafka.Brokers, cfg.HTTP = d.dir.NodeDir(i), d.dir.Key, d.brokers, d.listeners[i].Addr().String()
		cfg.Durability, cfg.Clock, cfg.Delivery, cfg.OnGap = d.flags.durability, d.flags.clock, d.flags.delivery, d.flags.onGap
		cfg.Groups, cfg.HotMemory, cfg.Kafka.Compression, cfg.Log = d.flags.groups, d.flags.hotBytes, d.flags.compression, d.log
		cfg.RecipientTypes = d.flags.recipientTypes
		cfg.Progress = d.ports[i].SetProgress
		cfg.Archive = d.configureArchive()
		if len(d.flags.registry.URLs) > 0 {
			cfg.Registry = &d.flags.registry
		}
		if !isLoopback(cfg.HTTP) {
			cfg.Warnings = []string{noTokenWarning(cfg.HTTP) + "; omit --http, or use 'anabranch serve' with tokens"}
			logExposure(d.log, cfg.Warnings)
		}
		if d.flags.nodes > 1 {
			cfg.Log = d.log.With("node", cfg.ID)
		}
		d.blueprint.Complete(cfg, cfg.Plan)
	})
	return err
}

// openDir locks the data directory, or creates a temporary one.
func (d *devSystem) openDir() error {
	path := d.flags.data
	if path == "" {
		var err error
		if path, err = os.MkdirTemp("", "anabranch-dev-"); err != nil {
			return err
		}
		d.deferClose(func() error { return os.RemoveAll(path) })
	}
	var err error
	if d.dir, err = (assembly.DataDirConfig{Path: path, Nodes: d.flags.nodes}).Open(); err != nil {
		return err
	}
	d.deferClose(d.dir.Close)
	_, err = os.Stat(d.dir.NodeDir(0))
	d.fresh = errors.Is(err, os.ErrNotExist)
	return nil
}

// listenHTTP opens the requested address for the first node and any free port for the
// others.
func (d *devSystem) listenHTTP() error {
	for i := range d.flags.nodes {
		address := d.flags.http
		if i > 0 {
			host, _, err := net.SplitHostPort(d.listeners[0].Addr().String())
			if err != nil {
				return err
			}
			address = net.JoinHostPort(host, "0")
		}
		l, taken, err := listenNear(address)
		if err != nil {
			return err
		}
		d.listeners = append(d.listeners, l)
		d.deferClose(func() error { return closeListener(l) })
		port := d.startAPIPort(l, httpapi.Limit{}, d.log)
		port.AnnounceAPI() // A script that starts dev has no other node to turn to, so its requests wait.
		d.ports = append(d.ports, port)
		if i == 0 {
			d.busyAddr = taken
		}
	}
	return nil
}

// listenNear listens on address or, if it is in use, on the next free of 100 ports. taken
// is then the requested address.
func listenNear(address string) (l net.Listener, taken string, err error) {
	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		return nil, "", ui.Usagef("--http %s: %w; want HOST:PORT, such as 127.0.0.1:8470", address, err)
	}
	if host == "" {
		host = "127.0.0.1"
	}
	port, err := strconv.Atoi(portText)
	if err != nil || port < 0 || port > 65535 {
		return nil, "", ui.Usagef("--http %s: %q is not a port", address, portText)
	}
	for try := port; try < port+100 && try <= 65535; try++ {
		l, err = net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(try)))
		if err == nil {
			if try != port {
				taken = net.JoinHostPort(host, portText)
			}
			return l, taken, nil
		}
		if !errors.Is(err, syscall.EADDRINUSE) || port == 0 {
			break
		}
	}
	return nil, "", fmt.Errorf("--http %s: %w; specify another address", address, err)
}

// run serves until ctx ends or a part fails. The demo and the APIs stop before the
// nodes; the broker is closed last, by the caller.
func (d *devSystem) run(ctx context.Context) error {
	for _, port := range d.ports {
		port.SetProgress("the node is starting")
	}
	clients, demo, err := d.openDemo(ctx)
	if err != nil {
		return errors.Join(err, d.cluster.Close())
	}
	d.printBanner(demo)
	var prepared sync.Once
	for i := range d.cluster.Nodes {
		clients = append(clients, func(ctx context.Context) error {
			prepared.Do(func() { d.prepareDemo(ctx, demo) })
			return d.serveAPI(ctx, i)
		})
	}
	if d.broker != nil {
		clients = append(clients, d.watchBroker)
	}
	return runUntilStopped(ctx, d.cluster.Run, clients, func() {
		ui.Printf(d.out, "\nstopping …\n")
		if d.flags.nodes > 1 {
			d.lines.mute()
		}
	})
}

// prepareDemo only warns of a failure, since the API is what shows its cause.
func (d *devSystem) prepareDemo(ctx context.Context, demo *Demo) {
	if demo.Prepare == nil {
		return
	}
	limited, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	if err := demo.Prepare(limited); err != nil && ctx.Err() == nil {
		d.log.Warn("the demo setup failed, so some features remain disabled", "error", err)
	}
}

func (d *devSystem) serveAPI(ctx context.Context, i int) (err error) {
	n := d.cluster.Nodes[i]
	var opened closers
	defer func() { err = errors.Join(err, opened.close()) }()
	audit, err := opened.openAudit(kafka.Config{Brokers: d.brokers, Compression: d.flags.compression}, d.auditTopic, n.ID)
	if err != nil {
		return err
	}
	handler, err := d.blueprint.NewHandler(n, httpapi.Config{Hosts: ownHosts(d.flags.http), Brokers: d.brokers, Audit: audit})
	if err != nil {
		return err
	}
	return d.ports[i].serveAPI(ctx, handler)
}

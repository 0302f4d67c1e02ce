package cli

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

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/topology"
)

// devSystem is what dev runs in one process: a broker, one or more nodes with their
// HTTP APIs, and a [Demo]. It owns them all and the data directory.
type devSystem struct {
	closers
	program    *Program
	flags      *devFlags
	out        io.Writer
	lines      *lineLog
	log        *slog.Logger // writes to lines
	dir        *assembly.DataDir
	fresh      bool             // the cluster is formed by this run
	listeners  []net.Listener   // for HTTP, one per node
	busyAddr   string           // the requested HTTP address, if it was in use
	broker     *embedded.Broker // nil with --kafka
	brokers    []string
	auditTopic string // "" without --audit
	cluster    *assembly.Cluster
}

const devAuditTopic = "anabranch.audit"

type devFlags struct {
	clock, data, kafka, durability, http string
	delivery, onGap, hotMemory           string
	hotBytes                             int64 // of each node: hotMemory, or the default
	noSample, quiet, audit               bool
	nodes, groups, kafkaPort             int
	exactPort                            bool // --kafka-port was given
	compression                          kafka.Compression
	registry                             registry.Config
}

func newDev(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a whole system in one process",
		Long: `Runs an embedded Kafka broker (or uses a real one), one or more nodes and the HTTP API.
The nodes work as in production: replicated log, state on disk, Kafka transactions.
Decisions and dead letters are printed as they are read back from their topics.

With --nodes 3, three nodes run Raft over loopback ports, each with its own directory
and HTTP address; 'anabranch cluster transfer' moves leadership.

Ctrl-C shuts down gracefully. Without --data everything is kept in a temporary
directory and removed at the end; with it, the next start continues where this one
stopped.`,
		Example: `  anabranch dev
  anabranch dev --nodes 3
  anabranch dev --data ./anabranch-data --durability memory
  anabranch dev --kafka localhost:9092`,
		Args: cobra.NoArgs,
	}
	var f devFlags
	cmd.Flags().IntVar(&f.nodes, "nodes", 1, "nodes of the cluster: 1, 3 or 5; fixed when the data directory is created")
	cmd.Flags().IntVar(&f.groups, "groups", 1, "Raft groups; fixed when the data directory is created")
	cmd.Flags().StringVar(&f.clock, "clock", node.ClockWall, "wall, or replay: log time follows the events; fixed when the data directory is created")
	cmd.Flags().StringVar(&f.data, "data", "", "directory to keep everything in")
	cmd.Flags().StringVar(&f.kafka, "kafka", "", "HOST:PORT of a Kafka to use instead of the embedded broker")
	cmd.Flags().IntVar(&f.kafkaPort, "kafka-port", embedded.DefaultPort, "port of the embedded broker, 0 for any; unless given, the next free port if it is taken")
	cmd.Flags().Var(&f.compression, "kafka-compression", "of all that is written to Kafka: none, gzip, snappy, lz4 or zstd")
	cmd.Flags().StringSliceVar(&f.registry.URLs, "schema-registry", nil, "`URL` of a schema registry, for topics in Avro, Protobuf or JSON Schema")
	cmd.Flags().StringVar(&f.durability, "durability", node.DurabilityDisk, "disk: every append is on disk before it counts; memory: within 10 ms")
	cmd.Flags().StringVar(&f.delivery, "delivery", node.ExactlyOnce, "exactly_once: in transactions; at_least_once: without, consumers drop repeated ids")
	cmd.Flags().StringVar(&f.onGap, "on-gap", node.GapStop, "if input records were deleted before they were read: stop that input, or skip and record the gap")
	cmd.Flags().StringVar(&f.http, "http", "127.0.0.1:8470", "address of the HTTP API; the next free port if it is taken")
	cmd.Flags().StringVar(&f.hotMemory, "hot-memory", "", "memory for each node's rows, such as 512MiB (default 64MiB; under the replay clock what the machine can spare, up to 2GiB)")
	if p.NewDemo != nil {
		cmd.Long += "\n\nA sample shop produces events, and the API serves a web console."
		cmd.Flags().BoolVar(&f.noSample, "no-sample", false, "do not run the sample shop")
	}
	cmd.Flags().BoolVar(&f.audit, "audit", false, "record who reads about a person, on the topic "+devAuditTopic)
	cmd.Flags().BoolVar(&f.quiet, "quiet", false, "print no decisions after the first")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		for _, c := range []struct{ name, value, one, other string }{
			{"clock", f.clock, node.ClockWall, node.ClockReplay},
			{"durability", f.durability, node.DurabilityDisk, node.DurabilityMemory},
			{"delivery", f.delivery, node.ExactlyOnce, node.AtLeastOnce},
			{"on-gap", f.onGap, node.GapStop, node.GapSkip},
		} {
			if c.value != c.one && c.value != c.other {
				return ui.Usagef("--%s %q is neither %s nor %s", c.name, c.value, c.one, c.other)
			}
		}
		if f.nodes != 1 && f.nodes != 3 && f.nodes != 5 {
			return ui.Usagef("--nodes %d is neither 1, 3 nor 5", f.nodes)
		}
		if f.groups < 1 || f.groups > 64 {
			return ui.Usagef("--groups %d is not from 1 to 64", f.groups)
		}
		if f.kafkaPort < 0 || f.kafkaPort > 65535 {
			return ui.Usagef("--kafka-port %d is not a port", f.kafkaPort)
		}
		if len(f.registry.URLs) > 0 && f.registry.Validate() != nil {
			return ui.Usagef("--schema-registry: want http://HOST:PORT or https://HOST:PORT, without user or password")
		}
		if f.hotBytes, err = f.chooseHotMemory(assembly.SpareMemory()); err != nil {
			return err
		}
		// A script may have built --kafka from a variable of this name.
		_, inherited := os.LookupEnv(ui.EnvName("kafka-port"))
		if f.exactPort = cmd.Flags().Changed("kafka-port"); f.exactPort && f.kafka != "" && !inherited {
			return ui.Usagef("--kafka-port is for the embedded broker, which --kafka replaces")
		}
		return runDev(cmd.Context(), p, &f, cmd.OutOrStdout(), cmd.ErrOrStderr())
	}
	return cmd
}

func runDev(ctx context.Context, p *Program, f *devFlags, out, errs io.Writer) (err error) {
	lines := newLineLog(errs)
	d := &devSystem{program: p, flags: f, out: out, lines: lines, log: slog.New(lines)}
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

// open acquires everything that can fail, before anything runs.
func (d *devSystem) open(ctx context.Context) (err error) {
	plans := make([]*topology.Plan, d.flags.nodes) // nodes share no operators
	for i := range plans {
		if plans[i], err = d.program.Plan(); err != nil {
			return err
		}
	}
	if err := d.openDir(); err != nil {
		return err
	}
	if err := d.listenHTTP(); err != nil {
		return err
	}
	if err := d.openKafka(ctx, plans[0]); err != nil {
		return err
	}
	if d.flags.audit {
		d.auditTopic = devAuditTopic
		if err := ensureTopics(ctx, d.brokers, kafka.Delivery(d.flags.delivery), listAuditTopics(d.auditTopic)); err != nil {
			return err
		}
	}
	d.cluster, err = assembly.OpenCluster(d.flags.nodes, func(i int, cfg *assembly.Config) {
		cfg.Dir, cfg.Key, cfg.Kafka.Brokers, cfg.HTTP = d.dir.NodeDir(i), d.dir.Key, d.brokers, d.listeners[i].Addr().String()
		cfg.Durability, cfg.Clock, cfg.Delivery, cfg.OnGap = d.flags.durability, d.flags.clock, d.flags.delivery, d.flags.onGap
		cfg.Groups, cfg.HotMemory, cfg.Kafka.Compression, cfg.Log = d.flags.groups, d.flags.hotBytes, d.flags.compression, d.log
		if len(d.flags.registry.URLs) > 0 {
			cfg.Registry = &d.flags.registry
		}
		if !isLoopback(cfg.HTTP) {
			cfg.Warnings = []string{noTokenWarning(cfg.HTTP) + "; leave out --http, or use 'anabranch serve' with tokens"}
			logExposure(d.log, cfg.Warnings)
		}
		if d.flags.nodes > 1 {
			cfg.Log = d.log.With("node", cfg.ID)
		}
		d.program.completeNodeConfig(cfg, plans[i])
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
	return nil, "", fmt.Errorf("--http %s: %w; name another address", address, err)
}

// run serves until ctx ends or a part fails. The demo and the APIs stop before the
// nodes; the broker is closed last, by the caller.
func (d *devSystem) run(ctx context.Context) error {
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
		d.log.Warn("some features stay off", "error", err)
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
	handler, err := httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Metrics: n.Metrics.Handler(), Version: d.program.Version, Hosts: ownHosts(d.flags.http), Brokers: d.brokers,
		Audit: audit, CountUnknownParameter: n.Metrics.CountUnknownParameter})
	if err != nil {
		return err
	}
	return httpapi.Serve(ctx, d.listeners[i], n.Metrics.InstrumentRequests(handler), d.log)
}

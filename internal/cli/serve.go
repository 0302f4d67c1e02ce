package cli

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/config"
	"anabranch.dev/internal/secretfile"
	"anabranch.dev/topology"
)

// server is the node that a configuration file describes. serve runs it with its HTTP API;
// restore and recover only edit its data directory.
type server struct {
	closers
	program  *Program
	plan     *topology.Plan
	cfg      *config.Config
	log      *slog.Logger
	dir      *assembly.DataDir
	listener net.Listener
	admin    *kafka.Admin
	node     *assembly.Node

	audit         httpapi.AuditFunc
	tokens        []httpapi.Token
	metricsTokens []string
	hosts         []string // host names that the API answers to
	warnings      []string // about ports that are open to the network
}

func newServe(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one node of a cluster",
		Long: `Runs the node that a configuration file describes. A new cluster of several nodes
waits for 'anabranch cluster init'; a single node forms its cluster by itself. The
node waits for missing input topics and creates missing output topics.

The environment overrides any setting of the file: log.level as ANABRANCH_LOG_LEVEL,
lists separated by commas. The log goes to standard error.

SIGTERM or Ctrl-C shuts down gracefully: requests in flight are answered and
leadership is handed over. A second signal exits at once.`,
		Example: `  anabranch serve --config anabranch.yaml
  anabranch serve --config anabranch.yaml --print-config`,
		Args: cobra.NoArgs,
	}
	var file string
	var printOnly bool
	cmd.Flags().StringVar(&file, "config", "", "configuration file, YAML (required)")
	cmd.Flags().BoolVar(&printOnly, "print-config", false, "check the configuration, print each value with its source, and exit")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		s, err := loadServer(p, file)
		if err != nil || printOnly {
			p.warnOfEnvironment(cmd)
		}
		if err != nil {
			return err
		}
		if err := wire.CheckRegion(s.cfg.Privacy.PhoneRegion); err != nil {
			return fmt.Errorf("privacy.phone_region: %w", err)
		}
		if printOnly {
			return s.cfg.Print(cmd.OutOrStdout())
		}
		s.log = newServeLog(cmd.ErrOrStderr(), s.cfg.Log)
		for _, w := range p.checkEnvironment(cmd.Root()) {
			s.log.Warn(w)
		}
		return s.run(cmd.Context())
	}
	return cmd
}

func (s *server) run(ctx context.Context) (err error) {
	cfg := s.cfg
	hugePageBytes := chooseHugePageBytes(cfg.Limits.HotMemory, os.Getenv("GOMEMLIMIT"))
	if cfg.Cluster.Factor() > 0 { // they must still fit if the node is left with one group
		hugePageBytes = min(hugePageBytes, cfg.Limits.HotMemory/int64(cfg.Cluster.Groups))
	}
	assembly.UseHugePages(hugePageBytes)
	limitMemory(func() int64 { return cfg.Limits.HotMemory })
	defer func() { err = joinErrorLines(summariseDiskFull(cfg.Node.Data, errors.Join(err, s.close()))) }()
	if err := s.open(ctx); err != nil {
		return err
	}
	limitMemory(s.node.HotMemory)
	s.log.Info("serving", "cluster", cfg.Cluster.Name, "node", cfg.Node.ID, "nodes", max(len(cfg.Cluster.Join), 1),
		"durability", cfg.Cluster.Durability, "clock", cfg.Cluster.Clock, "http", s.listener.Addr().String(), "peer", s.node.PeerAddr(),
		"data", cfg.Node.Data, "version", s.program.Version, "feature_level", core.Level)
	logExposure(s.log, s.warnings)
	return runUntilStopped(ctx, s.node.Run, []task{s.serveAPI, s.prepareTopics, s.logWhenReady}, func() { s.log.Info("stopping") })
}

// memoryOverhead is what a node needs in addition to its rows and their garbage.
const memoryOverhead = 512 << 20

// limitMemory has the process's limit follow the memory for rows, which changes as replicas come and go.
func limitMemory(hotMemory func() int64) {
	assembly.TuneResident(func() int64 { return 2*hotMemory() + memoryOverhead })
}

// chooseHugePageBytes returns a part of the heap that the memory limit always leaves to it. The
// kernel fills up huge pages of which the runtime has given back a part, and so would undo a limit
// that the operator has set.
func chooseHugePageBytes(hotMemory int64, goMemoryLimit string) int64 {
	if goMemoryLimit != "" {
		return 0
	}
	return hotMemory / 4
}

// open acquires everything that can fail, before anything runs.
func (s *server) open(ctx context.Context) error {
	if err := checkSecrets(s.cfg); err != nil {
		return err
	}
	if err := s.openDir(false); err != nil {
		return err
	}
	if err := s.listenHTTP(); err != nil {
		return err
	}
	s.warnings = exposureWarnings(s.cfg)
	var err error
	if s.admin, err = kafka.NewAdmin(s.kafkaConfig()); err != nil {
		return err
	}
	s.deferClose(func() error { s.admin.Close(); return nil })
	if err := s.refuseUnfitKafka(ctx); err != nil {
		return err
	}
	if s.audit, err = s.openAudit(s.kafkaConfig(), s.cfg.HTTP.AuditTopic, s.cfg.Node.ID); err != nil {
		return err
	}
	s.node, err = assembly.Open(s.nodeConfig())
	return err
}

// openDir locks the data directory, creating it if needed.
func (s *server) openDir(restoring bool) (err error) {
	dir := assembly.DataDirConfig{Path: s.cfg.Node.Data, KeyFile: s.cfg.Privacy.KeyFile, PathSetting: "node.data", NodesSetting: "'anabranch dev' --nodes", Restoring: restoring}
	if s.dir, err = dir.Open(); err != nil {
		return err
	}
	s.deferClose(s.dir.Close)
	return nil
}

// editOffline holds the data directory of a stopped node while edit changes it.
func (s *server) editOffline(restoring bool, errs io.Writer, edit func(node.Config) error) (err error) {
	s.log = slog.New(slog.NewTextHandler(errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.openDir(restoring); err != nil {
		return err
	}
	cfg, err := assembly.NodeConfig(s.nodeConfig())
	if err != nil {
		return err
	}
	return edit(cfg)
}

// listenHTTP opens the API's port and loads its certificate and tokens.
func (s *server) listenHTTP() error {
	s.hosts = append(ownHosts(s.cfg.Node.HTTP, s.cfg.Node.Peer, s.cfg.Node.Advertise), s.cfg.HTTP.Hosts...)
	var secured *tls.Config
	if t := s.cfg.HTTP.TLS; t != nil {
		cert, err := tls.LoadX509KeyPair(t.Cert, t.Key)
		if err == nil {
			err = secretfile.Check(t.Key)
		}
		if err != nil {
			return fmt.Errorf("http.tls: %w", err)
		}
		s.hosts = append(s.hosts, cert.Leaf.DNSNames...)
		secured = &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{cert}, NextProtos: []string{"h2", "http/1.1"}}
	}
	var err error
	if s.tokens, err = readTokens("http.auth.tokens_file", s.cfg.HTTP.TokensFile); err != nil {
		return err
	}
	if s.metricsTokens, err = readMetricsTokens(s.cfg.HTTP.MetricsTokensFile); err != nil {
		return err
	}
	if s.listener, err = net.Listen("tcp", s.cfg.Node.HTTP); err != nil {
		return fmt.Errorf("node.http %s: %w", s.cfg.Node.HTTP, err)
	}
	plain := s.listener
	s.deferClose(func() error { return closeListener(plain) })
	if secured != nil {
		s.listener = tls.NewListener(plain, secured)
	}
	return nil
}

func (s *server) serveAPI(ctx context.Context) error {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return fmt.Errorf("limit of open files: %w", err)
	}
	connections, feeds := apiLimits(s.cfg.Limits, files.Cur)
	if connections.Total < s.cfg.Limits.Connections {
		s.log.Info("limits lowered to fit the limit of open files", "open_files", files.Cur, "connections", connections.Total, "live_feeds", feeds.Total)
	}
	handler, err := httpapi.New(httpapi.Config{Cluster: s.node, Plan: s.node.Plan, Decoder: s.node.Decoder, Encoder: s.node.Encoder,
		Metrics: s.node.Metrics.Handler(), Version: s.program.Version, Brokers: s.cfg.Kafka.Brokers,
		MaxBodyBytes: s.cfg.Limits.Record, RequestRate: s.cfg.Limits.RequestRate,
		NamedTokens: s.tokens, MetricsTokens: s.metricsTokens, Audit: s.audit,
		Hosts: s.hosts, LiveFeeds: feeds, CountUnknownParameter: s.node.Metrics.CountUnknownParameter})
	if err != nil {
		return err
	}
	return httpapi.ServeLimited(ctx, s.listener, s.node.Metrics.InstrumentRequests(handler), connections, s.log)
}

// logWhenReady logs once the node is ready. Until then the node logs what it waits for.
func (s *server) logWhenReady(ctx context.Context) error {
	began := time.Now()
	if err := s.node.Ready(ctx); err == nil {
		s.log.Info("ready", "after", time.Since(began).Round(time.Millisecond).String())
	}
	<-ctx.Done()
	return nil
}

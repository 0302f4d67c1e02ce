package runcmd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/config"
	"anabranch.dev/internal/lib/textfile"
)

// server runs the node that a configuration file describes, with its HTTP API.
type server struct {
	closers
	blueprint nodeconfig.Blueprint
	file      *nodeconfig.File
	cfg       *config.Config // the file's settings
	log       *slog.Logger
	dir       *assembly.DataDir
	listener  net.Listener
	port      *apiPort
	openFiles uint64 // that the process may have
	admin     *kafka.Admin
	node      *assembly.Node

	isNewOnKafka bool // the node has no data yet, and the brokers have responded

	audit       access.AuditFunc
	credentials apiCredentials
	hosts       []string // host names that the API answers to
	warnings    []string // about ports that are open to the network
}

// NewServe returns the command that runs one node of a cluster. checkEnvironment describes the variables
// that no command below root reads; serve writes that to its log, once it has one.
func NewServe(b nodeconfig.Blueprint, checkEnvironment func(root *cobra.Command) []string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one node of a cluster",
		Long: `Runs the node that a configuration file describes. A new multi-node cluster waits for
'anabranch cluster init'; a single node bootstraps itself. The node waits for missing
input topics and creates missing output topics.

Environment variables override the file: for example, ANABRANCH_LOG_LEVEL sets
log.level. Separate list values with commas. Logs go to standard error.

SIGTERM or Ctrl-C shuts down gracefully: the node completes in-flight requests and
transfers leadership. A second signal exits immediately.

A node that is removed from its cluster exits with code 0, so that its supervisor does
not restart it. If restarted with its old data, the node exits with code 4.`,
		Example: `  anabranch serve --config anabranch.yaml
  anabranch serve --config anabranch.yaml --print-config`,
		Args: cobra.NoArgs,
	}
	var path string
	var printOnly bool
	cmd.Flags().StringVar(&path, "config", "", "configuration file, YAML (required)")
	cmd.Flags().BoolVar(&printOnly, "print-config", false, "check the configuration, print each value with its source, and exit")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		file, err := nodeconfig.Load(b, path)
		if err != nil || printOnly {
			ui.PrintWarnings(cmd, checkEnvironment(cmd.Root()))
		}
		if err != nil {
			return err
		}
		s := &server{blueprint: b, file: file, cfg: file.Settings}
		if err := wire.CheckRegion(s.cfg.Privacy.PhoneRegion); err != nil {
			return fmt.Errorf("privacy.phone_region: %w", err)
		}
		if err := checkOIDC(s.cfg.HTTP.OIDC); err != nil {
			return err
		}
		if err := file.ArchiveConfig().Validate(); err != nil {
			return err
		}
		if printOnly {
			return s.cfg.Print(ui.ExactUnlessTerminal(cmd.OutOrStdout()))
		}
		s.log = newServeLog(cmd.ErrOrStderr(), s.cfg.Log)
		for _, w := range checkEnvironment(cmd.Root()) {
			s.log.Warn(w)
		}
		return s.explainRemoval(s.run(cmd.Context()))
	}
	return cmd
}

// explainRemoval keeps a supervisor such as systemd from starting a removed node again and again.
func (s *server) explainRemoval(err error) error {
	switch {
	case !errors.Is(err, node.ErrRemoved):
		return err
	case s.node == nil:
		return ui.WithExitCode(err, ui.ExitRemoved)
	}
	s.log.Warn("stopped permanently", "reason", err)
	return nil
}

func (s *server) run(ctx context.Context) (err error) {
	cfg := s.cfg
	hugePageBytes := chooseHugePageBytes(cfg.Limits.HotMemory, os.Getenv("GOMEMLIMIT"))
	if cfg.Cluster.Factor() > 0 { // they must still fit if the node is left with one group
		hugePageBytes = min(hugePageBytes, cfg.Limits.HotMemory/int64(cfg.Cluster.Groups))
	}
	assembly.UseHugePages(hugePageBytes)
	limitMemory(func() int64 { return cfg.Limits.HotMemory })
	defer func() { err = textfile.JoinErrorLines(summariseDiskFull(cfg.Node.Data, errors.Join(err, s.close()))) }()
	if err := s.open(ctx); err != nil {
		return err
	}
	limitMemory(s.node.HotMemory)
	s.port.AnnounceAPI()
	s.log.Info("serving", "cluster", cfg.Cluster.Name, "node", cfg.Node.ID, "nodes", max(len(cfg.Cluster.Join), 1),
		"durability", cfg.Cluster.Durability, "clock", cfg.Cluster.Clock, "http", s.listener.Addr().String(), "peer", s.node.PeerAddr(),
		"data", cfg.Node.Data, "version", s.blueprint.Version, "feature_level", core.Level)
	logExposure(s.log, s.warnings)
	s.createTopicsBeforeReady(ctx)
	return runUntilStopped(ctx, s.node.Run, []task{s.serveAPI, s.credentials.keepCurrent, s.prepareTopics, s.logWhenReady}, func() { s.log.Info("stopping") })
}

// limitMemory has the process's limit follow the memory for rows, which changes as replicas come and go.
func limitMemory(hotMemory func() int64) {
	assembly.TuneResident(func() int64 { return node.MemoryNeeded(hotMemory()) })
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

// open acquires everything that can fail, before anything but the health checks runs.
func (s *server) open(ctx context.Context) (err error) {
	if err := checkSecrets(s.cfg); err != nil {
		return err
	}
	if s.dir, err = s.file.OpenDir(false); err != nil {
		return err
	}
	s.deferClose(s.dir.Close)
	if err := s.listenHTTP(); err != nil {
		return err
	}
	if err := s.startPort(); err != nil {
		return err
	}
	s.warnings = exposureWarnings(s.cfg)
	if s.admin, err = kafka.NewAdmin(s.file.KafkaConfig(s.log)); err != nil {
		return err
	}
	s.deferClose(func() error { s.admin.Close(); return nil })
	if err := s.refuseUnfitKafka(ctx); err != nil {
		return err
	}
	if s.audit, err = s.openAudit(s.file.KafkaConfig(s.log), s.cfg.HTTP.AuditTopic, s.cfg.Node.ID); err != nil {
		return err
	}
	cfg := s.file.NodeConfig(s.dir, s.listener.Addr().String(), s.log)
	cfg.Warnings = s.warnings
	cfg.FileChecks = append(cfg.FileChecks, s.credentials.listFileChecks()...)
	cfg.Progress = s.port.SetProgress
	s.node, err = assembly.Open(cfg)
	return err
}

// listenHTTP opens the API's port and loads its certificate and tokens.
func (s *server) listenHTTP() error {
	s.hosts = append(ownHosts(s.cfg.Node.HTTP, s.cfg.Node.Peer, s.cfg.Node.Advertise), s.cfg.HTTP.Hosts...)
	var err error
	s.credentials, err = openCredentials(s.cfg.HTTP, s.log)
	if err != nil {
		return err
	}
	secured := s.credentials.newTLSConfig()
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

// startPort answers health checks from now on, within limits that fit the process.
func (s *server) startPort() error {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return fmt.Errorf("read the process's limit of open files: %w", err)
	}
	s.openFiles = files.Cur
	connections, _ := apiLimits(s.cfg.Limits, s.openFiles)
	s.port = s.startAPIPort(s.listener, connections, s.log)
	return nil
}

func (s *server) serveAPI(ctx context.Context) error {
	connections, feeds := apiLimits(s.cfg.Limits, s.openFiles)
	if connections.Total < s.cfg.Limits.Connections { // only now, so that a start that fails says nothing but why
		s.log.Info("connection limits lowered to fit the open file limit",
			"open_files", s.openFiles, "connections", connections.Total, "live_feeds", feeds.Total)
	}
	handler, err := s.blueprint.NewHandler(s.node, httpapi.Config{
		Brokers: s.cfg.Kafka.Brokers, Hosts: s.hosts,
		MaxBodyBytes: s.cfg.Limits.Record, RequestRate: s.cfg.Limits.RequestRate, LiveFeeds: feeds,
		Credentials: s.credentials.describe(), Audit: s.audit,
	})
	if err != nil {
		return err
	}
	return s.port.serveAPI(ctx, handler)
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

package nodeconfig

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/engine/node"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/config"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/topology"
)

// File is a node's configuration file, checked against the plan. Its methods translate the settings
// for the packages that use them.
type File struct {
	Settings *config.Config
	Plan     *topology.Plan

	blueprint Blueprint
}

// Load reads the configuration file that --config names, and opens nothing else.
func Load(b Blueprint, file string) (*File, error) {
	if file == "" {
		return nil, ui.Usagef("--config is missing: specify the node's configuration file")
	}
	plan, err := b.Plan()
	if err != nil {
		return nil, err
	}
	cfg, err := config.Load(file, config.Options{Topics: assembly.ResolveTopicNames(plan, nil)})
	if err != nil {
		return nil, err
	}
	if err := node.CheckStarts(plan, cfg.Starts); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return &File{Settings: cfg, Plan: plan, blueprint: b}, nil
}

// OpenDir locks the data directory, creating it if needed. If it is opened for restoring, other
// opens fail until the restore has finished.
func (f *File) OpenDir(restoring bool) (*assembly.DataDir, error) {
	return assembly.DataDirConfig{
		Path: f.Settings.Node.Data, KeyFile: f.Settings.Privacy.KeyFile, Restoring: restoring,
		PathSetting: "node.data", NodesSetting: "'anabranch dev' --nodes",
	}.Open()
}

// EditOffline holds the data directory of a stopped node while edit changes it. The engine's warnings go to errs.
func (f *File) EditOffline(restoring bool, errs io.Writer, edit func(node.Config) error) (err error) {
	dir, err := f.OpenDir(restoring)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	log := slog.New(slog.NewTextHandler(errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg, err := assembly.NodeConfig(f.NodeConfig(dir, f.Settings.Node.HTTP, log))
	if err != nil {
		return err
	}
	return edit(cfg)
}

// NodeConfig returns the configuration of the node in dir, whose API listens at httpAddr.
func (f *File) NodeConfig(dir *assembly.DataDir, httpAddr string, log *slog.Logger) assembly.Config {
	c := f.Settings
	cfg := assembly.Config{
		ID: c.Node.ID, Cluster: c.Cluster.Name, Dir: dir.NodeDir(0), Key: dir.Key, PhoneRegion: c.Privacy.PhoneRegion,
		RecipientTypes: c.Privacy.RecipientTypes,
		Kafka:          f.KafkaConfig(log), Topics: c.Topics, Starts: c.Starts, Delivery: c.Kafka.Delivery, OnGap: c.Kafka.OnGap,
		Peer: c.Node.Peer, Advertise: c.Node.Advertise, Join: c.Cluster.Join, HTTP: AdvertisedAddr(httpAddr, c.Node.AdvertisedPeer()),
		Shards: c.Cluster.Shards, Groups: c.Cluster.Groups, Lateness: c.Kafka.Lateness, ResendWindow: c.Kafka.ResendWindow,
		ReplicationFactor: c.Cluster.Factor(), Zone: c.Node.Zone, CopyRate: c.Limits.CopyRate, HealAfter: c.Cluster.HealAfter,
		Durability: c.Cluster.Durability, Clock: c.Cluster.Clock, DedicatesOrderGroup: c.Cluster.OrderGroup == "dedicated",
		HotMemory: c.Limits.HotMemory, IndexMemory: cmp.Or(c.Limits.IndexMemory, -1), SnapshotBytes: c.Limits.Log, MaxRecord: int(c.Limits.Record), Log: log,
	}
	if t := c.Peer.TLS; t != nil {
		cfg.PeerTLS = &peer.TLS{CAFile: t.CA, CertFile: t.Cert, KeyFile: t.Key}
	}
	if t := cfg.Kafka.TLS; t != nil {
		cfg.FileChecks = append(cfg.FileChecks, t.CheckFiles)
	}
	cfg.Registry = f.RegistryConfig()
	cfg.Archive = f.ArchiveConfig()
	if t := c.Tracing; t.Endpoint != "" {
		cfg.Tracing = &spans.Config{Endpoint: t.Endpoint, TokenFile: t.TokenFile, CAFile: t.CAFile}
	}
	cfg.TLSFiles, cfg.MemoryLimit = f.listTLSFiles(), assembly.MemoryLimit
	f.blueprint.Complete(&cfg, f.Plan)
	return cfg
}

// listTLSFiles returns every section of the configuration that names certificates.
func (f *File) listTLSFiles() (list []node.TLSFiles) {
	add := func(section string, files *config.Files) {
		if files != nil {
			list = append(list, node.TLSFiles{Section: section, CA: files.CA, Cert: files.Cert, Key: files.Key})
		}
	}
	add("peer.tls", f.Settings.Peer.TLS)
	add("http.tls", f.Settings.HTTP.TLS)
	add("kafka.tls", f.Settings.Kafka.TLS)
	add("schema_registry.tls", &f.Settings.SchemaRegistry.TLS)
	add("archive.s3", &config.Files{CA: f.Settings.Archive.S3.CAFile})
	add("tracing", &config.Files{CA: f.Settings.Tracing.CAFile})
	if oidc := f.Settings.HTTP.OIDC; oidc != nil {
		add("http.oidc", &config.Files{CA: oidc.CAFile})
	}
	return list
}

// KafkaConfig says how to reach the brokers. log may be nil.
func (f *File) KafkaConfig(log *slog.Logger) kafka.Config {
	c := f.Settings
	cfg := kafka.Config{Brokers: c.Kafka.Brokers, Group: c.Kafka.Group, Delivery: kafka.Delivery(c.Kafka.Delivery),
		Compression: kafka.Compression(c.Kafka.Compression), Log: log}
	if t := c.Kafka.TLS; t != nil {
		cfg.TLS = &kafka.TLS{CAFile: t.CA, CertFile: t.Cert, KeyFile: t.Key}
	}
	if a := c.Kafka.SASL; a != nil {
		extensions := map[string]string{}
		for _, e := range a.Extensions {
			name, value, _ := strings.Cut(e, "=")
			extensions[name] = value
		}
		cfg.SASL = &kafka.SASL{Mechanism: a.Mechanism, User: a.User, PasswordFile: a.PasswordFile,
			OAuth: &kafka.OAuth{TokenFile: a.TokenFile, TokenURL: a.TokenURL, Scope: a.Scope, Extensions: extensions},
			AWS:   &kafka.AWS{CredentialsFile: a.CredentialsFile}}
	}
	return cfg
}

// RegistryConfig returns nil if no schema registry is configured.
func (f *File) RegistryConfig() *registry.Config {
	r := f.Settings.SchemaRegistry
	if len(r.URLs) == 0 {
		return nil
	}
	return &registry.Config{URLs: r.URLs, User: r.User, PasswordFile: r.PasswordFile, TokenFile: r.TokenFile,
		CAFile: r.TLS.CA, CertFile: r.TLS.Cert, KeyFile: r.TLS.Key}
}

// AdvertisedAddr returns where the API can be reached. If it listens on all interfaces,
// that is the host of the peer address.
func AdvertisedAddr(listening, peer string) string {
	host, port, err := net.SplitHostPort(listening)
	if err != nil {
		return listening
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		peerHost, _, _ := net.SplitHostPort(peer) // validated by package config
		host = cmp.Or(peerHost, host)
	}
	return net.JoinHostPort(host, port)
}

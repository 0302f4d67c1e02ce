package cli

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/engine/node"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/internal/config"
)

// loadServer reads a node's configuration file and opens nothing else. The rest of this
// file translates that configuration for the packages that use it.
func loadServer(p *Program, file string) (*server, error) {
	if file == "" {
		return nil, ui.Usagef("--config is missing: name the node's configuration file")
	}
	plan, err := p.Plan()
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
	return &server{program: p, plan: plan, cfg: cfg}, nil
}

func (s *server) nodeConfig() assembly.Config {
	c := s.cfg
	http := c.Node.HTTP
	if s.listener != nil {
		http = s.listener.Addr().String()
	}
	cfg := assembly.Config{
		ID: c.Node.ID, Cluster: c.Cluster.Name, Dir: s.dir.NodeDir(0), Key: s.dir.Key, PhoneRegion: c.Privacy.PhoneRegion,
		Kafka: s.kafkaConfig(), Topics: c.Topics, Starts: c.Starts, Delivery: c.Kafka.Delivery, OnGap: c.Kafka.OnGap,
		Peer: c.Node.Peer, Advertise: c.Node.Advertise, Join: c.Cluster.Join, HTTP: advertisedAddr(http, c.Node.AdvertisedPeer()),
		Shards: c.Cluster.Shards, Groups: c.Cluster.Groups, Lateness: c.Kafka.Lateness,
		ReplicationFactor: c.Cluster.Factor(), Zone: c.Node.Zone, CopyRate: c.Limits.CopyRate,
		Durability: c.Cluster.Durability, Clock: c.Cluster.Clock,
		HotMemory: c.Limits.HotMemory, IndexMemory: cmp.Or(c.Limits.IndexMemory, -1), SnapshotBytes: c.Limits.Log, MaxRecord: int(c.Limits.Record), Log: s.log,
		Warnings: s.warnings,
	}
	if t := c.Peer.TLS; t != nil {
		cfg.PeerTLS = &peer.TLS{CAFile: t.CA, CertFile: t.Cert, KeyFile: t.Key}
	}
	cfg.Registry = s.registryConfig()
	s.program.completeNodeConfig(&cfg, s.plan)
	return cfg
}

func (s *server) kafkaConfig() kafka.Config {
	c := s.cfg
	cfg := kafka.Config{Brokers: c.Kafka.Brokers, Group: c.Kafka.Group, Delivery: kafka.Delivery(c.Kafka.Delivery),
		Compression: kafka.Compression(c.Kafka.Compression), Log: s.log}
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

// registryConfig returns nil if no schema registry is configured.
func (s *server) registryConfig() *registry.Config {
	r := s.cfg.SchemaRegistry
	if len(r.URLs) == 0 {
		return nil
	}
	return &registry.Config{URLs: r.URLs, User: r.User, PasswordFile: r.PasswordFile, TokenFile: r.TokenFile,
		CAFile: r.TLS.CA, CertFile: r.TLS.Cert, KeyFile: r.TLS.Key}
}

func newServeLog(w io.Writer, cfg config.Log) *slog.Logger {
	levels := map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError}
	options := &slog.HandlerOptions{Level: levels[cfg.Level]}
	if cfg.Format == "text" {
		return slog.New(slog.NewTextHandler(w, options))
	}
	return slog.New(slog.NewJSONHandler(w, options))
}

// advertisedAddr returns where the API can be reached. If it listens on all interfaces,
// that is the host of the peer address.
func advertisedAddr(listening, peer string) string {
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

// apiLimits scales the configured limits down so that connections use at most half of the
// process's file descriptors. Log and state need the rest.
func apiLimits(l config.Limits, openFiles uint64) (connections, feeds httpapi.Limit) {
	total := min(uint64(l.Connections), openFiles/2)
	scale := func(n int) int { return max(1, int(uint64(n)*total/uint64(l.Connections))) }
	return httpapi.Limit{Total: scale(l.Connections), PerHost: scale(l.ConnectionsPerHost)},
		httpapi.Limit{Total: scale(l.LiveFeeds), PerHost: scale(l.LiveFeedsPerHost)}
}

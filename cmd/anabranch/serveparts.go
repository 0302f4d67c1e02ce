package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/config"
	"anabranch.dev/internal/secretfile"
)

// nodeConfig is the configuration in the node's own terms.
func (s *server) nodeConfig() assembly.Config {
	c := s.cfg
	http := c.Node.HTTP
	if s.listener != nil {
		http = s.listener.Addr().String()
	}
	cfg := assembly.Config{
		ID: c.Node.ID, Cluster: c.Cluster.Name, Dir: s.dir.Node(0), Key: s.dir.Key, PhoneRegion: c.Privacy.PhoneRegion, Version: version,
		Kafka: kafkaConfig(c), Topics: c.Topics, Delivery: c.Kafka.Delivery, OnGap: c.Kafka.OnGap,
		Peer: c.Node.Peer, Advertise: c.Node.Advertise, Join: c.Cluster.Join, HTTP: advertised(http, c.Node.Reached()),
		Shards: c.Cluster.Shards, Groups: c.Cluster.Groups, Lateness: c.Kafka.Lateness,
		Durability: c.Cluster.Durability, Clock: c.Cluster.Clock,
		HotMemory: c.Limits.HotMemory, SnapshotBytes: c.Limits.Log, MaxRecord: int(c.Limits.Record), Log: s.log,
		Warnings: s.warnings,
	}
	if t := c.Peer.TLS; t != nil {
		cfg.PeerTLS = &peer.TLS{CAFile: t.CA, CertFile: t.Cert, KeyFile: t.Key}
	}
	return cfg
}

// kafkaConfig says how to reach Kafka.
func kafkaConfig(c *config.Config) kafka.Config {
	cfg := kafka.Config{Brokers: c.Kafka.Brokers, Group: c.Kafka.Group}
	if t := c.Kafka.TLS; t != nil {
		cfg.TLS = &kafka.TLS{CAFile: t.CA, CertFile: t.Cert, KeyFile: t.Key}
	}
	if a := c.Kafka.SASL; a != nil {
		cfg.SASL = &kafka.SASL{Mechanism: a.Mechanism, User: a.User, PasswordFile: a.PasswordFile}
	}
	return cfg
}

// listen takes the API's port, with TLS and tokens where they are wanted.
func (s *server) listen() error {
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
	if s.metricsTokens, err = readTokens("http.metrics.tokens_file", s.cfg.HTTP.MetricsTokensFile); err != nil {
		return err
	}
	if s.listener, err = net.Listen("tcp", s.cfg.Node.HTTP); err != nil {
		return fmt.Errorf("node.http %s: %w", s.cfg.Node.HTTP, err)
	}
	plain := s.listener
	s.onClose(func() error { return closeListener(plain) })
	if secured != nil {
		s.listener = tls.NewListener(plain, secured)
	}
	return nil
}

// closeListener closes what may be closed already.
func closeListener(l net.Listener) error {
	if err := l.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

const (
	topicsTimeout = 10 * time.Second
	topicsAgain   = time.Second
)

// prepareTopics makes the output topics that are missing and refuses wrong cleanup
// policies, as soon as Kafka can be reached.
func (s *server) prepareTopics(ctx context.Context) error {
	for {
		err := s.prepareTopicsOnce(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			<-ctx.Done()
			return nil
		case errors.Is(err, connectors.ErrPermanent):
			return fmt.Errorf("kafka: %w", err)
		}
		s.log.Debug("output topics wait for kafka", "err", err) // the node warns of an outage
		select {
		case <-ctx.Done():
		case <-time.After(topicsAgain):
		}
	}
}

func (s *server) prepareTopicsOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, topicsTimeout)
	defer cancel()
	made, err := s.admin.CreateMissing(ctx, assembly.OutputTopics(s.node.Plan, s.node.Topics))
	if len(made) > 0 {
		s.log.Info("output topics made", "topics", made, "partitions", assembly.Partitions)
	}
	if err != nil {
		return err
	}
	unchecked, err := s.admin.CheckCleanup(ctx, assembly.NamedTopics(s.node.Plan, s.node.Topics))
	if len(unchecked) > 0 {
		s.log.Warn("no right to read cleanup.policy, which must be compact", "topics", unchecked)
	}
	return err
}

package apachekafka

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// Cluster is one or three brokers that run until Close. It is safe for concurrent use,
// but calls about the same broker must not overlap.
type Cluster struct {
	cfg     Config
	java    string
	lib     string // folder of the jars
	dir     string
	kept    bool // dir is the caller's
	brokers []*broker
	held    []*heldport.Port // where they listen

	closing sync.Once
	err     error // of Close
}

// startTimeout is long enough for a busy machine.
const startTimeout = 4 * time.Minute

// Start starts all brokers and returns when they answer and know each other.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("start Apache Kafka: %w", err)
	}
	c := &Cluster{cfg: cfg.withDefaults(), kept: cfg.Dir != ""}
	if err := c.prepareDir(ctx); err != nil {
		return nil, fmt.Errorf("start Apache Kafka: %w", errors.Join(err, c.removeTempDir()))
	}
	if err := c.startBrokers(ctx); err != nil {
		return nil, fmt.Errorf("start Apache Kafka: %w", errors.Join(err, c.Close()))
	}
	return c, nil
}

// prepareDir locates Java and the jars and creates the cluster's directory.
func (c *Cluster) prepareDir(ctx context.Context) (err error) {
	if c.java, err = findJava(); err != nil {
		return err
	}
	if c.lib, err = FetchJars(ctx); err != nil {
		return err
	}
	if c.kept {
		if c.dir, err = filepath.Abs(c.cfg.Dir); err == nil {
			err = os.MkdirAll(c.dir, 0o755)
		}
	} else {
		c.dir, err = os.MkdirTemp("", "anabranch-kafka-")
	}
	if err != nil {
		return err
	}
	for id := 1; id <= c.cfg.Brokers; id++ {
		name := c.pathOf(fmt.Sprintf("broker-%d", id))
		c.brokers = append(c.brokers, &broker{id: id, address: c.cfg.Address,
			data: name, config: name + ".properties", output: name + ".log"})
	}
	if c.cfg.Secure {
		if err := c.writeCertificates(); err != nil {
			return err
		}
	}
	return os.WriteFile(c.pathOf("log4j2.properties"), []byte(log4jConfig), 0o644)
}

func (c *Cluster) startBrokers(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := c.assignPorts(); err != nil {
		return err
	}
	for _, b := range c.brokers {
		if err := c.writeProperties(b); err != nil {
			return err
		}
	}
	if err := c.formatStorage(ctx); err != nil {
		return err
	}
	for _, b := range c.brokers {
		if err := c.launchBroker(b); err != nil {
			return err
		}
	}
	for _, b := range c.brokers {
		if err := c.awaitReady(ctx, b, len(c.brokers)); err != nil {
			return err
		}
	}
	return nil
}

// newClusterID is 16 random bytes as Kafka writes them.
func newClusterID() string {
	var id [16]byte
	rand.Read(id[:]) // never fails: it would end the program
	id[0] &= 0x7f    // Kafka's tools mistake a leading dash for an option
	return base64.RawURLEncoding.EncodeToString(id[:])
}

// Addrs are the brokers' plain addresses, host:port.
func (c *Cluster) Addrs() []string { return c.AddrsOf(Plain) }

// AddrsOf are the brokers' addresses of a listener, nil if it is not open.
func (c *Cluster) AddrsOf(l Listener) []string {
	var addrs []string
	for _, b := range c.brokers {
		if port, ok := b.ports[l]; ok {
			addrs = append(addrs, b.addrAt(port))
		}
	}
	return addrs
}

// Certificates returns the paths of the CA certificate and of a client's certificate and key.
func (c *Cluster) Certificates() (ca, cert, key string) {
	return c.pathOf(caPEM), c.pathOf(clientPEM), c.pathOf(clientKey)
}

// Dir holds the brokers' data, properties and logs.
func (c *Cluster) Dir() string { return c.dir }

// Kill ends a broker, counted from 1, as kill -9 does.
func (c *Cluster) Kill(id int) error {
	b, err := c.brokerByID(id)
	if err != nil {
		return err
	}
	if !b.endProcess((*subprocess.Process).Kill) {
		return fmt.Errorf("broker %d is not running", id)
	}
	return nil
}

// Restart starts a killed broker on its old ports and data, and waits until all its
// partitions are in sync.
func (c *Cluster) Restart(ctx context.Context, id int) error {
	b, err := c.brokerByID(id)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := c.launchBroker(b); err != nil {
		return err
	}
	if err := c.awaitReady(ctx, b, 1); err != nil {
		return err
	}
	return c.awaitInSync(ctx, b)
}

func (c *Cluster) brokerByID(id int) (*broker, error) {
	if id < 1 || id > len(c.brokers) {
		return nil, fmt.Errorf("there is no broker %d", id)
	}
	return c.brokers[id-1], nil
}

// Logs is the end of every broker's output.
func (c *Cluster) Logs() string {
	var text strings.Builder
	for _, b := range c.brokers {
		fmt.Fprintf(&text, "--- broker %d, %s\n%s\n", b.id, b.output, b.logTail(20))
	}
	return text.String()
}

// Close stops all brokers: cleanly if Config.Dir was set; otherwise it kills them and
// removes their data.
func (c *Cluster) Close() error {
	c.closing.Do(func() {
		how := (*subprocess.Process).Kill
		if c.kept {
			how = func(p *subprocess.Process) { p.Stop(syscall.SIGTERM, stopTimeout) }
		}
		var done sync.WaitGroup
		for _, b := range c.brokers {
			done.Go(func() { b.endProcess(how) })
		}
		done.Wait()
		for _, p := range c.held {
			c.err = errors.Join(c.err, p.Release())
		}
		c.err = errors.Join(c.err, c.removeTempDir())
	})
	return c.err
}

func (c *Cluster) removeTempDir() error {
	if c.kept || c.dir == "" {
		return nil
	}
	return os.RemoveAll(c.dir)
}

// loopback is the default of [Config.Address].
const loopback = "127.0.0.1"

// assignPorts gives every broker a port per listener, which stays reserved while the
// broker is down.
func (c *Cluster) assignPorts() error {
	listeners := append(c.cfg.clientListeners(), controller)
	for i, b := range c.brokers {
		b.ports = map[Listener]int{}
		for _, l := range listeners {
			if l == Plain && c.cfg.Port != 0 {
				continue
			}
			p, err := heldport.Hold()
			if err != nil {
				return err
			}
			c.held = append(c.held, p)
			b.ports[l] = p.Number
		}
		if c.cfg.Port == 0 {
			continue
		}
		b.ports[Plain] = c.cfg.Port + i
		l, err := net.Listen("tcp", net.JoinHostPort(loopback, strconv.Itoa(b.ports[Plain])))
		if err != nil {
			return err // it names the address
		}
		if err := l.Close(); err != nil {
			return err
		}
	}
	return nil
}

// Require is [tier.RequireTool] for Apache Kafka.
func Require(t testing.TB) {
	t.Helper()
	tier.RequireTool(t, "Apache Kafka "+Version, func() error {
		_, err := findJava()
		if err == nil {
			_, err = FetchJars(context.Background())
		}
		return err
	})
}

// Run starts a cluster that stops with the test, and logs the brokers' output if the test fails.
func Run(t testing.TB, cfg Config) *Cluster {
	t.Helper()
	Require(t)
	c, err := Start(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.Logs())
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

package apachekafka

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/internal/testing/subprocess"
)

// broker is one member of a [Cluster]: its files, its ports and, while it runs, its process.
type broker struct {
	id                   int // from 1
	address              string
	data, config, output string
	ports                map[Listener]int

	mu      sync.Mutex          // guards process
	process *subprocess.Process // nil while it is stopped
}

func (b *broker) addrAt(port int) string { return net.JoinHostPort(b.address, strconv.Itoa(port)) }

// stopTimeout bounds a clean shutdown. The last brokers of three need it: no broker is
// left to take their partitions.
const stopTimeout = 15 * time.Second

// launchBroker starts the process without waiting for it to answer.
func (c *Cluster) launchBroker(b *broker) (err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.process != nil {
		return fmt.Errorf("broker %d is running", b.id)
	}
	b.process, err = startLogged(b.output, javaCommand(context.Background(), append(slices.Clone(c.cfg.Launcher), c.java),
		c.lib, c.cfg.JVM, "-Dlog4j2.configurationFile="+c.pathOf("log4j2.properties"), "kafka.Kafka", b.config))
	return err
}

// endProcess ends the broker's process and reports whether there was one.
func (b *broker) endProcess(how func(*subprocess.Process)) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.process == nil {
		return false
	}
	how(b.process)
	b.process = nil
	return true
}

// currentProcess returns nil while the broker is stopped.
func (b *broker) currentProcess() *subprocess.Process {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.process
}

func (b *broker) logTail(lines int) string { return readLastLines(b.output, lines) }

func readLastLines(path string, lines int) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	all := bytes.Split(bytes.TrimSpace(text), []byte("\n"))
	return string(bytes.Join(all[max(0, len(all)-lines):], []byte("\n")))
}

// formatStorage formats the brokers' data directories, unless they already are.
func (c *Cluster) formatStorage(ctx context.Context) error {
	present, err := filepath.Glob(c.pathOf("broker-*/meta.properties"))
	if err != nil {
		return err
	}
	if len(present) == len(c.brokers) {
		return nil
	}
	if len(present) > 0 {
		return fmt.Errorf("%s holds the data of %d brokers, not of %d", c.dir, len(present), len(c.brokers))
	}
	id, faults := newClusterID(), make([]error, len(c.brokers))
	var done sync.WaitGroup
	for i, b := range c.brokers {
		done.Go(func() { faults[i] = c.formatOne(ctx, b, id) })
	}
	done.Wait()
	return errors.Join(faults...)
}

func (c *Cluster) formatOne(ctx context.Context, b *broker, id string) error {
	cmd := javaCommand(ctx, []string{c.java}, c.lib, QuickJVM, "kafka.tools.StorageTool", "format",
		"-t", id, "-c", b.config, "--add-scram", fmt.Sprintf("SCRAM-SHA-512=[name=%s,password=%s]", User, Password))
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("format %s: %w\n%s", b.data, err, out)
	}
	return nil
}

const pollInterval = 50 * time.Millisecond

// awaitReady waits until a broker's metadata lists itself, at least the given number of
// brokers, and a controller.
func (c *Cluster) awaitReady(ctx context.Context, b *broker, brokers int) error {
	return b.awaitMetadata(ctx, func(m *kmsg.MetadataResponse) error {
		if len(m.Brokers) < brokers || m.ControllerID < 0 {
			return fmt.Errorf("it knows %d brokers of %d and controller %d", len(m.Brokers), brokers, m.ControllerID)
		}
		if !slices.ContainsFunc(m.Brokers, func(k kmsg.MetadataResponseBroker) bool { return int(k.NodeID) == b.id }) {
			return errors.New("it is not a member yet")
		}
		return nil
	})
}

// awaitInSync waits until a broker is in sync for every partition it keeps, and
// each of them has a leader.
func (c *Cluster) awaitInSync(ctx context.Context, b *broker) error {
	return b.awaitMetadata(ctx, func(m *kmsg.MetadataResponse) error {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				kept := slices.Contains(p.Replicas, int32(b.id))
				if p.Leader < 0 || kept && !slices.Contains(p.ISR, int32(b.id)) {
					return fmt.Errorf("%s partition %d has leader %d and in-sync replicas %v of %v", *t.Topic, p.Partition, p.Leader, p.ISR, p.Replicas)
				}
			}
		}
		return nil
	})
}

// awaitMetadata polls the broker's metadata until ok accepts it.
func (b *broker) awaitMetadata(ctx context.Context, ok func(*kmsg.MetadataResponse) error) error {
	p := b.currentProcess()
	if p == nil {
		return fmt.Errorf("broker %d is not running", b.id)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(b.addrAt(b.ports[Plain])), kgo.DialTimeout(time.Second), kgo.RequestRetries(0))
	if err != nil {
		return err
	}
	defer client.Close()
	again := time.NewTicker(pollInterval)
	defer again.Stop()
	for {
		missing := checkMetadata(ctx, client, ok)
		if missing == nil {
			return nil
		}
		select {
		case <-again.C:
		case <-p.Done:
			return fmt.Errorf("broker %d ended:\n%s", b.id, b.logTail(30))
		case <-ctx.Done():
			return fmt.Errorf("broker %d: %w: %w\n%s", b.id, ctx.Err(), missing, b.logTail(30))
		}
	}
}

func checkMetadata(ctx context.Context, client *kgo.Client, ok func(*kmsg.MetadataResponse) error) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	// Ask this broker itself, not one that it advertises.
	resp, err := client.SeedBrokers()[0].Request(ctx, kmsg.NewPtrMetadataRequest())
	if err != nil {
		return err
	}
	return ok(resp.(*kmsg.MetadataResponse))
}

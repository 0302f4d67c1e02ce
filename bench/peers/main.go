// Command peers runs the same orders through Anabranch, Kafka Streams, Flink and a bare Go
// loop, one after the other on one Apache Kafka, and checks every decision. See README.md.
//
//	go run ./bench/peers throughput|latency|nexmark [flags]
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/heldport"
)

type config struct {
	latency, printsJSON          bool
	peers                        []string
	rounds, orders, rate, people int
	queries                      []string // of NEXMark, which then runs instead of orders
	events                       int
	dir, broker                  string
	ports                        [2]*heldport.Port // of the node
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	if len(os.Args) == 4 && os.Args[1] == "floor" {
		err = runFloor(ctx, os.Args[2], os.Args[3])
	} else if len(os.Args) > 1 && os.Args[1] == "nexmark" {
		err = comparePeers(ctx, parseNexmarkFlags())
	} else {
		err = comparePeers(ctx, parseFlags())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func parseFlags() *config {
	var c config
	flags := flag.NewFlagSet("peers throughput|latency", flag.ExitOnError)
	peers := flags.String("peers", "anabranch,streams,flink,floor",
		"whom to run, by name or by the path of an Anabranch binary; ratios are of the first to each")
	flags.BoolVar(&c.printsJSON, "json", false, "print each peer's runs as JSON, instead of the medians")
	flags.IntVar(&c.rounds, "rounds", 3, "runs of each peer")
	flags.IntVar(&c.orders, "orders", 0, "orders of a run (default 300000 for throughput, those of 30 seconds for latency)")
	flags.IntVar(&c.rate, "rate", 1000, "orders per second, for latency")
	flags.IntVar(&c.people, "people", 0, "each order names one of so many customers")
	if len(os.Args) < 2 || os.Args[1] != "throughput" && os.Args[1] != "latency" ||
		flags.Parse(os.Args[2:]) != nil || flags.NArg() > 0 || min(c.rounds, c.rate) < 1 || min(c.orders, c.people) < 0 {
		flags.Usage()
		os.Exit(2)
	}
	c.latency, c.peers = os.Args[1] == "latency", strings.Split(*peers, ",")
	if c.orders == 0 {
		if c.orders = 300_000; c.latency {
			c.orders = 30 * c.rate
		}
	}
	return &c
}

func comparePeers(ctx context.Context, c *config) (err error) {
	if c.dir, err = os.MkdirTemp("", "anabranch-peers-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(c.dir)) }()
	for _, peer := range c.peers {
		fmt.Fprintln(os.Stderr, "building", peer)
		if err := c.buildPeer(ctx, peer); err != nil {
			return fmt.Errorf("build %s: %w", peer, err)
		}
	}
	for i := range c.ports {
		if c.ports[i], err = heldport.Hold(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, c.ports[i].Release()) }()
	}
	broker, err := apachekafka.Start(ctx, apachekafka.Config{JVM: apachekafka.ServerJVM})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, broker.Close()) }()
	c.broker = broker.Addrs()[0]
	if c.queries != nil {
		return c.compareNexmark(ctx)
	}
	return c.runRounds(ctx)
}

func (c *config) runRounds(ctx context.Context) error {
	units := [2]string{"orders/s", "orders/CPU-s"}
	if c.latency {
		units = [2]string{"ms p50", "ms p99"}
	}
	figures := make([][2][]float64, len(c.peers))
	for round := 1; round <= c.rounds; round++ {
		for i, peer := range c.peers {
			got, v, err := c.measurePeer(ctx, peer, fmt.Sprintf("run-%d-%d", round, i))
			if err != nil {
				return fmt.Errorf("round %d: %s: %w", round, peer, err)
			}
			fmt.Fprintf(os.Stderr, "round %d: %-9s %9.1f %s %9.1f %s  %+v\n",
				round, peer, got[0], units[0], got[1], units[1], v)
			figures[i][0], figures[i][1] = append(figures[i][0], got[0]), append(figures[i][1], got[1])
		}
	}
	if c.printsJSON {
		return json.NewEncoder(os.Stdout).Encode(c.listRuns(figures))
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "\nmedians\t%s\t%s ÷ it\t%s\t%[2]s ÷ it\t\n", units[0], c.peers[0], units[1])
	for i, peer := range c.peers {
		a, b := quantile(figures[i][0], 0.5), quantile(figures[i][1], 0.5)
		fmt.Fprintf(table, "%s\t%.1f\t%.2f\t%.1f\t%.2f\t\n", peer, a, quantile(figures[0][0], 0.5)/a, b, quantile(figures[0][1], 0.5)/b)
	}
	return table.Flush()
}

// listRuns returns each peer's figures in the order of the rounds.
func (c *config) listRuns(figures [][2][]float64) map[string][]map[string]float64 {
	keys := [2]string{"orders_per_second", "orders_per_cpu_second"}
	if c.latency {
		keys = [2]string{"p50_ms", "p99_ms"}
	}
	runs := map[string][]map[string]float64{}
	for i, peer := range c.peers {
		for round := range c.rounds {
			run := map[string]float64{keys[0]: figures[i][0][round], keys[1]: figures[i][1][round]}
			runs[peer] = append(runs[peer], run)
		}
	}
	return runs
}

// quantile sorts values and interpolates between the two nearest.
func quantile(values []float64, q float64) float64 {
	slices.Sort(values)
	at := q * float64(len(values)-1)
	i := int(at)
	return values[i] + (at-float64(i))*(values[min(i+1, len(values)-1)]-values[i])
}

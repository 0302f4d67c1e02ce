package toolcmd

import (
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/bench"
	"anabranch.dev/internal/app/cli/ui"
)

// newBench groups the benchmarks. Each binds its flags to a configuration of package
// bench, which starts its own nodes; bench_run.go runs it.
func newBench() *cobra.Command {
	return ui.NewGroup("bench", "Run open-loop benchmarks that also check correctness",
		"  anabranch bench decide --durability disk --rate 5000 --duration 30s -o json",
		newBenchDecide(), newBenchHotSKU(), newBenchKafka(), newBenchFailover(), newBenchRestart(), newBenchMove(), newBenchMix(), newBenchChain(), newBenchClaims(), newBenchContacts(),
		newBenchCustomers(), newBenchRFID(), newBenchSizing(), newBenchSummary())
}

func newBenchDecide() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "decide",
		Short: "Measure the time from an event in memory to its replicated decision",
		Long: `One-line orders arrive as encoded records on a fixed schedule. Latency is measured until
a quorum has the decision and the leader has applied it. All nodes run in this process,
with Raft over loopback ports and no broker. The exit code is 1 if stock is oversold or
a decision is lost or duplicated.`,
		Example: "  anabranch bench decide --nodes 3 --durability memory --rate 5000 --duration 30s -o json",
	}
	var cfg bench.Config
	f := addBenchFlags(cmd, &cfg, 1)
	f.addLoadFlags(cmd, 5000, "orders")
	state := cmd.Flags().Int64("state-mib", 0, "first fill each node's memory with this many MiB of rows")
	cmd.Flags().IntVar(&cfg.Profiles, "customers", 0, "first load this many customers, each with identifiers, a consent, clicks and a sale")
	cmd.Flags().StringVar(&cfg.Measure, "report", "", "run this report, such as customers, during half of the benchmark")
	cmd.PreRun = func(*cobra.Command, []string) { cfg.State = *state << 20 }
	return bindBenchmark(cmd, f, &cfg, bench.Decide)
}

func newBenchHotSKU() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "hot-sku",
		Short: "Run 'bench decide' with all orders for one SKU",
		Long: `Every order is for the same SKU, and stock covers half of the orders. The rest are
backordered or rejected, and counted separately. The exit code is 1 if stock is oversold
or a decision is lost or duplicated.`,
		Example: "  anabranch bench hot-sku --nodes 1 --durability memory --rate 20000 --duration 20s -o json",
	}
	var cfg bench.Config
	f := addBenchFlags(cmd, &cfg, 1)
	f.addLoadFlags(cmd, 5000, "orders")
	return bindBenchmark(cmd, f, &cfg, bench.HotSKU)
}

func newBenchKafka() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "kafka",
		Short: "Measure the time from producing an event to consuming its committed decision",
		Long: `Orders are produced one by one (linger 0) on a fixed schedule. Latency is measured until
a read_committed consumer receives the decision. The run creates its own topics and
deletes them afterwards. Without --kafka it uses an embedded broker, whose performance
is not representative of Apache Kafka. At the end the decision topic is read again; the
exit code is 1 if a decision is lost or duplicated.`,
		Example: `  anabranch bench kafka --nodes 3 --rate 2000 --duration 30s -o json
  anabranch bench kafka --nodes 1 --kafka localhost:9092 --rate 5000 --duration 30s -o json`,
	}
	var cfg bench.KafkaConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	f.addLoadFlags(cmd, 2000, "orders")
	cmd.Flags().Var(&cfg.Compression, "kafka-compression", "record compression: none, gzip, snappy, lz4 or zstd")
	addBrokerFlags(cmd, &cfg.Broker, &cfg.Delivery)
	return bindBenchmark(cmd, f, &cfg, bench.Kafka)
}

func newBenchFailover() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "failover",
		Short: "Measure the longest gap between decisions when the leader fails",
		Long: `Three 'anabranch serve' processes decide a steady stream of orders from Kafka. The
leader is killed (kill -9) --kills times, each at a random moment after the previous
victim has caught up. A gap is the longest time in which a read_committed consumer
sees no new decision.

With --planned the leader hands over instead. The nodes then run in this process, so
gaps between replicated decisions are measured too. At the end the whole decision
topic is read; the exit code is 1 if a decision is lost or duplicated.`,
		Example: `  anabranch bench failover --kills 20 --rate 5000 -o json
  anabranch bench failover --planned --kills 20 --kafka localhost:9092 -o json`,
	}
	var cfg bench.FailoverConfig
	f := addBenchFlags(cmd, &cfg.Config, 3)
	cmd.Flags().Float64Var(&cfg.Rate, "rate", 5000, "orders per second")
	cmd.Flags().DurationVar(&cfg.Warmup, "warmup", 5*time.Second, "load before the first kill")
	cmd.Flags().IntVar(&cfg.Times, "kills", 20, "number of leader changes")
	cmd.Flags().BoolVar(&cfg.Planned, "planned", false, "transfer leadership instead of kill -9")
	addBrokerFlags(cmd, &cfg.Broker, &cfg.Delivery)
	return bindBenchmark(cmd, f, &cfg, bench.Failover)
}

func newBenchRestart() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restart",
		Short: "Measure how long a node with a large state takes to restart",
		Long: `One 'anabranch serve' process gets one-line orders until its state on disk reaches
--state-gib. It is restarted twice: after a graceful stop, and after kill -9 under
load. The time runs from the start of the process until /readyz succeeds.`,
		Example: "  anabranch bench restart --state-gib 1 --nodes 1 -o json",
	}
	var cfg bench.RestartConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	cmd.Flags().Float64Var(&cfg.StateGiB, "state-gib", 1, "state on disk, in GiB")
	cmd.Flags().Float64Var(&cfg.Rate, "rate", 1000, "orders per second before the kill")
	cmd.Flags().DurationVar(&cfg.Duration, "duration", 5*time.Second, "length of the load before the kill")
	addBrokerFlags(cmd, &cfg.Broker, &cfg.Delivery)
	return bindBenchmark(cmd, f, &cfg, bench.Restart)
}

func newBenchMove() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "move",
		Short: "Measure the cost of moving shards between groups",
		Long: `'anabranch serve' processes with several groups decide a steady stream of orders from
Kafka; one order in ten is then cancelled. Shards move one at a time, except the
reserved order and stock shards. In a build without reserved shards, every third move
picks a shard with an input partition or a SKU. Latency runs from an order's scheduled
time until a read_committed consumer sees its decision, before and during the moves.

At the end the whole decision topic is read. The exit code is 1 if a move is
cancelled, or a decision is lost, duplicated or out of order for its key.`,
		Example: "  anabranch bench move --moves 50 --rate 500 --groups 2 -o json",
	}
	var cfg bench.MoveConfig
	f := addBenchFlags(cmd, &cfg.Config, 3)
	cmd.Flags().Float64Var(&cfg.Rate, "rate", 500, "orders per second")
	cmd.Flags().DurationVar(&cfg.Warmup, "warmup", 5*time.Second, "length of the load before measuring starts")
	cmd.Flags().DurationVar(&cfg.Duration, "duration", 5*time.Second, "length of the baseline between the warm-up and the first move")
	cmd.Flags().IntVar(&cfg.Groups, "groups", 2, "Raft groups, at least 2")
	cmd.Flags().IntVar(&cfg.Moves, "moves", 50, "how many shards are moved")
	addBrokerFlags(cmd, &cfg.Broker, &cfg.Delivery)
	return bindBenchmark(cmd, f, &cfg, bench.Move)
}

func newBenchMix() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "mix",
		Short: "Measure everything at once: orders, sales, visits, clicks, tags, links and stock",
		Long: `Events arrive as encoded records on a fixed schedule and pass through the whole
topology. Every 25 events comprise 5 orders (1 anonymous), 3 sales (1 anonymous), 6
clicks, 5 beacon pings, 2 tag reads, 2 stock events, 1 consent and 1 identity link.
Within these events, a new visitor browses, links their device and enters a store a
second later.

Latency runs from an event's scheduled time until a majority has its result: the
decision for an order, or the alert for a cart or a visit. There is no broker. The
exit code is 1 if stock is oversold or a decision is lost or duplicated.`,
		Example: "  anabranch bench mix --nodes 3 --durability memory --rate 5000 --duration 30s -o json",
	}
	var cfg bench.Config
	f := addBenchFlags(cmd, &cfg, 1)
	f.addLoadFlags(cmd, 2000, "events")
	return bindBenchmark(cmd, f, &cfg, bench.Mix)
}

func newBenchCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "customers",
		Short: "Measure with more customers than fit in memory",
		Long: `Customers log in, each with three or four new identifiers. Next, a few regulars click
repeatedly. Then random customers click, so their rows must be read from disk. The load
is closed-loop, at the machine's maximum rate. There is no broker. At the end 1,000
customers are queried; the exit code is 1 if an identifier or a click is missing.`,
		Example: "  anabranch bench customers --customers 3000000 --hot-memory-mib 512 --durability memory -o json",
	}
	var cfg bench.CustomersConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	cmd.Flags().IntVar(&cfg.Customers, "customers", 300_000, "number of customers, with ten identifiers per three customers")
	cmd.Flags().IntVar(&cfg.Regulars, "regulars", 0, "number of regulars; by default one in a hundred")
	cmd.Flags().IntVar(&cfg.Clicks, "clicks", 200_000, "clicks by regulars, and as many by random customers")
	addHotMemoryFlag(cmd, &cfg.Config, 512)
	return bindBenchmark(cmd, f, &cfg, bench.Customers)
}

func addHotMemoryFlag(cmd *cobra.Command, cfg *bench.Config, mib int64) {
	memory := cmd.Flags().Int64("hot-memory-mib", mib, "state cache per node, in MiB")
	cmd.PreRun = func(*cobra.Command, []string) { cfg.HotMemory = *memory << 20 }
}

func newBenchRFID() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rfid",
		Short: "Measure RFID read throughput from a preloaded topic, and memory use",
		Long: `Each store has up to 50,000 tags, and each reader covers 1,000 tags with four antennas.
Every tag is read in every epoch (one second), with 100 reads per record. The topic is
filled first. An 'anabranch serve' process is then timed from its start until it has
applied all reads. The first epoch, in which all tags are new, is also reported
separately. The exit code is 1 if a read is lost or a tag is in the wrong zone.`,
		Example: `  anabranch bench rfid --tags 100000 --epochs 60 --repeats 1 -o json
  anabranch bench rfid --tags 10000000 --epochs 3 --kafka localhost:9092 --kafka-pid 4711 -o json`,
	}
	var cfg bench.RFIDConfig
	f := addBenchFlags(cmd, &cfg.Config, 1)
	cmd.Flags().IntVar(&cfg.Tags, "tags", 100_000, "total tags in all stores")
	cmd.Flags().IntVar(&cfg.TagsPerSKU, "tags-per-sku", 50, "tags per SKU and store")
	cmd.Flags().IntVar(&cfg.Epochs, "epochs", 30, "seconds of reads to simulate")
	cmd.Flags().IntVar(&cfg.Repeats, "repeats", 1, "reads per tag, antenna and epoch; 1 means no duplicate reads")
	cmd.Flags().BoolVar(&cfg.Scattered, "scattered", false, "the worst case: random serial numbers, and all antennas mixed in each record")
	cmd.Flags().StringVar(&cfg.Format, "format", "plain", "plain, zebra, impinj, or arrays of tag.read")
	memory := cmd.Flags().Int64("hot-memory-mib", 1792,
		"state cache in MiB; the node's total memory target is twice this value plus 512")
	addBrokerFlags(cmd, &cfg.Broker, &cfg.Delivery)
	cmd.Flags().IntVar(&cfg.BrokerPID, "kafka-pid", 0, "process id of the --kafka broker, to report its CPU time")
	cmd.PreRun = func(*cobra.Command, []string) { cfg.HotMemory = *memory << 20 }
	return bindBenchmark(cmd, f, &cfg, bench.RFID)
}

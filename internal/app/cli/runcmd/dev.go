package runcmd

import (
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/config"
)

type devFlags struct {
	clock, data, kafka, durability, http string
	delivery, onGap, hotMemory, archive  string
	hotBytes                             int64 // of each node: hotMemory, or the default
	noSample, quiet, audit               bool
	nodes, groups, kafkaPort             int
	exactPort                            bool // --kafka-port was given
	compression                          kafka.Compression
	recipientTypes                       []string
	registry                             registry.Config
}

// NewDev returns the command that runs a whole system in one process. sample may be nil. invocation
// is what starts this program in a shell, for the commands that dev suggests.
func NewDev(b nodeconfig.Blueprint, sample *Sample, invocation string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a whole system in one process",
		Long: `Runs an embedded Kafka broker (or uses a real one), one or more nodes and the HTTP API.
The nodes work as in production: replicated log, state on disk, Kafka transactions.
Decisions and dead letters are printed as they are read back from their topics.

With --nodes 3, three nodes run Raft over loopback ports, each with its own directory
and HTTP address; 'anabranch cluster transfer' moves leadership.

Ctrl-C shuts down gracefully. With --data, the state survives restarts. Without --data,
the state is stored in a temporary directory that is deleted on exit.

With --data and --archive you can try a point-in-time restore: see
docs/operate/backup.md.`,
		Example: `  anabranch dev
  anabranch dev --nodes 3
  anabranch dev --data ./anabranch-data --durability memory
  anabranch dev --data ./anabranch-data --archive
  anabranch dev --kafka localhost:9092`,
	}
	var f devFlags
	cmd.Args = f.checkArguments
	f.addArchiveFlag(cmd)
	cmd.Flags().IntVar(&f.nodes, "nodes", 1, "nodes of the cluster: 1, 3 or 5; fixed when the data directory is created")
	cmd.Flags().IntVar(&f.groups, "groups", 1, "Raft groups; fixed when the data directory is created")
	cmd.Flags().StringVar(&f.clock, "clock", node.ClockWall,
		"wall (real time) or replay (follows event timestamps); fixed when the data directory is created")
	cmd.Flags().StringVar(&f.data, "data", "", "persistent data directory")
	cmd.Flags().StringVar(&f.kafka, "kafka", "", "HOST:PORT of a Kafka to use instead of the embedded broker")
	cmd.Flags().IntVar(&f.kafkaPort, "kafka-port", embedded.DefaultPort,
		"port of the embedded broker, 0 for any; if the default is in use, the next free port")
	cmd.Flags().Var(&f.compression, "kafka-compression", "compression of produced records: none, gzip, snappy, lz4 or zstd")
	cmd.Flags().StringSliceVar(&f.registry.URLs, "schema-registry", nil, "`URL` of a schema registry, for topics in Avro, Protobuf or JSON Schema")
	cmd.Flags().StringSliceVar(&f.recipientTypes, "recipient-types", nil,
		"identifier `types`, such as email, whose values appear in that person's Kafka records and card")
	cmd.Flags().StringVar(&f.durability, "durability", node.DurabilityDisk,
		"disk: fsync the log before acknowledging; memory: fsync within 10 ms")
	cmd.Flags().StringVar(&f.delivery, "delivery", node.ExactlyOnce,
		"exactly_once (Kafka transactions) or at_least_once (consumers deduplicate by id)")
	cmd.Flags().StringVar(&f.onGap, "on-gap", node.GapStop, "if input records were deleted before they were read: stop that input, or skip and record the gap")
	cmd.Flags().StringVar(&f.http, "http", "127.0.0.1:8470", "address of the HTTP API; the next free port if it is taken")
	cmd.Flags().StringVar(&f.hotMemory, "hot-memory", "",
		"state cache per node, such as 512MiB (default 64MiB; with --clock replay up to 2GiB, depending on free memory)")
	if sample != nil {
		cmd.Long += "\n\nA " + sample.Name + " produces events, and the API serves a web console."
		cmd.Flags().BoolVar(&f.noSample, "no-sample", false, "do not run the "+sample.Name)
	}
	if sample != nil && sample.AddFlags != nil {
		sample.AddFlags(cmd)
	}
	cmd.Flags().BoolVar(&f.audit, "audit", false, "log reads of personal data to the topic "+devAuditTopic)
	cmd.Flags().BoolVar(&f.quiet, "quiet", false, "print only the first decision")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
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
			return ui.Usagef("--nodes is %d; it must be 1, 3 or 5", f.nodes)
		}
		if f.groups < 1 || f.groups > 64 {
			return ui.Usagef("--groups is %d; it must be from 1 to 64", f.groups)
		}
		if f.kafkaPort < 0 || f.kafkaPort > 65535 {
			return ui.Usagef("--kafka-port %d is not a port", f.kafkaPort)
		}
		if len(f.registry.URLs) > 0 && f.registry.Validate() != nil {
			return ui.Usagef("--schema-registry: want http://HOST:PORT or https://HOST:PORT, without user or password")
		}
		for _, typ := range f.recipientTypes {
			if err := config.CheckIdentifierType(typ); err != nil {
				return ui.Usagef("--recipient-types: %v", err)
			}
		}
		if err := f.resolveArchive(args); err != nil {
			return err
		}
		if f.hotBytes, err = f.chooseHotMemory(assembly.SpareMemory()); err != nil {
			return err
		}
		// A script may have built --kafka from a variable of this name.
		_, inherited := os.LookupEnv(ui.EnvName("kafka-port"))
		f.exactPort = cmd.Flags().Changed("kafka-port")
		if f.exactPort && f.kafka != "" && !inherited {
			return ui.Usagef("--kafka-port is for the embedded broker, which --kafka replaces")
		}
		lines := newLineLog(cmd.ErrOrStderr())
		d := &devSystem{
			blueprint: b, sample: sample, invocation: invocation, flags: &f,
			out: cmd.OutOrStdout(), lines: lines, log: slog.New(lines),
		}
		return d.openAndRun(cmd.Context())
	}
	return cmd
}

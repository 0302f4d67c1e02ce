package runcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
)

// NewKafka returns the command that runs the embedded broker without nodes, for trying out serve.
func NewKafka(buildPlan func() (*topology.Plan, error)) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "kafka",
		Short: "Run the embedded Kafka broker alone",
		Long: `Runs one development broker on 127.0.0.1, with the topology's topics. If the port is in
use, the broker uses and prints the next free port. The broker has no replication, and
its performance is not representative of Apache Kafka.`,
		Example: "  anabranch kafka --data ./kafka-data --port 9092",
		Args:    cobra.NoArgs,
	}
	cfg := embedded.Config{}
	cmd.Flags().StringVar(&cfg.DataDir, "data", "", "directory to keep the records in; by default they stay in memory")
	cmd.Flags().IntVar(&cfg.Port, "port", embedded.DefaultPort, "port to listen on")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		plan, err := buildPlan()
		if err != nil {
			return err
		}
		cfg.Topics = assembly.BrokerTopics(plan)
		broker, err := embedded.Start(cfg)
		if err != nil {
			return err
		}
		taken := ""
		if broker.PortTaken() {
			taken = fmt.Sprintf(" (port %d is taken)", cfg.Port)
		}
		where := "in memory"
		if cfg.DataDir != "" {
			where = "data in " + cfg.DataDir
		}
		cmd.Printf("Kafka on %s%s, %s; Ctrl-C ends it\n", broker.Addr(), taken, where)
		select {
		case <-cmd.Context().Done():
		case <-broker.Failed():
		}
		return broker.Close()
	}
	return cmd
}

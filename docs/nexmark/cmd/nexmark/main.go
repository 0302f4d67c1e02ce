// Command nexmark runs NEXMark's queries: all, or those in $QUERIES, such as "q5,q7". Beside the
// commands of every program it has generate, which writes events to Kafka as time passes.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/docs/nexmark"
	"anabranch.dev/engine/program"
	"anabranch.dev/topology"
)

func main() {
	if len(os.Args) < 2 || os.Args[1] != "generate" {
		program.Main(program.Config{Name: "nexmark", Plan: buildPlan})
	} else if err := produceEvents(os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "nexmark generate:", err)
		os.Exit(1)
	}
}

func buildPlan() (*topology.Plan, error) {
	return nexmark.Plan(strings.Split(cmp.Or(os.Getenv("QUERIES"), strings.Join(nexmark.Queries, ",")), ",")...)
}

func produceEvents(args []string) error {
	flags := flag.NewFlagSet("nexmark generate", flag.ExitOnError)
	broker := flags.String("kafka", "127.0.0.1:9092", "a broker's address")
	seed := flags.Uint64("seed", 1, "of the random choices")
	rate := flags.Int64("rate", 1000, "events per second")
	events := flags.Int64("events", 30_000, "how many to write")
	if flags.Parse(args) != nil || flags.NArg() > 0 || min(*rate, *events) < 1 {
		return errors.New("takes only flags, and a positive --rate and --events")
	}
	producer, err := kafka.NewProducer(kafka.Config{Brokers: []string{*broker}})
	if err != nil {
		return err
	}
	defer producer.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(*events / *rate + 30)*time.Second)
	defer cancel()
	for e := range nexmark.Generate(*seed, time.Now(), *rate, *events) {
		time.Sleep(time.Until(e.Time))
		if err = producer.Produce(ctx, connectors.OutRecord{Topic: "nexmark.events", Value: e.JSON}, kafka.AnyPartition); err != nil {
			break
		}
	}
	if err = cmp.Or(err, producer.Flush(ctx)); err != nil {
		return fmt.Errorf("write to %s: %w", *broker, err)
	}
	return nil
}

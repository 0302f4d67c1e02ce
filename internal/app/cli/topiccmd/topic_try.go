package topiccmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
)

type topicTryFlags struct {
	file, topic, records, config, start string
	brokers, registries                 []string
	limit                               int
}

func newTopicTry(b nodeconfig.Blueprint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "try",
		Short: "Dry-run a topic's mapping on example records",
		Long: `Validates the mappings in a file and applies them to records from Kafka or --records.
For each record, the command prints the resulting events, or why the record would be
ignored or dead-lettered. It needs no running node and commits no offsets. Pseudonyms
use a dummy key. The exit code is 3 if there would be a dead letter. See
docs/reference/mappings.md.`,
		Example: `  anabranch topic try -f topics.yaml --config anabranch.yaml
  anabranch topic try -f topics.yaml --records records.jsonl`,
		Args: cobra.NoArgs,
	}
	var f topicTryFlags
	cmd.Flags().StringVarP(&f.file, "file", "f", "", "the topics, in YAML or JSON; - for standard input (required)")
	cmd.Flags().StringVar(&f.topic, "topic", "", "try only this topic of the file")
	cmd.Flags().StringVar(&f.config, "config", "", "configuration file of a node, for its Kafka and its schema registry")
	cmd.Flags().StringSliceVar(&f.brokers, "kafka", nil, "`HOST:PORT` of a Kafka to read from")
	cmd.Flags().StringSliceVar(&f.registries, "schema-registry", nil, "`URL` of a schema registry")
	cmd.Flags().StringVar(&f.records, "records", "", "read this file instead of Kafka: values in JSON, or what kcat -J prints; - for standard input")
	cmd.Flags().StringVar(&f.start, "start", "", "earliest, latest for the newest records, a time or an offset; by default the file's start")
	cmd.Flags().IntVar(&f.limit, "limit", 10, "records to read from each topic in Kafka")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		tried, err := f.tryTopics(cmd, b)
		if err != nil {
			return err
		}
		err = out.PrintValue(map[string]any{"topics": tried}, func(w *ui.Page) { printTried(tried, w) })
		if err == nil && slices.ContainsFunc(tried, func(t *assembly.Trial) bool { return t.DeadLetters > 0 }) {
			return ui.Findingsf("some records would become dead letters")
		}
		return err
	}
	return cmd
}

func (f *topicTryFlags) tryTopics(cmd *cobra.Command, b nodeconfig.Blueprint) ([]*assembly.Trial, error) {
	topics, err := readTopicFile(cmd.InOrStdin(), f.file)
	topics = slices.DeleteFunc(topics, func(t connectors.Topic) bool { return f.topic != "" && t.Name != f.topic })
	switch {
	case err != nil:
		return nil, err
	case len(topics) == 0:
		return nil, ui.Usagef("--topic: %s has no topic %s", f.file, f.topic)
	case len(topics) > 1 && f.records != "":
		return nil, ui.Usagef("%s has several topics: use --topic to specify which topic the records are from", f.file)
	case f.limit < 1:
		return nil, ui.Usagef("--limit must be at least 1")
	case f.file == "-" && f.records == "-":
		return nil, ui.Usagef("only one of -f and --records can be standard input")
	}
	cfg, err := f.loadConfig(b)
	if err != nil {
		return nil, err
	}
	tried := make([]*assembly.Trial, len(topics))
	for i, t := range topics {
		if tried[i], err = f.tryTopic(cmd, cfg, t); err != nil {
			return nil, fmt.Errorf("topic %s: %w", t.Name, err)
		}
	}
	return tried, nil
}

func (f *topicTryFlags) loadConfig(b nodeconfig.Blueprint) (cfg assembly.Config, err error) {
	if f.config != "" {
		loaded, err := nodeconfig.Load(b, f.config)
		if err != nil {
			return cfg, err
		}
		cfg = assembly.Config{
			Kafka: loaded.KafkaConfig(nil), Registry: loaded.RegistryConfig(),
			Clock: loaded.Settings.Cluster.Clock, MaxRecord: int(loaded.Settings.Limits.Record),
		}
	}
	if len(f.brokers) > 0 {
		cfg.Kafka.Brokers = f.brokers
	}
	if len(f.registries) > 0 {
		cfg.Registry = &registry.Config{URLs: f.registries}
	}
	plan, err := b.Plan()
	if err == nil {
		b.Complete(&cfg, plan)
	}
	return cfg, err
}

func (f *topicTryFlags) tryTopic(cmd *cobra.Command, cfg assembly.Config, t connectors.Topic) (*assembly.Trial, error) {
	if !slices.ContainsFunc(cfg.Plan.Topics, func(own topology.Topic) bool { return own.Input && own.Alias == t.Input }) {
		return nil, fmt.Errorf("input: there is no input %q; see 'anabranch topology show'", t.Input)
	}
	start, err := connectors.ParseStart(cmp.Or(f.start, t.Start))
	if err != nil {
		return nil, fmt.Errorf("start: %w", err)
	}
	tried, err := assembly.NewTrial(cfg, t)
	var samples []sampleRecord
	switch {
	case err != nil:
	case f.records != "":
		samples, err = readSampleFile(cmd.InOrStdin(), f.records)
	case len(cfg.Kafka.Brokers) > 0:
		samples, err = fetchSamples(cmd.Context(), cfg.Kafka, t.Name, start, f.limit)
	default:
		err = ui.Usagef("no source of records: specify --config, --kafka or --records")
	}
	for i := 0; i < len(samples) && err == nil; i++ {
		err = tried.AddRecord(cmd.Context(), samples[i].place, &samples[i].RawRecord)
	}
	return tried, err
}

func printTried(topics []*assembly.Trial, w *ui.Page) {
	for _, t := range topics {
		for _, r := range t.Results {
			text := r.Outcome + ": " + r.Detail
			switch r.Outcome {
			case "event":
				text = string(r.Event)
			case "dead_letter":
				text = "dead letter " + r.Code + ": " + r.Detail
			}
			w.Printf("%s: %s\n", r.Record, text)
		}
		w.Printf("%s: %s: %s, %d ignored, %s\n", t.Topic, ui.Plural(t.Records, "record"), ui.Plural(t.Events, "event"), t.Ignored, ui.Plural(t.DeadLetters, "dead letter"))
		if len(t.EmptyPaths) > 0 {
			w.Println("no record had a value at", strings.Join(t.EmptyPaths, ", "))
		}
		if len(t.Unknown) > 0 {
			w.Println("unknown fields were dropped:", strings.Join(t.Unknown, ", "))
		}
	}
}

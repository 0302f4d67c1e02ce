package topiccmd

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
)

// NewTopic groups the commands for further input topics.
func NewTopic(b nodeconfig.Blueprint) *cobra.Command {
	return ui.NewGroup("topic", "Consume additional Kafka topics, and map their records to events",
		"  anabranch topic apply -f topics.yaml",
		newTopicTry(b), newTopicApply(), newTopicList(), newTopicGet(), newTopicRemove())
}

func newTopicApply() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "apply",
		Short: "Add topics to the running cluster, or replace their mappings",
		Long: `The file has one YAML document per topic, with the keys topic, input, start and mapping.
Documents are applied in order, stopping at the first rejection. The cluster stores the
settings for all nodes. The command is idempotent, and does not change topics that are
not in the file. See docs/guides/existing-topics.md.`,
		Example: "  anabranch topic apply -f topics.yaml",
		Args:    cobra.NoArgs,
	}
	file := cmd.Flags().StringP("file", "f", "", "the topics, in YAML or JSON; - for standard input (required)")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		topics, err := readTopicFile(cmd.InOrStdin(), *file)
		if err != nil {
			return err
		}
		var applied clusterapi.TopicsBody
		for i, t := range topics {
			settings := clusterapi.TopicSettings{Input: t.Input, Start: t.Start, Mapping: json.RawMessage(t.Mapping)}
			stored, _, err := api.Call[clusterapi.TopicBody](cmd.Context(), c, api.Put(settings, "topics", t.Name))
			if err != nil {
				return fmt.Errorf("%s: stopped at topic %s, after applying %d of %s: %w",
					*file, t.Name, i, ui.Plural(len(topics), "topic"), err)
			}
			applied.Topics = append(applied.Topics, stored)
		}
		return out.PrintValue(applied, func(w *ui.Page) { printTopics(&applied, w) })
	})
}

func printTopics(list *clusterapi.TopicsBody, w *ui.Page) {
	if len(list.Topics) == 0 {
		w.Println("only the topics in the nodes' configuration files are read, without mappings")
		return
	}
	table := ui.NewTable("TOPIC", "INPUT", "START", "MAPPING")
	for _, t := range list.Topics {
		mapping := "none"
		if len(t.Mapping) > 0 {
			mapping = fmt.Sprint("version ", t.Version)
		}
		table.AddRow(t.Topic, t.Input, t.Start, mapping)
	}
	w.PrintTable(table)
}

func newTopicList() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the topics configured with 'topic apply'",
		Example: "  anabranch topic list", Args: cobra.NoArgs}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		return api.CallAndPrint(cmd.Context(), c, out, api.Get(nil, "topics"), printTopics)
	})
}

func newTopicGet() *cobra.Command {
	cmd := &cobra.Command{Use: "get TOPIC", Short: "Show a topic with its mapping, as a file to apply", Example: "  anabranch topic get erp.changes", Args: cobra.ExactArgs(1)}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		list, _, err := api.Call[clusterapi.TopicsBody](cmd.Context(), c, api.Get(nil, "topics"))
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list.Topics, func(t clusterapi.TopicBody) bool { return t.Topic == args[0] })
		if i < 0 {
			return fmt.Errorf("topic %s was not configured with 'topic apply'; see 'anabranch topic list'", args[0])
		}
		doc, err := json.Marshal(list.Topics[i])
		if err != nil {
			return err
		}
		return out.PrintDocument(doc, func(w *ui.Page) { w.PrintYAML(doc) })
	})
}

func newTopicRemove() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove TOPIC",
		Short: "Stop reading a topic that was added",
		Long: `The cluster keeps the topic's offsets. If you apply the topic again, reading resumes at
those offsets, or at the new start position if that is later. A topic in the nodes'
configuration files only loses its mapping. Nothing is deleted in Kafka.`,
		Example: "  anabranch topic remove erp.changes",
		Args:    cobra.ExactArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		return api.CallAndPrint(cmd.Context(), c, out, api.Delete("topics", args[0]), func(done *struct{ Removed string }, w *ui.Page) {
			w.Printf("topic %s is removed\n", done.Removed)
		})
	})
}

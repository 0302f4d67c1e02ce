package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

const republishPoll = 250 * time.Millisecond

func newClusterRepublish() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "republish [TOPIC...]",
		Short: "Make state topics equal to the state again",
		Long: `Publishes every current record of the given state topics again, and deletes the keys that no
longer exist. Without topics, it republishes all state topics that are switched on. The
command waits for the end. If you interrupt it, the cluster continues.

The cluster republishes by itself after a restore or a Kafka failover, and when a topic is
enabled or recreated. See docs/reference/topics/state-topics.md.`,
		Example: `  anabranch cluster republish
  anabranch cluster republish --status`,
	}
	onlyShow := cmd.Flags().Bool("status", false, "only show the progress, and start nothing")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, topics []string) error {
		request := api.Post(clusterapi.RepublishRequestBody{Topics: topics}, "cluster", "republish")
		if *onlyShow && len(topics) > 0 {
			return errors.New("--status shows all state topics; omit the topic names")
		}
		if *onlyShow {
			request = api.Get(nil, "cluster", "republish")
		}
		progress, _, err := api.Call[clusterapi.StateTopicsBody](cmd.Context(), c, request)
		if err == nil && !*onlyShow {
			progress, err = awaitRepublish(cmd.Context(), c, progress, topics)
		}
		if err != nil {
			return err
		}
		return out.PrintValue(progress, func(w *ui.Page) { printStateTopics(w, progress.Topics) })
	})
}

// awaitRepublish waits for some topics, or for all.
func awaitRepublish(
	ctx context.Context, c *api.Client, progress clusterapi.StateTopicsBody, topics []string,
) (clusterapi.StateTopicsBody, error) {
	for {
		isRunning := false
		for _, t := range progress.Topics {
			switch {
			case !t.IsOn || t.Finished == t.Shards, len(topics) > 0 && !slices.Contains(topics, t.Topic):
			case t.Problem != "":
				return progress, errors.New(t.Problem)
			default:
				isRunning = true
			}
		}
		if !isRunning {
			return progress, nil
		}
		if !wait.Sleep(ctx, republishPoll) {
			return progress, fmt.Errorf("the cluster continues to republish; see --status: %w", ctx.Err())
		}
		switch next, _, err := api.Call[clusterapi.StateTopicsBody](ctx, c, api.Get(nil, "cluster", "republish")); {
		case err == nil:
			progress = next
		case !api.IsTemporary(err):
			return progress, fmt.Errorf("the republish has started, but its progress can't be read: %w", err)
		}
	}
}

func printStateTopics(w *ui.Page, topics []clusterapi.StateTopicBody) {
	table := ui.NewTable("TOPIC", "STATE")
	for _, t := range topics {
		table.AddRow(t.Topic, describeStateTopic(t))
	}
	w.PrintTable(table)
}

func describeStateTopic(t clusterapi.StateTopicBody) string {
	switch {
	case !t.IsOn:
		return "switched off"
	case t.Problem != "":
		return "waiting: " + t.Problem
	case t.Walked < t.Shards:
		return fmt.Sprintf("publishing records: %d of %d shards done", t.Walked, t.Shards)
	case t.Finished < t.Shards:
		return "deleting stale keys"
	}
	return "up to date"
}

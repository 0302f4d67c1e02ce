package clustercmd

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/lib/wait"
)

func newClusterPause() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "pause",
		Short: "Stop processing and flush output to Kafka, before a final snapshot",
		Long: `The cluster stops consuming from Kafka, rejects API events and suspends its timers. The
command returns once in-flight work is finished and all output is in Kafka. A snapshot
saved during the pause contains every decision, so restoring it repeats no decision.
Producers can keep writing to Kafka, and queries still work.

The pause survives restarts, until you use --undo. A restored cluster is not paused.`,
		Example: `  anabranch cluster pause
  anabranch cluster pause --undo`,
		Args: cobra.NoArgs,
	}
	undo := cmd.Flags().Bool("undo", false, "resume processing")
	wait := cmd.Flags().Duration("wait", 2*time.Minute, "timeout for in-flight work to finish")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		answer, err := pauseCluster(cmd.Context(), c, *undo, time.Now().Add(*wait))
		if err != nil {
			return err
		}
		return out.PrintValue(answer, func(w *ui.Page) {
			if *undo {
				w.Println("the cluster has resumed processing")
			} else {
				w.Println("the cluster is paused and drained: it decides nothing more, and Kafka has all its records")
			}
		})
	})
}

// pauseCluster repeats its request until the cluster is at rest, also through elections and moves.
func pauseCluster(ctx context.Context, c *api.Client, undo bool, deadline time.Time) (*clusterapi.PauseAnswerBody, error) {
	var watch settled.Watch
	for {
		answer, _, err := api.Call[clusterapi.PauseAnswerBody](ctx, c, api.Post(map[string]any{"undo": undo}, "cluster", "pause"))
		if err == nil {
			var groups []settled.Group
			var records, messages int
			for _, g := range answer.Groups {
				groups = append(groups, settled.Group{Group: g.Group, Applied: g.Applied, OutboxRecords: g.OutboxRecords, LaneMessages: g.LaneMessages})
				records, messages = records+g.OutboxRecords, messages+g.LaneMessages
			}
			if undo || watch.AddSample(true, len(groups), groups) {
				return &answer, nil
			}
			err = fmt.Errorf("%s for Kafka and %s between groups are still undelivered",
				ui.Plural(records, "record"), ui.Plural(messages, "message"))
		} else if !api.HasStatus(err, http.StatusServiceUnavailable, http.StatusGatewayTimeout) {
			return nil, fmt.Errorf("%w; 'cluster status' shows whether some groups are paused", err)
		}
		if time.Now().After(deadline) || !wait.Sleep(ctx, 100*time.Millisecond) {
			return nil, fmt.Errorf("the command did not complete, and some groups may be paused: %w; "+
				"check 'cluster status', then retry, or resume with --undo", err)
		}
	}
}

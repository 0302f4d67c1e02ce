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
		Short: "Stop deciding and deliver what was decided, before a last snapshot",
		Long: `The groups stop reading Kafka, refuse events from the API and hold their timers. The
command returns once they have finished what they began and Kafka has all records. A
snapshot that is saved then holds every decision of the cluster, so a cluster that is
restored from it decides nothing twice. Producers may go on writing to Kafka, and
queries are still answered.

The pause outlasts restarts, until --undo. A restored cluster is not paused.`,
		Example: `  anabranch cluster pause
  anabranch cluster pause --undo`,
		Args: cobra.NoArgs,
	}
	undo := cmd.Flags().Bool("undo", false, "go on deciding, from where the pause began")
	wait := cmd.Flags().Duration("wait", 2*time.Minute, "how long to wait for the cluster to come to rest")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		answer, err := pauseCluster(cmd.Context(), c, *undo, time.Now().Add(*wait))
		if err != nil {
			return err
		}
		return out.PrintValue(answer, func(w *ui.Page) {
			if *undo {
				w.Println("the cluster decides again")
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
			err = fmt.Errorf("%s for Kafka and %s between groups are left", ui.Plural(records, "record"), ui.Plural(messages, "message"))
		} else if !api.HasStatus(err, http.StatusServiceUnavailable, http.StatusGatewayTimeout) {
			return nil, fmt.Errorf("%w; 'cluster status' shows whether some groups are paused", err)
		}
		if time.Now().After(deadline) || !wait.Sleep(ctx, 100*time.Millisecond) {
			return nil, fmt.Errorf("not done, and some groups may be paused: %w; see 'cluster status', then run this again or with --undo", err)
		}
	}
}

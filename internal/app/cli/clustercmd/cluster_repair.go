package clustercmd

import (
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// The commands in this file release a group that has stopped and needs a person's
// decision. Each sends one request; the leaders do the work.

func newClusterSkip() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "skip",
		Short: "Skip the message that halts a group",
		Long: `A group halts when a message violates an invariant. 'cluster status' shows the log entry
and message to skip. Every replica skips only that message, which becomes a dead letter
with the reason "skipped" and can be redriven.`,
		Example: "  anabranch cluster skip --group 0 --entry 4711 --message 3",
		Args:    cobra.NoArgs,
	}
	var body struct {
		Group   int    `json:"group"`
		Index   uint64 `json:"index"`
		Message uint64 `json:"message"`
	}
	cmd.Flags().IntVar(&body.Group, "group", 0, "group that is halted")
	cmd.Flags().Uint64Var(&body.Index, "entry", 0, "index of the log entry (required)")
	cmd.Flags().Uint64Var(&body.Message, "message", 0, "message number within the log entry, from 0")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		if body.Index == 0 {
			return ui.Usagef("--entry is missing; 'anabranch cluster status' shows the log entry at which the group halted")
		}
		answer, err := c.Send(cmd.Context(), api.Post(body, "cluster", "skip"))
		if err != nil {
			return err
		}
		return out.PrintDocument(answer, func(w *ui.Page) {
			w.Printf("group %d: message %d of entry %d skipped\n", body.Group, body.Message, body.Index)
		})
	})
}

func newClusterRepairProgress() *cobra.Command {
	return newRepairCommand(&cobra.Command{
		Use:   "repair-progress",
		Short: "Resume delivery after the progress topic was deleted or truncated",
		Long: `Each leader recreates the progress topic if needed, reads the end of the output topics
to see which pending records are already there, and delivers the rest. Groups whose
progress is intact are not changed.`,
	}, func(done *struct{ Repaired []int }, w *ui.Page) {
		if len(done.Repaired) == 0 {
			w.Println("nothing to repair: the delivery progress of all groups is intact")
		}
		for _, g := range done.Repaired {
			w.Printf("group %d: the progress record was reset, and delivery has resumed\n", g)
		}
	})
}

func newClusterAcceptClock() *cobra.Command {
	type change struct {
		Group    int
		From, To time.Time
	}
	return newRepairCommand(&cobra.Command{
		Use:   "accept-clock",
		Short: "Confirm the leaders' wall clocks and set log time to them",
		Long: `Log time is the cluster's own clock. First check the time in 'cluster status'. If log
time moves forward, all timers due in between fire immediately, which cannot be undone.
If log time moves back, current events are accepted again. Events that were rejected
meanwhile are dead letters and can be redriven.`,
	}, func(done *struct{ Groups []change }, w *ui.Page) {
		for _, c := range done.Groups {
			w.Printf("group %d: log time is %s, before it was %s\n", c.Group, c.To.Format(time.RFC3339), c.From.Format(time.RFC3339))
		}
	})
}

// newRepairCommand completes a command that posts an empty body to /v1/cluster/NAME.
func newRepairCommand[A any](cmd *cobra.Command, render func(*A, *ui.Page)) *cobra.Command {
	cmd.Args, cmd.Example = cobra.NoArgs, "  anabranch cluster "+cmd.Name()+" --addr 10.0.0.1:8470"
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		return api.CallAndPrint(cmd.Context(), c, out, api.Post(nil, "cluster", cmd.Name()), render)
	})
}

package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
)

func newClusterRepairProgress() *cobra.Command {
	return postCommand(&cobra.Command{
		Use:   "repair-progress",
		Short: "Go on delivering after the progress topic was deleted or shortened",
		Long: `Each leader makes the progress topic again if need be, reads the end of the output
topics to learn which waiting records are there already, and delivers the rest. It
changes nothing where the progress is sound.`,
	}, func(done struct{ Repaired []int }) (text string) {
		if len(done.Repaired) == 0 {
			return "the progress of all groups is sound\n"
		}
		for _, g := range done.Repaired {
			text += fmt.Sprintf("group %d: progress is begun anew, delivery goes on\n", g)
		}
		return text
	})
}

func newClusterAcceptClock() *cobra.Command {
	type change struct {
		Group    int
		From, To time.Time
	}
	return postCommand(&cobra.Command{
		Use:   "accept-clock",
		Short: "Say that the leaders' wall clocks are right, and have log time follow them",
		Long: `Look at the time that 'cluster status' shows first. Forward, everything that was due
in between happens at once and can't be undone. Back, events of today are taken again;
those that were refused meanwhile are dead letters, and can be redriven.`,
	}, func(done struct{ Groups []change }) (text string) {
		for _, c := range done.Groups {
			text += fmt.Sprintf("group %d: log time is %s, before it was %s\n", c.Group, c.To.Format(time.RFC3339), c.From.Format(time.RFC3339))
		}
		return text
	})
}

// postCommand completes a command that posts nothing to the cluster's route of its own name.
func postCommand[A any](cmd *cobra.Command, describe func(A) string) *cobra.Command {
	cmd.Args, cmd.Example = cobra.NoArgs, "  anabranch cluster "+cmd.Name()+" --addr 10.0.0.1:8470"
	c, out := addClient(cmd), addOutput(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		answer, err := c.post(cmd.Context(), nil, nil, "v1", "cluster", cmd.Name())
		if err != nil {
			return err
		}
		done, err := decode[A](c, answer)
		if err != nil {
			return err
		}
		return out.show(cmd.OutOrStdout(), answer, func(w io.Writer) error {
			_, err := io.WriteString(w, describe(done))
			return err
		})
	}
	return cmd
}

package eventcmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

var dismissal = letterAction{path: "dismiss", done: "dismissed", onEarlierRelease: "upgrade the cluster first"}

func newDeadLettersDismiss() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dismiss ID…",
		Short: "Delete dead letters without retrying them",
		Long: `Deletes each dead letter without applying its event. This cannot be undone. The exit code
is 1 if any dead letter could not be dismissed.`,
		Example: "  anabranch dead-letters dismiss ID",
		Args:    cobra.MinimumNArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		type result struct {
			ID      string `json:"id"`
			Outcome string `json:"outcome"`
			Code    string `json:"code,omitempty"`
			Detail  string `json:"detail,omitempty"`
		}
		var results []result
		var failure error // the results before it are still printed
		refused := 0
		for _, id := range args {
			r, _, err := api.Call[result](cmd.Context(), c, api.Post(nil, "dead-letters", id, dismissal.path))
			if failure = err; err != nil {
				break
			}
			r.ID = id
			results = append(results, r)
			if !isSettled(r.Outcome) {
				refused++
			}
		}
		if failure == nil && refused > 0 {
			failure = fmt.Errorf("%d of %s could not be dismissed", refused, ui.Plural(len(args), "dead letter"))
		}
		if len(results) == 0 {
			return failure
		}
		return errors.Join(failure, out.PrintValue(results, func(w *ui.Page) {
			t := ui.NewTable("ID", "OUTCOME", "CODE", "DETAIL")
			for _, r := range results {
				t.AddRow(r.ID, r.Outcome, r.Code, r.Detail)
			}
			w.PrintTable(t)
		}))
	})
}

func newDeadLettersDismissAll() *cobra.Command {
	return dismissal.newBulkCommand(&cobra.Command{
		Use:   "dismiss-all CODE",
		Short: "Delete all dead letters with a given code without retrying them",
		Long: `Deletes each existing dead letter with this code, oldest first, and counts the outcomes.
This cannot be undone. Dead letters that arrive meanwhile are kept. The exit code is 1 if
any dead letter could not be dismissed. Ctrl-C stops the command.`,
		Example: "  anabranch dead-letters dismiss-all contact_not_transferred",
		Args:    cobra.ExactArgs(1),
	})
}

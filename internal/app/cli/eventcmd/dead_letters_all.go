package eventcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// letterAction is what a command does to dead letters.
type letterAction struct {
	path             string // the endpoint's last segment
	done             string // completes "could not be"
	onEarlierRelease string // advice if the node lacks the bulk endpoint
}

var redrive = letterAction{path: "redrive", done: "applied",
	onEarlierRelease: "pass the ids to 'anabranch dead-letters redrive' instead"}

func newDeadLettersRedriveAll() *cobra.Command {
	return redrive.newBulkCommand(&cobra.Command{
		Use:   "redrive-all CODE",
		Short: "Retry all dead letters with a given code",
		Long: `Retries each existing dead letter with this code once, oldest first, and counts the
outcomes. A dead letter that fails again gets a new id and is left for the next run.
The exit code is 1 if any retry fails. Ctrl-C stops the command.`,
		Example: "  anabranch dead-letters redrive-all pickup_invalid",
		Args:    cobra.ExactArgs(1),
	})
}

// newBulkCommand makes cmd apply the action to all dead letters whose code is its argument.
func (action letterAction) newBulkCommand(cmd *cobra.Command) *cobra.Command {
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		account := bulkAccount{action: action, Outcomes: []outcomeCount{}}
		progress := ui.NewProgress(cmd.ErrOrStderr(), "dead letters", 0)
		requestErr := account.requestPages(cmd.Context(), c, args[0], progress)
		if requestErr != nil && len(account.Outcomes) == 0 {
			return requestErr
		}
		progress.Finish()
		err := out.PrintValue(account, func(w *ui.Page) {
			t := ui.NewTable("OUTCOME", "CODE", ">COUNT")
			for _, o := range account.Outcomes {
				t.AddRow(o.Outcome, o.Code, o.Count)
			}
			w.PrintTable(t)
		})
		if err != nil || requestErr != nil {
			return errors.Join(err, requestErr)
		}
		return account.findFailure()
	})
}

// bulkAccount is what has come of a page, or of all pages so far.
type bulkAccount struct {
	Outcomes []outcomeCount `json:"outcomes"`
	Total    int64          `json:"total"`
	Complete bool           `json:"complete"`

	action letterAction
}

type outcomeCount struct {
	Outcome string `json:"outcome"`
	Code    string `json:"code,omitempty"`
	Count   int64  `json:"count"`
}

func (a *bulkAccount) requestPages(ctx context.Context, c *api.Client, code string, progress *ui.Progress) error {
	type response struct {
		bulkAccount
		Next string
	}
	for body := map[string]string{"code": code}; ; {
		page, _, err := api.Call[response](ctx, c, api.Post(body, "dead-letters", a.action.path))
		if api.HasStatus(err, http.StatusMethodNotAllowed) {
			return fmt.Errorf("the node runs an earlier release without this command; %s: %w",
				a.action.onEarlierRelease, err)
		}
		if err != nil {
			return err
		}
		a.addPage(&page.bulkAccount)
		tried, _ := a.countLetters()
		progress.SetTotal(a.Total)
		progress.SetDone(tried)
		if page.Next == "" {
			return nil
		}
		body["after"] = page.Next
	}
}

func (a *bulkAccount) addPage(page *bulkAccount) {
	a.Total, a.Complete = page.Total, page.Complete
	for _, o := range page.Outcomes {
		i := slices.IndexFunc(a.Outcomes, func(known outcomeCount) bool { return known.Outcome == o.Outcome && known.Code == o.Code })
		if i < 0 {
			a.Outcomes = append(a.Outcomes, o)
		} else {
			a.Outcomes[i].Count += o.Count
		}
	}
}

func (a *bulkAccount) countLetters() (tried, failed int64) {
	for _, o := range a.Outcomes {
		tried += o.Count
		if !isSettled(o.Outcome) {
			failed += o.Count
		}
	}
	return tried, failed
}

func (a *bulkAccount) findFailure() error {
	var faults []error
	if tried, failed := a.countLetters(); failed > 0 {
		faults = append(faults, fmt.Errorf("%d of %s could not be %s",
			failed, ui.Plural(tried, "dead letter"), a.action.done))
	}
	if !a.Complete {
		faults = append(faults, errors.New("there were too many dead letters for one run; run the command again"))
	}
	return errors.Join(faults...)
}

// isSettled reports whether the outcome of a redrive or dismissal leaves nothing to do.
func isSettled(outcome string) bool {
	return outcome == "applied" || outcome == "duplicate" || outcome == "ignored" || outcome == "dismissed"
}

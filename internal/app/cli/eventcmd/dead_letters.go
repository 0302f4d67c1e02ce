package eventcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// NewDeadLetters groups the commands that read, redrive and dismiss dead letters through the HTTP API.
func NewDeadLetters() *cobra.Command {
	return ui.NewGroup("dead-letters", "Inspect, retry and dismiss messages that could not be applied",
		"  anabranch dead-letters list --code clock_behind",
		newDeadLettersList(), newDeadLettersShow(), newDeadLettersRedrive(), newDeadLettersRedriveAll(),
		newDeadLettersDismiss(), newDeadLettersDismissAll())
}

// deadLetter holds the fields that the tables show.
type deadLetter struct {
	ID, Code, Stage, Type, Key string
	LogTime                    string `json:"log_time"`
	Hash                       string
	Cause                      struct {
		Topic             string
		Partition, Offset int64
		Source, ID, Time  string
	}
	Fields  []struct{ Name, Value string }
	Payload json.RawMessage
}

func (d *deadLetter) formatOrigin() string {
	if d.Cause.Topic == "" {
		return "api"
	}
	return fmt.Sprintf("%s/%d@%d", d.Cause.Topic, d.Cause.Partition, d.Cause.Offset)
}

func newDeadLettersList() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List dead letters, oldest first",
		Example: "  anabranch dead-letters list --limit 20",
		Args:    cobra.NoArgs,
	}
	var code, eventType, after string
	var limit int
	cmd.Flags().StringVar(&code, "code", "", "list only dead letters with this code")
	cmd.Flags().StringVar(&eventType, "type", "", "list only this event type")
	cmd.Flags().StringVar(&after, "after", "", "continue from this cursor, printed by the previous list")
	cmd.Flags().IntVar(&limit, "limit", 100, "maximum number to list, up to 1000")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		if limit < 1 || limit > 1000 {
			return ui.Usagef("--limit %d is not between 1 and 1000", limit)
		}
		query := url.Values{"limit": {strconv.Itoa(limit)}}
		for name, value := range map[string]string{"code": code, "type": eventType, "after": after} {
			if value != "" {
				query.Set(name, value)
			}
		}
		type response struct {
			DeadLetters []deadLetter `json:"dead_letters"`
			Next        string
		}
		return api.CallAndPrint(cmd.Context(), c, out, api.Get(query, "dead-letters"), func(list *response, w *ui.Page) {
			t := ui.NewTable("ID", "CODE", "TYPE", "STAGE", "KEY", "ORIGIN", "LOG TIME")
			for _, d := range list.DeadLetters {
				t.AddRow(d.ID, d.Code, d.Type, d.Stage, d.Key, d.formatOrigin(), d.LogTime)
			}
			w.PrintTable(t)
			if list.Next == "" {
				return
			}
			w.Printf("there may be more: --after %s\n", list.Next)
		})
	})
}

func newDeadLettersShow() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show ID",
		Short: "Show one dead letter",
		Long: `With a token that has all permissions, also shows the stored message as JSON, with personal
values hidden. A dead letter of a Kafka record stores no message: read the record at its origin.`,
		Example: "  anabranch dead-letters show ID -o yaml",
		Args:    cobra.ExactArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		return api.CallAndPrint(cmd.Context(), c, out, api.Get(nil, "dead-letters", args[0]), func(d *deadLetter, w *ui.Page) {
			var fields []string
			for _, f := range d.Fields {
				fields = append(fields, f.Name+"="+f.Value)
			}
			t := ui.NewTable("FIELD", "VALUE")
			t.AddRow("id", d.ID)
			t.AddRow("code", d.Code)
			t.AddRow("type", d.Type)
			t.AddRow("stage", d.Stage)
			t.AddRow("key", d.Key)
			t.AddRow("log time", d.LogTime)
			t.AddRow("origin", d.formatOrigin())
			t.AddRow("event", d.Cause.Source+" "+d.Cause.ID)
			t.AddRow("event time", d.Cause.Time)
			t.AddRow("hash", d.Hash)
			t.AddRow("fields", strings.Join(fields, " "))
			w.PrintTable(t)
			if d.Payload != nil {
				w.Printf("\npayload: %s\n", string(d.Payload))
			}
		})
	})
}

func newDeadLettersRedrive() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "redrive ID…",
		Short: "Retry dead letters after their cause is fixed",
		Long: `Rereads the event from its input topic, or uses the message stored with the dead letter,
and applies it once. If the retry fails, it creates a dead letter with a new id, and the
exit code is 1.`,
		Example: "  anabranch dead-letters redrive ID",
		Args:    cobra.MinimumNArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		type result struct {
			ID      string `json:"id"`
			Outcome string `json:"outcome"`
			Code    string `json:"code,omitempty"`
			Again   string `json:"dead_letter,omitempty"` // its new id, if it failed again
		}
		var results []result
		failed := 0
		var requestErr error // the results before it are still printed
		for _, id := range args {
			r, _, err := api.Call[result](cmd.Context(), c, api.Post(nil, "dead-letters", id, "redrive"))
			if requestErr = err; err != nil {
				break
			}
			r.ID = id
			results = append(results, r)
			if !isSettled(r.Outcome) {
				failed++
			}
		}
		err := out.PrintValue(results, func(w *ui.Page) {
			t := ui.NewTable("ID", "OUTCOME", "CODE", "NEW ID")
			for _, r := range results {
				t.AddRow(r.ID, r.Outcome, r.Code, r.Again)
			}
			w.PrintTable(t)
		})
		if requestErr != nil {
			return errors.Join(err, requestErr)
		}
		if err == nil && failed > 0 {
			err = fmt.Errorf("%d of %s could not be applied", failed, ui.Plural(len(args), "dead letter"))
		}
		return err
	})
}

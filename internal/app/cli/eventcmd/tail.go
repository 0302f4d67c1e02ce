package eventcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// NewTail returns the command that prints the live feed of the HTTP API.
func NewTail() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tail [TYPE…]",
		Short: "Show output records as they are produced",
		Long: `Prints new records of the given types (default: all) until Ctrl-C. Each record is
truncated to one line; -o json prints the full Kafka record value.

Any node can serve the records. If the node stops, tail continues with another address
in --addr, or waits for the node. Records may then be missed or duplicated. For
exactly-once delivery, read the Kafka topics.`,
		Example: `  anabranch tail
  anabranch tail message.dead_lettered -o json --limit 1`,
		Args: cobra.ArbitraryArgs,
	}
	t := &tail{client: api.AddClientFlags(cmd), out: ui.AddOutputFlag(cmd)}
	cmd.Flags().UintVar(&t.limit, "limit", 0, "exit after this many records; 0 means unlimited")
	cmd.RunE = func(cmd *cobra.Command, types []string) error {
		t.errs = cmd.ErrOrStderr()
		err := t.followFeeds(cmd.Context(), api.Get(url.Values{"types": {strings.Join(types, ",")}}, "live"))
		if cmd.Context().Err() != nil {
			return nil
		}
		return err
	}
	return cmd
}

type tail struct {
	client         *api.Client
	out            *ui.Output
	errs           io.Writer
	limit, printed uint
}

// followFeeds connects again whenever a feed ends. Once a node has answered, only a node's
// refusal is final: a proxy may answer anything during a restart.
func (t *tail) followFeeds(ctx context.Context, request api.Request) error {
	for {
		feed, err := t.client.OpenFeed(ctx, request)
		_, refused := errors.AsType[*api.Problem](err)
		switch {
		case err == nil:
			ui.Printf(t.errs, "following %s; Ctrl-C ends it\n", t.client.LastAddr)
			if broken, err := t.printFeed(feed); !broken || ctx.Err() != nil {
				return err
			}
			ui.Printf(t.errs, "%s is unreachable; records may be missed until a node responds\n", t.client.LastAddr)
		case t.client.LastAddr == "" || refused && !api.IsTemporary(err):
			return err
		}
		if !wait.Sleep(ctx, retryPause) {
			return ctx.Err()
		}
	}
}

func (t *tail) printFeed(feed *api.Feed) (broken bool, err error) {
	defer feed.Close()
	for t.limit == 0 || t.printed < t.limit {
		e, err := feed.ReadEvent()
		if err != nil {
			return true, err
		}
		if err := t.printEvent(e); err != nil {
			return false, fmt.Errorf("%s %s: %w", e.Type, e.ID, err)
		}
	}
	return false, nil
}

const maxSummaryRunes = 240

func (t *tail) printEvent(e api.FeedEvent) error {
	if e.Type == "lost" && e.ID == "" {
		var lost struct{ Records int }
		err := json.Unmarshal([]byte(e.Data), &lost)
		ui.Printf(t.errs, "%s missed: records arrive faster than this command reads them\n",
			ui.Plural(lost.Records, "record"))
		return err
	}
	tokens := json.NewDecoder(strings.NewReader(e.Data))
	tokens.UseNumber()
	summary, err := summariseValue(tokens, true)
	if err != nil {
		return err
	}
	if runes := []rune(summary); len(runes) > maxSummaryRunes {
		summary = string(runes[:maxSummaryRunes]) + "…"
	}
	t.printed++
	return t.out.PrintRecord([]byte(e.Data), func(w *ui.Page) {
		w.Printf("%s  %-21s  %s  %s\n", time.Now().Format("15:04:05.000"), e.Type, e.ID, summary)
	})
}

var envelopeFields = []string{"id", "source", "type", "time", "key", "number", "versions"}

// summariseValue writes the next value as name=value pairs, without the envelope and empty fields.
func summariseValue(tokens *json.Decoder, outermost bool) (string, error) {
	token, err := tokens.Token()
	if err != nil || token == nil {
		return "", err
	}
	open, nested := token.(json.Delim)
	if !nested {
		text := fmt.Sprint(token)
		if quoted := ui.QuoteText(text); len(quoted) > len(text)+2 || strings.ContainsFunc(text, unicode.IsSpace) {
			return quoted, nil
		}
		return text, nil
	}
	var parts []string
	err = visitMembers(tokens, open, func(name string) error {
		value, err := summariseValue(tokens, false)
		if value != "" && !(outermost && slices.Contains(envelopeFields, name)) {
			parts = append(parts, strings.TrimPrefix(name+"="+value, "="))
		}
		return err
	})
	switch text := strings.Join(parts, " "); {
	case outermost || text == "":
		return text, err
	case open == '[':
		return "[" + text + "]", err
	default:
		return "{" + text + "}", err
	}
}

// Package backtestcmd is the command backtest, and what a node does for the route of that name.
//
// The command asks a node, or with --config reads the archive itself. Either way the work is that of package
// retailbacktest, and nothing is written but a work folder, which is removed at the end.
//
// Start at [NewBacktest] and [PrepareOnNode].
package backtestcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/archivecmd"
	"anabranch.dev/internal/app/cli/eventcmd"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/internal/lib/textfile"
)

// PolicyReader returns a policy's file as JSON, or its faults.
type PolicyReader func(stdin io.Reader, file string) (body []byte, faults []string, err error)

// command is one run of backtest.
type command struct {
	*cobra.Command
	readPolicy PolicyReader
	client     *api.Client
	archive    *archivecmd.Source
	out        *ui.Output

	policyFiles          []string
	eventsFile, pageFile string
	request              comparison.Request
}

// NewBacktest returns the command.
func NewBacktest(b nodeconfig.Blueprint, readPolicy PolicyReader) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "backtest",
		Short: "Replay a past period with different policies and compare the results",
		Long: `Replays the archive once as it happened ("history"), and once with each allocation or
action policy under test. Each run includes stock, customers and timers. --events adds
events, such as a store closure, to every run except history. Nothing is written to the
cluster, the archive or Kafka.

The backtest runs on the node at --addr, and Ctrl-C cancels it. With --config it runs
locally without a node, and needs space in $TMPDIR for one copy of the state per run.
See docs/guides/backtest.md.`,
		Example: `  anabranch backtest -f policy.yaml --html result.html
  anabranch backtest --events closed.json
  anabranch backtest -f a.yaml -f b.yaml --from 2026-10-01 --to 2026-11-01 --warm-up 30d --config anabranch.yaml`,
		Args: cobra.NoArgs,
	}
	c := &command{Command: cmd, readPolicy: readPolicy, client: api.AddClientFlags(cmd), archive: archivecmd.AddSourceFlags(cmd, b), out: ui.AddOutputFlag(cmd)}
	flags := cmd.Flags()
	flags.Lookup("config").Usage = "any node's configuration file, to run the backtest locally"
	flags.Lookup("identity").Usage = "file of age secret keys for an encrypted archive; requires --config"
	flags.StringArrayVarP(&c.policyFiles, "file", "f", nil, "`FILE` with a policy to test, as YAML or JSON, - for standard input; may be repeated")
	flags.StringVar(&c.eventsFile, "events", "",
		"`FILE` of additional events, as for 'event send'; their time defaults to --from")
	flags.String("from", "",
		"start `TIME` in RFC 3339, or a date (00:00 UTC); defaults to the first event's time plus --warm-up")
	flags.String("to", "", "end `TIME`, exclusive; defaults to the end of the archive")
	flags.StringVar(&c.request.WarmUp, "warm-up", "",
		"`DURATION` before --from in which allocation policies learn demand in shadow mode, such as 30d")
	flags.StringVar(&c.request.PriceBy, "price-by", "",
		"tested policy `FILE` whose tariffs price all runs; defaults to the policy active at the period's first decision")
	c.request.Differences = flags.Int("differences", comparison.DefaultDifferences,
		"number of differing decisions to list, largest difference first")
	flags.StringVar(&c.pageFile, "html", "", "also write the result to `FILE`, as one page with charts")
	cmd.RunE = func(*cobra.Command, []string) error { return c.runBacktest() }
	return cmd
}

func (c *command) runBacktest() error {
	if err := c.checkFlags(); err != nil {
		return err
	}
	if err := c.readFiles(); err != nil {
		return err
	}
	run := c.runOnNode
	if c.isGiven("config") {
		run = c.runHere
	}
	var bar *ui.Progress // a refusal needs none
	result, err := run(c.Context(), func(_ string, done float64) {
		if bar == nil {
			bar = ui.NewProgress(c.ErrOrStderr(), "backtest", 100)
		}
		bar.SetDone(int64(100 * done))
	})
	if bar != nil {
		bar.Finish()
	}
	if err != nil {
		return textfile.JoinErrorLines(err)
	}
	err = errors.Join(c.writePage(result), c.out.PrintValue(result, func(w *ui.Page) { renderResult(w, result) }))
	ui.PrintWarnings(c.Command, result.Warnings)
	return err
}

func (c *command) isGiven(flag string) bool { return c.Flag(flag).Value.String() != "" }

func (c *command) checkFlags() error {
	switch {
	case len(c.policyFiles) == 0 && c.eventsFile == "":
		return ui.Usagef("-f is missing: specify a policy to test, or use --events to add events")
	case c.isGiven("identity") && !c.isGiven("config"):
		return ui.Usagef("--identity needs --config: secret keys are not sent to a node")
	}
	if _, err := os.Stat(filepath.Dir(c.pageFile)); err != nil { // better now than after an hour
		return fmt.Errorf("--html: %w", err)
	}
	return errors.Join(c.parseTime("from", &c.request.From), c.parseTime("to", &c.request.To))
}

func (c *command) parseTime(flag string, into *time.Time) error {
	if day, err := time.Parse(time.DateOnly, c.Flag(flag).Value.String()); err == nil {
		*into = day
		return nil
	}
	t, err := archivecmd.ParseTime(c.Command, flag, 0)
	if t != 0 {
		*into = t.Wall()
	}
	return err
}

func (c *command) readFiles() (err error) {
	for _, file := range c.policyFiles {
		body, faults, err := c.readPolicy(c.InOrStdin(), file)
		if err != nil {
			return err
		}
		if len(faults) > 0 {
			return fmt.Errorf("%s: %s:\n  %s", file, ui.Plural(len(faults), "fault"), strings.Join(faults, "\n  "))
		}
		name := c.nameRun(file)
		if c.request.PriceBy == file {
			c.request.PriceBy = name
		}
		c.request.Policies = append(c.request.Policies, comparison.TestedPolicy{Name: name, Policy: body})
	}
	if c.eventsFile != "" {
		c.request.Events, err = eventcmd.ReadEvents(c.InOrStdin(), c.eventsFile)
	}
	return err
}

// nameRun names a run after its file, with a number if that name is taken.
func (c *command) nameRun(file string) string {
	stem := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if file == "-" || stem == "" {
		stem = "policy"
	}
	name := stem
	hasName := func(p comparison.TestedPolicy) bool { return p.Name == name }
	for n := 2; name == comparison.History || slices.ContainsFunc(c.request.Policies, hasName); n++ {
		name = fmt.Sprintf("%s-%d", stem, n)
	}
	return name
}

func (c *command) runHere(ctx context.Context, report func(string, float64)) (result *comparison.Result, err error) {
	err = c.archive.UseWorkspace(c.Command, func(w *restore.Workspace) error {
		prepared, err := retailbacktest.Prepare(&c.request, w.Node.Plan, w.Node.Decoder)
		if err != nil {
			return err
		}
		assembly.Tune(node.MemoryNeeded(w.Node.HotMemory))
		result, err = prepared.CompareIn(ctx, w, report)
		return err
	})
	return result, err
}

func (c *command) writePage(result *comparison.Result) error {
	if c.pageFile == "" {
		return nil
	}
	page, err := result.MarshalHTML()
	if err != nil {
		return err
	}
	return os.WriteFile(c.pageFile, page, 0o600)
}

package toolcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// newReplay writes a data set to the input topics through bench/replay, then waits until
// the cluster has applied it.
func newReplay() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "replay DATASET PATH...",
		Short: "Produce a data set to the input topics, in event-time order",
		Long: `Data sets:

  uci-online-retail  PATH is online_retail.csv(.gz) or its directory: invoices
                     become orders, shipped a day later; cancellation lines become
                     cancellations or returns
  cdnow              PATH is CDNOW_sample.txt or its directory: purchases become
                     sales
  completejourney    PATH is the directory of transactions_sample.csv.gz and
                     products.csv.gz: baskets become sales
  rees46             PATH is a month's file such as 2019-Oct.csv(.gz): rows become clicks
                     and sales. A month has tens of millions: select a few days with
                     --from and --to
  openepcis          each PATH is an EPCIS file (JSON-LD or XML) or a directory of them
  events             PATH is a file of JSON events in any format that the topics accept,
                     one per line or in an array

Events are produced to the Kafka that the node at --addr reads. Events that are already
in the topics are skipped, so a second replay changes nothing. The command waits until
the node has applied everything, then shows the outcome and the skipped events.

Historical data needs a cluster whose clock follows the event timestamps: start one with
'anabranch dev --clock replay'.`,
		Example: `  anabranch dev --clock replay --quiet &
  anabranch replay uci-online-retail data/uci-online-retail
  anabranch replay cdnow data/cdnow
  anabranch replay events my-events.jsonl --rate 100`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 2 && args[0] == "openepcis" {
				return nil
			}
			return cobra.ExactArgs(2)(cmd, args)
		},
	}
	f := replayFlags{}
	cmd.Flags().StringVar(&f.kafka, "kafka", "",
		"the node's Kafka brokers, as comma-separated HOST:PORT; by default discovered from the node")
	cmd.Flags().Var(&f.compression, "kafka-compression", "record compression: none, gzip, snappy, lz4 or zstd")
	cmd.Flags().StringVar(&f.rate, "rate", "max", "events per second, max, or a speed-up over real time such as 10x")
	cmd.Flags().StringVar(&f.from, "from", "", "skip events before this time, RFC 3339 or YYYY-MM-DD")
	cmd.Flags().StringVar(&f.to, "to", "", "skip events at or after this time")
	cmd.Flags().StringVar(&f.as, "as", "orders", "invoices become orders or sales")
	cmd.Flags().Float64Var(&f.stock, "stock", 1.05, "opening stock as a multiple of the demand")
	cmd.Flags().BoolVar(&f.resend, "resend", false, "also load events that are on the topics already")
	cmd.Flags().BoolVar(&f.openEnd, "open-end", false, "leave the last visits and try-ons open, for a file that continues this one")
	cmd.Flags().DurationVar(&f.stall, "stall-timeout", time.Minute,
		"fail if the node is unreachable or makes no progress for this long")
	f.client, f.out = api.AddClientFlags(cmd), ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		pace, err := parseRate(f.rate)
		if err != nil {
			return err
		}
		opts, err := f.parseOptions()
		if err != nil {
			return err
		}
		r := &replayRun{flags: &f, pace: pace, errs: cmd.ErrOrStderr()}
		return r.run(cmd.Context(), args[0], args[1:], opts)
	}
	return cmd
}

type replayFlags struct {
	kafka, rate, from, to, as string
	compression               kafka.Compression
	stock                     float64
	resend, openEnd           bool
	stall                     time.Duration
	client                    *api.Client
	out                       *ui.Output
}

// datasets are the public data sets by name.
var datasets = map[string]func(path string, opts replay.Options) (*replay.Script, error){
	"uci-online-retail": replay.UCI,
	"cdnow":             replay.CDNOW,
	"completejourney":   replay.CompleteJourney,
	"rees46":            replay.REES46,
}

// parseRate reads max, N or Nx.
func parseRate(s string) (replay.Pace, error) {
	if s == "max" {
		return replay.Pace{}, nil
	}
	number, times := strings.CutSuffix(s, "x")
	n, err := strconv.ParseFloat(number, 64)
	if err != nil || !(n > 0) {
		return replay.Pace{}, ui.Usagef("--rate is %q; it must be max, a number of events per second, "+
			"or a speed-up such as 10x", s)
	}
	if times {
		return replay.Pace{Times: n}, nil
	}
	return replay.Pace{PerSecond: n}, nil
}

func (f *replayFlags) parseOptions() (replay.Options, error) {
	opts := replay.Options{Stock: f.stock, Sales: f.as == "sales"}
	if f.as != "orders" && f.as != "sales" {
		return opts, ui.Usagef("--as %q is neither orders nor sales", f.as)
	}
	if !(f.stock > 0) {
		return opts, ui.Usagef("--stock is %g; it must be above 0", f.stock)
	}
	if f.stall <= 0 {
		return opts, ui.Usagef("--stall-timeout is %s; it must be above 0", f.stall)
	}
	var err error
	if opts.From, err = parseTime("from", f.from); err != nil {
		return opts, err
	}
	opts.To, err = parseTime("to", f.to)
	return opts, err
}

func parseTime(flag, s string) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}
	for _, layout := range []string{time.RFC3339Nano, time.DateOnly} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, nil
		}
	}
	return time.Time{}, ui.Usagef("--%s %q is neither RFC 3339 nor YYYY-MM-DD", flag, s)
}

// replayRun is the state of one replay.
type replayRun struct {
	flags *replayFlags
	pace  replay.Pace
	errs  io.Writer
	plan  *topology.Plan
}

func (r *replayRun) run(ctx context.Context, dataset string, paths []string, opts replay.Options) error {
	var err error
	if r.plan, err = retail.Plan(); err != nil {
		return err
	}
	if dataset != "events" && dataset != "openepcis" && datasets[dataset] == nil {
		return ui.Usagef("unknown data set %q; use uci-online-retail, cdnow, completejourney, rees46, openepcis or events",
			dataset)
	}
	for _, path := range paths { // a wrong path must not wait for the node
		if _, err := os.Stat(path); err != nil {
			return err
		}
	}
	before, err := r.awaitInputs(ctx)
	if err != nil {
		return fmt.Errorf("query the cluster's clock and input topics: %w", err)
	}
	opts.ReplayClock, opts.Now = before.Clock == node.ClockReplay, time.Now()
	if opts.ReplayClock {
		opts.Now = before.replayTime()
	}
	script, err := r.readScript(dataset, paths, opts)
	if err != nil {
		return err
	}
	if !opts.ReplayClock && slices.ContainsFunc(script.Events, isOutOfDate) {
		advice := fmt.Errorf("%s runs on clock %s, where events more than 30 days old or in the future become dead "+
			"letters; for historical data, start a cluster with 'anabranch dev --clock replay'",
			r.flags.client.Addr, before.Clock)
		if dataset != "events" {
			return advice
		}
		ui.Printf(r.errs, "%v\n", advice)
	}
	for _, note := range script.Notes {
		ui.Printf(r.errs, "%s\n", note)
	}
	began := time.Now()
	ends, err := r.loadScript(ctx, script, &before)
	if err != nil {
		return err
	}
	after, err := r.awaitSettled(ctx, ends)
	if err != nil {
		return err
	}
	if !opts.ReplayClock && slices.ContainsFunc(script.Events, func(e replay.Event) bool { return e.IsSensor() }) {
		ui.Printf(r.errs,
			"the cluster uses the wall clock, so results for visits and try-ons will appear over the next minutes\n")
	}
	return r.printSummary(script, &before, &after, time.Since(began))
}

// isOutOfDate reports whether a cluster on the wall clock would refuse the event for its time.
func isOutOfDate(e replay.Event) bool {
	age := time.Since(e.Time)
	return !e.Undated && (age < -5*time.Minute || age > 30*24*time.Hour && e.Topic != "reference" && !e.AnyAge)
}

func (r *replayRun) readScript(dataset string, paths []string, opts replay.Options) (*replay.Script, error) {
	if read := datasets[dataset]; read != nil {
		return read(paths[0], opts)
	}
	if dataset == "openepcis" {
		return replay.EPCIS(paths, opts)
	}
	topicOf := func(eventType string) string {
		if in := r.plan.Input(eventType); in != nil {
			return in.Topic
		}
		return ""
	}
	opts.Plan = r.plan
	return replay.Events(paths[0], topicOf, "sales", opts)
}

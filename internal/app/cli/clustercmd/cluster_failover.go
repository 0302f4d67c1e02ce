package clustercmd

import (
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

func newClusterSwitchKafka() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "switch-kafka",
		Short: "Continue on a mirror of the Kafka topics",
		Long: `First stop the mirror, set kafka.brokers to the standby cluster on every node, and restart
the nodes. This command then finds the last applied record of each input partition in the
mirror, and resumes after it. Within kafka.resend_window, it resends the missing records of
compacted topics and of the topics that must have no gaps, and reports the gaps of the other
output topics. If the command is interrupted, run it again. See docs/operate/kafka-failover.md.`,
		Example: `  anabranch cluster switch-kafka --dry-run
  anabranch cluster switch-kafka --resend my-topic`,
		Args: cobra.NoArgs,
	}
	var body clusterapi.SwitchRequestBody
	var starts []string
	cmd.Flags().BoolVar(&body.DryRun, "dry-run", false, "only report what would be done")
	cmd.Flags().StringSliceVar(&body.Resend, "resend", nil, "further output topics whose missing records are resent")
	cmd.Flags().StringArrayVar(&starts, "start", nil,
		"TOPIC=START resumes an input topic at earliest, latest, a time, or offsets such as 0:120,1:98; repeatable")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		body.ID, body.Starts = rand.Text(), map[string]string{}
		for _, text := range starts {
			topic, start, _ := strings.Cut(text, "=")
			if start == "" || body.Starts[topic] != "" {
				return ui.Usagef("--start %q: give each topic once, as TOPIC=START", text)
			}
			body.Starts[topic] = start
		}
		for { // the node holds each request for some seconds
			answer, document, err := api.Call[clusterapi.SwitchAnswerBody](cmd.Context(), c, api.Post(body, "cluster", "switch-kafka"))
			if err != nil {
				return err
			}
			if answer.Done {
				return out.PrintDocument(document, func(w *ui.Page) { printSwitch(w, &answer, body.DryRun) })
			}
		}
	})
}

// formatKafkaTime has the precision of Kafka's timestamps.
func formatKafkaTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Format("2006-01-02T15:04:05.000Z07:00")
}

func printSwitch(w *ui.Page, a *clusterapi.SwitchAnswerBody, dryRun bool) {
	inputs := ui.NewTable("INPUT", "PARTITION", "OLD OFFSET", "NEW OFFSET", "END", "FOUND BY", "COMPLETE THROUGH")
	behind := 0
	for _, p := range a.Inputs {
		inputs.AddRow(p.Topic, p.Partition, p.OldOffset, p.Offset, p.End, p.Method, formatKafkaTime(p.CompleteThrough))
		if p.Method == connectors.ResumeBehind {
			behind++
		}
	}
	outputs := ui.NewTable("OUTPUT", "CHECKED", "RESENT", "MISSING", "FROM", "UNTIL")
	warnings := a.Warnings
	for _, t := range a.Outputs {
		outputs.AddRow(t.Topic, t.Checked, t.Resent, t.Missing, formatKafkaTime(t.From), formatKafkaTime(t.Until))
		warnings = append(warnings, describeOutputGaps(&t, dryRun)...)
	}
	w.PrintFilledTables(inputs, outputs)
	if inputs.Len()+outputs.Len() > 0 {
		w.Println()
	}
	for _, warning := range warnings {
		w.Println("warning:", warning)
	}
	if behind > 0 {
		w.Printf("The mirror lacks applied records of %d input partitions. Their effects are kept.\n", behind)
	}
	switch {
	case len(a.Inputs)+len(a.Groups) == 0:
		w.Printf("Nothing to switch: the cluster already uses the Kafka cluster %s.\n", a.Cluster)
	case dryRun:
		w.Printf("Dry run: nothing was changed. Without --dry-run, the cluster switches to the Kafka cluster %s.\n", a.Cluster)
	default:
		w.Printf("The cluster has switched to the Kafka cluster %s. Move the producers and consumers now.\n", a.Cluster)
		w.Println("Producers must resend the records that they wrote after COMPLETE THROUGH.")
	}
}

func describeOutputGaps(t *clusterapi.ComparedOutputBody, dryRun bool) (warnings []string) {
	if gap := fmt.Sprintf("%s lacks %d records", t.Topic, t.Missing); t.Missing > 0 && dryRun {
		warnings = append(warnings, gap+"; to resend them, add --resend "+t.Topic)
	} else if t.Missing > 0 {
		warnings = append(warnings, gap+", which were not resent")
	}
	switch {
	case !t.IsUnchecked:
	case t.MirroredUntil.IsZero():
		warnings = append(warnings, fmt.Sprintf("%s is empty in the mirror; any records from before kafka.resend_window "+
			"are missing", t.Topic))
	default:
		warnings = append(warnings, fmt.Sprintf("%s may lack records from after %s, because kafka.resend_window does "+
			"not reach back that far", t.Topic, formatKafkaTime(t.MirroredUntil)))
	}
	return warnings
}

func newClusterAcceptGap() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "accept-gap [TOPIC...]",
		Short: "Resume inputs whose unread records Kafka no longer has",
		Long: `Accepts the gaps that exist now, in the given input topics or in all. Expired offsets are
skipped, and a re-created topic is read from its start. Each gap is recorded in the Raft log.
A later gap stops the input again. For a mirror of a topic, use 'cluster switch-kafka'.`,
		Example: `  anabranch cluster accept-gap --dry-run
  anabranch cluster accept-gap my-topic`,
	}
	var body clusterapi.GapRequestBody
	cmd.Flags().BoolVar(&body.DryRun, "dry-run", false, "only list the gaps")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, topics []string) error {
		body.Topics = topics
		return api.CallAndPrint(cmd.Context(), c, out, api.Post(body, "cluster", "accept-gap"),
			func(a *clusterapi.GapAnswerBody, w *ui.Page) { printGaps(w, a.Gaps, body.DryRun) })
	})
}

func printGaps(w *ui.Page, gaps []clusterapi.GapBody, dryRun bool) {
	if len(gaps) == 0 {
		w.Println("No gap to accept: no input has expired offsets or a re-created topic.")
		return
	}
	table := ui.NewTable("TOPIC", "PARTITION", "REASON", "UNREAD FROM", "RESUMES AT", "NOTE")
	for _, gap := range gaps {
		note := ""
		if gap.HasOldRecords {
			note = "may be a mirror: it has records as old as those already applied"
		}
		table.AddRow(gap.Topic, gap.Partition, gap.Reason, gap.From, gap.Resume, note)
	}
	w.PrintTable(table)
	if dryRun {
		w.Println("\nDry run: nothing was changed.")
	} else {
		w.Println("\nThe gaps are recorded, and reading has resumed.")
	}
}

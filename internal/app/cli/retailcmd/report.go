package retailcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

func newReport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "report [MEASURE]",
		Short: "Report a measure by location, channel, day, brand or other dimensions",
		Long: `Without MEASURE, lists the measures and their dimensions. A report states its caveats,
and the log index at which each Raft group was read. A slow report shows its progress
on standard error. Reports never block decisions.`,
		Example: `  anabranch report
  anabranch report anonymous-orders --by city_tier,month
  anabranch report sales-by-fulfiller --where channel=own_online --from 2026-11-01 -o csv`,
		Args: cobra.MaximumNArgs(1),
	}
	by := cmd.Flags().StringSlice("by", nil,
		"comma-separated dimensions to group by, or total for no grouping; each measure has a default")
	where := cmd.Flags().StringArray("where", nil, "DIMENSION=VALUE filter; may be repeated")
	from, to := cmd.Flags().String("from", "", "the first day, such as 2026-11-01"), cmd.Flags().String("to", "", "the last day")
	compare := cmd.Flags().String("compare", "", "previous or year: show the change since the period before --from, or since the same period a year before")
	localDays := cmd.Flags().Bool("local-days", false,
		"use each location's local days for a measure that defaults to UTC days")
	consistency, client, out := api.AddConsistencyFlag(cmd), api.AddClientFlags(cmd), ui.AddOutputFlag(cmd)
	format, flag := &formatWithCSV{Value: out}, cmd.Flags().Lookup("output")
	flag.Value, flag.Usage = format, "output format: table, json, yaml or csv"
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 && (format.csv || len(*by)+len(*where) > 0 || *from+*to+*compare != "" || *localDays) {
			return ui.Usagef("MEASURE is missing; run '%s' without flags to list the measures", cmd.CommandPath())
		} else if len(args) == 0 {
			return api.CallAndPrint(cmd.Context(), client, out, api.Get(nil, "reports"), renderMeasures)
		}
		query := url.Values{"by": *by, "from": {*from}, "to": {*to}, "consistency": {*consistency}}
		if *compare != "" {
			query.Set("compare", *compare)
		}
		if *localDays {
			query.Set("local_days", "true")
		}
		if err := addFilters(query, *where); err != nil {
			return err
		}
		answer, doc, err := awaitReport(cmd, client, args[0], query)
		if err != nil {
			return err
		}
		if format.csv {
			return printCSV(cmd, answer)
		}
		return out.PrintDocument(doc, func(w *ui.Page) { renderReport(answer, w) })
	}
	return cmd
}

// formatWithCSV adds a format to the flag -o.
type formatWithCSV struct {
	pflag.Value
	csv bool
}

// Set implements pflag.Value.
func (f *formatWithCSV) Set(format string) error {
	if f.csv = format == "csv"; f.csv {
		return nil
	}
	if err := f.Value.Set(format); err != nil {
		return fmt.Errorf("%w, csv", err)
	}
	return nil
}

// addFilters refuses an unknown dimension, which a node would ignore.
func addFilters(query url.Values, filters []string) error {
	var names []string
	for _, d := range report.Dimensions {
		names = append(names, d.Name)
	}
	for _, filter := range filters {
		name, value, _ := strings.Cut(filter, "=")
		if value == "" || !slices.Contains(names, name) {
			return ui.Usagef("--where %s: want DIMENSION=VALUE with one of %s", filter, strings.Join(names, ", "))
		}
		query.Add(name, value)
	}
	return nil
}

// awaitReport asks until the report has ended. The node holds each request for a while, so there is no pause between them.
func awaitReport(cmd *cobra.Command, client *api.Client, measure string, query url.Values) (*report.Answer, []byte, error) {
	var progress *ui.Progress
	defer func() {
		if progress != nil {
			progress.Finish()
		}
	}()
	for {
		doc, err := client.Send(cmd.Context(), api.Get(query, "reports", measure))
		if err != nil {
			return nil, nil, err
		}
		var body retailapi.ReportBody
		decoder := json.NewDecoder(bytes.NewReader(doc))
		decoder.UseNumber()
		if err := decoder.Decode(&body); err != nil {
			return nil, nil, fmt.Errorf("%s: cannot decode the response: %w", client.LastAddr, err)
		}
		ended := body.Columns != nil || body.Run == ""
		if progress == nil && !ended {
			progress = ui.NewProgress(cmd.ErrOrStderr(), "percent read", 100)
		}
		if progress != nil {
			progress.SetDone(body.Percent)
		}
		if ended {
			return &body.Answer, doc, nil
		}
		query.Set("run", body.Run)
	}
}

func printCSV(cmd *cobra.Command, a *report.Answer) error {
	for _, warning := range a.Warnings { // the file may never be looked at
		ui.Printf(cmd.ErrOrStderr(), "warning: %s\n", warning)
	}
	text, err := a.MarshalCSV()
	if err != nil {
		return err
	}
	return ui.PrintCSV(cmd.OutOrStdout(), text)
}

func renderMeasures(list *retailapi.ReportsBody, w *ui.Page) {
	t := ui.NewTable("MEASURE", "SHOWS")
	for _, m := range list.Measures {
		t.AddRow(m.Name, ui.Lines(m.Help+"\n  by "+strings.Join(m.Dimensions, ", ")))
	}
	w.PrintTable(t)
}

package backtestcmd

import (
	"strings"
	"time"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/internal/app/cli/ui"
)

const shownPlaces = 10

func renderResult(w *ui.Page, r *comparison.Result) {
	w.Printf("%s to %s, priced by %s\n", r.From.Format(time.RFC3339), r.To.Format(time.RFC3339), r.PricedBy)
	if r.Events > 0 {
		w.Printf("with %s in all runs except history\n", ui.Plural(r.Events, "additional event"))
	}
	w.Println()
	columns := []string{"", ">" + comparison.History}
	for _, run := range r.Runs[1:] {
		columns = append(columns, ">"+run.Name, ">change")
	}
	table, places := ui.NewTable(columns...), r.TabulatePlaces(shownPlaces)
	for _, s := range append(r.ListSections(), places) {
		addSection(table, &s)
	}
	w.PrintTable(table)
	if places.Omitted > 0 {
		w.Printf("and %s, which --html and -o json show\n", ui.Plural(places.Omitted, "more location"))
	}
	for _, run := range r.Runs[1:] {
		renderDifferences(w, &run)
	}
	w.Printf("\n%s\n", r.Caveat)
}

func addSection(table *ui.Table, s *comparison.Section) {
	if len(s.Figures) == 0 {
		return
	}
	if table.Len() > 0 {
		table.AddRow("")
	}
	table.AddRow(strings.ToUpper(s.Title))
	for _, f := range s.Figures {
		cells := []any{f.Label, f.Text(0)}
		if f.IsPart {
			cells[0] = "  " + f.Label
		}
		for run := 1; run < len(f.Values); run++ {
			cells = append(cells, f.Text(run), f.Change(run))
		}
		table.AddRow(cells...)
	}
}

func renderDifferences(w *ui.Page, run *comparison.Run) {
	w.Printf("\n%s: %s\n", run.Name, run.DescribeDiffering())
	differences := ui.NewTable("DECISION", "RUN", "OUTCOME", "BECAUSE")
	for _, d := range run.Differences {
		differences.AddRow(d.Title(), comparison.History, d.History.Describe(), d.History.Explain(&d.Trial))
		differences.AddRow("", run.Name, d.Trial.Describe(), d.Trial.Explain(&d.History))
	}
	rules := ui.NewTable("RULE", ">USES", "HOW HISTORY WAS ADAPTED")
	for _, use := range run.ListUsedRules() {
		rules.AddRow(use.Rule, use.Count, use.Says)
	}
	w.PrintFilledTables(differences, rules)
}

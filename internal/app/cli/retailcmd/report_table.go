package retailcmd

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/app/cli/ui"
)

// shownColumn is a column of a report's table. To keep that narrow, a compared figure has its change in the same cell.
type shownColumn struct {
	report.Column
	at, before, change int // positions in a row; the last two are -1 if there is no such column
}

func listShownColumns(a *report.Answer) (shown []shownColumn) {
	find := func(name string) int {
		return slices.IndexFunc(a.Columns, func(c report.Column) bool { return a.Compared != nil && c.Name == name })
	}
	described := slices.Index(a.Question.By, "sku") + 1
	for i := 0; i < len(a.Columns); i++ {
		c := shownColumn{a.Columns[i], i, find(a.Columns[i].Name + report.SuffixBefore), find(a.Columns[i].Name + report.SuffixChange)}
		at := len(shown)
		if described > 0 && i >= len(a.Question.By) && !c.IsFigure() { // it describes the product, and belongs beside its SKU
			at, described = described, described+1
		}
		shown, i = slices.Insert(shown, at, c), max(i, c.before, c.change)
	}
	return shown
}

func (c *shownColumn) formatCell(cells []any) string {
	text := formatReportCell(c.Type, cells[c.at])
	switch {
	case c.change >= 0 && cells[c.change] != nil:
		change := formatReportCell(report.TypeShare, cells[c.change])
		if !strings.HasPrefix(change, "-") {
			change = "+" + change
		}
		return text + " (" + change + ")"
	case c.before >= 0:
		return text + " (was " + formatReportCell(c.Type, cells[c.before]) + ")"
	}
	return text
}

func renderReport(a *report.Answer, w *ui.Page) {
	columns := listShownColumns(a)
	var heads []string
	for _, c := range columns {
		head := strings.ToUpper(strings.ReplaceAll(c.Name, "_", " "))
		if c.IsFigure() {
			head = ">" + head
		}
		heads = append(heads, head)
	}
	t := ui.NewTable(heads...)
	rows := a.Rows
	if a.IsBrokenDown() {
		rows = slices.Concat(rows, a.Totals)
	}
	for _, cells := range rows {
		shown := make([]any, len(columns))
		for i := range columns {
			shown[i] = columns[i].formatCell(cells)
			if at := columns[i].at; at < len(a.Question.By) && cells[at] == nil {
				shown[i] = "(all)"
			}
		}
		t.AddRow(shown...)
	}
	w.PrintTable(t)
	if len(a.Rows) == 0 {
		w.Println("no data matches this query")
	}
	w.Println()
	for _, note := range a.ListNotes() {
		w.Println(note)
	}
}

func formatReportCell(columnType string, cell any) string {
	text := fmt.Sprint(cmp.Or(cell, ""))
	number, err := strconv.ParseFloat(text, 64)
	switch {
	case err == nil && columnType == report.TypeShare:
		return fmt.Sprintf("%.1f%%", 100*number)
	case err == nil && columnType == report.TypeScore && number != 0 && math.Abs(number) < 0.01:
		return text // among a million visitors, three places would show nothing
	case err == nil && columnType == report.TypeScore:
		return fmt.Sprintf("%.3f", number)
	}
	return cmp.Or(text, "-")
}

package retailcmd

import (
	"context"
	"fmt"
	"strings"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
)

// printStock is the view of 'get stock', whose flag --history chooses another route.
func printStock(ctx context.Context, l *api.Lookup) error {
	wantsHistory := l.Query.Get("history") == "true"
	l.Query.Del("history")
	if !wantsHistory {
		if flag := findSetFlag(l, "location", "pool", "after"); flag != "" {
			return ui.Usagef("%s needs --history", flag)
		}
		return printAnswer(ctx, l.Client, l.Out, l.Request(), renderStock)
	}
	if flag := findSetFlag(l, "near", "open", "quantity", "at", "location_group"); flag != "" {
		return ui.Usagef("%s cannot be combined with --history; filter with --location instead", flag)
	}
	return printAnswer(ctx, l.Client, l.Out, api.Get(l.Query, "stock", l.Key, "history"), renderStatements)
}

// findSetFlag returns the flag of the first of some URL parameters that is set, or "".
func findSetFlag(l *api.Lookup, parameters ...string) string {
	for _, name := range parameters {
		if l.Query.Has(name) {
			return "--" + strings.ReplaceAll(name, "_", "-")
		}
	}
	return ""
}

func renderStatements(all *journal.Statements, w *ui.Page) {
	if len(all.Shelves) == 0 {
		w.Printf("%s has never been in stock there.\n", all.SKU)
	}
	for i := range all.Shelves {
		if i > 0 {
			w.Println()
		}
		renderFigures(&all.Shelves[i], w)
		renderMovements(&all.Shelves[i], w)
	}
	if all.HidesOrders {
		w.Printf("\nOrder and receipt numbers are hidden, because the token does not have the role orders.\n")
	}
	if all.HasMore {
		w.Printf("\nThere are more stock pools. Choose one with --location and --pool.\n")
	}
}

func renderFigures(s *journal.Statement, w *ui.Page) {
	w.Printf("%s/%s: %d on hand, %d available to promise\n", s.Location, s.Pool, s.OnHand, s.ATP)
	printUnits := func(units int64, what string) {
		if units > 0 {
			w.Printf("  %d %s\n", units, what)
		}
	}
	for _, d := range s.Position().Deductions() {
		switch d.Name {
		case hold.DeductionReserved:
			printUnits(d.Units, joinNonEmpty(d.Name, ": ", describeHolders(s)))
		case hold.DeductionSafety:
			printUnits(min(d.Units, s.Position().Unclaimed()), "kept as safety stock")
		case hold.DeductionInDoubt:
			printUnits(d.Units, "blocked: "+strings.ReplaceAll(strings.Join(s.BlockedBy, ", "), "_", " "))
		default:
			printUnits(d.Units, d.Name)
		}
	}
	printUnits(s.Deficit, "removed in excess of system inventory, to be deducted from the next additions")
	printUnits(s.InTransit, "in transit, not yet on hand")
	if s.Counted != 0 {
		w.Printf("  last counted %s\n", joinNonEmpty(formatLocalTime(s.Counted), ", document ", s.CountDocument))
	}
}

func describeHolders(s *journal.Statement) string {
	const shown = 5
	text, rest := "", s.Reserved
	for _, h := range s.ReservedFor[:min(len(s.ReservedFor), shown)] {
		text = joinNonEmpty(text, ", ", fmt.Sprintf("%d for %s", h.Quantity, h.Order))
		rest -= h.Quantity
	}
	if text != "" && rest > 0 {
		text += fmt.Sprintf(", %d for others", rest)
	}
	return text
}

func renderMovements(s *journal.Statement, w *ui.Page) {
	h := &s.History
	t := ui.NewTable("TIME", ">CHANGE", ">ON HAND", "CAUSE", "DOCUMENT", "SOURCE", "NOTE")
	for i := range h.Movements {
		m := &h.Movements[i]
		change := "0"
		if m.Change != 0 {
			change = fmt.Sprintf("%+d", m.Change)
		}
		t.AddRow(formatLocalTime(m.Time), change, m.OnHand, strings.ReplaceAll(m.Cause, "_", " "), m.Document, m.Source,
			joinNonEmpty(describeDetail(m), "; ", describeNote(m)))
	}
	w.PrintFilledTables(t)
	switch h.Older {
	case journal.OlderKept:
		w.Printf("Older movements left %d on hand. See them with --location %q --pool %q --after %s\n", h.Opening, s.Location, s.Pool, h.Next)
	case journal.OlderDropped:
		w.Printf("Older movements left %d on hand. They are no longer kept.\n", h.Opening)
	case journal.OlderUnrecorded:
		w.Printf("The pool had %d on hand when the cluster began to record movements.\n", h.Opening)
	}
}

// detailLabels say by cause what a movement's detail is.
var detailLabels = map[string]string{
	journal.Receipt.String():     "supplier order ",
	journal.TransferOut.String(): "to ",
	journal.TransferIn.String():  "receipt ",
}

func describeDetail(m *journal.Movement) string {
	switch {
	case m.Cause == journal.Withheld.String() || m.Cause == journal.Released.String():
		return fmt.Sprintf("%s, now %d withheld", ui.Plural(m.Quantity, "unit"), m.Withheld)
	case m.Detail == "":
		return ""
	}
	return detailLabels[m.Cause] + m.Detail
}

func describeNote(m *journal.Movement) string {
	switch m.Note {
	case journal.NoteLateCount:
		return fmt.Sprintf("counted %d, and %+d moved since", m.Quantity, m.OnHand-m.Deficit-m.Quantity)
	case journal.NoteBeforeCount:
		return fmt.Sprintf("%+d, already in a later count", m.Quantity)
	case journal.NoteBeyondBook:
		return fmt.Sprintf("%d taken, %d more than on hand", -m.Quantity, m.Change-m.Quantity)
	case journal.NoteSettlesDeficit:
		return fmt.Sprintf("%d added, of which %d offset the deficit", m.Quantity, m.Quantity-m.Change)
	}
	return m.Note
}

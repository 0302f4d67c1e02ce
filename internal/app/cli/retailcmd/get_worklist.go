package retailcmd

import (
	"cmp"
	"fmt"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// renderWorklist prints a row for each line. The lines of a bundle share their number.
func renderWorklist(list *worklist.Worklist, w *ui.Page) {
	w.Printf("worklist %s  %s  %s, %s at stake, %s to spend\n", list.Location, list.Day, ui.Plural(int64(len(list.Items)), "item"),
		formatEstimate(list.Stake, list.Currency), formatEstimate(list.Spend, list.Currency))
	w.Printf("accepted today: %d of at most %s, for %s\n", list.AcceptedItems, ui.Plural(list.MaxItems, "item"), formatEstimate(list.AcceptedSpend, list.Currency))
	for _, o := range list.LeftOut {
		w.Printf("left out: %s (%s)\n", ui.Plural(o.Proposals, "proposal"), o.Reason)
	}
	if len(list.Items) == 0 {
		return
	}
	table := ui.NewTable(">ITEM", "KIND", "FROM", "SKU", "POOL", ">QUANTITY", ">PRICE", ">NEW PRICE", ">STAKE", "CONFIDENCE")
	for i, item := range list.Items {
		for _, l := range item.Lines {
			quantity, price, suggested, stake := "-", "-", "-", "no price"
			if item.Kind != event.ProposalPriceUp && item.Kind != event.ProposalPriceDown {
				quantity = fmt.Sprintf("%d", event.InUnits(l.Quantity, l.Decimals))
			}
			if l.Suggested > 0 {
				price = joinNonEmpty(l.Price.String(), " ", l.Currency)
				suggested = joinNonEmpty(l.Suggested.String(), " ", l.Currency)
			}
			if l.Price > 0 {
				stake = formatEstimate(l.Stake, l.Currency)
			}
			table.AddRow(i+1, item.Kind, cmp.Or(item.From, "-"), cmp.Or(l.SKU, ui.QuoteText(l.Query)), cmp.Or(l.Pool, "-"),
				quantity, price, suggested, stake, cmp.Or(l.Confidence, "-"))
		}
	}
	w.Println()
	w.PrintTable(table)
}

// formatEstimate rounds to two places.
func formatEstimate(amount state.Decimal, currency string) string {
	const cent = state.One / 100
	rounded := (amount + cent/2) / cent * cent
	return joinNonEmpty(rounded.String(), " ", currency)
}

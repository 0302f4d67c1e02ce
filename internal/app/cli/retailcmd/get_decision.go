package retailcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

func newGetDecision() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "decision ID",
		Short:   "Show a sourcing decision, its cost, and why other locations were not chosen",
		Long:    "ID is a decision id (d-…), or an order number to show that order's latest decision.",
		Example: "  anabranch get decision A-000003\n  anabranch get decision A-000003 --why-not sanlitun\n  anabranch get decision d-00a1f4c2… -o yaml",
	}
	cmd.Flags().String("why-not", "", "also explain why this location was not chosen")
	return api.NewLookupCommand(cmd, "/v1/decisions/{id}", printDecision)
}

func printDecision(ctx context.Context, l *api.Lookup) error {
	if !strings.HasPrefix(l.Key, "d-") {
		orderQuery := maps.Clone(l.Query)
		orderQuery.Del("why_not")
		o, _, err := api.Call[answer[orderrow.State]](ctx, l.Client, api.Get(orderQuery, "orders", l.Key))
		if err != nil {
			return err
		}
		decisions := o.value.Decisions
		if len(decisions) == 0 {
			return fmt.Errorf("order %s has no stored decision", l.Key)
		}
		l.Key = decisions[len(decisions)-1].ID
	}
	return viewOf(renderDecision)(ctx, l)
}

// decisionAnswer keeps the decision's time as the node wrote it.
type decisionAnswer struct {
	order.DecisionState
	Decision struct {
		explanation.DecisionRow
		Time string `v:"time"`
	} `v:"decision"`
}

func formatParts(parts []event.Part) string {
	texts := make([]string, len(parts))
	for i, p := range parts {
		texts[i] = fmt.Sprintf("%d from %s/%s", p.Quantity, p.Location, p.Pool)
	}
	return strings.Join(texts, ", ")
}

func renderDecision(d *decisionAnswer, w *ui.Page) {
	row, subject := d.Decision, "order "+d.Order
	if number, isReservation := strings.CutPrefix(d.Order, order.ReservationPrefix); isReservation {
		subject = "reservation " + number
	}
	w.Printf("decision %s\n%s, attempt %d, %s\nbecause %s\ncost %s %s%s, policy %s version %d\n\n", row.ID, subject,
		row.Attempt, row.Time, row.Because, row.Cost.Total, row.Cost.Currency, formatTerms(row.Cost.Terms), row.Policy.Name, row.Policy.Version)
	lines := ui.NewTable(">LINE", "SKU", ">QUANTITY", "OUTCOME", "PARTS", "REASON")
	for _, l := range d.Lines {
		lines.AddRow(l.Line, l.SKU, l.Quantity, describeOutcome(&l), formatParts(l.Parts), l.Reason)
	}
	w.PrintTable(lines)
	w.PrintFilledTables(tabulateDeliveries(row.DecisionRow), tabulatePlaces(&row.DecisionRow))
	if row.Bound != "" {
		w.Printf("%s\n", row.Bound)
	}
	switch row.Optimality {
	case explanation.Proven:
		w.Printf("the plan is proven optimal\n")
	case explanation.NotProven:
		w.Printf("the plan is not proven optimal: the search reached a limit, so a cheaper split may exist\n")
	}
	if a := d.WhyNot; a != nil && a.IsStored {
		w.Printf("why not %s: %s\n", a.Location, a.Because)
	} else if a != nil {
		w.Printf("why not %s, based on current master data: %s\n", a.Location, a.Because)
	}
}

func describeOutcome(l *explanation.LineExplanation) string {
	got := orderrow.SumParts(l.Parts)
	if l.Outcome == event.Allocated && got == 0 {
		return "allocated, without stock"
	}
	if l.Outcome == event.Allocated && got < l.Quantity {
		return fmt.Sprintf("allocated %d of %d", got, l.Quantity)
	}
	return l.Outcome
}

// formatTerms gives the terms that make up a plan's cost.
func formatTerms(t event.CostTerms) (text string) {
	values := []state.Decimal{t.Shipping, t.Handling, t.Split, t.Capacity, t.Acceptance, t.Rules, t.Opportunity}
	for i, name := range strings.Fields("shipping handling split capacity acceptance rules opportunity") {
		if values[i] != 0 {
			text = joinNonEmpty(text, " + ", name+" "+values[i].String())
		}
	}
	if t.Markdown != 0 {
		text += " - markdown " + t.Markdown.String()
	}
	return prefixText(" = ", text)
}

// tabulatePlaces has a column for each term of ALONE, where HANDLING counts once for each unit that a place
// fills. The rarer terms appear only where a place has them.
func tabulatePlaces(d *explanation.DecisionRow) *ui.Table {
	rare := slices.ContainsFunc(d.Places, func(p explanation.PlaceTerms) bool { return p.Acceptance != 0 || p.Rules != 0 })
	columns := []string{"PLACE", "CHOSEN", ">FILLS", ">ALONE", ">SHIPPING", ">DISTANCE", ">CAPACITY", ">HANDLING"}
	if rare {
		columns = append(columns, ">ACCEPTANCE", ">RULES")
	}
	priced := slices.ContainsFunc(d.Places, func(p explanation.PlaceTerms) bool { return p.Opportunity != 0 })
	if priced {
		columns = append(columns, ">OPPORTUNITY")
	}
	if d.IsLaterParcel {
		columns = append(columns, ">SPLIT")
	}
	t := ui.NewTable(append(columns, "WHY NOT")...)
	for _, p := range d.Places {
		cells := []any{p.Location, "", p.Fills, p.Alone, p.Shipping, p.Distance, p.Capacity, event.Amount(p.Handling, p.Fills, d.Decimals)}
		if p.Chosen {
			cells[1] = "yes"
		}
		if p.Fills == 0 {
			cells[3] = "-"
		}
		if rare {
			cells = append(cells, p.Acceptance, p.Rules)
		}
		if priced {
			cells = append(cells, p.Opportunity)
		}
		if d.IsLaterParcel {
			cells = append(cells, p.Split)
		}
		t.AddRow(append(cells, p.Why)...)
	}
	return t
}

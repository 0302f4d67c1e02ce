package retailcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

func renderOrder(o *orderrow.State, w *ui.Page) {
	w.Printf("order %s  %s  attempt %d  placed %s\n", o.Order, o.State, o.Attempt, o.Placed)
	if terms := describeTerms(o); terms != "" {
		w.Println(terms)
	}
	if h := o.Hold; h != nil {
		w.Printf("on hold since %s, by %s: %s\n", formatDate(h.Since), describeAuthor(h.Author, h.VerifiedAuthor), h.Reason)
	}
	if len(o.Risks) > 0 {
		w.Println("at risk: " + strings.Join(o.Risks, ", "))
	}
	w.Println()
	columns := []string{">LINE", "SKU", ">QUANTITY", ">PRICE", ">WAITING", ">BACKORDERED", ">FAILED", ">SHIPPED", ">CANCELLED", ">EXPIRED", ">RETURNED", "RESERVED"}
	if slices.ContainsFunc(o.Lines, func(l orderrow.Line) bool { return describeLine(&l) != "" }) {
		columns = append(columns, "NOTE")
	}
	lines := ui.NewTable(columns...)
	for _, l := range o.Lines {
		var parts []event.Part
		for _, p := range l.Parts {
			parts = append(parts, event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
		row := []any{l.Line, l.SKU, l.Quantity, l.UnitPrice, l.Waiting, l.Backordered, l.Failed, l.Shipped, l.Cancelled, l.Expired, l.Returned, formatParts(parts), describeLine(&l)}
		lines.AddRow(row[:len(columns)]...)
	}
	w.PrintTable(lines)
	history := ui.NewTable("CHANGE", "TIME", "DOCUMENT", "DETAILS")
	for _, e := range o.History {
		history.AddRow(e.Change, e.At.String(), e.Document, describeChange(&e))
	}
	deadlines := ui.NewTable("DEADLINE", "LOCATION", "DUE", "SOURCED AGAIN")
	for _, d := range o.Deadlines {
		deadlines.AddRow(d.Step, d.Location, formatDate(d.Due), formatDate(d.MovesAt))
	}
	w.PrintFilledTables(tabulateShipments(o.Shipments), tabulateReturns(o.Returns), tabulateDecisions(o.Decisions),
		tabulateDeliveries(o.Decisions...), deadlines, history)
}

// describeTerms says how and by when the order is to reach its customer, if it has asked for anything.
func describeTerms(o *orderrow.State) (text string) {
	if p := o.Pickup; p != nil {
		text = joinNonEmpty("pickup"+prefixText(" at ", p.Location)+": "+p.State, " until ", formatDate(p.CollectBy))
	}
	for _, term := range []string{prefixText("service ", o.Service), prefixText("promised by ", formatDate(o.PromisedBy)), prefixText("from reservation ", o.Reservation), prefixText("imported as ", o.Imported)} {
		text = joinNonEmpty(text, ", ", term)
	}
	return text
}

func describeLine(l *orderrow.Line) string {
	var notes []string
	if l.Bundle != nil {
		notes = append(notes, "part of "+l.Bundle.SKU)
	}
	if l.WithoutStock {
		notes = append(notes, "without stock")
	}
	if l.Replaces != "" {
		notes = append(notes, "instead of "+l.Replaces)
	}
	if l.Substituted > 0 {
		notes = append(notes, fmt.Sprintf("%d substituted", l.Substituted))
	}
	if l.Excess > 0 {
		notes = append(notes, fmt.Sprintf("%d not ordered", l.Excess))
	}
	return strings.Join(notes, ", ")
}

func describeChange(e *event.OrderChanged) string {
	author := describeAuthor(e.Author, e.VerifiedAuthor)
	text := joinNonEmpty(joinNonEmpty(prefixText("at ", e.Location), " ", prefixText("until ", formatDate(e.Until))), ": ", e.Because)
	text = joinNonEmpty(joinNonEmpty(prefixText("by ", author), ": ", e.Reason), "; ", text)
	for _, l := range e.Lines {
		text = joinNonEmpty(text, "; ", joinNonEmpty(fmt.Sprintf("%d × %s", l.Quantity, l.SKU), ": ", formatParts(l.Parts)))
	}
	return text
}

func tabulateShipments(shipments []orderrow.Shipment) *ui.Table {
	t := ui.NewTable("SHIPMENT", "STATE", "TIME", "FROM", "TRACKING", "GOODS")
	for _, s := range shipments {
		var goods []string
		for _, l := range s.Lines {
			text := fmt.Sprintf("%d × %s", l.Quantity, l.SKU)
			if s.Location == "" {
				text = joinNonEmpty(text, ": ", formatParts(l.Parts))
			}
			goods = append(goods, text)
		}
		t.AddRow(s.Document, s.State, formatDate(s.At), joinNonEmpty(s.Location, " ", prefixText("to ", s.Store)),
			joinNonEmpty(s.Carrier, " ", s.TrackingNumber), strings.Join(goods, "; "))
	}
	return t
}

func tabulateReturns(returns []orderrow.Return) *ui.Table {
	t := ui.NewTable("RETURN", "STATE", "TIME", "LOCATION", "REASON", "GOODS")
	for _, r := range returns {
		var goods []string
		for _, l := range r.Lines {
			goods = append(goods, fmt.Sprintf("%d × %s", l.Quantity, l.SKU))
		}
		progress := r.State + prefixText(" for its shipment until ", formatDate(r.WaitsUntil))
		t.AddRow(r.Document, progress, formatDate(r.At), r.Location, r.Reason, strings.Join(goods, "; "))
	}
	return t
}

func tabulateDecisions(decisions []explanation.DecisionRow) *ui.Table {
	t := ui.NewTable("DECISION", "ATTEMPT", "TIME", "COST", "POLICY", "BECAUSE")
	for _, d := range decisions {
		t.AddRow(d.ID, d.Attempt, d.Time.String(), d.Cost.Total.String()+" "+d.Cost.Currency, fmt.Sprintf("%s v%d", d.Policy.Name, d.Policy.Version), d.Because)
	}
	return t
}

func tabulateDeliveries(decisions ...explanation.DecisionRow) *ui.Table {
	t := ui.NewTable("DELIVERY FROM", "ATTEMPT", "BY", "DATES")
	for _, row := range decisions {
		for _, d := range row.Deliveries {
			by, dates := "pickup", "ready at "+formatDate(d.ReadyAt)
			if d.Service != "" {
				by, dates = fmt.Sprintf("%s, %s %s", d.Service, d.Price, d.Currency), "ships by "+formatDate(d.ShipsBy)+", arrives by "+formatDate(d.ArrivesBy)
			}
			if d.ShipsBy != 0 && d.ReadyAt != 0 {
				by, dates = "parcel to the store", "ships by "+formatDate(d.ShipsBy)+", ready at "+formatDate(d.ReadyAt)
			}
			if d.Backordered {
				dates += ", if the supply comes"
			}
			t.AddRow(d.Location, row.Attempt, by, dates)
		}
	}
	return t
}

func renderReservation(r *order.ReservationState, w *ui.Page) {
	w.Printf("reservation %s  %s  owner %s  expires %s\n\n", r.Reservation, r.State, r.Owner, formatDate(r.Expires))
	lines := ui.NewTable(">LINE", "SKU", ">QUANTITY", ">TAKEN OVER", ">FAILED", "RESERVED")
	for _, l := range r.Lines {
		lines.AddRow(l.Line, l.SKU, l.Quantity, l.TakenOver, l.Failed, formatParts(l.Parts))
	}
	w.PrintTable(lines)
	w.PrintFilledTables(tabulateDecisions(r.Decisions))
}

// formatDate leaves out fractions of a second, and returns "" for a time that is not set.
func formatDate(t state.Time) string {
	if t <= 0 {
		return ""
	}
	return t.Wall().UTC().Format(time.RFC3339)
}

// prefixText returns "" for an empty text.
func prefixText(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

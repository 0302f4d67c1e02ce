package retailcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/reference"
)

// newGet groups the read-only queries. Package cli adds those that operators declare as lookups.
func newGet() *cobra.Command {
	return ui.NewGroup("get", "Query stock, shelves, tags, customers, orders, reservations, decisions and alerts",
		"  anabranch get stock glasses-7 --near 39.93,116.45",
		newGetStock(), newGetTag(), newGetCustomer(), newGetRecommendations(), newGetDecision(), newGetAlert())
}

// lookupViews are for the lookups that have tables made for them.
var lookupViews = map[string]cli.LookupView{
	"order":       {Print: viewOf(renderOrder), Example: "536365"},
	"reservation": {Print: viewOf(renderReservation), Example: "cart-17"},
	"policy":      {Print: printPolicy, Example: "allocation --history"},
	"staff":       {Print: viewOf(renderAccount), Example: "s-204 --from 2026-11-01"},
	"account":     {Print: viewOf(renderAccount), Example: "sales --daily"},
	"credit":      {Example: "order:A-000003"},
	"worklist":    {Print: viewOf(renderWorklist), Example: "sanlitun"},
	"shelf":       {Print: printListing, Example: "sanlitun --differences", Sets: []string{"after", "limit"}},
	"count":       {Print: printListing, Example: "sanlitun-2026-06-01 --zone window", Sets: []string{"after", "limit"}},
	"sensors":     {Print: viewOf(renderSensors), Example: "boutique"},
}

func newGetStock() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "stock SKU",
		Short:   "Show an SKU's stock at every location and pool",
		Example: "  anabranch get stock glasses-7 --near 39.93,116.45\n  anabranch get stock glasses-7 --near 39.93,116.45 --open --quantity 2\n  anabranch get stock glasses-7 --history --location sanlitun",
	}
	cmd.Flags().String("near", "", "LAT,LON in degrees, to list the nearest location first")
	cmd.Flags().Bool("open", false, "list only open stores with stock available to promise")
	cmd.Flags().Int64("quantity", 0, "list only stock pools that can promise this many units")
	cmd.Flags().String("at", "", "show opening hours for this time, such as 2026-11-20T18:30:00+08:00, instead of now")
	cmd.Flags().String("location-group", "", "list only the locations of this group")
	cmd.Flags().Int64("limit", 0, "maximum stock pools with available stock to list, up to 100 (the nearest, "+
		"with --near); with --history, movements per pool (default 20)")
	cmd.Flags().Bool("history", false, "explain each pool's stock, and list its recent movements with their causes")
	cmd.Flags().String("location", "", "with --history, only this location")
	cmd.Flags().String("pool", "", "with --history, only this pool of the location")
	cmd.Flags().String("after", "", "with --history, the cursor for a pool's older movements")
	return api.NewLookupCommand(cmd, "/v1/stock/{sku}", printStock)
}

// listUnitStates returns the deductions whose columns follow ON HAND. Safety stock and doubt are shown beside the ATP.
func listUnitStates(p *hold.Position) []hold.Deduction {
	return slices.DeleteFunc(p.Deductions(), func(d hold.Deduction) bool {
		return d.Name == hold.DeductionSafety || d.Name == hold.DeductionInDoubt
	})
}

func renderStock(s *inventory.StockAnswer, w *ui.Page) {
	columns := []string{"LOCATION", "POOL", ">ON HAND"}
	for _, d := range listUnitStates(&hold.Position{}) {
		columns = append(columns, ">"+strings.ToUpper(d.Name))
	}
	columns = append(columns, ">IN TRANSIT", ">SAFETY", ">ATP", ">CONFIDENCE", ">DISTANCE")
	if slices.ContainsFunc(s.Places, func(p inventory.StockPlace) bool { return p.Hours != nil }) {
		columns = append(columns, "LOCAL TIME", "HOURS")
	}
	t, zones := ui.NewTable(columns...), &reference.TimeZones{}
	for _, p := range s.Places {
		distance := ""
		if p.Distance >= 0 {
			distance = fmt.Sprintf("%.1f km", float64(p.Distance)/1000)
		}
		onHand := fmt.Sprint(p.OnHand)
		if p.Missing > 0 {
			onHand += fmt.Sprintf(" (%d missing)", p.Missing)
		}
		if p.NotFound > 0 {
			onHand += fmt.Sprintf(" (%d not found)", p.NotFound)
		}
		if p.IsDeleted {
			onHand += " (location deleted)"
		}
		if p.Deficit > 0 {
			onHand += fmt.Sprintf(" (deficit %d)", p.Deficit)
		}
		localTime, hours := describeHours(zones, p.Hours)
		row := []any{p.Location, p.Pool, onHand}
		for _, d := range listUnitStates(p.Position()) {
			row = append(row, d.Units)
		}
		row = append(row, p.InTransit, p.SafetyStock, p.ATP, p.Confidence, distance, localTime, hours)
		t.AddRow(row[:len(columns)]...)
	}
	w.PrintTable(t)
	t = ui.NewTable("INBOUND TO", "POOL", ">QUANTITY", "ARRIVES", "SUPPLIER ORDER")
	for _, in := range s.Inbound {
		t.AddRow(in.Location, in.Pool, in.Quantity, in.Arrives.String(), in.SupplierOrder)
	}
	if t.Len() > 0 {
		w.PrintTable(t)
	}
	t = ui.NewTable("ASKED IN VAIN AT", "DAY", ">CUSTOMERS", ">ANONYMOUS", ">UNITS")
	for _, u := range s.Unmet {
		t.AddRow(u.Location, u.Day, u.Customers, u.Anonymous, u.Units)
	}
	if s.HasMoreUnmet {
		t.AddRow("(more in the report unmet-demand)", "", "", "", "")
	}
	if t.Len() > 0 {
		w.PrintTable(t)
	}
}

// describeHours tells all times by the place's own clocks.
func describeHours(zones *reference.TimeZones, h *inventory.PlaceHours) (localTime, hours string) {
	if h == nil {
		return "", ""
	}
	shorten := func(local string) string {
		return strings.Replace(local[:min(len(local), len("2006-01-02T15:04"))], "T", " ", 1)
	}
	hours = "closed"
	if h.Open {
		hours = "open"
	}
	if change := max(h.OpensAt, h.ClosesAt); change != 0 {
		hours += " until " + shorten(zones.FormatLocalTime(h.Timezone, change))
	}
	return shorten(h.LocalTime), hours
}

package retailcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
)

// printListing prints all pages of the items and differences of a shelf or a count session.
func printListing(ctx context.Context, l *api.Lookup) error {
	var all rawListing
	all.Page.Items, all.Page.Differences = []json.RawMessage{}, []json.RawMessage{}
	if l.Query.Get("differences") != "true" && l.Query.Get("zone") == "" {
		l.Query.Del("differences")
		if err := all.appendPages(ctx, l); err != nil {
			return err
		}
	}
	l.Query.Set("differences", "true")
	if err := all.appendPages(ctx, l); err != nil {
		return err
	}
	doc, err := json.Marshal(all)
	var shown answer[listing]
	if err = cmp.Or(err, shown.UnmarshalJSON(doc)); err != nil {
		return err
	}
	return l.Out.PrintDocument(doc, shown.value.renderTables)
}

// rawListing is a shelf or a count session, with fields that this build does not know intact.
type rawListing struct {
	Location string          `json:"location,omitempty"`
	Count    json.RawMessage `json:"count,omitempty"`
	Page     struct {
		TotalItems       int               `json:"total_items"`
		TotalDifferences int               `json:"total_differences"`
		Items            []json.RawMessage `json:"items"`
		Differences      []json.RawMessage `json:"differences"`
		Next             string            `json:"next"`
	} `json:"page"`
	route.NamedProducts
}

func (r *rawListing) appendPages(ctx context.Context, l *api.Lookup) error {
	l.Query.Set("limit", strconv.Itoa(shelf.MaxLimit))
	l.Query.Del("after")
	for {
		more, _, err := api.Call[rawListing](ctx, l.Client, l.Request())
		if err != nil {
			return err
		}
		more.Page.Items = append(r.Page.Items, more.Page.Items...)
		more.Page.Differences = append(r.Page.Differences, more.Page.Differences...)
		if more.Products == nil {
			more.Products = r.Products
		} else {
			maps.Copy(more.Products, r.Products)
		}
		more.Error = cmp.Or(more.Error, r.Error)
		*r = more
		if r.Page.Next == "" {
			return nil
		}
		l.Query.Set("after", r.Page.Next)
	}
}

// listing is a shelf or, if it has a Count, a session.
type listing struct {
	shelf.ShelfAnswer
	Count *shelf.Count `v:"count"`
}

func (l *listing) renderTables(w *ui.Page) {
	totals := ui.Plural(l.Page.TotalItems, "item") + ", " + ui.Plural(l.Page.TotalDifferences, "difference")
	if l.Count == nil {
		w.Printf("shelf %s  %s\n", l.Location, totals)
	} else {
		renderCount(l.Count, totals, w)
	}
	items := ui.NewTable("SKU", ">BOOK", ">SEEN", "ZONES", "COUNTED")
	for _, i := range l.Page.Items {
		var book, seen any = "-", "-"
		if i.Observed {
			book, seen = i.Book, i.Seen+i.Since
		}
		zones := joinNonEmpty(formatZones(i.Zones), "; ", describeSince(i.Since))
		separator := "; "
		if l.Count == nil { // a shelf includes the unconfirmed units, while a session shows only what it has read
			separator = "; includes "
		}
		zones = joinNonEmpty(zones, separator, describeUnconfirmed(i.Unconfirmed))
		items.AddRow(nameItem(i.SKU, i.GTIN), book, seen, zones, formatOptionalTime("", i.Counted))
	}
	differences := ui.NewTable("ZONE", "SKU", "DIFFERENCE", "ALERTED")
	for _, d := range l.Page.Differences {
		alerted := ""
		if d.Lasting {
			alerted = "yes"
		}
		differences.AddRow(cmp.Or(d.Zone, "-"), nameItem(d.SKU, d.GTIN), describeDifference(&d), alerted)
	}
	w.PrintFilledTables(items, differences)
}

func renderCount(c *shelf.Count, totals string, w *ui.Page) {
	scope := joinNonEmpty(c.Location, ": ", strings.Join(c.Zones, ", "))
	w.Printf("count %s  %s%s%s\n%s", c.Session, joinNonEmpty(c.Status, "  at ", scope),
		formatOptionalTime("  started ", c.Started), formatOptionalTime("  ended ", c.Ended), ui.Plural(c.Tags, "tag"))
	if c.Status == shelf.StatusDone { // before, "0 differences" would mislead
		w.Printf(", %s", totals)
	}
	if c.ReadRate > 0 {
		w.Printf("; read rate %s", formatShare(c.ReadRate))
	}
	for _, note := range []struct {
		n          int64
		noun, what string
	}{
		{c.Unidentified, "tag", "of no known item"}, {c.Packaging, "tag", "of packaging"}, {c.Sold, "tag", "already sold"},
		{c.Outside, "tag", "outside its zones"}, {c.Late, "tag", "too late"},
		{c.Booked, "SKU", "booked"}, {c.Skipped, "SKU", "not compared"},
	} {
		if note.n > 0 {
			w.Printf("; %s %s", ui.Plural(note.n, note.noun), note.what)
		}
	}
	w.Println()
	if c.IsIncomplete {
		w.Printf("incomplete: %s\n", describeCoverage(c))
	}
}

// describeCoverage says what an incomplete session has left out.
func describeCoverage(c *shelf.Count) string {
	if c.Status == shelf.StatusAbandoned || c.Status == shelf.StatusEmpty {
		return "nothing was compared, and stock is unchanged"
	}
	text := "a part of the scope was skipped, or an upload was lost"
	if len(c.Uncovered) > 0 {
		text = "did not cover " + strings.Join(c.Uncovered, ", ")
	}
	if c.Unjudged > 0 {
		text += "; the missed tags of " + ui.Plural(c.Unjudged, "SKU") + " are not written off"
	}
	return text
}

func describeDifference(d *event.Difference) string {
	switch d.Kind {
	case event.DifferenceMisplaced:
		return joinNonEmpty(fmt.Sprintf("%d misplaced", d.Units), ": take to ", d.Home)
	case event.DifferenceUnknown:
		return fmt.Sprintf("%d of an unknown product", d.Units)
	}
	var unpaid string
	if d.Unpaid > 0 {
		unpaid = fmt.Sprintf("%d left through an exit unpaid", d.Unpaid)
		if d.Unpaid == d.Units { // there may have been no count, so nothing was "found"
			return joinNonEmpty(unpaid, ", from pool ", d.Pool)
		}
	}
	text := joinNonEmpty(fmt.Sprintf("%d %s: %d expected, %d found", d.Units, d.Kind, d.Expected, d.Found), " in pool ", d.Pool)
	return joinNonEmpty(joinNonEmpty(text, "; ", unpaid), "; ", describeUnconfirmed(d.Unconfirmed))
}

// describeUnconfirmed words the units that a count has missed, but that its read rate can explain.
func describeUnconfirmed(units int64) string {
	if units == 0 {
		return ""
	}
	return fmt.Sprintf("%d unconfirmed, still promised", units)
}

// describeSince says why the tags that were counted are not what is there now.
func describeSince(units int64) string {
	switch {
	case units < 0:
		return fmt.Sprintf("%d left since", -units)
	case units > 0:
		return fmt.Sprintf("%d came since", units)
	}
	return ""
}

func formatZones(zones []event.ZoneTags) string {
	var text string
	for _, z := range zones {
		if z.Zone == "" && len(zones) > 1 {
			z.Zone = "(no zone)"
		}
		text = joinNonEmpty(text, ", ", joinNonEmpty(z.Zone, " ", strconv.FormatInt(z.Tags, 10)))
	}
	return text
}

func newGetTag() *cobra.Command {
	return api.NewLookupCommand(&cobra.Command{
		Use:     "tag EPC",
		Short:   "Show an RFID tag's product and its current or last known location",
		Long:    "EPC is hexadecimal, an EPC URI, a GS1 element string or a Digital Link URI.",
		Example: "  anabranch get tag urn:epc:id:sgtin:9521234.000030.1",
	}, "/v1/tags/{epc}", viewOf(renderTag))
}

func renderTag(a *rfid.TagStatus, w *ui.Page) {
	status := "never seen"
	switch {
	case a.Present:
		status = "present" + formatOptionalTime(" since ", a.Time)
	case a.Time > 0:
		status = "last seen " + formatLocalTime(a.Time)
	}
	if a.Sold {
		status = "sold, " + status
	}
	t := ui.NewTable("TAG", "SKU", "LOCATION", "ZONE", "STATUS")
	t.AddRow(a.EPC, nameItem(a.SKU, a.GTIN), a.Location, a.Zone, status)
	w.PrintTable(t)
}

package retailcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// lineFormat words a record as a short label and a text. Without a label it is not shown.
type lineFormat func(value []byte) (what, text string, err error)

// stockLines words the records about stock.
var stockLines = map[string]lineFormat{
	"stock.alert": describeAs(describeStockAlert),
	"alert.extended": describeAs(func(r *event.AlertRevised) (string, string) {
		return "unsold", fmt.Sprintf("also %s, %d in all", formatTags(r.Tags), r.Remaining)
	}),
	"alert.withdrawn": describeAs(func(r *event.AlertRevised) (string, string) {
		text := "the alert about " + cmp.Or(formatTags(r.Tags), r.Document, "goods without a document")
		if r.Kind == event.AlertTillsOffline {
			text = "the alert about the offline POS"
		}
		text = joinNonEmpty(text, ": ", describeWithdrawal(r.Reason))
		if r.Remaining > 0 {
			text += fmt.Sprintf("; %d still unsold", r.Remaining)
		}
		return "withdrawn", text
	}),
	"delivery.confirmed": describeAs(func(r *event.DeliveryConfirmed) (string, string) {
		return "confirmed", fmt.Sprintf("%s: %s passed %s", r.Document, ui.Plural(r.Units, "unit"), cmp.Or(r.Zone, "the dock"))
	}),
	"master_data.alert": describeAs(func(r *event.MasterDataAlert) (string, string) {
		return "master data", r.Detail + "; " + r.Remedy
	}),
	"transfer.suggested": describeAs(func(r *event.TransferSuggested) (string, string) {
		return "suggested", fmt.Sprintf("send %d × %s to %s: %s", r.Quantity, r.SKU, r.To, formatOutlook(r.Outlook))
	}),
	"price.suggested": describeAs(func(r *event.PriceSuggested) (string, string) {
		text := "mark " + r.SKU + " " + r.Kind
		if r.Price != r.Suggested {
			text += fmt.Sprintf(" from %s to %s %s", r.Price, r.Suggested, r.Currency)
		}
		return "suggested", text + ": " + formatOutlook(r.Outlook)
	}),
	"worklist.suggested": describeAs(func(r *worklist.Worklist) (string, string) {
		return "worklist", fmt.Sprintf("%s for %s, with %s at stake", ui.Plural(int64(len(r.Items)), "item"), r.Day, formatEstimate(r.Stake, r.Currency))
	}),
	"assortment.suggested": describeAs(func(r *event.AssortmentSuggested) (string, string) {
		return "suggested", fmt.Sprintf("%s %s: %d here; nearby %d ordered online, %d asked for, %d searched for",
			r.Kind, cmp.Or(r.SKU, fmt.Sprintf("%q", r.Query)), r.Here, r.Online, r.Asked, r.Searched) + formatConfidence(r.Confidence)
	}),
}

func describeWithdrawal(reason string) string {
	switch reason {
	case event.WithdrawnSold:
		return "sold, shipped or transferred"
	case event.WithdrawnSeenAgain:
		return "seen in the store again"
	case event.WithdrawnTillsOnline:
		return "sales are arriving again, so theft alerts resume"
	case event.WithdrawnExplained:
		return "the departures were not unpaid after all"
	case event.WithdrawnReplaced:
		return "a newer alert replaces it"
	case event.WithdrawnCorrected:
		return "the master data has been corrected"
	}
	return reason
}

func describeAs[T any](describe func(*T) (what, text string)) lineFormat {
	return func(value []byte) (what, text string, err error) {
		var record answer[T]
		if err = record.UnmarshalJSON(value); err == nil {
			what, text = describe(&record.value)
		}
		return what, text, err
	}
}

// printFormatted reports whether the record's type has a [lineFormat].
func (s *screen) printFormatted(value []byte) (bool, error) {
	var head struct {
		Type, Location, Contact, Customer, Staff string
		Time                                     time.Time
	}
	err := json.Unmarshal(value, &head)
	format, who := stockLines[head.Type], head.Location
	if format == nil {
		format, who = staffLines[head.Type], cmp.Or(head.Contact, head.Customer, head.Staff, head.Location)
	}
	if err != nil || format == nil {
		return false, err
	}
	what, text, err := format(value)
	if what != "" {
		s.printUnlessQuiet(&outputRecord{Time: head.Time}, who, what, text)
	}
	return true, err
}

func describeStockAlert(r *event.StockAlert) (what, text string) {
	if step := event.DescribeOverdue(r.Kind); step != "" {
		return "overdue", "order " + r.Document + " was not " + step + " in time"
	}
	product := event.FormatProduct(r.SKU, r.Name, r.Variant)
	switch r.Kind {
	case event.AlertDiscrepancy:
		return "discrepancy", joinNonEmpty(fmt.Sprintf("%s: %d in system inventory, %d found",
			product, r.Expected, r.Found), "; look at ", r.Zone)
	case event.AlertMisplaced:
		return "misplaced", joinNonEmpty(fmt.Sprintf("%d × %s at %s", r.Found, product, r.Zone), ": take to ", r.Home)
	case event.AlertOutOfStock:
		return "sold out", fmt.Sprintf("%s: %d elsewhere", product, r.Elsewhere)
	case event.AlertBelowSafety:
		return "low", fmt.Sprintf("%s: %d free, safety stock %d", product, r.Here, r.SafetyStock)
	case event.AlertSupplyReduced, event.AlertSupplyDelayed, event.AlertSupplyOverdue:
		return strings.TrimPrefix(r.Kind, "supply_"), fmt.Sprintf("%d × %s of supplier order %s; %d backordered", r.Quantity, product, r.Document, r.Expected)
	case event.AlertUnsoldExit:
		return "unsold", joinNonEmpty(describeDeparture(r), ": ", formatEvidence(orEmpty(r.Gate).Evidence))
	case event.AlertTillsOffline:
		return "POS offline", ui.Plural(r.Found, "departure") + " since the last sale; theft alerts are on hold"
	case event.AlertCountIncomplete:
		return "incomplete", describeIncompleteCount(r)
	case event.AlertDeliveryMismatch:
		for _, d := range orEmpty(r.Gate).Differences {
			text = joinNonEmpty(text, "; ", fmt.Sprintf("%d × %s instead of %d", d.Found, d.SKU, d.Expected))
		}
		return "mismatch", cmp.Or(r.Document, "no document") + ": " + text
	case event.AlertReplenish:
		return "replenish", fmt.Sprintf("order %d × %s: %s", r.Quantity, product, formatOutlook(orEmpty(r.Outlook)))
	case event.AlertSlowSeller:
		return "slow seller", product + ": " + formatOutlook(orEmpty(r.Outlook))
	case event.AlertPriceDiverges:
		for _, p := range r.Prices {
			text = joinNonEmpty(text, ", ", joinNonEmpty(p.Price.String(), " in ", p.Channel))
		}
		return "price gap", product + ": " + text
	}
	return r.Kind, product
}

func describeDeparture(r *event.StockAlert) string {
	return formatTags(orEmpty(r.Gate).Tags) + " left by " + cmp.Or(r.Zone, "the exit")
}

// formatEvidence is shorter than the evidence's own sentences, so that an alert fits on one line.
func formatEvidence(e *event.ExitEvidence) string {
	if e == nil {
		return ""
	}
	text := ui.Plural(e.Reads, "read")
	if e.RSSI != 0 {
		text += fmt.Sprintf(" at up to %d dBm", int64(e.RSSI/state.One))
	}
	if e.EarlierSightings > 0 {
		text += ", " + ui.Plural(e.EarlierSightings, "earlier sighting")
	}
	switch {
	case e.WereTillsOffline:
		text += "; waited " + formatSeconds(e.Waited) + " for the offline POS"
	case e.Waited > 0:
		text += "; waited " + formatSeconds(e.Waited) + " for late sales"
	}
	return text
}

func describeIncompleteCount(r *event.StockAlert) string {
	if r.Expected == 0 {
		return "count " + r.Document + " was abandoned or read no goods; stock is unchanged"
	}
	text := fmt.Sprintf("count %s read %d of %s", r.Document, r.Found, ui.Plural(r.Expected, "expected tag"))
	return joinNonEmpty(text, "; count again, starting with ", r.Zone)
}

func formatOutlook(o event.Outlook) string {
	return fmt.Sprintf("%d free, %s sold a day", o.Free, roundDecimal(o.PerDay)) + formatConfidence(o.Confidence)
}

func formatConfidence(confidence string) string {
	if confidence == "" {
		return ""
	}
	return " (" + confidence + " confidence)"
}

// orEmpty returns an optional part of a record, or an empty one.
func orEmpty[T any](part *T) T { return *cmp.Or(part, new(T)) }

// formatTags counts tags by their SKU.
func formatTags(tags []event.Tag) string {
	units := map[string]int{}
	for _, t := range tags {
		units[cmp.Or(nameItem(t.SKU, t.GTIN), t.EPC)]++
	}
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(units)) {
		texts = append(texts, fmt.Sprintf("%d × %s", units[name], name))
	}
	return strings.Join(texts, ", ")
}

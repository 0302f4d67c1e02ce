package gate

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Delivery is the lines of a receipt or a transfer, or a load without a document.
type Delivery struct {
	Kind     string     `v:"kind"`
	Document string     `v:"document"`
	Load     string     `v:"load"`     // if it has no document
	Complete state.Time `v:"complete"` // log time at which no more lines are expected
	Overdue  state.Time `v:"overdue"`  // log time at which it is reported even if nothing was seen
	Reported uint64     `v:"reported"` // hash of the last report
	Alert    string     `v:"alert"`    // decision id, while it stands
}

func (o *Operator) addToDelivery(c operators.Context, m *Movement, document string) {
	m.Delivery = operators.RowKey(m.Kind, document, "")
	if document == "" { // an hour's receipts without a number count as one
		m.Delivery = operators.RowKey(m.Kind, "", timeKey(m.Time/state.Hour))
	}
	rules := o.readPolicy(c)
	d, _ := o.deliveries.Get(c, m.Delivery)
	d.Kind, d.Document = m.Kind, document
	d.Complete, d.Overdue = c.LogTime()+rules.DockQuiet+2*stepDelay, max(d.Overdue, c.LogTime()+rules.DockWait)
	if m.Kind == event.BookedTransferIn {
		d.Overdue = max(d.Overdue, m.Until)
	}
	o.deliveries.Set(c, m.Delivery, d)
	o.lines.Set(c, m.Delivery+operators.RowKey(m.SKU)+operators.RowNumber(m.ID), Ref{Row: m.rowKey()})
	o.scheduleReport(c, m.Delivery, 0)
}

// scheduleReport does nothing for "", the delivery of what no dock door checks.
func (o *Operator) scheduleReport(c operators.Context, delivery string, delay state.Time) {
	if d := o.deliveries.Stored(c, delivery); d != nil {
		o.dropComparison(c, delivery)
		o.reportSteps.Set(c, delivery, max(d.Complete, c.LogTime()+delay))
	}
}

// reportDelivery confirms a delivery or names its differences, unless that has been said. A new
// result withdraws the alert of the one before.
func (o *Operator) reportDelivery(c operators.Context, id string) (operators.Progress, error) {
	d, known := o.deliveries.Get(c, id)
	if !known {
		return operators.Done(), nil
	}
	a := &event.StockAlert{Kind: event.AlertDeliveryMismatch, Document: d.Document, Gate: &event.GateReport{Movement: d.Kind}}
	unlisted := 0
	if !o.reportSteps.IsStepped(c) {
		o.compareAtOnce(c, id, &d, a)
	} else {
		k := o.advanceComparison(c, id, &d, a)
		if k.From != "" {
			return operators.More(id), nil
		}
		unlisted = int(k.Differing) - len(a.Gate.Differences)
	}
	if a.Found == 0 && c.LogTime() < d.Overdue {
		o.reportSteps.Set(c, id, d.Overdue)
	}
	// A door that is known only from its reads may have been taken down since.
	if a.Found == 0 && (c.LogTime() < d.Overdue || !o.Index.IsDescribed(c, c.Key(), event.RoleDock)) {
		a.Expected, a.Gate.Differences = 0, nil
	}
	hash := hashReport(a)
	if hash == d.Reported {
		return operators.Done(), nil
	}
	if d.Alert != "" {
		o.reviseAlert(c, o.Withdrawn, &event.AlertRevised{Alert: d.Alert, Kind: a.Kind, Location: c.Key(), Document: d.Document})
	}
	d.Reported, d.Alert = hash, ""
	if len(a.Gate.Differences) > 0 {
		operators.CountForgotten(c, "alert_lines", unlisted)
		a.Gate.Differences = capList(c, a.Gate.Differences)
		d.Alert = o.emitAlert(c, a)
	} else if a.Found > 0 {
		o.Confirmed.Emit(c, c.Key(), &event.DeliveryConfirmed{Location: c.Key(), Zone: a.Zone, Movement: d.Kind,
			Document: d.Document, Units: a.Found})
	}
	o.deliveries.Set(c, id, d)
	return operators.Done(), nil
}

// compareAtOnce gives an alert its delivery's totals and differences, below feature.SteppedScans.
func (o *Operator) compareAtOnce(c operators.Context, id string, d *Delivery, a *event.StockAlert) {
	lines := followRefs(c, o.lines, id, o.freight)
	counts := o.countLines(c, lines)
	for _, row := range listLoads(d, lines) {
		load := o.loads.Stored(c, row)
		if load == nil {
			continue
		}
		a.Zone = load.Zone
		for _, l := range o.listLots(c, row) {
			if cmp.Or(l.Delivery, load.Owner) == id {
				counts = append(counts, event.DeliveryDifference{SKU: l.SKU, Found: l.Surplus})
			}
		}
	}
	a.Gate.Differences, a.Expected, a.Found = listDifferences(counts)
}

// countLines returns what some lines expect, and how much of that was found.
func (o *Operator) countLines(c operators.Context, lines []*Movement) (counts []event.DeliveryDifference) {
	for _, m := range lines {
		if found := m.Quantity - m.freeUnits(); found > 0 || isTagged(o.Products.Get(c, m.SKU)) {
			counts = append(counts, event.DeliveryDifference{SKU: m.SKU, Expected: m.Quantity, Found: found})
		}
	}
	return counts
}

// listLoads returns, in order, the loads that have goods of some lines, and the delivery's own.
func listLoads(d *Delivery, lines []*Movement) []string {
	loads := []string{d.Load}
	for _, m := range lines {
		for _, match := range m.Docked {
			loads = append(loads, match.Load)
		}
	}
	slices.Sort(loads)
	return slices.Compact(loads)
}

// listDifferences returns the SKUs whose counts differ, and the totals of all.
func listDifferences(counts []event.DeliveryDifference) (differences []event.DeliveryDifference, expected, found int64) {
	for _, n := range sumBySKU(counts) {
		expected, found = expected+n.Expected, found+n.Found
		if n.Expected != n.Found {
			n.Missing, n.Surplus = max(0, n.Expected-n.Found), max(0, n.Found-n.Expected)
			differences = append(differences, n)
		}
	}
	return differences, expected, found
}

// isTagged reports whether a door can be expected to see a product's units.
func isTagged(p *event.Product) bool {
	return p != nil && p.GTIN != "" && p.Decimals == 0
}

func sumBySKU(counts []event.DeliveryDifference) (sums []event.DeliveryDifference) {
	slices.SortFunc(counts, func(a, b event.DeliveryDifference) int { return cmp.Compare(a.SKU, b.SKU) })
	for _, n := range counts {
		if last := len(sums) - 1; last >= 0 && sums[last].SKU == n.SKU {
			sums[last].Expected += n.Expected
			sums[last].Found += n.Found
		} else {
			sums = append(sums, n)
		}
	}
	return sums
}

func hashReport(a *event.StockAlert) uint64 {
	numbers, skus := []int64{a.Expected, a.Found}, []string(nil)
	for _, n := range a.Gate.Differences {
		numbers, skus = append(numbers, n.Expected, n.Found), append(skus, n.SKU)
	}
	return event.HashContent(numbers, skus...)
}

// bookTransfer tells the ledger how much of an inbound transfer's SKU has been seen.
func (o *Operator) bookTransfer(c operators.Context, m *Movement) {
	d := o.deliveries.Stored(c, m.Delivery)
	if d == nil || m.Kind != event.BookedTransferIn || !o.readPolicy(c).BookTransfers {
		return
	}
	e := &event.TransferScanned{Document: d.Document, Location: c.Key()}
	for _, line := range followRefs(c, o.lines, m.Delivery+operators.RowKey(m.SKU), o.freight) {
		for _, match := range line.Docked {
			load, _ := o.loads.Get(c, match.Load)
			e.Seen, e.Time = e.Seen+match.Units, max(e.Time, load.Until)
		}
	}
	o.Scanned.Emit(c, m.SKU, e)
}

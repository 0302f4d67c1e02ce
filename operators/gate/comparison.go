package gate

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// The simple way to compare a delivery reads all its lines, and all lots of the loads that they were in. But a document may have
// ten thousand lines, and a warehouse's load has goods of hundreds of documents. So a delivery looks up only the lots of its
// own lines, reads whole only the loads that it owns, and goes through the SKUs in steps.
//
// Invariant: whatever changes a delivery's result calls scheduleReport, which drops its comparison. Otherwise an alert could
// mix two states.

// Comparison is how far a delivery has been compared. A first pass over its lines finds the loads, and a second one counts.
type Comparison struct {
	From       string `v:"from"` // the SKU at which the pass goes on; "" before and after it
	IsCounting bool   `v:"counting"`

	Owned  []string `v:"owned"`  // loads
	Latest string   `v:"latest"` // load
	Zone   string   `v:"zone"`   // of that

	Expected  int64 `v:"expected"`
	Found     int64 `v:"found"`
	Differing int64 `v:"differing"` // SKUs, also those that an alert has no room for
}

// Limit (stores): Delivery document lines and scanned SKUs compared per step at a dock door.
// Beyond (steps): The result is reported after the last step.
const stepLines = 512

// advanceComparison makes a step. After the last, the result's From is "", and the alert has its totals and differences.
func (o *Operator) advanceComparison(c operators.Context, id string, d *Delivery, a *event.StockAlert) Comparison {
	k, isResumed := o.comparisons.Get(c, id)
	if !k.IsCounting {
		o.noteLoads(c, id, d, &k)
	}
	var differences []event.DeliveryDifference
	if k.IsCounting {
		differences = o.compareSKUs(c, id, &k)
	}
	if k.From != "" {
		o.comparisons.Set(c, id, k)
		for _, n := range differences {
			o.differences.Set(c, id+n.SKU, n)
		}
		return k
	}
	if isResumed {
		o.comparisons.Delete(c, id)
		differences = append(o.differences.TakePrefix(c, id), differences...)
	}
	a.Zone, a.Expected, a.Found, a.Gate.Differences = k.Zone, k.Expected, k.Found, differences
	return k
}

func (o *Operator) dropComparison(c operators.Context, id string) {
	if o.comparisons.HasRows(c) && o.comparisons.Stored(c, id) != nil {
		o.comparisons.Delete(c, id)
		o.differences.DeletePrefix(c, id)
	}
}

// listLines returns one step of a delivery's lines, which has whole SKUs, and the SKU that follows or "".
func (o *Operator) listLines(c operators.Context, id, from string) (lines []*Movement, next string) {
	size := 0
	o.lines.ScanFrom(c, id, id+from, func(_ string, ref *Ref) bool {
		switch m := o.freight.Stored(c, ref.Row); {
		case m == nil:
		case size >= stepLines && m.SKU != lines[len(lines)-1].SKU:
			next = m.SKU
		default:
			lines, size = append(lines, m), size+max(1, len(m.Docked))
		}
		return next == ""
	})
	return lines, next
}

// noteLoads makes a step of the first pass.
func (o *Operator) noteLoads(c operators.Context, id string, d *Delivery, k *Comparison) {
	lines, next := o.listLines(c, id, k.From)
	for _, row := range listLoads(d, lines) {
		load := o.loads.Stored(c, row)
		if load != nil && row > k.Latest {
			k.Latest, k.Zone = row, load.Zone
		}
		switch {
		case load == nil || load.Owner != id || slices.Contains(k.Owned, row):
		case len(k.Owned) == maxMatches:
			operators.CountForgotten(c, "dock_matches", 1)
		default:
			k.Owned = append(slices.Clip(k.Owned), row)
		}
	}
	k.From, k.IsCounting = next, next == ""
}

// compareSKUs makes a step of the second pass, and returns those of its differences that an alert has room for.
func (o *Operator) compareSKUs(c operators.Context, id string, k *Comparison) []event.DeliveryDifference {
	lines, next := o.listLines(c, id, k.From)
	counts := append(o.countLines(c, lines), o.countSurplus(c, id, lines)...)
	for _, load := range k.Owned {
		refs, rest := o.loadLots.Page(c, load, load+k.From, max(1, stepLines/len(k.Owned)))
		for _, ref := range refs {
			if l := o.lots.Stored(c, ref.Row); l != nil && l.Delivery == "" {
				counts = append(counts, event.DeliveryDifference{SKU: l.SKU, Found: l.Surplus})
			}
		}
		if sku := strings.TrimPrefix(rest, load); rest != "" && (next == "" || sku < next) {
			next = sku
		}
	}
	// An SKU counts only if the lines and all loads have been read that far.
	counts = slices.DeleteFunc(counts, func(n event.DeliveryDifference) bool { return next != "" && n.SKU >= next })
	differences, expected, found := listDifferences(counts)
	room := int(max(0, maxListed-k.Differing))
	k.From, k.Expected, k.Found, k.Differing = next, k.Expected+expected, k.Found+found, k.Differing+int64(len(differences))
	return differences[:min(len(differences), room)]
}

// countSurplus returns what is too many in the lots that serve some lines of a delivery before any other's.
func (o *Operator) countSurplus(c operators.Context, id string, lines []*Movement) (counts []event.DeliveryDifference) {
	isCounted := map[string]bool{} // several lines may have one SKU
	for _, m := range lines {
		for _, match := range m.Docked {
			row := operators.RowKey(m.SKU) + match.Load
			if l := o.lots.Stored(c, row); l != nil && l.Delivery == id && !isCounted[row] {
				isCounted[row] = true
				counts = append(counts, event.DeliveryDifference{SKU: l.SKU, Found: l.Surplus})
			}
		}
	}
	return counts
}

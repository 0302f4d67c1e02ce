package orderrow

import (
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A bundle may still ship after an edit has removed it. The order's lines can't say what was in it, since an edit
// may give any of them to loose goods or to another bundle.

// RemovedPart is a part of a bundle as it was when an edit removed the bundle.
type RemovedPart struct {
	Line      int64         `v:"line"`
	SKU       string        `v:"sku"`
	UnitPrice state.Decimal `v:"unit_price"`
	Bundle    event.Bundle  `v:"bundle"`
}

// MaxRemovedParts keeps an order's [Version] within a row, even with the longest SKUs.
// No limit: a bundle that finds no room is removed all the same, and a shipment can name its parts.
const MaxRemovedParts = 50

// NoteRemovedBundles remembers the bundles that a new version no longer has, and forgets those that it has again.
// It must be called before the lines change.
func (w *Rows) NoteRemovedBundles(sent []event.Line, mostParts int) {
	if !w.Head.ReadExtras().Bundles {
		return
	}
	isOrdered := map[string]bool{}
	for _, l := range sent {
		if l.UnitPrice >= 0 { // a discount may have the SKU of a bundle
			isOrdered[l.SKU] = true
		}
	}
	v, parts := w.ReadVersion(), ListParts(w)
	v.Removed = slices.DeleteFunc(slices.Clone(v.Removed), func(p RemovedPart) bool { return isOrdered[p.Bundle.SKU] })
	for _, sku := range slices.Sorted(maps.Keys(parts)) {
		isNoted := slices.ContainsFunc(v.Removed, func(p RemovedPart) bool { return p.Bundle.SKU == sku })
		if isOrdered[sku] || isNoted || len(v.Removed)+len(parts[sku]) > mostParts {
			continue
		}
		for _, l := range parts[sku] {
			v.Removed = append(v.Removed, RemovedPart{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice, Bundle: *l.Bundle})
		}
	}
	w.tables.Versions.Set(w.c, VersionKey, v)
}

// listRemovedParts is [ListParts] for the bundles that edits have removed. Its lines have no units.
func listRemovedParts(rows *Rows) map[string][]*Line {
	if !rows.Head.ReadExtras().Bundles {
		return nil
	}
	parts := map[string][]*Line{}
	for _, p := range rows.ReadVersion().Removed {
		parts[p.Bundle.SKU] = append(parts[p.Bundle.SKU], &Line{Line: p.Line, SKU: p.SKU, UnitPrice: p.UnitPrice, Bundle: &p.Bundle})
	}
	return parts
}

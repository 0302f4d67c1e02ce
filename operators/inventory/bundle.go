package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Orders and sales take a bundle's parts, so nothing could ever take units that are booked to the bundle itself.
// They are not booked to the parts either: shops often export how many bundles the parts would make, which would
// count those twice, and a count of sets does not say how many loose parts lie beside them.
//
// A product may have had stock before it became a bundle. That stays on its shelves, for the orders that have
// reserved it, and can be taken off. None of it is promised any more.

// floorOfBundles is a confidence that no shelf reaches, so that none promises anything. As a floor it costs other
// products nothing, and the stock index and the published levels follow it as they follow a policy's.
const floorOfBundles = state.One + 1

func (rs *rules) isBundle() bool { return rs.floor == floorOfBundles }

func refuseBundleStock(c operators.Context) error {
	return operators.Rejectf(event.CodeBundleInvalid, "%s is a bundle, which has no stock of its own; send the stock of its parts", c.Key())
}

// alertBundleStock tells of a shelf whose units were on offer until their product became a bundle.
func (tx *txn) alertBundleStock(sh *shelf) {
	if free := sh.row.freeUnits(); free > 0 && sh.before.Promised > 0 {
		tx.emitAlert(sh.at, &event.StockAlert{Kind: event.AlertBundleStock, Here: free})
	}
}

// Package sourcing prices the places that could serve an order, and chooses among them.
//
// A caller fills a [Market] with a [Request] and with what each SKU has where, and then takes three steps:
//
//  1. [Market.Load] gathers the places that the SKUs name (offers.go), and has each assessed (assess.go). A place
//     gets its costs (cost.go) and its dates (schedule.go), or a reason why it is out, which may be a rule of the
//     policy (rules.go), or that it is closed or deleted (vet.go).
//  2. [Market.Choose] finds the places that fill most at the lowest cost (search.go). Sets of places are compared
//     (split.go) only if a split could beat the best single place. For more than a few units, package split then
//     improves on the best set (optimise.go). Bid prices add to the costs (opportunity.go), the order's open parcels
//     lower them (earlier.go), and a drawback such as a low service score outweighs them (ranklast.go).
//  3. [Market.Distribute] divides the demand among the chosen places.
//
// The result depends only on the request, the offers and the broadcast tables, and ties fall to the first location by
// name. The package writes no row and sends nothing. It knows an order only through [Request] and [Order], and the
// search knows only numbers.
//
// A [Network] and its markets reuse their memory from order to order, and belong to one goroutine.
package sourcing

//go:generate go run anabranch.dev/internal/visitgen .

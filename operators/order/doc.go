// Package order decides where each order is served from and follows it afterwards ([Allocation]), and keeps the
// idempotency keys of commands ([Requests]). It keeps no stock: packages inventory and hold do.
//
// Its child orderrow says how an order is stored, deadline by when its places must act, and counting what reports hear of it.
// The other children have one job each:
//
//   - terms says what an order asks for, and whether a known number is a retry, an edit or a conflict.
//   - sourcing prices the places that could serve it, and chooses among them. split is its search for the cheapest set.
//   - explanation packs the reasons for a decision, and expands them.
//   - fulfilmentorder publishes what each location must do for it.
//   - intake recognises repeated events, and parks those that must wait.
//   - importmark says whether an imported row is new, known or a conflict.
//   - money says what its units are worth once the discounts are spread over them.
//   - till books the sales of tills, and trade has the rules for goods and refunds that they share with orders.
//
// # The life of an order
//
// An order runs a saga with its SKUs and with the places whose parcels per day are limited. One run
// of the saga is an attempt, and each try to hold goods within it is a round.
//
//  1. Place. placeOrder (place.go) checks the order, and records its terms and lines.
//  2. Ask. beginAttempt (ask.go) asks each SKU what it could promise, and applyAvailability collects the
//     answers. measureCapacity (saga.go) then asks the limited places how many parcels they have left.
//  3. Price. loadRows (attempt.go) hands the answers to a [sourcing.Market], which prices or excludes each place
//     under the attempt's policy (policy.go).
//  4. Choose. The market finds the places that fill most at the lowest cost, and assignParts (parts.go) divides the
//     lines among them.
//  5. Hold. startRound (saga.go) claims the goods and parcels of that plan (request.go), and applyHoldAnswer
//     collects grants and refusals. After a refusal, endRound releases the grants and chooses again.
//  6. Decide. decideAttempt (decide.go) turns the grants into reservations (settle.go); the other units wait
//     for supply or fail. It emits allocation.decided or allocation.failed, stores its reasons
//     (because.go, decisions.go), and updates the buyer's history (notify.go) and the totals.
//
// Every call works on an [Order] (order.go), which lists the parts that do this work.
// Later events enter through fulfilment.go. Cancellations are in cancel.go, shipments in shipment.go and void.go,
// returns in returns.go, and new versions in version.go and edit.go. A rejection, a shortfall or new supply starts
// another attempt for the affected units only (reallocate.go, rejection.go), which may join the order's other parcels
// (earlier.go). A missed deadline (watch.go, overdue.go) or a person
// (intervene.go) starts one that gives nothing up before it has found another place (move.go).
//
// What only some orders use has a file each, and is switched on by the head's [orderrow.Extras]: bundle.go, pickup.go, tostore.go,
// deliveries.go for delivery services, reservation.go, and held.go for an attempt that begins with units in hand.
// rank.go tells SKUs which orders should be the last to lose units in a shortfall.
// sentlines.go completes an order that arrives as one row for each line.
// quote.go runs steps 1 to 6 without storing or sending anything.
// imported.go takes in what another system has sold and served, and pastsales.go counts it in the reports.
// shipmentlist.go, shipmentlog.go, tracking.go and returnlist.go keep the shipments and returns that a lookup lists.
// earlyreturn.go lets a return wait for its shipment.
// pairlines.go pairs an order's lines with those of a new version. promises.go says who answers for a broken promise.
// match.go and renumbered.go find the lines that a later event means. coupons.go gives the coupons of a void order back.
//
// # States
//
// An order has an [orderrow.Kind] and an [orderrow.Phase], and while an attempt runs an [orderrow.Attempt].
// orderrow/phase.go has all transitions. judgeEvent (verdict.go) says whether an event is applied, parked or refused.
// docs/internals/retail.md shows both as tables.
//
// # Invariants
//
// Every ordered unit is in exactly one state of its [orderrow.Line], such as waiting, reserved or shipped.
// Otherwise a unit could be shipped twice, or stay reserved with nobody to release it.
//
// At most one attempt runs at a time, and no other event changes the lines while it does. An event
// that arrives then, or before its order, is parked until the decision (resume.go). Otherwise a
// cancellation could miss the units that the attempt is about to reserve. Later events wait behind the parked
// ones, even if the order's messages to itself are delayed (intake/step.go).
//
// Every attempt ends: after [MaxRounds] rounds, or at the policy's timeout, the order takes what it
// was granted. Every other claim is released, because a resource never ends an undecided hold itself.
// An answer to an earlier round changes no line: its claim has already been released.
//
// From round 2 on, an order sends its claims one at a time, in a sequence that all orders share, and
// they queue. Otherwise two orders that race for the last units could each hold what the other needs.
//
// An attempt uses one version of the policy for all its rounds, so that the decision is explained by
// the costs and rules that made it.
//
// The work of a call does not depend on the size of the order, except that choosing, deciding and
// events about the whole order walk its lines once. Otherwise one large order would delay all others.
// Nor does it depend on how many events the order has had. limits.go has the room that the largest orders need.
// An event about a pickup that waits for a source is one about the whole order, since it may end the wait.
package order

//go:generate go run anabranch.dev/internal/visitgen .

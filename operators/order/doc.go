// Package order decides where each order is served from ([Allocation]), books till sales
// ([Sales]), sums both per currency ([Totals]) and keeps the idempotency keys of commands
// ([Requests]). It keeps no stock: packages inventory and hold do.
//
// The order owns the saga. It requests the availability of its SKUs (asking) and of limited places
// (measuring), chooses places, claims goods and parcels (holding) and decides once all have
// answered. A refusal starts the next round. From round 2 claims queue, one at a time in a global
// order, so that a race for the last units has a winner and no deadlock. After three rounds the
// order takes what it got. A rejection, shortfall or new supply starts another attempt for those
// units only. An attempt uses one version of the policy throughout.
//
// A call's work does not depend on the size of the order, except that choosing, deciding and
// whole-order events walk its lines once. Events that arrive during a saga or before their order
// are parked until the decision. Answers to earlier rounds change nothing: their holds were
// released on the same lane.
//
// Start at [Allocation] and [Order], then saga.go, attempt.go, choice.go and decide.go. Later events are in
// fulfilment.go, reallocate.go and returns.go; repeated numbers in document.go, version.go and
// edit.go.
package order

//go:generate go run anabranch.dev/internal/visitgen .

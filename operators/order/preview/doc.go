// Package preview says what an intervention would make of an order, before anything changes.
//
// A quote can't tell that: it knows nothing of the places that have rejected the order, of its buyer, or of the units
// that stay where they are. So a preview calls the order's own handlers on a scratch copy of its rows, and has no
// second copy of their rules. Nothing is stored or sent.
//
// A query reads only one key. The answer therefore lists what the order would have asked SKUs and capacities, and the
// asker comes back with their answers, until nothing is missing. Each turn begins anew. Every claim counts as granted.
//
// A return is previewed in the same way, to find a typing error before it becomes a dead letter; see returns.go.
//
// Start at [Operator].
package preview

//go:generate go run anabranch.dev/internal/visitgen .

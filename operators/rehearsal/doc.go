// Package rehearsal lets a query say what an import would do. It calls a stage's own handlers with the rows of one key,
// on a scratch copy of that key's state, so there is no second copy of their rules.
//
// Each row sees what the earlier ones have written, and a refused one leaves nothing, as in the core. Nothing is
// stored or sent, and no timer fires. The core's limits on a call, such as the rows of a table, are not checked.
//
// Start at [Run].
package rehearsal

//go:generate go run anabranch.dev/internal/visitgen .

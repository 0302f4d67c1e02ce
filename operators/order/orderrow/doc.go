// Package orderrow says how an order is stored and shown, and gives a call its working copy ([Rows]). It decides nothing and
// sends nothing: package order does.
//
// The layouts of its rows are released, so a new field needs a feature level. Start at [Head] and [Line].
// [Kind], [Phase] and [Attempt] are views of the head that say what the order is and what it is doing.
package orderrow

//go:generate go run anabranch.dev/internal/visitgen .

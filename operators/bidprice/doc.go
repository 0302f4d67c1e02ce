// Package bidprice estimates the opportunity cost of a unit: what later orders and sales lose if
// an order takes it from one place instead of another.
//
// [Destinations] learns where orders go. A [Solver] distributes an SKU's forecast demand from these
// areas over its stock, and turns the dual prices of that transportation problem into a [Curve] for each
// place. Package inventory runs it on a timer and keeps the result in a [Sheet]. An order only reads
// curves, and never runs the solver. The places of a large chain are solved as a [Zoning].
//
// Stock is in whole units, and demand in thousandths of them. Start at [Solver.Solve].
package bidprice

//go:generate go run anabranch.dev/internal/visitgen .

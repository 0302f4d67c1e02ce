// Package split finds the cheapest set of locations that together have all items of an order. Each location costs a
// parcel, and each unit has a cost at its location. That is the facility location problem, with limited stock.
//
// [Solver.Improve] is a branch-and-bound search. It branches on the missing item with the fewest suppliers. It has two
// lower bounds: the number of parcels that the missing units need, and each unit's cheapest share of a parcel.
//
// A plain depth-first search would spend a small budget below its first choice. So the search runs in passes, which try
// more and more children of each node (iterative broadening). A pass that leaves out no child proves its plan optimal.
//
// The budget counts the offers that are examined, and all arithmetic is on integers. So every replica stops at the same
// node. The package knows only numbers.
package split

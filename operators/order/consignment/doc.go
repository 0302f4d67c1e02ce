// Package consignment follows the goods that other places send to the store of a pickup. A consignment is what one
// order.shipped sends there. It is no sale: the units stay reserved until they are collected.
//
// From the moment they leave, the order counts them as reserved at the store, under a claim of the consignment's own. The
// SKU keeps them in transit, and makes that claim as they arrive. So whatever ends a reservation, such as a
// cancellation or an expiry, needs no case for goods on their way: the SKU then lets them arrive as free stock.
//
// A [Packer] makes a consignment, and the [Book] knows those that are on their way.
package consignment

//go:generate go run anabranch.dev/internal/visitgen .

// Package placeset gives the locations of a large chain numbers, so that what is known of thousands of them fits
// into a few hundred bytes: a [Set] of places, or the [Loads] of a day.
//
// A location gets its number from the [Registry] when an SKU with many shelves first has one there, whether reference
// data describe it or not. A small chain has no such SKU, and so no numbers.
//
// # Invariants
//
// A number never changes and is never given again, even if its location is deleted. Otherwise stored sets would name other places.
//
// Numbers count up from 0 without a gap, and every group receives them in that order. So one count says which of them a group knows.
//
// Nothing depends on a place having a number, except speed. A shelf may come before it, and numbers may run out.
package placeset

//go:generate go run anabranch.dev/internal/visitgen .

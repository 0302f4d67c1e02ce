// Package atlas finds the cheapest few of thousands of places, where a cost is a price for the distance to one point plus
// whatever a caller adds.
//
// The simple way is to price every place and sort. An [Atlas] instead keeps the numbered places in a tree of
// regions (a k-d tree), each with the box that contains its places. A [Ranking] walks it, the more promising half first,
// and skips a region if even the nearest point of its box is too dear.
//
// The result is that of the simple way: the lowest costs, and of equals the first names. The tree only decides how much
// is skipped, so it need not be the same on all replicas, and is not stored.
//
// An atlas and a ranking reuse their memory, and belong to one goroutine.
package atlas

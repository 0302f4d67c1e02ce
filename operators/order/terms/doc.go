// Package terms says what an order asks for, and what follows when its number comes again.
//
// [Terms] is the one list of an order's terms. The API, the import and the operator all make it with [Of],
// compare it with [Terms.Equal] and hash it with [Terms.Hash]. Package order stores it, in its file terms.go.
// [Classify] names what a further event with a known number is: a retry, an edit, a reopening or a conflict.
//
// Everything here is a pure function. The package reads no rows and sends nothing. Orders store the hashes,
// so the hash of any terms that a released build takes never changes.
//
// Start at [Terms].
package terms

//go:generate go run anabranch.dev/internal/visitgen .

// Package importmark tells whether an imported order, receipt or document is new, known or in conflict with an
// earlier import. Each leaves a [Mark] that is kept for good, because an import may be repeated after all else has expired.
//
// Known means equal in all that the mark's [Details] hold. A mark from below feature.ImportDetails has none, and is
// compared by its lines alone. No conflict shows an identifier. Each identifier of a buyer lists the marks that hold its
// hash, so that an erasure reaches them; such a mark then agrees with any buyer.
//
// The package has no stage, and its hashes are stored, so they never change. Start at [Book].
package importmark

//go:generate go run anabranch.dev/internal/visitgen .

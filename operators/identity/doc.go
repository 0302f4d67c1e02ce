// Package identity says which identifiers are one person's.
//
// [Partition] is the whole truth of it: a pure function of a set of links. It takes the
// links in one canonical order and joins what each of them joins, unless a guard forbids
// it; so the order in which links became known changes nothing, and a link that is taken
// back leaves nothing behind.
//
// The rest makes the same come about for links that arrive one by one, at identifiers
// that are kept apart. [Operator] is the stage that every identifier has a key in. It
// knows by which evidence its identifier is linked to others, whether it can stand for a
// person at all, and where (at which home) all is kept that has to do with the person.
// What is for him goes there, in order, also while he moves: see route.go. Package
// customer keeps the homes.
//
// Persons who are described alike are found by [MatchBlock] among those who agree on
// something, such as a surname and a postcode, since all with all would be too many.
// Package matching compares them.
//
// Start at [Partition] and [Operator].
package identity

//go:generate go run anabranch.dev/internal/visitgen .

// Package rfid says where tagged goods are seen, and who was with them.
//
// So far it follows goods into fitting zones. [Tag] looks at one tag: however often and
// by how many antennas it is read there, it is tried on once. [Fitting] looks at one
// location: a try-on is the customer's if he alone can have been in the zone, or if a
// guide names him; otherwise it is counted for the goods alone.
//
// [ParseEPC] reads the codes of tags as GS1's Tag Data Standard defines them: the bits
// in a tag's memory, the tag URI, the pure identity URI and the element string. The
// schemes are a table in epc_scheme.go.
package rfid

//go:generate go run anabranch.dev/internal/visitgen .

// Package reference publishes the slowly changing facts: locations, products, prices,
// staff, and what stands around: readers, beacons, districts. It also answers what
// follows from a location's facts, the same on every machine: its local time
// ([TimeZones]) and its distance from another ([Metres]).
//
// Each fact has one key, "type/id", which keeps the event time of the latest version it
// has seen; an older one that arrives late changes nothing. What is valid is broadcast
// to every group. A deleted fact is withdrawn, and its time stays, so that a late older
// version can't bring it back.
//
// Products and staff are published a second time by what they are recognised by: a GTIN,
// a device or card; see operator.go.
//
// Start at [Operator]; what is refused is in validate.go.
package reference

//go:generate go run anabranch.dev/internal/visitgen .

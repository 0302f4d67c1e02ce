// Package reference validates and broadcasts reference data: locations, products, prices, staff,
// readers, beacons, districts, surveys and exchange rates. It also computes local time ([TimeZones]),
// distances ([Metres]) and amounts in another currency ([Convert]), identically on every machine.
//
// Each record has one key, "type/id", which keeps the event time of its latest version; an older
// version changes nothing. A deletion withdraws the record and keeps its time, so that a late
// version can't bring it back.
//
// Products are also indexed by GTIN and by style (style.go, size.go), and staff by post, device and card.
//
// A record that is valid in itself is applied even if it conflicts with others. A [event.MasterDataAlert] then reports it
// (alert.go, shared.go, survey.go).
//
// Start at [Operator]; the checks are in validate.go.
package reference

//go:generate go run anabranch.dev/internal/visitgen .

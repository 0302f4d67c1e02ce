// Package event holds every event type, and the checks that orders, receipts and returns
// have in common.
//
// A struct holds what is particular to its type. The envelope (id, source, type, time)
// travels beside it, and the type's name is the name of the port it flows through. Tags
// name fields as they appear on the wire.
//
// Money is in millionths of the currency, quantities are whole units, positions are in
// millionths of a degree (WGS 84).
//
// Files are named after the part of the business that their events belong to; the checks
// are in validate.go.
package event

//go:generate go run anabranch.dev/internal/visitgen .

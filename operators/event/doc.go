// Package event defines every event type and the checks that orders, receipts and returns share.
// It keeps no state.
//
// A struct holds an event's payload. The envelope (id, source, type, time) travels beside it, and
// the type's name is that of its port. Tags give the fields' wire names and, in a struct that is marked
// with operators.Input, their rules and privacy classes (docs/reference/declaring-events.md). The comments of
// such fields are published in the docs' field tables. Encoding is positional:
// fields are only appended, with a feature level.
//
// Money is in millionths of the currency, positions are in millionths of a degree (WGS 84).
// Quantities are whole units, or thousandths for [Weighed] goods.
//
// Files follow the parts of the business. Start at order.go; the checks are in validate.go.
package event

//go:generate go run anabranch.dev/internal/visitgen .

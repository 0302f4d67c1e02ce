// Package intake keeps the events about one order before they are applied. A [DocumentLog] recognises those that
// have come before, and [Parking] holds those that wait for their order or for its decision.
//
// It knows neither the order's lines nor how an event changes them. Each event is a [Parked], whether it waits or not.
// Receipts use the same hashes of documents (content.go). The hashes are stored, so they never change.
package intake

//go:generate go run anabranch.dev/internal/visitgen .

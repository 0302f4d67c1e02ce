package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Shipment is a parcel of an order, or a handover to its customer.
type Shipment struct {
	Document string     `v:"document"`  // the shipment number, if any
	State    string     `v:"state"`     // shipped, collected, sent_to_store or voided
	At       state.Time `v:"at"`        // when the goods left
	Location string     `v:"location"`  // where the goods left; empty if that is unknown, or several locations
	Store    string     `v:"store"`     // for a parcel to a pickup store, that store
	VoidedAt state.Time `v:"voided_at"` // when the shipment was voided, if it was

	// These two are stored in a row of their own.
	Carrier        string `v:"carrier"`
	TrackingNumber string `v:"tracking_number"` // the carrier's tracking number, if any

	Lines []ShippedLine `v:"lines"` // the goods, without fees and discounts
}

// ShippedLine is what a shipment has of one line.
type ShippedLine struct {
	Line     int64        `v:"line"`
	SKU      string       `v:"sku"`
	Quantity int64        `v:"quantity"`
	Parts    []event.Part `v:"parts"` // where the units left, if that is known
}

// FindLocation returns the one location from which all of some lines have left, or "".
func FindLocation(lines []ShippedLine) (location string) {
	for _, l := range lines {
		if len(l.Parts) == 0 {
			return ""
		}
		for _, p := range l.Parts {
			if location != "" && location != p.Location {
				return ""
			}
			location = p.Location
		}
	}
	return location
}

// Return is a return against an order.
type Return struct {
	Document   string         `v:"document"`    // the return number
	State      string         `v:"state"`       // returned, or waiting for its shipment
	At         state.Time     `v:"at"`          // when the goods came back
	Location   string         `v:"location"`    // where the goods came back
	Reason     string         `v:"reason"`      // the reason that the return gave
	WaitsUntil state.Time     `v:"waits_until"` // when a waiting return becomes a dead letter
	Lines      []ReturnedLine `v:"lines"`       // without discounts; those of a waiting return are as they were sent
}

// States of a [Return].
const (
	ReturnBooked  = "returned"
	ReturnWaiting = "waiting"
)

// ReturnedLine is what a return has of one line.
type ReturnedLine struct {
	Line     int64  `v:"line"`
	SKU      string `v:"sku"`
	Quantity int64  `v:"quantity"`
}

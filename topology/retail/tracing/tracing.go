// Package tracing is the feature of the retail topology that takes EPCIS events: it archives them, follows
// their objects, and books what has moved.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package tracing

import (
	"anabranch.dev/operators/trace"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

// Stored names of the stages.
const (
	StageEPCISEvent   = "epcis_event"
	StageEPCISObject  = "epcis_object"
	StageEPCISBooking = "epcis_booking"
	StageEPCISArchive = "epcis_archive"
	StageEPCISIndex   = "epcis_index"
)

// Feature is the EPCIS repository and its bookings.
type Feature struct{}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})
	store := topology.Include(b, &stores.Feature{})

	epcis := topology.Attach(b, StageEPCISEvent, &trace.Event{})
	object := topology.Attach(b, StageEPCISObject, &trace.Object{})
	booking := topology.Attach(b, StageEPCISBooking, &trace.Booking{})
	archive := topology.Attach(b, StageEPCISArchive, &trace.Archive{})
	index := topology.Attach(b, StageEPCISIndex, &trace.Index{})

	// Lead EPCIS events to their archive, to tags and to stock.
	topology.Connect(b, epcis.Claimed, index.Claimed)
	topology.Connect(b, index.Admitted, epcis.Admitted, aside)
	topology.Connect(b, epcis.Archived, archive.Archived)
	topology.Connect(b, archive.Indexed, index.Indexed)

	topology.Connect(b, epcis.Packed, object.Packed)
	topology.Connect(b, epcis.Fanout.Moved, object.Moved)
	topology.Connect(b, object.Fanout.Moved, object.Moved, aside)
	topology.Connect(b, object.Sighted, store.Tag.Sighted, aside)
	topology.Connect(b, object.Marked, store.Checkout.Marked, aside)

	topology.Connect(b, object.Shared, booking.Shared)
	topology.Connect(b, booking.Moved, orders.Inventory.Moved, aside)
	topology.Connect(b, booking.Booked, store.Gate.Booked, aside)
	topology.Connect(b, booking.Refused, booking.Retried, aside)
	topology.Connect(b, epcis.Refused, epcis.Late, aside)

	// Tell bookings which places have gates, and which of those are heard.
	topology.Broadcast(b, master.Reference.Gates, booking.Gates.Described)
	topology.Broadcast(b, store.Gate.Heard, booking.Gates.Heard)
}

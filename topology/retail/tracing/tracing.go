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
type Feature struct {
	epcis   *trace.Event
	object  *trace.Object
	booking *trace.Booking
	archive *trace.Archive
	index   *trace.Index
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})
	store := topology.Include(b, &stores.Feature{})

	f.epcis = topology.Attach(b, StageEPCISEvent, &trace.Event{})
	f.object = topology.Attach(b, StageEPCISObject, &trace.Object{})
	f.booking = topology.Attach(b, StageEPCISBooking, &trace.Booking{})
	f.archive = topology.Attach(b, StageEPCISArchive, &trace.Archive{})
	f.index = topology.Attach(b, StageEPCISIndex, &trace.Index{})

	f.connectEvents(b, orders, store)
	f.connectGates(b, master, store)
}

// connectEvents leads EPCIS events to their archive, to tags and to stock.
func (f *Feature) connectEvents(b *topology.Builder, orders *ordering.Feature, store *stores.Feature) {
	topology.Connect(b, f.epcis.Claimed, f.index.Claimed)
	topology.Connect(b, f.index.Admitted, f.epcis.Admitted, aside)
	topology.Connect(b, f.epcis.Archived, f.archive.Archived)
	topology.Connect(b, f.archive.Indexed, f.index.Indexed)

	topology.Connect(b, f.epcis.Packed, f.object.Packed)
	topology.Connect(b, f.epcis.Fanout.Moved, f.object.Moved)
	topology.Connect(b, f.object.Fanout.Moved, f.object.Moved, aside)
	topology.Connect(b, f.object.Sighted, store.Tag.Sighted, aside)
	topology.Connect(b, f.object.Marked, store.Checkout.Marked, aside)

	topology.Connect(b, f.object.Shared, f.booking.Shared)
	topology.Connect(b, f.booking.Moved, orders.Inventory.Moved, aside)
	topology.Connect(b, f.booking.Booked, store.Gate.Booked, aside)
	topology.Connect(b, f.booking.Refused, f.booking.Retried, aside)
	topology.Connect(b, f.epcis.Refused, f.epcis.Late, aside)
}

// connectGates tells bookings which places have gates, and which of those are heard.
func (f *Feature) connectGates(b *topology.Builder, master *masterdata.Feature, store *stores.Feature) {
	topology.Broadcast(b, master.Reference.Gates, f.booking.Gates.Described)
	topology.Broadcast(b, store.Gate.Heard, f.booking.Gates.Heard)
}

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

type stages struct {
	epcis   *trace.Event
	object  *trace.Object
	booking *trace.Booking
	archive *trace.Archive
	index   *trace.Index
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})
	store := topology.Include(b, &stores.Feature{})

	s := new(stages)
	s.epcis = topology.Attach(b, StageEPCISEvent, &trace.Event{})
	s.object = topology.Attach(b, StageEPCISObject, &trace.Object{})
	s.booking = topology.Attach(b, StageEPCISBooking, &trace.Booking{})
	s.archive = topology.Attach(b, StageEPCISArchive, &trace.Archive{})
	s.index = topology.Attach(b, StageEPCISIndex, &trace.Index{})

	s.connectEvents(b, orders, store)
	s.connectGates(b, master, store)
}

// connectEvents leads EPCIS events to their archive, to tags and to stock.
func (s *stages) connectEvents(b *topology.Builder, orders *ordering.Feature, store *stores.Feature) {
	topology.Connect(b, s.epcis.Claimed, s.index.Claimed)
	topology.Connect(b, s.index.Admitted, s.epcis.Admitted, aside)
	topology.Connect(b, s.epcis.Archived, s.archive.Archived)
	topology.Connect(b, s.archive.Indexed, s.index.Indexed)

	topology.Connect(b, s.epcis.Packed, s.object.Packed)
	topology.Connect(b, s.epcis.Fanout.Moved, s.object.Moved)
	topology.Connect(b, s.object.Fanout.Moved, s.object.Moved, aside)
	topology.Connect(b, s.object.Sighted, store.Tag.Sighted, aside)
	topology.Connect(b, s.object.Marked, store.Checkout.Marked, aside)

	topology.Connect(b, s.object.Shared, s.booking.Shared)
	topology.Connect(b, s.booking.Moved, orders.Inventory.Moved, aside)
	topology.Connect(b, s.booking.Booked, store.Gate.Booked, aside)
	topology.Connect(b, s.booking.Refused, s.booking.Retried, aside)
	topology.Connect(b, s.epcis.Refused, s.epcis.Late, aside)
}

// connectGates tells bookings which places have gates, and which of those are heard.
func (s *stages) connectGates(b *topology.Builder, master *masterdata.Feature, store *stores.Feature) {
	topology.Broadcast(b, master.Reference.Gates, s.booking.Gates.Described)
	topology.Broadcast(b, store.Gate.Heard, s.booking.Gates.Heard)
}

// Package stores is the feature of the retail topology that follows RFID tags through a store: readers,
// fitting rooms, shelves, count sessions, tills and gates.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package stores

import (
	"anabranch.dev/operators/gate"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageTag      = "tag"
	StageFitting  = "fitting"
	StageReader   = "reader"
	StageBucket   = "bucket"
	StageTagFact  = "tagfact"
	StageCheckout = "checkout"
	StageGate     = "gate"
	StageShelf    = "shelf"
	StageCount    = "count"
	StageCensus   = "census"
)

// Feature is all that is learned from tags.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Tag      rfid.TagShared
	Checkout gate.CheckoutShared
	Gate     gate.OperatorShared
}

type stages struct {
	tag      *rfid.Tag
	checkout *gate.Checkout
	gate     *gate.Operator
	fitting  *rfid.Fitting
	reader   *rfid.Reader
	bucket   *rfid.Bucket
	tagFact  *rfid.Facts
	shelves  *shelf.Operator
	count    *shelf.Session
	census   *shelf.Census
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	s := new(stages)
	s.tag = topology.Attach(b, StageTag, &rfid.Tag{})
	s.fitting = topology.Attach(b, StageFitting, &rfid.Fitting{})
	s.reader = topology.Attach(b, StageReader, &rfid.Reader{})
	s.bucket = topology.Attach(b, StageBucket, &rfid.Bucket{})
	s.tagFact = topology.Attach(b, StageTagFact, &rfid.Facts{})
	s.checkout = topology.Attach(b, StageCheckout, &gate.Checkout{})
	s.gate = topology.Attach(b, StageGate, &gate.Operator{})
	s.shelves = topology.Attach(b, StageShelf, &shelf.Operator{})
	s.count = topology.Attach(b, StageCount, &shelf.Session{})
	s.census = topology.Attach(b, StageCensus, &shelf.Census{})

	s.connectTags(b)
	s.connectFittingRooms(b, people)
	s.connectShelves(b, master, orders, people)
	s.connectGates(b, master, orders, people)

	f.Tag = rfid.TagSharedOf(s.tag)
	f.Checkout = gate.CheckoutSharedOf(s.checkout)
	f.Gate = gate.OperatorSharedOf(s.gate)
}

// connectTags connects readers, buckets and tags.
func (s *stages) connectTags(b *topology.Builder) {
	topology.Connect(b, s.tagFact.Checked, s.tag.Described, aside)
	topology.Connect(b, s.tag.Relay, s.reader.Relayed)
	topology.Connect(b, s.reader.Relay, s.reader.Relayed)
	topology.Connect(b, s.reader.Miss, s.reader.Missed)
	topology.Connect(b, s.reader.Reported, s.bucket.Reported)
	topology.Connect(b, s.reader.Left, s.bucket.Left)
	topology.Connect(b, s.reader.Sighted, s.tag.Sighted, aside)
	topology.Connect(b, s.bucket.Moved, s.tag.Moved, aside)
	topology.Connect(b, s.tag.Labelled, s.bucket.Labelled)
	topology.Connect(b, s.tag.Placed, s.bucket.Placed)
}

// connectFittingRooms tells a fitting room what is tried on and who is there, and tells those people of it.
func (s *stages) connectFittingRooms(b *topology.Builder, people *customers.Feature) {
	topology.Connect(b, s.tag.Tried, s.fitting.Tried)
	topology.Connect(b, people.Visit.Present, s.fitting.Present)

	topology.Connect(b, people.Interactions.Assistance, s.fitting.Assisted)
	topology.Connect(b, s.fitting.Activity, people.Identifier.Activity)
}

// connectShelves connects count sessions and what fixed readers see with the book.
func (s *stages) connectShelves(b *topology.Builder, master *masterdata.Feature, orders *ordering.Feature, people *customers.Feature) {
	topology.Connect(b, s.bucket.Changed, s.shelves.Changed, aside)
	topology.Connect(b, s.shelves.Seen, orders.Inventory.Seen, aside)
	topology.Connect(b, orders.Inventory.Listed, s.shelves.Listed, aside)
	topology.Connect(b, master.Reference.DeletionChanged, s.shelves.DeletionChanged, aside)
	topology.Connect(b, s.shelves.DeletionForwarded, orders.Inventory.DeletionChanged, aside)

	topology.Connect(b, s.count.Assigned, s.reader.Assigned, aside)
	topology.Connect(b, s.tag.Counted, s.count.Counted, aside)
	topology.Connect(b, s.count.Tallied, s.shelves.Tallied, aside)
	topology.Connect(b, s.count.Closed, s.shelves.Closed, aside)
	topology.Connect(b, s.shelves.Counted, orders.Inventory.ItemCounted, aside)
	topology.Connect(b, s.shelves.Compared, s.count.Compared, aside)
	topology.Connect(b, s.shelves.Distributed, s.count.Distributed, aside)
	topology.Connect(b, orders.Inventory.Compared, s.count.Compared, aside)
	topology.Connect(b, s.count.PlaceObserved, orders.Acceptance.Observed, aside)

	topology.Connect(b, s.count.AskAgain, orders.Inventory.ItemCounted, aside)
	topology.Connect(b, s.count.Rated, s.shelves.Rated, aside)
	topology.Connect(b, s.shelves.RateLearned, s.gate.Rated, aside)
	topology.Connect(b, s.count.AlertRegistered, people.Alert.Registered, aside)

	topology.Connect(b, s.shelves.RequestIndex, s.census.Requested, aside)
	topology.Connect(b, s.count.RequestIndex, s.census.Requested, aside)
	topology.Connect(b, s.census.Request, orders.Inventory.IndexRequested, aside)
}

// connectGates compares the tags that pass tills, exits and dock doors with the ledger.
func (s *stages) connectGates(b *topology.Builder, master *masterdata.Feature, orders *ordering.Feature, people *customers.Feature) {
	topology.Broadcast(b, master.Reference.Gates, s.gate.Index.Described)
	topology.Broadcast(b, s.gate.Heard, s.gate.Index.Heard)
	topology.Broadcast(b, s.gate.Heard, orders.Inventory.Gates.Heard)

	topology.Connect(b, s.tag.Passed, s.checkout.Passed, aside)
	topology.Connect(b, s.checkout.Changed, s.tag.Marked, aside)
	topology.Connect(b, s.checkout.Judged, s.gate.Judged, aside)
	topology.Connect(b, s.gate.Marked, s.checkout.Marked, aside)
	topology.Connect(b, s.gate.Covered, s.checkout.Covered, aside)
	topology.Connect(b, orders.Inventory.Booked, s.gate.Booked, aside)
	topology.Connect(b, s.gate.Scanned, orders.Inventory.Scanned, aside)
	topology.Connect(b, s.gate.AlertRegistered, people.Alert.Registered, aside)

	topology.Connect(b, s.tag.Found, s.checkout.Found, aside)
	topology.Connect(b, s.count.Found, s.checkout.Found, aside)
	topology.Connect(b, s.checkout.SoldFound, s.gate.SoldFound, aside)
	topology.Connect(b, s.checkout.Nearby, s.gate.Nearby, aside)
	topology.Connect(b, s.gate.Taken, orders.Inventory.Taken, aside)
}

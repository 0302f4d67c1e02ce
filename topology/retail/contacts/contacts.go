// Package contacts is the feature of the retail topology that routes service contacts to agents.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package contacts

import (
	"anabranch.dev/operators/service"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
)

// Stored names of the stages.
const (
	StageContact     = "contact"
	StageDesk        = "desk"
	StageServiceSums = "service_sums"
)

// Feature is service contacts and the desk.
type Feature struct {
	contact *service.Contacts
	desk    *service.Desk
	sums    *service.Sums
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	people := topology.Include(b, &customers.Feature{})

	f.contact = topology.Attach(b, StageContact, &service.Contacts{})
	f.desk = topology.Attach(b, StageDesk, &service.Desk{})
	f.sums = topology.Attach(b, StageServiceSums, &service.Sums{})

	f.connectContacts(b, people)
	masterdata.ConnectOff(b, f.desk.Off)
}

// connectContacts connects service contacts with their customers and with the desk.
func (f *Feature) connectContacts(b *topology.Builder, people *customers.Feature) {
	for _, from := range people.ListRequests() {
		topology.Connect(b, from.Inquiry, f.contact.Answered, aside)
	}
	topology.Connect(b, people.Interactions.OpenContact, f.contact.Opened, aside)
	topology.Connect(b, people.Interactions.EraseContact, f.contact.Erased, aside)
	topology.Connect(b, people.Cases.ResolveContact, f.contact.Resolved, aside)
	topology.Connect(b, f.contact.Request, people.Identifier.Requested, aside)
	topology.Connect(b, f.contact.Route, f.desk.Requested, aside)
	topology.Connect(b, f.contact.Release, f.desk.Released, aside)
	topology.Connect(b, f.desk.Routed, f.contact.Routed, aside)
	topology.Connect(b, people.Customer.SaleLed, f.desk.Led, aside)
	topology.Connect(b, people.Interactions.Rated, f.contact.Rated, aside)
	topology.Connect(b, f.contact.Count, f.sums.Counted, aside)
}

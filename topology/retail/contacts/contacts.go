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
type Feature struct{}

type stages struct {
	contact *service.Contacts
	desk    *service.Desk
	sums    *service.Sums
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	people := topology.Include(b, &customers.Feature{})

	s := new(stages)
	s.contact = topology.Attach(b, StageContact, &service.Contacts{})
	s.desk = topology.Attach(b, StageDesk, &service.Desk{})
	s.sums = topology.Attach(b, StageServiceSums, &service.Sums{})

	s.connectContacts(b, people)
	masterdata.ConnectOff(b, s.desk.Off)
}

// connectContacts connects service contacts with their customers and with the desk.
func (s *stages) connectContacts(b *topology.Builder, people *customers.Feature) {
	for _, from := range people.Requests {
		topology.Connect(b, from.Inquiry, s.contact.Answered, aside)
	}
	topology.Connect(b, people.Interactions.OpenContact, s.contact.Opened, aside)
	topology.Connect(b, people.Interactions.EraseContact, s.contact.Erased, aside)
	topology.Connect(b, people.Cases.ResolveContact, s.contact.Resolved, aside)
	topology.Connect(b, s.contact.Request, people.Identifier.Requested, aside)
	topology.Connect(b, s.contact.Route, s.desk.Requested, aside)
	topology.Connect(b, s.contact.Release, s.desk.Released, aside)
	topology.Connect(b, s.desk.Routed, s.contact.Routed, aside)
	topology.Connect(b, people.Customer.SaleLed, s.desk.Led, aside)
	topology.Connect(b, people.Interactions.Rated, s.contact.Rated, aside)
	topology.Connect(b, s.contact.Count, s.sums.Counted, aside)
}

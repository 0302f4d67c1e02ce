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

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	people := topology.Include(b, &customers.Feature{})

	contact := topology.Attach(b, StageContact, &service.Contacts{})
	desk := topology.Attach(b, StageDesk, &service.Desk{})
	sums := topology.Attach(b, StageServiceSums, &service.Sums{})

	// Connect service contacts with their customers and with the desk.
	for _, from := range people.Requests {
		topology.Connect(b, from.Inquiry, contact.Answered, aside)
	}
	topology.Connect(b, people.Interactions.OpenContact, contact.Opened, aside)
	topology.Connect(b, people.Interactions.EraseContact, contact.Erased, aside)
	topology.Connect(b, people.Identifier.EraseContact, contact.Erased, aside)
	topology.Connect(b, people.Cases.ResolveContact, contact.Resolved, aside)
	topology.Connect(b, contact.Request, people.Identifier.Requested, aside)
	topology.Connect(b, contact.Route, desk.Requested, aside)
	topology.Connect(b, contact.Release, desk.Released, aside)
	topology.Connect(b, desk.Routed, contact.Routed, aside)
	topology.Connect(b, people.Customer.SaleLed, desk.Led, aside)
	topology.Connect(b, people.Interactions.Rated, contact.Rated, aside)
	topology.Connect(b, contact.Count, sums.Counted, aside)

	masterdata.ConnectOff(b, desk.Off)
}

// Package service routes a customer's contacts to agents, to a robot or into a queue.
//
// [Contacts] has a key for each contact. It asks the customer's home who they are and which agents
// know them, lets the desk decide, publishes the result, and ends the contact. It alone holds a person.
//
// [Desk] has one key, so that an agent's load is counted in one place and no two contacts can get the
// same free slot. Its indexes make the work per contact independent of the numbers of agents and of
// waiting contacts. It knows contacts only by name.
//
// [Sums] has a key for each agent, and adds up their stints for reports (stint.go).
//
// A customer's own agents are stored in their home, with the identifier that was served. They therefore
// follow merges, splits and erasures as facts do.
//
// Start at [Contacts], then route.go for the order in which a contact is offered, and transfer.go for how it is passed on.
package service

//go:generate go run anabranch.dev/internal/visitgen .

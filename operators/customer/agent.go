package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Each member keeps the service agents who know it. A customer's own agents are the newest among the
// members, so they follow merges and splits without any bookkeeping.

// ownAgents returns the agents of one member.
func (s *Whereabouts) ownAgents() event.OwnAgents {
	if s.Agents == nil {
		return event.OwnAgents{}
	}
	return *s.Agents
}

func (s *Whereabouts) addAgents(more event.OwnAgents) {
	if merged := s.ownAgents().Merge(more); merged != s.ownAgents() {
		s.Agents = &merged
	}
}

// noteAgent takes a member's agent from a fact that names one.
func (s *Whereabouts) noteAgent(c operators.Context, f *event.Fact) {
	switch since := (event.AgentSince{Staff: f.Staff, Time: f.Time}); {
	case f.Kind == event.FactAgentDedicated:
		s.addAgents(event.OwnAgents{Exclusive: since})
	case f.Kind == "service.resolved" && f.Staff != "" && c.Level() >= feature.ServiceRouting:
		s.addAgents(event.OwnAgents{Last: since})
	}
}

// agentTracker tells customer service what it needs to route a contact, and remembers who took it.
type agentTracker struct {
	*call
	stays     *stayIndex
	profiles  *profileReader
	journeys  *journeyStore
	publisher *publisher

	saleLed operators.Out[event.SaleLed]
}

// findOwnAgents returns the agents of a member's customer.
func (ag *agentTracker) findOwnAgents(m *Member) (agents event.OwnAgents) {
	var list []resident
	if ag.large == nil {
		list = ag.roster.relevantMembers(m.Customer)
	} else {
		list = ag.roster.readResidents(ag.stays.listAgentKeys(m.Customer)...)
	}
	for i := range list {
		agents = agents.Merge(list[i].Whereabouts.ownAgents())
	}
	return agents
}

func (ag *agentTracker) listOpenCases(m *Member) []string {
	id := ag.roster.customerID(m.Customer)
	cases, _ := ag.profiles.foldCustomer(id, ag.roster.relevantMembers(id)).CurrentCases(ag.profiles.hasLapsed)
	return cases
}

// answerInquiry returns a contact's inquiry with what routing needs to know of the customer.
func (ag *agentTracker) answerInquiry(m *Member, r *event.CustomerRequest) *event.CustomerRequest {
	answered, inquiry := *r, *r.Inquiry
	inquiry.Agents = ag.findOwnAgents(m)
	inquiry.OtherCase = slices.ContainsFunc(ag.listOpenCases(m), func(name string) bool { return name != inquiry.Contact })
	answered.Inquiry = &inquiry
	return &answered
}

// recordRouting remembers the agent who has a member's contact, if any. The contact then triggers the
// actions that address an agent, unless its case has been resolved meanwhile.
func (ag *agentTracker) recordRouting(key string, m Member, f *event.Fact) {
	if ag.policies.credit.Enabled {
		ag.journeys.recordTouches(key, &m, f)
	}
	if before := m.Whereabouts; f.Staff != "" {
		m.Whereabouts.addAgents(event.OwnAgents{Last: event.AgentSince{Staff: f.Staff, Time: f.Until}})
		ag.roster.members.Set(ag.c, key, m)
		if ag.large != nil {
			ag.stays.indexStay(m.Customer, key, before, m.Whereabouts)
		}
	}
	if f.Case == "" || slices.Contains(ag.listOpenCases(&m), f.Case) {
		ag.publisher.publishCustomer(ag.roster.customerID(m.Customer), false, f, f.ID)
	}
}

// reportLedSale counts a purchase for the agent who served the customer shortly before it.
func (ag *agentTracker) reportLedSale(key string, f *event.Fact) {
	m := ag.roster.members.Stored(ag.c, key)
	if m == nil || f.Kind != "sale.completed" && f.Kind != "order.placed" {
		return
	}
	last, window := ag.findOwnAgents(m).Last, policy.Service(ag.c, ag.policies.table).Service.SaleWindow
	if last.Staff != "" && last.Time-leadSlack <= f.Time && f.Time < last.Time+window {
		ag.saleLed.Emit(ag.c, event.DeskKey, &event.SaleLed{Staff: last.Staff, Document: f.Location + "/" + cmp.Or(f.Receipt, f.Order)})
	}
}

// leadSlack lets a purchase count that was made during a contact, and is reported after its resolution.
const leadSlack = 5 * state.Minute

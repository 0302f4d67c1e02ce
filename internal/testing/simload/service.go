package simload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// serviceAgents are the agents of [Service]. They are too few for its contacts.
var serviceAgents = []event.AgentStatus{
	{Staff: "A1", Capacity: 1, Skills: []string{"sales"}},
	{Staff: "A2", Capacity: 2, Skills: []string{"claims"}},
	{Staff: "A3", Capacity: 3, Skills: []string{"claims", "sales"}},
	{Staff: "A4", Capacity: 4, Skills: []string{"partner"}},
}

// Service is a workload in which people contact agents who come and go and transfer them, while their identifiers are linked,
// split and erased.
type Service struct {
	crowd
	rules    *event.ServicePolicy
	contacts map[string]*sentContact  // by name
	open     []string                 // the names in the events for which no resolution was sent
	signOuts map[string]int           // by agent
	assigned []*event.ContactAssigned // those that were delivered, and for which no transfer was sent
}

// sentContact is what was sent under a contact's name.
type sentContact struct {
	events              int
	transfers           int
	ofErased            bool
	contacted, resolved state.Time // the latest of each
}

// RunService runs a seed with the given number of random actions. In every fourth, contacts expire during the run.
func RunService(cfg sim.Config, actions int) (*sim.Report, error) {
	rules := event.DefaultServicePolicy()
	rules.Enabled, rules.RobotKinds, rules.MaxWaiting = true, []string{"tracking"}, 20
	rules.Groups = []event.SkillGroup{{Skill: "claims", Kinds: []string{"complaint"}}, {Skill: "sales", Weight: 2}, {Skill: "partner"}}
	if cfg.Seed%4 == 0 {
		rules.Timeout = 3 * state.Second
	}
	w := &Service{rules: rules, contacts: map[string]*sentContact{}, signOuts: map[string]int{}}
	return w.runWorkload(cfg, actions, w)
}

// Produce implements sim.Workload.
func (w *Service) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	known := w.awaitPolicy(now, emit, &event.PolicyPublished{Name: policy.NameService, Service: w.rules}, func() { w.openDesk(now, emit) })
	if !known || r.IntN(4) > 0 { // the pauses spread the contacts over more faults
		return true
	}
	return w.sendActions(r, now, emit, func(who event.Identifier) {
		at := now + state.Time(w.n) // no two events have the same time
		switch n, agent := r.IntN(24), serviceAgents[r.IntN(len(serviceAgents))]; {
		case n == 0:
			w.sendEvent(emit, retail.TopicInteractions, "agent.dedicated", at, &event.AgentDedicated{Customer: []event.Identifier{who}, Staff: agent.Staff}, randomDelay(r))
		case n < 3:
			agent.Available, agent.Suspended = r.IntN(4) > 0, r.IntN(4) == 0
			if !agent.Available {
				w.signOuts[agent.Staff]++
			}
			w.sendEvent(emit, retail.TopicInteractions, "agent.status", at, &agent, randomDelay(r))
		case n < 8 && len(w.open) > 0:
			w.resolveContact(r, at, emit)
		case n >= 20 && len(w.assigned) > 0:
			w.transferContact(r, at, emit, &agent)
		default:
			w.sendContact(r, at, emit, who)
		}
	})
}

// openDesk signs the agents in. Its probes are too old to take their time.
func (w *Service) openDesk(now state.Time, emit func(sim.Input)) {
	for _, agent := range serviceAgents {
		agent.Available = true
		w.sendEvent(emit, retail.TopicInteractions, "agent.status", now, &agent, 0)
	}
	w.sendProbes(policy.NameService, func(who event.Identifier) {
		w.sendEvent(emit, retail.TopicInteractions, "service.contacted", now-state.Day, &event.ServiceContacted{Customer: []event.Identifier{who}, Medium: "text"}, 0)
	})
}

// sendContact sends a contact, of which one in three belongs to the person's one case.
func (w *Service) sendContact(r *rand.Rand, at state.Time, emit func(sim.Input), who event.Identifier) {
	e := &event.ServiceContacted{Medium: []string{"text", "phone", "video"}[r.IntN(3)], Kind: []string{"tracking", "complaint", "advice"}[r.IntN(3)], Person: r.IntN(8) == 0}
	if r.IntN(8) > 0 {
		e.Customer = []event.Identifier{who}
	}
	if r.IntN(3) == 0 {
		e.Case = fmt.Sprint("case-", personOf(who))
	}
	w.sendEvent(emit, retail.TopicInteractions, "service.contacted", at, e, randomDelay(r))
	name := cmp.Or(e.Case, w.lastSent().ID)
	sent := cmp.Or(w.contacts[name], &sentContact{ofErased: isErased(who)})
	sent.events, sent.contacted = sent.events+1, at
	w.contacts[name], w.open = sent, append(w.open, name)
}

// resolveContact resolves the oldest contact, which an agent is likely to have, or the newest, which it may overtake.
func (w *Service) resolveContact(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	name, rest := w.open[0], w.open[1:]
	if last := len(w.open) - 1; r.IntN(3) == 0 {
		name, rest = w.open[last], w.open[:last]
	}
	w.open, w.contacts[name].resolved = rest, at
	w.sendEvent(emit, retail.TopicInteractions, "service.resolved", at, &event.ServiceResolved{Case: name}, randomDelay(r))
}

// transferContact passes on the contact that was last heard to be assigned, which may have moved or ended since.
func (w *Service) transferContact(r *rand.Rand, at state.Time, emit func(sim.Input), to *event.AgentStatus) {
	last := w.assigned[len(w.assigned)-1]
	w.assigned = w.assigned[:len(w.assigned)-1]
	e := &event.ServiceTransferred{Contact: last.Contact, FromStaff: last.Agent, ToStaff: to.Staff}
	if r.IntN(2) == 0 {
		e.ToStaff, e.ToSkill = "", to.Skills[0]
	}
	w.contacts[last.Contact].transfers++
	w.sendEvent(emit, retail.TopicInteractions, "service.transferred", at, e, randomDelay(r))
}

// Delivered implements sim.Workload.
func (w *Service) Delivered(rec *operators.Record, _ *rand.Rand, _ state.Time, _ func(sim.Input)) {
	switch e := rec.Payload.Value.(type) {
	case *event.ContactAssigned:
		w.assigned = append(w.assigned, &event.ContactAssigned{Contact: e.Contact, Agent: e.Agent})
	case *event.ContactEnded:
		w.noteAnswer(e.Contact)
		w.assigned = slices.DeleteFunc(w.assigned, func(a *event.ContactAssigned) bool { return a.Contact == e.Contact })
	}
}

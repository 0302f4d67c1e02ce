package simload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/contacts"
)

// Where a contact can be, other than with an agent.
const (
	inQueue   = "the queue"
	withRobot = "the robot"
)

// routedContact is what the records say of a contact.
type routedContact struct {
	place    string // an agent, inQueue or withRobot; empty after its end
	end      string // the reason, if the last record is an end
	routings int    // each needs an event or a transfer of its own, unless an agent's leaving explains it
	named    bool   // a record has named its customer
}

// Check compares the records of a cluster at rest with what was sent, and with the desk.
func (w *Service) Check(f *sim.Final) []error {
	routed, errs := w.readContacts(f)
	places := map[string][]string{} // the names of the contacts in each, sorted
	for _, name := range slices.Sorted(maps.Keys(w.contacts)) {
		got, sent := routed[name], w.contacts[name]
		if fault := findContactFault(sent, got); fault != "" {
			errs = append(errs, fmt.Errorf("contact %s %s: sent %+v, the records say %+v", name, fault, *sent, got))
		}
		places[got.place] = append(places[got.place], name)
	}
	return slices.Concat(errs, checkAgents(f, places), checkTickets(f, places), findErasedPersons(f, nil, contacts.StageContact, contacts.StageDesk))
}

func (w *Service) readContacts(f *sim.Final) (routed map[string]routedContact, errs []error) {
	routed = map[string]routedContact{}
	left := map[[2]string]int{} // how often a contact has left an agent
	for _, rec := range f.Records {
		k, continues := routed[rec.Key], false
		switch e := rec.Payload.Value.(type) {
		case *event.ContactQueued:
			if strings.HasPrefix(e.Because, "transferred") {
				f.Counts["transferred to a queue"]++
			} else if k.place == inQueue {
				errs = append(errs, fmt.Errorf("contact %s is told its place in the queue twice", e.Contact))
			}
			k.place, k.end, k.named = inQueue, "", k.named || e.Customer != ""
		case *event.ContactAssigned:
			f.Counts["assigned: "+e.Reason]++
			if e.Load > e.Capacity {
				errs = append(errs, fmt.Errorf("contact %s is number %d of %s, above the capacity of %d", e.Contact, e.Load, e.Agent, e.Capacity))
			}
			continues = k.place == inQueue
			if k.place, k.end, k.named = e.Agent, "", k.named || e.Customer != ""; e.Agent == "" {
				k.place = withRobot
			}
		case *event.ContactEnded:
			f.Counts["ended: "+e.Reason]++
			if e.Reason == service.EndErased && k.place == inQueue {
				f.Counts["erased in the queue"]++
			}
			continues = k.place != ""
			k.place, k.end = "", e.Reason
		default:
			continue
		}
		if from := [2]string{rec.Key, routed[rec.Key].place}; !continues && left[from] < w.signOuts[from[1]] {
			f.Counts["left by its agent"]++
			left[from]++
		} else if !continues {
			k.routings++
		}
		routed[rec.Key] = k
	}
	return routed, errs
}

// findContactFault says what is wrong with a contact's records, or returns "".
func findContactFault(sent *sentContact, got routedContact) string {
	switch {
	case got.routings == 0:
		return "is lost"
	case got.routings > sent.events+sent.transfers:
		return "is doubled"
	case got.end == service.EndResolved && sent.resolved < sent.contacted:
		return "is lost to a resolution from before it"
	case got.end == "" && sent.resolved > sent.contacted:
		return "outlasts its resolution"
	case got.end == service.EndErased && !sent.ofErased:
		return "has ended with another person's erasure"
	case got.end == "" && sent.ofErased && got.named && sent.events == 1: // a further event may come after the erasure
		return "outlasts its customer's erasure"
	}
	return ""
}

// checkAgents wants that the records leave no agent more contacts than they take, that the desk has counted
// the same, and that nobody waits for an agent who is free.
func checkAgents(f *sim.Final, places map[string][]string) (errs []error) {
	v, err := queryKey[*service.Overview](f, contacts.StageDesk, "service", event.DeskKey, &service.OverviewQuestion{Limit: 100})
	if err != nil {
		return []error{err}
	}
	if v.Waiting != int64(len(places[inQueue])) || len(v.Agents) != len(serviceAgents) {
		return []error{fmt.Errorf("the desk has %d agents and %d waiting contacts; by the records %q wait", len(v.Agents), v.Waiting, places[inQueue])}
	}
	for i, a := range serviceAgents {
		line, load := v.Agents[i], int64(len(places[a.Staff]))
		awaited := slices.ContainsFunc(v.Groups, func(g service.GroupLine) bool { return g.Waiting > 0 && slices.Contains(a.Skills, g.Skill) })
		switch {
		case load > a.Capacity:
			errs = append(errs, fmt.Errorf("%s has %q, above the capacity of %d", a.Staff, places[a.Staff], a.Capacity))
		case load > 0 && line.Status != "available" && line.Status != "suspended":
			errs = append(errs, fmt.Errorf("%s has signed out, and still has %q", a.Staff, places[a.Staff]))
		case load != line.Load:
			errs = append(errs, fmt.Errorf("%s has %q, and the desk counts %d", a.Staff, places[a.Staff], line.Load))
		case load < a.Capacity && line.Status == "available" && awaited:
			errs = append(errs, fmt.Errorf("%s is free while contacts wait: %+v", a.Staff, v.Groups))
		}
	}
	return errs
}

// checkTickets wants each of the desk's contacts to be where the records say.
func checkTickets(f *sim.Final, places map[string][]string) []error {
	return checkStageRows(f, []string{contacts.StageDesk}, func(_ string, _ *state.Table, _ string, v state.Visitable) error {
		var name, place string
		switch row := v.(type) {
		case *service.Ticket:
			name, place = row.Ref.Contact, cmp.Or(row.Agent, inQueue)
		case *service.Ref:
			name, place = row.Contact, withRobot
		}
		if name != "" && !slices.Contains(places[place], name) {
			return fmt.Errorf("the desk has contact %s with %s, where the records have only %q", name, place, places[place])
		}
		return nil
	})
}

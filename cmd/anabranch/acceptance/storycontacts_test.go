package acceptance

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/contacts"
)

const (
	contactRate  = 2315 // per second
	rushContacts = 60 * contactRate
	rushAgents   = 2000
	rushCapacity = 40
)

// contactTelling is a cluster that the rush on customer service is told to. Person n makes contact n.
type contactTelling struct {
	*telling
	paced     bool              // whether contacts keep to contactRate
	ownAgents map[string]string // by contact, for the persons who have had one
	outcomes  map[string]int
	routed    map[string]bool // contacts
	loads     map[string]int  // by agent
	positions map[int]bool
	returned  int // contacts that went to their own agent
}

// rushForService: 138,900 contacts come in a minute, and none is resolved. The desk's leader is killed while
// agents have room.
func (s *telling) rushForService(paced bool) {
	k := &contactTelling{telling: s, paced: paced, ownAgents: map[string]string{}, outcomes: map[string]int{}, routed: map[string]bool{}, loads: map[string]int{}, positions: map[int]bool{}}
	k.openDesk()
	before := s.topics
	s.topics = newTail(s.t, s.broker, k.takeContact, retail.DefaultTopics()[retail.TopicService])
	s.apart()
	began := time.Now()
	k.sendContacts(0, rushContacts/10, began)
	s.strike(contacts.StageDesk, event.DeskKey, "service, first contacts", func() bool { return len(k.routed) > 0 })
	k.sendContacts(rushContacts/10, rushContacts, began)
	s.until("138,900 contacts are routed", func() bool { return len(k.routed) == rushContacts })
	s.t.Logf("138,900 contacts routed in %.1f s, %d to their own agent", time.Since(began).Seconds(), k.returned)
	s.quiet()
	k.checkDesk()
	s.topics = before
}

// openDesk signs the agents in, and tells of 1,000 persons whom one of them served ten hours ago.
func (s *contactTelling) openDesk() {
	s.nodes[0].Submit(envelope("policy.published", "service") + `"name":"service","service":{"enabled":true,"robot_kinds":["r"],"groups":[{"skill":"shop"}]}}`)
	for i := range rushAgents {
		s.write(retail.TopicInteractions, "agent.status", fmt.Sprint("status-", i), fmt.Sprintf(`"staff":"A%d","available":true,"capacity":%d,"skills":["shop"]`, i, rushCapacity))
	}
	for i := range 1000 {
		person, agent, id := i*130+5, fmt.Sprint("A", i), fmt.Sprint("earlier-", i) // the last ones come when all agents are full
		s.ownAgents[fmt.Sprint("contact-", person)] = agent
		text := fmt.Sprintf(`{"id":%q,"source":"desk","type":"service.resolved","time":%q,"case":%[1]q,"staff":%[3]q,"customer":[{"type":"loyalty","value":"p%d"}]}`,
			id, time.Now().Add(-10*time.Hour).Format(time.RFC3339), agent, person)
		if err := s.again(s.t.Context(), retail.TopicInteractions, id, text); err != nil {
			s.t.Fatal(err)
		}
	}
	s.quiet()
}

// sendContacts writes contacts [from, to), three in ten of the robot's kind.
func (s *contactTelling) sendContacts(from, to int, began time.Time) {
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for n := from; n < to; n++ {
		for s.paced && float64(n) > time.Since(began).Seconds()*contactRate {
			<-tick.C
		}
		kind := "advice"
		if n%10 < 3 {
			kind = "r"
		}
		s.write(retail.TopicInteractions, "service.contacted", fmt.Sprint("contact-", n),
			fmt.Sprintf(`"medium":%q,"kind":%q,"customer":[{"type":"loyalty","value":"p%d"}]`, []string{"text", "phone", "video"}[n%3], kind, n))
	}
	s.flush()
}

// takeContact wants one record for each contact, nobody above their capacity, and own agents passed over only when full.
func (s *contactTelling) takeContact(_ string, r *connectors.RawRecord) {
	var e struct {
		Type, Contact, Agent, Reason, Because string
		Position                              int
	}
	if err := json.Unmarshal(r.Value, &e); err != nil || s.routed[e.Contact] {
		s.t.Fatalf("record %s, %v; want the only one of its contact", r.Value, err)
	}
	s.routed[e.Contact] = true
	switch {
	case e.Reason == "robot":
		e.Type = e.Reason
	case e.Type == "contact.queued":
		s.positions[e.Position] = true
	case s.loads[e.Agent] == rushCapacity:
		s.t.Fatalf("record %s; the agent has %d contacts already", r.Value, rushCapacity)
	default:
		s.loads[e.Agent]++
	}
	s.outcomes[e.Type]++
	switch own := s.ownAgents[e.Contact]; {
	case e.Reason == "own_agent" && e.Agent == own:
		s.returned++
	case e.Reason == "own_agent", own != "" && !strings.HasPrefix(e.Because, "own agent "+own+" is full"):
		s.t.Fatalf("record %s; the person's own agent is %q", r.Value, own)
	}
}

func (s *contactTelling) checkDesk() {
	if want := map[string]int{"robot": 41_670, "contact.assigned": 80_000, "contact.queued": 17_230}; !maps.Equal(s.outcomes, want) {
		s.t.Errorf("contacts = %v; want %v", s.outcomes, want)
	}
	// In the order of sending, about 870 come while their agent has room. Partitions may overtake each other.
	if len(s.positions) != 17_230 || !s.positions[1] || !s.positions[17_230] || s.returned < 500 {
		s.t.Errorf("%d places in the queue, %d contacts with their own agent; want the places 1 to 17,230, and most of 1,000", len(s.positions), s.returned)
	}
	var view struct{ Waiting, Load, Capacity, Handled int }
	process.WaitUntil(s.t, process.Timeout, "the supervisor's view", func() bool { return s.nodes[0].Get("/v1/service", &view) == nil })
	if view.Waiting != 17_230 || view.Load != 80_000 || view.Capacity != 80_000 || view.Handled != 80_000 {
		s.t.Errorf("the supervisor's view = %+v; want 17,230 waiting and 80,000 otherwise", view)
	}
}

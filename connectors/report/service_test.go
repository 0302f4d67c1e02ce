package report

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func (m *marketingShop) openDesk() {
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true}`)
	m.apply("policy.published", `"name":"service","service":{"enabled":true,"robot_kinds":["tracking"],"sale_window_us":%d}`, 3*state.Hour)
}

// deskTurn is a contact's time with somebody, as the published records and the load tell it.
type deskTurn struct {
	agent, outcome       string
	location             string
	since, until, waited state.Time
	reopened             bool
	score                int
	isTimed              bool
}

// deskLoad sends random events to a desk, and follows its records.
type deskLoad struct {
	*marketingShop
	random *rand.Rand
	read   int // records

	turns  []*deskTurn
	latest map[string]*deskTurn  // by case
	began  map[string]state.Time // of the rounds that are going on
	heard  map[string]state.Time // by case
	sales  []deskSale
	served map[string]event.AgentSince // by case: the latest message that has reached an agent at once

	transfers int64 // that an event has asked for
}

type deskSale struct {
	buyer    string // each has one case, of the same name
	at       state.Time
	returned float64          // of two units
	served   event.AgentSince // as it was then
}

// findCaseLocation leaves some cases without one.
func findCaseLocation(name string) string {
	if name < "case-3" {
		return ""
	}
	return "east"
}

func (l *deskLoad) beginTurn(name string, t deskTurn) {
	t.location = findCaseLocation(name)
	l.turns, l.latest[name] = append(l.turns, &t), &t
}

func (l *deskLoad) transferTurn(name string, at state.Time) {
	if t := l.latest[name]; t != nil && t.outcome == "" {
		t.outcome, t.until, t.isTimed = "transferred", at, true
	}
}

func (l *deskLoad) readRecords() {
	for ; l.read < len(l.records); l.read++ {
		r := l.records[l.read]
		switch e := r.Payload.Value.(type) {
		case *event.ContactQueued:
			l.transferTurn(e.Contact, r.Time)
		case *event.ContactAssigned:
			l.transferTurn(e.Contact, r.Time)
			l.beginTurn(e.Contact, deskTurn{agent: cmp.Or(e.Agent, "(robot)"), since: r.Time, waited: e.Waited})
		case *event.ContactEnded:
			if t := l.latest[e.Contact]; t == nil || t.outcome != "" {
				since := l.began[e.Contact]
				if t != nil && t.outcome == "transferred" {
					since = t.until
				}
				l.beginTurn(e.Contact, deskTurn{since: since})
			}
			l.latest[e.Contact].outcome = "unresolved"
			delete(l.began, e.Contact)
		}
	}
}

// sendTwice repeats some events, as a source does after a fault.
func (l *deskLoad) sendTwice(kind, fields string, args ...any) {
	l.ids++
	for range 1 + countIf(l.random.IntN(5) == 0) {
		l.post(fmt.Sprint(l.ids), l.Now(), kind, fmt.Sprintf(fields, args...))
	}
	l.pass(0)
	l.readRecords()
}

func (l *deskLoad) act() {
	r, now := l.random, l.Now()
	name := fmt.Sprint("case-", r.IntN(7))
	customer := fmt.Sprintf(`"customer":[{"type":"loyalty","value":%q}]`, name)
	switch n, t := r.IntN(14), l.latest[name]; {
	case n < 4:
		if _, isLive := l.began[name]; !isLive {
			l.began[name] = now
			if t != nil && t.outcome == "resolved" {
				t.reopened = true
			}
		}
		l.heard[name] = now
		l.sendTwice("service.contacted", `"case":%q,"medium":"text","location":%q,"kind":%q,"person":%t,%s`,
			name, findCaseLocation(name), []string{"tracking", "advice"}[r.IntN(2)], r.IntN(4) == 0, customer)
		if t = l.latest[name]; t != nil && t.outcome == "" && t.agent != "(robot)" {
			l.served[name] = event.AgentSince{Staff: t.agent, Time: now}
		}
	case n < 7:
		l.sendTwice("service.resolved", `"case":%q`, name)
		if t = l.latest[name]; t != nil && t.outcome == "unresolved" {
			t.outcome, t.until, t.isTimed = "resolved", now, t.agent != "" && now-l.heard[name] <= 4*state.Hour
		}
	case n < 9:
		l.sendTwice("agent.status", `"staff":"agent-%d","available":%t`, r.IntN(3), r.IntN(3) > 0)
	case n < 10 && t != nil:
		t.score = 1 + r.IntN(5)
		l.sendTwice("feedback.given", `"case":%q,"score":%d`, name, t.score)
	case n >= 12:
		l.transferContact(name)
	default:
		l.sell(name, customer)
	}
	l.pass(state.Time(1+r.IntN(600)) * state.Second)
	l.readRecords()
}

// transferContact passes a contact from its agent or the robot to a specialist, who always has room but may be away.
func (l *deskLoad) transferContact(name string) {
	t := l.latest[name]
	if t == nil || t.outcome != "" || t.agent == "specialist" {
		return
	}
	isThere := l.random.IntN(2) == 0
	l.sendTwice("agent.status", `"staff":"specialist","available":%t,"capacity":7,"skills":["claims"]`, isThere)
	target := `"to_skill":"claims"`
	if isThere {
		target = `"to_staff":"specialist"`
	}
	l.sendTwice("service.transferred", `"contact":%q,"from_staff":%q,%s`, name, strings.TrimPrefix(t.agent, "(robot)"), target)
	l.transfers += countIf(t.outcome == "transferred")
}

func (l *deskLoad) sell(name, customer string) {
	now, receipt, returned := l.Now(), l.ids, l.random.IntN(3)
	l.sendTwice("sale.completed", `"receipt":"%d","channel":"own_store","location":"east","currency":"EUR",%s,"lines":[{"line":1,"sku":"mug","quantity":2,"unit_price":30}]`, receipt, customer)
	if returned > 0 {
		l.sendTwice("return.received", `"document":"back-%d","receipt":"%[1]d","receipt_location":"east","receipt_day":%q,"location":"east","lines":[{"line":1,"sku":"mug","quantity":%d}]`,
			receipt, formatMallDay("east", now), returned)
	}
	l.sales = append(l.sales, deskSale{name, now, float64(returned), l.served[name]})
}

// countGuidedSales gives each sale to the agent who last got a contact of its buyer that was made before it.
func (l *deskLoad) countGuidedSales(contacted map[string]state.Time) batchCount {
	count := batchCount{}
	for _, sale := range l.sales {
		var last event.AgentSince
		for _, r := range l.records {
			if e, ok := r.Payload.Value.(*event.ContactAssigned); ok && e.Contact == sale.buyer && e.Agent != "" && contacted[e.About.ID] <= sale.at {
				last = event.AgentSince{Staff: e.Agent, Time: contacted[e.About.ID]}
			}
		}
		if sale.served.Time > last.Time { // a further message to the same agent makes no record
			last = sale.served
		}
		if sale.at-last.Time < 3*state.Hour {
			row := count.addTo(4, last.Staff, formatMallDay("east", sale.at), "EUR")
			row[0] += float64(countIf(sale.returned < 2))
			row[1] += 60 - 30*sale.returned
			row[2] += 30 * sale.returned
			row[3] = row[1] / row[0]
		}
	}
	return count
}

func (l *deskLoad) countTurns() batchCount {
	count := batchCount{}
	for _, t := range l.turns {
		row := count.addTo(10, t.agent, formatMallDay(t.location, t.since))
		handling := float64(countIf(t.isTimed)) * float64(t.until-t.since) / 1e6
		for i, n := range []float64{1, 0, 0, 0, float64(countIf(t.reopened)), float64(t.waited) / 1e6, handling,
			float64(countIf(t.score > 0)), float64(t.score), float64(countIf(t.isTimed))} {
			row[i] += n
		}
		if at := slices.Index([]string{"resolved", "transferred", "unresolved"}, t.outcome); at >= 0 {
			row[1+at]++
		}
	}
	for key, row := range count {
		row[5] /= row[0] * float64(countIf(key[0] != '|'))
		row[6] /= row[9]
		row[8] /= row[7]
		count[key] = row[:9]
	}
	return count
}

func TestServiceEqualsBatchCount(t *testing.T) {
	for _, groups := range []int{1, 4} {
		l := &deskLoad{marketingShop: openMarketingShop(t, groups), random: rand.New(rand.NewPCG(uint64(groups), 0)), latest: map[string]*deskTurn{},
			began: map[string]state.Time{}, heard: map[string]state.Time{}, served: map[string]event.AgentSince{}}
		l.openDesk()
		l.setDefaultZone(defaultZone)
		sent := map[string]state.Time{} // by id
		for range 500 {
			sent[fmt.Sprint(l.ids+1)] = l.Now()
			l.act()
		}
		for _, outcome := range []string{"resolved", "transferred", "unresolved"} {
			if !slices.ContainsFunc(l.turns, func(t *deskTurn) bool { return t.outcome == outcome && t.waited > 0 }) {
				t.Errorf("no contact that had waited was %s", outcome)
			}
		}
		if l.transfers == 0 {
			t.Error("no service.transferred has moved a contact")
		}
		l.expectCount(Question{Measure: "service", By: []string{"agent", "day"}}, l.countTurns())
		l.expectCount(Question{Measure: "guided-sales", By: []string{"agent", "day"}}, l.countGuidedSales(sent))
	}
}

func TestServiceCountsWhatTheContactCentreTellsLater(t *testing.T) {
	m, q := openMarketingShop(t, 2), Question{Measure: "service"}
	m.expectWarning(q, "anabranch policy enable service")
	m.expectWarning(Question{Measure: "guided-sales"}, "anabranch policy enable credit")
	m.openDesk()

	// Yesterday's conversations are not routed, and one's resolution overtakes it.
	past := m.Now() - state.Day
	m.applyAt(past, "service.contacted", `"case":"A","medium":"text"`)
	m.applyAt(past+state.Minute, "service.contacted", `"case":"A","medium":"text"`)
	m.applyAt(past+5*state.Minute, "service.resolved", `"case":"A","staff":"lin"`)
	m.applyAt(past+15*state.Minute, "service.resolved", `"case":"B","staff":"lin"`)
	m.applyAt(past, "service.contacted", `"case":"B","medium":"phone"`)
	m.apply("feedback.given", `"case":"A","score":1`)
	m.apply("feedback.given", `"case":"A","score":5`)
	m.apply("feedback.given", `"staff":"lin","score":4`)
	m.apply("feedback.given", `"staff":"lin","kind":"praise"`)
	lin := "[lin 2 2 0 0 0 0.00 600.00 2 4.50]"
	m.expectRows(q, "["+lin+"]")

	// The contact centre passes a contact on by itself, and its last agent takes the order.
	m.apply("agent.status", `"staff":"mei","available":true`)
	m.apply("service.contacted", `"case":"C","medium":"phone",%s`, mallBuyer)
	m.apply("service.resolved", `"case":"C","staff":"noor"`)
	m.apply("sale.completed", `"receipt":"1","staff":"noor","channel":"own_store","location":"east","currency":"EUR",%s,"lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":8}]`, mallBuyer)
	m.expectRows(q, "["+lin+" [mei 1 0 1 0 0 0.00 <nil> 0 <nil>] [noor 1 1 0 0 0 0.00 <nil> 0 <nil>]]")
	m.expectRows(Question{Measure: "guided-sales"}, "[[noor EUR 1 8.00 0.00 8.00]]")
}

func TestServiceCountsTheWaitInEveryQueue(t *testing.T) {
	m := openMarketingShop(t, 2)
	m.openDesk()
	m.apply("service.contacted", `"case":"A","medium":"text"`)
	for _, skill := range []string{"returns", "claims"} {
		m.pass(state.Minute)
		m.apply("service.transferred", `"contact":"A","to_skill":%q`, skill)
	}
	m.pass(state.Minute)
	m.apply("agent.status", `"staff":"mei","available":true,"skills":["claims"]`)
	m.expectRows(Question{Measure: "service"}, "[[mei 1 0 0 0 0 183.00 <nil> 0 <nil>]]") // each event takes a second
}

func TestServiceCreditsTheAgentToWhomAContactComesBack(t *testing.T) {
	const customer = `"customer":[{"type":"loyalty","value":"1"}]`
	m := openMarketingShop(t, 1)
	m.openDesk()
	m.apply("agent.status", `"staff":"ann","available":true`)
	m.apply("agent.status", `"staff":"bob","available":true`)
	m.apply("service.contacted", `"case":"K","medium":"text",%s`, customer)
	for _, move := range [][2]string{{"ann", "bob"}, {"bob", "ann"}} {
		m.pass(state.Minute)
		m.apply("service.transferred", `"contact":"K","from_staff":%q,"to_staff":%q`, move[0], move[1])
	}
	m.apply("sale.completed", `"receipt":"1","channel":"own_store","location":"east","currency":"EUR",%s,"lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":30}]`, customer)
	want := batchCount{}
	copy(want.addTo(4, "ann", formatMallDay("east", m.Now()), "EUR"), []float64{1, 30, 0, 30})
	m.pass(state.Minute)
	m.expectCount(Question{Measure: "guided-sales", By: []string{"agent", "day"}}, want)
}

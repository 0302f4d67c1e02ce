package customer

import (
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
)

// journeyStore keeps each member's journey, which package credit reads together with the customer's others.
type journeyStore struct {
	*call

	credit    *credit.Ports
	locations operators.Broadcast[event.Location]
	staff     operators.Broadcast[event.Staff]
	journeys  operators.Table[credit.Journey]

	customer credit.Customer // reused
}

// hasJourneys reports whether any member of the home has one.
func (js *journeyStore) hasJourneys() bool { return js.journeys.Count(js.c) > 0 }

// updateJourneys makes a change to the journeys of the members with one label.
func (js *journeyStore) updateJourneys(label string, change func(*credit.Customer)) {
	u := &js.customer
	u.Context, u.Policy, u.Ports, u.Table = js.c, js.policies.credit, js.credit, js.journeys
	u.Policies = js.policies.table
	u.Reference = credit.Reference{Staff: js.staff, Locations: js.locations}
	u.Load(func(key string) bool {
		m := js.roster.members.Stored(js.c, key)
		return m != nil && m.Customer == label && !m.Erased
	})
	change(u)
	u.Save()
}

// recordTouches notes a fact that may earn somebody a share of a purchase.
func (js *journeyStore) recordTouches(key string, m *Member, f *event.Fact) {
	if staff, media := credit.FindRoles(f); staff != "" || media {
		js.updateJourneys(m.Customer, func(u *credit.Customer) { u.AddFact(key, f) })
	}
}

// regroupJourneys moves the credit of a customer whose members have changed.
func (js *journeyStore) regroupJourneys(id string) {
	if !js.hasJourneys() {
		return
	}
	if js.large != nil {
		id = js.roster.findSummary(id).Label
	}
	js.updateJourneys(id, (*credit.Customer).Regroup)
}

// takeJourney deletes and returns that of an identifier. It reads no row in a home without any, since a large home counts its reads.
func (js *journeyStore) takeJourney(key string) (j *credit.Journey) {
	if js.hasJourneys() {
		j = js.journeys.Stored(js.c, key)
		js.journeys.Delete(js.c, key)
	}
	return j
}

// storeJourney stores what takeJourney has returned.
func (js *journeyStore) storeJourney(key string, j *credit.Journey) {
	if j != nil && !planted.Is("credit: a journey stays behind in a move") {
		js.journeys.Put(js.c, key, j)
	}
}

package sample

import (
	"fmt"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Every 15 seconds somebody joins the club. They get a bundle of coupons in the district, claim another,
// meet a guide, ask the customer service, and then order. All who have helped share the credit.
const (
	memberEvery = 150 // ticks
	claimAt     = 50
	orderAt     = 110
)

// member is the n-th person to join the club, from 0.
type member int64

func (m member) name() string        { return fmt.Sprintf("member-%d", m+1) }
func (m member) orderNumber() string { return fmt.Sprintf("M-%04d", m) }

func (m member) loyaltyID() []event.Identifier {
	return []event.Identifier{{Type: "loyalty", Value: m.name(), Authenticated: true}}
}

func (m member) newEvent(what, topic, typ string, payload state.Visitable) plannedEvent {
	return plannedEvent{topic: topic, key: m.name(), id: m.orderNumber() + "-" + what, typ: typ, payload: payload}
}

// eventsAt returns what happens at a tick of the member's 15 seconds.
func (m member) eventsAt(tick int64) []plannedEvent {
	batch := m.contactsAt(tick)
	send := func(topic, typ string, payload state.Visitable) {
		batch = append(batch, m.newEvent(fmt.Sprintf("%d-%d", tick, len(batch)), topic, typ, payload))
	}
	r, who, phone := newRand(memberChance, int64(m)), m.loyaltyID(), event.Identifier{Type: "device", Value: "phone-of-" + m.name()}
	wants, store, guide := pickProduct(r), &locations[m%stores], employees[m%stores].Staff
	switch tick {
	case 4:
		send("identities", "identity.linked", &event.IdentityLinked{Identifiers: append(who, phone), Authenticated: true, Rule: "login"})
		send("identities", "consent.changed", &event.ConsentChanged{Identifiers: who, Purpose: "marketing", Granted: true})
	case 10:
		told := &event.TraitsChanged{Identifiers: who}
		for _, t := range traits {
			told.Traits = append(told.Traits, event.TraitChange{Trait: t.Trait, Value: t.Values[m%member(len(t.Values))]})
		}
		send("identities", "traits.changed", told)
		send("interactions", "ad.shown", &event.AdShown{Customer: who, Channel: "social", Medium: []string{"video", "banner"}[r.IntN(2)], Clicked: true})
		send("interactions", "social.followed", &event.SocialFollowed{Customer: who, Platform: "weibo", Brand: neighbourBrand})
		send("clicks", "product.viewed", &event.Click{Session: "session-" + m.name(), Customer: who, Channel: "own_online", SKU: wants.SKU, Quantity: 1})
		if m%2 == 1 {
			send("interactions", "code.scanned", &event.CodeScanned{Code: "invitation", Customer: who, Referrer: (m - 1).loyaltyID()})
		}
	case 12:
		send("clicks", "product.searched", &event.Click{Customer: who, Channel: "own_online", Location: "web", Quantity: 1, Query: []string{"umbrella", "gift card", "rain coat"}[r.IntN(3)]})
	case 64:
		send("interactions", "stock.asked", &event.StockAsked{Customer: who, Channel: store.Channel, Location: store.Location, SKU: "umbrella-1", Quantity: 1}) // which no place has
		send("interactions", "feedback.given", &event.FeedbackGiven{Customer: who, Channel: store.Channel, Location: store.Location, SKU: wants.SKU,
			Kind: []string{"praise", "wish"}[m%2], Reason: []string{"quality", "more_colours"}[m%2]})
	case 16, 28, 40:
		send("beacons", "beacon.ping", &event.BeaconPing{Device: phone.Value, Beacon: event.BeaconSignal{Namespace: beaconSpace, Instance: district}, RSSI: -55 * state.One})
	case claimAt, claimAt + 6: // the second is one too many
		send("interactions", "coupon.claimed", &event.CouponClaimed{Campaign: WelcomeCampaign, Customer: who, Channel: store.Channel, Location: store.Location})
	case 62:
		send("interactions", "staff.assisted", &event.StaffAssisted{Staff: guide, Customer: who, Channel: store.Channel, Location: store.Location, Kind: "contact_captured"})
	case orderAt:
		e := &event.OrderPlaced{Order: m.orderNumber(), Channel: "own_online", Location: "web", Currency: currency, Customer: who, Destination: &towns[0],
			Lines: []event.Line{{Line: 1, SKU: wants.SKU, Quantity: 1, UnitPrice: wants.Price}}}
		if m%2 == 1 { // the guide takes the order, which mostly another place serves
			e.Channel, e.Location, e.Staff = store.Channel, store.Location, guide
		}
		send("sales", "order.placed", e)
	}
	return batch
}

// serviceContacts are made along with each member. The third finds both agents busy, and the last returns to the first one's agent.
var serviceContacts = []struct {
	from, until  int64 // ticks
	medium, kind string
	byMember     bool
}{{70, 90, "video", "advice", true}, {74, 96, "phone", "advice", false}, {78, 104, "text", "advice", false}, {82, 86, "text", robotKind, false}, {124, 140, "text", "advice", true}}

func (m member) contactsAt(tick int64) (batch []plannedEvent) {
	for i, k := range serviceContacts {
		switch name := fmt.Sprintf("K-%04d-%d", m, i+1); tick {
		case k.from:
			e := &event.ServiceContacted{Case: name, Medium: k.medium, Kind: k.kind, Skill: agentSkill}
			if k.byMember {
				e.Customer = m.loyaltyID()
			}
			batch = append(batch, m.newEvent(name, "interactions", "service.contacted", e))
		case k.until:
			batch = append(batch, m.newEvent(name+"-done", "interactions", "service.resolved", &event.ServiceResolved{Case: name, Outcome: "solved"}))
		}
	}
	return batch
}

// HandleGrant has a member redeem the code that they have claimed with their order. Every other one then tries it at a till too.
func (s *Shop) HandleGrant(claim event.EventRef, code string) {
	var m member
	if _, err := fmt.Sscanf(claim.ID, "M-%d-", &m); err != nil || claim.Source != "sample" {
		return // not one of the sample's claims
	}
	const after = (orderAt - claimAt) * tick
	s.scheduleEvent(after, m.newEvent("redeem", "interactions", "coupon.redeemed",
		&event.CouponRedeemed{Code: code, Customer: m.loyaltyID(), Channel: "own_online", Location: "web", Order: m.orderNumber()}))
	if m%2 == 0 {
		s.scheduleEvent(after+time.Second, m.newEvent("redeem-again", "interactions", "coupon.redeemed",
			&event.CouponRedeemed{Code: code, Channel: locations[0].Channel, Location: locations[0].Location}))
	}
}

package sample

import (
	"fmt"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A shopper comes every ten seconds. They view a product online, enter a store with their
// phone, try something on, and scan a code that links phone and web account. The store's
// guide gets an alert and answers it.
const (
	shopperEvery = 100 // ticks; a visit is shorter
	shoppers     = 500 // distinct shoppers, who come in turn
	answerAfter  = time.Second
	buyAfter     = 3 * time.Second
	bringAfter   = 45 * time.Second
)

// FirstShopper is the loyalty number of the first shopper.
const FirstShopper = "shopper-1"

// visit is the n-th visit of a shopper to a store.
type visit struct {
	n          int64
	who        string
	at         *event.Location
	wants, try *event.Product
}

func newVisit(n int64) *visit {
	r := newRand(shopperChance, n)
	return &visit{n: n, who: fmt.Sprintf("shopper-%d", n%shoppers+1), at: &locations[r.IntN(stores)], wants: pickProduct(r), try: pickProduct(r)}
}

// eventsAt returns what the shopper does at a tick of the visit.
func (v *visit) eventsAt(tick int64) []plannedEvent {
	loyalty, phone := v.loyaltyID(), event.Identifier{Type: "device", Value: "phone-of-" + v.who}
	browser := event.Identifier{Type: "cookie", Value: "browser-of-" + v.who}
	switch tick {
	case 2:
		return []plannedEvent{
			v.newEvent("consent", "identities", "consent.changed", &event.ConsentChanged{Identifiers: []event.Identifier{loyalty}, Purpose: "marketing", Granted: true}),
			v.newEvent("login", "identities", "identity.linked", &event.IdentityLinked{Identifiers: []event.Identifier{loyalty, browser}, Authenticated: true, Rule: "login"}),
		}
	case 5, 8:
		return []plannedEvent{v.newEvent(fmt.Sprintf("view%d", tick), "clicks", "product.viewed", &event.Click{Session: "session-" + v.documentNumber(), Customer: []event.Identifier{browser},
			Channel: "own_online", SKU: v.wants.SKU, Quantity: 1, Price: v.wants.Price, Currency: currency})}
	case 12, 24, 36, 60, 80, 96: // the last after paying
		zone, heard := entrance, -60*state.One
		if tick > 12 {
			zone, heard = mirrors, -45*state.One
		}
		return []plannedEvent{v.newEvent(fmt.Sprintf("ping%d", tick), "beacons", "beacon.ping", &event.BeaconPing{Device: phone.Value,
			Beacon: event.BeaconSignal{Namespace: beaconSpace, Instance: v.at.Location + "-" + zone}, RSSI: heard})}
	case 40:
		return []plannedEvent{v.newEvent("try", "rfid", "tag.read", &event.TagRead{EPC: makeEPC(v.try, v.n), Reader: "mirror-" + v.at.Location, Antenna: 1, Count: 1})}
	case 42:
		return []plannedEvent{v.newEvent("scan", "identities", "identity.linked", &event.IdentityLinked{Identifiers: []event.Identifier{loyalty, phone},
			Authenticated: true, Rule: "qr_scan", Reason: "fitting_mirror"})}
	}
	return nil
}

func (v *visit) loyaltyID() event.Identifier {
	return event.Identifier{Type: "loyalty", Value: v.who, Authenticated: true}
}

func (v *visit) documentNumber() string { return fmt.Sprintf("V-%06d", v.n) }

func (v *visit) newEvent(what, topic, typ string, payload state.Visitable) plannedEvent {
	return plannedEvent{topic: topic, key: v.who, id: v.documentNumber() + "-" + what, typ: typ, payload: payload}
}

// HandleOffer schedules the guide's answer to an alert; causes are the ids of the events
// behind it. Two of three shoppers buy, and a few of those return the product.
func (s *Shop) HandleOffer(alert, staff string, causes []string) {
	var n int64
	if len(causes) == 0 || staff == "" {
		return
	}
	if _, err := fmt.Sscanf(causes[0], "V-%d-", &n); err != nil {
		return // not one of the sample's visits
	}
	v := newVisit(n)
	s.scheduleEvent(answerAfter, v.newEvent("seen", "interactions", "alert.acknowledged", &event.AlertAcknowledged{Alert: alert, Staff: staff}))
	outcome := &event.AlertOutcome{Alert: alert, Staff: staff, Outcome: "declined"}
	if n%3 != 2 {
		outcome.Outcome, outcome.Receipt, outcome.SKU = "bought", v.documentNumber(), v.wants.SKU
		s.scheduleEvent(buyAfter, v.newEvent("sale", "sales", "sale.completed", &event.SaleCompleted{Receipt: v.documentNumber(), Channel: v.at.Channel, Location: v.at.Location,
			Staff: staff, Currency: currency, Customer: []event.Identifier{v.loyaltyID()},
			Lines: []event.Line{{Line: 1, SKU: v.wants.SKU, Quantity: 1, UnitPrice: v.wants.Price}}}))
	}
	if n%6 == 3 {
		s.scheduleEvent(bringAfter, v.newEvent("return", "sales", "return.received", &event.ReturnReceived{Document: "B-" + v.documentNumber(), Channel: v.at.Channel,
			Location: v.at.Location, Currency: currency, Reason: "changed_mind", Lines: []event.Line{{Line: 1, SKU: v.wants.SKU, Quantity: 1, UnitPrice: v.wants.Price}}}))
	}
	s.scheduleEvent(buyAfter, v.newEvent("outcome", "interactions", "alert.outcome", outcome))
}

// A crowd of anonymous visitors comes and goes, so that the stores have more visits than sales.
const (
	crowdEvery = 3 // ticks
	// Distinct phones, which come in turn and each time to another store. A phone returns to a store after six minutes,
	// when its last visit there has ended.
	crowdSize = 401
)

// crowdPingsAt returns the pings of a tick. Each visitor is heard three times, more than a second apart.
func crowdPingsAt(tick int64) (batch []plannedEvent) {
	if tick%crowdEvery != 0 {
		return nil
	}
	for ping := range int64(3) {
		if n := tick/crowdEvery - 4*ping; n > 0 {
			phone := fmt.Sprintf("phone-of-visitor-%d", n%crowdSize)
			batch = append(batch, plannedEvent{topic: "beacons", key: phone, id: fmt.Sprintf("U-%06d-%d", n, ping), typ: "beacon.ping",
				payload: &event.BeaconPing{Device: phone, RSSI: -60 * state.One,
					Beacon: event.BeaconSignal{Namespace: beaconSpace, Instance: locations[n%stores].Location + "-" + entrance}}})
		}
	}
	return batch
}

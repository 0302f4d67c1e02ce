package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	repeatRate = 2.0 / 3 // another purchase follows, which gives three on average
	lateRate   = 0.05    // of all events
	maxDelay   = 3 * day

	// Shares of purchases. The rest are at a till.
	webRate         = 0.40
	marketplaceRate = 0.10
	tabletRate      = 0.05

	// How often somebody who has the choice does this.
	useLandlineRate    = 0.40
	useMailboxRate     = 0.70
	useSecondEmailRate = 0.30
	useJointCardRate   = 0.50
	useLaptopRate      = 0.50
	useOtherStoreRate  = 0.15
	useBrandRate       = 0.40
	logInRate          = 0.75
	showLoyaltyRate    = 0.80
	givePhoneRate      = 0.60
	giveContactRate    = 0.50 // at a till, without a loyalty card
	payCashRate        = 0.25

	withheldRate      = 0.10 // of a marketplace's addresses, and of its numbers
	shortcutEmailRate = 0.30 // of a cashier's shortcuts; the others replace the phone number
)

var (
	withheldEmail = identifier{typ: typeEmail, value: "deleted@site.invalid", label: "placeholder", isPlaceholder: true}
	maskedPhone   = identifier{typ: typePhone, value: "3*****9400", label: "placeholder", isPlaceholder: true}
)

type shoppingGenerator struct {
	random
	stores []*store
	events []*personEvent
}

// generateShopping returns a season's sign-ups, clicks and purchases in their order of arrival.
func generateShopping(seed uint64, pop *population) []*personEvent {
	g := &shoppingGenerator{random: newRandom(seed, streamShopping), stores: pop.stores}
	for _, p := range pop.people {
		g.addSignUps(p)
		g.addPurchase(p)
		for g.happens(repeatRate) {
			g.addPurchase(p)
		}
	}
	slices.SortStableFunc(g.events, func(a, b *personEvent) int { return cmp.Compare(a.arrival, b.arrival) })
	return g.events
}

// addEvent completes an event and drops its empty identifiers.
func (g *shoppingGenerator) addEvent(p *person, t time.Duration, e personEvent, ids ...identifier) {
	e.id = fmt.Sprintf("e%d", len(g.events))
	e.person = p.number
	e.identifiers = slices.DeleteFunc(ids, func(id identifier) bool { return id == identifier{} })
	e.time, e.arrival = t, t
	if g.happens(lateRate) {
		e.arrival += g.drawTime(time.Minute, maxDelay)
	}
	g.events = append(g.events, &e)
}

func (g *shoppingGenerator) chooseIdentifier(rate float64, occasional, usual identifier) identifier {
	if g.happens(rate) {
		return cmp.Or(occasional, usual)
	}
	return usual
}

func (g *shoppingGenerator) chooseEmail(p *person) identifier {
	own := g.chooseIdentifier(useSecondEmailRate, p.secondEmail, p.email)
	return g.chooseIdentifier(useMailboxRate, p.home.mailbox, own)
}

func (g *shoppingGenerator) choosePhone(p *person) identifier {
	return g.chooseIdentifier(useLandlineRate, p.home.landline, p.mobile)
}

func (g *shoppingGenerator) chooseOptionalPhone(p *person) identifier {
	return g.chooseIdentifier(givePhoneRate, g.choosePhone(p), identifier{})
}

func (g *shoppingGenerator) choosePayment(p *person, t time.Duration) identifier {
	return g.chooseIdentifier(useJointCardRate, p.home.jointCard, p.payment.identifierAt(t))
}

func (g *shoppingGenerator) chooseStore(p *person) *store {
	if g.happens(useOtherStoreRate) {
		return drawFrom(g.random, g.stores)
	}
	return p.home.store
}

// addSignUps links accounts to a confirmed email address, and loyalty cards to what a form says.
func (g *shoppingGenerator) addSignUps(p *person) {
	if t := p.account.issued; t != never {
		g.addEvent(p, t, personEvent{typ: eventLink, isProved: true}, p.account.first, g.chooseEmail(p))
	}
	for _, t := range []time.Duration{p.loyalty.issued, p.loyalty.replaced} {
		if t == never {
			continue
		}
		card := p.loyalty.identifierAt(t)
		g.addEvent(p, t, personEvent{typ: eventLink}, card, g.chooseEmail(p), g.chooseOptionalPhone(p))
		if p.account.issued != never && g.happens(logInRate) { // adds the card to the account
			g.addEvent(p, max(t, p.account.issued), personEvent{typ: eventLink, isProved: true}, card, p.account.first)
		}
	}
	for _, m := range p.memberships {
		signUp := personEvent{typ: eventLink, isProved: true, brand: m.brand}
		g.addEvent(p, m.account.issued, signUp, m.account.first, g.chooseEmail(p))
	}
}

func (g *shoppingGenerator) addPurchase(p *person) {
	t := g.drawTime(day, season)
	switch x := g.Float64(); {
	case x < webRate:
		cookie := g.chooseIdentifier(useLaptopRate, p.home.laptop.cookieAt(t), p.browser.cookieAt(t))
		g.addCheckout(p, t, cookie)
	case x < webRate+tabletRate:
		g.addCheckout(p, t, g.chooseStore(p).tablet)
	case x < webRate+tabletRate+marketplaceRate:
		g.addEvent(p, t, personEvent{typ: eventOrder, channel: "marketplace"},
			g.chooseIdentifier(withheldRate, withheldEmail, p.relayEmail),
			g.chooseIdentifier(withheldRate, maskedPhone, p.relayPhone))
	default:
		g.addTillSale(p, t)
	}
}

// addCheckout adds a click, perhaps a login, and an order.
func (g *shoppingGenerator) addCheckout(p *person, t time.Duration, device identifier) {
	g.addEvent(p, t, personEvent{typ: eventView, channel: "own_online"}, device)
	var account identifier
	if t >= p.account.issued && g.happens(logInRate) {
		account = p.account.first
		g.addEvent(p, t+time.Minute, personEvent{typ: eventLink, isProved: true}, account, device)
	}
	g.addEvent(p, t+5*time.Minute, personEvent{typ: eventOrder, channel: "own_online"},
		account, g.chooseEmail(p), g.chooseOptionalPhone(p), device, g.choosePayment(p, t))
}

func (g *shoppingGenerator) addTillSale(p *person, t time.Duration) {
	s := g.chooseStore(p)
	sale := personEvent{typ: eventSale, channel: "own_store", location: s.name}
	payment := g.chooseIdentifier(1-payCashRate, g.choosePayment(p, t), identifier{})
	switch {
	case len(p.memberships) > 0 && g.happens(useBrandRate):
		m := drawFrom(g.random, p.memberships)
		sale.brand = m.brand
		g.addEvent(p, t, sale, m.account.identifierAt(t), g.chooseEmail(p), payment)
	case t >= p.loyalty.issued && g.happens(showLoyaltyRate):
		g.addEvent(p, t, sale, p.loyalty.identifierAt(t), payment)
	case !g.happens(giveContactRate):
		g.addEvent(p, t, sale, payment)
	case !g.happens(s.shortcutRate):
		g.addEvent(p, t, sale, g.chooseEmail(p), g.choosePhone(p), payment)
	case g.happens(shortcutEmailRate):
		g.addEvent(p, t, sale, s.email, g.choosePhone(p), payment)
	default:
		g.addEvent(p, t, sale, g.chooseEmail(p), s.phone, payment)
	}
}

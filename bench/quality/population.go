package main

import (
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	day    = 24 * time.Hour
	season = 90 * day   // the simulated time
	never  = 2 * season // the time of what does not happen
)

var seasonStart = time.Date(2026, time.March, 1, 0, 0, 0, 0, time.UTC)

// The rates here and in shopping.go are assumptions. They were fixed before the first run: don't tune them to a result.
const (
	peoplePerStore = 500
	brandCount     = 12

	// Shares of households.
	landlineRate      = 0.30
	familyMailboxRate = 0.04
	jointCardRate     = 0.15

	// Shares of people.
	accountRate         = 0.50
	loyaltyRate         = 0.45
	secondEmailRate     = 0.15 // a work address, or a mail provider's relay address
	replacedPaymentRate = 0.10
	brandMemberRate     = 0.20 // of one to three brands
	brandCollectorRate  = 0.01 // of nine or more

	// Shares of members.
	earlyMemberRate     = 0.70 // join on the first day; the others shop as guests until they join
	replacedLoyaltyRate = 0.04
)

var (
	householdSizes  = []int{1, 1, 1, 2, 2, 2, 2, 3, 3, 4}
	cookieLifetimes = []time.Duration{7 * day, 30 * day, 365 * day, 365 * day}
	// Stores take these in turn. The low rates matter most, because the store's number then looks personal for long.
	shortcutRates = []float64{0.50, 0.05, 0.20, 0}
)

// Types of identifiers.
const (
	typeAccount = "account"
	typeLoyalty = "loyalty"
	typeEmail   = "email"
	typePhone   = "phone"
	typeCookie  = "cookie"
	typeDevice  = "device"
	typePayment = "payment_token"
)

// identifier is a value as a sender knows it. The zero identifier is an empty field.
type identifier struct {
	typ, value    string
	label         string // what it really is, such as a landline
	isPlaceholder bool   // the value itself shows that it is nobody's
}

func (id identifier) isAccount() bool { return id.typ == typeAccount || id.typ == typeLoyalty }
func (id identifier) isContact() bool { return id.typ == typeEmail || id.typ == typePhone }

type population struct {
	stores []*store
	people []*person
}

type store struct {
	name                 string
	tablet, phone, email identifier
	shortcutRate         float64 // how often a cashier types the store's number or address instead of asking
}

type household struct {
	store                        *store // the nearest
	laptop                       browser
	landline, mailbox, jointCard identifier // each may be empty
}

type person struct {
	number int
	home   *household

	email, secondEmail, mobile identifier
	relayEmail, relayPhone     identifier // as a marketplace shows the person
	browser                    browser    // on the mobile phone
	account, loyalty, payment  credential
	memberships                []membership
}

// credential is an account or a card. Its times count from the start of the season.
type credential struct {
	first, second    identifier
	issued, replaced time.Duration
}

func (c credential) identifierAt(t time.Duration) identifier {
	switch {
	case t < c.issued:
		return identifier{}
	case t < c.replaced:
		return c.first
	}
	return c.second
}

type membership struct {
	brand   string
	account credential
}

// browser loses its cookie at regular intervals.
type browser struct {
	cookie        identifier
	lifetime, age time.Duration
}

func (b browser) cookieAt(t time.Duration) identifier {
	id := b.cookie
	id.value = fmt.Sprintf("%s.%d", id.value, (t+b.age)/b.lifetime)
	return id
}

// Each generator has its own random stream, so that adding a generator changes no other's output.
const (
	streamPopulation = iota
	streamShopping
)

type random struct{ *rand.Rand }

func newRandom(seed, stream uint64) random { return random{rand.New(rand.NewPCG(seed, stream))} }

func (r random) happens(rate float64) bool { return r.Float64() < rate }

func (r random) drawTime(from, to time.Duration) time.Duration {
	return from + time.Duration(r.Int64N(int64(to-from))).Truncate(time.Second)
}

func drawFrom[T any](r random, list []T) T { return list[r.IntN(len(list))] }

type populationGenerator struct {
	random
	identifiers int // issued so far
}

func generatePopulation(seed uint64, size int) *population {
	g := &populationGenerator{random: newRandom(seed, streamPopulation)}
	pop := &population{}
	for n := range max(1, size/peoplePerStore) {
		pop.stores = append(pop.stores, &store{
			name:         fmt.Sprintf("store-%d", n),
			tablet:       g.issueIdentifier(typeDevice, "store tablet"),
			phone:        g.issueIdentifier(typePhone, "store number"),
			email:        g.issueIdentifier(typeEmail, "store address"),
			shortcutRate: shortcutRates[n%len(shortcutRates)],
		})
	}
	for len(pop.people) < size {
		home := g.drawHousehold(drawFrom(g.random, pop.stores))
		for range min(drawFrom(g.random, householdSizes), size-len(pop.people)) {
			pop.people = append(pop.people, g.drawPerson(len(pop.people), home))
		}
	}
	return pop
}

func (g *populationGenerator) issueIdentifier(typ, label string) identifier {
	g.identifiers++
	format := "n%d"
	switch typ {
	case typeEmail:
		format = "n%d@mailbox.de"
	case typePhone:
		format = "+491512%07d"
	}
	return identifier{typ: typ, value: fmt.Sprintf(format, g.identifiers), label: label}
}

func (g *populationGenerator) issueSometimes(rate float64, typ, label string) identifier {
	if !g.happens(rate) {
		return identifier{}
	}
	return g.issueIdentifier(typ, label)
}

func (g *populationGenerator) drawHousehold(nearest *store) *household {
	return &household{
		store:     nearest,
		laptop:    g.drawBrowser("laptop"),
		landline:  g.issueSometimes(landlineRate, typePhone, "landline"),
		mailbox:   g.issueSometimes(familyMailboxRate, typeEmail, "family mailbox"),
		jointCard: g.issueSometimes(jointCardRate, typePayment, "joint card"),
	}
}

func (g *populationGenerator) drawBrowser(label string) browser {
	lifetime := drawFrom(g.random, cookieLifetimes)
	return browser{cookie: g.issueIdentifier(typeCookie, label), lifetime: lifetime, age: g.drawTime(0, lifetime)}
}

func (g *populationGenerator) drawPerson(number int, home *household) *person {
	relayNumber := fmt.Sprintf("+1 314-282-940%d ext. %d", number%3, 10_000+number)
	return &person{
		number:      number,
		home:        home,
		email:       g.issueIdentifier(typeEmail, "email"),
		secondEmail: g.issueSometimes(secondEmailRate, typeEmail, "second email"),
		mobile:      g.issueIdentifier(typePhone, "mobile"),
		relayEmail:  g.issueIdentifier(typeEmail, "relay address"),
		relayPhone:  identifier{typ: typePhone, value: relayNumber, label: "relay number"},
		browser:     g.drawBrowser("own browser"),
		account:     g.drawCredential(typeAccount, "account", g.drawJoining(accountRate), 0),
		loyalty:     g.drawCredential(typeLoyalty, "loyalty card", g.drawJoining(loyaltyRate), replacedLoyaltyRate),
		payment:     g.drawCredential(typePayment, "payment card", 0, replacedPaymentRate),
		memberships: g.drawMemberships(),
	}
}

func (g *populationGenerator) drawJoining(rate float64) time.Duration {
	switch {
	case !g.happens(rate):
		return never
	case g.happens(earlyMemberRate):
		return g.drawTime(0, day)
	}
	return g.drawTime(day, season)
}

func (g *populationGenerator) drawCredential(typ, label string, issued time.Duration, replacedRate float64) credential {
	c := credential{first: g.issueIdentifier(typ, label), issued: issued, replaced: never}
	if issued != never && g.happens(replacedRate) {
		c.second = g.issueIdentifier(typ, "new "+label)
		c.replaced = g.drawTime(issued, season)
	}
	return c
}

func (g *populationGenerator) drawMemberships() []membership {
	count := 0
	switch x := g.Float64(); {
	case x < brandCollectorRate:
		count = brandCount - g.IntN(4)
	case x < brandCollectorRate+brandMemberRate:
		count = 1 + g.IntN(3)
	}
	var list []membership
	for _, n := range g.Perm(brandCount)[:count] {
		account := g.drawCredential(typeAccount, "brand account", g.drawJoining(1), 0)
		list = append(list, membership{brand: fmt.Sprintf("brand-%d", n), account: account})
	}
	return list
}

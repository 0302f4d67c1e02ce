package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file generates what the people of a town do. subject_oracle_test.go judges the outcome.

const (
	townSize      = 6
	householdSize = 3
	sharedAbove   = 3 // the identity policy's threshold, which a household alone does not exceed
)

// shopper is the ground truth about a person.
type shopper struct {
	name      string
	own       []string // the keys that nobody else uses: the account, if any, then an email address and a cookie
	email     string
	common    []string // the keys that others may use too
	lookalike *shopper // the person with whom the retailer may confuse this one
	shopperLife
}

// shopperLife is what has happened to a shopper since signing up. An erasure resets it.
type shopperLife struct {
	isPresent  bool
	isConfused bool // a wrong link to the lookalike is in force
	uses       map[string]usage

	granted   state.Time // the latest grant
	withdrawn state.Time // the latest withdrawal that has had time to arrive
}

// usage is what the events say about a shopper and a common identifier.
type usage int

const (
	usageNone usage = iota
	usageSent       // a link was sent, but an erasure of the identifier may have voided it
	usageLinked
	usageDisowned // by a split
)

func (s *shopper) hasAccount() bool { return s.own[0] != s.email }

func newShoppers(r *rand.Rand) []*shopper {
	// The suffix varies the shards and customer ids from seed to seed.
	newKey := func(typ, name string) string { return fmt.Sprintf("%s:%s-%02d", typ, name, r.IntN(100)) }
	store := []string{newKey("device", "tablet"), newKey("phone", "desk")}
	var all []*shopper
	var home []string
	for n := range townSize {
		if n%householdSize == 0 {
			home = []string{newKey("cookie", fmt.Sprint("laptop", n)), newKey("phone", fmt.Sprint("landline", n))}
			home = append(home, slices.Repeat([]string{pickOne(r, home...)}, r.IntN(4))...) // the household's favourite
		}
		s := &shopper{name: fmt.Sprint("p", n), common: slices.Concat(home, home, store)}
		s.email = newKey("email", s.name)
		if n%householdSize < 2 || r.IntN(3) == 0 {
			s.own = []string{newKey(pickOne(r, "loyalty", "account"), s.name)}
			s.common = append(s.common, newKey("email", "office-"+s.name))
		}
		s.own = append(s.own, s.email, newKey("cookie", s.name))
		all = append(all, s)
	}
	for n, s := range all {
		s.lookalike = all[(n+householdSize)%townSize]
	}
	return all
}

func pickOne[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// townActs lists what a shopper can do, with the weight of each act.
var townActs = []struct {
	weight int
	do     func(*town, *shopper, *rand.Rand)
}{
	{6, (*town).buy}, {4, (*town).logIn}, {1, (*town).joinBrands}, {1, (*town).crowdIdentifier},
	{2, (*town).confuseOrRepair}, {2, (*town).disownIdentifier},
	{5, (*town).grantConsent}, {3, (*town).withdrawConsent}, {2, (*town).requestErasure},
	{4, (*town).requestAnonymously},
}

// playStep draws one act from the step's own seed, so that a shrunk script keeps the meaning of its steps.
func (w *town) playStep(seed uint64) {
	r := rand.New(rand.NewPCG(seed, 3))
	s, pauses := pickOne(r, w.shoppers...), r.IntN(4) == 0
	var weighted []int
	for i, act := range townActs {
		weighted = append(weighted, slices.Repeat([]int{i}, act.weight)...)
	}
	if !s.isPresent {
		w.sendLink(s, "login", "", s.own...)
		s.shopperLife = shopperLife{isPresent: true, uses: map[string]usage{}}
		w.checkAtRest()
	}
	townActs[pickOne(r, weighted...)].do(w, s, r)
	w.sendProbe(pickOne(r, s, s.lookalike))
	if pauses {
		w.checkAtRest()
	}
}

// pickKeys returns some of the shopper's own identifiers, usually with a common one.
func (s *shopper) pickKeys(r *rand.Rand) []string {
	common := pickOne(r, s.common...)
	switch n := r.IntN(6); {
	case n == 0 || s.uses[common] == usageDisowned:
		return []string{pickOne(r, s.own...)}
	case n == 1:
		return append(slices.Clone(s.own), common)
	case n < 4 && !strings.HasPrefix(common, "email:"):
		return []string{s.email, common}
	}
	return []string{s.own[0], common}
}

func (w *town) buy(s *shopper, r *rand.Rand) {
	keys := s.pickKeys(r)
	w.noteUse(s, keys)
	w.sendSale(s.name, keys...)
}

func (w *town) logIn(s *shopper, r *rand.Rand) {
	devices := slices.DeleteFunc(slices.Clone(s.common), isContact)
	if device := pickOne(r, devices...); s.uses[device] != usageDisowned {
		w.noteUse(s, []string{device})
		w.sendLink(s, "login", "", s.own[0], device)
	}
}

func isContact(key string) bool {
	return strings.HasPrefix(key, "email:") || strings.HasPrefix(key, "phone:")
}

// joinBrands links an email address to more accounts than the policy allows, at one brand or at several.
func (w *town) joinBrands(s *shopper, r *rand.Rand) {
	brands := pickOne(r, 1, sharedAbove+1)
	for n := range sharedAbove + 1 {
		brand := fmt.Sprint("brand", n%brands)
		w.sendLink(s, "login", brand, fmt.Sprintf("account:%s-%s-%d", brand, s.name, n), s.email)
	}
}

// crowdIdentifier has enough strangers buy with a common identifier to make it shared.
func (w *town) crowdIdentifier(s *shopper, r *rand.Rand) {
	key := pickOne(r, s.common...)
	for range sharedAbove + 1 {
		w.sendSale("a stranger", fmt.Sprint("loyalty:stranger-", r.Uint32()), key)
	}
}

// confuseOrRepair links two people wrongly, or splits them again: at the wrong link, or at their accounts.
func (w *town) confuseOrRepair(s *shopper, r *rand.Rand) {
	other := s.lookalike
	switch {
	case !other.isPresent:
	case !s.isConfused:
		s.isConfused, other.isConfused = true, true
		w.sendLink(s, "qr_scan", "", s.email, other.email)
	default:
		w.sendSplit(s, pickOne(r, []string{s.email, other.email}, []string{s.own[0], other.own[0]})...)
		w.sendProbe(other)
		w.rig.finishWork()
		s.isConfused, other.isConfused = false, false
		w.counts["repairs"]++
		w.checkAtRest()
	}
}

func (w *town) disownIdentifier(s *shopper, r *rand.Rand) {
	if key := pickOne(r, s.common...); s.uses[key] == usageLinked {
		s.uses[key] = usageDisowned
		w.sendSplit(s, s.own[0], key)
	}
}

func (w *town) grantConsent(s *shopper, r *rand.Rand) {
	keys := s.pickKeys(r)
	w.noteUse(s, keys)
	s.granted = w.rig.Now()
	w.owedOffers[s] = true
	w.sendConsent(s, true, keys...)
}

func (w *town) withdrawConsent(s *shopper, r *rand.Rand) {
	keys := s.pickKeys(r)
	w.noteUse(s, keys)
	w.noteWithdrawal(s)
	w.sendConsent(s, false, keys...)
}

// requestErasure races with the events in flight. Half of the requests are repeated after a neighbour's purchase.
func (w *town) requestErasure(s *shopper, r *rand.Rand) {
	keys := s.pickKeys(r)
	w.sendErasure(s, keys...)
	w.checkErasure(s, true)
	if r.IntN(2) == 0 {
		return
	}
	if other := pickOne(r, w.shoppers...); other.isPresent {
		w.buy(other, r)
	}
	w.counts["repeated erasures"]++
	w.sendErasure(s, keys...)
	w.checkErasure(s, true)
}

// requestAnonymously sends a request that names only a common identifier, and perhaps a new one. Only earlier links
// can tell whom such a request concerns, so it is sent at rest, and only if those links do tell.
func (w *town) requestAnonymously(s *shopper, r *rand.Rand) {
	key, kind := pickOne(r, s.common...), r.IntN(4)
	if !s.hasAccount() || s.uses[key] != usageLinked {
		return
	}
	w.checkAtRest()
	keys := []string{key}
	if r.IntN(2) == 0 { // a new identifier does not tell either
		keys = append(keys, fmt.Sprint(pickOne(r, "device", "session"), ":new-", r.Uint32()))
		if strings.HasPrefix(key, "phone:") && w.hasSeveralUsers(s, key) {
			keys[1] = fmt.Sprint("email:new-", r.Uint32())
		}
	}
	switch {
	case kind == 0 && w.hasSeveralUsers(s, key):
		w.counts["anonymous grants"]++
		s.granted = w.rig.Now()
		w.sendConsent(s, true, keys...)
	case kind == 1 && w.hasSeveralUsers(s, key):
		w.counts["anonymous erasures"]++
		w.sendErasure(s, keys...)
		w.checkErasure(s, false)
	case isContact(key) || !w.isShared(key): // a store's tablet does not say who withdraws
		w.counts["anonymous withdrawals"]++
		w.noteWithdrawal(s)
		w.sendConsent(s, false, keys...)
	}
	w.checkAtRest()
}

func parseKeys(brand string, keys ...string) (ids []event.Identifier) {
	for _, key := range keys {
		typ, value, _ := strings.Cut(key, ":")
		ids = append(ids, event.Identifier{Type: typ, Value: value, Brand: brand})
	}
	return ids
}

func (w *town) sendEvent(typ string, e state.Visitable, description ...any) {
	w.story = append(w.story, fmt.Sprintln(description...))
	w.isAtRest = false
	w.rig.sendEvent(happening{typ: typ, e: e, time: w.rig.Now()})
}

func (w *town) sendLink(s *shopper, rule, brand string, keys ...string) {
	e := &event.IdentityLinked{Identifiers: parseKeys(brand, keys...), Rule: rule, Authenticated: true}
	w.sendEvent("identity.linked", e, s.name, "links", keys, rule, brand)
}

func (w *town) sendSplit(s *shopper, keys ...string) {
	w.sendEvent("identity.split", &event.IdentitySplit{Identifiers: parseKeys("", keys...)}, s.name, "splits", keys)
}

func (w *town) sendSale(buyer string, keys ...string) {
	e := &event.SaleCompleted{Receipt: fmt.Sprint("r-", len(w.story)), Channel: "own_store", Location: "store",
		Currency: "EUR", Customer: parseKeys("", keys...),
		Lines: []event.Line{{Line: 1, SKU: "mug", Quantity: 1, UnitPrice: state.One}}}
	w.sendEvent("sale.completed", e, buyer, "buys", keys)
}

func (w *town) sendConsent(s *shopper, granted bool, keys ...string) {
	e := &event.ConsentChanged{Identifiers: parseKeys("", keys...), Purpose: "marketing", Granted: granted}
	w.sendEvent("consent.changed", e, s.name, "sets consent to", granted, keys)
}

func (w *town) sendErasure(s *shopper, keys ...string) {
	w.sendEvent("subject.erased", &event.SubjectErased{Identifiers: parseKeys("", keys...)}, s.name, "erases", keys)
}

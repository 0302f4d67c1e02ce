package replay

import (
	"strconv"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// offerLoads are the loads of [BenchmarkCore] whose figures are per offer. They differ only in how long an offer is
// valid, so the difference between their figures is the cost of expiry and of learning from it.
var offerLoads = []eventLoad{
	newOfferLoad("offer", 6*state.Hour),
	newOfferLoad("offer,expiring", 30*state.Minute),
}

const (
	offerCustomers = 3000
	offerInterval  = state.Second / 2 // so a round takes 25 minutes
	offerStart     = loadStart + 9*state.Hour

	// The measured round is the third. The built-in frequency cap allows no fourth offer on one day.
	offerWarmupRounds = 2
)

var offerTraits = []event.DeclaredTrait{
	{Trait: "life_stage", Values: []string{"student", "single", "parent", "retired"}},
	{Trait: "region", Values: []string{"north", "east", "south", "west", "centre"}},
	{Trait: "fit", Values: []string{"slim", "regular", "loose"}},
}

func newOfferLoad(name string, valid state.Time) eventLoad {
	return eventLoad{name: name, topic: retail.TopicInteractions, skus: 1, places: 1, maxEvents: offerCustomers,
		newRounds: func(m *machine) loadRounds { return newOfferRounds(m, valid) }}
}

// offerRounds has every customer scan a code once in a round. Four marketing rules compete for each scan.
// Nobody responds.
type offerRounds struct {
	*machine
	scans  int
	offers map[string]int // by customer
}

func newOfferRounds(m *machine, valid state.Time) loadRounds {
	r := &offerRounds{machine: m, offers: map[string]int{}}
	r.publishPolicies(valid)
	r.describeCustomers()
	m.observe = r.countOffer
	for range offerWarmupRounds {
		entries, _ := r.encodeRound()
		m.prepareEntries(entries)()
	}
	return r
}

func (r *offerRounds) publishPolicies(valid state.Time) {
	actions := policy.Default(policy.NameActions).Actions
	actions.Nothing = 0 // otherwise rules that nobody responds to would lose to doing nothing
	actions.Rules = nil
	for _, name := range []string{"coupon", "styling", "preview", "shipping"} {
		actions.Rules = append(actions.Rules, event.ActionRule{
			Rule: name, Action: name, Purpose: event.PurposeMarketing, On: []string{"code.scanned"},
			To: event.ToCustomer, Once: event.OncePerTrigger, Valid: valid,
			Propensity: state.One / 5, Context: state.One, Lever: state.One,
		})
	}
	for _, p := range []*event.PolicyPublished{
		{Name: policy.NameActions, Actions: actions},
		{Name: policy.NameTraits, Traits: &event.TraitsPolicy{Enabled: true, Declared: offerTraits}},
	} {
		e := operators.Event{
			Source: "bench", ID: p.Name, Type: "policy.published", Time: loadStart, Payload: state.Nested{Value: p},
		}
		r.applyBytes(r.encodeEntry(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}}))
	}
}

// describeCustomers gives each customer consent, traits and a purchase. The prices spread the customers over the tiers.
func (r *offerRounds) describeCustomers() {
	r.openTopics(retail.TopicIdentities, retail.TopicSales)
	random, at := newRandom(), loadStart+state.Hour
	for from := 0; from < offerCustomers; from += linesPerEntry {
		var consents, traits, sales []state.Visitable
		for n := from; n < from+linesPerEntry; n++ {
			ids := listOfferIdentifiers(n)
			consents = append(consents,
				&event.ConsentChanged{Identifiers: ids, Purpose: event.PurposeMarketing, Granted: true})
			changed := &event.TraitsChanged{Identifiers: ids}
			for _, t := range offerTraits {
				value := t.Values[random.IntN(len(t.Values))]
				changed.Traits = append(changed.Traits, event.TraitChange{Trait: t.Trait, Value: value})
			}
			traits = append(traits, changed)
			price := state.Decimal(20+random.IntN(800)) * state.One
			sales = append(sales, &event.SaleCompleted{
				Receipt: "r" + strconv.Itoa(1e8+n), Channel: "own_store", Location: placeName(0), Currency: "EUR",
				Customer: ids, Lines: []event.Line{{Line: 1, SKU: skuName(0), Quantity: 1, UnitPrice: price}},
			})
		}
		r.applyBytes(r.encodeEvents(retail.TopicIdentities, "consent.changed", at, consents...))
		r.applyBytes(r.encodeEvents(retail.TopicIdentities, "traits.changed", at, traits...))
		r.applyBytes(r.encodeEvents(retail.TopicSales, "sale.completed", at, sales...))
	}
	r.markIdle(retail.TopicIdentities, retail.TopicSales)
}

// listOfferIdentifiers includes an email address, because an offer needs a medium.
func listOfferIdentifiers(customer int) []event.Identifier {
	return []event.Identifier{
		{Type: "loyalty", Value: pseudonymOf(customer)},
		{Type: "email", Value: pseudonymOf(offerCustomers + customer)},
	}
}

func (r *offerRounds) encodeRound() (entries [][]byte, scans int) {
	for range offerCustomers / linesPerEntry {
		batch := make([]state.Visitable, linesPerEntry)
		for i := range batch {
			batch[i] = &event.CodeScanned{Code: "poster", Customer: listOfferIdentifiers(r.scans % offerCustomers)[:1]}
			r.scans++
		}
		at := offerStart + state.Time(r.scans)*offerInterval
		entries = append(entries, r.encodeEvents(retail.TopicInteractions, "code.scanned", at, batch...))
	}
	return entries, offerCustomers
}

func (r *offerRounds) countOffer(record *operators.Record) {
	offer, isOffer := record.Payload.Value.(*event.ActionOffered)
	if !isOffer {
		return
	}
	if offer.Score.Value <= state.One {
		r.t.Fatalf("offer %s has the score %+v; want that of a customer with a value", record.ID, offer.Score)
	}
	r.offers[offer.Customer]++
}

// checkResults fails unless every scan has led to exactly one offer.
func (r *offerRounds) checkResults() {
	if len(r.offers) != offerCustomers {
		r.t.Fatalf("%d customers got offers; want %d", len(r.offers), offerCustomers)
	}
	for customer, offers := range r.offers {
		if want := r.scans / offerCustomers; offers != want {
			r.t.Fatalf("customer %s got %d offers; want %d", customer, offers, want)
		}
	}
}

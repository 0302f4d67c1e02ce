package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// moment is what is known while something is decided for a customer. A stage has
// one, which its calls use one after the other.
type moment struct {
	o       *Operator
	r       operators.Reader
	head    Head
	asked   event.ActionAsked // a copy: its portrait is completed when a rule needs it
	trigger *event.Fact       // of asked,
	person  *event.Portrait   // both
	causes  []string

	policy   *event.Policy
	p        *event.ActionPolicy
	rules    *policy.ActionRules
	facts    *policy.Facts
	factsSet bool // of this trigger and customer

	now   state.Time // log time
	zones reference.TimeZones

	day, minute int64 // where he is, once asked for
	clocked     bool

	only       string               // rule that is asked, if it is a reminder
	later      []*policy.ActionRule // rules that are to be asked later
	late       bool                 // a rule would hold, but its time has passed
	applies    []*policy.ActionRule // rules that hold for trigger and customer
	items      []item
	candidates []candidate
}

// item is an SKU that something may be about.
type item struct {
	Looked
	interest *event.Interest // what he did about it; nil: nothing
	cooled   bool            // he has bought it lately
}

// consult reads the rules that are in force.
func (m *moment) consult(o *Operator, r operators.Reader) {
	m.policy = policy.Actions(r, o.Policies)
	m.p = m.policy.Actions
	if m.rules == nil || !m.rules.Of(m.p) {
		rules, err := policy.OpenActions(m.p)
		if err != nil {
			panic(err) // the vocabulary is no input
		}
		m.rules, m.facts = rules, rules.Facts
	}
}

// open finds the rules that hold for m.asked. They were consulted, and m.head was read.
func (m *moment) open(o *Operator, r operators.Reader) {
	e := &m.asked
	m.o, m.r, m.trigger, m.person, m.causes = o, r, &e.Trigger, &e.Portrait, shown(e.Causes)
	m.now, m.clocked, m.late, m.factsSet = r.LogTime(), false, false, false
	clear(m.items)
	clear(m.candidates)
	m.applies, m.items, m.candidates = m.applies[:0], m.items[:0], m.candidates[:0]
	m.only, m.later = e.Rule, m.later[:0]
	for _, r := range m.rules.On(m.trigger.Kind) {
		switch {
		case m.only == "" && r.After > 0:
			m.later = append(m.later, r)
		case m.only != "" && r.Rule != m.only:
		case !m.evaluateRule(r):
		case m.now > m.since()+r.Valid:
			m.late = true
		default:
			m.completePortrait()
			m.applies = append(m.applies, r)
		}
	}
}

// maxCauses is how many events an alert names that led to it.
const maxCauses = 16

// shown are the causes that are named: ids of a reasonable length.
func shown(causes []string) []string {
	causes = causes[:min(len(causes), maxCauses)]
	if slices.ContainsFunc(causes, func(id string) bool { return len(id) > maxText }) {
		return slices.DeleteFunc(slices.Clone(causes), func(id string) bool { return len(id) > maxText })
	}
	return causes
}

// since is when what called for an action came to be: what lasted, when it ended.
func (m *moment) since() state.Time {
	return min(max(m.trigger.Time, m.trigger.Until), m.now)
}

// clock says which day and minute it is where the customer is.
func (m *moment) clock() (day, minute int64) {
	if !m.clocked {
		m.day, m.minute = m.zones.Clock(m.zone(), m.now)
		m.clocked = true
	}
	return m.day, m.minute
}

// zone is the time zone that the customer is in, or was in last.
func (m *moment) zone() string { return cmp.Or(m.o.zoneOf(m.r, &m.asked), m.head.Zone, m.p.Timezone) }

// rankedFacts are the variables that come of a portrait's ranked lists.
var rankedFacts = []int{policy.TriggerBought, policy.CustomerBrands, policy.CustomerInterests, policy.CustomerFavourites, policy.CustomerInCart}

// evaluateRule says whether a rule's condition holds for trigger and customer.
func (m *moment) evaluateRule(r *policy.ActionRule) bool {
	if slices.ContainsFunc(rankedFacts, r.DependsOn) {
		m.completePortrait()
	}
	if !m.factsSet {
		m.setFacts()
	}
	return r.Applies(m.facts)
}

func (m *moment) completePortrait() {
	if m.asked.Ranker != nil {
		m.asked.CompletePortrait()
		m.setFacts()
	}
}

// setFacts tells the rules about trigger and customer.
func (m *moment) setFacts() {
	m.factsSet = true
	f, t, c := m.facts, m.trigger, m.person
	f.SetText(policy.TriggerKind, t.Kind)
	f.SetText(policy.TriggerChannel, t.Channel)
	f.SetText(policy.TriggerLocation, t.Location)
	f.SetText(policy.TriggerZone, t.Zone)
	f.SetText(policy.TriggerDistrict, t.District)
	f.SetText(policy.TriggerSKU, t.SKU)
	f.SetText(policy.TriggerBrand, t.Brand)
	f.SetText(policy.TriggerCategory, t.Category)
	f.SetText(policy.TriggerCase, t.Case)
	f.SetText(policy.TriggerMedium, t.Medium)
	f.SetText(policy.TriggerReason, t.Reason)
	f.SetNumber(policy.TriggerMinutes, int64(max(0, t.Until-t.Time)/state.Minute))
	f.SetNumber(policy.TriggerQuantity, t.Quantity)
	f.SetFlag(policy.TriggerBought, m.boughtDuring())
	f.SetText(policy.CustomerTier, c.Value.Tier)
	f.SetText(policy.CustomerStage, c.Value.Stage)
	f.SetText(policy.CustomerStrategy, c.Value.Strategy)
	f.SetFlag(policy.CustomerInStore, c.Presence != nil && c.Presence.Location != "")
	f.SetNumber(policy.CustomerVisits, c.Visits)
	f.SetNumber(policy.CustomerPurchases, c.Purchases)
	f.SetNumber(policy.CustomerCases, int64(len(c.Cases)))
	f.SetNumber(policy.CustomerBrands, int64(len(c.Brands)))
	interests, favourites, inCart := int64(0), int64(0), int64(0)
	for i := range c.Interests {
		x := &c.Interests[i]
		if interested(x) {
			interests++
		}
		if x.Favourite {
			favourites++
		}
		inCart += x.InCart
	}
	f.SetNumber(policy.CustomerInterests, interests)
	f.SetNumber(policy.CustomerFavourites, favourites)
	f.SetNumber(policy.CustomerInCart, inCart)
}

func interested(x *event.Interest) bool {
	return x.Viewed > 0 || x.Tried > 0 || x.Favourite || x.InCart > 0
}

// How long after his device was heard last somebody may still pay, or after he did the
// last thing in a store that is known of him.
const (
	afterwards = 5 * state.Minute
	unheard    = 30 * state.Minute
)

// boughtDuring says whether he bought something while the trigger lasted, or on his way
// out.
func (m *moment) boughtDuring() bool {
	t := m.trigger
	if t.Until == 0 {
		return false
	}
	until := t.Until + afterwards
	if t.Kind == event.FactVisitEnded && t.Reason != "" {
		until = t.Until + unheard
	}
	return slices.ContainsFunc(m.person.Bought, func(b event.Interest) bool { return b.LastBought >= t.Time && b.LastBought <= until })
}

// itemFacts tells the rules about an item.
func (m *moment) itemFacts(it *item) {
	f := m.facts
	f.SetText(policy.ItemSKU, it.SKU)
	x := it.interest
	if x == nil {
		x = &event.Interest{}
	}
	brand, category := x.Brand, x.Category
	if p := m.o.Products.Get(m.r, it.SKU); p != nil && brand == "" && category == "" {
		brand, category = p.Brand, p.Category
	}
	f.SetText(policy.ItemBrand, brand)
	f.SetText(policy.ItemCategory, category)
	f.SetNumber(policy.ItemViewed, x.Viewed)
	f.SetNumber(policy.ItemTried, x.Tried)
	f.SetNumber(policy.ItemBought, x.Bought)
	f.SetFlag(policy.ItemFavourite, x.Favourite)
	f.SetNumber(policy.ItemInCart, x.InCart)
	f.SetNumber(policy.StockHere, it.Found.Here)
	f.SetNumber(policy.StockElsewhere, it.Found.Elsewhere)
	metres := int64(0)
	if len(it.Found.Places) > 0 {
		metres = it.Found.Places[0].Metres
	}
	f.SetNumber(policy.StockMetres, metres)
}

package action

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// txn is the working state of one decision: trigger, profile, matching rules and candidates.
// Its methods only read rows, so queries use it too; [Operator] writes and emits. The stage
// reuses one txn for all its calls.
type txn struct {
	o       *Operator
	r       operators.Reader
	head    Head
	request event.ActionTriggered  // a copy: its profile is completed on demand
	trigger *event.Fact            // points into request
	profile *event.CustomerProfile // points into request
	causes  []string
	isQuery bool // it ranks all rules at once, also those that would wait for an agent

	policies operators.BroadcastVersion // of the next five
	level    uint8                      // at which they were read, since the built-in policy depends on it
	policy   *event.Policy
	actions  *event.ActionPolicy
	rules    *policy.ActionRules
	facts    *policy.Facts
	factsSet bool // facts are those of this trigger

	now     state.Time // when an offer would reach its addressee; see [operators.Present]
	zones   reference.TimeZones
	sizer   state.SizeBound
	ranking any // see [event.Ranker]

	day, minute int64 // local time, if clocked
	clocked     bool

	onlyRule   string               // set for a reminder
	deferred   []*policy.ActionRule // rules that need a reminder
	late       bool                 // a rule matched, but has expired
	matched    []*policy.ActionRule
	items      []item
	ranksNew   bool // the new items come from the ranking
	newAsked   int  // new items of the ranking that were added to items
	candidates []candidate
	sizes      keptSizes
	features   featureList

	standing                 standing
	checkedCaps, reachedCaps uint64 // a bit for each cap, which is counted once for all candidates

	stockRequest event.StockRequested // reused by readStock
}

func (tx *txn) loadRules(o *Operator, r operators.Reader, level uint8) {
	isChanged := tx.policies.Update(r)
	if !isChanged && level == tx.level {
		return
	}
	tx.level = level
	tx.zones.UseLevel(level)
	tx.policy = policy.Actions(r, o.Policies)
	tx.actions = tx.policy.Actions
	if tx.rules == nil || !tx.rules.BuiltFrom(tx.actions) {
		rules, err := policy.NewActionRules(tx.actions)
		if err != nil {
			panic(err) // the vocabulary is constant
		}
		tx.rules, tx.facts = rules, rules.Facts
	}
}

// matchRules finds the rules that hold for the request. Rules and head must be loaded.
func (tx *txn) matchRules(o *Operator, r operators.Reader, level uint8) {
	tx.facts.SetLevel(level)
	tx.facts.SetReader(r)
	e := &tx.request
	tx.o, tx.r, tx.trigger, tx.profile, tx.causes = o, r, &e.Trigger, &e.Portrait, limitCauses(e.Causes)
	tx.now, tx.clocked, tx.late, tx.factsSet = operators.Present(r), false, false, false
	if p := tx.profile; len(p.Cases) > 0 && e.Rule != "" && policy.HasLapsed(r, o.Policies, cmp.Or(p.CaseContacted, p.Last)) {
		p.Cases = nil // they have lapsed while the profile was stored for a reminder
	}
	tx.sizes = keptSizes{}
	clear(tx.items)
	clear(tx.candidates)
	tx.matched, tx.items, tx.candidates = tx.matched[:0], tx.items[:0], tx.candidates[:0]
	tx.onlyRule, tx.deferred, tx.ranksNew, tx.newAsked = e.Rule, tx.deferred[:0], false, 0
	routed := tx.trigger.Kind == event.FactServiceContacted && !(tx.isQuery && tx.level >= feature.Exchanges) && tx.isRoutedContact()
	for _, r := range tx.rules.ForTrigger(tx.trigger.Kind) {
		switch {
		case routed && (r.To == event.ToAgent) != (tx.trigger.Until != 0): // it is the other trigger's rule
		case tx.onlyRule == "" && r.After > 0:
			tx.deferred = append(tx.deferred, r)
		case tx.onlyRule != "" && r.Rule != tx.onlyRule && !slices.Contains(e.Deferred, r.Rule):
		case !tx.evaluateRule(r):
		case tx.now > tx.triggerTime()+r.Valid:
			tx.late = true
		default:
			tx.completeProfile()
			tx.matched = append(tx.matched, r)
		}
	}
}

// maxCauses is how many causing events an alert names.
//
// No limit: they only explain it, and no decision depends on them.
const maxCauses = 16

func limitCauses(causes []string) []string {
	causes = causes[:min(len(causes), maxCauses)]
	if slices.ContainsFunc(causes, func(id string) bool { return len(id) > maxText }) {
		return slices.DeleteFunc(slices.Clone(causes), func(id string) bool { return len(id) > maxText })
	}
	return causes
}

// triggerTime returns when the trigger happened or ended, at the latest now.
func (tx *txn) triggerTime() state.Time {
	return min(max(tx.trigger.Time, tx.trigger.Until), tx.now)
}

// localClock returns the day and minute in the customer's time zone.
func (tx *txn) localClock() (day, minute int64) {
	if !tx.clocked {
		tx.day, tx.minute = tx.zones.LocalTime(tx.timeZone(), tx.now)
		tx.clocked = true
	}
	return tx.day, tx.minute
}

func (tx *txn) timeZone() string {
	return cmp.Or(tx.o.zoneOf(tx.r, &tx.request), tx.head.Zone, tx.actions.Timezone)
}

// rankedFacts are the variables that always need the profile's ranked lists.
var rankedFacts = []int{policy.CustomerBrands, policy.CustomerInterests, policy.CustomerFavourites, policy.CustomerInCart}

func (tx *txn) evaluateRule(r *policy.ActionRule) bool {
	asksBought := r.DependsOn(policy.TriggerBought)
	witnessed := asksBought && tx.isPurchaseWitnessed()
	if asksBought && !witnessed || slices.ContainsFunc(rankedFacts, r.DependsOn) {
		tx.completeProfile()
	}
	if !tx.factsSet {
		tx.setFacts()
	}
	if witnessed {
		tx.facts.SetFlag(policy.TriggerBought, true)
	}
	return r.MatchesTrigger(tx.facts)
}

func (tx *txn) completeProfile() {
	if tx.request.Ranker != nil {
		tx.request.CompletePortrait(&tx.ranking)
		tx.setFacts()
	}
}

// setFacts sets the rule variables of trigger and customer.
func (tx *txn) setFacts() {
	tx.factsSet = true
	f, t := tx.facts, tx.trigger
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
	f.SetFlag(policy.TriggerBought, tx.boughtDuring())
	if len(tx.profile.Interests) > 0 { // most triggers leave the lists unranked
		tx.o.openCatalogue().SettleCart(tx.r, tx.profile)
	}
	policy.SetCustomerFacts(f, tx.profile)
}

// How long after a visit's end a purchase still belongs to it: for one detected by beacons,
// and for one inferred from activity.
const (
	checkoutSlack         = 5 * state.Minute
	inferredCheckoutSlack = 30 * state.Minute
)

// boughtDuring reports whether the customer bought during the trigger or on their way out.
func (tx *txn) boughtDuring() bool {
	t, until := tx.trigger, checkoutEnd(tx.trigger)
	return t.Until != 0 && slices.ContainsFunc(tx.profile.Bought, func(b event.Interest) bool { return b.LastBought >= t.Time && b.LastBought <= until })
}

// isPurchaseWitnessed reports whether boughtDuring is sure to hold once the profile is complete.
func (tx *txn) isPurchaseWitnessed() bool {
	witness, ok := tx.request.Ranker.(event.PurchaseWitness)
	return ok && tx.trigger.Until != 0 && tx.profile.Last <= checkoutEnd(tx.trigger) && witness.HasBoughtSince(tx.trigger.Time)
}

func checkoutEnd(t *event.Fact) state.Time {
	if t.Kind == event.FactVisitEnded && t.Reason != "" {
		return t.Until + inferredCheckoutSlack
	}
	return t.Until + checkoutSlack
}

func (tx *txn) setItemFacts(it *item) {
	f := tx.facts
	f.SetText(policy.ItemSKU, it.SKU)
	x := it.interest
	if x == nil {
		x = &event.Interest{}
	}
	brand, category := x.Brand, x.Category
	if p := tx.o.Products.Get(tx.r, it.SKU); p != nil && brand == "" && category == "" {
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

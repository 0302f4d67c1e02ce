package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/outline"
)

// A day's conversions follow all its triggers, and its other offers expire before the next day. So a learner gets
// feedback once a day.
const (
	triggersAt    = 10 * time.Hour
	conversionsAt = 12 * time.Hour
	offerValidity = 6 * state.Hour

	// The triggers of one minute have the same time. Raft groups exchange watermarks whenever the clock moves,
	// which would otherwise take most of the run's CPU time.
	triggersPerMinute = 100
)

// offerRun sends an audience's events to the product, and notes the offers.
type offerRun struct {
	*product
	audience *audience
	records  map[string][]offerRecord // of the current day, by the id of the trigger
}

type offerRecord struct {
	id, action  string
	probability float64
}

// observeOffers returns an offer or nil for each trigger.
func observeOffers(level uint64, raftGroups int, a *audience) ([]*offer, error) {
	r, err := newOfferRun(level, raftGroups, a)
	if err != nil {
		return nil, err
	}
	if err := r.publishPolicies(); err != nil {
		return nil, err
	}
	if err := r.describeCustomers(); err != nil {
		return nil, err
	}
	var offers []*offer
	for triggers := range slices.Chunk(a.Triggers, triggersPerDay) {
		if err := r.sendTriggers(triggers); err != nil {
			return nil, err
		}
		made, err := r.answerOffers(triggers)
		if err != nil {
			return nil, err
		}
		offers = append(offers, made...)
	}
	return offers, nil
}

func newOfferRun(level uint64, raftGroups int, a *audience) (*offerRun, error) {
	plan, err := outline.BuildPart(&customers.Feature{})
	if err != nil {
		return nil, err
	}
	p, err := newProductOf(level, raftGroups, plan)
	if err != nil {
		return nil, err
	}
	r := &offerRun{product: p, audience: a, records: map[string][]offerRecord{}}
	noteDeadLetter := p.rig.Emitted
	p.rig.Emitted = func(record *operators.Record) {
		noteDeadLetter(record)
		r.noteOffer(record)
	}
	return r, nil
}

func (r *offerRun) noteOffer(record *operators.Record) {
	e, isOffer := record.Payload.Value.(*event.ActionOffered)
	if !isOffer {
		return
	}
	noted := offerRecord{id: record.ID, action: e.Action, probability: float64(e.Probability) / float64(state.One)}
	for _, cause := range e.Causes {
		r.records[cause] = append(r.records[cause], noted)
	}
}

// publishPolicies declares the traits, and replaces the rules of the built-in action policy.
func (r *offerRun) publishPolicies() error {
	answer, err := r.rig.Query(masterdata.StagePolicy, "policy", policy.NameActions, &policy.Question{})
	if err != nil {
		return fmt.Errorf("look up the action policy: %w", err)
	}
	actions := *answer.(*policy.Answer).Current.Actions
	actions.Rules = nil
	for _, name := range r.audience.Actions {
		actions.Rules = append(actions.Rules, event.ActionRule{
			Rule: name, Action: name, Purpose: event.PurposeMarketing, On: []string{"code.scanned"},
			To: event.ToCustomer, Once: event.OncePerTrigger, Valid: offerValidity,
			Propensity: state.One / 5, Context: state.One, Lever: state.One,
		})
	}
	traits := event.TraitsPolicy{Enabled: true}
	for _, t := range offerTraits {
		traits.Declared = append(traits.Declared, event.DeclaredTrait{Trait: t.name, Values: t.values})
	}
	for _, p := range []*event.PolicyPublished{
		{Name: policy.NameActions, Actions: &actions},
		{Name: policy.NameTraits, Traits: &traits},
	} {
		_, err := r.rig.Tell("policy.published", p, operatortest.Envelope{})
		err = cmp.Or(err, r.deadLetter)
		if err != nil {
			return fmt.Errorf("publish the %s policy: %w", p.Name, err)
		}
	}
	return nil
}

// sendNow sends an event whose time is the clock's.
func (r *offerRun) sendNow(id, typ string, fields object) error {
	body := newEnvelope(id, typ, sinceSeasonStart(r.rig.Now()))
	maps.Copy(body, fields)
	return r.sendJSON(body)
}

func buildLoyaltyCard(customer int) object {
	return object{"type": typeLoyalty, "value": fmt.Sprint("member-", customer)}
}

// describeCustomers gives each customer consent, traits, and an email address as the medium for offers.
func (r *offerRun) describeCustomers() error {
	if err := r.advanceClock(time.Hour); err != nil {
		return err
	}
	for n, traits := range r.audience.Customers {
		ids := []object{buildLoyaltyCard(n), {"type": typeEmail, "value": fmt.Sprintf("member%d@mail.example.org", n)}}
		consent := object{"identifiers": ids, "purpose": "marketing", "granted": true}
		if err := r.sendNow(fmt.Sprint("consent-", n), "consent.changed", consent); err != nil {
			return err
		}
		var changes []object
		for _, t := range offerTraits {
			changes = append(changes, object{"trait": t.name, "value": traits[t.name]})
		}
		changed := object{"identifiers": ids, "traits": changes}
		if err := r.sendNow(fmt.Sprint("traits-", n), "traits.changed", changed); err != nil {
			return err
		}
	}
	return nil
}

// sendTriggers takes the triggers of one day.
func (r *offerRun) sendTriggers(triggers []trigger) error {
	if err := r.advanceClock(time.Duration(triggers[0].Day)*day + triggersAt); err != nil {
		return err
	}
	for i, t := range triggers {
		if i%triggersPerMinute == 0 {
			r.rig.Skip(state.Minute)
		}
		scan := object{"code": "poster", "customer": []object{buildLoyaltyCard(t.Customer)}}
		if err := r.sendNow(t.ID, "code.scanned", scan); err != nil {
			return err
		}
	}
	return nil
}

// answerOffers reports the conversions of one day, and returns an offer or nil for each of its triggers.
func (r *offerRun) answerOffers(triggers []trigger) ([]*offer, error) {
	if err := r.advanceClock(time.Duration(triggers[0].Day)*day + conversionsAt); err != nil {
		return nil, err
	}
	offers := make([]*offer, len(triggers))
	for i, t := range triggers {
		records := r.records[t.ID]
		delete(r.records, t.ID)
		if len(records) == 0 {
			continue
		}
		action := slices.Index(r.audience.Actions, records[0].action)
		if len(records) > 1 || action < 0 {
			return nil, fmt.Errorf("trigger %s led to %+v; want at most one offer of a known action", t.ID, records)
		}
		offers[i] = &offer{action: action, probability: records[0].probability, isBought: t.respondsTo(action)}
		if !offers[i].isBought {
			continue
		}
		outcome := object{"alert": records[0].id, "outcome": "bought"}
		if err := r.sendNow(t.ID+"-outcome", "alert.outcome", outcome); err != nil {
			return nil, err
		}
	}
	if len(r.records) > 0 {
		return nil, fmt.Errorf("day %d: offers have %d causes that are none of the day's triggers",
			triggers[0].Day, len(r.records))
	}
	return offers, nil
}

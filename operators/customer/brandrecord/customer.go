package brandrecord

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Customer is a person as some brands know them. It is valid as long as its reader.
type Customer struct {
	store   *Store
	reader  operators.Reader
	rules   *profile.ValueRules
	keys    []string  // of all their identifiers
	records []*Record // the oldest first; at least one
}

// ReadCustomer returns the person who has some identifiers, or nil if they have done nothing with any of the brands.
func (s *Store) ReadCustomer(r operators.Reader, rules *profile.ValueRules, keys, brands []string) *Customer {
	var records []*Record
	for _, brand := range brands {
		for _, key := range keys {
			if x := s.records.Stored(r, recordRow(brand, key)); x != nil {
				records = append(records, x)
			}
		}
	}
	if records == nil {
		return nil
	}
	slices.SortFunc(records, compareRecords)
	return &Customer{store: s, reader: r, rules: rules, keys: keys, records: records}
}

// ID returns the id by which a single brand knows the customer.
func (u *Customer) ID() string { return u.records[0].ID }

// ListStages returns the stages that the brands' counts hold for the customer.
func (u *Customer) ListStages() (stages []event.BrandStage) {
	for _, x := range u.records {
		if x.Standing != nil && x.Standing.Stage != "" {
			stages = append(stages, event.BrandStage{Brand: x.Brand, Stage: x.Standing.Stage})
		}
	}
	return stages
}

// ReadParts returns the partial of each record that has facts, with its goods.
func (u *Customer) ReadParts() (parts []*profile.PartialProfile) {
	for _, x := range u.records {
		if x.History.Partial != "" {
			goods, _ := u.store.goods.Get(u.reader, detailRow(x.Identifier, x.Brand))
			parts = append(parts, x.History.UnpackWithGoods(goods, u.rules))
		}
	}
	return parts
}

// BuildProfile returns the profile that a single brand may see as of now, and the chance of a purchase from it. That is
// the model's own, because its calibration is learned from all brands. shared is as for [Customer.ListConsents].
func (u *Customer) BuildProfile(shared []event.Consent) (p event.CustomerProfile, chance state.Decimal) {
	parts, now := u.ReadParts(), u.reader.LogTime()
	p = profile.BuildProfile(u.ID(), parts, now, u.rules)
	chance, _ = profile.PurchaseChance(parts, now, u.rules, &u.rules.Purchases)
	if s := u.records[0].Standing; s != nil {
		profile.AssignTier(&p.Value, s.Tier, u.rules)
	}
	p.Tastes = nil // their price tiers are learned from all brands
	p.Consents = u.ListConsents(shared)
	for _, t := range [...]*event.Touch{p.FirstTouch, p.LastTouch} {
		if t != nil {
			t.Campaign = u.showName(t.Campaign)
		}
	}
	return p, chance
}

// ReadTimeline returns the newest facts with a single brand, newest first.
func (u *Customer) ReadTimeline() (facts []event.Fact) {
	for _, x := range u.records {
		facts = profile.AppendFacts(facts, u.store.timelines.Stored(u.reader, detailRow(x.Identifier, x.Brand)).Facts)
		facts = profile.AppendFacts(facts, x.History.Journal)
		if len(facts) > 4*maxTimeline {
			facts = keepNewest(facts)
		}
	}
	facts = keepNewest(facts)
	for i := range facts {
		facts[i].Source, facts[i].Campaign = u.showName(facts[i].Source), u.showName(facts[i].Campaign)
	}
	return facts
}

// showName hides a name that another tenant may have made, since those begin with their brand and a colon.
func (u *Customer) showName(name string) string {
	if owner, _, hasOwner := strings.Cut(name, ":"); hasOwner && owner != u.records[0].Brand {
		return ""
	}
	return name
}

package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/statistics"
)

// This file has the measures of action rules. They are two, since an offer counts once for each of its features.
// Rules belong to the retailer, so neither measure is for brands.

const (
	// Limit (reports): Offers that a row of the report `offer-groups` needs at least.
	// Beyond (refusal): The row is omitted, and the report shows a warning.
	minGroupOffers = 30

	// traitPrefix tells a trait from a built-in feature of the same name.
	traitPrefix = "trait:"
)

var offerFigures = []figure{
	newCount("offers", sumEvents, "Offers that have expired, with or without a response"),
	newCount("responses", sumResponses, "Offers with a matching purchase, or with the outcome bought"),
	newMeanShare("predicted_rate", sumPredicted, sumEvents, "The mean response rate that was predicted for the offers"),
	newShare("observed_rate", sumResponses, sumEvents, "responses ÷ offers"),
}

var offerLimits = []string{
	"An offer appears only once it has expired. It counts on the day when it was made, in the timezone of the " +
		"actions policy. A late outcome corrects that day.",
	"Offers that were reassigned or not delivered count only if they had a response. " +
		"Offers to customers who object to profiling do not count.",
}

var offers = &measure{
	name: "offers", help: "Offers and responses of each action rule, with the predicted and the observed rate",
	role: "act", jobs: forMarketers, stage: "response",
	dimensions: []dimension{byRule, byAction, byDay, byMonth}, usual: []dimension{byRule, byAction},
	figures:  offerFigures,
	daysKept: response.DaysKept,
	limits:   offerLimits,
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfNotUpgraded(r, feature.ResponseModels)
		days := findTable[response.DaySum](s.plan, s.measure.stage, "days")
		return func(r operators.Reader) error {
			s.scanOfferSums(r, days, func(d *response.DaySum) { s.addOffers(d) })
			return nil
		}, nil
	},
}

var groupDimensions = []dimension{byRule, byAction, byFeature, byFeatureValue}

// offerGroups shows traits, so it needs the role that may read customers.
var offerGroups = &measure{
	name: "offer-groups", help: "For whom each action rule works: responses by tier, lifecycle phase, trait and more",
	role: "customers", jobs: forMarketers, stage: "response",
	dimensions: slices.Concat(groupDimensions, []dimension{byDay, byMonth}), always: groupDimensions,
	figures: slices.Concat(offerFigures, []figure{
		newMeanShare("effect", sumEffect, sumModelled,
			"What the rule's current model adds to the predicted rate of an offer with this feature value"),
	}),
	daysKept: response.DaysKept,
	limits: slices.Concat(offerLimits, []string{
		"An offer counts once for each of its features. The effect is that of the current model, whatever the period. " +
			"It shows who responds, not whether the offer caused the purchase.",
	}),
	omitsRows: true,
	begin:     readOfferGroups,
}

func describeOffers(d *response.DaySum) *fact {
	f := &fact{byRule: d.Rule, byAction: d.Action, byDay: d.Day,
		byFeature: d.Feature.Name, byFeatureValue: d.Feature.Value}
	if d.Feature.IsTrait {
		f[byFeature] = traitPrefix + d.Feature.Name
	}
	return f
}

// scanOfferSums visits a key's sums of the period, unless the question is about another rule.
func (s *scan) scanOfferSums(r operators.Reader, table operators.Table[response.DaySum], visit func(*response.DaySum)) {
	if rule := s.filters[byRule]; rule != "" && !strings.HasPrefix(r.Key(), response.KeyPrefix(rule)) {
		return
	}
	table.ScanFrom(r, "", s.From, func(_ string, d *response.DaySum) bool { // a row's key begins with its day
		if !s.hasDay(d.Day) {
			return false
		}
		visit(d)
		return true
	})
}

// addOffers adds a day's sum to its row, and returns that row. It returns nil if the sum is filtered out.
func (s *scan) addOffers(d *response.DaySum) *row {
	x := s.ensureRow(describeOffers(d))
	if x != nil {
		x.add(sumEvents.plus(d.Offers), sumResponses.plus(d.Responses), sumPredicted.plus(int64(d.Predicted)))
	}
	return x
}

func readOfferGroups(s *scan, r operators.Reader) (readKey, error) {
	s.warnIfNotUpgraded(r, feature.ResponseModels)
	models := findBroadcast[response.Model](s, "response_models")
	groups := findTable[response.DaySum](s.plan, s.measure.stage, "groups")
	hasOverflowed := false
	s.compareRows = s.compareEffects
	s.finish = func() {
		s.dropSmallGroups()
		s.warnIf(hasOverflowed, "A rule has more than %d combinations of day and feature value. "+
			"Further categories and channels appear as %s.", response.MaxGroupSums, statistics.Other)
	}
	return func(r operators.Reader) error {
		model := models.Get(r, r.Key())
		s.scanOfferSums(r, groups, func(d *response.DaySum) {
			if d.IsOverflow { // it may hold offers with the value that the question asks for
				f := describeOffers(d)
				s.deriveDimensions(f)
				hasOverflowed = hasOverflowed || s.admits(f, []dimension{byFeatureValue})
			}
			x := s.addOffers(d)
			if x == nil {
				return
			}
			if effect := findEffect(model, d.Feature); effect != nil {
				x.add(sumEffect.plus(int64(effect.Change)*d.Offers), sumModelled.plus(d.Offers))
			}
		})
		return nil
	}, nil
}

// findEffect returns nil if the rule has no model, or its model does not have the feature.
func findEffect(model *response.Model, f response.Feature) *response.Effect {
	if model == nil {
		return nil
	}
	i := slices.IndexFunc(model.Effects, func(e response.Effect) bool { return e.Feature == f })
	if i < 0 {
		return nil
	}
	return &model.Effects[i]
}

// dropSmallGroups omits the rows whose rates would be noise, or would describe a few people.
func (s *scan) dropSmallGroups() {
	all := len(s.rows)
	maps.DeleteFunc(s.rows, func(_ string, x *row) bool { return x.readNumber(sumEvents) < minGroupOffers })
	s.warnIf(len(s.rows) < all, "Groups with fewer than %d offers are hidden. There are %d.",
		minGroupOffers, all-len(s.rows))
}

// compareEffects keeps the rows of a rule together, with the highest effect first and those without an effect last.
func (s *scan) compareEffects(x, y *row) int {
	rule, action := slices.Index(s.by, byRule), slices.Index(s.by, byAction)
	xOffers, yOffers := x.readNumber(sumModelled), y.readNumber(sumModelled)
	return cmp.Or(
		strings.Compare(x.values[rule], y.values[rule]),
		strings.Compare(x.values[action], y.values[action]),
		cmp.Compare(countIf(yOffers > 0), countIf(xOffers > 0)),
		cmp.Compare(y.readNumber(sumEffect)/max(yOffers, 1), x.readNumber(sumEffect)/max(xOffers, 1)),
		s.compareValues(x.values, y.values))
}

package action

import (
	"cmp"

	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

// featureList holds the features of one decision. Only the category can differ between its candidates.
type featureList struct {
	list       []response.Feature
	shared     int  // how many of list all candidates have
	mayProfile bool // if not, there are no features

	hasOverlong bool // a value was left out
}

// maxFeatureBytes keeps a model's row small.
//
// Limit (customers): Length of a tier, channel or category that a response model can learn from.
// Beyond (forgets response_features): The value is not used as a feature.
const maxFeatureBytes = 200

func (l *featureList) addFeature(name, value string, isTrait bool) {
	if len(value) > maxFeatureBytes {
		l.hasOverlong = true
	} else if value != "" {
		l.list = append(l.list, response.Feature{Name: name, Value: value, IsTrait: isTrait})
	}
}

// collectFeatures lists the features of the customer and the trigger.
func (tx *txn) collectFeatures() {
	l, p := &tx.features, tx.profile
	*l = featureList{list: l.list[:0]}
	// The profile of a former id may lack an objection.
	l.mayProfile = isProfileOf(p, tx.r.Key()) && !tx.currentConsents().OptedOut()
	if l.mayProfile {
		l.addFeature(response.FeatureTier, p.Value.Tier, false)
		l.addFeature(response.FeaturePhase, p.Value.Stage, false)
		l.addFeature(response.FeatureChannel, tx.trigger.Channel, false)
		l.addFeature(response.FeatureTrigger, tx.trigger.Kind, false)
		for i := range p.Traits {
			l.addFeature(p.Traits[i].Trait, p.Traits[i].Value, true)
		}
	}
	l.shared = len(l.list)
}

// listFeatures returns a candidate's features. The next call overwrites them.
func (tx *txn) listFeatures(x *candidate) []response.Feature {
	l := &tx.features
	l.list = l.list[:l.shared]
	if l.mayProfile {
		l.addFeature(response.FeatureCategory, tx.findCategory(x), false)
	}
	return l.list
}

// findCategory returns the category of a candidate's item, or else of the trigger.
func (tx *txn) findCategory(x *candidate) string {
	sku, category := tx.trigger.SKU, tx.trigger.Category
	if x.item != nil && x.item.SKU != sku {
		sku, category = x.item.SKU, ""
		if x.item.interest != nil {
			category = x.item.interest.Category
		}
	}
	if sku == "" {
		return category
	}
	product := cmp.Or(tx.o.Products.Get(tx.r, sku), noProduct)
	return cmp.Or(product.Category, category)
}

// predictResponse returns a candidate's propensity, and notes the counts behind it.
func (tx *txn) predictResponse(x *candidate) state.Decimal {
	model := tx.findModel(response.Key(x.rule.Rule, x.rule.Action))
	if model != nil {
		x.learned = rates.Counts{For: model.Responses, Against: model.Offers - model.Responses}
	}
	return model.Predict(x.rule.Propensity, tx.listFeatures(x))
}

func (tx *txn) findModel(key string) *response.Model {
	if tx.o.FindModel != nil {
		return tx.o.FindModel(tx.r, tx.trigger, key)
	}
	return tx.o.Models.Get(tx.r, key)
}

package policy

import "anabranch.dev/internal/lib/feature"

// storedEffects has the wording of [FeatureOff] records below [feature.PlainTexts], where WhileOff differs.
var storedEffects = map[string]string{
	SwitchCredit:    "sales and referrals are credited to nobody",
	SwitchBidPrices: "bid prices steer no order",
}

// effectAt returns the wording of WhileOff that a [FeatureOff] record stores at a level.
func (s *Switch) effectAt(level uint8) string {
	if old, ok := storedEffects[s.Name]; ok && level < feature.PlainTexts {
		return old
	}
	return s.WhileOff
}

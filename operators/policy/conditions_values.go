package policy

import (
	"slices"

	"anabranch.dev/operators/event"
)

// KnownValues are the values that a text variable, or an entry of a list variable, is known to have.
type KnownValues struct {
	Values []string
	IsOpen bool   // other values occur too
	List   string // the list whose ids are the values, if there are too many for Values
}

// ListKnownValues returns the known values of the variables that have any, by name. Some depend on the active policies.
func ListKnownValues(value *event.ValuePolicy, traits *event.TraitsPolicy) map[string]KnownValues {
	var tiers, entitlements, strategies, traitValues []string
	for _, tier := range value.Tiers {
		tiers = append(tiers, tier.Tier)
		entitlements = append(entitlements, tier.Entitlements...)
	}
	for _, s := range value.Strategies {
		strategies = append(strategies, s.Strategy)
	}
	for _, declared := range traits.Declared {
		for _, word := range declared.Values {
			traitValues = append(traitValues, declared.Trait+":"+word)
		}
	}
	slices.Sort(entitlements)
	slices.Sort(strategies)
	return map[string]KnownValues{
		segmentVariables[segmentTier].Name:         {Values: tiers},
		segmentVariables[segmentStage].Name:        {Values: event.Stages},
		segmentVariables[segmentStrategy].Name:     {Values: slices.Compact(strategies)},
		segmentVariables[segmentTrend].Name:        {Values: event.Trends},
		segmentVariables[segmentTraits].Name:       {Values: traitValues},
		segmentVariables[segmentEntitlements].Name: {Values: slices.Compact(entitlements)},
		segmentVariables[segmentChannels].Name:     {Values: event.ChannelClasses},
		segmentVariables[segmentMedia].Name:        {Values: event.ContactMedia, IsOpen: true},
		actionVariables[TriggerKind].Name:          {Values: event.Triggers},
		actionVariables[TriggerChannel].Name:       {Values: event.ChannelClasses, IsOpen: true},
		actionVariables[TriggerLocation].Name:      {List: "locations", IsOpen: true},
	}
}

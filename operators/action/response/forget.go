package response

import (
	"slices"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Tastes change, so old offers must fade. A rule with little traffic needs a long memory to learn anything. A busy rule
// can afford a short one, and then follows a change sooner. So the weights halve with time, and also with evidence.
//
// Evidence is the number of responses that the rule would have had if it had been chosen for every trigger. Counting
// only its real responses would make a rarely chosen rule the slowest to notice that it has become the best.
//
// All weights shrink once a day, so that a correction can find the weight of its offer from the day alone.

const (
	halfLifeDays     = 90
	halfLifeEvidence = 600 * state.One
	// maxDailyEvidence limits the forgetting to two halvings a day. Small groups of a large retailer then keep some data.
	maxDailyEvidence = 2 * halfLifeEvidence
	// minProbability keeps one lucky response from counting for too much evidence.
	minProbability = state.One / 100
	// maxPastDays covers the time for which an offer can be corrected.
	// No limit: an offer is deleted before its day is.
	maxPastDays = 16
)

// Memory tracks how much the counted offers have faded.
type Memory struct {
	Day      int64         `v:"day"`      // of log time; offers that are counted on it have their full weight
	Evidence state.Decimal `v:"evidence"` // of that day
	Past     []PastDay     `v:"past"`     // oldest first
}

// PastDay is the weight that the offers counted up to a day have now.
type PastDay struct {
	Day    int64         `v:"day"`
	Weight state.Decimal `v:"weight"`
}

// findWeight returns the weight of an offer that was first counted at a time.
func (m *Memory) findWeight(counted state.Time) state.Decimal {
	for _, past := range m.Past {
		if past.Day >= int64(counted/state.Day) {
			return past.Weight
		}
	}
	return state.One
}

func (m *Memory) addEvidence(e *Observation) {
	if e.Responses > 0 {
		evidence := state.One * state.One / max(e.Probability, minProbability)
		m.Evidence = min(m.Evidence+evidence, maxDailyEvidence)
	}
}

// advanceDay returns the factor by which all weights shrink at a log time. It is 1 unless a new day has begun.
func (m *Memory) advanceDay(now state.Time) (factor state.Decimal) {
	today := int64(now / state.Day)
	switch {
	case m.Day == 0 || today < m.Day-1: // the first offer, or log time was set back
		*m = Memory{Day: today}
		return state.One
	case today <= m.Day:
		return state.One
	}
	factor = fixed.Halve(fixed.Halve(state.One, today-m.Day, halfLifeDays), m.Evidence, halfLifeEvidence)
	past := slices.Concat(m.Past[max(0, len(m.Past)-maxPastDays+1):], []PastDay{{Day: m.Day, Weight: state.One}})
	for i := range past {
		past[i].Weight = scaleCount(past[i].Weight, factor)
	}
	*m = Memory{Day: today, Past: past}
	return factor
}

func scaleCount(count, factor state.Decimal) state.Decimal {
	return fixed.MulDiv(count, factor, state.One)
}

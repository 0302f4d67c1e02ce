package main

import "fmt"

const (
	audienceSize     = 3000
	triggersPerDay   = 1000 // each from another customer, so that no built-in frequency cap is reached
	triggersPerPhase = 30_000
	scoredTriggers   = triggersPerPhase / 3 // the last ones

	// Streams of random numbers. The other benchmarks use lower ones.
	streamAudience = 101
	streamTriggers = 102
)

var offerActions = []string{"coupon", "styling", "preview", "shipping"}

type trait struct {
	name   string
	values []string
}

// The first trait is the customer's group, which decides the response rates. The others have no effect.
var offerTraits = []trait{
	{"life_stage", []string{"student", "single", "parent", "retired"}},
	{"region", []string{"north", "east", "south", "west", "centre"}},
	{"fit", []string{"slim", "regular", "loose"}},
	{"language", []string{"en", "de", "fr", "zh"}},
}

// tastes are the true response rates, by group and then by action.
type tastes [][]float64

// The rates are assumptions. They were fixed before the first run: don't tune them to a result.
var usualTastes = tastes{
	{0.24, 0.04, 0.06, 0.08},
	{0.06, 0.05, 0.22, 0.07},
	{0.10, 0.04, 0.04, 0.22},
	{0.08, 0.20, 0.04, 0.05},
}

// swapGroups gives each group the rates of the next, so that every group's best action changes.
func (t tastes) swapGroups() tastes { return append(append(tastes{}, t[1:]...), t[0]) }

// lowerRates maps the usual range of 4 to 24 % linearly to 1 to 4 %.
func (t tastes) lowerRates() tastes {
	low := make(tastes, len(t))
	for group, rates := range t {
		for _, rate := range rates {
			low[group] = append(low[group], 0.01+(rate-0.04)*0.03/0.20)
		}
	}
	return low
}

// audience is the customers and their triggers, with the ground truth. Its JSON is the input of vowpal_wabbit.py.
type audience struct {
	Actions   []string            `json:"actions"`
	Customers []map[string]string `json:"customers"` // each one's traits
	Triggers  []trigger           `json:"triggers"`
	Scored    int                 `json:"scored"` // how many of the last triggers count for the gain
}

// trigger is a customer's scan of a code.
type trigger struct {
	ID       string    `json:"id"`
	Day      int       `json:"day"`
	Customer int       `json:"customer"`
	Rates    []float64 `json:"rates"` // by action

	// The customer responds to any action whose rate is above Draw. So all learners meet the same luck.
	Draw float64 `json:"draw"`
}

func (t *trigger) respondsTo(action int) bool { return t.Draw < t.Rates[action] }

// generateAudience makes triggersPerPhase triggers for each of the tastes in turn.
func generateAudience(seed uint64, phases ...tastes) *audience {
	a := &audience{Actions: offerActions, Scored: scoredTriggers}
	groups := offerTraits[0]
	r := newRandom(seed, streamAudience)
	for n := range audienceSize {
		traits := map[string]string{groups.name: groups.values[n%len(groups.values)]}
		for _, t := range offerTraits[1:] {
			traits[t.name] = drawFrom(r, t.values)
		}
		a.Customers = append(a.Customers, traits)
	}
	r = newRandom(seed, streamTriggers)
	for d := range len(phases) * triggersPerPhase / triggersPerDay {
		rates := phases[d*triggersPerDay/triggersPerPhase]
		for _, customer := range r.Perm(audienceSize)[:triggersPerDay] {
			// The product derives its random draws from the id, so each seed needs ids of its own.
			id := fmt.Sprintf("scan-%d-%d", seed, len(a.Triggers))
			a.Triggers = append(a.Triggers,
				trigger{ID: id, Day: d, Customer: customer, Rates: rates[customer%len(groups.values)], Draw: r.Float64()})
		}
	}
	return a
}

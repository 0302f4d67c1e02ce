package sourcing

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// chain is what the bounds of all numbered places have in common from order to order. Only a search fills it.
type chain struct {
	edition  uint64 // of the atlas; 0 if all is to be filled anew
	currency string // of the policy

	costs      atlas.Costs
	limits     []int64 // by place: its parcels a day, or 0
	anyLimited bool
	anyPriced  bool // some place names a currency

	// Places with one calendar send a parcel on the same days, by the same services.
	calendarOf    []int32 // by place
	calendars     int
	hours         []opening // by calendar
	anyClosedDays bool
	traits        traits // that the record of any place gives it

	ranked [4]rankedSets // by whether an order minds distances, and closed days

	verdicts map[ruleFacts][]verdict // see [bounds.applyRules]
}

// refreshChain fills the chain, if the places, the services or the currency of the costs have changed.
func (n *Network) refreshChain(currency string) *chain {
	c, places := &n.chain, n.Atlas.Places
	if c.edition == n.Atlas.Edition && c.currency == currency {
		return c
	}
	c.edition, c.currency, c.verdicts = n.Atlas.Edition, currency, nil
	c.costs.Fill(&n.Atlas, func(p *atlas.Place) atlas.Cost {
		row := rowOf(p)
		if currency != "" && row.Currency != "" && row.Currency != currency {
			return atlas.Cost{} // any exchange rate may come
		}
		return atlas.Cost{Parcel: row.ShippingCost, Unit: row.HandlingCost}
	})
	c.limits, c.anyLimited, c.anyPriced = c.limits[:0], false, false
	c.traits = 0
	for i := range places {
		row := rowOf(&places[i])
		c.traits |= traitsOf(row)
		c.limits = append(c.limits, row.DailyCapacity)
		c.anyLimited, c.anyPriced = c.anyLimited || row.DailyCapacity > 0, c.anyPriced || row.Currency != ""
	}
	c.numberCalendars(&n.Atlas, n.services)
	return c
}

func rowOf(p *atlas.Place) *event.Location { return cmp.Or(p.Row, &unknownPlace) }

// numberCalendars gives places the same calendar if they agree in all that [assessor.schedulePlace] reads for a parcel.
func (c *chain) numberCalendars(a *atlas.Atlas, services []*event.DeliveryService) {
	var served []placeset.Set // by each service that is not for all places
	for _, service := range services {
		if len(service.Locations) > 0 {
			served = append(served, collectNumbers(nil, a, service.Locations))
		}
	}
	numbers := map[string]int32{}
	var key []byte
	c.anyClosedDays = false
	c.calendarOf = slices.Grow(c.calendarOf[:0], len(a.Places))
	for n := range a.Places {
		row := rowOf(&a.Places[n])
		key = strconv.AppendBool(key[:0], row.Currency != "")
		for _, set := range served {
			key = strconv.AppendBool(key, set.Has(n))
		}
		key = operators.AppendRowKey(key, row.Timezone)
		key = operators.AppendRowKey(operators.AppendRowKey(key, row.Opens), row.Closes)
		c.anyClosedDays = c.anyClosedDays || len(row.Closed) > 0
		for _, day := range row.Closed {
			key = operators.AppendRowKey(key, day)
		}
		number, known := numbers[string(key)]
		if !known {
			number = int32(len(numbers))
			numbers[string(key)] = number
		}
		c.calendarOf = append(c.calendarOf, number)
	}
	c.calendars = len(numbers)
	c.hours = make([]opening, c.calendars)
}

// collectNumbers adds to a set those of some locations that have a number.
func collectNumbers(set placeset.Set, a *atlas.Atlas, locations []string) placeset.Set {
	for _, location := range locations {
		if n, isNumbered := a.FindNumber(location); isNumbered {
			set = set.With(n)
		}
	}
	return set
}

// ruleFacts are the facts of an order that some rules read. The others are zero.
type ruleFacts struct {
	rules                               *policy.Rules
	channel, currency, location, region string
	isBuyerKnown                        bool
	lines                               int64
}

// verdict is what the rules over order and place say of one place.
type verdict struct {
	cost                 state.Decimal
	isKnown, isForbidden bool
}

package proposal

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// demandDays is how long demand counts.
const demandDays = 28

// minCatchmentDemands keeps one or two large orders from changing a store's range.
const minCatchmentDemands = 3

// Demand is a catchment's demand for an SKU or a search term.
type Demand struct {
	Days      []DailyDemand `v:"days"`
	Suggested bool          `v:"suggested"`

	Query string `v:"query" since:"feature.Lists" rare:"true"` // the search term, once it was suggested
}

// DailyDemand is the demand of one day of event time, in UTC.
type DailyDemand struct {
	Day      int64 `v:"day"`
	Online   int64 `v:"online"`
	Asked    int64 `v:"asked"`
	Searched int64 `v:"searched"`

	Repeats int64 `v:"repeats" since:"feature.DemandPosterior" rare:"true"` // the orders, enquiries and searches after the day's first
}

func (d *DailyDemand) addUnits(more DailyDemand) {
	d.Online += more.Online
	d.Asked = max(0, d.Asked+more.Asked)
	d.Searched += more.Searched
}

func (d DailyDemand) sumSignals() int64 { return d.Online + d.Asked + d.Searched }

func (d DailyDemand) isStale(now state.Time) bool { return d.Day <= int64(now/state.Day)-demandDays }

func (d *Demand) sumDays(now state.Time) (sum DailyDemand) {
	for _, day := range d.Days {
		if !day.isStale(now) {
			sum.addUnits(day)
		}
	}
	return sum
}

// countDemands returns the number of separate orders, enquiries and searches.
func (d *Demand) countDemands(now state.Time) (n int64) {
	for _, day := range d.Days {
		if !day.isStale(now) && day.sumSignals() > 0 {
			n += 1 + day.Repeats
		}
	}
	return n
}

// addDemand counts an event, and reports whether a suggestion may be due. An earlier one ends when
// demand has fallen below half the threshold.
func (d *Demand) addDemand(c operators.Context, more DailyDemand, threshold int64) bool {
	now := c.LogTime()
	d.Suggested = d.Suggested && 2*d.sumDays(now).sumSignals() >= threshold
	d.Days = slices.DeleteFunc(slices.Clone(d.Days), func(day DailyDemand) bool { return day.isStale(now) })
	today := int64(min(c.EventTime(), now) / state.Day)
	i := slices.IndexFunc(d.Days, func(day DailyDemand) bool { return day.Day == today })
	if i < 0 {
		i, d.Days = len(d.Days), append(d.Days, DailyDemand{Day: today})
	} else if c.Level() >= feature.DemandPosterior {
		d.Days[i].Repeats += int64(cmp.Compare(more.sumSignals(), 0))
	}
	d.Days[i].addUnits(more)
	return !d.Suggested && d.sumDays(now).sumSignals() >= threshold
}

func (o *Operator) recordDemand(c operators.Context, e *event.DemandObserved) error {
	d, _ := o.demands.Get(c, e.Location)
	scale, due := o.readScale(c), false
	for _, item := range e.Items {
		due = d.addDemand(c, DailyDemand{Online: item.Online, Asked: item.Asked, Searched: item.Searched * scale},
			readPolicy(c, o.Policies).MinDemand*scale)
	}
	o.demands.Set(c, e.Location, d)
	if !due {
		return nil
	}
	return o.advanceReview(c, &event.ReviewRequested{})
}

// reviewDemands compares the stock of some stores with the demand of their catchments.
func (tx *txn) reviewDemands() {
	for _, store := range tx.stores {
		tx.reviewDemand(store)
	}
}

// reviewRemovals suggests that stores drop what nobody wants there.
func (tx *txn) reviewRemovals() {
	for i := range tx.places {
		p := &tx.places[i]
		if p.unsold < tx.policy.RemoveAfter {
			p.row.Delisted = false
		} else if p.free > 0 && !p.row.Delisted && isStore(tx.c, tx.locationOf(p)) && tx.isUnwanted(p) {
			tx.reviewRemoval(p.row.Stock.Location)
		}
	}
}

// listPools returns a location's places, and their sum.
func (tx *txn) listPools(location string) (pools []place, sum forecast) {
	from, _ := slices.BinarySearchFunc(tx.places, operators.RowKey(location), func(p place, key string) int { return strings.Compare(p.key, key) })
	to := from
	for sum.unsold = never; to < len(tx.places) && tx.places[to].row.Stock.Location == location; to++ {
		sum.addPlace(&tx.places[to].forecast)
	}
	return tx.places[from:to], sum
}

func (tx *txn) reviewDemand(store string) {
	d, _ := tx.o.demands.Get(tx.c, store)
	sum := d.sumDays(tx.now)
	_, here := tx.listPools(store)
	if tx.usesPosterior && d.countDemands(tx.now) < min(minCatchmentDemands, tx.minEvidence, tx.policy.MinDemand) {
		return
	}
	if d.Suggested || sum.sumSignals() < tx.policy.MinDemand*tx.scale || here.countSupply() >= sum.sumSignals() || !tx.admitCondition() {
		return
	}
	d.Suggested = true
	tx.o.demands.Set(tx.c, store, d)
	tx.suggestAssortment(here.chooseAssortmentKind(), store, here.countSupply(), sum, gradeCatchment(tx.c, tx.policy, &d))
}

// chooseAssortmentKind says how a store should meet a demand. f is the sum of its pools, at their current pace.
func (f *forecast) chooseAssortmentKind() string {
	if f.countSupply() == 0 && f.pace.Units == 0 {
		return event.AssortmentAdd
	}
	return event.AssortmentDeepen
}

func (tx *txn) reviewRemoval(store string) {
	d, _ := tx.o.demands.Get(tx.c, store)
	pools, here := tx.listPools(store)
	if here.unsold < tx.policy.RemoveAfter || d.sumDays(tx.now).sumSignals() > 0 || !tx.admitCondition() {
		return
	}
	for i := range pools {
		pools[i].row.Delisted = true
	}
	tx.suggestAssortment(event.AssortmentRemove, store, here.countSupply(), DailyDemand{}, tx.gradeSurplus(&here))
}

func (tx *txn) suggestAssortment(kind, store string, here int64, d DailyDemand, confidence string) {
	at := event.DemandObserved{Location: store}
	tx.o.Assortment.Emit(tx.c, at.Origin(), &event.AssortmentSuggested{Kind: kind, Location: store, SKU: tx.c.Key(), Here: here,
		Online: d.Online, Asked: d.Asked, Searched: d.Searched, Expected: d.sumSignals(), Confidence: confidence})
}

package brandrecord

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A review takes one brand's records in a home, groups them by customer, and brings the brand's counts and
// the directory up to date. It follows each fact at once, unless the brand is crowded. One timer for each brand
// covers the rest: decay, missing exchange rates, and what a crowded brand has put off.

const (
	// Limit (customers): Linked customer identifiers that have activity with the same brand. Up to this limit, every
	// event immediately updates the customer's value for that brand.
	// Beyond (steps): The brand's customer list and counts are updated up to a minute later.
	maxUncrowded = 32
	crowdedDelay = state.Minute

	// No limit: the timer goes on at once with the other records.
	maxChangedRecords = 200

	rateCheckInterval = state.Hour
)

// ReviewAll follows a change of a home's customers. It reviews the brands from a position on, which is "" at first,
// and returns the position after so many of them, or "" at the end.
func (k *Keeper) ReviewAll(from string, brands int) (next string) {
	for range brands {
		_, first := operators.Seek(k.Home.Context(), k.records, "", from)
		if first == nil {
			return ""
		}
		k.reviewUnlessCrowded(first.Brand, 0)
		from = operators.RowKey(first.Brand) + "\xff" // after all keys of identifiers
	}
	return from
}

// reviewUnlessCrowded takes the event time of the fact that has led to it, or 0.
func (k *Keeper) reviewUnlessCrowded(brand string, factTime state.Time) {
	c := k.Home.Context()
	records := k.listRecords(c, brand, maxUncrowded+1)
	if len(records) > maxUncrowded {
		k.ReviewTimer.Set(c, brand, roundUp(c.LogTime(), crowdedDelay))
		return
	}
	k.reviewRecords(brand, records, factTime)
}

// roundUp returns the next multiple of an interval, so that setting a timer again does not put it off.
func roundUp(t, interval state.Time) state.Time { return t - t%interval + interval }

// ReviewDue is the timer of a brand.
func (k *Keeper) ReviewDue(brand string) {
	records := k.listRecords(k.Home.Context(), brand, maxRecords)
	for i, x := range records {
		if x.lacksRates() {
			records[i] = k.convertWaiting(x)
		}
	}
	k.reviewRecords(brand, records, 0)
}

func (x *Record) lacksRates() bool { return x.Conversions != nil && x.Conversions.LacksRates() }

// review is one pass over a brand's records.
type review struct {
	*Keeper
	c        operators.Context
	factTime state.Time // 0 unless a fact has changed the customer who is being reviewed
	budget   int        // records that it may still change
	due      state.Time // of the next review; 0: none
}

func (k *Keeper) reviewRecords(brand string, records []*Record, factTime state.Time) {
	v := review{Keeper: k, c: k.Home.Context(), budget: maxChangedRecords}
	slices.SortFunc(records, compareRecords)
	var customers []string
	recordsOf := map[string][]*Record{}
	for _, x := range records {
		id := k.Home.FindCustomer(x.Identifier)
		if id == "" { // it is sent ahead of its identifier, whose arrival leads to another review
			continue
		}
		if recordsOf[id] == nil {
			customers = append(customers, id)
		}
		recordsOf[id] = append(recordsOf[id], x)
		if x.lacksRates() {
			v.reviewBy(roundUp(v.c.LogTime(), rateCheckInterval))
		}
	}
	for _, id := range customers {
		v.factTime = factTime
		v.reviewCustomer(id, recordsOf[id])
	}
	if v.due == 0 {
		k.ReviewTimer.Clear(v.c, brand)
	} else {
		k.ReviewTimer.Set(v.c, brand, v.due)
	}
}

// reviewBy asks for another review no later than a time, unless that is 0.
func (v *review) reviewBy(t state.Time) {
	if t != 0 {
		v.due = min(cmp.Or(v.due, t), t)
	}
}

// reviewCustomer gives a customer's oldest record their standing and their listing, and takes those of the others.
func (v *review) reviewCustomer(id string, records []*Record) {
	founder := *records[0]
	for _, x := range records[1:] {
		if v.budget > 0 && (x.Standing != nil || x.Listing != Listing{}) {
			founder.Standing = v.mergeStandings(founder.Standing, x.Standing)
			alias := *x
			alias.Standing = nil
			v.storeRecord(&alias, Listing{})
		}
	}
	if v.budget > 0 {
		founder.Standing = v.revalue(founder.Standing, records)
	} else {
		v.reviewBy(v.c.LogTime())
	}
	listing := founder.Listing
	if s := founder.Standing; s != nil && v.budget > 0 {
		listing = Listing{Customer: id, Tier: s.Tier, Stage: s.Stage, Strategy: s.Strategy, FirstSeen: founder.FirstSeen, Identifiers: int64(len(records))}
		v.reviewBy(s.Next)
	}
	if founder.Standing != records[0].Standing || listing != founder.Listing {
		v.storeRecord(&founder, listing)
	}
}

func (v *review) storeRecord(x *Record, listing Listing) {
	if listing != x.Listing {
		x.Listing = listing
		v.sendEntry(x, x.Identifier)
	}
	v.records.Put(v.c, recordRow(x.Brand, x.Identifier), x)
	v.budget--
}

package proposal

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// Catchment assigns demand to the nearest store. Its key is an [event.DemandObserved.Origin]. A
// store's own key also counts empty searches, and sends all its suggestions in one sequence.
type Catchment struct {
	Observed operators.In[event.DemandObserved]      `name:"demand.observed" call:"assignDemand"`
	Reviewed operators.In[event.AssortmentSuggested] `name:"assortment.reviewed" call:"relaySuggestion"`

	Assigned  operators.Out[event.DemandObserved]      `name:"demand.assigned"`                     // key SKU
	Forward   operators.Out[event.DemandObserved]      `name:"demand.forwarded"`                    // to the store's key
	Suggested operators.Out[event.AssortmentSuggested] `name:"assortment.suggested" topic:"alerts"` // key location/<store>

	Locations operators.Broadcast[event.Location] `name:"locations"`
	Policies  operators.Broadcast[event.Policy]   `name:"policies"`

	nearest  operators.Table[Nearest] `name:"nearest" lifetime:"state.Day"`             // one row
	searches operators.Table[Demand]  `name:"searches" lifetime:"demandDays*state.Day"` // by the hash of the term

	Worklists   worklist.Reporter `opts:"part"`
	searchTimer operators.Timer   `name:"search" call:"reportSearch"` // id: the term
}

// Nearest caches the search through all locations.
type Nearest struct {
	Store string `v:"store"` // empty: none is within reach
}

const (
	maxCatchmentMetres = 100_000
	// Limit (reports): Zero-result search terms counted per store for assortment proposals.
	// Beyond (forgets search_terms): Further terms are not counted until others expire.
	maxTerms = 1 << 16
)

func isStore(r operators.Reader, l *event.Location) bool { return l.ReadKind(r) == "store" }

func (o *Catchment) assignDemand(c operators.Context, e *event.DemandObserved) error {
	if !readPolicy(c, o.Policies).Enabled {
		return nil
	}
	store := o.findStore(c, e)
	switch {
	case store == "":
	case e.Query == "":
		for i := range e.Items {
			o.Assigned.Emit(c, e.Items[i].SKU, &event.DemandObserved{Location: store, Items: e.Items[i : i+1]})
		}
	case store == e.Location:
		return o.countSearch(c, store, e.Query)
	default:
		search := &event.DemandObserved{Location: store, Query: e.Query}
		o.Forward.Emit(c, search.Origin(), search)
	}
	return nil
}

func (o *Catchment) findStore(c operators.Context, e *event.DemandObserved) string {
	lat, lon := e.Lat, e.Lon
	if l := o.Locations.Get(c, e.Location); l != nil {
		if isStore(c, l) {
			return l.Location
		}
		lat, lon = l.Lat, l.Lon
	}
	if lat == 0 && lon == 0 {
		return ""
	}
	if n, known := o.nearest.Get(c, ""); known {
		if l := o.Locations.Get(c, n.Store); n.Store == "" || l != nil && isStore(c, l) {
			return n.Store
		}
	}
	from, store, least := reference.NewPoint(lat, lon), "", int64(maxCatchmentMetres)
	o.Locations.Scan(c, "", func(_ string, l *event.Location) bool {
		// A degree of latitude is beyond reach.
		if isStore(c, l) && (l.Lat != 0 || l.Lon != 0) && max(l.Lat-lat, lat-l.Lat) < state.One {
			if metres := from.MetresTo(reference.NewPoint(l.Lat, l.Lon)); metres < least {
				store, least = l.Location, metres
			}
		}
		return true
	})
	o.nearest.Set(c, "", Nearest{Store: store})
	return store
}

func (o *Catchment) countSearch(c operators.Context, store, query string) error {
	term := event.NormaliseQuery(query)
	key := operators.RowNumber(event.HashContent(nil, term))
	d, known := o.searches.Get(c, key)
	if term == "" {
		return nil
	}
	if !known && o.searches.Count(c) >= maxTerms {
		operators.CountForgotten(c, "search_terms", 1)
		return nil
	}
	if d.addDemand(c, DailyDemand{Searched: 1}, readPolicy(c, o.Policies).MinDemand) {
		if d.Suggested = true; c.Level() >= feature.Lists {
			d.Query = term
		}
		n := d.sumDays(c.LogTime()).Searched
		e := &event.AssortmentSuggested{Kind: event.AssortmentAdd, Location: store, Query: term, Searched: n, Expected: n}
		e.Confidence = gradeCatchment(c, readPolicy(c, o.Policies), &d)
		o.Suggested.Emit(c, c.Key(), e)
	}
	o.searches.Set(c, key, d)
	if d.Query == "" || c.Level() < feature.Worklists {
		return nil
	}
	return o.reportSearch(c, term)
}

func (o *Catchment) relaySuggestion(c operators.Context, e *event.AssortmentSuggested) error {
	o.Suggested.Emit(c, c.Key(), e)
	return nil
}

package order_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file compares what a chain answers between its orders with the model.

func queryChain[A any](w *chainWorld, stage, query, key string, q state.Visitable) *A {
	w.t.Helper()
	answer, err := w.rig.Query(stage, query, key, q)
	if err != nil {
		w.t.Fatal(err)
	}
	a, _ := any(answer).(*A)
	return a
}

// quoteOrder asks for a quote as the HTTP API does.
func (w *chainWorld) quoteOrder(o *event.OrderPlaced) *order.Quote {
	for q := (&order.QuoteQuestion{Order: *o, Now: w.rig.Now()}); ; {
		a := queryChain[order.QuoteAnswer](w, "allocation", "quote", o.Lines[0].SKU, q)
		if a.Quote != nil || len(a.Stock)+len(a.Capacities) == 0 {
			return a.Quote
		}
		if a.State != nil {
			q.State, q.Stock, q.Capacities = a.State, nil, nil
		}
		for _, e := range a.Stock {
			q.Stock = append(q.Stock, *queryChain[event.AvailabilityAnswered](w, "inventory", "availability", e.Resource, &e))
		}
		for _, e := range a.Capacities {
			q.Capacities = append(q.Capacities, *queryChain[event.AvailabilityAnswered](w, "capacity", "availability", e.Resource, &e))
		}
	}
}

// checkWhyNot says what is untrue in the answer to why some location has not served, or "".
func (w *chainWorld) checkWhyNot(o *event.OrderPlaced, want *modelDecision) string {
	location := pickOne(w.random, w.places...).Location.Location
	got := queryChain[order.DecisionState](w, "allocation", "decision", o.Order, &order.DecisionQuestion{WhyNot: location}).WhyNot
	at := slices.IndexFunc(want.offers, func(f *modelOffer) bool { return f.place.Location.Location == location })
	var least float64
	if _, err := fmt.Sscanf(got.Because, "alone it would cost at least %f", &least); err == nil && at >= 0 {
		if cost := want.offers[at].priceUnits(want.units); least > float64(cost+1)/float64(state.One) {
			return fmt.Sprintf("%s is said to have lost because %q, but costs %s", location, got.Because, cost)
		}
	}
	if got.Because == "" {
		return location + " has lost for no reason"
	}
	return ""
}

// modelShelf is a shelf that can promise something.
type modelShelf struct {
	place       *modelPlace
	pool        string
	atp, metres int64
}

// listStocked returns the shelves of a location group that can promise an SKU, the nearest first.
func (w *chainWorld) listStocked(sku, group string, lat, lon state.Decimal) (shelves []modelShelf) {
	for _, p := range w.places {
		for pool, free := range p.shelves[sku] {
			s, l := modelShelf{place: p, pool: pool, atp: free - w.safety, metres: -1}, p.row()
			if s.atp <= 0 || p.Deleted || group != "" && !slices.Contains(l.Groups, group) {
				continue
			}
			if l.Lat != 0 || l.Lon != 0 {
				s.metres = reference.Metres(lat, lon, l.Lat, l.Lon)
			}
			shelves = append(shelves, s)
		}
	}
	slices.SortStableFunc(shelves, func(a, b modelShelf) int { return cmp.Compare(uint64(a.metres), uint64(b.metres)) })
	return shelves
}

// checkLookups compares the sums and the nearest places of one SKU.
func (w *chainWorld) checkLookups() (faults []string) {
	sku, group := skuName(w.random.IntN(chainSKUs)), pickOne(w.random, "", "", "north", "few")
	lat, lon := w.drawPoint()
	compare := func(what string, got, want any) {
		if !reflect.DeepEqual(got, want) {
			faults = append(faults, fmt.Sprintf("%s of %s in group %q = %v; want %v", what, sku, group, got, want))
		}
	}
	shelves, byLocation, total := w.listStocked(sku, group, lat, lon), map[string]int64{}, int64(0)
	for _, s := range shelves {
		byLocation[s.place.Location.Location], total = byLocation[s.place.Location.Location]+s.atp, total+s.atp
	}
	sums := queryChain[inventory.Availability](w, "inventory", "stocked", sku, &inventory.AvailabilityQuestion{LocationGroup: group})
	compare("ATP and places", []int64{sums.ATP, sums.Stocked}, []int64{total, int64(len(byLocation))})

	q := &inventory.StockQuestion{Near: &inventory.Position{Lat: lat, Lon: lon}, Limit: 20, Quantity: pickOne[int64](w.random, 0, 2), LocationGroup: group}
	var got, want []int64
	if a := queryChain[inventory.StockAnswer](w, "inventory", "stock", sku, q); a != nil {
		for _, p := range a.Places {
			got = append(got, p.Distance)
		}
	}
	for _, s := range shelves {
		if s.atp >= q.Quantity && len(want) < int(q.Limit) {
			want = append(want, s.metres)
		}
	}
	compare("the distances of the nearest places", got, want)
	if group != "" {
		return faults
	}

	here := pickOne(w.random, w.places...).Location.Location
	named := queryChain[inventory.Availability](w, "inventory", "stocked", sku, &inventory.AvailabilityQuestion{Locations: []string{here, "nowhere"}})
	compare("ATP by location", named.Locations, []inventory.LocationATP{{Location: here, ATP: byLocation[here]}, {Location: "nowhere"}})

	found, elsewhere := queryChain[event.StockFound](w, "inventory", "near", sku, &event.StockRequested{Location: here, Lat: lat, Lon: lon}), int64(0)
	got, want = nil, nil
	for _, p := range found.Places {
		got = append(got, p.Metres)
	}
	for _, s := range shelves {
		if s.place.Location.Location == here || s.place.isLow {
			continue
		}
		if elsewhere += s.atp; len(want) < inventory.MaxNear {
			want = append(want, max(s.metres, min(s.metres+1, 1)))
		}
	}
	compare("the units for an action", []int64{found.Here, found.Elsewhere}, []int64{byLocation[here], elsewhere})
	compare("the distances for an action", got, want)
	return faults
}

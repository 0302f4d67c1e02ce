package main

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
)

// The unit square is laid over the equator, where its sides are equally long to within 0.1 %.
const (
	sideDegrees = 4
	sideKM      = sideDegrees * math.Pi / 180 * reference.EarthRadius / 1000
)

func (p point) toDegrees() (lat, lon state.Decimal) {
	return state.Decimal((p.y - 0.5) * sideDegrees * 1e6), state.Decimal((p.x + 5) * sideDegrees * 1e6)
}

// shop sends an instance to the shipped topology. It prices the decisions itself, by the instance's distances.
type shop struct {
	*instance
	rig    *operatortest.Rig
	orders int
	region int // of the order under way
	cost   float64
	err    error // the first
}

// serveMonth returns what the month costs. Without bid prices, each order goes to the nearest place with stock.
func (in *instance) serveMonth(prices *event.BidPricePolicy, grouping string) (float64, error) {
	plan, err := outline.BuildPart(&ordering.Feature{})
	if err != nil {
		return 0, err
	}
	s := &shop{instance: in}
	if s.rig, err = operatortest.NewRig(plan, state.TimeOf(in.start.AddDate(0, -1, 0))); err != nil {
		return 0, err
	}
	s.rig.Emitted = s.priceRecord
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &event.AllocationPolicy{
		ShippingPerParcel: parcelCost * state.One, ShippingPerKM: state.Decimal(math.Round(distanceCost * 1e6 / sideKM)), BidPrices: prices,
		PartialOrders: true, OrderTimeout: state.Minute, ReservationTTL: 365 * state.Day, ReturnsTo: policy.ReturnsToOnHand}})
	for i, p := range in.places {
		lat, lon := p.toDegrees()
		s.sendEvent("location", &event.Location{Location: strconv.Itoa(i), Kind: "warehouse", Lat: lat, Lon: lon})
	}
	if prices != nil { // nothing else learns from the history
		s.receiveStock(in.stockHistory())
		s.placeOrders(in.history, grouping)
	}
	s.advanceClock(in.start)
	s.receiveStock(in.stock)
	s.cost = 0
	s.placeOrders(in.month, grouping)
	return s.cost, s.err
}

// stockHistory deals out to the places exactly what the history orders.
func (in *instance) stockHistory() map[string][]int64 {
	stock := map[string][]int64{}
	for i, l := range in.history {
		if stock[l.sku] == nil {
			stock[l.sku] = make([]int64, len(in.places))
		}
		stock[l.sku][i%len(in.places)] += l.units
	}
	return stock
}

func (s *shop) receiveStock(stock map[string][]int64) {
	for _, sku := range slices.Sorted(maps.Keys(stock)) {
		for place, units := range stock[sku] {
			if units > 0 {
				s.sendEvent("stock.received", &event.StockReceived{SKU: sku, Location: strconv.Itoa(place), Quantity: units})
			}
		}
	}
}

func (s *shop) placeOrders(lines []line, grouping string) {
	for len(lines) > 0 {
		first, n := lines[0], 1
		s.advanceClock(first.at)
		for grouping == "baskets" && n < len(lines) && lines[n].at.Equal(first.at) && lines[n].region == first.region {
			n++
		}
		if grouping != "units" {
			s.placeOrder(lines[:n]...)
		} else {
			for range first.units {
				s.placeOrder(line{sku: first.sku, region: first.region, units: 1})
			}
		}
		lines = lines[n:]
	}
}

func (s *shop) placeOrder(lines ...line) {
	s.orders, s.region = s.orders+1, lines[0].region
	lat, lon := s.regions[s.region].toDegrees()
	e := &event.OrderPlaced{Order: strconv.Itoa(s.orders), Channel: "own_online", Location: "web", Currency: "GBP", Destination: &event.Destination{Lat: lat, Lon: lon}}
	for i, l := range lines {
		e.Lines = append(e.Lines, event.Line{Line: int64(i + 1), SKU: l.sku, Quantity: l.units, UnitPrice: state.One})
		s.cost += lostCost * float64(l.units) // until a decision serves them
	}
	s.sendEvent("order.placed", e)
}

func (s *shop) priceRecord(r *operators.Record) {
	switch e := r.Payload.Value.(type) {
	case *operators.DeadLetter:
		s.err = cmp.Or(s.err, fmt.Errorf("%s at %s: dead letter %s", e.Type, e.Stage, e.Code))
	case *event.AllocationDecided:
		var used []string
		for _, l := range e.Lines {
			for _, part := range l.Parts {
				if s.cost -= lostCost * float64(part.Quantity); !slices.Contains(used, part.Location) {
					place, err := strconv.Atoi(part.Location)
					used, s.cost, s.err = append(used, part.Location), s.cost+s.priceParcel(s.region, place), cmp.Or(s.err, err)
				}
			}
		}
	}
}

func (s *shop) sendEvent(eventType string, e state.Visitable) {
	_, err := s.rig.Tell(eventType, e, operatortest.Envelope{})
	s.err = cmp.Or(s.err, err)
}

func (s *shop) advanceClock(to time.Time) {
	if step := state.TimeOf(to) - s.rig.Now(); step > 0 {
		_, err := s.rig.Step(step)
		s.err = cmp.Or(s.err, err)
	}
}

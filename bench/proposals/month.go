package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/proposals"
)

// Assumptions of the simulation. Costs are in pounds, shares are of the selling price.
const (
	historyDays  = 56 // of sales known when the month begins
	openingDays  = 21 // of those sales are the opening stock
	leadDays     = 7
	transferDays = 2

	purchaseCost     = 2.0 // per SKU and place
	transferCost     = 2.0
	transferUnitCost = 0.05
	marginShare      = 0.4                            // lost with a sale
	holdingShare     = (1 - marginShare) * 0.25 / 365 // per day
	leftoverShare    = (1 - marginShare) * 0.1        // of what is left or on order, or buying would be free
)

// rule decides what to move and buy. The zero value does nothing.
type rule struct {
	proposals *event.ProposalsPolicy
	// A fixed reorder point and the cover bought above it, in days of the mean sales of the last meanDays.
	reorderDays, coverDays, meanDays float64
}

// outcome sums up a month.
type outcome struct {
	opening, sold, lost, moved, bought int64
	lostRevenue, cost                  float64
}

type shelfKey struct{ sku, location string }

// shelf is the real stock of an SKU at a place.
type shelf struct {
	shelfKey
	onHand, onOrder int64
	history         int64   // units sold before the month
	mean            float64 // per day, over the rule's meanDays
}

// month simulates the goods, and tells the shipped topology of every movement.
type month struct {
	outcome
	rule      rule
	rig       *operatortest.Rig // nil if the rule follows no proposals
	prices    map[string]float64
	shelves   []*shelf
	byKey     map[shelfKey]*shelf
	arrivals  map[int][]*event.StockReceived // by day
	suggested []state.Visitable              // since the last night
	documents int
	err       error // the first
}

// simulateMonth runs a rule through the month that begins at start. Goods are ordered, sent and
// received at midnight. Demand that its place cannot meet is lost, and no rule learns of it.
func simulateMonth(demand []replay.Demand, prices map[string]float64, start time.Time, r rule) (outcome, error) {
	m := &month{rule: r, prices: prices, byKey: map[shelfKey]*shelf{}, arrivals: map[int][]*event.StockReceived{}}
	from := start.AddDate(0, 0, -historyDays)
	if r.proposals != nil {
		if err := m.startRig(from); err != nil {
			return outcome{}, err
		}
	}
	m.openShelves(selectPeriod(demand, from, start), start)
	for day, at := 0, start; at.Month() == start.Month(); day, at = day+1, at.AddDate(0, 0, 1) {
		m.advanceClock(at)
		m.moveGoods(day)
		for _, d := range selectPeriod(demand, at, at.AddDate(0, 0, 1)) {
			m.serveDemand(d)
		}
	}
	for _, s := range m.shelves {
		m.cost += float64(s.onHand+s.onOrder) * prices[s.sku] * leftoverShare
	}
	m.cost += m.lostRevenue * marginShare
	return m.outcome, m.err
}

func (m *month) startRig(at time.Time) error {
	plan, err := outline.BuildPart(&proposals.Feature{})
	if err != nil {
		return err
	}
	m.rig, err = operatortest.NewRig(plan, state.TimeOf(at))
	if err != nil {
		return err
	}
	m.rig.Emitted = m.collectRecord
	return nil
}

func selectPeriod(demand []replay.Demand, from, until time.Time) []replay.Demand {
	compareTime := func(d replay.Demand, t time.Time) int { return d.Time.Compare(t) }
	i, _ := slices.BinarySearchFunc(demand, from, compareTime)
	j, _ := slices.BinarySearchFunc(demand, until, compareTime)
	return demand[i:j]
}

// openShelves lets the rule learn from the history, in which nothing ran out, and sets the opening stock.
func (m *month) openShelves(history []replay.Demand, start time.Time) {
	for _, d := range history {
		s := m.findShelf(d.SKU, d.Location)
		s.history += d.Quantity
		if start.Sub(d.Time).Hours() <= 24*m.rule.meanDays {
			s.mean += float64(d.Quantity) / m.rule.meanDays
		}
	}
	p := event.DefaultStockPolicy()
	if p.Proposals.Enabled = false; m.rule.proposals != nil {
		p.Proposals = *m.rule.proposals
	}
	m.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: p})
	if p.Proposals.Enabled {
		for _, s := range m.shelves {
			m.sendEvent("stock.counted", &event.StockCounted{SKU: s.sku, Location: s.location, Quantity: event.MaxQuantity})
		}
		for _, d := range history {
			m.reportSale(d, d.Quantity)
		}
	}
	m.advanceClock(start.Add(-2 * time.Hour)) // after closing, and in time for a review
	m.suggested = nil
	for _, s := range m.shelves {
		s.onHand = (s.history*openingDays + historyDays - 1) / historyDays
		m.opening += s.onHand
		m.sendEvent("stock.counted", &event.StockCounted{SKU: s.sku, Location: s.location, Quantity: s.onHand})
	}
}

func (m *month) findShelf(sku, location string) *shelf {
	key := shelfKey{sku, location}
	if m.byKey[key] == nil {
		m.byKey[key] = &shelf{shelfKey: key}
		m.shelves = append(m.shelves, m.byKey[key])
	}
	return m.byKey[key]
}

func (m *month) serveDemand(d replay.Demand) {
	s := m.findShelf(d.SKU, d.Location)
	units := min(d.Quantity, s.onHand)
	s.onHand -= units
	m.sold += units
	m.lost += d.Quantity - units
	m.lostRevenue += float64(d.Quantity-units) * float64(d.Price) / 1e6
	if units > 0 {
		m.reportSale(d, units)
	}
}

// moveGoods receives what is due and follows the rule.
func (m *month) moveGoods(day int) {
	for _, e := range m.arrivals[day] {
		s := m.findShelf(e.SKU, e.Location)
		s.onHand, s.onOrder = s.onHand+e.Quantity, s.onOrder-e.Quantity
		m.sendEvent("stock.received", e)
	}
	suggested := m.suggested
	m.suggested = nil
	for _, e := range suggested {
		switch e := e.(type) {
		case *event.TransferSuggested:
			m.transferGoods(day, e)
		case *event.StockAlert:
			if e.Kind == event.AlertReplenish {
				m.buyGoods(day, m.findShelf(e.SKU, e.Location), e.Quantity)
			}
		}
	}
	for _, s := range m.shelves {
		if position := s.onHand + s.onOrder; float64(position) < s.mean*m.rule.reorderDays {
			m.buyGoods(day, s, int64(math.Ceil(s.mean*(m.rule.reorderDays+m.rule.coverDays)))-position)
		}
		m.cost += float64(s.onHand) * m.prices[s.sku] * holdingShare
	}
}

func (m *month) buyGoods(day int, s *shelf, units int64) {
	m.bought += units
	m.cost += purchaseCost
	m.expectGoods(day+leadDays, s, units, "")
}

func (m *month) transferGoods(day int, e *event.TransferSuggested) {
	from := m.findShelf(e.SKU, e.Location)
	units, document := min(e.Quantity, from.onHand), m.numberDocument()
	if units == 0 { // sold since
		return
	}
	from.onHand -= units
	m.moved += units
	m.cost += transferCost + float64(units)*(transferUnitCost+transferDays*m.prices[e.SKU]*holdingShare)
	m.sendEvent("stock.transferred", &event.StockTransferred{SKU: e.SKU, Location: e.Location, To: e.To, Quantity: units, Document: document})
	m.expectGoods(day+transferDays, m.findShelf(e.SKU, e.To), units, document)
}

func (m *month) expectGoods(day int, s *shelf, units int64, transfer string) {
	s.onOrder += units
	m.arrivals[day] = append(m.arrivals[day], &event.StockReceived{SKU: s.sku, Location: s.location, Quantity: units, Transfer: transfer})
}

func (m *month) reportSale(d replay.Demand, units int64) {
	m.advanceClock(d.Time)
	m.sendEvent("sale.completed", &event.SaleCompleted{Receipt: m.numberDocument(), Channel: "own_store", Location: d.Location,
		Currency: "GBP", Lines: []event.Line{{Line: 1, SKU: d.SKU, Quantity: units, UnitPrice: d.Price}}})
}

func (m *month) numberDocument() string {
	m.documents++
	return strconv.Itoa(m.documents)
}

func (m *month) sendEvent(eventType string, e state.Visitable) {
	if m.rig == nil {
		return
	}
	_, err := m.rig.Tell(eventType, e, operatortest.Envelope{})
	m.err = cmp.Or(m.err, err)
}

func (m *month) advanceClock(to time.Time) {
	if m.rig == nil {
		return
	}
	_, err := m.rig.Step(max(0, state.TimeOf(to)-m.rig.Now()))
	m.err = cmp.Or(m.err, err)
}

func (m *month) collectRecord(r *operators.Record) {
	if d := operatortest.DeadLetterOf(r); d != nil {
		m.err = cmp.Or(m.err, fmt.Errorf("%s at %s: dead letter %s", d.Type, d.Stage, d.Code))
	} else if r.Topic == outline.TopicAlerts {
		m.suggested = append(m.suggested, r.Payload.Value)
	}
}

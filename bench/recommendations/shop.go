package main

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"anabranch.dev/internal/app/fit/neighbours"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/outline"
)

const store = "store"

// shop is the shipped topology at the start of the month. Everything is in stock, and resting is off.
type shop struct {
	rig      *operatortest.Rig
	receipts int
	err      error // the first of sending events
}

func openShop(data *sales, fitted []event.Neighbours, products string) (*shop, error) {
	categories, err := readCategories(products)
	if err != nil {
		return nil, err
	}
	plan, err := outline.BuildPart(&customers.Feature{})
	if err != nil {
		return nil, err
	}
	s := &shop{}
	if s.rig, err = operatortest.NewRig(plan, state.TimeOf(data.past[0].Time)); err != nil {
		return nil, err
	}
	s.rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil && s.err == nil {
			s.err = fmt.Errorf("dead letter: %+v", d)
		}
	}
	actions, stock := *policy.Default(policy.NameActions).Actions, event.DefaultStockPolicy()
	actions.CoolDown, stock.Proposals.Enabled = 0, false
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameStock, Stock: stock})
	for _, record := range fitted {
		s.sendEvent("product", &event.Product{SKU: record.SKU, Category: categories[record.SKU]})
	}
	s.sellBaskets(data.past)
	s.advanceClock(data.start)
	for _, record := range fitted {
		s.sendEvent("neighbours", &record)
		s.sendEvent("stock.counted", &event.StockCounted{SKU: record.SKU, Location: store, Quantity: event.MaxQuantity})
	}
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &actions})
	return s, s.err
}

func (s *shop) sellBaskets(baskets []neighbours.Basket) {
	for _, b := range baskets {
		if b.Customer == "" {
			continue
		}
		s.receipts++
		// Sold elsewhere, so that the store never runs out.
		sale := &event.SaleCompleted{Receipt: strconv.Itoa(s.receipts), Channel: "own_online", Location: "web", Currency: "GBP",
			Customer: []event.Identifier{cardOf(b.Customer)}}
		for n, l := range b.Lines {
			sale.Lines = append(sale.Lines, event.Line{Line: int64(n + 1), SKU: l.SKU, Quantity: l.Units, UnitPrice: state.One})
		}
		s.advanceClock(b.Time)
		s.sendEvent("sale.completed", sale)
	}
}

func readCategories(path string) (map[string]string, error) {
	categories := map[string]string{}
	if path == "" {
		return categories, nil
	}
	t, err := textfile.OpenTable(path, "product_id", "product_category")
	if err != nil {
		return nil, err
	}
	defer t.Close()
	for t.Next() {
		categories[t.ID(0)] = t.Text(1)
	}
	return categories, t.Err()
}

func cardOf(name string) event.Identifier { return event.Identifier{Type: "loyalty", Value: name} }

func (s *shop) sendEvent(kind string, e state.Visitable) {
	_, err := s.rig.Tell(kind, e, operatortest.Envelope{})
	s.err = cmp.Or(s.err, err)
}

func (s *shop) advanceClock(to time.Time) {
	_, err := s.rig.Step(state.TimeOf(to) - s.rig.Now())
	s.err = cmp.Or(s.err, err)
}

// readCustomer returns an empty profile for a customer without history. A lone card is its own home.
func (s *shop) readCustomer(name string) (*customer.View, error) {
	key := event.IdentifierKey(cardOf(name))
	answer, err := s.rig.Query("customer", "customer", key, &customer.Question{Identifier: key})
	view, _ := answer.(*customer.View)
	return cmp.Or(view, &customer.View{Profile: event.CustomerProfile{Customer: name}}), err
}

// recommendItems takes the same steps as the API's route.
func (s *shop) recommendItems(name string, onlyNew bool) (skus []string, err error) {
	view, err := s.readCustomer(name)
	if err != nil {
		return nil, err
	}
	list, err := s.rig.Query("action", "shortlist", view.Profile.Customer, &action.ShortlistQuestion{Profile: view.Profile, Location: store, OnlyNew: onlyNew})
	if err != nil {
		return nil, err
	}
	items, _, err := list.(*action.Shortlist).PickInStock(listLength, func(want *event.StockRequested) (*event.StockFound, error) {
		answer, err := s.rig.Query("inventory", "near", want.SKU, want)
		found, _ := answer.(*event.StockFound)
		return found, err
	})
	for _, x := range items {
		skus = append(skus, x.SKU)
	}
	return skus, err
}

package retail_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// importingShop imports rows, and can repeat all of them.
type importingShop struct {
	*testing.T
	rig       *operatortest.Rig
	rows      []func()
	published []string // the types on the topics allocations, alerts and dead-letters
}

const importDay = 20_000 * state.Day

var ada = []event.Identifier{{Type: "email", Value: "ada"}}

func runImportingShop(t *testing.T, test func(s *importingShop)) {
	for _, groups := range []int{1, 3} {
		rig, err := operatortest.NewRigOf(groups, planWith(t, nil), importDay)
		if err != nil {
			t.Fatal(err)
		}
		rig.LetIdle()
		test(&importingShop{T: t, rig: rig})
	}
}

func (s *importingShop) noteEffects(effects *operatortest.Effects, err error) *operatortest.Effects {
	if err != nil {
		s.Fatal(err)
	}
	for _, r := range effects.Records {
		if slices.Contains([]string{retail.TopicAllocations, retail.TopicAlerts, retail.TopicDeadLetters}, r.Topic) {
			s.published = append(s.published, r.Type)
			if r.Cause.Source == operators.ImportSource && r.Topic == retail.TopicAllocations {
				s.Errorf("%s counts as part of an import, so what follows from it is silenced", r.Type)
			}
		}
	}
	return effects
}

// importRow wants an outcome, or the code of a refusal.
func (s *importingShop) importRow(want string, age state.Time, eventType string, e state.Visitable) {
	s.Helper()
	envelope := operatortest.Envelope{Source: operators.ImportSource, ID: fmt.Sprint(len(s.rows)), Time: importDay - age}
	send := func() *operatortest.Effects { return s.noteEffects(s.rig.Tell(eventType, e, envelope)) }
	if reply := send().Replies[0]; cmp.Or(reply.Code, reply.Outcome) != want {
		s.Fatalf("%s = %+v; want %s", eventType, reply, want)
	}
	s.rows = append(s.rows, func() { send() })
}

func (s *importingShop) sendLive(eventType string, e state.Visitable) {
	s.noteEffects(s.rig.Tell(eventType, e, operatortest.Envelope{}))
}

func (s *importingShop) wantPublished(after state.Time, want ...string) {
	s.Helper()
	for ; after > state.Day; after -= state.Day { // watermarks follow each step
		s.noteEffects(s.rig.Step(state.Day))
	}
	if s.noteEffects(s.rig.Step(after)); !slices.Equal(s.published, want) {
		s.Errorf("published %v; want %v", s.published, want)
	}
	s.published = nil
}

func (s *importingShop) ask(stage, query, key string, q state.Visitable) state.Visitable {
	answer, err := s.rig.Query(stage, query, key, q)
	if err != nil {
		s.Fatal(err)
	}
	return answer
}

func (s *importingShop) wantStock(onHand, reserved int64) {
	s.Helper()
	if p := s.ask("inventory", "stock", "pot", new(inventory.StockQuestion)).(*inventory.StockAnswer).Places[0]; p.OnHand != onHand || p.Reserved != reserved {
		s.Errorf("stock = %d, %d reserved; want %d, %d", p.OnHand, p.Reserved, onHand, reserved)
	}
}

func (s *importingShop) readAda() *customer.View {
	v, _ := s.ask("customer", "customer", "email:ada", &customer.Question{Identifier: "email:ada"}).(*customer.View)
	return v
}

// repeatAfter imports all rows again, which must publish nothing.
func (s *importingShop) repeatAfter(pause state.Time) {
	s.Helper()
	s.noteEffects(s.rig.Step(pause))
	s.published = nil
	for _, send := range s.rows {
		send()
	}
	s.wantPublished(state.Second)
}

func listPots(units int64) []event.Line {
	return []event.Line{{Line: 1, SKU: "pot", Quantity: units, UnitPrice: 900 * state.One}}
}

func orderPots(number string, units int64, open ...event.OpenLine) *event.OrderImported {
	return &event.OrderImported{Order: number, Open: open,
		Placed: &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "CNY", Customer: ada, Lines: listPots(units)}}
}

func sellPots(receipt string, units int64, buyer []event.Identifier) *event.SaleCompleted {
	return &event.SaleCompleted{Receipt: receipt, Channel: "own_store", Location: "quay", Currency: "CNY", Customer: buyer, Lines: listPots(units)}
}

func countPots(units int64) *event.StockCounted {
	return &event.StockCounted{SKU: "pot", Location: "quay", Quantity: units}
}

func TestImportedOrdersGoOn(t *testing.T) {
	at := func(units int64) []event.Part { return []event.Part{{Location: "quay", Quantity: units}} }
	runImportingShop(t, func(s *importingShop) {
		const old = 90 * state.Day
		s.importRow("applied", old, "product", &event.Product{SKU: "pot", SafetyStock: 2})
		s.importRow("applied", old, "stock.imported", countPots(5))
		s.importRow("import_conflict", old, "stock.imported", countPots(6))
		s.importRow("applied", old, "order.imported", orderPots("A", 4, event.OpenLine{Reserved: at(3), Shipped: at(1)}))
		s.importRow("duplicate", old, "order.imported", orderPots("A", 4))
		s.importRow("import_conflict", old, "order.imported", orderPots("A", 9))
		s.importRow("applied", old, "order.imported", orderPots("B", 4))
		s.importRow("applied", old, "order.imported", orderPots("B", 4, event.OpenLine{Reserved: at(3), Cancelled: 1}))
		s.importRow("order_unknown", old, "order.imported", &event.OrderImported{Order: "C", Cancelled: &event.OrderCancelled{Order: "C"}})
		want := []order.Shortage{{Line: 1, SKU: "pot", Location: "quay", Pool: "store", Wanted: 3, Held: 2}}
		if got := s.ask("allocation", "import", "B", new(operators.NoQuestion)).(*order.ImportState); !slices.Equal(got.Shortages, want) {
			t.Errorf("B lacks %v; want %v", got, want)
		}
		s.sendLive("order.placed", orderPots("A", 4).Placed)
		s.wantPublished(20 * state.Day)
		s.wantStock(5, 5)

		s.sendLive("return.received", &event.ReturnReceived{Order: "A", Document: "R", Location: "quay", Lines: listPots(1)})
		s.sendLive("order.shipped", &event.OrderShipped{Order: "A"})
		s.sendLive("order.cancelled", &event.OrderCancelled{Order: "B"})
		for _, pause := range []state.Time{0, 500 * state.Day} {
			s.repeatAfter(pause)
			if s.wantStock(3, 0); s.readAda().Profile.Bought[0].Bought != 3 {
				t.Errorf("bought %+v; want 3 pots", s.readAda().Profile.Bought)
			}
		}
	})
}

func TestCancellationFindsImportedLinesBySKU(t *testing.T) {
	reserve := func(units int64) event.OpenLine {
		return event.OpenLine{Reserved: []event.Part{{Location: "quay", Quantity: units}}}
	}
	runImportingShop(t, func(s *importingShop) {
		split := orderPots("A", 2, reserve(2), reserve(1))
		split.Placed.Lines = append(split.Placed.Lines, event.Line{Line: 2, SKU: "pot", Quantity: 1, UnitPrice: state.One})
		s.importRow("applied", state.Day, "stock.imported", countPots(5))
		s.importRow("applied", state.Day, "order.imported", split)
		s.wantStock(5, 3)
		s.sendLive("order.cancelled", &event.OrderCancelled{Order: "A", Lines: listPots(3)})
		s.wantStock(5, 0)
	})
}

func TestShipmentWaitsForImportedOrder(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.sendLive("order.shipped", &event.OrderShipped{Order: "A"})
		s.importRow("applied", state.Day, "stock.imported", countPots(5))
		s.importRow("applied", state.Day, "order.imported", orderPots("A", 2, event.OpenLine{Reserved: []event.Part{{Location: "quay", Quantity: 2}}}))
		s.wantPublished(state.Second)
		s.wantStock(3, 0)
	})
}

func (s *importingShop) importAda() {
	s.importRow("applied", 900*state.Day, "consent.changed", &event.ConsentChanged{Identifiers: ada, Purpose: "marketing", Granted: true})
	for _, age := range []state.Time{800 * state.Day, 40 * state.Day, state.Second} {
		s.importRow("applied", age, "sale.imported", &event.SaleImported{Sold: sellPots("1", 9, ada)})
	}
	s.importRow("applied", 799*state.Day, "sale.imported", &event.SaleImported{Returned: &event.ReturnReceived{Document: "R", Location: "quay", Lines: listPots(2),
		Receipt: "1", ReceiptLocation: "quay", ReceiptDay: (importDay - 800*state.Day).String()[:10]}})
}

func TestImportedCustomerIsLeftAlone(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importAda()
		s.wantPublished(300 * state.Day)
		s.sendLive("consent.changed", &event.ConsentChanged{Identifiers: ada, Purpose: "marketing"})
		s.repeatAfter(state.Day)
		if p := s.readAda().Profile; p.Bought[0].Bought != 25 || p.Visits != 3 || p.Consents[0].Granted {
			t.Errorf("profile = %+v; want 25 pots, 3 visits and no consent", p)
		}
		s.sendLive("subject.erased", &event.SubjectErased{Identifiers: ada})
		if s.repeatAfter(100 * state.Day); s.readAda() != nil {
			t.Errorf("the erased customer is back: %+v", s.readAda())
		}
	})
}

func TestImportedCustomerIsWonBackOnceActive(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importAda()
		s.wantPublished(state.Hour)
		s.sendLive("product.viewed", &event.Click{Channel: "own_online", SKU: "pot", Customer: ada})
		s.repeatAfter(8 * state.Day)
		for range 200 {
			s.noteEffects(s.rig.Step(state.Day))
		}
		if len(s.published) == 0 {
			t.Error("the customer's silence has led to no action")
		}
	})
}

func TestHistoryFeedsForecast(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importRow("applied", 0, "stock.imported", countPots(5))
		for day := range state.Time(60) {
			s.importRow("applied", day*state.Day, "sale.imported", &event.SaleImported{Sold: sellPots("1", 10, nil)})
		}
		s.wantPublished(2 * state.Day)
		s.wantStock(5, 0)
		s.sendLive("sale.completed", sellPots("2", 1, nil))
		if !slices.ContainsFunc(s.noteEffects(s.rig.Step(state.Day)).Records, func(r *operators.Record) bool {
			a, ok := r.Payload.Value.(*event.StockAlert)
			return ok && a.Kind == event.AlertReplenish && a.Outlook.PerDay > 8*state.One && a.Outlook.PerDay < 11*state.One
		}) {
			t.Errorf("published %v; want to replenish for about 10 a day", s.published)
		}
	})
}

func TestLaterImportIsNoActivity(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importAda()
		s.wantPublished(3 * state.Day)
		s.importRow("applied", -2*state.Day, "sale.imported", &event.SaleImported{Sold: sellPots("2", 9, ada)})
		s.wantPublished(300 * state.Day)
	})
}

func TestPastDocumentsAreChecked(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		const old = 900 * state.Day
		reopened := orderPots("A", 2)
		reopened.Placed.Reopen = true
		giveBack := func(lines []event.Line) *event.OrderImported {
			return &event.OrderImported{Order: "A", Returned: &event.ReturnReceived{Order: "A", Document: "R", Location: "quay", Lines: lines}}
		}
		s.importRow("applied", old, "order.imported", orderPots("A", 2))
		s.importRow("import_conflict", old-state.Hour, "order.imported", reopened)
		s.importRow(order.CodeShipExceeds, old, "order.imported", &event.OrderImported{Order: "A", Shipped: &event.OrderShipped{Order: "A", Lines: listPots(9)}})
		s.importRow("applied", old, "order.imported", giveBack(listPots(1)))
		s.importRow("duplicate", old, "order.imported", giveBack([]event.Line{{Line: 1, SKU: "pot", Quantity: 1}}))
	})
}

func TestOrdersThatWaitedForImportAreLive(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importRow("applied", state.Day, "location", &event.Location{Location: "quay", Kind: "warehouse"})
		s.importRow("applied", state.Day, "stock.imported", countPots(1))
		s.sendLive("order.cancelled", &event.OrderCancelled{Order: "A"})
		s.importRow("applied", state.Day, "order.imported", orderPots("A", 1, event.OpenLine{Reserved: []event.Part{{Location: "quay", Quantity: 1}}}))
		s.wantPublished(state.Second, "allocation.released")

		waiting := orderPots("B", 5).Placed
		waiting.Backorder, waiting.Customer = true, nil
		s.sendLive("stock.ordered", &event.StockOrdered{SKU: "pot", Location: "quay", Quantity: 9, SupplierOrder: "P", Arrives: importDay + state.Day})
		s.sendLive("order.placed", waiting)
		s.importRow("applied", 0, "stock.imported", countPots(5))
		s.wantPublished(state.Second, "allocation.decided", "allocation.decided")
		s.wantStock(5, 5)
	})
}

// topicCall is a call for a topic's record that claims an import's source.
type topicCall struct{ operators.Context }

func (topicCall) Level() uint8 { return feature.Imports }
func (topicCall) Cause() operators.Cause {
	return operators.Cause{Topic: "sales", Source: operators.ImportSource}
}

func TestTopicCannotClaimImport(t *testing.T) {
	if f := (event.Fact{Source: operators.ImportSource}); f.IsImported(topicCall{}) {
		t.Error("a topic's fact counts as imported")
	}
}

func TestImportedReservationsHaveNoDeadlines(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		s.importRow("applied", state.Day, "stock.imported", countPots(5))
		s.importRow("applied", state.Day, "order.imported", orderPots("A", 3, event.OpenLine{Reserved: []event.Part{{Location: "quay", Quantity: 3}}}))
		s.sendLive("order.cancelled", &event.OrderCancelled{Order: "A", Lines: listPots(1)}) // which works the deadlines out
		s.wantPublished(5*state.Day, "allocation.released")
		if got := s.ask("allocation", "order", "A", new(order.Question)).(*orderrow.State); len(got.Deadlines)+len(got.Risks) > 0 {
			t.Errorf("A has the deadlines %v and the risks %v; want none", got.Deadlines, got.Risks)
		}
	})
}

package mapping_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

var (
	wooMapping = sync.OnceValue(func() *mapping.Decoder {
		return compile(string(must(os.ReadFile("../../docs/mappings/woocommerce.yaml"))))
	})
	retailPlan = sync.OnceValue(func() *topology.Plan { return must(retail.Plan()) })
)

func TestWooCommerceExample(t *testing.T) {
	order := string(must(os.ReadFile("../../docs/mappings/woocommerce-order.json")))
	expect(t, wooMapping(), makeRecord(order), `"customer":[{"type":"email"…"sku":"woo-18","quantity":2,"unit_price":"4.50"`)
	if got := describe(decode(wooMapping(), makeRecord(order))); strings.Contains(got, "example.org") {
		t.Errorf("the event has the address: %s", got)
	}
	expect(t, wooMapping(), makeRecord(`{"id":1042}`), `order.cancelled…"order":"1042"…"if_open":true`)
	expect(t, wooMapping(), makeRecord(strings.Replace(order, "processing", "packed", 1)), "mapping_unmatched")
}

func TestWooCommerceMappingOfAReleaseIsAccepted(t *testing.T) {
	d := compile(string(must(os.ReadFile("testdata/woocommerce-0.3.0.yaml"))))
	must(0, d.CheckNew(feature.GoingLive, nil))
	expect(t, d, makeRecord(string(must(os.ReadFile("../../docs/mappings/woocommerce-order.json")))), `order.placed…"sku":"woo-18"`)
}

// basket has the units of wooSKUs.
type basket [2]int64

var wooSKUs = [2]string{"mug", "cap"}

// webhook is an order as the shop has it at some second.
type webhook struct {
	Status string
	Goods  basket
	Second int
}

func (w webhook) wantsGoods() bool {
	return slices.Contains([]string{"on-hold", "processing", "completed"}, w.Status)
}

// countUnits says what the shop's history reserves and ships.
func countUnits(history []webhook) (reserved, shipped basket) {
	for _, w := range history {
		for i, units := range w.Goods {
			if w.Status == "completed" {
				shipped[i] = max(shipped[i], units)
			}
			reserved[i] = 0
			if w.wantsGoods() {
				reserved[i] = max(0, units-shipped[i])
			}
		}
	}
	return reserved, shipped
}

// wooShop sends webhooks through the mapping to the real operators. Each order has SKUs of its own.
type wooShop struct {
	rig         *operatortest.Rig
	isSlow      bool // messages between groups wait until all webhooks of an order have come
	orders      int
	offset      int64
	deadLetters []string
}

const wooStock = 50

func newWooShop(isSlow bool) *wooShop {
	groups := map[bool]int{false: 1, true: 3}[isSlow]
	s := &wooShop{rig: must(operatortest.NewRigOf(groups, retailPlan(), makeRecord("").Time)), isSlow: isSlow}
	s.rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.deadLetters = append(s.deadLetters, fmt.Sprint(d.Code, d.Fields))
		}
	}
	return s
}

func (s *wooShop) nameSKU(i int) string { return fmt.Sprint(wooSKUs[i], s.orders) }

// playOrder sends the webhooks of a new order, which was imported as open if imported has units.
func (s *wooShop) playOrder(imported basket, webhooks []webhook) (reserved, shipped basket) {
	s.orders++
	start := s.rig.Now() - state.Minute
	for i := range wooSKUs {
		must(s.rig.Tell("stock.counted", &event.StockCounted{SKU: s.nameSKU(i), Location: "depot", Quantity: wooStock}, operatortest.Envelope{Time: start - state.Hour}))
	}
	if units := imported[0]; units > 0 {
		placed := &event.OrderPlaced{Order: fmt.Sprint(s.orders), Channel: "own_online", Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: s.nameSKU(0), Quantity: units, UnitPrice: 5 * state.One}}}
		open := []event.OpenLine{{Reserved: []event.Part{{Location: "depot", Quantity: units}}}}
		must(s.rig.Tell("order.imported", &event.OrderImported{Order: placed.Order, Placed: placed, Open: open}, operatortest.Envelope{Source: operators.ImportSource, Time: start - state.Day}))
	}
	s.rig.Slow(s.isSlow)
	for _, w := range webhooks {
		s.sendWebhook(w, start+state.Time(w.Second)*state.Second)
	}
	for delivered := true; delivered; {
		var err error
		_, delivered, err = s.rig.Deliver(func(int) int { return 0 })
		must(0, err)
	}
	s.rig.Slow(false)
	must(s.rig.Step(state.Millisecond))
	return s.readStock()
}

func (s *wooShop) readStock() (reserved, shipped basket) {
	for i := range wooSKUs {
		stock := must(s.rig.Query("inventory", "stock", s.nameSKU(i), &inventory.StockQuestion{})).(*inventory.StockAnswer)
		reserved[i], shipped[i] = stock.Places[0].Reserved, wooStock-stock.Places[0].OnHand
	}
	return reserved, shipped
}

func (s *wooShop) sendWebhook(w webhook, at state.Time) {
	var items []string
	for i, units := range w.Goods {
		if units > 0 {
			items = append(items, fmt.Sprintf(`{"sku":%q,"quantity":%d,"total":"%d.00"}`, s.nameSKU(i), units, 5*units))
		}
	}
	r := makeRecord(fmt.Sprintf(`{"id":%d,"number":"%[1]d","status":%q,"currency":"EUR","date_modified_gmt":%q,"line_items":[%s]}`,
		s.orders, w.Status, at.Wall().UTC().Format("2006-01-02T15:04:05"), strings.Join(items, ",")))
	if w.Status == "deleted" { // only Kafka tells its time
		r = makeRecord(fmt.Sprintf(`{"id":%d}`, s.orders))
		r.Time = at
	}
	s.offset++
	r.Offset = s.offset
	for _, e := range decode(wooMapping(), r) {
		if e.Reject != nil {
			panic(describe([]operators.Event{e}))
		}
		must(s.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time}))
	}
}

// listHistories returns all histories of a length, with a second between their webhooks.
func listHistories(length int, statuses []string, baskets ...basket) (all [][]webhook) {
	if length == 0 {
		return [][]webhook{nil}
	}
	for _, before := range listHistories(length-1, statuses, baskets...) {
		for _, status := range statuses {
			for _, goods := range baskets {
				w := webhook{status, goods, length}
				if w.wantsGoods() || goods == baskets[0] { // the lines of the others are not read
					all = append(all, append(slices.Clone(before), w))
				}
			}
		}
	}
	return all
}

// listArrivals returns the webhooks in every sequence.
func listArrivals(webhooks []webhook) (all [][]webhook) {
	if len(webhooks) == 0 {
		return [][]webhook{nil}
	}
	for i, first := range webhooks {
		for _, rest := range listArrivals(slices.Delete(slices.Clone(webhooks), i, i+1)) {
			all = append(all, append([]webhook{first}, rest...))
		}
	}
	return all
}

// hasLateGoods reports whether a completion has goods that no webhook before it has had reserved, and comes after a
// later one. Nothing says where such goods have left.
func hasLateGoods(imported basket, arrivals []webhook) bool {
	latest, known, isPlaced := 0, imported, imported != basket{}
	for _, w := range arrivals {
		if w.wantsGoods() && (w.Second >= latest || !isPlaced) {
			known, isPlaced = basket{max(known[0], w.Goods[0]), max(known[1], w.Goods[1])}, true
		}
		if w.Status == "completed" && (w.Goods[0] > known[0] || w.Goods[1] > known[1]) {
			return true
		}
		latest = max(latest, w.Second)
	}
	return false
}

func TestWooCommerceFollowsEveryTransition(t *testing.T) {
	all := strings.Fields("checkout-draft pending on-hold processing completed cancelled refunded failed trash")
	few, one, more, other := []string{"processing", "completed", "cancelled"}, basket{1, 0}, basket{2, 1}, basket{0, 1}
	asSent := func(h []webhook) [][]webhook { return [][]webhook{h} }
	tests := map[string]struct {
		histories [][]webhook
		arrive    func(history []webhook) [][]webhook
	}{
		"states": {listHistories(3, all, one), asSent},
		"edits":  {slices.Concat(listHistories(4, few, one, more), listHistories(3, few, one, more, other)), asSent},
		"sent again": {listHistories(3, few, one, more), func(h []webhook) [][]webhook {
			return [][]webhook{{h[0], h[0], h[1], h[1], h[2], h[2]}, slices.Concat(h, h)}
		}},
		"out of order": {listHistories(3, few, one, more, other), listArrivals},
		"in one second": {listHistories(4, few, one), func(h []webhook) [][]webhook {
			h = slices.Clone(h)
			for i := range h {
				h[i].Second = 1
			}
			return [][]webhook{h, append(h[:4:4], webhook{"pending", one, 1})}
		}},
	}
	for _, name := range slices.Sorted(maps.Keys(tests)) {
		for _, isSlow := range []bool{false, true} {
			for _, imported := range []basket{{}, one} {
				t.Run(fmt.Sprintf("%s, slow %t, imported %d", name, isSlow, imported[0]), func(t *testing.T) {
					t.Parallel()
					s, faults := newWooShop(isSlow), 0
					for sample := range slices.Chunk(tests[name].histories, tier.Pick(t, 11, 1, 1)) {
						history := sample[0]
						wantReserved, wantShipped := countUnits(history)
						for _, arrivals := range tests[name].arrive(history) {
							s.deadLetters = nil
							reserved, shipped := s.playOrder(imported, arrivals)
							isRight := reserved == wantReserved && shipped == wantShipped && s.deadLetters == nil
							if hasLateGoods(imported, arrivals) { // no unit may be shipped or reserved in excess
								last := history[len(history)-1]
								isRight = shipped[0] <= wantShipped[0] && shipped[1] <= wantShipped[1] && reserved[0] <= last.Goods[0] && reserved[1] <= last.Goods[1] &&
									(last.wantsGoods() || reserved == basket{})
							}
							if !isRight {
								faults++
								t.Errorf("%v: reserved, shipped = %v, %v, dead letters %v; want %v, %v", arrivals, reserved, shipped, s.deadLetters, wantReserved, wantShipped)
							}
							if faults == 5 {
								return
							}
						}
					}
				})
			}
		}
	}
}

func TestWooCommerceUnpaidOrdersAreNoDeadLetters(t *testing.T) {
	webhooks := slices.Repeat([]webhook{{"checkout-draft", basket{1, 0}, 1}}, 300)
	s := newWooShop(false)
	reserved, _ := s.playOrder(basket{}, append(webhooks, webhook{"processing", basket{1, 0}, 1}))
	s.playOrder(basket{}, []webhook{{"pending", basket{1, 0}, 1}, {"failed", basket{1, 0}, 2}, {"cancelled", basket{1, 0}, 3}})
	must(s.rig.Step(8 * state.Day))
	if reserved != (basket{1, 0}) || s.deadLetters != nil {
		t.Errorf("reserved = %v, dead letters %v; want 1 mug and none", reserved, s.deadLetters)
	}
}

func TestCancelIfOpenTakesWhatIsLeftOfItsLines(t *testing.T) {
	s := newWooShop(false)
	s.playOrder(basket{}, []webhook{{"completed", basket{1, 0}, 1}, {"processing", basket{3, 1}, 2}})
	for _, document := range []string{"a", "b"} {
		cancel := &event.OrderCancelled{Order: "1", Document: document, IfOpen: true, Lines: []event.Line{{Line: 1, SKU: s.nameSKU(0), Quantity: 3}}}
		must(s.rig.Tell("order.cancelled", cancel, operatortest.Envelope{}))
	}
	if reserved, shipped := s.readStock(); reserved != (basket{0, 1}) || shipped != (basket{1, 0}) || s.deadLetters != nil {
		t.Errorf("reserved, shipped = %v, %v, dead letters %v; want a cap, a mug and none", reserved, shipped, s.deadLetters)
	}
}

func TestWooCommerceCompletionWithoutStock(t *testing.T) {
	s := newWooShop(false)
	_, shipped := s.playOrder(basket{}, []webhook{{"completed", basket{wooStock + 1, 1}, 1}, {"completed", basket{wooStock + 1, 1}, 2}})
	if shipped[1] != 1 || s.deadLetters != nil {
		t.Errorf("shipped = %v, dead letters %v; want the cap and none", shipped, s.deadLetters)
	}
}

// sendEvent sends an event of another system than the shop, some seconds ago.
func (s *wooShop) sendEvent(name string, e state.Visitable, secondsAgo state.Time) {
	must(s.rig.Tell(name, e, operatortest.Envelope{Source: "wms", Time: s.rig.Now() - secondsAgo*state.Second}))
}

func (s *wooShop) makeLine(i int, units int64) event.Line {
	return event.Line{Line: int64(i + 1), SKU: s.nameSKU(i), Quantity: units, UnitPrice: 5 * state.One}
}

func (s *wooShop) expectStock(t *testing.T, wantReserved, wantShipped basket) {
	t.Helper()
	if reserved, shipped := s.readStock(); reserved != wantReserved || shipped != wantShipped || s.deadLetters != nil {
		t.Errorf("reserved, shipped = %v, %v, dead letters %v; want %v, %v and none", reserved, shipped, s.deadLetters, wantReserved, wantShipped)
	}
}

func TestWooCommerceKeepsAShortPickCancelled(t *testing.T) {
	for _, warehouseShips := range []bool{true, false} {
		s, both := newWooShop(false), basket{1, 1}
		s.playOrder(basket{}, []webhook{{"pending", both, 1}, {"processing", both, 2}})
		s.sendEvent("order.cancelled", &event.OrderCancelled{Order: "1", Lines: []event.Line{s.makeLine(1, 1)}}, 30)
		if warehouseShips {
			s.sendEvent("order.shipped", &event.OrderShipped{Order: "1", Location: "depot"}, 20)
		}
		s.sendWebhook(webhook{Status: "completed", Goods: both}, s.rig.Now()-10*state.Second)
		s.sendWebhook(webhook{Status: "completed", Goods: both}, s.rig.Now()-5*state.Second)
		s.expectStock(t, basket{}, basket{1, 0})
	}
}

func TestWooCommerceKeepsAnImportedLineCancelled(t *testing.T) {
	s := newWooShop(false)
	s.playOrder(basket{}, nil)
	lines := []event.Line{s.makeLine(0, 1), s.makeLine(1, 1)}
	for i, e := range []*event.OrderImported{
		{Order: "1", Placed: &event.OrderPlaced{Order: "1", Channel: "own_online", Currency: "EUR", Lines: lines}},
		{Order: "1", Cancelled: &event.OrderCancelled{Order: "1", Lines: lines[1:]}},
		{Order: "1", Shipped: &event.OrderShipped{Order: "1", Location: "depot", Lines: lines[:1]}},
	} {
		must(s.rig.Tell("order.imported", e, operatortest.Envelope{Source: operators.ImportSource, Time: s.rig.Now() - state.Day + state.Time(i)*state.Hour}))
	}
	s.sendWebhook(webhook{Status: "completed", Goods: basket{1, 1}}, s.rig.Now())
	s.expectStock(t, basket{}, basket{})
}

func TestExplicitReopenOrdersTheRestAgain(t *testing.T) {
	s := newWooShop(false)
	s.playOrder(basket{}, nil)
	placed := event.OrderPlaced{Order: "1", Channel: "own_online", Currency: "EUR", Lines: []event.Line{s.makeLine(0, 1), s.makeLine(1, 1)}}
	s.sendEvent("order.placed", new(placed), 40)
	s.sendEvent("order.shipped", &event.OrderShipped{Order: "1", Lines: placed.Lines[:1]}, 30)
	s.sendEvent("order.cancelled", &event.OrderCancelled{Order: "1"}, 20)
	placed.Reopen = true
	s.sendEvent("order.placed", &placed, 10)
	s.expectStock(t, basket{0, 1}, basket{1, 0})
}

func TestWooCommerceDeletionCountsAtKafkasTime(t *testing.T) {
	one := basket{1, 0}
	for name, c := range map[string]struct {
		webhooks []webhook
		want     basket
	}{
		"deleted":             {[]webhook{{"deleted", one, 2}}, basket{}},
		"restored":            {[]webhook{{"deleted", one, 2}, {"processing", one, 3}}, one},
		"overtaken":           {[]webhook{{"processing", one, 3}, {"deleted", one, 2}}, one},
		"written late":        {[]webhook{{"deleted", one, 30}, {"processing", one, 3}}, basket{}},
		"saved again by hand": {[]webhook{{"deleted", one, 30}, {"processing", one, 3}, {"processing", one, 40}}, one},
	} {
		t.Run(name, func(t *testing.T) {
			s := newWooShop(false)
			s.playOrder(basket{}, append([]webhook{{"processing", one, 1}}, c.webhooks...))
			s.expectStock(t, c.want, basket{})
		})
	}
}

func TestWooCommerceCompletesADownloadTwice(t *testing.T) {
	s := newWooShop(false)
	s.sendEvent("product", &event.Product{SKU: "mug1", WithoutStock: true}, 3600)
	s.orders = 1
	for _, ago := range []state.Time{20, 10} {
		s.sendWebhook(webhook{Status: "completed", Goods: basket{1, 0}}, s.rig.Now()-ago*state.Second)
	}
	if s.deadLetters != nil {
		t.Errorf("dead letters %v; want none", s.deadLetters)
	}
}

func TestCumulativeShipmentRefusesWhatWasNotOrdered(t *testing.T) {
	for want, stranger := range map[string]event.Line{"line_unknown": {Line: 3, SKU: "hat", Quantity: 1}, event.CodeDecimals: {Line: 2, SKU: "cap1", Quantity: 10, Decimals: 1}} {
		s := newWooShop(false)
		s.playOrder(basket{}, []webhook{{"processing", basket{1, 1}, 1}})
		s.sendEvent("order.shipped", &event.OrderShipped{Order: "1", Location: "depot", Cumulative: true, Lines: []event.Line{s.makeLine(0, 1), stranger}}, 1)
		if _, shipped := s.readStock(); shipped != (basket{}) || !strings.Contains(fmt.Sprint(s.deadLetters), want) {
			t.Errorf("shipped = %v, dead letters %v; want nothing and %s", shipped, s.deadLetters, want)
		}
	}
}

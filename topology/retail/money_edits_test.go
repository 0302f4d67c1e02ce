package retail_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// wantNet compares the net amount of the totals, the reports, attribution and the buyer's history.
func (s *moneyShop) wantNet(after string, want state.Decimal) {
	s.t.Helper()
	sums := s.wantSums(after, moneySums{"credit of sales": want, "spent": want})
	totals, reports := sums["sold"]-sums["returned"], sums[event.StatisticSales]-sums[event.StatisticReturns]
	if totals != want || reports != want {
		s.t.Errorf("%s: net sales = %s in the totals and %s in the reports; want %s", after, totals, reports, want)
	}
}

func TestReturnedUnitsKeepTheirDiscountShare(t *testing.T) {
	const returned = "buy bag@44 promo@-5; return bag; "
	for _, c := range []struct {
		steps, refunds string
		net            state.Decimal
	}{
		{returned + "edit bag*2@44 promo@-5; cancel", "39.00", 0},
		{returned + "edit bag*2@44 promo@-5; ship", "39.00", 44},
		{returned + "edit bag*2@44 promo@-5; ship; return bag", "39.00 44.00", 0},
		{returned + "edit bag@44 promo@-5 coat@100; cancel", "39.00", 0},
		{returned + "edit bag*3@44 promo@-5; ship bag; return bag; cancel", "39.00 44.00", 0},
		{"buy bag@44; return bag; edit bag*2@44 promo@-5; ship", "44.00", 39},
		{"buy bag@44; return bag; edit bag*2@44 promo@-5; cancel", "44.00", 0},
		{"buy bag@44; return bag; edit bag@44 promo@-5", "44.00", 0},
		{"place bag*2@44 promo@-5; ship bag; return bag; edit bag@44 promo@-5", "41.50", 0},
		{"place bag*2@44 promo@-5; ship bag; return bag; cancel bag@43", "41.50", 0},
		{"buy bag*2@44; return bag; edit bag*2@44 promo@-5; return bag", "44.00 39.00", 0},
	} {
		s := openMoneyShop(t, feature.Newest, 1, true)
		s.wantRefunds(c.steps, c.refunds)
		s.wantNet(c.steps, c.net*state.One)
	}
}

func TestUndoneOrderLeavesNoSalesInAnyBrand(t *testing.T) {
	const half = "place bag@100 coat@100 promo@-100; ship bag; "
	for steps, refunds := range map[string]string{
		half + "return bag promo@-100; cancel":                          "0.00",
		half + "return bag promo@-100; ship; return coat":               "0.00 100.00",
		half + "return bag promo@-100; edit bag@100 promo@-100":         "0.00",
		half + "return promo@-100; cancel; return bag":                  "-100.00 100.00",
		half + "edit bag@100 coat*3@100 promo@-100; cancel; return bag": "75.00",
		"buy bag@44; edit bag@44 promo@-4; return bag; edit bag@44":     "40.00",
	} {
		s := openMoneyShop(t, feature.Newest, 1, true)
		s.wantRefunds(steps, refunds)
		s.wantNet(steps, 0)
		sums := s.readSums()
		for _, brand := range []string{"", "bag", "coat"} {
			if sold, returned := sums["sales of "+brand], sums["returns of "+brand]; sold != returned {
				t.Errorf("%s: brand %q has sold %s and refunded %s", steps, brand, sold, returned)
			}
		}
	}
}

func TestDiscountThatIsReversedTwiceIsNotCancelled(t *testing.T) {
	const steps = "buy bag@100 coat@100 promo@-100; return bag@50 promo@-50; return promo@-50"
	s := tellSteps(t, true, steps)
	s.wantSums(steps, moneySums{"sold": 100 * state.One, "sales": 100 * state.One, "cancelled": 0})
}

func TestImportKeepsAReversedDiscount(t *testing.T) {
	lines := pricePots(100, -100)
	lines[0].Quantity = 2
	pot := event.Line{Line: 1, SKU: "pot", Quantity: 1}
	placed := &event.OrderPlaced{Order: "P", Channel: "own_store", Currency: "CNY", Lines: lines}
	returned := &event.ReturnReceived{Order: "P", Document: "R", Location: "S1", Lines: []event.Line{pot, lines[1]}}
	importWith := func(last event.OrderImported) *moneyShop {
		s, envelope := openMoneyShop(t, feature.Newest, 1, true), operatortest.Envelope{Source: operators.ImportSource}
		for _, row := range []event.OrderImported{{Placed: placed}, {Returned: returned}, last} {
			row.Order = "P"
			if _, err := s.Rig.Tell("order.imported", &row, envelope); err != nil {
				t.Fatal(err)
			}
			s.tellDirective("clock +1s")
		}
		return s
	}
	s := importWith(event.OrderImported{Cancelled: &event.OrderCancelled{Order: "P", Lines: []event.Line{pot}}})
	s.wantSums("a cancelled unit", moneySums{"sales": 0, "returns": 0, "cancelled": 100 * state.One})

	one := []event.Part{{Location: "S1", Quantity: 1}}
	s = importWith(event.OrderImported{Placed: placed, Open: []event.OpenLine{{Shipped: one, Reserved: one}, {Shipped: one}}})
	s.tellStep("ship")
	s.wantSums("an open unit", moneySums{"sales": 100 * state.One, "returns": 0})
}

func TestUndoingAnEditedOrderLeavesNoSales(t *testing.T) {
	type line struct {
		sku, price                             string
		quantity, cancelled, shipped, returned int
	}
	for seed := range uint64(150) {
		random, s := rand.New(rand.NewPCG(seed, 0)), openMoneyShop(t, feature.Newest, 1, true)
		lines := []*line{{sku: "bag", price: "44.01", quantity: 2}, {sku: "coat", price: "19.99", quantity: 2}}
		discounts := []string{"", " promo@-5", " bag@-7"}[seed%3]
		var steps []string
		tell := func(step string) {
			steps = append(steps, step)
			s.tellStep(step)
		}
		tellVersion := func(step string) {
			for _, l := range lines {
				step += fmt.Sprintf(" %s*%d@%s", l.sku, l.quantity, l.price)
			}
			tell(step + discounts)
		}
		tellVersion("place")
		tell("ship 1:bag")
		lines[0].shipped++
		for range 10 {
			at := random.IntN(len(lines))
			l := lines[at]
			isOpen, unit := l.quantity > l.cancelled+l.shipped, fmt.Sprintf(" %d:%s", at+1, l.sku)
			switch choice := random.IntN(8); {
			case choice == 0:
				l.quantity++
				tellVersion("amend")
			case choice == 1 && l.quantity > max(1, l.shipped):
				l.quantity, l.cancelled = l.quantity-1, max(0, l.cancelled-1)
				tellVersion("amend")
			case choice == 2 && !strings.Contains(discounts, "coat"):
				discounts += " coat@-3"
				tellVersion("amend")
			case choice == 3 && isOpen:
				l.cancelled++
				tell("cancel" + unit)
			case choice <= 5 && isOpen:
				l.shipped++
				tell("ship" + unit)
			case l.shipped > l.returned:
				l.returned++
				tell("return" + unit)
			}
		}
		for at, l := range lines {
			if open := l.quantity - l.cancelled - l.shipped; open > 0 {
				tell(fmt.Sprintf("cancel %d:%s*%d", at+1, l.sku, open))
			}
			if l.shipped > l.returned {
				tell(fmt.Sprintf("return %d:%s*%d", at+1, l.sku, l.shipped-l.returned))
			}
		}
		s.wantNet(strings.Join(steps, "; "), 0)
	}
}

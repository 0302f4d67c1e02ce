package retail_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// countedBasket is a purchase as a bookkeeper counts it from the manual. It shares no code with the product.
type countedBasket struct {
	rand  *rand.Rand
	goods []*countedGoods
	promo float64 // the discount on all goods

	paid, refunded float64
	due, taken     float64 // of the discounts: the shares of what has come back, and what returns have taken
}

type countedGoods struct {
	sku          string
	units, left  int
	price, share float64 // of all its units
}

func toDecimal(amount float64) state.Decimal {
	return state.Decimal(math.Round(amount * float64(state.One)))
}

func (b *countedBasket) drawAmount(most float64) float64 {
	return float64(1+b.rand.IntN(int(most*100))) / 100
}

func (b *countedBasket) drawPurchase() (step string) {
	skus := []string{"coat", "bag", "tea", "set"}
	b.rand.Shuffle(len(skus), func(i, j int) { skus[i], skus[j] = skus[j], skus[i] })
	skus = skus[:1+b.rand.IntN(len(skus))]
	if b.rand.IntN(2) == 0 {
		skus = append(skus, "fee")
	}
	step = "buy"
	for _, sku := range skus {
		price, units, scale := 1+b.drawAmount(200), 1+b.rand.IntN(5), 1.0
		if sku == "tea" {
			units, scale = 100+b.rand.IntN(3000), 1000
		}
		g := &countedGoods{sku: sku, units: units, left: units, price: price * float64(units) / scale}
		step += fmt.Sprintf(" %s*%d@%.2f", sku, units, price)
		if b.rand.IntN(3) == 0 {
			g.share = b.drawAmount(g.price / 2)
			step += fmt.Sprintf(" %s@-%.2f", sku, g.share)
		}
		b.goods = append(b.goods, g)
		b.paid += g.price - g.share
	}
	if b.rand.IntN(5) > 0 {
		b.promo = b.drawAmount(b.paid)
		step += fmt.Sprintf(" promo@-%.2f", b.promo)
	}
	for _, g := range b.goods {
		g.share += b.promo * (g.price - g.share) / b.paid
	}
	b.paid -= b.promo
	return step
}

// drawReturn takes some of the goods that are left, and may name the promotion, once.
func (b *countedBasket) drawReturn() (step string) {
	var shares float64
	for _, g := range b.goods {
		if b.rand.IntN(2) == 0 {
			continue
		}
		units := min(g.left, 1+b.rand.IntN(g.units))
		part := float64(units) / float64(g.units)
		g.left -= units
		b.refunded += g.price * part
		shares += g.share * part
		if g.sku == "set" && b.rand.IntN(2) == 0 && units == g.units {
			step += fmt.Sprintf(" cup*%d pot*%d", 2*units, units)
		} else {
			step += fmt.Sprintf(" %s*%d", g.sku, units)
		}
	}
	b.goods = slices.DeleteFunc(b.goods, func(g *countedGoods) bool { return g.left == 0 })
	b.due += shares
	taken := max(b.taken, b.due)
	if b.promo > shares && b.rand.IntN(6) == 0 {
		step += fmt.Sprintf(" promo@-%.2f", b.promo)
		taken, b.promo = max(taken, b.promo), 0
	}
	b.refunded -= taken - b.taken
	b.taken = taken
	if step == "" {
		return b.drawReturn()
	}
	lines := strings.Fields(step) // a return lists and numbers them in its own way
	b.rand.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
	return "return " + strings.Join(lines, " ")
}

func TestOrdersAndReceiptsCountTheSameMoney(t *testing.T) {
	for seed := range uint64(150) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			groups := 1 + 2*int(seed%2)
			order, receipt := openMoneyShop(t, feature.Newest, groups, true), openMoneyShop(t, feature.Newest, groups, false)
			b := &countedBasket{rand: rand.New(rand.NewPCG(seed, 0))}
			tellBoth := func(step string) {
				t.Log(step)
				order.tellStep(step)
				receipt.tellStep(step)
				want := expectSums(toDecimal(b.paid), toDecimal(b.refunded))
				for _, g := range b.goods {
					want[event.StatisticSales+" of "+g.sku] = toDecimal(g.price - g.share)
				}
				order.wantSums(step, want)
				ofReceipt := receipt.wantSums(step, want)
				delete(ofReceipt, "credit of staff:G1") // an order of which only a fee is left has no fulfiller
				order.wantSums(step+", against the receipt", ofReceipt)
			}
			tellBoth(b.drawPurchase())
			for len(b.goods) > 0 && !t.Failed() {
				tellBoth(b.drawReturn())
			}
			for _, s := range []*moneyShop{order, receipt} {
				for _, sku := range []string{"coat", "bag", "tea", "cup", "pot"} {
					s.wantOnHand(sku, "S1", 100_000)
				}
				if got := s.readSums(); got["returned"] != got["sold"] || got["credit of sales"] != 0 {
					t.Errorf("all has come back (order: %t): %v; want exactly what was paid", s.isOrder, got)
				}
			}
		})
	}
}

package retail_test

import (
	"fmt"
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
	promo state.Decimal // the discount on all goods

	paid, refunded state.Decimal
	due, taken     state.Decimal // of the discounts: the shares of what has come back, and what returns have taken
}

// countedGoods is a sold line. A set is sold as the lines of its cups and its pot.
type countedGoods struct {
	sku         string
	units, left int64
	parts       []*countedPart
}

type countedPart struct {
	price, paid state.Decimal // of all its units
}

const fen = state.One / 100

// prorate rounds a part of an amount down to a cent, unless the part is the whole.
func prorate[N ~int64](amount state.Decimal, part, whole N) state.Decimal {
	if part == whole {
		return amount
	}
	return amount * state.Decimal(part) / state.Decimal(whole) / fen * fen
}

func sumCounted(parts []*countedPart) (sum state.Decimal) {
	for _, p := range parts {
		sum += p.paid
	}
	return sum
}

func deductDiscount(discount state.Decimal, parts []*countedPart) {
	whole, before := sumCounted(parts), state.Decimal(0)
	for _, p := range parts {
		after := before + p.paid
		p.paid -= prorate(discount, after, whole) - prorate(discount, before, whole)
		before = after
	}
}

// priceFirst returns the price of the first units of the goods, and what was paid for them.
func (g *countedGoods) priceFirst(units int64) (price, paid state.Decimal) {
	for _, p := range g.parts {
		own := p.price * state.Decimal(units) / state.Decimal(g.units)
		price += own
		if p.paid == p.price {
			paid += own
		} else {
			paid += prorate(p.paid, units, g.units)
		}
	}
	return price, paid
}

func (b *countedBasket) drawAmount(most state.Decimal) state.Decimal {
	return fen * state.Decimal(1+b.rand.Int64N(int64(most/fen)))
}

func (b *countedBasket) drawPurchase() (step string) {
	skus := []string{"coat", "bag", "tea", "set"}
	b.rand.Shuffle(len(skus), func(i, j int) { skus[i], skus[j] = skus[j], skus[i] })
	skus = skus[:1+b.rand.IntN(len(skus))]
	if b.rand.IntN(2) == 0 {
		skus = append(skus, "fee")
	}
	step = "buy"
	var all []*countedPart
	for _, sku := range skus {
		price, units, scale := state.One+b.drawAmount(200*state.One), 1+b.rand.Int64N(5), state.Decimal(1)
		if sku == "tea" {
			units, scale = 100+b.rand.Int64N(3000), 1000
		}
		g, prices := &countedGoods{sku: sku, units: units, left: units}, []state.Decimal{price}
		if sku == "set" { // two cups, and a pot that takes the odd cents
			cups := 2 * prorate(price, int64(1), 3)
			prices = []state.Decimal{cups, price - cups}
		}
		for _, one := range prices {
			amount := one * state.Decimal(units) / scale
			g.parts = append(g.parts, &countedPart{price: amount, paid: amount})
		}
		step += fmt.Sprintf(" %s*%d@%s", sku, units, price)
		if b.rand.IntN(3) == 0 {
			own := b.drawAmount(sumCounted(g.parts) / 2)
			deductDiscount(own, g.parts)
			step += fmt.Sprintf(" %s@-%s", sku, own)
		}
		b.goods, all = append(b.goods, g), append(all, g.parts...)
	}
	if b.rand.IntN(5) > 0 {
		b.promo = b.drawAmount(sumCounted(all))
		deductDiscount(b.promo, all)
		step += fmt.Sprintf(" promo@-%s", b.promo)
	}
	b.paid = sumCounted(all)
	return step
}

// drawReturn takes some of the goods that are left, and may name the promotion, once.
func (b *countedBasket) drawReturn() (step string) {
	var shares state.Decimal
	for _, g := range b.goods {
		if b.rand.IntN(2) == 0 {
			continue
		}
		units := min(g.left, 1+b.rand.Int64N(g.units))
		priceBefore, paidBefore := g.priceFirst(g.units - g.left)
		g.left -= units
		price, paid := g.priceFirst(g.units - g.left)
		b.refunded += price - priceBefore
		shares += price - priceBefore - (paid - paidBefore)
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
		step += fmt.Sprintf(" promo@-%s", b.promo)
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
				want := expectSums(b.paid, b.refunded)
				for _, g := range b.goods {
					want[event.StatisticSales+" of "+g.sku] = sumCounted(g.parts)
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

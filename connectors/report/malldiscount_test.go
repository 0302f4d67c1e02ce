package report

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// addMallDiscounts gives most purchases discounts, and undoes some in one or two steps.
func addMallDiscounts(seed uint64, plain []*mallAct) (acts []*mallAct) {
	random := rand.New(rand.NewPCG(seed, 1))
	for _, a := range plain {
		switch a.kind {
		case "order.placed":
			a.giveDiscounts(random)
			acts = append(acts, a)
		case "sale.completed":
			a.giveDiscounts(random)
			acts = append(acts, a)
			if random.IntN(2) == 0 {
				acts = append(acts, planMallRefunds(random, "return.received", a, a)...)
			}
		case "order.cancelled":
			acts = append(acts, planMallRefunds(random, []string{a.kind, "return.received"}[random.IntN(2)], a.order, a)...)
		default:
			acts = append(acts, a)
		}
	}
	return acts
}

// giveDiscounts works out the shares as money.md says. Only a purchase of one brand gets the discount of an SKU.
func (a *mallAct) giveDiscounts(random *rand.Rand) {
	if first := a.lines[0]; len(a.lines) == 1 && random.IntN(3) > 0 {
		off := 1 + random.IntN(first.price-1)
		a.discounts = append(a.discounts, mallLine{sku: first.sku, units: 1, price: -off})
		a.lines[0].share = float64(off) / float64(first.units)
		other := map[bool]string{true: "-1", false: "-0"}[strings.HasSuffix(first.sku, "0")]
		a.lines = append(a.lines, mallLine{brand: first.brand, sku: first.brand + other, units: 2, price: 20})
	}
	if random.IntN(4) == 0 {
		return
	}
	var whole int
	for _, l := range a.lines {
		whole += l.countCents()
	}
	off := 1 + random.IntN(whole*8/1000)
	a.discounts = append(a.discounts, mallLine{sku: "voucher", units: 1, price: -off})
	var before int
	for i, l := range a.lines {
		after := before + l.countCents()
		cents := 100*off*after/whole - 100*off*before/whole
		a.lines[i].share += float64(cents) / 100 / float64(l.units)
		before = after
	}
}

func (l mallLine) countCents() int { return int(math.Round(100 * l.sumPaid())) }

// splitOff divides a line into its first units and the rest. The first units cost whole cents, rounded down.
func (l mallLine) splitOff(units int) (first, rest mallLine) {
	withCents := func(units, cents int) mallLine {
		part := l
		part.units, part.share = units, float64(l.price)-float64(cents)/100/float64(max(1, units))
		return part
	}
	cents := l.countCents() * units / l.units
	return withCents(units, cents), withCents(l.units-units, l.countCents()-cents)
}

// planMallRefunds undoes one unit of a purchase, or all of it, or first one and then the other.
func planMallRefunds(random *rand.Rand, kind string, purchase, after *mallAct) (acts []*mallAct) {
	add := func(lines []mallLine, isPartial bool) {
		at := after.arrives + state.Time(1+len(acts))*state.Minute
		a := &mallAct{kind: kind, person: purchase.person, side: purchase.side, arrives: at, at: at, id: fmt.Sprint(after.id, "-", len(acts)),
			place: "web", currency: purchase.currency, lines: lines, order: purchase, isPartial: isPartial, isSentTwice: after.isSentTwice}
		if kind == "return.received" {
			a.place = "jiaxing"
		}
		acts = append(acts, a)
	}
	rest, steps := slices.Clone(purchase.lines), random.IntN(3)
	if steps > 0 {
		var one mallLine
		if kind == "return.received" {
			one, rest[0] = rest[0].splitOff(1)
		} else { // a cancellation takes the last unit
			rest[0], one = rest[0].splitOff(rest[0].units - 1)
		}
		add([]mallLine{one}, true)
	}
	rest = slices.DeleteFunc(rest, func(l mallLine) bool { return l.units == 0 })
	if steps < 2 && len(rest) > 0 {
		add(rest, false)
	}
	return acts
}

// formatMallRefund states no prices.
func formatMallRefund(lines []mallLine) string {
	var texts []string
	for i, l := range lines {
		texts = append(texts, fmt.Sprintf(`{"line":%d,"sku":%q,"quantity":%d}`, i+1, l.sku, l.units))
	}
	return `"lines":[` + strings.Join(texts, ",") + "]"
}

// prepareReturn ships the goods of an order that are to come back, and returns the fields that name the purchase.
func (m *mall) prepareReturn(a *mallAct) string {
	fields, sold := fmt.Sprintf(`"document":%q,"location":%q,`, a.id, a.place), a.order
	if sold.kind == "sale.completed" {
		day := formatUTC(sold.at + state.Time(8*countIf(sold.place == "bund"))*state.Hour)
		return fields + fmt.Sprintf(`"receipt":%q,"receipt_location":%q,"receipt_day":%q,`, sold.id, sold.place, day)
	}
	m.sendIn(operatortest.Envelope{ID: a.id + "-parcel", Time: a.at}, "order.shipped",
		fmt.Sprintf(`"order":%q,"document":"parcel-%s","location":"depot",%s`, sold.id, a.id, formatMallRefund(a.lines)))
	return fields + fmt.Sprintf(`"order":%q,`, sold.id)
}

func TestBrandsGetWhatWasPaid(t *testing.T) {
	line := func(sku string, price int) mallLine { return mallLine{sku: sku, units: 1, price: price} }
	coat, bag, voucher := line("Alder-0", 100), line("Birch-0", 100), line("voucher", -30)
	type step struct{ kind, fields, net string }
	buyer := fmt.Sprintf(`"customer":[%s],"currency":"CNY",`, nameInMall(0, 0))
	place := func(net string, lines ...mallLine) step {
		return step{"order.placed", buyer + `"order":"o","channel":"own_online","location":"web",` + formatMallLines(lines), net}
	}
	sell := func(net string, lines ...mallLine) step {
		return step{"sale.completed", buyer + `"receipt":"r","channel":"own_store","location":"jiaxing",` + formatMallLines(lines), net}
	}
	giveBack := func(document, net, lines string) step {
		return step{"return.received", fmt.Sprintf(`"document":%q,"location":"jiaxing","receipt":"r","receipt_location":"jiaxing","receipt_day":"2024-10-16",%s`, document, lines), net}
	}
	unpriced := func(lines ...mallLine) string { return formatMallRefund(lines) }
	priced := func(lines ...mallLine) string { return formatMallLines(lines) }
	cancel := func(net, lines string) step {
		return step{"order.cancelled", `"order":"o","document":"some",` + lines, net}
	}
	cancelAll := step{"order.cancelled", `"order":"o","document":"all"`, ""}
	link := step{"identity.linked", fmt.Sprintf(`"identifiers":[%s,%s],"rule":"login","authenticated":true`, nameInMall(0, 0), nameInMall(0, 1)), "Alder 85, Birch 85"}
	long := slices.Concat(slices.Repeat([]mallLine{line("Alder-0", 1)}, 300), slices.Repeat([]mallLine{line("Birch-0", 1)}, 100), []mallLine{line("voucher", -40)})
	var huge []mallLine
	for i := range 500 { // each price needs a line
		huge = append(huge, line("Alder-0", i))
	}
	huge = append(huge, bag, line("voucher", -12_485))

	for name, steps := range map[string][]step{
		"a voucher":      {sell("Alder 70", coat, voucher), giveBack("1", "", unpriced(coat))},
		"a long receipt": {sell("Alder 270, Birch 90", long...), giveBack("1", "Alder 270, Birch 89.1", unpriced(bag))},
		"a receipt that is too long to keep its SKUs apart": {sell("Alder 112275, Birch 90", huge...), giveBack("1", "Alder 112275", unpriced(bag))},
		"a long order":       {place("Alder 270, Birch 90", long...), cancelAll},
		"a merge in between": {place("Alder 85, Birch 85", coat, voucher, bag), link, cancel("Birch 85", unpriced(coat)), cancelAll},
		"failed goods":       {place("Alder 90, Birch 90", coat, bag, line("Cedar-wish", 100), voucher), cancelAll},
		"edits": {place("Alder 100", coat), place("Alder 70", coat, voucher), place("Alder 85, Birch 85", coat, voucher, bag),
			place("Birch 70", bag, voucher), place("Birch 20", line("Birch-0", 50), voucher), cancelAll},
		"a cancellation that names the discount": {place("Alder 85, Birch 85", coat, bag, voucher), cancel("Birch 100", priced(coat, voucher)), cancelAll},
		"a return that names the discount": {sell("Alder 85, Birch 85", coat, bag, voucher), giveBack("1", "Birch 100", priced(coat, voucher)),
			giveBack("2", "", unpriced(bag))},
		"the discount of an SKU among two brands": {sell("Alder 70, Birch 100", coat, line("Alder-0", -30), bag), giveBack("1", "Alder 70", unpriced(bag)),
			giveBack("2", "", unpriced(coat))},
		"the discount of an SKU in an order": {place("Alder 70, Birch 100", coat, line("Alder-0", -30), bag),
			cancel("Birch 100", unpriced(coat)), cancelAll},
		"the discount of unbranded goods": {{"stock.counted", `"sku":"hat","location":"depot","quantity":5`, ""},
			place(" 70, Birch 100", line("hat", 100), line("hat", -30), bag),
			cancel("Birch 100", unpriced(line("hat", 0))), cancelAll},
		"a cancellation at the amount paid": {place("Alder 85, Birch 85", coat, bag, voucher),
			cancel("Birch 85", priced(line("Alder-0", 85))), cancelAll},
		"whole cents": {sell("Alder 91.9, Birch 248.1", coat, line("Birch-0", 270), voucher),
			giveBack("1", "Birch 248.1", unpriced(coat))},
		"a void":                           {sell("Alder -70, Birch -100", line("Alder-0", -100), line("Alder-0", 30), line("Birch-0", -100))},
		"a lower price without a discount": {sell("Alder 100, Birch 100", coat, bag), giveBack("1", "Alder 40, Birch 100", priced(line("Alder-0", 60)))},
		"a charge for restocking":          {sell("Alder 100, Birch 100", coat, bag), giveBack("1", " 5, Birch 100", priced(coat, line("restock", -5)))},
		"a refund on a later receipt":      {sell("Alder -70", mallLine{sku: "Alder-0", units: -1, price: 100}, mallLine{sku: "voucher", units: -1, price: -30})},
	} {
		t.Run(name, func(t *testing.T) {
			inOneGroupAndFour(t, func(t *testing.T, groups int) {
				m := openCountingMall(t, groups)
				for i, s := range steps {
					m.stepTo(m.Now() + state.Minute)
					m.sendIn(operatortest.Envelope{ID: fmt.Sprint("step", i), Time: m.Now()}, s.kind, s.fields)
					m.stepTo(m.Now() + state.Minute)
					if got := m.formatNetSales(); got != s.net {
						t.Fatalf("net sales after step %d, %s = %q; want %q", i+1, s.kind, got, s.net)
					}
				}
			})
		})
	}
}

func TestLaterPurchasesDeleteExpiredShares(t *testing.T) {
	m := openMall(t, 1)
	for i, wait := range []state.Time{0, state.Day, event.BuyerRetention - state.Hour, 2 * event.BuyerRetention} {
		m.stepTo(m.Now() + wait)
		m.send("sale.completed", `"customer":[%s],"currency":"CNY","receipt":"sale-of-step-%d","channel":"own_store","location":"jiaxing",%s`, nameInMall(0, 0), i,
			formatMallLines([]mallLine{{sku: "Alder-0", units: 1, price: 100}}))
		kept := 0
		check(t, m.Stored(func(row state.StoredRow) {
			if row.Cell.Stage == m.plan.Stage(stageOfHomes).ID && strings.Contains(row.Row, "sale-of-step-") {
				kept++
			}
		}))
		if want := []int{1, 2, 2, 1}[i]; kept != want {
			t.Errorf("purchases kept after sale %d = %d; want %d", i+1, kept, want)
		}
	}
}

// formatNetSales lists the brands whose net sales are not 0.
func (m *mall) formatNetSales() string {
	const netSales = 7 // after brand, currency and five figures
	nets := map[string]string{}
	for _, cells := range m.ask(Question{Measure: "segment-sales", By: []string{"brand", "currency"}}).Rows {
		var net float64
		_, err := fmt.Sscan(fmt.Sprint(cells[netSales]), &net)
		check(m.t, err)
		if net != 0 {
			nets[cells[0].(string)] = fmt.Sprint(cells[0], " ", net)
		}
	}
	return strings.Join(slices.Sorted(maps.Values(nets)), ", ")
}

package order_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// openCupShop has a set of a cup and a pot, which get a quarter and three quarters of its price, and a trio of cups.
func openCupShop(t *testing.T, level uint64) tillRig {
	s := newTill(t, level, 1)
	for i, sku := range []string{"cup", "pot"} {
		s.sendSteps(worthStep{"product", &event.Product{SKU: sku, Price: state.Decimal(10+20*i) * state.One,
			Currency: "IDR"}},
			worthStep{"stock.counted", &event.StockCounted{SKU: sku, Location: "depot", Quantity: 100_000}})
	}
	s.sendSteps(worthStep{"product", &event.Product{SKU: "gift", WithoutStock: true}},
		worthStep{"product", &event.Product{SKU: "trio", Parts: []event.BundlePart{{SKU: "cup", Quantity: 3}}}},
		worthStep{"product", &event.Product{SKU: "set",
			Parts: []event.BundlePart{{SKU: "cup", Quantity: 1}, {SKU: "pot", Quantity: 1}}}})
	return s
}

// parseLines reads lines such as "2 cup 3@10": number, SKU, quantity and price.
func parseLines(t *testing.T, text string) (lines []event.Line) {
	for line := range strings.SplitSeq(text, ",") {
		var number, quantity, price int64
		var sku string
		if _, err := fmt.Sscanf(strings.TrimSpace(line), "%d %s %d@%d", &number, &sku, &quantity, &price); err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		lines = append(lines, pricedLine(number, sku, quantity, price))
	}
	return lines
}

// playStep sends an event about an order, and returns the code of its dead letter. A verb that begins with "late-" is
// dated before the previous event.
func (s tillRig) playStep(number, verb, document string, lines []event.Line) (code string) {
	s.t.Helper()
	var envelope operatortest.Envelope
	verb, isLate := strings.CutPrefix(verb, "late-")
	if isLate {
		envelope.Time = s.Now() - 3*state.Second/2
	}
	placed := &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "IDR", Lines: lines,
		Edit: verb == "edit", Reopen: verb == "reopen"}
	step, isKnown := map[string]worthStep{
		"cancel": {"order.cancelled", &event.OrderCancelled{Order: number, Document: document, Lines: lines}},
		"close": {"order.cancelled", &event.OrderCancelled{Order: number, Document: document, Lines: lines,
			IfOpen: true}},
		"ship": {"order.shipped", &event.OrderShipped{Order: number, Document: document, Location: "depot",
			Lines: lines}},
		"recipe": {"product", &event.Product{SKU: "trio", Parts: []event.BundlePart{{SKU: "pot", Quantity: 3}}}},
		"void":   {"shipment.voided", &event.ShipmentVoided{Order: number, Document: "1", Location: "depot"}},
		"return": {"return.received", &event.ReturnReceived{Order: number, Document: document, Location: "depot",
			Lines: lines}},
	}[verb]
	if !isKnown {
		step = worthStep{"order.placed", placed}
	}
	effects, err := s.Tell(step.kind, step.event, envelope)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			code += d.Code
		}
	}
	if _, err := s.Step(state.Second); err != nil {
		s.t.Fatal(err)
	}
	return code
}

// listUnits returns the sorted states of an order's lines, such as "set/cup@8 open=1 cancelled=2".
func (s tillRig) listUnits(number string) (units []string) {
	answer, err := s.Query(ordering.StageAllocation, "order", number, &order.Question{})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, l := range answer.(*orderrow.State).Lines {
		name := l.SKU
		if l.Bundle != nil {
			name = l.Bundle.SKU + "/" + name
		}
		units = append(units, formatUnits(name, l.UnitPrice, l.Reserved()+l.Unshipped, l.Cancelled, l.Shipped,
			l.Returned))
	}
	slices.Sort(units)
	return units
}

func formatUnits(name string, price state.Decimal, counts ...int64) string {
	text := name + "@" + strings.TrimSuffix(price.String(), ".00")
	for i, state := range []string{"open", "cancelled", "shipped", "returned"} {
		if counts[i] > 0 {
			text += fmt.Sprintf(" %s=%d", state, counts[i])
		}
	}
	return text
}

func TestPricedReportOfAKnownParcelIsADuplicate(t *testing.T) {
	for _, c := range []struct{ order, first, second, want string }{
		{"1 cup 2@10, 2 cup 1@-2", "1 cup 1@0", "7 cup 1@10", "cup@-2 shipped=1, cup@10 open=1 shipped=1"},
		{"1 cup 1@10, 2 cup 1@20", "2 cup 1@20", "1 cup 1@20", "cup@10 open=1, cup@20 shipped=1"},
	} {
		s := openCupShop(t, feature.Newest)
		s.playStep("O", "place", "", parseLines(t, c.order))
		s.playStep("O", "ship", "S", parseLines(t, c.first))
		s.playStep("O", "ship", "S", parseLines(t, c.second))
		if got := strings.Join(s.listUnits("O"), ", "); got != c.want {
			t.Errorf("%s: units = %s; want %s", c.order, got, c.want)
		}
	}
}

// Only one of the two bundles has a line for a rounding remainder.
func TestShippedBundleIsMergedIntoOneBundle(t *testing.T) {
	s := openCupShop(t, feature.Newest)
	s.sendSteps(worthStep{"product", &event.Product{SKU: "tea",
		Parts: []event.BundlePart{{SKU: "pot", Quantity: 3}, {SKU: "cup", Quantity: 3}}}})
	s.playStep("O", "place", "", parseLines(t, "1 tea 1@120, 2 tea 1@60, 3 tea 1@61"))
	s.playStep("O", "ship", "S", parseLines(t, "1 tea 1@0"))
	s.playStep("O", "edit", "", parseLines(t, "2 tea 2@60, 3 tea 2@61"))
	want := "tea/cup@10 shipped=3, tea/cup@5 open=3, tea/cup@5.08 open=6, " +
		"tea/pot@15 open=3, tea/pot@15.25 open=4, tea/pot@15.26 open=2, tea/pot@30 shipped=3"
	if got := strings.Join(s.listUnits("O"), ", "); got != want {
		t.Errorf("units = %s; want %s", got, want)
	}
}

func TestEditKeepsEachLine(t *testing.T) {
	for _, c := range []struct{ name, steps, want string }{
		{"loose line beside a cancelled bundle", "place 1 set 3@32; cancel 1 set 2@0; edit 1 set 3@32, 2 pot 1@30",
			"pot@30 open=1, set/cup@8 open=1 cancelled=2, set/pot@24 open=1 cancelled=2"},
		{"loose line beside a shipped bundle", "place 1 set 1@32; ship; edit 1 set 1@32, 2 pot 1@30",
			"pot@30 open=1, set/cup@8 shipped=1, set/pot@24 shipped=1"},
		{"loose line instead of a shipped bundle", "place 1 set 1@32; ship; edit 1 pot 1@30",
			"pot@30 open=1, set/cup@8 shipped=1, set/pot@24 shipped=1"},
		{"the shop cancels its new line", "place 1 set 1@32; edit 1 set 1@32, 2 pot 1@30; cancel 2 pot 1@0",
			"pot@30 cancelled=1, set/cup@8 open=1, set/pot@24 open=1"},
		{"the warehouse ships by the decision", "place 1 set 1@32; edit 1 set 1@32, 2 pot 1@30; ship 2 pot 1@0",
			"pot@30 open=1, set/cup@8 open=1, set/pot@24 shipped=1"},
		{"a price overrides the numbering", "place 1 set 1@32; edit 1 set 1@32, 2 pot 1@30; ship 2 pot 1@30",
			"pot@30 shipped=1, set/cup@8 open=1, set/pot@24 open=1"},
		{"a bundle's cancellation spares loose goods", "place 1 set 1@32, 2 pot 1@30; ship 1 set 1@0; close 1 set 1@0",
			"pot@30 open=1, set/cup@8 shipped=1, set/pot@24 shipped=1"},
		{"first line removed", "place 1 cup 2@10, 2 cup 2@20; cancel 1 cup 1@0; edit 1 cup 2@20", "cup@20 open=2"},
		{"shipped line removed", "place 1 cup 1@10, 2 cup 1@20; ship 1 cup 1@0; edit 1 cup 1@20",
			"cup@10 shipped=1, cup@20 open=1"},
		{"renumbered, then repriced", "place 1 pot 1@5, 2 cup 2@10, 3 cup 2@20; cancel 2 cup 1@0; " +
			"edit 1 cup 2@10, 2 cup 2@20; edit 1 cup 2@9, 2 cup 2@19", "cup@19 open=2, cup@9 open=1 cancelled=1"},
		{"cancelled line replaced", "place 1 cup 2@10, 2 pot 1@5; cancel 1 cup 2@0; edit 2 pot 1@5, 3 cup 2@30",
			"cup@30 open=2, pot@5 open=1"},
		{"cancelled units merged", "place 1 cup 1@10, 2 cup 2@10; cancel 2 cup 1@0; edit 1 cup 3@10",
			"cup@10 open=2 cancelled=1"},
		{"shipped units merged", "place 1 cup 1@10, 2 cup 1@10; ship; edit 1 cup 2@10",
			"cup@10 shipped=1, cup@10 shipped=1"},
		{"shipped units split", "place 1 cup 2@10; ship; edit 1 cup 1@10, 2 cup 1@8", "cup@10 shipped=2"},
		{"exchange after a return", "place 1 cup 2@10; ship; return 1 cup 1@0; edit 1 cup 1@10, 2 cup 1@20",
			"cup@10 shipped=2 returned=1, cup@20 open=1"},
		{"shipped discount removed", "place 1 cup 2@10, 2 cup 1@-5; ship 1 cup 1@0; edit 1 cup 2@10",
			"cup@-5 shipped=1, cup@10 open=1 shipped=1"},
		{"shipped discount removed and voided", "place 1 cup 2@10, 2 cup 1@-5; ship; edit 1 cup 2@10; void",
			"cup@10 open=2"},
		{"discount before its gift card",
			"place 1 gift 1@50, 2 cup 1@10; ship; edit 1 gift 1@-5, 2 gift 1@50, 3 cup 1@10",
			"cup@10 shipped=1, gift@-5 open=1, gift@50 shipped=1"},
		{"shipped bundle loses its number",
			"place 1 set 1@32, 2 set 1@40; ship 1 set 1@0; edit 1 set 1@40; cancel 1 set 1@0",
			"set/cup@10 cancelled=1, set/cup@8 shipped=1, set/pot@24 shipped=1, set/pot@30 cancelled=1"},
		{"partly shipped bundle keeps its price", "place 1 set 1@32; ship 1 cup 1@0; edit 1 set 1@40",
			"set/cup@8 shipped=1, set/pot@24 open=1"},
		{"partly shipped bundle ordered again", "place 1 set 1@32, 2 gift 1@5; ship 1 cup 1@0; edit 1 gift 1@5; " +
			"edit 1 gift 1@5, 2 set 1@32", "gift@5 shipped=1, set/cup@8 shipped=1, set/pot@24 open=1"},
		{"repriced bundle has whole cents", "place 1 trio 1@30; edit 1 trio 1@10",
			"trio/cup@3.33 open=2, trio/cup@3.34 open=1"},
		{"repriced bundle keeps its cancelled units", "place 1 trio 2@30; cancel 1 trio 1@0; edit 1 trio 2@10",
			"trio/cup@3.33 open=2 cancelled=2, trio/cup@3.34 open=1 cancelled=1"},
		{"repriced bundle loses its remainder line", "place 1 trio 2@10; cancel 1 trio 1@0; edit 1 trio 2@30",
			"trio/cup@10 open=3 cancelled=3"},
		{"repriced bundle beside a removed one",
			"place 1 trio 1@60, 2 trio 2@30; ship 1 trio 1@0; cancel 2 trio 1@0; edit 2 trio 2@31",
			"trio/cup@10.33 open=2 cancelled=2, trio/cup@10.34 open=1 cancelled=1, trio/cup@20 shipped=3"},
		{"bundles merged at a new price", "place 1 trio 1@60, 2 trio 1@30; ship 1 trio 1@0; edit 2 trio 2@31",
			"trio/cup@10.33 open=2, trio/cup@10.34 open=1, trio/cup@20 shipped=3"},
		{"bundles merged and added", "place 1 trio 1@60, 2 trio 1@30; ship 1 trio 1@0; edit 2 trio 3@31",
			"trio/cup@10.33 open=4, trio/cup@10.34 open=2, trio/cup@20 shipped=3"},
		{"part of a bundle merged", "place 1 trio 1@60, 2 trio 1@30; ship 1 cup 2@0; edit 2 trio 2@31",
			"trio/cup@10.33 open=2, trio/cup@10.34 open=2, trio/cup@20 shipped=2"},
		{"bundle merged beside another",
			"place 1 trio 1@60, 2 trio 1@30, 3 trio 1@45; ship 1 trio 1@0; edit 2 trio 2@31, 3 trio 2@45",
			"trio/cup@10.33 open=2, trio/cup@10.34 open=1, trio/cup@15 open=6, trio/cup@20 shipped=3"},
		{"a price selects one line for two rows", "place 1 cup 1@10, 2 cup 2@20; ship 1 cup 1@20, 2 cup 1@20",
			"cup@10 open=1, cup@20 shipped=2"},
		{"equal line inserted", "place 1 cup 3@10, 2 cup 1@10; cancel 1 cup 3@0; edit 1 cup 2@10, 2 cup 3@10, 3 cup 1@10",
			"cup@10 cancelled=3, cup@10 open=1, cup@10 open=2"},
		{"a price selects a shipment's line", "place 1 cup 1@10, 2 cup 1@20; ship 1 cup 1@20",
			"cup@10 open=1, cup@20 shipped=1"},
		{"a price selects the next line", "place 1 cup 1@10, 2 cup 1@20, 3 cup 1@10; ship 1 cup 1@10; ship 1 cup 1@10",
			"cup@10 shipped=1, cup@10 shipped=1, cup@20 open=1"},
		{"reopened", "place 1 set 1@32, 2 pot 1@30; cancel; reopen 1 pot 2@30, 2 set 1@32",
			"pot@30 open=2, set/cup@8 open=1, set/pot@24 open=1"},

		{"returned line has a component's number",
			"place 1 set 1@32; edit 1 set 1@32, 2 pot 1@30, 3 pot 1@50; ship; return 2 pot 1@0",
			"pot@30 shipped=1 returned=1, pot@50 shipped=1, set/cup@8 shipped=1, set/pot@24 shipped=1"},
		{"returned line has a discount's old number", "place 1 cup 1@-5, 2 cup 1@10, 3 cup 1@20; " +
			"edit 1 cup 2@20, 2 cup 1@10, 3 cup 1@-5; ship; return 1 cup 1@0",
			"cup@-5 shipped=1, cup@10 shipped=1, cup@20 shipped=2 returned=1"},
		{"returned goods have a discount's new number",
			"place 1 cup 1@10, 2 cup 1@-5; edit 1 cup 1@-5, 2 cup 2@10; ship; return 1 cup 1@0",
			"cup@-5 shipped=1, cup@10 shipped=2 returned=1"},
		{"second bundle beside a discount with its SKU",
			"place 1 set 1@32, 2 set 1@40; edit 1 set 1@32, 2 set 1@40, 3 set 1@-5; ship 2 set 1@0",
			"set/cup@10 shipped=1, set/cup@8 open=1, set/pot@24 open=1, set/pot@30 shipped=1, set@-5 shipped=1"},
		{"repriced bundle with an earlier recipe", "place 1 trio 1@30; recipe; edit 1 trio 1@10",
			"trio/cup@3.33 open=2, trio/cup@3.34 open=1"},
		{"added bundle with an earlier recipe", "place 1 trio 1@30; recipe; edit 1 trio 1@30, 2 trio 1@10",
			"trio/cup@10 open=3, trio/cup@3.33 open=2, trio/cup@3.34 open=1"},

		{"overtaken cancellation of the removed line",
			"place 1 cup 1@10, 2 cup 1@20; edit 1 cup 1@20; late-cancel 1 cup 1@0",
			"cup@20 open=1"},
		{"overtaken cancellation of an equal line",
			"place 1 cup 1@10, 2 cup 1@10; edit 1 cup 1@10; late-cancel 1 cup 1@0",
			"cup@10 open=1"},
		{"overtaken cancellation of another line",
			"place 1 cup 1@10, 2 cup 2@20; edit 1 cup 2@20; late-cancel 2 cup 1@0",
			"cup@20 open=1 cancelled=1"},
		{"overtaken cancellation of a bundle", "place 1 set 2@32, 2 pot 1@30; edit 1 set 2@32; late-cancel 1 set 1@0",
			"set/cup@8 open=1 cancelled=1, set/pot@24 open=1 cancelled=1"},
		{"overtaken cancellation of a removed bundle",
			"place 1 set 1@32, 2 set 1@40; edit 1 set 1@40; late-cancel 1 set 1@0",
			"set/cup@10 open=1, set/pot@30 open=1"},

		{"short shipment",
			"place 1 cup 1@10, 2 pot 1@100; cancel 1 cup 1@0; ship; edit 1 cup 1@10, 2 pot 1@100, 3 pot 1@-20",
			"cup@10 cancelled=1, pot@-20 open=1, pot@100 shipped=1"},
		{"late discount outlasts the cancellation",
			"place 1 cup 2@10; ship 1 cup 1@0; edit 1 cup 2@10, 2 cup 1@-4; cancel",
			"cup@-4 open=1, cup@10 cancelled=1 shipped=1"},
		{"short shipment gets more goods", "place 1 cup 2@10; ship 1 cup 1@0; cancel; edit 1 cup 3@10",
			"cup@10 open=1 cancelled=1 shipped=1"},
		{"goods added before the cancellation", "place 1 cup 2@10; ship 1 cup 1@0; cancel; late-edit 1 cup 3@10",
			"order_cancelled, cup@10 cancelled=1 shipped=1"},
		{"short shipment of gift cards", "place 1 gift 2@10; ship 1 gift 1@0; cancel; edit 1 gift 3@10",
			"gift@10 open=1 cancelled=1 shipped=1"},
		{"short shipment of a shop that always reopens",
			"reopen 1 cup 2@10; ship 1 cup 1@0; cancel; reopen 1 cup 2@10, 2 cup 1@-2",
			"cup@-2 open=1, cup@10 cancelled=1 shipped=1"},
		{"cancelled order", "place 1 cup 2@10; cancel; edit 1 cup 3@10", "order_cancelled, cup@10 cancelled=2"},

		{"edited before the upgrade", "place 1 cup 3@10, 2 set 1@32; edit 1 set 1@32, 2 cup 2@10; upgrade; " +
			"edit 1 set 2@32, 2 cup 2@10, 3 pot 1@30",
			"cup@10 open=2, pot@30 open=1, set/cup@8 open=2, set/pot@24 open=2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			level := uint64(feature.LineIdentity)
			if strings.Contains(c.steps, "upgrade") {
				level--
			}
			s := openCupShop(t, level)
			var got []string
			for i, step := range strings.Split(c.steps, "; ") {
				verb, text, hasLines := strings.Cut(step, " ")
				var lines []event.Line
				if hasLines {
					lines = parseLines(t, text)
				}
				if verb == "upgrade" {
					if err := s.Raise(feature.LineIdentity); err != nil {
						t.Fatal(err)
					}
				} else if code := s.playStep("J", verb, fmt.Sprint(i), lines); code != "" {
					got = append(got, code)
				}
			}
			if got := strings.Join(append(got, s.listUnits("J")...), ", "); got != c.want {
				t.Errorf("order = %s; want %s", got, c.want)
			}
		})
	}
}

// shopLine is a line as a shop keeps it. Its price is unique in its order.
type shopLine struct {
	sku                                           string
	price, quantity, cancelled, shipped, returned int64
}

// A shop shuffles and renumbers its lines in every version, and refers to them by their latest numbers.
func TestRandomEditsAgreeWithTheShop(t *testing.T) {
	s := openCupShop(t, feature.LineIdentity)
	for seed := range uint64(150) {
		random, number := rand.New(rand.NewPCG(seed, 0)), fmt.Sprint("O", seed)
		var shop []*shopLine
		var story []string
		price := int64(0)
		addLine := func() {
			price += 4
			shop = append(shop, &shopLine{sku: []string{"cup", "pot", "set"}[random.IntN(3)], price: price,
				quantity: 1 + random.Int64N(3)})
		}
		send := func(verb string, lines ...event.Line) {
			story = append(story, fmt.Sprint(verb, lines))
			if code := s.playStep(number, verb, fmt.Sprint(len(story)), lines); code != "" {
				t.Fatalf("seed %d: %s after %s", seed, code, strings.Join(story, "\n"))
			}
		}
		sendVersion := func(verb string) {
			random.Shuffle(len(shop), func(i, j int) { shop[i], shop[j] = shop[j], shop[i] })
			var lines []event.Line
			for i, l := range shop {
				lines = append(lines, pricedLine(int64(i+1), l.sku, l.quantity, l.price))
			}
			send(verb, lines...)
		}
		addLine()
		addLine()
		sendVersion("place")
		for range 14 {
			at := random.IntN(len(shop))
			l := shop[at]
			open := l.quantity - l.cancelled - l.shipped
			others := slices.Delete(slices.Clone(shop), at, at+1)
			hasOthers := slices.ContainsFunc(others, func(l *shopLine) bool { return l.quantity > l.cancelled })
			switch choice := random.IntN(8); {
			case choice == 0:
				addLine()
				sendVersion("edit")
			case choice == 1 && l.shipped == 0 && hasOthers:
				shop = others
				sendVersion("edit")
			case choice == 2:
				l.quantity++
				sendVersion("edit")
			case choice == 3 && l.quantity > max(1, l.shipped):
				l.quantity, l.cancelled = l.quantity-1, max(0, l.cancelled-1)
				sendVersion("edit")
			case choice == 4 && l.shipped == 0:
				price += 4
				l.price = price
				sendVersion("edit")
			case choice == 5 && open > 0 && hasOthers:
				l.cancelled++
				send("cancel", pricedLine(int64(at+1), l.sku, 1, 0))
			case choice == 6 && open > 0:
				l.shipped++
				send("ship", pricedLine(int64(at+1), l.sku, 1, l.price))
			case choice == 7 && l.shipped > l.returned:
				l.returned++
				send("return", pricedLine(int64(at+1), l.sku, 1, 0))
			}
			if got, want := s.listUnits(number), listShopUnits(shop); !slices.Equal(got, want) {
				t.Fatalf("seed %d: order = %q; want %q after\n%s", seed, got, want, strings.Join(story, "\n"))
			}
		}
	}
}

func listShopUnits(shop []*shopLine) (units []string) {
	for _, l := range shop {
		prices := map[string]int64{l.sku: l.price}
		if l.sku == "set" {
			prices = map[string]int64{"set/cup": l.price / 4, "set/pot": l.price / 4 * 3}
		}
		for name, price := range prices {
			open := l.quantity - l.cancelled - l.shipped
			units = append(units, formatUnits(name, state.Decimal(price)*state.One, open, l.cancelled, l.shipped,
				l.returned))
		}
	}
	slices.Sort(units)
	return units
}

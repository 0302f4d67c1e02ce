package acceptance

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const pastOrders, pastBuyers = 5, 3

// choosePastLines makes a set of orders. An odd seed's have no cents and no day above 12, so they prove little of their notation.
func choosePastLines(seed uint64) (lines []pastLine) {
	r, skus := rand.New(rand.NewPCG(seed, 0)), []string{"00701", "4711.00", "4711.10", "302.145.67", "Größe M", "crème", `pan 12"`, "Total Care", "mug"}
	days, step := 28, 1
	if seed%2 == 1 {
		days, step = 12, 100
	}
	for order := range pastOrders {
		placed := time.Date(time.Now().Year()-1, time.Month(1+r.IntN(12)), 1+r.IntN(days), 0, 0, r.IntN(86400), 0, time.UTC)
		for _, sku := range r.Perm(len(skus))[:1+r.IntN(3)] {
			quantity := []int{1, 2, 3, 12, 2000, 1250}[r.IntN(6)]
			lines = append(lines, pastLine{order, order % pastBuyers, placed, skus[sku], quantity, (100 + r.IntN(200_000)) / step * step})
		}
	}
	return lines
}

// describePast returns the state that some lines must give, as readPast writes it.
func describePast(lines []pastLine) (facts []string) {
	for _, l := range lines {
		facts = append(facts, fmt.Sprintf("order %d of %s: %d of %s at %d.%02d EUR", l.order, l.placed.Format(time.RFC3339), l.quantity, l.sku, l.cents/100, l.cents%100))
	}
	for buyer, purchases := range [pastBuyers]int{2, 2, 1} {
		facts = append(facts, fmt.Sprintf("buyer %d: %d purchases", buyer, purchases))
	}
	slices.Sort(facts)
	return facts
}

// readPast leaves out the orders and buyers that the node does not know.
func readPast(n *process.Node, prefix int) (facts []string) {
	for order := range pastOrders {
		var o struct {
			Placed, Currency string
			Lines            []struct {
				SKU      string
				Quantity int
				Price    string `json:"unit_price"`
			}
		}
		if n.Get(fmt.Sprintf("/v1/orders/W%d-%d", prefix, order), &o) != nil {
			continue
		}
		for _, l := range o.Lines {
			facts = append(facts, fmt.Sprintf("order %d of %s: %d of %s at %s %s", order, o.Placed, l.Quantity, l.SKU, l.Price, o.Currency))
		}
	}
	for buyer := range pastBuyers {
		var c struct{ Purchases int }
		if n.Get(fmt.Sprintf("/v1/customers/loyalty/%d", 100*prefix+buyer), &c) == nil {
			facts = append(facts, fmt.Sprintf("buyer %d: %d purchases", buyer, c.Purchases))
		}
	}
	slices.Sort(facts)
	return facts
}

// However a set of orders is written, an import gives the state of the clean file. Or it writes nothing and names a flag
// for something that this writing really leaves open, and gives that state with the flag.
func TestImportedWritingsAgree(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts processes
	const writingsOfSet = 20
	seeds, asked := 2*writingsOfSet, map[string]int{}
	if tier.IsFull() {
		seeds = 50 * writingsOfSet
	}
	n := process.StartDev(t, "--no-sample", "--quiet", "--kafka-port", "0").Node
	for seed := range seeds {
		lines, r, prefix := choosePastLines(uint64(seed/writingsOfSet)), rand.New(rand.NewPCG(uint64(seed), 1)), seed+1
		var w writing
		if seed%writingsOfSet > 0 {
			w = chooseWriting(r)
		}
		path, text := w.writeFile(t, lines, prefix, r)
		if err := w.importFile(t, n, path, prefix, asked); err != nil {
			t.Errorf("seed %d: %v\n%+v\n%s", seed, err, w, text)
		} else if got, want := readPast(n, prefix), describePast(lines); !slices.Equal(got, want) {
			t.Errorf("seed %d gives\n%q\nwant\n%q\n%+v\n%s", seed, got, want, w, text)
		}
	}
	t.Logf("%d writings; the import asked for %v", seeds, asked)
}

// importFile answers doubts until there are none, and counts them.
func (w writing) importFile(t *testing.T, n *process.Node, path string, prefix int, asked map[string]int) error {
	command := []string{"import", "--history", path, "--set", "channel=own_online,currency=EUR", "--addr", n.HTTP, "-o", "json"}
	for {
		p := process.Start(t, command...)
		code := p.AwaitExit()
		var result struct {
			Types  []struct{ Taken int }
			Doubts []struct{ Flag string }
		}
		err := json.Unmarshal([]byte(p.Stdout()), &result)
		switch {
		case err == nil && code == 0 && len(result.Types) == 1 && result.Types[0].Taken == pastOrders:
			return nil
		case code != 1 || len(result.Doubts) == 0:
			return fmt.Errorf("%v = %d: %.1500s", command, code, p.Output())
		case len(readPast(n, prefix)) > 0:
			return fmt.Errorf("it has written in spite of %v", result.Doubts)
		}
		flag := result.Doubts[0].Flag
		answer, isOpen := w.answer(flag)
		if !isOpen || slices.Contains(command, flag) {
			return fmt.Errorf("%v asks for %s without cause: %.1500s", command, flag, p.Output())
		}
		asked[flag]++
		command = append(command, flag, answer)
	}
}

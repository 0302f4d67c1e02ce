package linearizability

import (
	"fmt"
	"strings"
	"testing"
)

// op is an operation that was called and returned at moments.
func op(call, back int64, o Operation) Operation {
	o.Call, o.Return, o.Index = call, back, uint64(call)
	o.SKU = Scarce[0]
	return o
}

func received(call, back int64, n int, units int64, how Outcome) Operation {
	return op(call, back, Operation{Kind: Receive, Command: n, Quantity: units, Outcome: how})
}

func ordered(call, back int64, n int, units, granted int64, how Outcome) Operation {
	return op(call, back, Operation{Kind: Place, Command: n, Content: 1 + n%Rivals, Quantity: units, Granted: granted, Outcome: how, Decision: "d"})
}

func seen(call, back, onHand, reserved int64) Operation {
	return op(call, back, Operation{Kind: Read, Outcome: Done, Stock: Stock{onHand, reserved, onHand - reserved}})
}

// Linearizable histories pass and others fail.
func TestCheck(t *testing.T) {
	for _, c := range []struct {
		name string
		good bool
		list []Operation
	}{
		{"one after the other", true, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 2, 2, Done), ordered(5, 6, 2, 2, 1, Done), seen(7, 8, 3, 3)}},
		{"oversold", false, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 2, 2, Done), ordered(5, 6, 2, 2, 2, Done)}},
		{"stale", false, []Operation{received(1, 2, 0, 3, Done), received(3, 4, 1, 1, Done), seen(5, 6, 3, 0)}},
		{"at once, so before", true, []Operation{received(1, 2, 0, 3, Done), received(3, 6, 1, 1, Done), seen(4, 5, 3, 0)}},
		{"seen and gone", false, []Operation{received(1, 9, 0, 3, Done), seen(2, 3, 3, 0), seen(4, 5, 0, 0)}},
		{"twice by one id", false, []Operation{received(1, 2, 0, 3, Done), received(3, 4, 0, 3, Duplicate), seen(5, 6, 6, 0)}},
		{"again, and never before", false, []Operation{received(1, 2, 0, 3, Duplicate)}},
		{"unknown, and so", true, []Operation{received(1, Never, 0, 3, Maybe), seen(2, 3, 3, 0)}},
		{"unknown, and not", true, []Operation{received(1, Never, 0, 3, Maybe), seen(2, 3, 0, 0)}},
		{"unknown, late", true, []Operation{received(1, Never, 0, 3, Maybe), seen(2, 3, 0, 0), seen(4, 5, 3, 0)}},
		{"unknown, and again", true, []Operation{received(1, Never, 0, 3, Maybe), received(2, 3, 0, 3, Duplicate), seen(4, 5, 3, 0)}},
		{"not done, yet there", false, []Operation{received(1, 2, 0, 3, NotDone), seen(3, 4, 3, 0)}},
		{"cancelled", true, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 2, 2, Done), op(5, 6, Operation{Kind: Cancel, Outcome: Done}), seen(7, 8, 3, 0), ordered(9, 10, 0, 2, 2, Done)}},
		{"cancelled, still held", false, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 2, 2, Done), op(5, 6, Operation{Kind: Cancel, Outcome: Done}), seen(7, 8, 3, 2)}},
		{"one key, two orders", false, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 1, 1, Done), ordered(5, 6, 1, 1, 1, Done)}},
		{"one key, one refused", true, []Operation{received(1, 2, 0, 3, Done), ordered(3, 4, 0, 1, 1, Done), ordered(5, 6, 1, 1, 0, KeyReused), seen(7, 8, 3, 1)}},
		{"refused, and nobody there", false, []Operation{ordered(1, 2, 0, 1, 0, KeyReused), ordered(3, 4, 0, 1, 0, KeyReused)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &History{}
			for i := range c.list {
				h.list = append(h.list, &c.list[i])
			}
			if faults := h.Check(); len(faults) > 0 == c.good {
				t.Errorf("Check() = %v; want it good: %v", faults, c.good)
			}
		})
	}
}

// Two decisions about one order are found though both answers say the same else.
func TestOneDecision(t *testing.T) {
	first, second := ordered(1, 2, 0, 1, 0, Done), ordered(3, 4, 0, 1, 0, Done)
	second.Decision = "another"
	if err := checkOneDecision([]*Operation{&first, &second}); err == nil {
		t.Error("two decisions about one order are taken for one")
	}
}

// A delivery overlaps 100 concurrent reads that see it, and then one that doesn't.
func TestManyConcurrentReads(t *testing.T) {
	for _, c := range []struct {
		name        string
		lastCall    int64
		isExplained bool
	}{
		{"the last read overlaps the others", 150, true},
		{"the last read follows one of the others", 202, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			delivery := received(1, Never, 0, 3, Maybe)
			list := []*Operation{&delivery}
			for i := range int64(100) {
				read := seen(2+i, 201+2*i, 3, 0)
				list = append(list, &read)
			}
			last := seen(c.lastCall, 500, 0, 0)
			err := checkLinearizable(stockModel, append(list, &last))
			if c.isExplained && err != nil || !c.isExplained && !strings.Contains(fmt.Sprint(err), "no order") {
				t.Errorf("checkLinearizable() = %v; want an explanation: %v", err, c.isExplained)
			}
		})
	}
}

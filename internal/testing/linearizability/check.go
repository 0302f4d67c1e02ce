package linearizability

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// Check returns the history's violations of linearizability. It checks log indexes
// first, which is fast and precise. If they hold, it searches for a valid order per SKU
// and per idempotency key, and checks that each order has one decision.
func (h *History) Check() (faults []error) {
	list := h.Operations()
	if faults := checkIndexes(list); len(faults) > 0 {
		return faults
	}
	won := map[string]int{} // content by key
	for i := range list {
		if o := &list[i]; o.Kind == Place && o.Outcome == Done {
			won[o.idempotencyKey()] = o.Content
		}
	}
	bySKU, byKey := map[string][]*Operation{}, map[string][]*Operation{}
	for i := range list {
		o := &list[i]
		if o.Kind == Place {
			byKey[o.idempotencyKey()] = append(byKey[o.idempotencyKey()], o.keyClaim())
		}
		if w := won[o.idempotencyKey()]; o.Kind == Place && w != 0 && w != o.Content {
			continue // the key belongs to another order
		}
		if o.inStockHistory() {
			bySKU[o.SKU] = append(bySKU[o.SKU], o)
		}
	}
	for _, sku := range slices.Sorted(maps.Keys(bySKU)) {
		if err := checkLinearizable(stockModel, bySKU[sku]); err != nil {
			faults = append(faults, fmt.Errorf("stock of %s: %w", sku, err))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if err := checkLinearizable(keyModel, byKey[key]); err != nil {
			faults = append(faults, fmt.Errorf("key %s: %w", key, err))
		}
		if err := checkOneDecision(byKey[key]); err != nil {
			faults = append(faults, fmt.Errorf("key %s: %w", key, err))
		}
	}
	return faults
}

// idempotencyKey is the same for orders that are meant to compete.
func (o *Operation) idempotencyKey() string { return fmt.Sprintf("%s/%d", o.SKU, o.Command/Rivals) }

// keyClaim is an order's effect on its key. An order that was not placed may still have
// claimed it.
func (o *Operation) keyClaim() *Operation {
	if o.Outcome != NotDone {
		return o
	}
	claim := *o
	claim.Outcome, claim.Return = Maybe, Never
	return &claim
}

// inStockHistory reports whether the stock model must explain the operation. Refused
// commands must have no effect, and stale reads are checked by index.
func (o *Operation) inStockHistory() bool {
	if o.Kind == Read {
		return o.Outcome == Done && !o.Stale
	}
	return o.Outcome != NotDone && o.Outcome != KeyReused
}

// checkOneDecision checks that all answers to an order name the same decision.
func checkOneDecision(list []*Operation) error {
	first := map[int]*Operation{}
	for _, o := range list {
		if o.Decision == "" {
			continue
		}
		if f := first[o.Content]; f != nil && f.Decision != o.Decision {
			return fmt.Errorf("two decisions, %s and %s:\n%v\n%v", f.Decision, o.Decision, f, o)
		}
		first[o.Content] = o
	}
	return nil
}

// checkTimeout bounds one search; prefixStep is how many operations each search adds.
const (
	checkTimeout = time.Minute
	prefixStep   = 60
)

// checkLinearizable searches for a valid sequential order of growing prefixes of the
// history. A violation is found fastest in the shortest prefix that has it.
func checkLinearizable(model porcupine.Model, list []*Operation) error {
	for n := prefixStep; ; n += prefixStep {
		part := list
		if n < len(list) {
			part = asOf(list[n].Call, list[:n])
		}
		if err := checkPrefix(model, pruneReads(pruneAttempts(part))); err != nil || n >= len(list) {
			return err
		}
	}
}

// asOf returns the operations as they were known at a tick.
func asOf(moment int64, list []*Operation) (known []*Operation) {
	for _, o := range list {
		if o.Return > moment {
			if o.Kind == Read {
				continue
			}
			open := *o
			open.Outcome, open.Return = Maybe, Never
			o = &open
		}
		known = append(known, o)
	}
	return known
}

func checkPrefix(model porcupine.Model, list []*Operation) error {
	ops := make([]porcupine.Operation, len(list))
	for i, o := range list {
		ops[i] = porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: o.Return}
	}
	switch porcupine.CheckOperationsTimeout(model, ops, checkTimeout) {
	case porcupine.Illegal:
		return fmt.Errorf("no order of its first %d operations explains them: the longest that does leaves\n%s", len(list), listUnexplained(model, ops, list))
	case porcupine.Unknown:
		return fmt.Errorf("not judged within %v: %d operations", checkTimeout, len(list))
	}
	return nil
}

// listUnexplained lists the first operations that the longest linearization leaves out.
func listUnexplained(model porcupine.Model, ops []porcupine.Operation, list []*Operation) string {
	_, info := porcupine.CheckOperationsVerbose(model, ops, checkTimeout)
	var best []int
	for _, partition := range info.PartialLinearizations() {
		for _, l := range partition {
			if len(l) > len(best) {
				best = l
			}
		}
	}
	var out []string
	for i, o := range list {
		if !slices.Contains(best, i) && o.Return != Never {
			out = append(out, o.String())
		}
	}
	return strings.Join(out[:min(len(out), 5)], "\n")
}

// pruneAttempts shrinks the search. A command takes effect at most once, so its first
// unanswered attempt stands for all of them. If another attempt was answered, the
// unanswered one ends then too, since it can have no later effect.
func pruneAttempts(list []*Operation) (kept []*Operation) {
	type command struct {
		kind            Kind
		number, content int
	}
	of := func(o *Operation) command { return command{o.Kind, o.Command, o.Content} }
	known := map[command]int64{}
	for _, o := range list {
		if o.Kind != Read && o.Return < cmp.Or(known[of(o)], Never) && o.Outcome != KeyReused {
			known[of(o)] = o.Return
		}
	}
	tried := map[command]bool{}
	for _, o := range list {
		if o.Outcome == Maybe {
			end := cmp.Or(known[of(o)], Never)
			if tried[of(o)] || o.Call >= end {
				continue
			}
			tried[of(o)] = true
			bounded := *o
			bounded.Return = end
			o = &bounded
		}
		kept = append(kept, o)
	}
	return kept
}

// pruneReads shrinks the search, which otherwise tries every subset of the concurrent reads. If stock is only
// received, each result is valid for one period. The read that returned first and the read that was called last
// must both overlap that period, and then so does every other read with their result.
func pruneReads(list []*Operation) []*Operation {
	if slices.ContainsFunc(list, func(o *Operation) bool { return o.Kind != Read && o.Kind != Receive }) {
		return list
	}
	firstReturn, lastCall := map[Stock]int64{}, map[Stock]int64{}
	for _, o := range list {
		if o.Kind == Read {
			firstReturn[o.Stock] = min(cmp.Or(firstReturn[o.Stock], Never), o.Return)
			lastCall[o.Stock] = max(lastCall[o.Stock], o.Call)
		}
	}
	return slices.DeleteFunc(slices.Clone(list), func(o *Operation) bool {
		return o.Kind == Read && o.Return != firstReturn[o.Stock] && o.Call != lastCall[o.Stock]
	})
}

// checkIndexes checks answers against the log indexes they name. Unlike the search for
// an order, it covers stale reads.
func checkIndexes(list []Operation) (faults []error) {
	for _, check := range []func(list []Operation) error{checkSameState, checkFreshness, checkMonotonicReads, checkVisibility} {
		if err := check(list); err != nil {
			faults = append(faults, err)
		}
	}
	return faults
}

// checkSameState checks that reads of a SKU at one index agree on all nodes.
func checkSameState(list []Operation) error {
	type moment struct {
		sku   string
		index uint64
	}
	seen := map[moment]*Operation{}
	for i := range list {
		o := &list[i]
		if o.Kind != Read || o.Outcome != Done {
			continue
		}
		at := moment{o.SKU, o.Index}
		if other := seen[at]; other != nil && other.Stock != o.Stock {
			return fmt.Errorf("two states at one index:\n%v\n%v", other, o)
		}
		seen[at] = o
	}
	return nil
}

// checkFreshness checks that a linearizable answer is at least as new as all that
// returned before its call.
func checkFreshness(list []Operation) error {
	for i := range list {
		o := &list[i]
		if o.Index == 0 || o.Stale {
			continue
		}
		for j := range list {
			if p := &list[j]; p.Return < o.Call && p.Index > o.Index {
				return fmt.Errorf("an answer is older than one before:\n%v\n%v", p, o)
			}
		}
	}
	return nil
}

// checkMonotonicReads checks that a node's stale reads never go back between restarts.
func checkMonotonicReads(list []Operation) error {
	for i := range list {
		o := &list[i]
		if o.Index == 0 || !o.Stale || o.Life == 0 {
			continue
		}
		for j := range list {
			if p := &list[j]; p.Stale && p.Node == o.Node && p.Life == o.Life && p.Return < o.Call && p.Index > o.Index {
				return fmt.Errorf("a node's replica went back:\n%v\n%v", p, o)
			}
		}
	}
	return nil
}

// checkVisibility checks that a read includes received goods exactly from the index that
// applied them. This is decidable for [Counted].
func checkVisibility(list []Operation) error {
	for i := range list {
		in := &list[i]
		if in.Kind != Receive || in.SKU != Counted || in.Index == 0 {
			continue
		}
		for j := range list {
			o := &list[j]
			if o.Kind != Read || o.SKU != Counted || o.Outcome != Done {
				continue
			}
			there := o.Stock.OnHand&in.Quantity != 0
			if o.Index >= in.Index && !there || o.Index < in.Index && there && in.Outcome == Done {
				return fmt.Errorf("not the state at its index:\n%v\n%v", in, o)
			}
		}
	}
	return nil
}

package check

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/outline"
)

// Output checks published records in the order of their partition: each decision once, without
// gaps per key, one per order and attempt, and never more allocated than requested.
type Output struct {
	violations Violations
	ids        map[string]bool
	numbers    map[string]uint64 // by topic and key
	orders     map[string]*orderOutput
	begun      map[string]*event.AllocationDecided // by order: the records so far of an attempt that has more

	// Records seen, so that a check of nothing is noticed.
	Decided, Failed, Released int64
}

// NewOutput starts a check at the beginning of the topics.
func NewOutput() *Output {
	return &Output{ids: map[string]bool{}, numbers: map[string]uint64{}, orders: map[string]*orderOutput{}, begun: map[string]*event.AllocationDecided{}}
}

// Violations returns the violations so far. An attempt whose last record has not come is one.
func (o *Output) Violations() Violations {
	all := slices.Clip(o.violations)
	for _, order := range slices.Sorted(maps.Keys(o.begun)) {
		all.addf(CodeAttempt, order, "attempt %d says more, and nothing follows", o.begun[order].Attempt)
	}
	return all
}

// Orders is how many orders and reservations were decided.
func (o *Output) Orders() int { return len(o.orders) }

// orderOutput is what is known of one order.
type orderOutput struct {
	attempt int64
	version int64           // of the policy that shaped it
	asked   map[int64]int64 // units per line, as the first attempt names them
	net     map[int64]int64 // allocated less released, per line
	parts   map[outputPart]int64

	// Of an edited order, by SKU: the most that a version asks for, and allocated less released.
	mostOfSKU, netOfSKU map[string]int64
}

type outputPart struct {
	attempt, line  int64
	location, pool string
}

// Add checks the next record. It skips dead letters and conflated records, which have no
// number.
func (o *Output) Add(r *operators.Record) {
	if r.Number == 0 || r.Topic == outline.TopicDeadLetters {
		return
	}
	if o.ids[r.ID] {
		o.violations.addf(CodeDoubled, r.Key, "%s %s came twice", r.Type, r.ID)
		return
	}
	o.ids[r.ID] = true
	at := r.Topic + "\x00" + r.Key
	if want := o.numbers[at] + 1; r.Number != want {
		o.violations.addf(CodeNumber, r.Key, "%s has number %d, want %d", r.Type, r.Number, want)
	}
	o.numbers[at] = r.Number
	switch r.Type {
	case "allocation.decided", "allocation.failed":
		e, ok := r.Payload.Value.(*event.AllocationDecided)
		if !ok {
			o.violations.addf(CodeUnreadable, r.Key, "%s %s", r.Type, r.ID)
			return
		}
		if whole := o.joinRecords(e); whole != nil {
			o.checkDecision(whole, r.Type == "allocation.failed")
		}
	case "allocation.released":
		e, ok := r.Payload.Value.(*event.AllocationReleased)
		if !ok {
			o.violations.addf(CodeUnreadable, r.Key, "%s %s", r.Type, r.ID)
			return
		}
		o.Released++
		o.checkRelease(e)
	case "order.changed", "reservation.decided", "reservation.released":
		o.addChange(r)
	}
}

// addChange checks a record of an order's history, or of a reservation, which counts as an order under its key.
func (o *Output) addChange(r *operators.Record) {
	switch e := r.Payload.Value.(type) {
	case *event.ReservationDecided:
		if whole := o.joinRecords(&event.AllocationDecided{Order: r.Key, Attempt: e.Attempt, Lines: e.Lines, More: e.More, Page: e.Page}); whole != nil {
			o.checkLines(whole)
		}
	case *event.ReservationReleased:
		o.checkRelease(&event.AllocationReleased{Order: r.Key, Attempt: e.Attempt, Lines: e.Lines})
	case *event.OrderChanged:
		for i := 0; i < len(e.Lines) && e.Change == event.ChangeSentToStore; i++ {
			l := &e.Lines[i]
			o.trackOrder(e.Order).parts[outputPart{line: l.Line, location: e.Location}] += l.Quantity - l.Cancelled
		}
		// A new address and a cancellation release what they take back. A void does not, since it had shipped.
		for i := 0; i < len(e.Lines) && e.Change == event.ChangeVoided; i++ {
			l := &e.Lines[i]
			o.trackOrder(e.Order).takeBack(l.Line, l.SKU, l.Quantity-l.Excess-l.Cancelled)
		}
	default:
		o.violations.addf(CodeUnreadable, r.Key, "%s %s", r.Type, r.ID)
	}
}

// takeBack makes room for units to be allocated again.
func (s *orderOutput) takeBack(line int64, sku string, units int64) {
	if s.net[line] -= units; s.netOfSKU != nil {
		s.netOfSKU[sku] -= units
	}
}

// AddVersion announces a version of an edited order, before its records. They do not say what an
// edit asked for, so the largest version bounds what may be allocated. A bundle must be given as its parts,
// and a reservation as an order with its key.
func (o *Output) AddVersion(e *event.OrderPlaced) {
	s, units := o.trackOrder(e.Order), map[string]int64{}
	if s.mostOfSKU == nil {
		s.mostOfSKU, s.netOfSKU = map[string]int64{}, map[string]int64{}
	}
	for _, l := range e.Lines {
		units[l.SKU] += l.Quantity
		s.mostOfSKU[l.SKU] = max(s.mostOfSKU[l.SKU], units[l.SKU])
	}
}

func (o *Output) trackOrder(name string) *orderOutput {
	s := o.orders[name]
	if s == nil {
		s = &orderOutput{asked: map[int64]int64{}, net: map[int64]int64{}, parts: map[outputPart]int64{}}
		o.orders[name] = s
	}
	return s
}

// joinRecords returns a whole attempt when it is given its last record, and nil before.
func (o *Output) joinRecords(e *event.AllocationDecided) (whole *event.AllocationDecided) {
	whole, page := o.begun[e.Order], int64(0)
	delete(o.begun, e.Order)
	if whole == nil {
		whole = new(*e)
	} else {
		page = whole.Page + 1
		whole.Lines, whole.Page = slices.Concat(whole.Lines, e.Lines), page
	}
	if whole.Attempt != e.Attempt || e.Page != page {
		o.violations.addf(CodeAttempt, e.Order, "page %d of attempt %d, want page %d of attempt %d", e.Page, e.Attempt, page, whole.Attempt)
	}
	if page > 0 && e.Cost.Total != 0 {
		o.violations.addf(CodeShape, e.Order, "attempt %d has a cost on page %d", e.Attempt, page)
	}
	if e.More {
		o.begun[e.Order] = whole
		return nil
	}
	return whole
}

func (o *Output) checkDecision(e *event.AllocationDecided, failed bool) {
	s := o.trackOrder(e.Order)
	if e.Policy.Version < s.version {
		o.violations.addf(CodePolicy, e.Order, "attempt %d is by version %d of the policy, the one before by %d", e.Attempt, e.Policy.Version, s.version)
	}
	s.version = e.Policy.Version
	if failed {
		o.Failed++
	} else {
		o.Decided++
	}
	if served := o.checkLines(e); failed == served {
		o.violations.addf(CodeShape, e.Order, "attempt %d: failed is %v, some line served is %v", e.Attempt, failed, served)
	}
	o.checkCost(e)
}

// checkLines checks an attempt of an order or a reservation, and reports whether it serves any line.
func (o *Output) checkLines(e *event.AllocationDecided) (served bool) {
	s := o.trackOrder(e.Order)
	if e.Attempt != s.attempt+1 {
		o.violations.addf(CodeAttempt, e.Order, "attempt %d after %d", e.Attempt, s.attempt)
	}
	s.attempt = e.Attempt
	for i := range e.Lines {
		l := &e.Lines[i]
		served = served || l.Outcome != event.Failed
		if e.Attempt == 1 {
			s.asked[l.Line] += l.Quantity
		}
		o.checkLine(e, s, l)
	}
	if e.Attempt == 1 {
		o.checkBundles(e)
	}
	return served
}

// checkBundles checks that a first attempt reserves only whole bundles. A part that waits for supply says nothing.
func (o *Output) checkBundles(e *event.AllocationDecided) {
	sets := map[int64]int64{} // by the bundle's line
	for i := range e.Lines {
		l := &e.Lines[i]
		if l.Bundle == nil || l.WithoutStock || l.Outcome == event.Backordered {
			continue
		}
		var units int64
		for _, p := range l.Parts {
			units += p.Quantity
		}
		if _, known := sets[l.Bundle.Line]; !known {
			sets[l.Bundle.Line] = units / l.Bundle.Each
		}
		if want := sets[l.Bundle.Line] * l.Bundle.Each; units != want {
			o.violations.addf(CodeShape, e.Order, "line %d: %d units of a bundle's part, want %d", l.Line, units, want)
		}
	}
}

// checkLine checks one decided line and adds its parts up.
func (o *Output) checkLine(e *event.AllocationDecided, s *orderOutput, l *event.DecidedLine) {
	var units int64
	for _, p := range l.Parts {
		if p.Quantity <= 0 {
			o.violations.addf(CodeShape, e.Order, "line %d: %d units from %s", l.Line, p.Quantity, p.Location)
		}
		units += p.Quantity
		s.parts[outputPart{e.Attempt, l.Line, p.Location, p.Pool}] += p.Quantity
	}
	s.net[l.Line] += units
	switch {
	case units > l.Quantity:
		o.violations.addf(CodeOver, e.Order, "attempt %d line %d: %d allocated, %d asked for", e.Attempt, l.Line, units, l.Quantity)
	case s.mostOfSKU != nil:
		if s.netOfSKU[l.SKU] += units; s.netOfSKU[l.SKU] > s.mostOfSKU[l.SKU] {
			o.violations.addf(CodeOver, e.Order, "%s: %d allocated over all attempts, at most %d ordered", l.SKU, s.netOfSKU[l.SKU], s.mostOfSKU[l.SKU])
		}
	case s.net[l.Line] > s.asked[l.Line]:
		o.violations.addf(CodeOver, e.Order, "line %d: %d allocated over all attempts, %d ordered", l.Line, s.net[l.Line], s.asked[l.Line])
	}
	good := false
	switch l.Outcome {
	case event.Allocated:
		good = l.WithoutStock && units == 0 || units > 0 && (units == l.Quantity || l.Reason != "")
	case event.Backordered:
		good = units < l.Quantity && l.Reason != ""
	case event.Failed:
		good = units == 0 && l.Reason != ""
	}
	if !good {
		o.violations.addf(CodeShape, e.Order, "attempt %d line %d: %q with %d of %d units, reason %q",
			e.Attempt, l.Line, l.Outcome, units, l.Quantity, l.Reason)
	}
}

// checkCost checks that the terms make up the total.
func (o *Output) checkCost(e *event.AllocationDecided) {
	t := &e.Cost.Terms
	if sum := t.Shipping + t.Handling + t.Split + t.Capacity + t.Acceptance + t.Rules + t.Opportunity - t.Markdown; sum != e.Cost.Total {
		o.violations.addf(CodeShape, e.Order, "attempt %d: terms sum to %s, total is %s", e.Attempt, sum, e.Cost.Total)
	}
}

func (o *Output) checkRelease(e *event.AllocationReleased) {
	s := o.trackOrder(e.Order)
	for i := range e.Lines {
		l := &e.Lines[i]
		for _, p := range l.Parts {
			at := outputPart{e.Attempt, l.Line, p.Location, p.Pool}
			s.parts[at] -= p.Quantity
			// What was sent to a store is released there. Its record names no attempt and no pool.
			sent := outputPart{line: l.Line, location: p.Location}
			if units := min(-s.parts[at], s.parts[sent]); units > 0 {
				s.parts[at] += units
				s.parts[sent] -= units
			}
			s.takeBack(l.Line, l.SKU, p.Quantity)
			if p.Quantity <= 0 || s.parts[at] < 0 {
				o.violations.addf(CodeRelease, e.Order, "attempt %d line %d: %d released at %s, %d more than allocated",
					e.Attempt, l.Line, p.Quantity, p.Location, -s.parts[at])
			}
		}
	}
}

// Position is how far one input partition has been applied, summed over groups.
type Position struct {
	Partition                                string
	Events, Applied, Duplicates, DeadLetters int64
}

// Inputs checks that no event was lost or counted twice. It holds once lanes are
// drained.
func Inputs(positions []Position) Violations {
	var vs Violations
	for _, p := range positions {
		if sum := p.Applied + p.Duplicates + p.DeadLetters; sum != p.Events {
			vs.addf(CodeInputs, p.Partition, "%d events, but %d applied + %d duplicates + %d dead letters = %d",
				p.Events, p.Applied, p.Duplicates, p.DeadLetters, sum)
		}
	}
	return vs
}

// Amount is a labelled sum of money.
type Amount struct {
	What   string
	Amount state.Decimal
}

// Sum checks that parts add up to a whole, such as applied and dead-lettered documents to
// those sent.
func Sum(key string, whole state.Decimal, parts ...Amount) Violations {
	var vs Violations
	var sum state.Decimal
	for _, p := range parts {
		sum += p.Amount
	}
	if sum != whole {
		vs.addf(CodeTotals, key, "parts sum to %s, want %s: %v", sum, whole, parts)
	}
	return vs
}

package simload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/check"
)

// Counts that other code reads.
const (
	OrdersPlaced        = "order of a shop with shelves"
	shelvesCompared     = "shelf compared with its book"
	guardedGoodsMissing = "guarded goods missing"
)

// OrderPaths lists what a set of runs of [RunOrders] must cover.
func OrderPaths() []string {
	paths := []string{OrdersPlaced, shelvesCompared, "leader changed", "leader crashed", "event repeated", "grant compared with the stock",
		"grant of the last unit", "shipment as decided", "shipment as ordered", "shipment from elsewhere", "shipment of more than was asked",
		"shipment with its own line numbers", "shipment of a substitute", "shipment without lines", "shipment after a void",
		"return against an order", "return against a receipt", "till sale", "till sale with a returned line", "supplier order received",
		"reservation named by two orders", "takeover of a live reservation", "takeover of a part", "takeover of nothing",
		"pickup at a named store", "pickup at the nearest store", "promise kept", "line of a bundle", "line without stock", "line backordered",
		"dead letter: return_exceeds", "dead letter: order_cancelled", "dead letter: order_picked"}
	for prefix, names := range map[string]string{
		"order changed: ":        "voided readdressed reopened ready collected pickup_expired taken_over",
		"allocation released: ":  "cancelled rejected shortfall expired shipped_elsewhere substituted readdressed",
		"reservation released: ": "taken_over cancelled expired shortfall readdressed",
	} {
		for name := range strings.FieldsSeq(names) {
			paths = append(paths, prefix+name)
		}
	}
	return paths
}

func reservationKey(number string) string { return order.ReservationPrefix + number }

// Check checks a cluster at rest against what the shop has done.
func (w *Orders) Check(f *sim.Final) []error {
	for name, n := range w.counts {
		f.Counts[name] += n
	}
	f.Counts[OrdersPlaced] += int64(len(w.orders))
	book, letters, waiting, err := readRows(f)
	if err != nil {
		return []error{err}
	}
	refused, errs := w.explainDeadLetters(letters)
	for _, at := range waiting { // it will be refused, since no more is shipped
		if r := w.reports[at]; r != nil && r.explains("return_exceeds") {
			refused[r] = true
		} else {
			errs = append(errs, fmt.Errorf("the return at %s waits for no reason that the shop knows", at))
		}
	}
	return slices.Concat(errs, w.compareShelves(f, book, refused), checkGrants(f), w.checkState(f, true), w.checkOutput(f), w.checkRecords(f))
}

// readRows returns each shelf's book, which is what is on hand less the deficit, the dead letters with their payloads,
// and the times of the returns that wait for a shipment.
func readRows(f *sim.Final) (book map[shelfKey]int64, letters []*operators.DeadLetter,
	waiting []state.Time, err error) {
	book = map[shelfKey]int64{}
	for s := state.Shard(0); int(s) < f.Config.Shards && err == nil; s++ {
		err = f.Groups[f.GroupOf(s)].View.Rows(s, func(id state.CellID, _ *state.Table, _ string, v state.Visitable) bool {
			switch row := v.(type) {
			case *operators.DeadLetter:
				letters = append(letters, row)
			case *intake.Parked:
				if row.IsSetAside {
					waiting = append(waiting, row.Time)
				}
			case *inventory.Shelf:
				book[shelfKey{id.Key, row.Location}] += row.OnHand - row.Found
			case *inventory.Shelves:
				for _, one := range row.List {
					book[shelfKey{id.Key, one.Location}] += one.OnHand - one.Found
				}
			}
			return true
		})
	}
	return book, letters, waiting, err
}

// explainDeadLetters returns the reports that were refused, and fails for every refusal that the shop has not
// caused, which includes a failed assertion of an operator.
func (w *Orders) explainDeadLetters(letters []*operators.DeadLetter) (refused map[*report]bool, errs []error) {
	refused = map[*report]bool{}
	for _, d := range letters {
		at, err := findEventTime(d)
		if err != nil {
			errs = append(errs, fmt.Errorf("dead letter %s: %w", d.ID, err))
		} else if r := w.reports[at]; r != nil && r.explains(d.Code) {
			refused[r] = true
		} else {
			errs = append(errs, fmt.Errorf("%s of %s at %s is refused with %s for no reason that the shop knows: %v", d.Type, d.Key, at, d.Code, d.Fields))
		}
	}
	return refused, errs
}

// findEventTime returns the time of the event that a dead letter refuses. One that was parked fails in a later
// call, whose message names its row, which begins with that time.
func findEventTime(d *operators.DeadLetter) (state.Time, error) {
	if d.Type != "event.resumed" {
		return d.Cause.Time, nil
	}
	row := string(d.Payload.Raw) // a replica that has restarted has only the bytes
	if parked, decoded := d.Payload.Value.(*order.Resumed); decoded {
		row = parked.Row
	}
	const digits = 19
	text, _, _ := strings.Cut(row, "/")
	micros, err := strconv.ParseInt(text[max(0, len(text)-digits):], 10, 64)
	return state.Time(micros), err
}

// explains reports whether the shop knows why its event could be refused with a code. It knows no reason to
// refuse a sale, a receipt of goods, or a shipment without substitutes.
func (r *report) explains(code string) bool {
	o := r.order
	if code == r.refusal || o == nil {
		return code == r.refusal
	}
	switch r.kind + " " + code {
	case "order.cancelled cancel_exceeds", "order.rejected reject_exceeds", "order.picking nothing_reserved", "order.ready nothing_reserved",
		"order.placed order_picked":
		return true // the shop does not keep track of what is left
	case "order.cancelled line_unknown":
		return len(o.versions) > 1
	case "order.placed order_cancelled":
		return o.cancelled || o.substituted // a replaced unit counts as cancelled once it was shipped after all, and voided
	case "order.placed edit_outdated", "order.placed order_unknown":
		return o.unordered
	case "order.shipped substitute_invalid", "order.collected substitute_invalid", "return.received return_exceeds", "return.received line_unknown",
		"shipment.voided shipment_unknown", "shipment.voided void_exceeds", "shipment.voided missing_field":
		return o.isDoubtful()
	}
	return false
}

// compareShelves compares each shelf with its book, which lacks what refused events have moved.
func (w *Orders) compareShelves(f *sim.Final, book map[shelfKey]int64, refused map[*report]bool) (errs []error) {
	want := maps.Clone(w.shelves)
	for at := range book {
		want[at] += 0 // also a shelf that the shop does not have
	}
	for r := range refused {
		for _, m := range r.moved {
			want[m.shelfKey] -= m.units
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(want), func(a, b shelfKey) int { return cmp.Or(cmp.Compare(a.sku, b.sku), cmp.Compare(a.location, b.location)) }) {
		if f.Counts[shelvesCompared]++; book[at] != want[at] {
			errs = append(errs, fmt.Errorf("V3: %s at %s: the book has %d, the shelf %d", at.sku, at.location, book[at], want[at]))
		}
	}
	if n := w.counts[guardedGoodsMissing]; n > 0 {
		errs = append(errs, fmt.Errorf("V2: %d orders were allocated guarded goods that were not on the shelf", n))
	}
	return errs
}

// checkGrants follows every stock level. Whenever more is reserved than before, all of it must be on hand, and
// neither withheld nor safety stock (V2). It works this limit out itself, and does not read the product's ATP.
func checkGrants(f *sim.Final) (errs []error) {
	reserved := map[string]int64{}
	for _, rec := range f.Records {
		l, ok := rec.Payload.Value.(*event.StockLevel)
		if !ok {
			continue
		}
		if limit := l.OnHand - l.Withheld - l.SafetyStock; l.Reserved > reserved[rec.Key] {
			if f.Counts["grant compared with the stock"]++; l.Reserved == limit {
				f.Counts["grant of the last unit"]++
			} else if l.Reserved > limit {
				errs = append(errs, fmt.Errorf("V2: %s: a grant takes what is reserved from %d to %d, but only %d could be promised", rec.Key, reserved[rec.Key], l.Reserved, limit))
			}
		}
		reserved[rec.Key] = l.Reserved
	}
	return errs
}

func (w *Orders) checkOutput(f *sim.Final) []error {
	out := check.NewOutput()
	for _, v := range w.versions { // of reservations
		out.AddVersion(v)
	}
	for _, o := range w.orders {
		for i := 0; i < len(o.versions) && len(o.versions) > 1; i++ {
			out.AddVersion(&event.OrderPlaced{Order: o.versions[i].Order, Lines: listGoods(o.versions[i].Lines)})
		}
	}
	for _, rec := range f.Records {
		out.Add(rec)
	}
	return toErrors(out.Violations())
}

// checkRecords checks what needs the shop's knowledge of its orders and reservations, and counts the paths taken.
func (w *Orders) checkRecords(f *sim.Final) (errs []error) {
	first, taken := map[string]*event.AllocationDecided{}, map[string]*event.OrderChanged{}
	had := map[string][]event.Part{} // what was readdressed or voided since an order's last decision
	countRelease := func(path, key, reason string, lines []event.ReleasedLine) {
		if f.Counts[path+reason]++; reason == "shortfall" && slices.Contains(guardedGoods, lines[0].SKU) {
			errs = append(errs, fmt.Errorf("V2: %s loses %s in a shortfall, although none has left without a reservation", key, lines[0].SKU))
		}
	}
	for _, rec := range f.Records {
		switch e := rec.Payload.Value.(type) {
		case *event.AllocationDecided:
			first[e.Order] = cmp.Or(first[e.Order], e)
			errs = append(errs, checkDelivery(f, w.byNumber[e.Order], e, had[e.Order])...)
			delete(had, e.Order)
		case *event.AllocationReleased:
			for i := 0; i < len(e.Lines) && e.Reason == "readdressed"; i++ {
				had[e.Order] = append(had[e.Order], e.Lines[i].Parts...)
			}
			countRelease("allocation released: ", rec.Key, e.Reason, e.Lines)
		case *event.ReservationReleased:
			countRelease("reservation released: ", rec.Key, e.Reason, e.Lines)
		case *event.OrderChanged:
			for i := 0; i < len(e.Lines) && e.Change == event.ChangeVoided; i++ {
				had[e.Order] = append(had[e.Order], e.Lines[i].Parts...)
			}
			if f.Counts["order changed: "+e.Change]++; e.Change == event.ChangeTakenOver && first[e.Order] == nil {
				taken[e.Order] = e
			}
		}
	}
	for _, o := range w.orders {
		switch e := o.versions[0]; {
		case first[e.Order] == nil:
			errs = append(errs, fmt.Errorf("V13: order %s was never decided", e.Order))
		case e.Reservation != "" && o.guarded:
			errs = append(errs, w.checkTakeover(f, e, taken[e.Order], first[e.Order])...)
		}
	}
	return errs
}

// checkDelivery checks that a pickup is at one store, which is one that the order has named, and that a decision keeps the promise.
// Only goods that the order had before a change of address or a void may be late, since neither is to cost it its goods.
func checkDelivery(f *sim.Final, o *shopOrder, d *event.AllocationDecided, had []event.Part) (errs []error) {
	for _, l := range d.Lines {
		for path, holds := range map[string]bool{"line of a bundle": l.Bundle != nil, "line without stock": l.WithoutStock, "line backordered": l.Outcome == event.Backordered} {
			if holds {
				f.Counts[path]++
			}
		}
	}
	e, parts := o.versions[0], allocatedParts(d) // no edit changes the promise, or makes a delivery of a pickup
	for _, p := range parts {
		isMeant := func(v *event.OrderPlaced) bool {
			return v.Pickup.Location == p.location || v.Pickup.Location == "" && p.location != shopPlaces[0]
		}
		if e.Pickup != nil && (p.location != parts[0].location || !slices.ContainsFunc(o.versions, isMeant)) {
			errs = append(errs, fmt.Errorf("order %s attempt %d: a pickup at %q has goods at %s and %s", d.Order, d.Attempt, e.Pickup.Location, parts[0].location, p.location))
		}
		if e.PromisedBy != 0 && !slices.ContainsFunc(d.Deliveries, func(x event.Delivery) bool { return x.Location == p.location }) {
			errs = append(errs, fmt.Errorf("order %s attempt %d: it has a promise, but its goods at %s have no date", d.Order, d.Attempt, p.location))
		}
	}
	if e.Pickup != nil && len(parts) > 0 {
		f.Counts[map[bool]string{true: "pickup at a named store", false: "pickup at the nearest store"}[e.Pickup.Location != ""]]++
	}
	for _, x := range d.Deliveries {
		switch date := max(x.ArrivesBy, x.ReadyAt); {
		case e.PromisedBy == 0:
		case date <= e.PromisedBy:
			f.Counts["promise kept"]++
		case !slices.ContainsFunc(had, func(p event.Part) bool { return p.Location == x.Location }):
			errs = append(errs, fmt.Errorf("order %s attempt %d: goods from %s come at %s, promised by %s", d.Order, d.Attempt, x.Location, date, e.PromisedBy))
		}
	}
	return errs
}

// checkTakeover checks that an order of guarded goods takes over all that it wants of a live reservation, and is then
// allocated at least that. A promise or a service may rule the reservation's places out, and a pickup its day.
func (w *Orders) checkTakeover(f *sim.Final, e *event.OrderPlaced, change *event.OrderChanged, d *event.AllocationDecided) (errs []error) {
	if change == nil || len(change.Lines) == 0 {
		f.Counts["takeover of nothing"]++
	}
	c := w.carts[e.Reservation]
	if c == nil || !c.live || change != nil && strings.Contains(change.Because, "in time") {
		return nil
	}
	wanted, held, taken, allocated := map[string]int64{}, map[string]int64{}, map[string]int64{}, map[string]int64{}
	for _, l := range listGoods(e.Lines) {
		wanted[l.SKU] += l.Quantity
	}
	for _, p := range allocatedParts(&event.AllocationDecided{Lines: c.decision.Lines}) {
		held[p.sku] += p.quantity
	}
	for _, l := range cmp.Or(change, &event.OrderChanged{}).Lines {
		taken[l.SKU] += l.Quantity
	}
	for _, p := range allocatedParts(d) {
		allocated[p.sku] += p.quantity
	}
	whole := maps.Equal(taken, wanted) // otherwise a policy without partial orders may fail it
	if whole {
		f.Counts["takeover of a live reservation"]++
	} else if len(taken) > 0 {
		f.Counts["takeover of a part"]++
	}
	for _, sku := range guardedGoods {
		due := min(wanted[sku], held[sku])
		if taken[sku] != due || allocated[sku] < due && e.PromisedBy == 0 && e.Service == "" && (whole || w.partialOrders && e.Pickup == nil) {
			errs = append(errs, fmt.Errorf("order %s wants %d of %s and %s holds %d, but it takes over %d and is allocated %d: %s",
				e.Order, wanted[sku], sku, e.Reservation, held[sku], taken[sku], allocated[sku], d.Because))
		}
	}
	return errs
}

package order_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// settleSteps delivers everything, and lets the pauses of searches and indexes pass.
func (n *network) settleSteps() {
	for range 200 {
		n.Settle()
		n.Now += state.Millisecond
	}
}

// describeRow describes stores that stand in a row from south to north, with some units of each SKU.
func describeRow(tell func(string, state.Visitable), stores int, capacity, units int64, skus ...string) {
	for i := range stores {
		l := &event.Location{Location: shopName(i), Kind: "store", DailyCapacity: capacity,
			Lat: 40*state.One + state.Decimal(i)*state.One/200, Lon: 100 * state.One}
		tell("location", l)
		for _, sku := range skus {
			tell("stock.counted", &event.StockCounted{SKU: sku, Location: l.Location, Pool: "store", Quantity: units})
		}
	}
}

// Orders that all want the nearest store search at the same time, and some are rejected or cancelled meanwhile. In any order
// of the messages each is decided, and the books agree.
func TestSearchesRace(t *testing.T) {
	plan, secondRounds := buildPlan(t), 0
	for seed := range uint64(20) {
		n := newNetwork(plan, seed)
		describeRow(n.Tell, 70, int64(seed%3), 1, "A", "B")
		if seed%2 == 0 { // otherwise the first orders come before the index
			n.settleSteps()
		}
		for i := range 12 {
			o := newOrder(fmt.Sprint("O", i), event.Line{SKU: "A", Quantity: 1 + int64(i%2)}, event.Line{SKU: "B", Quantity: 1})
			o.Destination = &event.Destination{Lat: 40 * state.One, Lon: 100 * state.One}
			n.Tell("order.placed", o)
			if i%5 == 4 {
				n.Tell("order.cancelled", &event.OrderCancelled{Order: o.Order})
			}
			for range n.Rand.IntN(20) {
				n.Step()
			}
		}
		n.settleSteps()
		n.verify(t, seed)
		for i := range 12 {
			if parts := n.line(t, fmt.Sprint("O", i), 1).Parts; len(parts) > 0 && parts[0].Round > 1 {
				secondRounds++
			}
		}
	}
	if secondRounds == 0 {
		t.Error("no claim was refused: the test sees nothing")
	}
}

func decideIn(t *testing.T, rig *operatortest.Rig, o *event.OrderPlaced) *event.AllocationDecided {
	t.Helper()
	records := tell(t, rig, "order.placed", o).Records
	later, err := rig.Step(state.Second)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range append(records, later.Records...) {
		if d, ok := r.Payload.Value.(*event.AllocationDecided); ok && d.Order == o.Order {
			return d
		}
	}
	t.Fatalf("%s is not decided", o.Order)
	return nil
}

// The level of 0.3.0 keeps its cut, by which a pickup fails at a store that has the goods. From the moment of the upgrade on it succeeds.
func TestUpgradeEndsTheCut(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.PlaceSearch-1, 1, buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	send := func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }
	describeRow(send, 2000, 0, 5, "A")
	send("location", &event.Location{Location: "shop-1999", Kind: "store", Lat: 45 * state.One, Lon: 100 * state.One})
	send("stock.counted", &event.StockCounted{SKU: "A", Location: "shop-1999", Pool: "store", Quantity: 4})
	pickUp := func(number string) int {
		o := newOrder(number, event.Line{SKU: "A", Quantity: 5})
		o.Pickup = &event.Pickup{Location: "shop-1999"}
		return len(decideIn(t, rig, o).Lines[0].Parts)
	}
	if parts := pickUp("before"); parts != 0 {
		t.Errorf("below the level a pickup gets %d parts; want none, as in 0.3.0", parts)
	}
	if err := rig.Raise(feature.Newest); err != nil {
		t.Fatal(err)
	}
	if parts := pickUp("after"); parts != 1 {
		t.Errorf("right after the upgrade a pickup gets %d parts; want what its store has", parts)
	}
}

// An order that needs more places than it can have gets the fullest, and says so.
func TestOrderOfTooManyPlaces(t *testing.T) {
	rig, err := operatortest.NewRig(buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	send := func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }
	describeRow(send, 1500, 0, 1, "A")
	send("stock.counted", &event.StockCounted{SKU: "A", Location: "shop-1499", Pool: "store", Quantity: 100})
	d := decideIn(t, rig, newOrder("O1", event.Line{SKU: "A", Quantity: 2000}))
	var units int64
	for _, p := range d.Lines[0].Parts {
		units += p.Quantity
	}
	if least := int64(100 + sourcing.MaxSuppliers - 1); units < least || !strings.Contains(d.Because, sourcing.WhyCut) {
		t.Errorf("it gets %d units because %q; want at least %d, and the reason %q", units, d.Because, least, sourcing.WhyCut)
	}
}

// As many stores as an order can have send one unit each, against their capacities. An edit keeps them all, and a new address has them decided again.
func TestOrderOfMostPlaces(t *testing.T) {
	rig, err := operatortest.NewRig(buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	describeRow(func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }, 2*sourcing.MaxSuppliers, 5, 1, "A", "B")
	tell(t, rig, "delivery_service", &event.DeliveryService{Service: strings.Repeat("slow ", 10) + "post", Days: 3})
	d := decideIn(t, rig, newOrder("O1", event.Line{SKU: "A", Quantity: sourcing.MaxSuppliers}))
	if len(d.Lines[0].Parts) != sourcing.MaxSuppliers {
		t.Errorf("it gets %d parts because %q; want %d", len(d.Lines[0].Parts), d.Because, sourcing.MaxSuppliers)
	}
	stored, err := rig.Query("allocation", "decision", "O1", &order.DecisionQuestion{})
	if err != nil || !slices.Equal(stored.(*order.DecisionState).Decision.Deliveries, d.Deliveries) {
		t.Errorf("its stored dates differ from the %d that were published; error %v", len(d.Deliveries), err)
	}
	edited := newOrder("O1", event.Line{SKU: "A", Quantity: sourcing.MaxSuppliers}, event.Line{SKU: "B", Quantity: 1})
	edited.Edit = true
	for _, line := range decideIn(t, rig, edited).Lines {
		if int64(len(line.Parts)) != line.Quantity {
			t.Errorf("after the edit, line %d has %d parts; want %d", line.Line, len(line.Parts), line.Quantity)
		}
	}
	allocation := *policy.Default(policy.NameAllocation).Allocation
	allocation.Readdress = true
	tell(t, rig, "policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &allocation})
	moved := *edited
	moved.Destination = &event.Destination{Lat: 50 * state.One, Lon: 100 * state.One}
	parts := 0
	for _, line := range decideIn(t, rig, &moved).Lines {
		parts += len(line.Parts)
	}
	if parts != sourcing.MaxSuppliers+1 {
		t.Errorf("the decision for the new address has %d parts; want all %d", parts, sourcing.MaxSuppliers+1)
	}
}

// wideLine is a shop whose places have the longest names and one unit each, so that a few hundred fill the room of a line.
type wideLine struct {
	rig     *operatortest.Rig
	because string // of the last change
}

// Each version of a wide line asks for unitsPerVersion more, and so many versions fill its room.
const unitsPerVersion, fillingVersions = 30, 9

func openWideLine(t *testing.T) *wideLine {
	w := &wideLine{rig: bigShop(t, 0, 0)}
	for i := range 2 * unitsPerVersion * fillingVersions {
		location, pool := shopName(i)+strings.Repeat("-", 500), strings.Repeat("p", event.MaxText)
		tell(t, w.rig, "location", &event.Location{Location: location, Pools: []string{pool}, Lat: 50 * state.One, Lon: state.Decimal(i+1) * state.One / 100})
		tell(t, w.rig, "stock.counted", &event.StockCounted{SKU: "A", Location: location, Quantity: 1})
	}
	w.rig.Emitted = func(record *operators.Record) {
		if e, isChange := record.Payload.Value.(*event.OrderChanged); isChange {
			w.because = e.Because
		}
	}
	return w
}

// A line that is edited again and again gets no more parts than it has room for, and its decision says so.
func TestLineGrowsUntilItsRowIsFull(t *testing.T) {
	w := openWideLine(t)
	var o *event.OrderPlaced
	var d *event.AllocationDecided
	for version := range int64(fillingVersions + 1) {
		o = newOrder("O1", event.Line{SKU: "A", Quantity: (version + 1) * unitsPerVersion})
		o.Edit = version > 0
		d = decideIn(t, w.rig, o)
	}
	if !strings.Contains(d.Because, sourcing.WhyCut) {
		t.Errorf("the last decision's reason is %q; want %q", d.Because, sourcing.WhyCut)
	}
	allocation := *policy.Default(policy.NameAllocation).Allocation
	allocation.Readdress = true
	tell(t, w.rig, "policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &allocation})
	o.Lines[0].Quantity, o.Destination = fillingVersions*unitsPerVersion, &event.Destination{Lat: 50 * state.One, Lon: 100 * state.One}
	tell(t, w.rig, "order.placed", o)
	if want := "not decided again: a line has too many places"; w.because != want {
		t.Errorf("a new address is answered with %q; want %q", w.because, want)
	}
}

// A reservation that is too wide to be held is released, and its order is decided anew.
func TestWideReservationIsReleasedToItsOrder(t *testing.T) {
	w := openWideLine(t)
	var o *event.OrderPlaced
	for version := range int64(fillingVersions) {
		o = newOrder("O1", event.Line{SKU: "A", Quantity: (version + 1) * unitsPerVersion})
		tell(t, w.rig, "reservation.placed", &event.ReservationPlaced{Reservation: "cart", Owner: "web", Channel: o.Channel, Lines: o.Lines, Expires: w.rig.Now() + state.Hour})
		if _, err := w.rig.Step(state.Second); err != nil {
			t.Fatal(err)
		}
	}
	o.Reservation = "cart"
	d := decideIn(t, w.rig, o)
	parts := int64(len(d.Lines[0].Parts))
	if parts < unitsPerVersion || !strings.Contains(d.Because, sourcing.WhyCut) || !strings.Contains(w.because, "too many places") {
		t.Errorf("the order gets %d parts because %q, and its change says %q; want at least %d, and both reasons", parts, d.Because, w.because, unitsPerVersion)
	}
	var reserved int64
	if err := w.rig.Rows("inventory", "A", func(_ *state.Table, _ string, row state.Visitable) {
		if shelf, isShelf := row.(*inventory.Shelf); isShelf {
			reserved += shelf.Marks.Reserved
		}
	}); err != nil {
		t.Fatal(err)
	}
	if reserved != parts {
		t.Errorf("%d units are reserved; want only the order's %d", reserved, parts)
	}
}

// No SKU of this order has many shelves, but together they are at more places than a market without a search holds.
func TestOrderOfManyLocalSKUs(t *testing.T) {
	rig, err := operatortest.NewRig(buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	var lines []event.Line
	for i := range sourcing.MaxPlaces + 50 {
		tell(t, rig, "stock.counted", &event.StockCounted{SKU: skuName(i), Location: shopName(i), Quantity: 1})
		lines = append(lines, event.Line{SKU: skuName(i), Quantity: 1})
	}
	for _, line := range decideIn(t, rig, newOrder("O1", lines...)).Lines {
		if line.Outcome != event.Allocated {
			t.Fatalf("%s is %s because %q; want it allocated", line.SKU, line.Outcome, line.Reason)
		}
	}
}

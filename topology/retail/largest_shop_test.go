package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/ordering"
)

// extent says in which respects a document is large.
type extent struct {
	name   string
	tier   tier.Tier
	lines  int  // with the parts of bundles
	skus   int  // which the lines take in turn
	places int  // over which the SKUs are dealt. Each has a daily capacity
	spread int  // places that one line needs
	parts  int  // of each bundle; 0 for none
	groups int  // 0 for one
	long   bool // all names have the greatest length
}

// largeShop is a retailer that has everything switched on, and the goods of one large document.
type largeShop struct {
	extent
	t       *testing.T
	rig     *operatortest.Rig
	output  *check.Output
	decided int64 // units that decisions have reserved, less those that releases have named

	decisionIDs []string
	takenOver   string // why the last handover gave nothing
}

var largeBuyer = []event.Identifier{{Type: "loyalty", Value: "00112233445566778899aabbccddeeff"}}

func openLargeShop(t *testing.T, x extent) *largeShop {
	rig, err := operatortest.NewRigOf(max(1, x.groups), buildPlan(t), state.Time(1_780_000_000)*state.Second)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	s := &largeShop{extent: x, t: t, rig: rig, output: check.NewOutput()}
	allocation := *policy.Default(policy.NameAllocation).Allocation
	credit, coupons, scores := event.DefaultCreditPolicy(), event.DefaultCouponsPolicy(), event.DefaultScoresPolicy()
	allocation.Readdress, allocation.OnlineDemand, allocation.ReservationTTL = true, true, state.Hour
	credit.Enabled, coupons.Enabled, scores.Enabled = true, true, true
	for _, p := range []*event.PolicyPublished{
		{Name: policy.NameAllocation, Allocation: &allocation}, {Name: policy.NameCredit, Credit: credit}, {Name: policy.NameCoupons, Coupons: coupons},
		{Name: policy.NameScores, Scores: scores}, {Name: policy.NameReports, Reports: &event.ReportsPolicy{CountSales: true}},
	} {
		s.tell("policy.published", p)
	}
	s.tell("delivery_service", &event.DeliveryService{Service: s.pad("post"), Cutoff: "18:00", Days: 2})
	for i := range x.places + 1 { // the last one is a spare
		s.tell("location", &event.Location{Location: s.place(i), Pools: []string{s.pad("pool")}, TakesReturns: true, DailyCapacity: 1_000,
			Lat: 50*state.One + state.Decimal(i)*state.One/1_000, Lon: state.One})
	}
	for first := 0; x.parts > 0 && first < x.lines; first += x.parts {
		bundle := &event.Product{SKU: s.pad(fmt.Sprint("bundle", first))}
		for i := range x.parts {
			bundle.Parts = append(bundle.Parts, event.BundlePart{SKU: s.sku(first + i), Quantity: 1})
		}
		s.tell("product", bundle)
	}
	return s
}

func (s *largeShop) pad(name string) string {
	if !s.long {
		return name
	}
	return name + strings.Repeat("-", event.MaxText-len(name))
}

func (s *largeShop) sku(line int) string { return s.pad(fmt.Sprint("sku", line%s.skus)) }
func (s *largeShop) place(i int) string  { return s.pad(fmt.Sprint("place", i)) }

// listLines returns the document's lines, each with so many units for each place that it needs.
func (s *largeShop) listLines(each int64) (lines []event.Line) {
	for i := 0; i < s.lines; i += max(1, s.parts) {
		l := event.Line{Line: int64(event.MaxLine - 2*s.lines + i), SKU: s.sku(i), Quantity: each * int64(s.spread), UnitPrice: 64 * state.One}
		if s.parts > 0 {
			l.SKU = s.pad(fmt.Sprint("bundle", i))
		}
		lines = append(lines, l)
	}
	return lines
}

// visitShelves calls fn with each SKU and place, and the units there that give each line one.
func (s *largeShop) visitShelves(fn func(sku, place string, units int64)) {
	for i := range s.skus {
		for j := range s.spread {
			fn(s.sku(i), s.place((i+j)%s.places), int64(s.lines/s.skus))
		}
	}
}

// receive brings the goods of listLines(each).
func (s *largeShop) receive(each int64) {
	s.wait(state.Second)
	document := s.rig.Now().String()
	s.visitShelves(func(sku, place string, units int64) {
		s.tell("stock.received", &event.StockReceived{SKU: sku, Location: place, Quantity: each * units, Document: document + place[:min(len(place), 9)]})
	})
	s.wait(state.Second)
}

func (s *largeShop) newOrder(each int64) *event.OrderPlaced {
	return &event.OrderPlaced{Order: s.pad("order"), Channel: "own_online", Location: s.pad("web"), Staff: s.pad("staff"), Currency: "EUR",
		Customer: largeBuyer, PaymentToken: "card", Destination: &event.Destination{Lat: 50 * state.One, Lon: state.One}, Lines: s.listLines(each)}
}

func (s *largeShop) tell(eventType string, e state.Visitable) {
	s.t.Helper()
	switch e := e.(type) {
	case *event.OrderPlaced:
		s.announceVersion(e.Order, e.Lines)
	case *event.ReservationPlaced:
		s.announceVersion(order.ReservationPrefix+e.Reservation, e.Lines)
	}
	s.readEffects(s.rig.Tell(eventType, e, operatortest.Envelope{}))
}

// announceVersion tells the check of the output how much may be allocated.
func (s *largeShop) announceVersion(key string, lines []event.Line) {
	version := &event.OrderPlaced{Order: key}
	for i := range s.lines {
		version.Lines = append(version.Lines, event.Line{SKU: s.sku(i), Quantity: lines[0].Quantity})
	}
	s.output.AddVersion(version)
}

func (s *largeShop) wait(d state.Time) {
	s.t.Helper()
	s.readEffects(s.rig.Step(d))
}

func (s *largeShop) readEffects(effects *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Replies { // an import is refused without a dead letter
		if r.Code != "" {
			s.t.Fatalf("refused with %s: %s", r.Code, r.Detail)
		}
	}
	for _, r := range effects.Records {
		s.output.Add(r)
		var decided []event.DecidedLine
		var released []event.ReleasedLine
		switch e := r.Payload.Value.(type) {
		case *event.AllocationDecided:
			decided, s.decisionIDs = e.Lines, append(s.decisionIDs, r.ID)
		case *event.ReservationDecided:
			decided = e.Lines
		case *event.AllocationReleased:
			released = e.Lines
		case *event.ReservationReleased:
			released = e.Lines
		case *event.OrderChanged:
			if e.Change == event.ChangeTakenOver {
				s.takenOver = e.Because
			}
		}
		for _, l := range decided {
			s.decided += sumParts(l.Parts)
		}
		for _, l := range released {
			s.decided -= sumParts(l.Parts)
		}
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.t.Fatalf("dead letter %s of %s at stage %s: %.300s", d.Code, d.Type, d.Stage, fmt.Sprint(d.Fields))
		}
	}
}

func sumParts(parts []event.Part) (units int64) {
	for _, p := range parts {
		units += p.Quantity
	}
	return units
}

// shelved is what the shelves have, in the measure of [largeShop.listLines].
type shelved struct{ onHand, reserved int64 }

// run takes a step of the document's life, reports its work, and checks what it leaves on the shelves.
func (s *largeShop) run(name string, want shelved, step func()) {
	s.t.Helper()
	s.rig.Peak = core.Peak{}
	step()
	s.wait(state.Second)
	s.t.Logf("%s: %s", name, s.rig.Peak.Work)
	if faults := s.output.Violations(); len(faults) > 0 {
		s.t.Fatalf("%s: %.300s", name, faults[0])
	}
	// A document is applied whole, so its work may grow with its parts and places, but not with their square.
	const callsPerPart, rowsPerPart = 40, 300
	size := s.lines*s.spread + s.places
	if w := s.rig.Peak.Work; w.Calls > core.Budget.Calls+callsPerPart*size || w.Rows > core.Budget.Rows+rowsPerPart*size {
		s.t.Errorf("%s: %s for %d parts and places; want at most %d calls and %d rows for each, beside the budget", name, w, size, callsPerPart, rowsPerPart)
	}
	var got shelved
	for i := range s.skus {
		if a, known := s.ask(ordering.StageInventory, "stock", s.sku(i), &inventory.StockQuestion{}).(*inventory.StockAnswer); known {
			for _, p := range a.Places {
				got.onHand, got.reserved = got.onHand+p.OnHand, got.reserved+p.Reserved
			}
		}
	}
	if units := s.countUnits(); got != (shelved{want.onHand * units, want.reserved * units}) {
		s.t.Fatalf("%s: the shelves have %+v; want %d times %+v", name, got, units, want)
	}
}

// countUnits returns the units of listLines(1).
func (s *largeShop) countUnits() int64 { return int64(s.lines * s.spread) }

// wantPublished checks that the records have told of all units.
func (s *largeShop) wantPublished(each int64) {
	s.t.Helper()
	if want := each * s.countUnits(); s.decided != want {
		s.t.Fatalf("the records have reserved and not released %d units; want %d", s.decided, want)
	}
}

// wantTotal checks the units of an outcome.
func (s *largeShop) wantTotal(outcome string, each int64) {
	s.t.Helper()
	a, _ := s.ask(ordering.StageTotals, "totals", "EUR", &statistics.TotalsQuestion{Outcome: outcome}).(*statistics.TotalsAnswer)
	if want := each * s.countUnits(); a == nil || a.Outcomes[0].Units != want {
		s.t.Fatalf("totals %+v; want %d units %s", a, want, outcome)
	}
}

func (s *largeShop) ask(stage, query, key string, q state.Visitable) state.Visitable {
	s.t.Helper()
	answer, err := s.rig.Query(stage, query, key, q)
	if err != nil {
		s.t.Fatal(err)
	}
	return answer
}

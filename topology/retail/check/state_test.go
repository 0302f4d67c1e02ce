package check_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/ordering"
)

func wantCodes(t *testing.T, vs check.Violations, want string) {
	t.Helper()
	var codes []string
	for _, v := range vs {
		if !slices.Contains(codes, v.Code) {
			codes = append(codes, v.Code)
		}
	}
	slices.Sort(codes)
	wanted := strings.Fields(want)
	slices.Sort(wanted)
	if !slices.Equal(codes, wanted) {
		t.Errorf("violations %v; want codes %v", vs, wanted)
	}
}

// shop is a small state made by hand: one SKU, one order, one day, in agreement.
type shop struct {
	plan    *topology.Plan
	shelf   inventory.Shelf
	account inventory.Accounts
	claim   hold.Claim
	head    orderrow.Head
	line    orderrow.Line
	parcel  orderrow.Parcel
	day     hold.CapacityDay
	dayHold hold.Claim
	search  *orderrow.Search
}

func newShop(t *testing.T) *shop {
	t.Helper()
	plan := storytest.BuildPlan(t, &ordering.Feature{})
	part := event.HoldPart{Line: 1, Location: "p", Pool: "store", Quantity: 2}
	return &shop{
		plan:    plan,
		shelf:   inventory.Shelf{Location: "p", Pool: "store", OnHand: 3, Marks: hold.Marks{Reserved: 2}},
		account: inventory.Accounts{Supplier: -3, OnHand: 3},
		claim:   hold.Claim{Order: "O1", Attempt: 1, Round: 1, State: hold.Decided, Parts: []event.HoldPart{part}},
		head:    orderrow.Head{Phase: orderrow.Decided, Lines: 1, Attempt: 1, Reserved: 2},
		line: orderrow.Line{Line: 1, SKU: "A", Quantity: 3, Failed: 1,
			Parts: []orderrow.ReservedPart{{Attempt: 1, Round: 1, Location: "p", Pool: "store", Quantity: 2}}},
		parcel:  orderrow.Parcel{Attempt: 1, Capacity: "p/2026-06-01", Round: 1, Reserved: 2},
		day:     hold.CapacityDay{Marks: hold.Marks{Reserved: 1}},
		dayHold: hold.Claim{Order: "O1", Attempt: 1, Round: 1, State: hold.Decided, Parts: []event.HoldPart{{Location: "p", Quantity: 1}}},
	}
}

func (s *shop) check(t *testing.T, quiet bool) check.Violations {
	t.Helper()
	store := memstate.New(s.plan.Tables(), codec.New())
	set := func(stage, key, table, row string, v state.Visitable) {
		for _, tab := range s.plan.Stage(stage).Decl.Tables {
			if tab.Name == table {
				store.Cell(state.CellID{Stage: s.plan.Stage(stage).ID, Key: key}).Set(tab, row, v, 0)
				return
			}
		}
		t.Fatalf("no table %s of %s", table, stage)
	}
	set(ordering.StageInventory, "A", "shelves", "p", &s.shelf)
	set(ordering.StageInventory, "A", "accounts", "", &s.account)
	set(ordering.StageInventory, "A", "claims", "O1", &s.claim)
	set(ordering.StageCapacity, "p/2026-06-01", "days", "", &s.day)
	set(ordering.StageCapacity, "p/2026-06-01", "claims", "O1", &s.dayHold)
	set(ordering.StageAllocation, "O1", "heads", "head", &s.head)
	set(ordering.StageAllocation, "O1", "lines", "1", &s.line)
	set(ordering.StageAllocation, "O1", "parcels", "1", &s.parcel)
	if s.search != nil {
		set(ordering.StageAllocation, "O1", "searches", "", s.search)
	}
	store.Commit(1)
	vs, err := check.State(s.plan, []check.View{{Reader: store.View(), Shards: []state.Shard{0}}}, quiet)
	if err != nil {
		t.Fatal(err)
	}
	return vs
}

func TestState(t *testing.T) {
	tests := []struct {
		name   string
		change func(s *shop)
		busy   bool
		want   string
	}{
		{name: "good", change: func(*shop) {}},
		{name: "oversold", change: func(s *shop) { s.shelf.OnHand, s.account = 1, inventory.Accounts{Supplier: -1, OnHand: 1} }, want: check.CodeOversell},
		{name: "ledger out of balance", change: func(s *shop) { s.account.Supplier = -4 }, want: check.CodeLedger},
		{name: "shelves differ from the account", change: func(s *shop) { s.account = inventory.Accounts{Supplier: -5, OnHand: 5} }, want: check.CodeLedger},
		{name: "marks differ from claims", change: func(s *shop) { s.shelf.Marks.Reserved = 3 }, want: check.CodeMarks},
		{name: "a unit of a line lost", change: func(s *shop) { s.line.Failed = 0 }, want: check.CodeAccounting},
		{name: "a line of the order lost", change: func(s *shop) { s.head.Lines = 2 }, want: check.CodeAccounting},
		{name: "negative", change: func(s *shop) { s.line.Failed, s.line.Cancelled = -1, 2 }, want: check.CodeAccounting},
		{name: "returned more than shipped", change: func(s *shop) { s.line.Returned = 1 }, want: check.CodeAccounting},
		{name: "waits for nothing", change: func(s *shop) { s.line.Waiting, s.line.Failed = 1, 0 }, want: check.CodeAccounting},
		{name: "only the SKU knows", change: func(s *shop) { s.line.Parts, s.line.Failed, s.head.Reserved = nil, 3, 0 }, want: check.CodeReservation},
		{name: "in flight", busy: true, change: func(s *shop) { s.line.Parts, s.line.Failed, s.head.Reserved = nil, 3, 0 }},
		{name: "another pool", change: func(s *shop) { s.line.Parts[0].Pool = "web" }, want: check.CodeReservation},
		{name: "undecided claim", change: func(s *shop) { s.claim.State, s.shelf.Marks.Undecided = hold.Granted, 2 },
			want: check.CodeUndecided + " " + check.CodeReservation},
		{name: "undecided order", change: func(s *shop) { s.head.Phase = orderrow.Holding }, want: check.CodeUndecided},
		{name: "parcel without capacity", change: func(s *shop) { s.parcel.Capacity = "" }, want: check.CodeReservation},
		{name: "day's marks", change: func(s *shop) { s.day.Marks.Reserved = 2 }, want: check.CodeMarks},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newShop(t)
			tt.change(s)
			wantCodes(t, s.check(t, !tt.busy), tt.want)
		})
	}
}

func TestDecidedOrderKeepsNothingOfAnAttempt(t *testing.T) {
	for name, leave := range map[string]func(*shop){
		"pending":   func(s *shop) { s.head.Pending = 1 },
		"refused":   func(s *shop) { s.head.Refused = 1 },
		"request":   func(s *shop) { s.head.Request = "r" },
		"search":    func(s *shop) { s.search = new(orderrow.Search) },
		"held":      func(s *shop) { s.head.EditExtras().Held = true },
		"preferred": func(s *shop) { s.head.EditExtras().Preferred = "p" },
		"now":       func(s *shop) { s.head.EditExtras().Now = 1 },
		"isdelayed": func(s *shop) { s.head.EditExtras().IsDelayed = true },
		"readmits":  func(s *shop) { s.head.EditExtras().Readmits = true },
		"move":      func(s *shop) { s.head.EditExtras().Move = new(orderrow.Move) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			leave(s)
			wantCodes(t, s.check(t, false), check.CodeAccounting)
			s.head.Phase = orderrow.Holding
			wantCodes(t, s.check(t, false), "")
		})
	}
}

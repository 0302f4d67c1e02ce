package tally

import (
	"cmp"
	"slices"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/preview"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// watcher takes the notes of one run.
type watcher struct {
	tally *Tally
	run   int64
	name  string
	cores backtest.Cores
	group int // whose entry is being noted

	orderStage, actionStage *topology.Stage
	allocation              *order.Allocation
	heads                   headCache
	lineRows                operators.Table[orderrow.Line]
	decisions, explanations operators.Table[order.Explanation]
	buyerKeys               operators.Table[order.BuyerKey]
	alerts                  operators.Table[action.Alert]

	pricers       []*pricer                // by group, since each counts the changes of its broadcast tables itself
	pricer        *pricer                  // of the group that is being read
	actions       *comparison.ActionCounts // nil unless they count
	lostTillSales map[string]state.Decimal
	anyPromise    bool                     // until an order has one, it does not matter when reserved goods leave
	pages         *event.AllocationDecided // the records so far of a decision that has several

	// What the entry has done to orders without a record.
	shipments []event.HoldSettled
	changed   []string

	// Of the order that is being noted.
	head  *orderrow.Head
	lines []*orderrow.Line
	note  orderNote
	text  []byte
}

func (t *Tally) watchRun(name string, plan *topology.Plan) {
	orders, actions := plan.Stage(ordering.StageAllocation), plan.Stage(customers.StageAction)
	w := &watcher{tally: t, run: int64(len(t.watchers)), name: name,
		orderStage: orders, actionStage: actions, allocation: orders.Operator.(*preview.Operator).Allocation}
	w.heads.table.Spec, w.lineRows.Spec = orders.MustTable("heads"), orders.MustTable("lines")
	w.decisions.Spec, w.explanations.Spec = orders.MustTable("packed_decisions"), orders.MustTable("explanations")
	w.buyerKeys.Spec = orders.MustTable("buyer_key")
	if t.cfg.Actions {
		w.alerts.Spec = actions.MustTable("alerts")
		w.actions = &comparison.ActionCounts{ByAction: map[string]int64{}, ByReason: map[string]int64{}}
	}
	w.observePort(plan.Stage(ordering.StageInventory).Operator.(*inventory.Operator).HoldSettled.InPort, w.observeShipment)
	w.observePort(w.allocation.Cancelled.InPort, w.observeChange)
	w.observePort(w.allocation.Resumed.InPort, w.observeChange)
	w.observePort(w.allocation.Placed.InPort, func(c operators.Context, e state.Visitable) {
		if w.heads.table.HasRows(c) { // it may be an edit
			w.observeChange(c, e)
		}
	})
	w.heads.followCalls(orders.Decl)
	t.watchers = append(t.watchers, w)
}

func (w *watcher) observePort(port *operators.InPort, observe func(operators.Context, state.Visitable)) {
	handle := port.Handle
	port.Handle = func(c operators.Context, e state.Visitable) error {
		if w.isInPeriod(c.LogTime()) {
			observe(c, e)
		}
		return handle(c, e)
	}
}

func (w *watcher) isInPeriod(t state.Time) bool { return w.tally.from != 0 && t >= w.tally.from }

func (w *watcher) observeChange(c operators.Context, _ state.Visitable) {
	w.changed = append(w.changed, c.Key())
}

func (w *watcher) observeShipment(c operators.Context, e state.Visitable) {
	settled := *e.(*event.HoldSettled)
	settled.Time = cmp.Or(settled.Time, c.EventTime())
	w.shipments = append(w.shipments, settled)
}

// readKey calls read with the rows of a key in one group after the other, until that finds them. They are nearly
// always in the group of the entry.
func (w *watcher) readKey(stage *topology.Stage, key string, read func(operators.Reader) (found bool)) {
	found := false
	for i := 0; i < len(w.cores) && !found; i++ {
		group := (w.group + i) % len(w.cores)
		if c := w.cores[group]; c != nil {
			w.pricer = w.pricers[group]
			c.ReadKey(stage, key, func(r operators.Reader) { found = read(r) })
		}
	}
}

func (w *watcher) noteEntry(group int, effects backtest.Effects) {
	w.group, w.cores = group, effects.Cores
	for len(w.pricers) < len(w.cores) {
		p := new(pricer)
		p.bindTables(w.allocation)
		w.pricers = append(w.pricers, p)
	}
	w.heads.dropIfRolledBack(effects.Records)
	for _, r := range effects.Records {
		if w.isInPeriod(r.Time) {
			w.noteRecord(r)
		}
	}
	// Each SKU of a shipment has had a message of its own.
	for rest := w.shipments; len(rest) > 0; {
		first, n := &rest[0], 1
		for n < len(rest) && rest[n].Order == first.Order && rest[n].Attempt == first.Attempt && rest[n].Time == first.Time {
			n++
		}
		w.noteShipment(rest[:n])
		rest = rest[n:]
	}
	for _, number := range slices.Compact(w.changed) {
		w.noteStep(number, stepChanged, 0, func(operators.Reader) {})
	}
	w.shipments, w.changed = w.shipments[:0], w.changed[:0]
	clear(w.heads.kept)
}

func (w *watcher) noteRecord(r *operators.Record) {
	switch e := r.Payload.Value.(type) {
	case *event.AllocationDecided:
		w.noteDecision(r, stepDecided, e)
	case *event.ReservationDecided:
		w.noteDecision(r, stepReserved, &event.AllocationDecided{Attempt: e.Attempt, Lines: e.Lines, Because: e.Because, More: e.More, Page: e.Page})
	case *event.AllocationReleased:
		w.noteRelease(r, e)
	case *event.OrderChanged:
		w.noteChange(e)
	case *operators.DeadLetter:
		w.noteDeadLetter(e)
	default:
		if w.actions != nil {
			w.noteAction(r)
		}
	}
}

package simload

import (
	"fmt"
	"math/rand/v2"
	"time"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// creditPrice is that of all products of [Credit]. No split divides it evenly.
const creditPrice state.Decimal = 33_333_337

// Credit is a workload in which people are helped, see advertisements, refer each other, buy and return, while
// their identifiers are linked, split and erased.
type Credit struct {
	crowd
	sales  map[string]*sentSale // by name in the ledger
	helps  []sentHelp
	booked []*sentSale // and not undone
}

type sentSale struct {
	buyer   event.Identifier
	time    state.Time
	receipt string // empty for an order
	order   string
	units   int64 // that the buyer keeps; of an order, the records tell
}

type sentHelp struct {
	who   event.Identifier
	time  state.Time
	staff string
}

// RunCredit runs a seed with the given number of random actions.
func RunCredit(cfg sim.Config, actions int) (*sim.Report, error) {
	w := &Credit{sales: map[string]*sentSale{}}
	return w.runWorkload(cfg, actions, w)
}

// Produce implements sim.Workload.
func (w *Credit) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	rules := event.DefaultCreditPolicy()
	rules.Enabled, rules.MediaModel = true, event.MediaPosition
	known := w.awaitPolicy(now, emit, &event.PolicyPublished{Name: policy.NameCredit, Credit: rules}, func() {
		for _, location := range []string{"north", "south"} {
			w.sendEvent(emit, retail.TopicStock, "stock.received", now, &event.StockReceived{SKU: "A", Location: location, Pool: "store", Quantity: 40, Document: "first"}, 0)
		}
		w.sendProbes(policy.NameCredit, func(who event.Identifier) { w.captureContact(emit, now, who, fmt.Sprint("probe-", w.n), 0) })
	})
	if !known || r.IntN(4) > 0 { // the pauses spread the sales over more faults
		return true
	}
	return w.sendActions(r, now, emit, func(who event.Identifier) {
		at, customer := now+state.Time(w.n), []event.Identifier{who} // no two events have the same time
		switch n := r.IntN(12); {
		case n < 3 && isErased(who):
			w.captureContact(emit, at, who, "of-erased", randomDelay(r))
		case n < 3:
			w.helps = append(w.helps, sentHelp{who, at, fmt.Sprint("G", r.IntN(4))})
			w.captureContact(emit, at, who, w.helps[len(w.helps)-1].staff, randomDelay(r))
		case n < 5:
			w.sendEvent(emit, retail.TopicInteractions, "ad.shown", at, &event.AdShown{Customer: customer, Medium: fmt.Sprint("medium-", r.IntN(3))}, randomDelay(r))
		case n < 6:
			referrer := []event.Identifier{randomIdentifier(r, r.IntN(persons))}
			w.sendEvent(emit, retail.TopicInteractions, "code.scanned", at, &event.CodeScanned{Code: "invite", Customer: customer, Referrer: referrer}, randomDelay(r))
		case n < 8 && len(w.booked) > 0:
			w.undoSale(r, at, emit)
		default:
			w.sendSale(r, emit, &sentSale{buyer: who, time: at})
		}
	})
}

func (w *Credit) captureContact(emit func(sim.Input), at state.Time, who event.Identifier, staff string, after state.Time) {
	w.sendEvent(emit, retail.TopicInteractions, "staff.assisted", at, &event.StaffAssisted{Staff: staff, Customer: []event.Identifier{who}, Kind: "contact_captured"}, after)
}

func (w *Credit) sendSale(r *rand.Rand, emit func(sim.Input), s *sentSale) {
	number, customer, lines := fmt.Sprint(w.n), []event.Identifier{s.buyer}, []event.Line{{Line: 1, SKU: "A", Quantity: 3, UnitPrice: creditPrice}}
	if r.IntN(2) == 0 {
		s.order, w.sales[event.OrderSale(number)] = number, s
		w.sendEvent(emit, retail.TopicSales, "order.placed", s.time, &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "EUR", Customer: customer, Lines: lines}, randomDelay(r))
		return
	}
	lines[0].SKU = "B" // which no order waits for
	e := &event.SaleCompleted{Receipt: number, Channel: "own_store", Location: "till", Staff: "cashier", Currency: "EUR", Customer: customer, Lines: lines}
	s.receipt, s.units, w.sales[event.ReceiptSale(till.ReceiptKey(e), s.time)] = number, 3, s
	w.sendEvent(emit, retail.TopicSales, "sale.completed", s.time, e, randomDelay(r))
}

// undoSale returns or cancels some or all units of the sale that was booked last.
func (w *Credit) undoSale(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	s, units := w.booked[len(w.booked)-1], 1+r.Int64N(3)
	if w.booked = w.booked[:len(w.booked)-1]; s.order != "" {
		w.sendEvent(emit, retail.TopicSales, "order.cancelled", at, &event.OrderCancelled{Order: s.order, Lines: []event.Line{{Line: 1, SKU: "A", Quantity: units}}}, randomDelay(r))
		return
	}
	s.units -= units
	w.sendEvent(emit, retail.TopicSales, "return.received", at, &event.ReturnReceived{Document: "back-" + s.receipt, Location: "till", Receipt: s.receipt,
		ReceiptLocation: "till", ReceiptDay: s.time.Wall().Format(time.DateOnly), Lines: []event.Line{{Line: 1, SKU: "B", Quantity: units}}}, randomDelay(r))
}

// Delivered implements sim.Workload.
func (w *Credit) Delivered(rec *operators.Record, _ *rand.Rand, _ state.Time, _ func(sim.Input)) {
	switch e := rec.Payload.Value.(type) {
	case *event.PointsBooked:
		w.noteAnswer(rec.Cause.ID)
	case *event.CreditBooked:
		if rec.Number == 1 {
			w.booked = append(w.booked, w.sales[e.Sale])
		}
	}
}
